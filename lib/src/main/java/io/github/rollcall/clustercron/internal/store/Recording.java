package io.github.rollcall.clustercron.internal.store;

import io.github.rollcall.clustercron.internal.history.Expectation;
import io.github.rollcall.clustercron.internal.history.JobStatus;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * How the runs of a job are recorded.
 *
 * @param retention how long the records are kept at least, or empty to keep them until the job is forgotten
 * @param timeout the longest time that a run can take
 */
@NullMarked
public record Recording(Expectation expectation, Optional<Duration> retention, Optional<Duration> timeout) {
    /** Returns the retention that applies to a job. A job with an expectation is kept, because it must become overdue. */
    public Optional<Duration> retentionOf(JobStatus status) {
        return status.expectEveryMillis() == null ? retention : Optional.empty();
    }
}
