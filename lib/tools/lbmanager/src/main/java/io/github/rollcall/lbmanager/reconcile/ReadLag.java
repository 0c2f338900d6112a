package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot.Reliability;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether the observation of a load balancer may lack a change, because AWS shows changes some seconds late. Pure.
 *
 * <p>AWS shows changes some seconds late. After a start, a takeover or a failed change, lbmanager therefore waits 10 seconds
 * before it accepts that a load balancer is empty. {@code --once} waits too.
 *
 * @param reliableFrom a read that begins before this time may not show the latest change
 * @param isProvisional the observation may lack a change, and no read has begun since {@code reliableFrom}
 * @param isAwaited the next step waits for a reliable read
 */
@NullMarked
record ReadLag(Instant reliableFrom, boolean isProvisional, boolean isAwaited) {
    static final ReadLag NONE = new ReadLag(Instant.MIN, false, false);

    Reliability reliability() {
        if (!isProvisional) {
            return Reliability.RELIABLE;
        }
        return isAwaited ? Reliability.AWAITED : Reliability.PROVISIONAL;
    }

    /** AWS has accepted a change. The observation includes it, but the next reads may not. */
    ReadLag afterKnownChange(Instant now) {
        return new ReadLag(now.plus(TrafficRule.VISIBLE_WITHIN), isProvisional, isAwaited);
    }

    /** A failed request or the previous leader may have made a change, which the observation does not include. */
    ReadLag afterPossibleChange(Instant now) {
        return new ReadLag(now.plus(TrafficRule.VISIBLE_WITHIN), true, isAwaited);
    }

    /** A read has returned the members that were known. */
    ReadLag afterSameRead(Instant startedAt) {
        return new ReadLag(reliableFrom, isProvisional && startedAt.isBefore(reliableFrom), isAwaited);
    }

    /** A read has returned other members, which replace the known ones. */
    ReadLag afterDifferentRead(Instant startedAt) {
        return new ReadLag(reliableFrom, startedAt.isBefore(reliableFrom), isAwaited);
    }

    /** The next step needs a reliable read. A clock that was set back must not prolong that wait. */
    ReadLag awaited(Instant now) {
        return new ReadLag(
                Collections.min(List.of(reliableFrom, now.plus(TrafficRule.VISIBLE_WITHIN))), isProvisional, true);
    }

    ReadLag atNextStep() {
        return new ReadLag(reliableFrom, isProvisional, false);
    }

    /** Returns the time until a reliable read is possible. */
    Duration remaining(Instant now) {
        return now.isBefore(reliableFrom) ? Duration.between(now, reliableFrom) : Duration.ZERO;
    }
}
