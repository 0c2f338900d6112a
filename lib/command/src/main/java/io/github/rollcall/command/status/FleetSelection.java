package io.github.rollcall.command.status;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.command.status.RegionView.Group;
import io.github.rollcall.command.status.RegionView.Row;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The fleets and hosts that the command line names. Without any, everything is selected. */
@NullMarked
final class FleetSelection {
    static final FleetSelection ALL = new FleetSelection(Set.of(), List.of(), List.of());

    private static final int MOST_PORTS = 10;

    /** Each name is {@code elb/NAME}, {@code tg/NAME} or {@code tg/NAME:PORT}. */
    private final Set<String> names;

    private final Set<String> balancers;
    private final List<Group> groups;
    private final List<Ec2Instance> namedHosts;
    private final Set<String> hosts;

    FleetSelection(Set<String> names, List<Group> groups, List<Ec2Instance> namedHosts) {
        this.names = names;
        this.groups = groups;
        this.namedHosts = namedHosts;
        balancers = names.stream().map(FleetSelection::withoutPort).collect(Collectors.toSet());
        hosts = Stream.concat(
                        groups.stream()
                                .flatMap(group -> group.instances().stream())
                                .map(instance -> instance.member().id()),
                        namedHosts.stream().map(Ec2Instance::id))
                .collect(Collectors.toSet());
    }

    private static String withoutPort(String name) {
        return name.replaceFirst(":\\d+$", "");
    }

    /**
     * Refuses a port that no member has, such as the listener's, because it would hide the problems of all members. A cordoned member
     * counts, and a target group without members hides nothing.
     *
     * @throws RollcallException with exit code 78
     */
    void checkPorts(RegionView region) {
        for (String name : names) {
            String balancer = withoutPort(name);
            if (name.equals(balancer) || region.rowsIn(balancer).isEmpty()) {
                continue;
            }
            String port = name.substring(balancer.length() + 1);
            List<String> ports =
                    region.portsIn(balancer).stream().map(String::valueOf).toList();
            if (!ports.contains(port)) {
                throw new RollcallException(
                        ExitCode.CONFIG,
                        "no member of " + balancer + " has the port " + port + "; its members have the port"
                                + (ports.size() > 1 ? "s " : " ")
                                + String.join(", ", ports.subList(0, Math.min(ports.size(), MOST_PORTS)))
                                + (ports.size() > MOST_PORTS ? " and " + (ports.size() - MOST_PORTS) + " more" : ""));
            }
        }
    }

    boolean isAll() {
        return names.isEmpty() && groups.isEmpty() && namedHosts.isEmpty();
    }

    /** Returns true if the command line names hosts, and no fleet. */
    boolean isOnlyHosts() {
        return names.isEmpty() && groups.isEmpty() && !namedHosts.isEmpty();
    }

    List<Ec2Instance> namedHosts() {
        return namedHosts;
    }

    boolean namesHost(String id) {
        return namedHosts.stream().anyMatch(host -> host.id().equals(id));
    }

    /** Returns true if a named host is a member of the load balancer. */
    boolean hasNamedHost(RegionView region, String balancer) {
        return region.rowsIn(balancer).stream().map(Row::host).anyMatch(this::namesHost);
    }

    /** Any load balancer can have a host, or the instances of a group. */
    boolean needs(String balancer) {
        return names(balancer) || !groups.isEmpty() || !namedHosts.isEmpty();
    }

    /** Returns true if the load balancer itself is selected, with or without a port. */
    boolean names(String balancer) {
        return isAll() || balancers.contains(balancer);
    }

    /** Returns true if the load balancer is selected, or belongs to a selected group. */
    Predicate<String> balancersIn(RegionView region) {
        Set<String> ofGroups = groups.stream()
                .flatMap(group -> region.balancersOf(group).stream())
                .map(RegionView.Balancer::name)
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
