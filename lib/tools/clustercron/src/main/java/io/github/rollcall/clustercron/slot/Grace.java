package io.github.rollcall.clustercron.slot;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The value of {@code --grace}: how long the other nodes leave a free slot to the master. */
@NullMarked
public sealed interface Grace {
    /** Returns the grace period for slots of this length, or empty if only the master takes them. */
    Optional<Duration> periodIn(SlotLength slot);

    /** The option is not given. The period is a minute, or a quarter of the slot if that is shorter. */
    record Default() implements Grace {
        @Override
        public Optional<Duration> periodIn(SlotLength slot) {
            return Optional.of(Collections.min(
                    List.of(Duration.ofMinutes(1), slot.shortest().dividedBy(4))));
        }
    }

    /** No other node stands by. */
    record None() implements Grace {
        @Override
        public Optional<Duration> periodIn(SlotLength slot) {
            return Optional.empty();
        }
    }

    /** The option gives the period. */
    record Of(Duration period) implements Grace {
        @Override
        public Optional<Duration> periodIn(SlotLength slot) {
            return Optional.of(period);
        }
    }
}
