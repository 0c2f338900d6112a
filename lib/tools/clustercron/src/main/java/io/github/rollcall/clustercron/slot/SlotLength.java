package io.github.rollcall.clustercron.slot;

import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Printable;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** The value of {@code --slot}: a fixed duration, or a number of calendar months. */
@NullMarked
public sealed interface SlotLength {
    /** What is wrong with a length for which {@link #isAboutAMonth} is true. */
    String MONTH_PROBLEM = "a --slot of 29 to 31 days does not follow the calendar, so a monthly job can skip a month";

    String MONTH_REMEDY =
            "to use --slot 1mo without a repeated or skipped run, follow docs/clustercron-runbook.md#changing-the-slots";

    /** Returns the length of the shortest slot. */
    Duration shortest();

    /** Returns the length of the longest slot, apart from changes of daylight saving time. */
    Duration longest();

    /** Slots that are counted from 1 January 1970. */
    record Fixed(Duration length) implements SlotLength {
        @Override
        public Duration shortest() {
            return length;
        }

        @Override
        public Duration longest() {
            return length;
        }

        @Override
        public String toString() {
            return DurationText.of(length);
        }
    }

    /** Slots that begin on the first day of a month. They are counted from January 1970. */
    record Months(int count) implements SlotLength {
        @Override
        public Duration shortest() {
            return Duration.ofDays(28L * count);
        }

        @Override
        public Duration longest() {
            return Duration.ofDays(31L * count);
        }

        @Override
        public String toString() {
            return count + "mo";
        }
    }

    /** Returns true if this is a fixed length that was probably meant as a month. Four weeks are a schedule of their own. */
    default boolean isAboutAMonth() {
        return this instanceof Fixed
                && shortest().compareTo(Duration.ofDays(28)) > 0
                && shortest().compareTo(Duration.ofDays(31)) <= 0;
    }

    /**
     * Parses a number of months such as {@code 3mo}, or a duration.
     *
     * @throws IllegalArgumentException with a message that describes the expected form
     */
    static SlotLength parse(String text) {
        String stripped = text.strip();
        if (stripped.endsWith("mo")) {
            String count = stripped.substring(0, stripped.length() - 2);
            if (!count.matches("[1-9][0-9]?")) {
                throw new IllegalArgumentException(
                        Printable.quote(text) + " is not a number of months: expected 1mo to 99mo");
            }
            return new Months(Integer.parseInt(count));
        }
        try {
            return new Fixed(Durations.parse(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + ", or calendar months such as 1mo", e);
        }
    }
}
