package io.github.rollcall.clustercron.internal.store;

import io.github.rollcall.clustercron.internal.slot.Slot;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a run of a job needs from its store.
 *
 * @param isExclusive true if the run takes the lock of {@code --no-overlap}
 */
@NullMarked
public record JobPlan(String job, Optional<Slot> slot, boolean isExclusive, Recording recording) {}
