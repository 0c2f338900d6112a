package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.RollcallException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A member that a turn changes, and the requests that the turn has made for it.
 *
 * @param owed what the member must be after its return, wherever it is now, because a cordon has recorded it or the script has named it
 * @param seen what it was just before its deregistration
 */
@NullMarked
public record TurnMember(
        Placement placement, String host, Was owed, Was seen, Progress progress, Optional<Setback> setback) {
    /** The last thing that happened to a member. */
    public sealed interface Progress {}

    record Untouched() implements Progress {}

    /** AWS has accepted this many deregistrations, the last at the given time. */
    record Deregistered(long at, int times, Sighting sighting) implements Progress {}

    /** What has been reported since a deregistration. */
    enum Sighting {
        NOTHING,
        DRAINED,
        REGISTERED_AGAIN
    }

    /**
     * AWS has accepted a registration.
     *
     * @param provesFrom an earlier read can still show the health from before the deregistration
     */
    record Registered(long at, long provesFrom, Effect effect) implements Progress {}

    /** What is known about the effect of a registration. */
    enum Effect {
        /** AWS ignores the registration of a draining address. */
        MAY_BE_IGNORED,
        PENDING,
        LISTED,
        /** It was listed, and then somebody else has deregistered it. */
        REMOVED
    }

    /** The member was seen back. */
    record Back() implements Progress {}

    /** The member stays out, and the turn is no longer responsible for it. */
    record Dropped() implements Progress {}

    /** Returns a member for which no request has been made. */
    public static TurnMember of(Placement placement, String host, Was owed, MemberHealth.State listed) {
        return new TurnMember(placement, host, owed, Was.ABSENT, new Untouched(), Optional.empty()).seenAs(listed);
    }

    /** Returns true for a member that is absent or draining. */
    public static boolean isOut(MemberHealth.State state) {
        return state == MemberHealth.State.DRAINING || state == MemberHealth.State.ABSENT;
    }

    /** Returns what its cordon records. */
    public Was was() {
        return owed.orBetter(seen);
    }

    /** Returns true if the turn has seen the member return to service. */
    public boolean isBackInService() {
        return progress instanceof Back && was() == Was.HEALTHY;
    }

    Removed removed() {
        return new Removed(placement, was());
    }

    /** Returns false if somebody else has deregistered the member, so that it is not put back. */
    boolean isOurs() {
        return was() != Was.ABSENT;
    }

    boolean isSettled() {
        return progress instanceof Back || progress instanceof Dropped;
    }

    /** Corrects a script's list, which can be hours old. A member that was listed as healthy must still return to service. */
    TurnMember seenAs(MemberHealth.State now) {
        Was listed = now == MemberHealth.State.IN_SERVICE ? Was.HEALTHY : Was.UNHEALTHY;
        return new TurnMember(
                placement, host, owed, isOut(now) ? Was.ABSENT : seen.orBetter(listed), progress, setback);
    }

    TurnMember owing(Was more) {
        return new TurnMember(placement, host, owed.orBetter(more), seen, progress, setback);
    }

    TurnMember with(Progress next) {
        return new TurnMember(placement, host, owed, seen, next, Optional.empty());
    }

    TurnMember failed(RollcallException error, long now) {
        return new TurnMember(placement, host, owed, seen, progress, Setback.after(setback, error, now));
    }

    TurnMember deregistered(long now) {
        int before = progress instanceof Deregistered earlier ? earlier.times() : 0;
        Sighting sighting = progress instanceof Deregistered earlier && earlier.sighting() == Sighting.REGISTERED_AGAIN
                ? Sighting.REGISTERED_AGAIN
                : Sighting.NOTHING;
        return with(new Deregistered(now, before + 1, sighting));
    }

    /** After a drain that has not ended, AWS can report the old health for a while, also after the registration. */
    TurnMember registered(long now, Effect effect) {
        long lag = TrafficRule.VISIBLE_WITHIN.toNanos();
        long afterDrain = progress instanceof Deregistered earlier ? earlier.at() + lag : now;
        return with(new Registered(now, effect == Effect.MAY_BE_IGNORED ? now + lag : afterDrain, effect));
    }

    @Override
    public String toString() {
        return placement.balancer() + ": " + placement.member();
    }
}
