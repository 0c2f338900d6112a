package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.TrafficRule.Premise;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Reads some members of one load balancer for a {@link TrafficWatch}. A failed request throws a RollcallException. */
@NullMarked
@FunctionalInterface
public interface HealthSource {
    /** Returns the health of each member. If the load balancer does not exist, it returns nothing or throws AWS's error. */
    Optional<List<MemberHealth>> read();

    /** Reads the deregistration delay. */
    default Optional<Duration> readDrainTime() {
        return Optional.empty();
    }

    /** Returns the deregistration delay if it was read earlier. It makes no request. */
    default Optional<Duration> knownDrainTime() {
        return Optional.empty();
    }

    /** Returns what the caller knows in addition to the watch. It makes no request. */
    default Set<Premise> premises() {
        return Set.of();
    }

    /**
     * Confirms a result that {@link #read} has shown. Route 53 lists a change before its name servers have it.
     *
     * @return the result of the wait, or nothing if the change has not taken effect yet
     */
    default Optional<WaitResult> confirm(WaitResult.Reached shown) {
        return Optional.of(shown);
    }
}
