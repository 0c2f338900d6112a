package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which members of class {@code multiple} stay after their keys were replaced. Pure.
 *
 * <p>They stay while they may be serving and no member with a key is in service. A wait begins only beside a new member, so that a
 * deleted key still removes the last healthy member beside members that have been unhealthy for long. Once a wait has begun, it
 * continues if the new members fail their health checks.
 */
@NullMarked
final class SuccessorRule {
    /** A lagging read can show a member that is in service as initial. */
    private static final Set<State> MAY_SERVE = EnumSet.of(State.IN_SERVICE, State.INITIAL, State.UNKNOWN);

    /** Whether the caller already knows that the members with a key are new. */
    enum Successors {
        /** They were just registered, or the wait has begun. */
        NEW,
        /** Only their health can show that they are new. */
        UNKNOWN
    }

    private SuccessorRule() {}

    /**
     * Returns the members that stay.
     *
     * @param replaced the members whose keys had no lease
     * @param successors the members that have a key
     */
    static Set<Member> staying(
            Set<Member> replaced, Set<Member> successors, Successors age, List<MemberHealth> health) {
        Map<Member, State> states = new HashMap<>();
        health.forEach(one -> states.put(one.member(), one.state()));
        // AWS lists a new member some seconds late.
        Set<State> ofSuccessors = successors.stream()
                .map(member -> states.getOrDefault(member, State.INITIAL))
                .collect(Collectors.toSet());
        if (ofSuccessors.contains(State.IN_SERVICE)
                || (age == Successors.UNKNOWN && !ofSuccessors.contains(State.INITIAL))) {
            return Set.of();
        }
        return replaced.stream()
                .filter(member -> MAY_SERVE.contains(states.get(member)))
                .collect(Collectors.toUnmodifiableSet());
    }
}
