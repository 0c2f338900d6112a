package io.github.rollcall.lifecycle.internal;

import org.jspecify.annotations.NullMarked;

/**
 * A point in time, and the reasons for leaving that apply at that point.
 *
 * @param nanoTime the time, as {@link System#nanoTime()} returns it
 * @param isHeld true if a termination hook keeps the instance running
 */
@NullMarked
record Moment(long nanoTime, boolean isUnderNotice, boolean isStopping, boolean isHeld) {}
