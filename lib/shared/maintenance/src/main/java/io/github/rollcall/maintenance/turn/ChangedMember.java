package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.balancer.Place;
import io.github.rollcall.tool.Log;
import org.jspecify.annotations.NullMarked;

/**
 * A member that a call changes.
 *
 * @param host the host as it was when the call found it
 * @param owed what the member must be after its return, wherever it is now, because a cordon has recorded it or the script has named it
 * @param state its state when it was last listed
 */
@NullMarked
public record ChangedMember(Place place, Member member, InstanceCordons host, Was owed, State state) {
    Placement placement() {
        return place.placement(member);
    }

    Log log() {
        return Log.of(place.name());
    }

    static boolean isOut(State state) {
        return state == State.DRAINING || state == State.ABSENT;
    }

    /** Returns what its cordon records. */
    Was was() {
        Was listed = state == State.IN_SERVICE ? Was.HEALTHY : Was.UNHEALTHY;
        return isOut(state) ? owed : owed.orBetter(listed);
    }

    Cordon.Removed removed() {
        return new Cordon.Removed(placement(), was());
    }

    /** Returns false if somebody else has deregistered the member, so that it is not put back. */
    boolean isOurs() {
        return was() != Was.ABSENT;
    }

    /** Corrects the script's list, which can be hours old. A member that was listed as healthy must still return to service. */
    ChangedMember seenAs(State now) {
        return new ChangedMember(place, member, host, owed, state == State.IN_SERVICE && !isOut(now) ? state : now);
    }

    @Override
    public String toString() {
        return place.name() + ": " + member;
    }
}
