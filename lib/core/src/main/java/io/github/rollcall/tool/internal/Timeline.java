package io.github.rollcall.tool.internal;

import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The source of time, threads and jitter. Code that waits only through this interface can run in a simulation. Such
 * code must not hold a monitor while it waits or calls AWS. Thread-safe.
 */
@NullMarked
public interface Timeline extends InstantSource {
    /** This stands for a wait without a limit. */
    Duration FOREVER = Duration.ofDays(36_500);

    /** Returns the timeline of the operating system. */
    static Timeline system() {
        return new SystemTimeline();
    }

    /** Returns the current time, as {@link System#nanoTime()} does. */
    long nanoTime();

    /** Returns a number from 0 to below 1. */
    double random();

    /** Starts a task on a thread that does not keep the process alive. */
    void start(String name, Runnable task);

    /** Waits until one of the events is done, or at most for the limit. */
    void await(Duration limit, CompletableFuture<?>... events);

    /** Runs a task in the background after each interval, until it returns false. The task must not call {@link #await}. */
    default void repeat(String name, Duration interval, BooleanSupplier task) {
        start(name, () -> {
            do {
                await(interval);
            } while (task.getAsBoolean());
        });
    }

    /** Returns the time that has passed since a value of {@link #nanoTime}. */
    default Duration since(long nanos) {
        return Duration.ofNanos(nanoTime() - nanos);
    }
}
