package io.github.rollcall.clustercron.history;

import io.github.rollcall.tool.internal.DurationMath;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * How a run shows that it is alive. A run whose end is not recorded is lost when its last confirmation has expired, whatever its
 * slot and its timeout are.
 *
 * <p>A run confirms that it is alive every 5 seconds in etcd, and every minute in S3.
 *
 * @param interval the time between two confirmations. A shorter run sends none after its start.
 * @param lostAfter the time for which a confirmation is valid
 */
@NullMarked
public record Heartbeat(Duration interval, Duration lostAfter) {
    /** The longest time for which a dead run may show as running, in any store. */
    public static final Duration LONGEST = Duration.ofMinutes(2);

    /** The time after which a confirmation that has failed is repeated. */
    public static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

    public Heartbeat {
        if (lostAfter.compareTo(LONGEST) > 0 || DurationMath.times(interval, 2).compareTo(lostAfter) > 0) {
            throw new IllegalArgumentException("a confirmation must last from two intervals to " + LONGEST);
        }
    }
}
