package io.github.rollcall.clustercron.slot;

import static java.util.Collections.max;
import static java.util.Collections.min;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The time in which a start with {@code --grace} retries the transient failures of AWS and the store. Not thread-safe. */
@NullMarked
public final class RetryWindow {
    /** This leaves time for the last attempt, so that it does not delay the next start of a frequent job. */
    private static final Duration BEFORE_SLOT_END = Duration.ofSeconds(5);

    private static final RetryPolicies DELAYS = new RetryPolicies(Duration.ofSeconds(5), Duration.ofSeconds(20));

    private final Duration length;
    private final Shutdown shutdown;
    private final long openedAt;
    private final OutageLog outage = new OutageLog(Log.of("clustercron"));
    private int failures;

    private RetryWindow(Duration length, Shutdown shutdown) {
        this.length = length;
        this.shutdown = shutdown;
        openedAt = shutdown.nanoTime();
    }

    /** Returns a window that allows no retry. */
    public static RetryWindow closed(Shutdown shutdown) {
        return new RetryWindow(Duration.ZERO, shutdown);
    }

    /** Opens a window that ends with the grace period, or shortly before the slot ends. */
    public static RetryWindow open(Instant now, Duration grace, Slot slot, Shutdown shutdown) {
        return new RetryWindow(
                min(List.of(grace, Duration.between(now, slot.end()).minus(BEFORE_SLOT_END))), shutdown);
    }

    /** Returns the remaining time, or a request's usual time for retries if that is longer. */
    public Duration atLeast(Duration usual) {
        return max(List.of(usual, length.minusNanos(shutdown.nanoTime() - openedAt)));
    }

    /** Waits for the next attempt. Returns false if the failure is permanent, the window has ended, or a signal arrives. */
    public boolean awaitRetry(RollcallException failure) {
        Duration left = atLeast(Duration.ZERO);
        if (!failure.isTransient() || left.toMillis() == 0) {
            return false;
        }
        outage.failed(failure, "retrying (--grace)");
        return shutdown.sleepUnlessStopped(min(List.of(left, DELAYS.delay(++failures))));
    }
}
