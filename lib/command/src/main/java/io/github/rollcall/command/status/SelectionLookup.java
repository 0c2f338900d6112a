package io.github.rollcall.command.status;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.command.names.FleetMatch;
import io.github.rollcall.command.names.FleetNames;
import io.github.rollcall.command.names.HostNames;
import io.github.rollcall.command.status.RegionView.Group;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.maintenance.balancer.ListedBalancer;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Looks up the fleets and hosts of a command line. A name that means both means the fleet. Each supplier is called only if a name
 * needs it.
 *
 * @param self returns the ID of this instance
 */
@NullMarked
record SelectionLookup(
        String region,
        List<ListedBalancer> listed,
        Supplier<List<Group>> groups,
        Supplier<RegionInstances> instances,
        Supplier<HostNames> hostNames,
        Supplier<String> self) {
    /**
     * Returns what the arguments select.
     *
     * @throws RollcallException if an argument is unknown or ambiguous
     */
    FleetSelection select(List<String> arguments) {
        Set<String> names = new TreeSet<>();
        List<Group> named = new ArrayList<>();
        Map<String, Ec2Instance> hosts = new LinkedHashMap<>();
        for (String typed : arguments) {
            switch (FleetNames.match(typed, region, listed)) {
                case FleetMatch.Fleet(String name) when name.startsWith("asg/") -> named.add(group(name));
                case FleetMatch.Fleet(String name) -> names.add(balancer(name));
                case FleetMatch.TargetGroups(List<String> all) -> names.addAll(all);
                case FleetMatch.Unknown(String name) -> addHost(hosts, typed, () -> unknown(name));
                case FleetMatch.Malformed(RollcallException failure) -> addHost(hosts, typed, () -> failure);
            }
        }
        return new FleetSelection(names, named, List.copyOf(hosts.values()));
    }

    private void addHost(Map<String, Ec2Instance> hosts, String typed, Supplier<RollcallException> asFleet) {
        Ec2Instance host = HostNames.looksLikeHost(typed)
                ? hostNames.get().resolve(typed).instance()
                : hostNames.get().find(typed).orElseThrow(asFleet);
        hosts.put(host.id(), host);
    }

    private RollcallException unknown(String name) {
        return FleetNames.unknown(
                "load balancer, target group or host",
                name,
                region,
                Stream.concat(known().stream(), instances.get().names().stream())
                        .toList());
    }

    private List<String> known() {
        return listed.stream().map(ListedBalancer::name).toList();
    }

    private String balancer(String name) {
        Optional<String> found;
        if (name.startsWith("tg/")) {
            TargetGroupClient.Ref ref = TargetGroupClient.Ref.parse(name.substring("tg/".length()));
            found = listed.stream()
                    .filter(one -> one.name().equals("tg/" + ref.nameOrArn()) || one.hasArn(ref.nameOrArn()))
                    .map(_ -> "tg/" + ref)
                    .findFirst();
        } else {
            found = Optional.of(name).filter(known()::contains);
        }
        return found.orElseThrow(() -> FleetNames.unknown(name, region, known()));
    }

    private Group group(String name) {
        Optional<String> own = name.equals("asg/self") ? Optional.of(self.get()) : Optional.empty();
        List<Group> all = groups.get();
        return all.stream()
                .filter(group -> own.map(id -> group.instance(id).isPresent())
                        .orElseGet(() -> group.name().equals(name)))
                .findFirst()
                .orElseThrow(() -> FleetNames.unknown(
                        name, region, all.stream().map(Group::name).toList()));
    }
}
