package io.github.rollcall.aws.internal;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/**
 * A token bucket like the one with which AWS throttles an account. It starts full. Background requests leave a quarter of the
 * bucket to other requests, so a periodic read never makes a change wait. AWS throttles by account and region, so
 * the clients of a region share one budget. It is thread-safe.
 */
@NullMarked
public final class RequestBudget implements ExecutionInterceptor {
    /** "Request throttling for the Elastic Load Balancing API" documents a bucket of 40 requests that refills at 10 per second. */
    private static final double BURST_SECONDS = 4;

    private static final ThreadLocal<Boolean> IS_BACKGROUND = ThreadLocal.withInitial(() -> false);

    private final double tokensPerNano;
    private final double capacity;
    private final LongSupplier nanoTime;
    private final Consumer<Duration> sleep;

    /** The value is negative while foreground requests wait for the tokens that they have taken. */
    private double tokens;

    private long refilledAt;

    /**
     * Creates a full bucket.
     *
     * @param rate the tokens that are added per second
     * @param burst the size of the bucket
     */
    public RequestBudget(double rate, double burst) {
        this(rate, burst, System::nanoTime, RequestBudget::sleepUninterruptibly);
    }

    RequestBudget(double rate, double burst, LongSupplier nanoTime, Consumer<Duration> sleep) {
        this.tokensPerNano = rate / 1e9;
        this.capacity = Math.max(1, burst);
        this.nanoTime = nanoTime;
        this.sleep = sleep;
        tokens = capacity;
        refilledAt = nanoTime.getAsLong();
    }

    /** Returns a budget with the bursts that Elastic Load Balancing allows, at a rate in requests per second. */
    public static RequestBudget ofLoadBalancing(double rate) {
        return new RequestBudget(rate, rate * BURST_SECONDS);
    }

    /** Waits before the request begins, so the wait does not count toward its timeouts. */
    @Override
    public void beforeExecution(Context.BeforeExecution context, ExecutionAttributes attributes) {
        acquire();
    }

    /** Runs a task on this thread. Its AWS requests yield to all requests that are made outside this method. */
    public static void inBackground(Runnable task) {
        boolean before = IS_BACKGROUND.get();
        IS_BACKGROUND.set(true);
        try {
            task.run();
        } finally {
            IS_BACKGROUND.set(before);
        }
    }

    /** Blocks until this thread may send one request. */
    void acquire() {
        if (IS_BACKGROUND.get()) {
            for (Duration wait = takeIfSpare(); !wait.isZero(); wait = takeIfSpare()) {
                sleep.accept(wait);
            }
        } else {
            sleep.accept(take());
        }
    }

    /** An interrupt must not let a request exceed the rate, so it takes effect only after the wait. */
    private static void sleepUninterruptibly(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        boolean wasInterrupted = false;
        for (long left = time.toNanos(); left > 0; left = end - System.nanoTime()) {
            try {
                TimeUnit.NANOSECONDS.sleep(left);
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Takes a token, and returns the time until it may be used. */
    private synchronized Duration take() {
        refill();
        tokens--;
        return timeUntil(0);
    }

    /** Takes a token and returns zero, or else returns the time until one may be spare. */
    private synchronized Duration takeIfSpare() {
        refill();
        Duration wait = timeUntil(Math.floor(capacity / 4) + 1);
        if (wait.isZero()) {
            tokens--;
        }
        return wait;
    }

    private Duration timeUntil(double level) {
        return Duration.ofNanos((long) Math.ceil(Math.max(0, level - tokens) / tokensPerNano));
    }

    private void refill() {
        long now = nanoTime.getAsLong();
        tokens = Math.min(capacity, tokens + (double) (now - refilledAt) * tokensPerNano);
        refilledAt = now;
    }
}
