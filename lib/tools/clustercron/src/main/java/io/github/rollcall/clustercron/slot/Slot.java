package io.github.rollcall.clustercron.slot;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The period in which a job runs at most once.
 *
 * <p>Slots of one hour or less keep their length when daylight saving time changes, so a frequent job also runs in the hour that
 * occurs twice. A longer slot is identified by its local date and time. Nodes therefore agree on it even if their Java versions
 * have different rules for the zone, unless the job starts within that difference of the slot's boundary. 1 February and 1 March
 * can fall into one slot of 30 days, so the master logs an error for a slot of 29 to 31 days.
 *
 * <p>Each node computes the slot from its own clock, which also triggers its cron. A start up to one second before a slot
 * belongs to that slot.
 *
 * @param span the job, and the start and length of the period by this node's time zone rules
 * @param localName the local date and time of the start, with the zone. Nodes agree on it even if their rules for the zone differ.
 *     It is empty for a slot that does not follow the wall clock of a zone.
 */
@NullMarked
public record Slot(CronSlot span, Optional<String> localName) {
    /** A timer may fire early, so a start this long before a slot belongs to it. {@link CronSlot} applies the same rule. */
    static final Duration EARLY = Duration.ofSeconds(1);

    private static final LocalDateTime EPOCH = LocalDateTime.of(1970, 1, 1, 0, 0);

    /**
     * Returns the slot of a start. A slot longer than one hour follows the wall clock, so a slot of one day lasts 23 or 25 hours
     * when daylight saving time changes. Shorter slots keep their length, so that a frequent job also runs during the hour that
     * occurs twice.
     */
    public static Slot at(Instant start, String job, SlotLength length, ZoneId zone) {
        ZoneOffset offset = zone.getRules().getOffset(start.plus(EARLY));
        return switch (length) {
            case SlotLength.Months(int count) -> {
                long elapsed = ChronoUnit.MONTHS.between(EPOCH, LocalDateTime.ofInstant(start.plus(EARLY), offset));
                LocalDateTime begin = EPOCH.plusMonths(elapsed - elapsed % count);
                yield between(job, begin, begin.plusMonths(count), zone);
            }
            case SlotLength.Fixed(Duration fixed) -> ofFixedLength(start, job, fixed, zone, offset);
        };
    }

    private static Slot ofFixedLength(Instant start, String job, Duration fixed, ZoneId zone, ZoneOffset offset) {
        Instant shifted = CronSlot.at(start.plusSeconds(offset.getTotalSeconds()), job, fixed)
                .begin();
        LocalDateTime begin = LocalDateTime.ofInstant(shifted, ZoneOffset.UTC);
        return fixed.compareTo(Duration.ofHours(1)) <= 0
                ? new Slot(new CronSlot(job, fixed, begin.toInstant(offset)), Optional.empty())
                : between(job, begin, begin.plus(fixed), zone);
    }

    private static Slot between(String job, LocalDateTime from, LocalDateTime to, ZoneId zone) {
        Instant begin = firstReached(from, zone);
        CronSlot span = new CronSlot(job, Duration.between(begin, firstReached(to, zone)), begin);
        boolean isFixed = zone.getRules().isFixedOffset();
        return new Slot(span, isFixed ? Optional.empty() : Optional.of(from + "[" + zone.getId() + "]"));
    }

    /** Returns the first instant at which the wall clock shows this time or a later one. */
    private static Instant firstReached(LocalDateTime time, ZoneId zone) {
        ZoneOffsetTransition change = zone.getRules().getTransition(time);
        return change != null && change.isGap()
                ? change.getInstant()
                : time.atZone(zone).toInstant();
    }

    /** Returns the name that identifies the slot among those of its job. */
    public String name() {
        return localName.orElse(span.begin().toString());
    }

    /** Returns the reason why a run must not start at this time, if any. After that time, the store may have forgotten the slot. */
    public Optional<String> refusalAt(Instant now) {
        return now.isBefore(span.latestStart())
                ? Optional.empty()
                : Optional.of("not run: the start was delayed for too long, past the end of the next slot");
    }

    public String job() {
        return span.job();
    }

    public Instant end() {
        return span.begin().plus(span.length());
    }
}
