package io.github.rollcall.clustercron.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotLength;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which start counts as a repetition after a change of the slot. */
class SlotRunTest {
    private static SlotRun at(String time, String slot) {
        Instant start = Instant.parse("2026-12-" + time + "Z");
        return SlotRun.of(
                "digest",
                start,
                Slot.at(start, "report", SlotLength.parse(slot), ZoneOffset.UTC),
                SlotLength.parse(slot));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a longer slot,             10T06:00:00,   1d,  10T06:15:00,   1mo, true",
        "a shorter slot,            10T06:00:00,   1d,  10T06:15:00,   1h,  true",
        "an early first start,      10T05:59:59.5, 1h,  10T06:15:00,   2h,  true",
        "the new slot is due,       10T06:00:00,   1d,  10T07:00:00,   1h,  false",
        "the old slot is due,       10T16:45:00,   15m, 10T22:00:00,   1d,  false",
        "the next slot,             10T06:59:58,   1h,  10T06:59:59.5, 1h,  false",
        "a claim that was deleted,  10T06:00:00,   1h,  10T06:15:00,   1h,  false"
    })
    void aStartIsSkippedOnlyIfBothSettingsForbidIt(
            String name, String first, String oldSlot, String second, String newSlot, boolean isRepeated) {
        assertThat(at(second, newSlot).repeats(at(first, oldSlot))).isEqualTo(isRepeated);
    }

    /** March is one hour shorter in Berlin than in UTC. */
    @ParameterizedTest
    @CsvSource({"1mo, 1mo, true", "1d, 1d, true", "1d, 24h, true", "1d, 1mo, false"})
    void anotherCommandIsSkippedOnlyIfTheLengthIsUnchanged(String before, String after, boolean isRepeated) {
        SlotRun earlier = inMarch("old", before, "UTC");

        assertThat(inMarch("new", after, "Europe/Berlin").repeats(earlier)).isEqualTo(isRepeated);
    }

    @Test
    void aRecordWithoutTheOptionIsComparedByItsSlot() {
        SlotRun known = inMarch("old", "1d", "UTC");
        SlotRun earlier = new SlotRun("old", known.started(), known.begin(), known.end(), null);

        assertThat(inMarch("new", "1d", "Europe/Berlin").repeats(earlier)).isTrue();
        assertThat(inMarch("new", "1h", "Europe/Berlin").repeats(earlier)).isFalse();
    }

    private static SlotRun inMarch(String command, String slot, String zone) {
        Instant start = Instant.parse("2027-03-10T06:00:00Z");
        SlotLength length = SlotLength.parse(slot);
        return SlotRun.of(command, start, Slot.at(start, "report", length, ZoneId.of(zone)), length);
    }

    @Test
    void aCommandThatCouldNotStartHasNotRun() {
        SlotRun slot = at("10T06:00:00", "1d");
        RunRecord run = new RunRecord("a", "i-1", slot.started(), null, false);
        JobStatus started = JobStatus.before(run).withStart(run).withSlot(slot, run);

        assertThat(started.lastSlotRun()).isEqualTo(slot);
        assertThat(started.withSlot(slot, run.ended(RunResult.notStarted(127))).lastSlotRun())
                .isNull();
    }

    @Test
    void theEndOfAnOlderRunKeepsTheNoteOfANewerOne() {
        SlotRun older = at("10T06:00:00", "1h");
        SlotRun newer = at("10T07:00:00", "1h");
        RunRecord run = new RunRecord("a", "i-1", older.started(), null, false);
        assertThat(JobStatus.before(run)
                        .withSlot(newer, run)
                        .withSlot(older, run)
                        .lastSlotRun())
                .isEqualTo(newer);
    }

    @ParameterizedTest
    @CsvSource({"90m, PT1H30M, PT1H30M", "3mo, P84D, P93D"})
    void aLengthHasBounds(String text, Duration shortest, Duration longest) {
        SlotLength length = SlotLength.parse(text);
        assertThat(List.of(length.shortest(), length.longest())).containsExactly(shortest, longest);
        assertThat(SlotLength.parse(length.toString())).isEqualTo(length);
    }

    @Test
    void aDelayedStartIsRefusedAfterTheNextSlot() {
        Instant begin = Instant.parse("2026-12-10T06:00:00Z");
        Slot slot = Slot.at(begin, "report", SlotLength.parse("1h"), ZoneOffset.UTC);
        assertThat(slot.refusalAt(begin.plusSeconds(7199))).isEmpty();
        assertThat(slot.refusalAt(begin.plusSeconds(7200))).isPresent();
    }
}
