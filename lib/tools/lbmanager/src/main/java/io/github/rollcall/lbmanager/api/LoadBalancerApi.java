package io.github.rollcall.lbmanager.api;

import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * All load balancers of one kind in one region. Everything blocks until AWS has answered, and throws a {@link RollcallException}
 * when that is an error. Thread-safe, but not for two changes of one load balancer at once.
 */
public interface LoadBalancerApi {
    /**
     * Reads the members of some load balancers, of Route 53 in one zone, in as few calls as there can be.
     *
     * @param each is told of each as soon as it is known, on any thread and several at once; not of those that do not exist
     * @throws RollcallException when some could not be read; what was told before is whole
     */
    void members(Set<LoadBalancerId> ids, BiConsumer<LoadBalancerId, MemberSnapshot> each);

    /** As {@link #members(Set, BiConsumer)}. @return what was read of each that exists */
    default Map<LoadBalancerId, MemberSnapshot> members(Set<LoadBalancerId> ids) {
        Map<LoadBalancerId, MemberSnapshot> read = new ConcurrentHashMap<>();
        members(ids, read::put);
        return read;
    }

    /** One that was read, to be changed or asked for its members' health. @param members those that it had then */
    LoadBalancer one(LoadBalancerId id, Set<Member> members);

    /** Returns the VPC of a target group that was read. It makes no request. */
    default Optional<String> vpc(LoadBalancerId id) {
        return Optional.empty();
    }

    /** Returns the addresses that are known to be outside the VPC of a target group that was read. It makes no request. */
    default Set<String> addressesOutsideVpc(LoadBalancerId id) {
        return Set.of();
    }

    /** Registers a member of a load balancer that was read, or returns false if AWS says that its address is outside the VPC. */
    default boolean registerUnlessOutsideVpc(LoadBalancerId id, Member member) {
        one(id, Set.of()).register(List.of(member));
        return true;
    }
}
