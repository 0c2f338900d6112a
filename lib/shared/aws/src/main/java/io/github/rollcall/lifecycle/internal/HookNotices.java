package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.lifecycle.Reason;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The notices that hooks add to {@code --leave-on}, for a run and for its check.
 *
 * @param leaveOn the notices that make the instance absent
 * @param read the notices that must be read, which include those of {@code leaveOn}
 */
@NullMarked
public record HookNotices(Set<Reason> leaveOn, Set<Reason> read) {
    /**
     * A termination hook implies leaving on a scale-in. A launch hook only needs the target state, because the instance waits again when
     * it leaves a warm pool.
     */
    public static HookNotices of(Optional<String> launchHook, Optional<String> terminationHook) {
        Set<Reason> scaleIn = Set.of(Reason.SCALE_IN);
        return new HookNotices(
                terminationHook.isPresent() ? scaleIn : Set.of(),
                launchHook.isPresent() || terminationHook.isPresent() ? scaleIn : Set.of());
    }
}
