package io.github.rollcall.clustercron.history;

import io.github.rollcall.tool.ExitCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The summary of a job's runs, as it is stored. The methods are pure, and recording the same event twice changes nothing.
 *
 * @param firstRun the start of the first recorded run
 * @param runs the IDs of the runs in the history, oldest first
 * @param latest the run that started last; if that run has ended, the run that ended last
 * @param lastExit the exit code of the run that ended last
 * @param lastSuccess when a run last exited with 0
 * @param expectEveryMillis the {@code --expect-every} of the last run that had this option
 * @param unfinished the runs in the history, other than {@code latest}, whose end is not recorded, oldest first. An old status lacks
 *     this list.
 * @param lastSlotRun the last start of a command in a slot
 * @param schedule what the runs have shown about the schedule. An old status lacks it.
 */
@NullMarked
public record JobStatus(
        Instant firstRun,
        List<String> runs,
        RunRecord latest,
        @Nullable Integer lastExit,
        @Nullable Instant lastSuccess,
        @Nullable Long expectEveryMillis,
        List<RunRecord> unfinished,
        @Nullable SlotRun lastSlotRun,
        Schedule schedule) {
    /** The number of runs in a history. With the largest output, they still fit into one gRPC response of 4 MiB. */
    public static final int KEPT_RUNS = 50;

    public JobStatus {
        Objects.requireNonNull(firstRun);
        Objects.requireNonNull(latest);
        runs = List.copyOf(runs);
        unfinished = unfinished == null ? List.of() : List.copyOf(unfinished);
        schedule = schedule == null ? Schedule.UNKNOWN : schedule;
    }

    /** Returns the status of a job before its first run is recorded. */
    public static JobStatus before(RunRecord first) {
        return new JobStatus(
                first.started(), List.of(), first.withoutOutput(), null, null, null, List.of(), null, Schedule.NEW);
    }

    /** Adds a run to the history and drops the oldest runs beyond the limit. */
    public JobStatus withStart(RunRecord run) {
        if (runs.contains(run.run())) {
            return this;
        }
        List<String> kept = new ArrayList<>(runs.subList(Math.max(0, runs.size() - KEPT_RUNS + 1), runs.size()));
        List<RunRecord> earlier =
                withoutEnd().filter(other -> kept.contains(other.run())).toList();
        kept.add(run.run());
        return new JobStatus(
                firstRun,
                kept,
                run.withoutOutput(),
                lastExit,
                lastSuccess,
                expectEveryMillis,
                earlier,
                lastSlotRun,
                schedule);
    }

    /** Records the end of a run. A run that has not ended changes nothing. */
    public JobStatus withEnd(RunRecord run) {
        RunRecord.End end = run.end();
        if (end == null) {
            return this;
        }
        boolean isNewerRunGoing = latest.end() == null && !latest.run().equals(run.run());
        Instant success = end.exit() == ExitCode.OK ? run.started().plusMillis(end.durationMillis()) : lastSuccess;
        RunRecord shown = isNewerRunGoing ? latest : run.withoutOutput();
        List<RunRecord> others = unfinished.stream()
                .filter(other -> !other.run().equals(run.run()))
                .toList();
        return new JobStatus(
                firstRun, runs, shown, end.exit(), success, expectEveryMillis, others, lastSlotRun, schedule);
    }

    /** Applies the expectation of a run. */
    public JobStatus with(Expectation expectation) {
        return switch (expectation) {
            case Expectation.Unchanged _ -> this;
            case Expectation.None _ -> with(null, schedule.withExpectNone(true));
            case Expectation.Every(var interval) -> with(interval.toMillis(), schedule.withExpectNone(false));
        };
    }

    JobStatus with(Schedule changed) {
        return with(expectEveryMillis, changed);
    }

    private JobStatus with(@Nullable Long millis, Schedule changed) {
        return new JobStatus(firstRun, runs, latest, lastExit, lastSuccess, millis, unfinished, lastSlotRun, changed);
    }

    /** Returns the value of {@code --expect-every}, or its default. */
    Optional<Long> expectedMillis() {
        return Optional.ofNullable(expectEveryMillis).or(schedule::expectedMillis);
    }

    /** Notes the slot of a run, unless a later run is noted. A run that could not start its command leaves no note. */
    public JobStatus withSlot(SlotRun slotRun, RunRecord run) {
        if (lastSlotRun != null && lastSlotRun.started().isAfter(slotRun.started())) {
            return this;
        }
        RunRecord.End end = run.end();
        SlotRun noted = end != null && end.attempts() == 0 ? null : slotRun;
        return new JobStatus(
                firstRun, runs, latest, lastExit, lastSuccess, expectEveryMillis, unfinished, noted, schedule);
    }

    /** Returns the runs that are going or lost, oldest first. */
    Stream<RunRecord> withoutEnd() {
        return Stream.concat(unfinished.stream(), Stream.of(latest).filter(run -> run.end() == null));
    }

    /** Returns true if the last success is older than expected. A job that never succeeded counts from its first run. */
    public boolean isOverdue(Instant now) {
        Instant since = lastSuccess == null ? firstRun : lastSuccess;
        return expectedMillis()
                .filter(millis -> now.isAfter(since.plusMillis(millis)))
                .isPresent();
    }
}
