package io.github.rollcall.tool;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Parses and formats durations such as {@code 500ms}, {@code 30s}, {@code 5m}, {@code 1h30m} and {@code 1d}. A number
 * without a unit means seconds, and a day is 24 hours.
 */
@NullMarked
public final class Durations {
    private static final Pattern SECONDS = Pattern.compile("\\d{1,9}");

    /** Each unit occurs at most once, from the largest to the smallest. */
    private static final Pattern PARTS =
            Pattern.compile("(?:(\\d{1,9})d)?(?:(\\d{1,9})h)?(?:(\\d{1,9})m)?(?:(\\d{1,9})s)?(?:(\\d{1,9})ms)?");

    /** The units of the groups of {@link #PARTS}. */
    private static final List<ChronoUnit> UNITS =
            List.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES, ChronoUnit.SECONDS, ChronoUnit.MILLIS);

    /** Longer durations are reduced to this one, so that a deadline in nanoseconds does not overflow. */
    private static final Duration LONGEST = Duration.ofHours(1_000_000);

    private Durations() {}

    /**
     * Parses a duration. Surrounding white space is ignored.
     *
     * @throws IllegalArgumentException with a message that describes the expected form
     */
    public static Duration parse(String text) {
        String stripped = text.strip();
        if (SECONDS.matcher(stripped).matches()) {
            return Duration.ofSeconds(Long.parseLong(stripped));
        }
        Matcher parts = PARTS.matcher(stripped);
        if (stripped.isEmpty() || !parts.matches()) {
            throw new IllegalArgumentException(Printable.quote(text)
                    + " is not a duration: expected a number with ms, s, m, h or d, such as 500ms, 30s or 1h30m");
        }
        Duration sum = Duration.ZERO;
        for (int i = 0; i < UNITS.size(); i++) {
            String number = parts.group(i + 1);
            if (number != null) {
                // Duration.multipliedBy would initialize BigDecimal, which takes about 20 ms on JDK 25.
                sum = sum.plus(Long.parseLong(number), UNITS.get(i));
            }
        }
        return sum.compareTo(LONGEST) > 0 ? LONGEST : sum;
    }

    /** Formats a duration for a message, rounded: {@code 350ms}, {@code 1.2s}, {@code 90s}, {@code 5m}. */
    public static String format(Duration d) {
        long millis = d.toMillis();
        if (millis < 1_000) {
            return millis + "ms";
        }
        if (millis < 10_000 && millis % 1_000 != 0) {
            return String.format(Locale.ROOT, "%.1fs", millis / 1_000.0);
        }
        long seconds = Math.round(millis / 1_000.0);
        return seconds >= 120 && seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s";
    }
}
