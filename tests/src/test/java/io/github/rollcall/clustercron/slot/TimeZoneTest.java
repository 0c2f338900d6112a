package io.github.rollcall.clustercron.slot;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Slots by the calendar of a time zone, across both changes of daylight saving time. */
class TimeZoneTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    private static final Duration DAY = Duration.ofDays(1);

    @ParameterizedTest
    @CsvSource({
        "2026-03-29T12:00:00Z, 2026-03-28T23:00:00Z, 23",
        "2026-10-25T00:30:00Z, 2026-10-24T22:00:00Z, 25",
        "2026-10-25T01:30:00Z, 2026-10-24T22:00:00Z, 25",
        "2026-10-25T22:59:00Z, 2026-10-24T22:00:00Z, 25",
        "2026-10-25T22:59:59.500Z, 2026-10-25T23:00:00Z, 24",
    })
    void aDayLastsFromMidnightToMidnight(Instant start, Instant begin, int hours) {
        assertThat(span(start, "job", DAY, BERLIN)).isEqualTo(new CronSlot("job", Duration.ofHours(hours), begin));
    }

    /** Havana repeats and skips midnight, Santiago repeats the last hour of a day, and Lord Howe shifts by 30 minutes. */
    @ParameterizedTest
    @ValueSource(
            strings = {"Europe/Berlin", "America/Havana", "America/Santiago", "Australia/Lord_Howe", "Asia/Kathmandu"})
    void eachLocalDayOfAYearHasExactlyOneSlot(ZoneId zone) {
        Map<LocalDate, Set<String>> keys = new TreeMap<>();
        Instant first = LocalDate.of(2026, 1, 1).atStartOfDay(zone).toInstant();
        for (int quarter = 0; quarter < 365 * 96; quarter++) {
            Instant start = first.plus(Duration.ofMinutes(15L * quarter));
            CronSlot slot = span(start, "job", DAY, zone);
            assertThat(start)
                    .isAfterOrEqualTo(slot.begin())
                    .isBefore(slot.begin().plus(slot.length()));
            keys.computeIfAbsent(LocalDate.ofInstant(start, zone), day -> new HashSet<>())
                    .add(slot.key());
        }

        assertThat(keys.values()).hasSize(365).doesNotHaveDuplicates().allMatch(ofDay -> ofDay.size() == 1);
    }

    @ParameterizedTest
    @CsvSource({
        "2026-03-28T22:00:00Z, 1",
        "2026-10-24T22:00:00Z, 1",
        "2026-03-28T22:00:00Z, 60",
        "2026-10-24T22:00:00Z, 60"
    })
    void aFrequentJobSkipsNoRunWhenTheClocksChange(Instant evening, int minutes) {
        Duration length = Duration.ofMinutes(minutes);
        for (int i = 0; i < 360 / minutes; i++) {
            Instant start = evening.plus(length.multipliedBy(i));

            assertThat(span(start, "job", length, BERLIN)).isEqualTo(new CronSlot("job", length, start));
        }
    }

    @Test
    void noStartIsTooLateForItsOwnSlot() {
        Random random = new Random(34);
        for (int i = 0; i < 20_000; i++) {
            Instant change = Instant.parse(i % 2 == 0 ? "2026-03-29T01:00:00Z" : "2026-10-25T01:00:00Z");
            Instant start = change.plusSeconds(random.nextInt(-10_800, 10_800));
            Duration length = Duration.ofMinutes(random.nextInt(1, 300));

            CronSlot slot = span(start, "job", length, BERLIN);

            assertThat(start.plusSeconds(1)).as("%s", length).isAfterOrEqualTo(slot.begin());
            assertThat(start).as("%s", length).isBefore(slot.latestStart());
        }
    }

    @Test
    void aSlotIsNamedByItsLocalTime() {
        SlotLength day = new SlotLength.Fixed(DAY);
        Instant noon = Instant.parse("2026-12-01T20:00:00Z");

        assertThat(Slot.at(noon, "job", day, ZoneId.of("America/Vancouver")).name())
                .isEqualTo("2026-12-01T00:00[America/Vancouver]");
        assertThat(Slot.at(noon, "job", day, ZoneId.of("UTC")).name()).isEqualTo("2026-12-01T00:00:00Z");
    }

    @ParameterizedTest
    @CsvSource({"UTC, 1", "Europe/Berlin, 1", "America/Havana, 1", "Pacific/Auckland, 3", "UTC, 12"})
    void eachRunOnTheFirstOfAMonthHasItsOwnSlot(ZoneId zone, int months) {
        SlotLength length = SlotLength.parse(months + "mo");
        for (LocalDate first = LocalDate.of(2026, 1, 1); first.getYear() < 2034; first = first.plusMonths(months)) {
            Instant begin = first.atStartOfDay(zone).toInstant();
            Instant end = first.plusMonths(months).atStartOfDay(zone).toInstant();

            Slot slot = Slot.at(begin.minusMillis(500), "job", length, zone);

            assertThat(slot.span().begin()).isEqualTo(begin);
            assertThat(slot.end()).isEqualTo(end);
            assertThat(Slot.at(end.minusSeconds(2), "job", length, zone)).isEqualTo(slot);
        }
    }

    private static CronSlot span(Instant start, String job, Duration length, ZoneId zone) {
        return Slot.at(start, job, new SlotLength.Fixed(length), zone).span();
    }
}
