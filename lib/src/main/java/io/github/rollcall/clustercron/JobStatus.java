package io.github.rollcall.clustercron;

import io.github.rollcall.tool.ExitCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The summary of a job's runs, as stored in etcd. The methods are pure, and recording the same event twice changes nothing.
 *
 * @param firstRun the start of the first recorded run
 * @param runs the IDs of the runs in the history, oldest first
 * @param latest the run that started last; if that run has ended, the run that ended last
 * @param lastExit the exit code of the run that ended last
 * @param lastSuccess when a run last exited with 0
 * @param expectEveryMillis the {@code --expect-every} of the run that was recorded last
 * @param renewLeaseAt when the records need a new lease, or null if they do not expire
 */
@NullMarked
record JobStatus(
        Instant firstRun,
        List<String> runs,
        RunRecord latest,
        @Nullable Integer lastExit,
        @Nullable Instant lastSuccess,
        @Nullable Long expectEveryMillis,
        @Nullable Instant renewLeaseAt) {
    /** The number of runs in a history. With the largest output, they still fit into one gRPC response of 4 MiB. */
    static final int KEPT_RUNS = 50;

    JobStatus {
        Objects.requireNonNull(firstRun);
        Objects.requireNonNull(latest);
        runs = List.copyOf(runs);
    }

    /** Returns the status of a job before its first run is recorded. */
    static JobStatus before(RunRecord first) {
        return new JobStatus(first.started(), List.of(), first.withoutOutput(), null, null, null, null);
    }

    /** Adds a run to the history and drops the oldest runs beyond the limit. */
    JobStatus withStart(RunRecord run) {
        if (runs.contains(run.run())) {
            return this;
        }
        List<String> kept = new ArrayList<>(runs.subList(Math.max(0, runs.size() - KEPT_RUNS + 1), runs.size()));
        kept.add(run.run());
        return new JobStatus(
                firstRun, kept, run.withoutOutput(), lastExit, lastSuccess, expectEveryMillis, renewLeaseAt);
    }

    /** Records the end of a run. A run that has not ended changes nothing. */
    JobStatus withEnd(RunRecord run) {
        RunRecord.End end = run.end();
        if (end == null) {
            return this;
        }
        boolean isNewerRunGoing = latest.end() == null && !latest.run().equals(run.run());
        Instant success = end.exit() == ExitCode.OK ? run.started().plusMillis(end.durationMillis()) : lastSuccess;
        RunRecord shown = isNewerRunGoing ? latest : run.withoutOutput();
        return new JobStatus(firstRun, runs, shown, end.exit(), success, expectEveryMillis, renewLeaseAt);
    }

    JobStatus withSettings(@Nullable Duration expectEvery, @Nullable Instant renewAt) {
        Long millis = expectEvery == null ? null : expectEvery.toMillis();
        return new JobStatus(firstRun, runs, latest, lastExit, lastSuccess, millis, renewAt);
    }

    /** Returns true if the last success is older than expected. A job that never succeeded counts from its first run. */
    boolean isOverdue(Instant now) {
        Instant since = lastSuccess == null ? firstRun : lastSuccess;
        return expectEveryMillis != null && now.isAfter(since.plusMillis(expectEveryMillis));
    }
}
