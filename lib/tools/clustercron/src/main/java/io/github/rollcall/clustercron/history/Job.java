package io.github.rollcall.clustercron.history;

import io.github.rollcall.tool.ExitCode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What a store held about one job.
 *
 * @param status empty for a job that was paused before its first recorded run
 * @param aliveRuns the IDs of the runs that count as running unless their end is recorded
 */
@NullMarked
public record Job(String name, Optional<JobStatus> status, Optional<Pause> pause, Set<String> aliveRuns) {
    public boolean isPaused() {
        return pause.isPresent();
    }

    /** Returns false if the store holds neither a run nor a pause of this job. */
    public boolean exists() {
        return status.isPresent() || isPaused();
    }

    public Optional<RunRecord> latest() {
        return status.map(JobStatus::latest);
    }

    /** Returns the newest lost run in the history. A frequent job can start again before that run counts as lost. */
    public Optional<RunRecord> lastLostRun() {
        return status.stream()
                .flatMap(JobStatus::withoutEnd)
                .filter(run -> stateOf(run) == JobState.LOST)
                .reduce((older, newer) -> newer);
    }

    /** Returns the runs that have not ended and whose nodes are alive, the oldest first. */
    public List<RunRecord> runningRuns() {
        return status.stream()
                .flatMap(JobStatus::withoutEnd)
                .filter(run -> stateOf(run) == JobState.RUNNING)
                .toList();
    }

    /** Returns true if the job is overdue, whatever the result of its latest run is. A paused job is never overdue. */
    boolean isOverdue(Instant now) {
        return !isPaused() && status.filter(s -> s.isOverdue(now)).isPresent();
    }

    /** Returns the first state that applies, in this order: paused, lost or failed, overdue, running or ok. */
    public JobState state(Instant now) {
        if (isPaused()) {
            return JobState.PAUSED;
        }
        JobState ofRun = latest().map(this::stateOf).orElse(JobState.OK);
        return !ofRun.needsAttention() && isOverdue(now) ? JobState.OVERDUE : ofRun;
    }

    JobState stateOf(RunRecord run) {
        RunRecord.End end = run.end();
        if (end != null) {
            return end.exit() == ExitCode.OK ? JobState.OK : JobState.FAILED;
        }
        return aliveRuns.contains(run.run()) ? JobState.RUNNING : JobState.LOST;
    }
}
