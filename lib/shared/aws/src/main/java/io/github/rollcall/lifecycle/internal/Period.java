package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Timeline;
import io.github.rollcall.tool.internal.Wakeup;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The time during which some work is wanted. The work stops as soon as the period is over. Thread-safe.
 *
 * @param wakeup is woken whenever the end or another awaited condition may have changed
 */
@NullMarked
public record Period(Wakeup wakeup, BooleanSupplier end) {
    /** Returns the period that ends when a stop is requested. */
    public static Period until(Shutdown shutdown, Timeline timeline) {
        Wakeup wakeup = new Wakeup(timeline);
        shutdown.onRequest(wakeup::wake);
        return new Period(wakeup, shutdown::isRequested);
    }

    /** Returns a period that lasts until the process exits. */
    public static Period endless(Timeline timeline) {
        return new Period(new Wakeup(timeline), () -> false);
    }

    /** Returns true if the work must stop. */
    public boolean isOver() {
        return end.getAsBoolean();
    }

    /** Returns the part of this period that ends when the condition holds. */
    public Period orUntil(BooleanSupplier condition) {
        return new Period(wakeup, () -> isOver() || condition.getAsBoolean());
    }

    /** Sleeps, at most until the period is over, and returns false if it is over. */
    public boolean sleep(Duration time) {
        return !wakeup.await(end, time);
    }

    /** Waits until the condition holds, the limit is reached or the period is over, and returns whether the condition holds. */
    public boolean await(BooleanSupplier condition, Duration limit) {
        orUntil(condition).sleep(limit);
        return condition.getAsBoolean();
    }

    /** Returns the source of time, threads and jitter. */
    public Timeline timeline() {
        return wakeup.timeline();
    }

    /** Returns the current time, as {@link System#nanoTime()} does. */
    public long nanoTime() {
        return timeline().nanoTime();
    }

    /** Returns the time that has passed since a value of {@link #nanoTime}. */
    public Duration since(long nanos) {
        return timeline().since(nanos);
    }
}
