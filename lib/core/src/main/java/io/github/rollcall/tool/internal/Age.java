package io.github.rollcall.tool.internal;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** The time that has passed since an event. */
@NullMarked
public record Age(Duration duration) {
    /** Returns zero for an event in the future, because another host's clock can be ahead of this one. */
    public static Age of(Instant event, Instant now) {
        return new Age(event.isAfter(now) ? Duration.ZERO : Duration.between(event, now));
    }

    /** Returns a text such as {@code 3h}. It rounds down to a unit of which the age has at least two. */
    public String text() {
        if (duration.toDays() >= 2) {
            return duration.toDays() + "d";
        }
        if (duration.toHours() >= 2) {
            return duration.toHours() + "h";
        }
        return duration.toMinutes() >= 2 ? duration.toMinutes() + "m" : duration.toSeconds() + "s";
    }
}
