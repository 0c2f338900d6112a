package io.github.rollcall.clustercron.slot;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Lets a start take the next slot if daylight saving time has moved it into the slot of the previous run. In London, cron starts a job
 * of 00:30 at 00:30 UTC in winter, and at 23:30 UTC in summer. Slots in UTC would otherwise skip the first run of the summer.
 *
 * <p>The rule changes only a start that would be skipped, and the next slot is claimed as any other slot is. A slot therefore still
 * has at most one run.
 *
 * @param host the zone of the clock that cron follows
 * @param previousStart the latest time on that clock at which the job's previous run can have taken its slot
 */
@NullMarked
public record SlotShift(Slot next, ZoneId host, LocalDateTime previousStart) {
    /** In addition to the grace period, a claim can follow its start by this long because of retries. */
    private static final Duration RETRIES = Duration.ofMinutes(3);

    /** With a longer grace period, a later start of the same day could look like the start of the next day. */
    private static final Duration LONGEST_DELAY = Duration.ofMinutes(30);

    /**
     * Returns the shift for a start whose slot ends within the host's daylight saving. Slots that follow a zone with daylight saving
     * time move with the clock, and need no shift.
     *
     * @param zone the zone of the slots
     */
    public static Optional<SlotShift> at(
            Instant start, String job, SlotLength length, ZoneId zone, ZoneId host, Duration grace) {
        Duration saving = host.getRules().getDaylightSavings(start);
        Instant end = Slot.at(start, job, length, zone).end();
        if (!zone.getRules().isFixedOffset()
                || length.shortest().compareTo(saving) <= 0
                || start.plus(saving).plus(Slot.EARLY).isBefore(end)) {
            return Optional.empty();
        }
        LocalDateTime now = LocalDateTime.ofInstant(start.plus(Slot.EARLY), host);
        LocalDateTime previous = switch (length) {
            case SlotLength.Fixed(Duration fixed) -> now.minus(fixed);
            case SlotLength.Months(int count) -> now.minusMonths(count);
        };
        Duration delay = Collections.min(List.of(grace.plus(RETRIES), LONGEST_DELAY));
        return Optional.of(new SlotShift(Slot.at(end, job, length, zone), host, previous.plus(delay)));
    }

    /** Returns true if about a whole slot has passed on the host's clock since a run took the current slot. */
    public boolean appliesAfter(Instant takenAt) {
        return !LocalDateTime.ofInstant(takenAt, host).isAfter(previousStart);
    }
}
