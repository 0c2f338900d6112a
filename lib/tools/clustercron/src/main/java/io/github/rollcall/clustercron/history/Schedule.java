package io.github.rollcall.clustercron.history;

import io.github.rollcall.clustercron.slot.SlotLength;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the runs of a job have shown about its schedule, as it is stored.
 *
 * @param slot the {@code --slot} of the last run that took a slot
 * @param slotMillis the longest length of such a slot
 * @param starts the start of the first scheduled run in each of the last slots, oldest first
 * @param expectNone true if the last {@code --expect-every} was {@code none}
 * @param onlyByHand true if a person has started every run so far
 */
@NullMarked
public record Schedule(
        @Nullable String slot, long slotMillis, List<Instant> starts, boolean expectNone, boolean onlyByHand) {
    /** The schedule of a job before its first run. */
    static final Schedule NEW = new Schedule(null, 0, List.of(), false, true);

    /** The schedule of a stored status that has none. Its runs count as scheduled. */
    static final Schedule UNKNOWN = new Schedule(null, 0, List.of(), false, false);

    /** Two runs on consecutive days do not show that a job is daily. */
    private static final int FEWEST_STARTS = 3;

    /** A job that runs on working days is not overdue after a long weekend. */
    private static final Duration SHORTEST_EXPECTATION = Duration.ofDays(4);

    public Schedule {
        starts = List.copyOf(starts);
    }

    Schedule withSlot(SlotLength length) {
        return new Schedule(length.toString(), length.longest().toMillis(), starts, expectNone, onlyByHand);
    }

    Schedule withExpectNone(boolean isNone) {
        return new Schedule(slot, slotMillis, starts, isNone, onlyByHand);
    }

    /** Notes a scheduled run. A slot counts once, although every node tries it if the command is missing. */
    Schedule withScheduledRun(Optional<SlotRun> run) {
        List<Instant> all = new ArrayList<>(starts);
        run.filter(own -> starts.isEmpty() || starts.getLast().isBefore(own.begin()))
                .ifPresent(own -> all.add(own.started()));
        List<Instant> kept = all.subList(Math.max(0, all.size() - JobStatus.KEPT_RUNS), all.size());
        return new Schedule(slot, slotMillis, kept, expectNone, false);
    }

    /** Returns the default of {@code --expect-every}: the longest of two slots, four days and twice the longest gap. */
    Optional<Long> expectedMillis() {
        if (expectNone || starts.size() < FEWEST_STARTS) {
            return Optional.empty();
        }
        long longest = slotMillis;
        for (int i = 1; i < starts.size(); i++) {
            longest = Math.max(
                    longest, starts.get(i).toEpochMilli() - starts.get(i - 1).toEpochMilli());
        }
        return Optional.of(Math.max(2 * longest, SHORTEST_EXPECTATION.toMillis()));
    }
}
