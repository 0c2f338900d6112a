package io.github.rollcall.clustercron.history;

import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotLength;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The start of a command in a slot, as it is stored. A changed {@code --slot} or {@code --time-zone} has new slots, which are free,
 * so only this record shows that the command has just run.
 *
 * <p>A new {@code --slot} or {@code --time-zone} has new slots. A start is skipped if both the old and the new setting put it
 * into the same slot as the last run of the job, and the command or the length of the slot is unchanged.
 * The new slot is then taken. For example, after a run at 06:00
 * and a change from {@code 1d} to {@code 1mo}, a start on the same day is skipped, and so is the rest of the month. A first
 * start on a later day runs the job again.
 *
 * @param command a digest of the command and its arguments, or an empty string if the run has no command
 * @param begin the start of the slot
 * @param end the end of the slot
 * @param length the value of {@code --slot}. An old record lacks it.
 */
@NullMarked
public record SlotRun(
        String command,
        Instant started,
        Instant begin,
        Instant end,
        @Nullable String length) {
    public SlotRun {
        Objects.requireNonNull(command);
        Objects.requireNonNull(started);
        Objects.requireNonNull(begin);
        Objects.requireNonNull(end);
    }

    /** A start shortly before its slot counts from the beginning of the slot. */
    public static SlotRun of(String command, Instant start, Slot slot, SlotLength length) {
        Instant begin = slot.span().begin();
        return new SlotRun(command, start.isBefore(begin) ? begin : start, begin, slot.end(), length.toString());
    }

    /**
     * Returns true if both the old and the new setting forbid this run, because each slot contains both starts. Crontab lines that
     * share a job's name can have different slots on purpose, so one slot is not sufficient. In an unchanged slot only the claim
     * decides, so that an operator can delete the claim to run the job again.
     */
    public boolean repeats(SlotRun earlier) {
        boolean isSameSlot = begin.equals(earlier.begin) && end.equals(earlier.end);
        boolean isSameJob = (!command.isEmpty() && command.equals(earlier.command)) || isAsLongAs(earlier);
        return !isSameSlot && isSameJob && contains(earlier.started) && earlier.contains(started);
    }

    /** The options are compared if possible, because the same month can be an hour longer in another zone. */
    private boolean isAsLongAs(SlotRun earlier) {
        return earlier.length == null
                ? Duration.between(begin, end).equals(Duration.between(earlier.begin, earlier.end))
                : earlier.length.equals(length);
    }

    private boolean contains(Instant time) {
        return !time.isBefore(begin) && time.isBefore(end);
    }
}
