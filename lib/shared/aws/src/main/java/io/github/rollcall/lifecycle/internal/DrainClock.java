package io.github.rollcall.lifecycle.internal;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Measures how much of the drain timeout one route has used. A route drains more than once if another client registers the instance.
 *
 * <ul>
 *   <li>The drains share one timeout, which counts from the first wait. A client that keeps registering the instance therefore cannot
 *       delay a hook indefinitely.
 *   <li>The time before a termination hook began counts against that hook only if it belongs to the current drain.
 *   <li>The first pause between the end of a wait and a recheck does not count, so that a linger cannot use up the timeout.
 *       Later pauses count, so that repeated rechecks come to an end.
 * </ul>
 */
@NullMarked
sealed interface DrainClock {
    /** Returns the part of the timeout that remains, which can be negative. */
    Duration left(Duration timeout, Moment now);

    /** A withdrawal is accepted, so a new drain begins. */
    DrainClock withdrawn(Moment now);

    DrainClock waitBegins(Moment now);

    DrainClock waitEnds(Moment now);

    /** A recheck could not confirm the outcome, so another wait follows. */
    DrainClock resumed(Moment now);

    /** The whole timeout remains until the next wait begins. */
    record NotStarted() implements DrainClock {
        @Override
        public Duration left(Duration timeout, Moment now) {
            return timeout;
        }

        @Override
        public DrainClock withdrawn(Moment now) {
            return this;
        }

        @Override
        public DrainClock waitBegins(Moment now) {
            return new Started(now.nanoTime(), now.nanoTime(), now.nanoTime(), false);
        }

        @Override
        public DrainClock waitEnds(Moment now) {
            return this;
        }

        @Override
        public DrainClock resumed(Moment now) {
            return this;
        }
    }

    /**
     * The timeout is running.
     *
     * @param start when the first wait began, moved forward by the pause that does not count
     * @param drainStart when the current drain began
     */
    record Started(long start, long drainStart, long lastWaitEnd, boolean hasPaused) implements DrainClock {
        @Override
        public Duration left(Duration timeout, Moment now) {
            return timeout.minusNanos(now.nanoTime() - countsFrom(now));
        }

        @Override
        public DrainClock withdrawn(Moment now) {
            return new Started(start, now.nanoTime(), lastWaitEnd, hasPaused);
        }

        @Override
        public DrainClock waitBegins(Moment now) {
            return this;
        }

        @Override
        public DrainClock waitEnds(Moment now) {
            return new Started(start, drainStart, now.nanoTime(), hasPaused);
        }

        @Override
        public DrainClock resumed(Moment now) {
            if (now.isHeld() && isBefore(lastWaitEnd, now.heldSince().getAsLong())) {
                return new NotStarted();
            }
            long pause = now.nanoTime() - lastWaitEnd;
            return hasPaused ? this : new Started(countsFrom(now) + pause, drainStart, lastWaitEnd, true);
        }

        private long countsFrom(Moment now) {
            if (!now.isHeld()) {
                return start;
            }
            long hookStart = now.heldSince().getAsLong();
            long earliest = isBefore(drainStart, hookStart) ? drainStart : hookStart;
            return isBefore(start, earliest) ? earliest : start;
        }

        /** Values of {@link System#nanoTime()} can overflow, so only their difference has a meaning. */
        private static boolean isBefore(long time, long other) {
            return time - other < 0;
        }
    }
}
