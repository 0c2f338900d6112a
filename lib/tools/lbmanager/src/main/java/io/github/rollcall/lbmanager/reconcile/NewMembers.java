package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The members that have not been seen in service since their registration. Pure.
 *
 * @param since when each of them was registered
 */
@NullMarked
public record NewMembers(Map<Member, Instant> since) {
    public static final NewMembers NONE = new NewMembers(Map.of());

    /** Copies the map. */
    public NewMembers {
        since = Map.copyOf(since);
    }

    Set<Member> members() {
        return since.keySet();
    }

    boolean hasAnySince(Instant time) {
        return since.values().stream().anyMatch(time::isBefore);
    }

    /** Adds members that are about to be registered. */
    public NewMembers with(Set<Member> registered, Instant now) {
        Map<Member, Instant> all = new HashMap<>(since);
        registered.forEach(member -> all.put(member, now));
        return new NewMembers(all);
    }

    /** Forgets the members that are neither wanted nor registered. A time in the future must not prolong a wait. */
    NewMembers among(Set<Member> wanted, Observation.Members actual, Instant now) {
        Map<Member, Instant> kept = new HashMap<>();
        since.forEach((member, time) -> kept.put(actual.complete(member), time.isAfter(now) ? now : time));
        kept.keySet().retainAll(Sets.union(wanted, actual.members()));
        return new NewMembers(kept);
    }

    /**
     * Forgets the members that are in service. It adds the wanted members that are still in their first health checks, because
     * another client, such as Auto Scaling, may have registered them.
     */
    NewMembers after(Health health, Set<Member> wanted, Instant now) {
        return switch (health) {
            case Health.Unread _ -> this;
            case Health.Failed failed -> failed.isDenied() ? NONE : this;
            case Health.Reported reported -> {
                Set<Member> ready = reported.ready();
                yield new NewMembers(Maps.filterKeys(since, member -> !ready.contains(member)))
                        .with(
                                Sets.filter(
                                        wanted,
                                        member -> reported.stateOf(member) == State.INITIAL
                                                && !since.containsKey(member)),
                                now);
            }
        };
    }
}
