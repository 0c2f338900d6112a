package io.github.rollcall.maintenance.cordon;

import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** A moment by both clocks of this computer. {@code System.nanoTime} does not advance while a laptop is suspended. */
@NullMarked
public record Stamp(long nanoTime, Instant instant) {
    /** Returns the present moment. */
    public static Stamp of(Timeline time) {
        return new Stamp(time.nanoTime(), time.instant());
    }

    /** Returns true if at least this much time has passed by either clock. */
    public boolean isOlderThan(Duration age, Timeline time) {
        return time.since(nanoTime).compareTo(age) >= 0 || !time.instant().isBefore(instant.plus(age));
    }
}
