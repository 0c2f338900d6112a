package io.github.rollcall.elbpresence;

import io.github.rollcall.aws.internal.polling.Polling;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Repeats a step of a departure until its deadline, and beyond that while a termination hook holds the instance. */
@NullMarked
record Persistence(Period period, Polling polling, OutageLog outage) {
    /** A step is not repeated if less time than this remains. */
    private static final Duration LAST_CHANCE = Duration.ofMillis(500);

    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(2);

    /**
     * Returns the result of the first attempt that succeeds, or throws the last failure.
     *
     * @param deadline as {@link Period#nanoTime()}
     * @param isHeld returns true while a termination hook waits; only a transient failure is then retried for longer
     */
    <T> T retry(Predicate<RollcallException> isRetried, long deadline, BooleanSupplier isHeld, Supplier<T> step) {
        while (true) {
            try {
                T result = polling.call(step);
                outage.recovered();
                return result;
            } catch (RollcallException e) {
                if (!isRetried.test(e)) {
                    throw e;
                }
                outage.failed(e, "retrying");
                Duration left = period.since(deadline).negated();
                if (!pause(e.isTransient() && isHeld.getAsBoolean() ? left.plus(TimingOptions.LONGEST_DRAIN) : left)) {
                    throw e;
                }
            }
        }
    }

    /** Sleeps, and returns whether to try again. Pauses shrink towards the deadline, so that a late recovery is noticed. */
    private boolean pause(Duration left) {
        if (left.compareTo(LAST_CHANCE) < 0) {
            return false;
        }
        // With longer pauses, a fleet would leave part of AWS's request limit unused and miss its deadline.
        long share = Math.max(left.toMillis() / 5, Math.min(left.toMillis() / 2, SHORTEST_PAUSE.toMillis()));
        period.sleep(Duration.ofMillis(Math.min(polling.nextPause().toMillis(), share)));
        return !period.isOver();
    }
}
