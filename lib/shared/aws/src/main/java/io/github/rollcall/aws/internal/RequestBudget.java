package io.github.rollcall.aws.internal;

import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/**
 * A token bucket like the one with which AWS throttles an account. It starts full. AWS throttles by account and region, so the clients of a
 * region share one budget. It is thread-safe.
 *
 * <p>Background requests and polls leave a quarter of the bucket to other requests, so they never make a change wait. If both kinds are
 * waiting, they take turns, so neither stops the other.
 */
@NullMarked
public final class RequestBudget implements ExecutionInterceptor {
    /** "Request throttling for the Elastic Load Balancing API" documents a bucket of 40 requests that refills at 10 per second. */
    private static final double BURST_SECONDS = 4;

    private enum Kind {
        FOREGROUND,
        BACKGROUND,
        POLL
    }

    /** A request that waits for a spare token. Each round has at most one request of each kind. */
    private record Turn(long round, Kind kind) {}

    private static final ScopedValue<Kind> KIND = ScopedValue.newInstance();

    private final NavigableSet<Turn> waiting =
            new TreeSet<>(Comparator.comparingLong(Turn::round).thenComparing(Turn::kind));

    private final double tokensPerNano;
    private final double capacity;
    private final LongSupplier nanoTime;
    private final Consumer<Duration> sleep;

    /** The value is negative while foreground requests wait for the tokens that they have taken. */
    private double tokens;

    private long refilledAt;
    private long servedRound;

    /**
     * Creates a full bucket.
     *
     * @param rate the tokens that are added per second
     * @param burst the size of the bucket
     */
    public RequestBudget(double rate, double burst) {
        this(rate, burst, System::nanoTime, RequestBudget::sleepUninterruptibly);
    }

    /** Creates a full bucket on another clock. */
    public RequestBudget(double rate, double burst, LongSupplier nanoTime, Consumer<Duration> sleep) {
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
        ScopedValue.where(KIND, Kind.BACKGROUND).run(task);
    }

    /** Runs a task on this thread. Its AWS requests yield as those of {@link #inBackground} do, and take turns with them. */
    public static void asPoll(Runnable task) {
        ScopedValue.where(KIND, Kind.POLL).run(task);
    }

    /** Blocks until this thread may send one request. */
    public void acquire() {
        Kind kind = KIND.orElse(Kind.FOREGROUND);
        if (kind == Kind.FOREGROUND) {
            sleep.accept(take());
            return;
        }
        Turn turn = lineUp(kind);
        for (Duration wait = takeIfSpare(turn); !wait.isZero(); wait = takeIfSpare(turn)) {
            sleep.accept(wait);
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

    private synchronized Turn lineUp(Kind kind) {
        long round = waiting.stream()
                        .filter(other -> other.kind() == kind)
                        .mapToLong(Turn::round)
                        .max()
                        .orElse(servedRound)
                + 1;
        Turn turn = new Turn(round, kind);
        waiting.add(turn);
        return turn;
    }

    /** Takes a token and returns zero, or else returns the time until one may be spare for this request. */
    private synchronized Duration takeIfSpare(Turn turn) {
        refill();
        int ahead = waiting.headSet(turn).size();
        Duration wait = timeUntil(Math.floor(capacity / 4) + 1 + ahead);
        if (wait.isZero()) {
            tokens--;
            waiting.remove(turn);
            servedRound = Math.max(servedRound, turn.round());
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
