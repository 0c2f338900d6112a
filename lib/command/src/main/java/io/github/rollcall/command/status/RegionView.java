package io.github.rollcall.command.status;

import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What AWS has reported about a region. A part that could not be read is empty or incomplete, and has its failures. Immutable. */
@NullMarked
final class RegionView {
    /** A result, and the reasons why it is incomplete. */
    record Part<T>(T value, List<RollcallException> failures) {}

    /**
     * A load balancer or target group with its members.
     *
     * @param isAttached false for a target group that no load balancer uses
     */
    record Balancer(String name, Optional<String> vpc, boolean isAttached, List<MemberHealth> members) {}

    /**
     * An Auto Scaling group.
     *
     * @param name {@code asg/NAME}
     * @param attached the names of its load balancers and target groups
     * @param instances each has its lifecycle state as its word, and its health status as its description
     */
    record Group(String name, Set<String> attached, List<MemberHealth> instances) {}

    /** A member of a load balancer, and the ID of its instance. An address of no instance is its own host. */
    record Row(Balancer balancer, MemberHealth health, String host) {
        Placement placement() {
            return new Placement(balancer.name(), health.member());
        }

        /** Returns a name such as {@code tg/web:8080}. */
        String label() {
            return balancer.name()
                    + (health.member().port() == null
                            ? ""
                            : ":" + health.member().port());
        }

        /** A target group without health checks sends traffic to every member. */
        boolean isServing() {
            return health.state() == MemberHealth.State.IN_SERVICE
                    || (health.state() == MemberHealth.State.UNKNOWN && !health.isTemporarilyUnknown());
        }
    }

    final Part<List<Balancer>> balancers;
    final Part<List<Group>> groups;
    final Part<RegionInstances> instances;

    /** The time by the clock of AWS. */
    final Instant now;

    private final Map<String, Optional<String>> vpcs = new HashMap<>();
    private final Map<String, List<Row>> rowsByBalancer = new HashMap<>();
    private final Map<String, List<Row>> rowsByHost = new HashMap<>();

    RegionView(Part<List<Balancer>> balancers, Part<List<Group>> groups, Part<RegionInstances> instances, Instant now) {
        this.balancers = balancers;
        this.groups = groups;
        this.instances = instances;
        this.now = now;
        for (Balancer balancer : balancers.value()) {
            List<Row> rows = balancer.members().stream()
                    .filter(health -> health.state() != MemberHealth.State.ABSENT)
                    .sorted(Comparator.comparing(health -> health.member().toString()))
                    .map(health -> new Row(
                            balancer,
                            health,
                            instances.value().hostOf(health.member().id(), balancer.vpc())))
                    .toList();
            vpcs.put(balancer.name(), balancer.vpc());
            rowsByBalancer.put(balancer.name(), rows);
            rows.forEach(row -> rowsByHost
                    .computeIfAbsent(row.host(), _ -> new ArrayList<>())
                    .add(row));
        }
    }

    /** Returns the members of a load balancer, including those that are being drained. */
    List<Row> rowsIn(String balancer) {
        return rowsByBalancer.getOrDefault(balancer, List.of());
    }

    /** Returns the members of a host in all load balancers, including those that are being drained. */
    List<Row> rowsOf(String host) {
        return rowsByHost.getOrDefault(host, List.of());
    }

    /** Returns the VPC in which the addresses of a target group are valid. */
    Optional<String> vpcOf(String balancer) {
        return vpcs.getOrDefault(balancer, Optional.empty());
    }

    boolean hasRead(String balancer) {
        return rowsByBalancer.containsKey(balancer);
    }

    /** Returns the load balancers that were read, and that are attached to a group or have one of its instances. */
    List<String> balancersOf(Group group) {
        Stream<String> used = group.instances().stream()
                .flatMap(instance -> rowsOf(instance.member().id()).stream())
                .filter(row -> row.health().mayBeRegistered())
                .map(row -> row.balancer().name());
        return Stream.concat(group.attached().stream().filter(this::hasRead), used)
                .distinct()
                .sorted()
                .toList();
    }
}
