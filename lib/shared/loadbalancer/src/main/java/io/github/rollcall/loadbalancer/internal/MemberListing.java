package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The members of a load balancer at one moment.
 *
 * @param shifted the members that get no traffic because of a zonal shift; AWS still reports them as healthy
 */
@NullMarked
public record MemberListing(List<MemberHealth> members, Set<Member> shifted) {
    /** Reads a load balancer with the same request as {@link LoadBalancer#health()}. */
    public static MemberListing read(LoadBalancer balancer) {
        Set<Member> shifted = new HashSet<>();
        List<MemberHealth> members =
                balancer instanceof TargetGroupClient group ? group.healthAndShifts(shifted::add) : balancer.health();
        return new MemberListing(members, Set.copyOf(shifted));
    }

    /** Reads the members on every port, even if a target group was named with one. */
    public static MemberListing readAllPorts(LoadBalancer balancer) {
        if (!(balancer instanceof TargetGroupClient group)) {
            return read(balancer);
        }
        Set<Member> shifted = new HashSet<>();
        return new MemberListing(group.healthAndShiftsOnAllPorts(shifted::add), Set.copyOf(shifted));
    }
}
