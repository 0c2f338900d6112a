package io.github.rollcall.lbmanager.cordon;

import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.loadbalancer.Member;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Where AWS resolves the addresses of a target group.
 *
 * @param outside the addresses that are known to be outside the group's VPC
 */
@NullMarked
record AddressScope(Optional<String> vpc, Set<String> outside) {
    /** An address can be in any VPC. */
    static final AddressScope ANY = new AddressScope(Optional.empty(), Set.of());

    static AddressScope of(LoadBalancerApi api, LoadBalancerId id) {
        return new AddressScope(api.vpc(id), api.addressesOutsideVpc(id));
    }

    /** Returns the VPC of a member's address, or nothing if it can be in any VPC. */
    Optional<String> vpcOf(Member member) {
        return outside.contains(member.id()) ? Optional.empty() : vpc;
    }
}
