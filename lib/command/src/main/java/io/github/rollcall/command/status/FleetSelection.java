package io.github.rollcall.command.status;

import io.github.rollcall.command.names.FleetNames;
import io.github.rollcall.command.status.RegionView.Group;
import io.github.rollcall.command.status.RegionView.Row;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.maintenance.balancer.ListedBalancer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The fleets that the command line names. Without any, everything is selected. */
@NullMarked
final class FleetSelection {
    static final FleetSelection ALL = new FleetSelection(Set.of(), List.of());

    /** Each name is {@code elb/NAME}, {@code tg/NAME} or {@code tg/NAME:PORT}. */
    private final Set<String> names;

    private final Set<String> balancers;
    private final List<Group> groups;
    private final Set<String> hosts;

    FleetSelection(Set<String> names, List<Group> groups) {
        this.names = names;
        this.groups = groups;
        balancers = names.stream().map(name -> name.replaceFirst(":\\d+$", "")).collect(Collectors.toSet());
        hosts = groups.stream()
                .flatMap(group -> group.instances().stream())
                .map(instance -> instance.member().id())
                .collect(Collectors.toSet());
    }

    /**
     * Looks the fleets up.
     *
     * @param groups is called only for the name of an Auto Scaling group
     * @param self returns the ID of this instance
     * @throws RollcallException if a fleet does not exist
     */
    static FleetSelection of(
            List<String> fleets,
            String region,
            List<ListedBalancer> listed,
            Supplier<List<Group>> groups,
            Supplier<String> self) {
        List<String> known = listed.stream().map(ListedBalancer::name).toList();
        Set<String> names = new HashSet<>();
        List<Group> named = new ArrayList<>();
        for (String typed : fleets) {
            String name = FleetNames.resolve(typed, () -> region, () -> known);
            if (name.startsWith("asg/")) {
                named.add(group(name, region, groups.get(), self));
            } else {
                names.add(balancer(name, listed).orElseThrow(() -> FleetNames.unknown(name, region, known)));
            }
        }
        return new FleetSelection(names, named);
    }

    private static Optional<String> balancer(String name, List<ListedBalancer> listed) {
        if (!name.startsWith("tg/")) {
            return listed.stream()
                    .map(ListedBalancer::name)
                    .filter(name::equals)
                    .findFirst();
        }
        TargetGroupClient.Ref ref = TargetGroupClient.Ref.parse(name.substring("tg/".length()));
        return listed.stream()
                .filter(one -> one.name().equals("tg/" + ref.nameOrArn()) || one.hasArn(ref.nameOrArn()))
                .map(_ -> "tg/" + ref)
                .findFirst();
    }

    private static Group group(String name, String region, List<Group> groups, Supplier<String> self) {
        Optional<String> own = name.equals("asg/self") ? Optional.of(self.get()) : Optional.empty();
        return groups.stream()
                .filter(group -> own.map(id -> group.instances().stream()
                                .anyMatch(one -> one.member().id().equals(id)))
                        .orElseGet(() -> group.name().equals(name)))
                .findFirst()
                .orElseThrow(() -> FleetNames.unknown(
                        name, region, groups.stream().map(Group::name).toList()));
    }

    boolean isAll() {
        return names.isEmpty() && groups.isEmpty();
    }

    /** Any load balancer can have the instances of a group. */
    boolean needs(String balancer) {
        return names(balancer) || !groups.isEmpty();
    }

    /** Returns true if the load balancer itself is selected, with or without a port. */
    boolean names(String balancer) {
        return isAll() || balancers.contains(balancer);
    }

    /** Returns true if the load balancer is selected, or belongs to a selected group. */
    Predicate<String> balancersIn(RegionView region) {
        Set<String> ofGroups = groups.stream()
                .flatMap(group -> region.balancersOf(group).stream())
                .collect(Collectors.toSet());
        return balancer -> names(balancer) || ofGroups.contains(balancer);
    }

    boolean includes(Group group) {
        return isAll() || groups.stream().anyMatch(one -> one.name().equals(group.name()));
    }

    boolean includesHost(String host) {
        return isAll() || hosts.contains(host);
    }

    boolean includes(Row row) {
        return includesHost(row.host()) || names.contains(row.balancer().name()) || names.contains(row.label());
    }
}
