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
 */
@NullMarked
public record Recording(Expectation expectation, Optional<Duration> retention) {
    /** Returns the retention that applies to a job. A job with an expectation is kept, because it must become overdue. */
    public Optional<Duration> retentionOf(JobStatus status) {
        return status.expectEveryMillis() == null ? retention : Optional.empty();
    }
}
