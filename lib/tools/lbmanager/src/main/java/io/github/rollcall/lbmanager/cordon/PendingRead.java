package io.github.rollcall.lbmanager.cordon;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * A read of a region's cordons that has not succeeded yet, and how long lbmanager waits for it. Pure.
 *
 * @param since when the wait began, as {@link System#nanoTime()}
 * @param isAwaited a step has begun to wait
 * @param failures the failed attempts, without the throttled ones
 */
@NullMarked
record PendingRead(long since, boolean isAwaited, int failures) {
    /** The wait is short, because a private subnet may never reach EC2. */
    static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final int ATTEMPTS = 3;

    static PendingRead requestedAt(long now) {
        return new PendingRead(now, false, 0);
    }

    static Duration pauseAfter(RollcallException failure) {
        return AwsErrors.isThrottling(failure) ? Duration.ofSeconds(1) : Duration.ofMillis(200);
    }

    /** The first step that waits gets the whole time, because a slow start of this process must not use it up. */
    PendingRead awaitedAt(long now) {
        return isAwaited ? this : new PendingRead(now, true, failures);
    }

    PendingRead after(RollcallException failure) {
        return AwsErrors.isThrottling(failure)
                ? this
                : new PendingRead(since, isAwaited, Math.min(ATTEMPTS, failures + 1));
    }

    PendingRead givenUp() {
        return new PendingRead(since, isAwaited, ATTEMPTS);
    }

    boolean isWorthWaiting(long now) {
        return failures < ATTEMPTS && now - since < PATIENCE.toNanos();
    }
}
