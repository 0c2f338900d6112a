package io.github.rollcall.lbmanager.cordon;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.IpAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The cordons that can apply to the members of one load balancer or domain name. Immutable. */
@NullMarked
public final class BalancerCordons {
    /** No instance has a cordon. */
    public static final BalancerCordons NONE = new BalancerCordons(Optional.empty(), Map.of(), true);

    /** The cordons have not been read. */
    public static final BalancerCordons UNKNOWN = new BalancerCordons(Optional.empty(), Map.of(), false);

    /** The name of the load balancer in a cordon. A domain name has none. */
    private final Optional<String> balancer;

    private final Map<String, List<Cordon>> byIdOrAddress;
    private final boolean isComplete;

    private BalancerCordons(Optional<String> balancer, Map<String, List<Cordon>> byIdOrAddress, boolean isComplete) {
        this.balancer = balancer;
        this.byIdOrAddress = byIdOrAddress;
        this.isComplete = isComplete;
    }

    /**
     * Returns the cordons of these instances.
     *
     * @param vpc the VPC of a target group
     * @param isComplete false if the cordons of a region could not be read
     */
    public static BalancerCordons of(
            LoadBalancerId id, Optional<String> vpc, List<InstanceCordons> instances, boolean isComplete) {
        if (instances.isEmpty()) {
            return isComplete ? NONE : UNKNOWN;
        }
        Map<String, List<Cordon>> cordons = new HashMap<>();
        for (InstanceCordons one : instances) {
            idAndAddresses(one)
                    .filter(name -> one.owns(name, vpc))
                    .forEach(name -> cordons.computeIfAbsent(name, _ -> new ArrayList<>())
                            .addAll(one.cordons()));
        }
        Optional<String> balancer = switch (id.kind()) {
            case ELB -> Optional.of(Placement.inClassic(id.name(), "").balancer());
            case ALB -> Optional.of(Placement.groupName(id.name()));
            case ROUTE53 -> Optional.empty();
        };
        return new BalancerCordons(balancer, cordons, isComplete);
    }

    static Stream<String> idAndAddresses(InstanceCordons one) {
        return Stream.concat(
                Stream.of(one.id()),
                one.instance().ips().stream().map(IpAddress::canonical).filter(Objects::nonNull));
    }

    /** Returns false if a member may have a cordon that is not known. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Returns true if no cordon is known. */
    public boolean isEmpty() {
        return byIdOrAddress.isEmpty();
    }

    /** Returns the oldest cordon that keeps a member out. Only the cordon of a whole instance applies to a domain name. */
    public Optional<Cordon> covering(Member member) {
        return ofInstance(member)
                .filter(cordon -> placement(member).map(cordon::covers).orElseGet(cordon::coversInstance))
                .findFirst();
    }

    /** Returns true if a cordon keeps a member out of a load balancer, or if a script is putting the member back. */
    public boolean concerns(Member member) {
        return ofInstance(member)
                .anyMatch(cordon -> placement(member).filter(cordon::concerns).isPresent());
    }

    /** Returns the members that scripts have removed from this load balancer, and will register again. */
    public Set<Member> recorded() {
        return byIdOrAddress.values().stream()
                .flatMap(List::stream)
                .flatMap(cordon -> cordon.members().stream())
                .map(Cordon.Removed::placement)
                .filter(placement -> balancer.equals(Optional.of(placement.balancer())))
                .map(Placement::member)
                .collect(Collectors.toSet());
    }

    private Stream<Cordon> ofInstance(Member member) {
        return byIdOrAddress.getOrDefault(member.id(), List.of()).stream();
    }

    private Optional<Placement> placement(Member member) {
        return balancer.map(name -> new Placement(name, member));
    }
}
