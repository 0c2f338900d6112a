package io.github.rollcall.clustercron.internal.jobs;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * How the runs of a job are recorded.
 *
 * @param retention how long the records are kept at least, or empty to keep them until the job is forgotten
 * @param slotRun the slot and the command of the run, if it has both
 */
@NullMarked
public record Recording(Expectation expectation, Optional<Duration> retention, Optional<SlotRun> slotRun) {
    public Recording(Expectation expectation, Optional<Duration> retention) {
        this(expectation, retention, Optional.empty());
    }

    /** Returns the status after the current state of a run is recorded. */
    public JobStatus applyTo(JobStatus status, RunRecord run) {
        JobStatus updated = status.withEnd(run).with(expectation);
        return slotRun.map(slot -> updated.withSlot(slot, run)).orElse(updated);
    }

    /** Returns the retention that applies to a job. A job with an expectation is kept, because it must become overdue. */
    public Optional<Duration> retentionOf(JobStatus status) {
        return status.expectEveryMillis() == null ? retention : Optional.empty();
    }
}
