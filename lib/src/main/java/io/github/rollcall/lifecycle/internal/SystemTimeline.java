package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.tool.DaemonThreads;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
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
        if (limit.isNegative() || limit.isZero()) {
            return;
        }
        // With a single event, anyOf would leave a dependent behind after each timeout.
        CompletableFuture<?>[] all = new CompletableFuture<?>[events.length + 1];
        System.arraycopy(events, 0, all, 0, events.length);
        CompletableFuture<Boolean> timer = new CompletableFuture<>();
        all[events.length] = timer.completeOnTimeout(true, limit.toMillis() + 1, TimeUnit.MILLISECONDS);
        CompletableFuture.anyOf(all).join();
        timer.complete(false);
    }
}
