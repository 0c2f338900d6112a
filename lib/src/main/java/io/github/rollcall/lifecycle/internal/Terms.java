package io.github.rollcall.lifecycle.internal;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** Applies a tool's policy to the current situation. The results change if a notice, a stop or a crash occurs. */
@NullMarked
record Terms(
        LeavePolicy policy,
        LeavePolicy.Mode mode,
        Situation situation,
        BooleanSupplier serving,
        BooleanSupplier crashed) {
    /** After a crash, a withdrawal is retried only this long, so that the restart is not delayed. */
    private static final Duration AFTER_CRASH = Duration.ofSeconds(5);

    boolean isServing() {
        return serving.getAsBoolean();
    }

    boolean awaitsDrain() {
        return isServing() && (policy.awaitDrain() == LeavePolicy.AwaitDrain.ALWAYS || situation.isForHook());
    }

    Duration retryFor() {
        return crashed.getAsBoolean() && policy.retryFor().compareTo(AFTER_CRASH) > 0 ? AFTER_CRASH : policy.retryFor();
    }

    /** Returns the additional time that a waiting termination hook provides. */
    Duration extension() {
        return !crashed.getAsBoolean() && situation.isHeld() ? LeavePolicy.LONGEST_DRAIN : Duration.ZERO;
    }

    Duration hookPatience() {
        return crashed.getAsBoolean() ? Duration.ZERO : policy.hookPatience();
    }
}
