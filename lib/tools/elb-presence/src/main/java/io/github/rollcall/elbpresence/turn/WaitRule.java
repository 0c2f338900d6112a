package io.github.rollcall.elbpresence.turn;

import io.github.rollcall.elbpresence.turn.TurnRule.Hosts;
import io.github.rollcall.elbpresence.turn.TurnRule.Reserve;
import io.github.rollcall.elbpresence.turn.TurnRule.Seen;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Decides when a host stops waiting although {@link TurnRule} has given it no turn, and where it then stays registered. It is pure. */
@NullMarked
final class WaitRule {
    /** Half of the hosts must stay for this long. The rest of the wait allows one more restart with its health checks. */
    private static final Duration FULL_RESERVE = Duration.ofMinutes(7);

    /** The read at the signal and those of three slots span at least 30 seconds. */
    private static final int FAILURES_OF_OUTAGE = 4;

    /** What the unit has reported about the stop. */
    enum Stop {
        RESTART,
        MAY_BE_FINAL
    }

    /** What the last read of a target has shown about its healthy hosts. */
    enum Capacity {
        NO_HEALTHY_HOST,
        TOO_FEW_OTHERS,
        ENOUGH_OTHERS,
        /** The read has not returned, or has failed for a reason that may pass. */
        UNKNOWN,
        /** The read is denied or the target is missing, so the host takes no turns there. */
        IGNORED;

        static Capacity of(Hosts hosts, Seen seen, Reserve reserve) {
            if (hosts.hasNoHealthyHost()) {
                return NO_HEALTHY_HOST;
            }
            return hosts.otherHealthy() < seen.needed(reserve, hosts) ? TOO_FEW_OTHERS : ENOUGH_OTHERS;
        }

        private boolean isTooLow() {
            return this == NO_HEALTHY_HOST || this == TOO_FEW_OTHERS;
        }
    }

    /** What the wait has found out about one target. The numbers count the requests that have failed in a row. */
    record TargetState(Capacity capacity, int failedReads, int failedChanges) {
        boolean isAwsFailing() {
            return Math.max(failedReads, failedChanges) >= FAILURES_OF_OUTAGE;
        }

        boolean mayNeedHost() {
            return capacity.isTooLow() || capacity == Capacity.UNKNOWN;
        }
    }

    /** The targets in which the host stays registered. */
    enum Stay {
        EVERYWHERE,
        /** The host still drains in the targets that have accepted its deregistration in an earlier slot. */
        UNLESS_DEREGISTERED,
        /** {@link TargetState#mayNeedHost} selects the targets. */
        WHERE_NEEDED
    }

    private WaitRule() {}

    static Reserve reserve(Stop stop, Duration waited) {
        if (waited.compareTo(FULL_RESERVE) < 0) {
            return Reserve.HALF;
        }
        // The reserve stays registered at the expiry, so it must be small if the stop may be final.
        return stop == Stop.RESTART ? Reserve.ONE_UNLESS_INITIAL : Reserve.ONE;
    }

    /**
     * If no target has a healthy host, a wait or a drain would only delay the repair. A stop that may be final must still deregister
     * and drain, because a load balancer without healthy targets can send requests to all of them.
     */
    static Optional<Stay> withoutHealthyHost(Stop stop, Collection<TargetState> targets) {
        boolean isNoneHealthy = targets.stream().allMatch(target -> target.capacity == Capacity.NO_HEALTHY_HOST);
        return stop == Stop.RESTART && isNoneHealthy ? Optional.of(Stay.EVERYWHERE) : Optional.empty();
    }

    /** The restart may be a repair, and AWS may fail for hours. */
    static Optional<Stay> inAwsOutage(Stop stop, Collection<TargetState> targets) {
        boolean isFailing = targets.stream().anyMatch(TargetState::isAwsFailing);
        return stop == Stop.RESTART && isFailing ? Optional.of(Stay.UNLESS_DEREGISTERED) : Optional.empty();
    }

    /** If no target lacks healthy hosts, the other hosts may be waiting too, and all waits expire together. */
    static Stay atExpiry(Stop stop, Collection<TargetState> targets) {
        boolean lacksHosts = targets.stream().anyMatch(target -> target.capacity.isTooLow());
        return stop == Stop.RESTART && !lacksHosts ? Stay.UNLESS_DEREGISTERED : Stay.WHERE_NEEDED;
    }
}
