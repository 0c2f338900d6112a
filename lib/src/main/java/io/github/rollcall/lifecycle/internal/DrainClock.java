package io.github.rollcall.lifecycle.internal;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Measures how much of the drain timeout one route has used. All drains share one timeout, which counts from the first wait. The pause
 * before the first repetition does not count. Later pauses do, so that a client that keeps registering the instance cannot delay a hook
 * indefinitely.
 */
@NullMarked
sealed interface DrainClock {
    /** Nothing has waited for a drain. */
    record NotStarted() implements DrainClock {}

    /** No recheck has repeated the drain. */
    record Started(long start, long lastWaitEnd) implements DrainClock {}

    /** A recheck has repeated the drain, and the clock does not pause again. */
    record Repeated(long start) implements DrainClock {}

    /** Returns the part of the timeout that remains, which can be negative. */
    default Duration left(Duration timeout, Moment now) {
        if (this instanceof Started started) {
            return timeout.minusNanos(now.nanoTime() - started.start);
        }
        return this instanceof Repeated repeated ? timeout.minusNanos(now.nanoTime() - repeated.start) : timeout;
    }

    default DrainClock waitBegins(Moment now) {
        return this instanceof NotStarted ? new Started(now.nanoTime(), now.nanoTime()) : this;
    }

    default DrainClock waitEnds(Moment now) {
        return this instanceof Started started ? new Started(started.start, now.nanoTime()) : this;
    }

    /** A recheck could not confirm the outcome, so another drain follows. */
    default DrainClock repeated(Moment now) {
        if (this instanceof Started started) {
            return new Repeated(started.start + (now.nanoTime() - started.lastWaitEnd));
        }
        return this instanceof NotStarted ? new Repeated(now.nanoTime()) : this;
    }
}
