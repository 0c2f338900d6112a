package io.github.rollcall.lifecycle.internal;

import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * A point in time, and the reasons for leaving that apply at that point.
 *
 * @param nanoTime the time, as {@link System#nanoTime()} returns it
 * @param heldSince when the termination hook began that keeps the instance running, or nothing if there is none
 */
@NullMarked
record Moment(long nanoTime, boolean isUnderNotice, boolean isStopping, OptionalLong heldSince) {
    boolean isHeld() {
        return heldSince.isPresent();
    }
}
