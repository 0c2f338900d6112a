package io.github.rollcall.aws.internal;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Paces the calls of one wait. The first pauses are short, so that a short wait ends promptly. They grow to a few calls
 * per minute, and further while AWS throttles. Each pause varies by a quarter in either direction. Not thread-safe.
 *
 * <p>Make each call through {@link #call}, and sleep for {@link #nextPause} before the next one.
 */
@NullMarked
public final class Polling {
    private static final Duration FIRST = Duration.ofMillis(500);
    private static final Duration FIRST_THROTTLED = Duration.ofSeconds(2);

    private enum Outcome {
        RESPONDED,
        UNAVAILABLE,
        THROTTLED
    }

    private final Duration longest;
    private final Duration longestThrottled;
    private final DoubleSupplier random;
    private Duration interval = Duration.ZERO;
    private Outcome last = Outcome.RESPONDED;

    private Polling(Duration longest, Duration longestThrottled, DoubleSupplier random) {
        this.longest = longest;
        this.longestThrottled = longestThrottled;
        this.random = random;
    }

    /**
     * Returns the pace for reading a state: four calls per minute, or one while AWS throttles.
     *
     * @param random returns numbers from 0 to below 1
     */
    public static Polling ofReads(DoubleSupplier random) {
        return new Polling(Duration.ofSeconds(15), Duration.ofMinutes(1), random);
    }

    /**
     * Returns the pace for repeating a failed change: six calls per minute, or two while AWS throttles.
     *
     * @param random the source of numbers from 0 to below 1
     */
    public static Polling ofChanges(DoubleSupplier random) {
        return new Polling(Duration.ofSeconds(10), Duration.ofSeconds(30), random);
    }

    /**
     * Makes a call and records its outcome. After a transient failure, the next call is a {@link SingleAttempt},
     * because the SDK's own retries would multiply the rate.
     */
    public <T> T call(Supplier<T> request) {
        try {
            T response = last == Outcome.RESPONDED ? request.get() : SingleAttempt.of(request);
            last = Outcome.RESPONDED;
            return response;
        } catch (RollcallException e) {
            if (AwsErrors.isThrottling(e)) {
                last = Outcome.THROTTLED;
            } else {
                last = e.isTransient() ? Outcome.UNAVAILABLE : Outcome.RESPONDED;
            }
            throw e;
        }
    }

    /** Returns true if AWS throttled the last call. */
    public boolean isThrottled() {
        return last == Outcome.THROTTLED;
    }

    /** Skips the short pauses. Use it if another call has shown that AWS is throttling the account. */
    public void slowDown() {
        interval = longestThrottled;
        last = Outcome.THROTTLED;
    }

    /** Starts again with short pauses. Use it if the state is expected to change now. */
    public void restart() {
        interval = Duration.ZERO;
    }

    /** Returns the time to sleep before the next call. */
    public Duration nextPause() {
        interval = isThrottled()
                ? clamp(interval.multipliedBy(3), FIRST_THROTTLED, longestThrottled)
                : clamp(interval.multipliedBy(3).dividedBy(2), FIRST, longest);
        return Duration.ofMillis((long) (interval.toMillis() * (0.75 + random.getAsDouble() / 2)));
    }

    private static Duration clamp(Duration value, Duration least, Duration most) {
        if (value.compareTo(least) < 0) {
            return least;
        }
        return value.compareTo(most) > 0 ? most : value;
    }
}
