package io.github.rollcall.lbmanager.reconcile;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** What the old members of a full load balancer wait for. All times are values of {@link System#nanoTime()}. */
@NullMarked
public sealed interface RoomWait {
    /** No member waits. */
    record None() implements RoomWait {}

    /** No member has left yet, because AWS fails to report which members are healthy. */
    record ForHealth(long since) implements RoomWait {}

    /** The healthy old members stay until a new member is in service. */
    record ForNewMember(long since) implements RoomWait {}

    default boolean hasBegun() {
        return !(this instanceof None);
    }

    default Duration elapsed(long now) {
        return switch (this) {
            case None _ -> Duration.ZERO;
            case ForHealth(long since) -> Duration.ofNanos(now - since);
            case ForNewMember(long since) -> Duration.ofNanos(now - since);
        };
    }
}
