package io.github.rollcall.tool;

import io.github.rollcall.tool.internal.Backoff;
import io.github.rollcall.tool.internal.Retry;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Waits between attempts: exponential with full jitter, so that a fleet that failed together does not come back together (AWS
 * Architecture Blog, "Exponential Backoff And Jitter"). Immutable. @param first the ceiling of the first wait @param most of any
 */
public record RetryPolicies(Duration first, Duration most) {
    /** For a service that is away, tried indefinitely: at most a second at first, at most 20 seconds ever. */
    public static final RetryPolicies SERVICE = new RetryPolicies(Duration.ofSeconds(1), Duration.ofSeconds(20));

    /** The wait before the next attempt. @param failures how many in a row, from 1 */
    public Duration delay(int failures) {
        return delay(failures, ThreadLocalRandom.current().nextDouble());
    }

    /** As {@link #delay(int)} with the dice given. @param random from 0 to below 1 */
    Duration delay(int failures, double random) {
        return new Backoff(first, most, 1).delay(failures, random);
    }

    /**
     * Repeats an attempt on this thread until it works, or throws its last failure.
     *
     * @param isRetried which failures are; another one is not logged
     * @param pause waits that long, and returns whether to go on, as {@link Shutdown#sleepUnlessStopped}
     */
    public <R> R retry(
            Predicate<RollcallException> isRetried, Predicate<Duration> pause, OutageLog outage, Supplier<R> attempt) {
        return Retry.withDelays((failure, failures) -> delay(failures))
                .when(isRetried)
                .clock(System::nanoTime, pause)
                .logging(outage)
                .get(attempt);
    }
}
