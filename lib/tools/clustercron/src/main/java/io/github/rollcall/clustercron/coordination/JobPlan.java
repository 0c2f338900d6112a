package io.github.rollcall.clustercron.coordination;

import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.SlotRun;
import io.github.rollcall.clustercron.slot.Slot;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a run of a job needs from its store.
 *
 * @param isExclusive true if the run takes the lock of {@code --no-overlap}
 * @param command a digest of the command, or empty if clustercron does not start the work itself
 */
@NullMarked
public record JobPlan(
        String job, Optional<Slot> slot, boolean isExclusive, Recording recording, Optional<String> command) {
    public JobPlan(String job, Optional<Slot> slot, boolean isExclusive, Recording recording) {
        this(job, slot, isExclusive, recording, Optional.empty());
    }

    /** Returns how a run that starts at the given time is recorded. */
    Recording recordingAt(Instant start) {
        Optional<SlotRun> slotRun = slot.flatMap(current -> command.map(digest -> SlotRun.of(digest, start, current)));
        return new Recording(recording.expectation(), slotRun);
    }
}
