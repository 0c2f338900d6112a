package io.github.rollcall.lifecycle.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** The waits and timeouts that a tool's policy sets at this moment. They change if a notice, a stop or a crash occurs. */
@NullMarked
record LeaveLimits(
        LeavePolicy policy,
        LeavePolicy.Mode mode,
        TriggerTracker triggers,
        BooleanSupplier serving,
        BooleanSupplier crashed) {
    /** After a crash, a withdrawal is retried only this long, so that the restart is not delayed. */
    private static final Duration AFTER_CRASH = Duration.ofSeconds(5);

    boolean isServing() {
        return serving.getAsBoolean();
    }

    boolean awaitsDrain() {
        return isServing() && (policy.awaitDrain() == LeavePolicy.AwaitDrain.ALWAYS || triggers.isForHook());
    }

    /** Returns true if a soft drain may apply to this departure. A termination hook needs the whole drain. */
    boolean allowsSoftDrain() {
        return mode == LeavePolicy.Mode.DAEMON && !triggers.isForHook() && !triggers.isHeld();
    }

    /** Returns the timeout of the soft drain, or nothing if the ordinary waits apply. */
    Optional<Duration> softTimeout() {
        return policy.softTimeout().filter(timeout -> allowsSoftDrain() && isServing());
    }

    /** Returns the longest wait for a drain of either kind. */
    Duration longestDrain() {
        return softTimeout().orElseGet(() -> awaitsDrain() ? policy.drainTimeout() : Duration.ZERO);
    }

    Duration retryFor() {
        return crashed.getAsBoolean() && policy.retryFor().compareTo(AFTER_CRASH) > 0 ? AFTER_CRASH : policy.retryFor();
    }

    /** Returns the additional time that a waiting termination hook provides. */
    Duration extension() {
        return !crashed.getAsBoolean() && triggers.isHeld() ? LeavePolicy.LONGEST_DRAIN : Duration.ZERO;
    }

    Duration hookPatience() {
        return crashed.getAsBoolean() ? Duration.ZERO : policy.hookPatience();
    }
}
