package io.github.rollcall.clustercron.coordination;

import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.SlotRun;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.clustercron.slot.SlotShift;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a run of a job needs from its store.
 *
 * @param isExclusive true if the run takes the lock of {@code --no-overlap}
 * @param command a digest of the command, or empty if clustercron does not start the work itself
 * @param shift is present if the run may have to take the next slot
 */
@NullMarked
public record JobPlan(
        String job,
        Optional<Slot> slot,
        boolean isExclusive,
        Recording recording,
        Optional<String> command,
        Optional<SlotShift> shift) {
    public JobPlan(String job, Optional<Slot> slot, boolean isExclusive, Recording recording) {
        this(job, slot, isExclusive, recording, Optional.empty(), Optional.empty());
    }

    /** Returns how a run that starts at the given time in the given slot is recorded. */
    Recording recordingAt(Instant start, Optional<Slot> claimed) {
        Optional<SlotRun> slotRun = claimed.flatMap(
                own -> recording.slotLength().map(length -> SlotRun.of(command.orElse(""), start, own, length)));
        return new Recording(recording.expectation(), slotRun, recording.trigger(), recording.slotLength());
    }
}
