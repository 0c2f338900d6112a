package io.github.rollcall.elbpresence.daemon;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Detects options with which a stop signals the command before the deregistration has taken effect. This is only a warning, because a
 * default wait would use up the 10 seconds that Docker allows for a stop.
 */
@NullMarked
public final class AbruptStop {
    private AbruptStop() {}

    /** Returns the warning for a daemon that runs a command, or nothing if a stop waits. */
    public static Optional<Finding> warning(TimingOptions timing) {
        if (timing.drainsSoftly() || !timing.drainTimeout.isZero() || !timing.linger.isZero()) {
            return Optional.empty();
        }
        return Optional.of(
                Finding.warning(
                        "a stop signals the command while the load balancer still sends requests",
                        "add --soft-drain, --drain-timeout or --linger, and allow for that wait in the stop timeout of Docker or systemd"));
    }
}
