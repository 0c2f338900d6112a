package io.github.rollcall.tool.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** Lets threads wait for conditions on a timeline. A thread that changes a condition calls {@link #wake}. Thread-safe. */
@NullMarked
public final class Wakeup {
    private final Timeline timeline;
    private volatile CompletableFuture<Void> next = new CompletableFuture<>();

    /** Creates an object that waits on the given timeline. */
    public Wakeup(Timeline timeline) {
        this.timeline = timeline;
    }

    /** Returns the timeline of the waits. */
    public Timeline timeline() {
        return timeline;
    }

    /** Makes every waiting thread test its condition again. */
    public void wake() {
        CompletableFuture<Void> change;
        synchronized (this) {
            change = next;
            next = new CompletableFuture<>();
        }
        change.complete(null);
    }

    /** Waits until the condition holds or the time is over, and returns whether the condition holds. */
    public boolean await(BooleanSupplier condition, Duration limit) {
        long start = timeline.nanoTime();
        while (true) {
            CompletableFuture<Void> change = next;
            if (condition.getAsBoolean()) {
                return true;
            }
            Duration left = limit.minus(timeline.since(start));
            if (left.isNegative() || left.isZero()) {
                return false;
            }
            timeline.await(limit.compareTo(Timeline.FOREVER) < 0 ? left : limit, change);
        }
    }
}
