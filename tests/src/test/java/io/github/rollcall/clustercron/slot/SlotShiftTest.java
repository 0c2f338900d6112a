package io.github.rollcall.clustercron.slot;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays a whole year of starts on hosts that have daylight saving time. */
class SlotShiftTest {
    private static final ZoneId LONDON = ZoneId.of("Europe/London");
    private static final Duration GRACE = Duration.ofMinutes(1);
    private static final List<LocalDate> DAYS =
            LocalDate.of(2027, 1, 1).datesUntil(LocalDate.of(2028, 1, 1)).toList();

    private static Stream<ZoneId> zones() {
        return Stream.of(
                        "Europe/London",
                        "Europe/Berlin",
                        "Atlantic/Azores",
                        "America/New_York",
                        "America/Los_Angeles",
                        "Australia/Sydney",
                        "Australia/Lord_Howe",
                        "Asia/Kolkata")
                .map(ZoneId::of);
    }

    /** The claims of one job. */
    private static final class Claims {
        private final Map<String, Instant> taken = new HashMap<>();
        private final SlotLength length;
        private final ZoneId zone;

        Claims(String length, ZoneId zone) {
            this.length = SlotLength.parse(length);
            this.zone = zone;
        }

        /** Returns true if the start runs the job. On every other day, a standby claims the slot after the grace period. */
        boolean runs(Instant start, ZoneId host) {
            Slot current = Slot.at(start, "job", length, zone);
            Instant takenAt = taken.get(current.name());
            Slot slot = SlotShift.at(start, "job", length, zone, host, GRACE)
                    .filter(shift -> takenAt != null && shift.appliesAfter(takenAt))
                    .map(SlotShift::next)
                    .orElse(current);
            return taken.putIfAbsent(slot.name(), start.plusSeconds(taken.size() % 2 == 0 ? 2 : 62)) == null;
        }

        List<Instant> play(List<Instant> starts, ZoneId host) {
            List<Instant> runs = new ArrayList<>();
            for (Instant start : starts) {
                if (runs(start, host)) {
                    runs.add(start);
                    assertThat(runs(start.plusSeconds(1), host))
                            .as("a second node at %s", start)
                            .isFalse();
                }
            }
            return runs;
        }
    }

    private static List<LocalTime> times(int fromHour, int stepMinutes) {
        return IntStream.iterate(fromHour * 60, minute -> minute < 24 * 60, minute -> minute + stepMinutes)
                .mapToObj(minute -> LocalTime.MIN.plusMinutes(minute))
                .toList();
    }

    private static List<Instant> starts(List<LocalDate> days, List<LocalTime> times, ZoneId clock) {
        return days.stream()
                .flatMap(day -> times.stream()
                        .map(time -> LocalDateTime.of(day, time).atZone(clock).toInstant()))
                .sorted()
                .distinct()
                .toList();
    }

    @ParameterizedTest
    @MethodSource("zones")
    void everyDailyStartRuns(ZoneId host) {
        for (LocalTime time : times(0, 30)) {
            List<Instant> starts = starts(DAYS, List.of(time), host);

            assertThat(new Claims("1d", ZoneOffset.UTC).play(starts, host))
                    .as("at %s", time)
                    .isEqualTo(starts);
        }
    }

    @ParameterizedTest
    @MethodSource("zones")
    void everyMonthlyStartRuns(ZoneId host) {
        List<LocalDate> firsts =
                DAYS.stream().filter(day -> day.getDayOfMonth() == 1).toList();
        for (LocalTime time : times(0, 30)) {
            List<Instant> starts = starts(firsts, List.of(time), host);

            assertThat(new Claims("1mo", ZoneOffset.UTC).play(starts, host))
                    .as("at %s", time)
                    .isEqualTo(starts);
        }
    }

    @ParameterizedTest
    @MethodSource("zones")
    void startsAroundTheClockRunTheJobOnceIn23To25Hours(ZoneId host) {
        for (ZoneId clock : List.of(host, ZoneOffset.UTC)) {
            List<Instant> runs = new Claims("1d", ZoneOffset.UTC).play(starts(DAYS, times(0, 15), clock), host);

            // The first run is not at the beginning of its slot.
            for (int i = 2; i < runs.size(); i++) {
                assertThat(Duration.between(runs.get(i - 1), runs.get(i)))
                        .as("before %s", runs.get(i))
                        .isBetween(Duration.ofHours(23), Duration.ofHours(25));
            }
            assertThat(runs).hasSizeBetween(365, 366);
        }
    }

    @ParameterizedTest
    @MethodSource("zones")
    void aTimerInUtcRunsTheJobAtItsFirstStartOfEachDay(ZoneId host) {
        assertThat(new Claims("1d", ZoneOffset.UTC).play(starts(DAYS, times(3, 15), ZoneOffset.UTC), host))
                .isEqualTo(starts(DAYS, List.of(LocalTime.of(3, 0)), ZoneOffset.UTC));
    }

    @Test
    void slotsInTheHostsZoneNeverShift() {
        assertThat(new Claims("1d", LONDON).play(starts(DAYS, times(0, 2), LONDON), LONDON))
                .isEqualTo(starts(DAYS, List.of(LocalTime.MIN), LONDON));
    }

    @Test
    void hostsInDifferentZonesShareEachSlot() {
        Claims claims = new Claims("1d", ZoneOffset.UTC);
        for (LocalDate day : DAYS) {
            assertThat(Stream.of(LONDON, ZoneOffset.UTC)
                            .filter(host ->
                                    claims.runs(day.atTime(0, 30).atZone(host).toInstant(), host)))
                    .as("on %s", day)
                    .hasSize(1);
        }
    }

    @Test
    void aSlotThatIsNoLongerThanTheSavingNeverShifts() {
        Instant summer = Instant.parse("2027-07-01T12:30:00Z");

        assertThat(SlotShift.at(summer, "job", SlotLength.parse("1h"), ZoneOffset.UTC, LONDON, GRACE))
                .isEmpty();
    }
}
