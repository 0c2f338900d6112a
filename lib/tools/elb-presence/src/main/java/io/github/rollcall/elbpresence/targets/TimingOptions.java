package io.github.rollcall.elbpresence.targets;

import io.github.rollcall.lifecycle.internal.LeavePolicy;
import io.github.rollcall.tool.OptionGroup;
import io.github.rollcall.tool.StartupPatience;
import io.github.rollcall.tool.internal.UnitDefault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The timeouts and intervals of elb-presence. Use it as a {@code @Mixin}. */
@NullMarked
@Command(optionListHeading = "Timing:%n")
public final class TimingOptions extends OptionGroup {
    /** This stands for an interval that never elapses. */
    public static final Duration NEVER = Duration.ofDays(36_500);

    private static final Duration DEFAULT_SOFT_TIMEOUT = Duration.ofSeconds(30);

    /** This covers a peer that stays out for AWS's default deregistration delay, and its health checks. */
    private static final Duration TURN_PATIENCE = Duration.ofMinutes(10);

    /** The unit's marks are below this folder. Tests replace it. */
    public Path fileSystemRoot = Path.of("/");

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "With --register-only, retry failures and wait this long for the instance to be in service.")
    public @Nullable Duration serviceTimeout;

    @Option(
            names = "--drain-timeout",
            preprocessor = UnitDefault.class,
            paramLabel = "DURATION",
            description = "After deregistering, wait this long for the drain to finish (default: wait only for a"
                    + " termination hook).")
    public Duration drainTimeout = Duration.ZERO;

    @Option(
            names = "--soft-drain",
            description = "When the daemon stops without a notice, accept a drain that outlasts --drain-timeout (then"
                    + " 30s by default), and end the wait early if no other member can serve.")
    private boolean softDrain;

    @Option(
            names = "--take-turns",
            description = "Delay a restart that would leave fewer than half of the hosts in service. Includes"
                    + " --soft-drain.")
    public boolean takeTurns;

    @Option(
            names = "--linger",
            paramLabel = "DURATION",
            description = "After the drain, wait this much longer, because network load balancers keep sending"
                    + " connections for a while (default: 0).")
    public Duration linger = Duration.ZERO;

    @Option(
            names = "--stop-timeout",
            paramLabel = "DURATION",
            defaultValue = "90s",
            description =
                    "How long a failing deregistration is retried if no termination hook is waiting (default: ${DEFAULT-VALUE}).")
    public Duration stopTimeout = Duration.ofSeconds(90);

    @Mixin
    public StartupPatience startupPatience = new StartupPatience();

    public Duration reassertInterval = NEVER;

    /** Creates the options with their defaults. */
    public TimingOptions() {}

    @Option(
            names = "--reassert",
            paramLabel = "DURATION",
            description = "Check the registration this often, and register again if another client removed the"
                    + " instance (default: never).")
    void setReassert(Duration interval) {
        check(!interval.isZero(), "--reassert is 0: expected more than 0");
        reassertInterval = interval;
    }

    public boolean drainsSoftly() {
        return softDrain || takeTurns;
    }

    /** Returns how long a soft drain waits, or nothing if the options do not select it. */
    public Optional<Duration> softTimeout() {
        return Optional.of(drainTimeout.isZero() ? DEFAULT_SOFT_TIMEOUT : drainTimeout)
                .filter(any -> drainsSoftly());
    }

    public Duration softDrainAndLinger() {
        return softTimeout().orElse(drainTimeout).plus(linger);
    }

    /** Returns the time after which a host restarts although its turn has not come. */
    public Duration longestTurnWait() {
        return TURN_PATIENCE.plus(softDrainAndLinger());
    }

    /** Returns the variables that systemd has set. */
    public Map<String, String> variables() {
        return environment();
    }

    /** Returns the rules for leaving. A termination hook covers the drain even without {@code --drain-timeout}. */
    public LeavePolicy policy(Duration hookPatience) {
        return new LeavePolicy(
                stopTimeout,
                drainTimeout.isZero() ? LeavePolicy.AwaitDrain.FOR_HOOK : LeavePolicy.AwaitDrain.ALWAYS,
                drainTimeout.isZero() ? LeavePolicy.LONGEST_DRAIN : drainTimeout,
                LeavePolicy.UnobservedDrain.FAILS,
                softTimeout(),
                linger,
                hookPatience);
    }
}
