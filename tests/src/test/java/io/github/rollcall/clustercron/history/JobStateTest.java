package io.github.rollcall.clustercron.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.clustercron.command.RunResult;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the state of a job follows from its runs. */
class JobStateTest {
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    private static final Optional<Pause> PAUSED = Optional.of(Pause.parse("malformed"));

    private static RunRecord run(String id) {
        return new RunRecord(id, "i-1", NOON, null, false);
    }

    private static RunRecord ended(String id, int exit) {
        return run(id).ended(new RunResult(exit, 1, Duration.ofMinutes(10), "output"));
    }

    @ParameterizedTest
    @CsvSource({
        "0,     false, false, 70,  OK",
        "0,     false, false, 71,  OVERDUE",
        "0,     false, true,  71,  PAUSED",
        "3,     false, false, 1,   FAILED",
        "3,     false, false, 600, FAILED",
        "3,     false, true,  1,   PAUSED",
        ",      true,  false, 60,  RUNNING",
        ",      true,  false, 61,  OVERDUE",
        ",      false, false, 1,   LOST",
    })
    void theStateOfAJobThatIsExpectedEveryHour(
            Integer exit, boolean isAlive, boolean isPaused, int minutesLater, JobState expected) {
        RunRecord run = exit == null ? run("a") : ended("a", exit);
        JobStatus status =
                JobStatus.before(run).withStart(run).withEnd(run).with(new Expectation.Every(Duration.ofHours(1)));

        Job job = new Job(
                "report", Optional.of(status), isPaused ? PAUSED : Optional.empty(), Set.of(isAlive ? "a" : "other"));

        assertThat(job.state(NOON.plus(Duration.ofMinutes(minutesLater)))).isEqualTo(expected);
    }

    @Test
    void theFailureOfAnOlderOverlappingRunIsNotHidden() {
        JobStatus both = JobStatus.before(run("a")).withStart(run("a")).withStart(run("b"));

        JobStatus newerIsGoing = both.withEnd(ended("a", 3));
        assertThat(newerIsGoing.latest()).isEqualTo(run("b"));
        assertThat(newerIsGoing.lastExit()).isEqualTo(3);

        assertThat(both.withEnd(ended("b", 0)).withEnd(ended("a", 3)).latest())
                .isEqualTo(ended("a", 3).withoutOutput());
    }

    @Test
    void theHistoryKeepsTheNewest50RunsEachOnce() {
        JobStatus status = JobStatus.before(run("0"));
        for (int i = 0; i <= 50; i++) {
            status = status.withStart(run("" + i)).withStart(run("" + i));
        }
        assertThat(status.runs()).hasSize(50).startsWith("1").endsWith("50");
        assertThat(status.withEnd(ended("2", 0)).withoutEnd().map(RunRecord::run))
                .hasSize(49)
                .startsWith("1", "3");
    }

    @Test
    void aFailureDoesNotCountAsTheLastSuccess() {
        JobStatus failed = JobStatus.before(run("a")).withStart(run("a")).withEnd(ended("a", 3));
        assertThat(failed.lastSuccess()).isNull();
        assertThat(failed.withStart(run("b")).unfinished()).isEmpty();
        assertThat(new Job("report", Optional.of(failed), Optional.empty(), Set.of()).exists())
                .isTrue();
        assertThat(new Job("report", Optional.empty(), PAUSED, Set.of()).exists())
                .isTrue();
        assertThat(new Job("report", Optional.empty(), Optional.empty(), Set.of()).exists())
                .isFalse();
    }
}
