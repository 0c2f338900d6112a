package io.github.rollcall.clustercron.history;

import io.github.rollcall.clustercron.slot.SlotLength;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * How the runs of a job are recorded.
 *
 * @param slotRun the slot and the command of the run, if it has taken a slot of {@code --slot}
 * @param slotLength the value of {@code --slot}, unless the run is manual
 */
@NullMarked
public record Recording(
        Expectation expectation, Optional<SlotRun> slotRun, Trigger trigger, Optional<SlotLength> slotLength) {
    /** Creates the recording of a scheduled run without {@code --slot}. */
    public Recording(Expectation expectation, Optional<SlotRun> slotRun) {
        this(expectation, slotRun, Trigger.SCHEDULE, Optional.empty());
    }

    /** Returns the record of a run that has just started. */
    public RunRecord started(RunIdentity run, Instant start) {
        return new RunRecord(run.run(), run.instance(), start, null, trigger == Trigger.MANUAL);
    }

    /** Returns the status after the current state of a run is recorded. */
    public JobStatus applyTo(JobStatus status, RunRecord run) {
        Schedule withSlot = slotLength.map(status.schedule()::withSlot).orElse(status.schedule());
        Schedule schedule = switch (trigger) {
            case SCHEDULE -> withSlot.withScheduledRun(slotRun);
            case TERMINAL, MANUAL -> withSlot;
        };
        JobStatus updated = status.with(schedule).withEnd(run).with(expectation);
        return slotRun.map(slot -> updated.withSlot(slot, run)).orElse(updated);
    }
}
