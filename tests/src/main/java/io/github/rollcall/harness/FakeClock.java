package io.github.rollcall.harness;

import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** A time that passes only when something sleeps, or when a test says so. Thread-safe. */
public final class FakeClock implements LongSupplier, BiConsumer<Duration, CompletableFuture<?>> {
    private final List<Duration> sleeps = new ArrayList<>();
    private long nanos;

    /** Of {@link System#nanoTime()}'s kind. */
    @Override
    public synchronized long getAsLong() {
        return nanos;
    }

    @Override
    public synchronized void accept(Duration time, CompletableFuture<?> stopped) {
        sleeps.add(time);
        advance(time);
    }

    /** Lets time pass. */
    public synchronized void advance(Duration time) {
        nanos += time.toNanos();
    }

    /** Every sleep so far. */
    public synchronized List<Duration> sleeps() {
        return List.copyOf(sleeps);
    }

    /** The time since its beginning. */
    public synchronized Duration elapsed() {
        return Duration.ofNanos(nanos);
    }

    /** Returns this clock as a timeline for a single thread. A task that is started runs immediately, and there is no jitter. */
    public Timeline timeline() {
        return new Timeline() {
            @Override
            public long nanoTime() {
                return getAsLong();
            }

            @Override
            public Instant instant() {
                return Instant.EPOCH.plus(elapsed());
            }

            @Override
            public double random() {
                return 0.5;
            }

            @Override
            public void start(String name, Runnable task) {
                task.run();
            }

            @Override
            public void await(Duration limit, CompletableFuture<?>... events) {
                if (Stream.of(events).noneMatch(CompletableFuture::isDone)) {
                    advance(limit);
                }
            }
        };
    }

    /** A way to end runs by code, with this clock. */
    public Shutdown shutdown() {
        return new Shutdown(this, this, code -> {});
    }
}
