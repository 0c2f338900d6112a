package io.github.rollcall.clustercron;

import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.tool.ExitCode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * What etcd held about one job at one revision.
 *
 * @param status empty for a job that was paused before its first recorded run
 * @param keys the job's keys that existed
 */
@NullMarked
record Job(String name, Optional<JobStatus> status, Set<String> keys) {
    /**
     * Builds a job from the entries below its prefix.
     *
     * @throws RollcallException with {@link ExitCode#DATA} if the status is malformed
     */
    static Job of(String name, List<EtcdEntry> entries) {
        String statusKey = JobKeys.of(name).status();
        Optional<JobStatus> status = entries.stream()
                .filter(entry -> entry.key().equals(statusKey))
                .findFirst()
                .map(entry -> StoredJson.read(entry, JobStatus.class));
        return new Job(name, status, entries.stream().map(EtcdEntry::key).collect(Collectors.toUnmodifiableSet()));
    }

    /** Returns false if etcd holds neither a run nor a pause of this job. */
    boolean exists() {
        return status.isPresent() || isPaused();
    }

    boolean isPaused() {
        return keys.contains(JobKeys.of(name).paused());
    }

    Optional<RunRecord> latest() {
        return status.map(JobStatus::latest);
    }

    /** Returns true if the job is overdue, whatever the result of its latest run is. A paused job is never overdue. */
    boolean isOverdue(Instant now) {
        return !isPaused() && status.filter(s -> s.isOverdue(now)).isPresent();
    }

    /** Returns the first state that applies, in this order: paused, lost or failed, overdue, running or ok. */
    JobState state(Instant now) {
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
        return keys.contains(JobKeys.of(name).running(run.run())) ? JobState.RUNNING : JobState.LOST;
    }
}
