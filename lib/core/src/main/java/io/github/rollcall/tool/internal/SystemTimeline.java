package io.github.rollcall.tool.internal;

import io.github.rollcall.tool.DaemonThreads;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
        SpareThreads.OF_PROCESS.start(new DaemonThreads(name), task);
    }

    @Override
    public void await(Duration limit, CompletableFuture<?>... events) {
        if (limit.isNegative() || limit.isZero() || Stream.of(events).anyMatch(CompletableFuture::isDone)) {
            return;
        }
        CompletableFuture<Boolean> timer = new CompletableFuture<>();
        CompletableFuture<?>[] all = Arrays.copyOf(events, events.length + 1);
        all[events.length] = timer;
        CompletableFuture<Object> first = CompletableFuture.anyOf(all);
        awaitUninterruptibly(first, limit.compareTo(FOREVER) < 0 ? limit.plusMillis(1) : FOREVER);
        // This also detaches the wait from the events that are not done.
        timer.complete(true);
        first.join();
    }

    /** Waits on this thread, because {@link CompletableFuture#completeOnTimeout} may need a new thread for its timer. */
    private void awaitUninterruptibly(CompletableFuture<?> event, Duration limit) {
        long start = nanoTime();
        boolean wasInterrupted = false;
        while (true) {
            try {
                event.get(limit.minus(since(start)).toNanos(), TimeUnit.NANOSECONDS);
                break;
            } catch (TimeoutException | ExecutionException e) {
                break;
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
