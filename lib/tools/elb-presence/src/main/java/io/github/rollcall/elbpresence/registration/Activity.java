package io.github.rollcall.elbpresence.registration;

import io.github.rollcall.elbpresence.targets.Failure;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The current work on one target, which is a registration or a departure. Any thread may read its state. */
@NullMarked
public sealed interface Activity permits TargetRegistration, TargetRoute {
    Target target();

    /** Returns why the last attempt failed, or null if it succeeded. */
    @Nullable
    Failure failure();

    /** Returns the cordon because of which the instance is not being registered. */
    default Optional<Cordon> cordon() {
        return Optional.empty();
    }
}
