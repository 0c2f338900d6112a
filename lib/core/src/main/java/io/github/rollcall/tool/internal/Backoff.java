package io.github.rollcall.tool.internal;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Delays that double with each failure. Jitter shortens them, which separates clients that failed together.
 *
 * @param first the delay after the first failure, without jitter
 * @param longest the limit of every delay
 * @param jitter the largest fraction by which a delay is shortened, from 0 to 1
 */
@NullMarked
public record Backoff(Duration first, Duration longest, double jitter) {
    /**
     * Returns the delay before the next attempt.
     *
     * @param failures the number of consecutive failures, which starts at 1
     * @param random a number from 0 to below 1. A higher number gives a longer delay.
     */
    public Duration delay(int failures, double random) {
        int doublings = Math.max(0, Math.min(failures - 1, 30));
        long ceiling = Math.min(longest.toMillis(), first.toMillis() << doublings);
        long shortest = (long) (ceiling * (1 - jitter));
        return Duration.ofMillis(shortest + (long) (random * (ceiling - shortest + 1)));
    }
}
