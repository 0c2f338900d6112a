package io.github.rollcall.clustercron.history;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * How the runs of a job are recorded.
 *
 * @param slotRun the slot and the command of the run, if it has both
 */
@NullMarked
public record Recording(Expectation expectation, Optional<SlotRun> slotRun) {

    /** Returns the status after the current state of a run is recorded. */
    public JobStatus applyTo(JobStatus status, RunRecord run) {
        JobStatus updated = status.withEnd(run).with(expectation);
        return slotRun.map(slot -> updated.withSlot(slot, run)).orElse(updated);
    }
}
