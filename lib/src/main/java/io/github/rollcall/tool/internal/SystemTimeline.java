package io.github.rollcall.tool.internal;

import io.github.rollcall.tool.DaemonThreads;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Real time and real threads. */
@NullMarked
final class SystemTimeline implements Timeline {
    @Override
    public Instant instant() {
        return Instant.now();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public double random() {
        return ThreadLocalRandom.current().nextDouble();
    }

    @Override
    public void start(String name, Runnable task) {
        new DaemonThreads(name).newThread(task).start();
    }

    @Override
    public void await(Duration limit, CompletableFuture<?>... events) {
        if (limit.isNegative() || limit.isZero() || Stream.of(events).anyMatch(CompletableFuture::isDone)) {
            return;
        }
        CompletableFuture<Boolean> timer = new CompletableFuture<>();
        CompletableFuture<?>[] all = Arrays.copyOf(events, events.length + 1);
        all[events.length] = limit.compareTo(FOREVER) < 0
                ? timer.completeOnTimeout(true, limit.toMillis() + 1, TimeUnit.MILLISECONDS)
                : timer;
        CompletableFuture.anyOf(all).join();
        timer.complete(false);
    }
}
