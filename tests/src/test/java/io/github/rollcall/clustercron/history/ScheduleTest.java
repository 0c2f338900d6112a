package io.github.rollcall.clustercron.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotLength;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a job without {@code --expect-every} is overdue. */
class ScheduleTest {
    private static final Instant FIRST = Instant.parse("2027-01-01T03:00:00Z");

    private JobStatus status;
    private Expectation expectation = new Expectation.Unchanged();
    private Trigger trigger = Trigger.SCHEDULE;

    /** Records a successful run on each of the days, and stores the status in between. */
    private void runOn(String slot, int... days) {
        SlotLength length = SlotLength.parse(slot);
        for (int day : days) {
            Instant start = FIRST.plus(Duration.ofDays(day));
            SlotRun slotRun = SlotRun.of("digest", start, Slot.at(start, "job", length, ZoneOffset.UTC), length);
            Recording recording = new Recording(expectation, Optional.of(slotRun), trigger, Optional.of(length));
            RunRecord run = recording
                    .started(RunIdentity.create("job", "i-1"), start)
                    .ended(new RunResult(0, 1, Duration.ZERO, ""));
            JobStatus after = recording.applyTo((status == null ? JobStatus.before(run) : status).withStart(run), run);
            status = StoredJson.read("the status", StoredJson.write(after), JobStatus.class);
        }
    }

    private Optional<Long> expectedDays() {
        return status.expectedMillis().map(millis -> Duration.ofMillis(millis).toDays());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "two runs,            1d,  0 1,",
        "one slot tried thrice, 1d, 0 0 0,",
        "daily,               1d,  0 1 2,    4",
        "working days,        1d,  0 3 4,    6",
        "weekly,              1h,  0 7 14,   14",
        "monthly,             1mo, 0 31 59,  62",
        "short months,        1mo, 30 31 59, 62"
    })
    void theDefaultFollowsTheSlotAndTheGaps(String name, String slot, String days, Long expected) {
        runOn(slot, Stream.of(days.split(" ")).mapToInt(Integer::parseInt).toArray());

        assertThat(expectedDays()).isEqualTo(Optional.ofNullable(expected));
    }

    @Test
    void aJobThatHasMissedTenSlotsIsOverdue() {
        runOn("1d", 0, 1, 2);
        Job job = new Job("job", Optional.of(status), Optional.empty(), Set.of());
        Instant later = FIRST.plus(Duration.ofDays(12));

        assertThat(job.state(FIRST.plus(Duration.ofDays(6)))).isEqualTo(JobState.OK);
        assertThat(JobReport.table(List.of(job), later)).containsPattern("overdue +1d +10d +10d +-\n");
        assertThat(JobReport.json(List.of(job), later)).contains("\"expectEverySeconds\": 345600");
    }

    @Test
    void anExplicitValueAndNoneWinAndAreStored() {
        expectation = new Expectation.None();
        runOn("1d", 0);
        expectation = new Expectation.Unchanged();
        runOn("1d", 1, 2, 3);
        assertThat(expectedDays()).isEmpty();

        expectation = new Expectation.Every(Duration.ofDays(2));
        runOn("1d", 4);
        assertThat(expectedDays()).contains(2L);
    }

    @Test
    void runsAtATerminalShowNoSchedule() {
        trigger = Trigger.TERMINAL;
        runOn("1d", 0, 1, 2);

        assertThat(expectedDays()).isEmpty();
        assertThat(status.schedule().onlyByHand()).isTrue();
    }

    @Test
    void anOutageIsForgottenWithTheRunsAroundIt() {
        runOn("1d", 0);
        runOn("1d", IntStream.range(30, 79).toArray());
        assertThat(expectedDays()).contains(60L);

        runOn("1d", 79);
        assertThat(expectedDays()).contains(4L);
    }
}
