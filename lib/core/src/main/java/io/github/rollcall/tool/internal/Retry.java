package io.github.rollcall.tool.internal;

import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a request that throws a {@link RollcallException}. By default, it retries transient failures without a limit, logs
 * nothing, and stops if the thread is interrupted. When it stops, it throws the last failure.
 *
 * <p>The time limit counts from the first failure, because on a busy host the first attempt can spend all of it loading classes.
 * All requests through one instance share that time, so create an instance for each operation. Not thread-safe.
 */
@NullMarked
public final class Retry {
    /** Chooses the delay before the next attempt. */
    public interface Delays {
        /**
         * Returns the delay after a failure that is retried.
         *
         * @param failures the number of failures so far, which starts at 1
         */
        Duration after(RollcallException failure, int failures);
    }

    private final Delays delays;
    private int fewestAttempts = 1;
    private int mostAttempts = Integer.MAX_VALUE;
    private OptionalLong firstFailure = OptionalLong.empty();

    // The defaults are null instead of lambdas, because linking a lambda slows the start of a tool.
    private @Nullable Predicate<RollcallException> isRetried;
    private @Nullable Function<RollcallException, Duration> timeLimit;
    private @Nullable LongSupplier nanoTime;
    private @Nullable Predicate<Duration> pause;
    private @Nullable OutageLog outage;

    private Retry(Delays delays) {
        this.delays = delays;
    }

    /** Doubles the delay from {@code first} up to {@code longest}. Jitter shortens each delay by up to a half. */
    public static Retry withBackoff(Duration first, Duration longest) {
        return new Retry(new BackoffDelays(new Backoff(first, longest, 0.5)));
    }

    /** Takes each delay from a function. */
    public static Retry withDelays(Delays delays) {
        return new Retry(delays);
    }

    /** Retries the failures that match, instead of the transient ones. */
    public Retry when(Predicate<RollcallException> condition) {
        isRetried = condition;
        return this;
    }

    /** Gives up after a failure that occurs this long after the first one. */
    public Retry within(Duration limit) {
        return within(failure -> limit);
    }

    /** Sets a time limit that depends on the latest failure. */
    public Retry within(Function<RollcallException, Duration> limit) {
        timeLimit = limit;
        return this;
    }

    /** Makes this many attempts even if the time limit has passed. */
    public Retry atLeast(int attempts) {
        fewestAttempts = attempts;
        return this;
    }

    /** Gives up after this many attempts. */
    public Retry atMost(int attempts) {
        mostAttempts = attempts;
        return this;
    }

    /** Uses the clock of a run, and gives up as soon as that run is asked to stop. */
    public Retry until(Shutdown shutdown) {
        return clock(shutdown::nanoTime, shutdown::sleepUnlessStopped);
    }

    /**
     * Uses another clock.
     *
     * @param sleep waits for the given time, and returns false to give up
     */
    public Retry clock(LongSupplier nanos, Predicate<Duration> sleep) {
        nanoTime = nanos;
        pause = sleep;
        return this;
    }

    /** Logs the failures that are retried, and the recovery. */
    public Retry logging(OutageLog log) {
        outage = log;
        return this;
    }

    /** Returns the result of the first successful attempt. */
    public <T> T get(Supplier<T> request) {
        for (int attempts = 1; ; attempts++) {
            try {
                T result = request.get();
                if (outage != null) {
                    outage.recovered();
                }
                return result;
            } catch (RollcallException failure) {
                if (!allowsAnother(failure, attempts)) {
                    throw failure;
                }
                if (outage != null) {
                    outage.failed(failure, "retrying");
                }
                if (!sleep(delays.after(failure, attempts))) {
                    throw failure;
                }
            }
        }
    }

    /** Repeats a request that has no result. */
    public void run(Runnable request) {
        var _ = get(() -> {
            request.run();
            return true;
        });
    }

    private boolean allowsAnother(RollcallException failure, int attempts) {
        if (!(isRetried == null ? failure.isTransient() : isRetried.test(failure)) || attempts >= mostAttempts) {
            return false;
        }
        long now = nanoTime == null ? System.nanoTime() : nanoTime.getAsLong();
        if (firstFailure.isEmpty()) {
            firstFailure = OptionalLong.of(now);
        }
        return timeLimit == null
                || attempts < fewestAttempts
                || Duration.ofNanos(now - firstFailure.getAsLong()).compareTo(timeLimit.apply(failure)) < 0;
    }

    private boolean sleep(Duration delay) {
        if (pause != null) {
            return pause.test(delay) && !Thread.currentThread().isInterrupted();
        }
        try {
            Thread.sleep(delay.toMillis());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** This is a class instead of a lambda, because linking a lambda slows the start of a tool. */
    private record BackoffDelays(Backoff backoff) implements Delays {
        @Override
        public Duration after(RollcallException failure, int failures) {
            return backoff.delay(failures, ThreadLocalRandom.current().nextDouble());
        }
    }
}
