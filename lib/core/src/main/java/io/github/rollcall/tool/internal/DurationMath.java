package io.github.rollcall.tool.internal;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Arithmetic for short runs. {@link Duration#multipliedBy} initializes {@code BigDecimal}, which takes about 20 ms on JDK 25. */
@NullMarked
public final class DurationMath {
    private DurationMath() {}

    /** Returns the same result as {@link Duration#multipliedBy}. */
    public static Duration times(Duration duration, int factor) {
        return Duration.ofSeconds(
                Math.multiplyExact(duration.getSeconds(), factor), (long) duration.getNano() * factor);
    }
}
