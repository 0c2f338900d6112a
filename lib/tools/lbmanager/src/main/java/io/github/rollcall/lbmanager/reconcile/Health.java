package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** What one step knows about the health of a load balancer's members. */
@NullMarked
sealed interface Health {
    /** The step has not requested the health. */
    record Unread() implements Health {}

    /** The states of the members that AWS lists. */
    record Reported(Map<Member, State> states) implements Health {
        /**
         * Returns the states in a response.
         *
         * @param returning members that were deregistered so recently that the response may be older than that
         */
        static Reported of(Collection<MemberHealth> response, Set<Member> returning) {
            Map<Member, State> states = new HashMap<>();
            response.forEach(one -> states.put(one.member(), one.state()));
            returning.forEach(member -> states.put(member, State.INITIAL));
            return new Reported(states);
        }

        State stateOf(Member member) {
            return states.getOrDefault(member, State.ABSENT);
        }

        /** Returns the members that nobody has to wait for. In a target group without a listener, these are all members. */
        Set<Member> ready() {
            return states.values().stream().allMatch(state -> state == State.UNUSED) ? states.keySet() : inService();
        }
    }

    /** The request failed. */
    record Failed(RollcallException failure) implements Health {
        /** The IAM policy of the original tool does not allow this read. */
        boolean isDenied() {
            return failure.exit() == ExitCode.REFUSED;
        }
    }

    /** Returns the members that are known to be in service. */
    default Set<Member> inService() {
        return switch (this) {
            case Reported(Map<Member, State> states) ->
                states.keySet().stream()
                        .filter(member -> states.get(member) == State.IN_SERVICE)
                        .collect(Collectors.toSet());
            case Unread _, Failed _ -> Set.of();
        };
    }
}
