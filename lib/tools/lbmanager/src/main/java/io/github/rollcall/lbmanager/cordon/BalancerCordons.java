package io.github.rollcall.lbmanager.cordon;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.HostAddresses;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The cordons that can apply to the members of one load balancer or domain name. Immutable. */
@NullMarked
public final class BalancerCordons {
    /** No instance has a cordon. */
    public static final BalancerCordons NONE = new BalancerCordons(Optional.empty(), AddressScope.ANY, List.of(), true);

    /** The cordons have not been read. */
    public static final BalancerCordons UNKNOWN =
            new BalancerCordons(Optional.empty(), AddressScope.ANY, List.of(), false);

    private record Host(HostAddresses addresses, InstanceCordons instance) {}

    /** The name of the load balancer in a cordon. A domain name has none. */
    private final Optional<String> balancer;

    private final AddressScope scope;
    private final List<Host> hosts;
    private final boolean isComplete;

    private BalancerCordons(Optional<String> balancer, AddressScope scope, List<Host> hosts, boolean isComplete) {
        this.balancer = balancer;
        this.scope = scope;
        this.hosts = hosts;
        this.isComplete = isComplete;
    }

    /**
     * Returns the cordons of these instances.
     *
     * @param isComplete false if the cordons of a region could not be read
     */
    static BalancerCordons of(
            LoadBalancerId id, AddressScope scope, List<InstanceCordons> instances, boolean isComplete) {
        if (instances.isEmpty()) {
            return isComplete ? NONE : UNKNOWN;
        }
        Optional<String> balancer = switch (id.kind()) {
            case ELB -> Optional.of(Placement.inClassic(id.name(), "").balancer());
            case ALB -> Optional.of(Placement.groupName(id.name()));
            case ROUTE53 -> Optional.empty();
        };
        List<Host> hosts = instances.stream()
                .map(one -> new Host(HostAddresses.of(one.instance()), one))
                .toList();
        return new BalancerCordons(balancer, scope, hosts, isComplete);
    }

    /** Returns false if a member may have a cordon that is not known. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Returns true if no cordon is known. */
    public boolean isEmpty() {
        return hosts.isEmpty();
    }

    /** Returns the oldest cordon that keeps a member out. Only the cordon of a whole instance applies to a domain name. */
    public Optional<Cordon> covering(Member member) {
        return ofInstance(member)
                .filter(cordon -> placement(member).map(cordon::covers).orElseGet(cordon::coversInstance))
                .findFirst();
    }

    /** Returns true if a cordon would keep a member out if its address were outside the VPC of the target group. */
    public boolean coversIfOutsideVpc(Member member) {
        return scope.vpc().isPresent()
                && new BalancerCordons(balancer, AddressScope.ANY, hosts, isComplete)
                        .covering(member)
                        .isPresent();
    }

    /** Returns true if a cordon keeps a member out of a load balancer, or if a script is putting the member back. */
    public boolean concerns(Member member) {
        return ofInstance(member)
                .anyMatch(cordon -> placement(member).filter(cordon::concerns).isPresent());
    }

    /** Returns the members that scripts have removed from this load balancer, and will register again. */
    public Set<Member> recorded() {
        return hosts.stream()
                .flatMap(host -> host.instance().cordons().stream())
                .flatMap(cordon -> cordon.members().stream())
                .map(Cordon.Removed::placement)
                .filter(placement -> balancer.equals(Optional.of(placement.balancer())))
                .map(Placement::member)
                .collect(Collectors.toSet());
    }

    private Stream<Cordon> ofInstance(Member member) {
        return hosts.stream()
                .filter(host -> host.addresses().has(member.id()))
                .map(Host::instance)
                .filter(host -> placement(member)
                        .map(placed -> host.owns(placed, scope.vpcOf(member)))
                        .orElse(true))
                .flatMap(host -> host.cordons().stream());
    }

    private Optional<Placement> placement(Member member) {
        return balancer.map(name -> new Placement(name, member));
    }
}
