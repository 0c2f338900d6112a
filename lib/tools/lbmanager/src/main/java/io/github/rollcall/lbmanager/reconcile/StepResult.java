package io.github.rollcall.lbmanager.reconcile;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** When a load balancer needs its next step. */
@NullMarked
sealed interface StepResult {
    /** The next step follows immediately. */
    record Continue() implements StepResult {}

    /** The next step follows after the delay, or earlier if something changes. */
    record Later(Duration delay) implements StepResult {}

    /** There is nothing to do until something changes. */
    record Done() implements StepResult {}

    /** Returns the result in the form that the queue takes. */
    default Optional<Duration> untilNextStep() {
        return switch (this) {
            case Continue _ -> Optional.of(Duration.ZERO);
            case Later(Duration delay) -> Optional.of(delay);
            case Done _ -> Optional.empty();
        };
    }
}
