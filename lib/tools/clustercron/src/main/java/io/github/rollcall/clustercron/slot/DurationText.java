package io.github.rollcall.clustercron.slot;

import io.github.rollcall.tool.Durations;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Formats the values of options for messages. Tables and stored data do not use this format. */
@NullMarked
public final class DurationText {
    private DurationText() {}

    /** Returns whole days and hours as a user writes them, such as {@code 1d} or {@code 26h}. */
    public static String of(Duration value) {
        long hours = value.toHours();
        if (hours == 0 || !value.equals(Duration.ofHours(hours))) {
            return Durations.format(value);
        }
        return hours % 24 == 0 ? value.toDays() + "d" : hours + "h";
    }
}
