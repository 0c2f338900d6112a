package io.github.rollcall.membership.internal;

import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.tool.RollcallException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Reads the load balancers that keys name. Every method blocks, and throws a {@link RollcallException} if a request fails. */
@NullMarked
public interface MemberSource {
    /** Returns a classic load balancer or a target group, or empty if it does not exist. Callers keep the result. */
    Optional<LoadBalancer> find(BalancerKey key);

    /** Returns the addresses that Route 53 lists for a domain name, or empty if the hosted zone does not exist. */
    Optional<Set<Member>> addresses(BalancerKey name);

    /** Returns true if Route 53 reports a change as {@code INSYNC}. */
    boolean isInSync(BalancerKey name, String changeId);

    /** Returns the cordon that is known to keep the member of a key out. It does not throw if a request fails. */
    default Optional<Cordon> cordon(MemberKey key) {
        return Optional.empty();
    }
}
