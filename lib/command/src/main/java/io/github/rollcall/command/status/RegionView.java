package io.github.rollcall.command.status;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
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
     * @param port the port of a target group
     * @param isAttached false for a target group that no load balancer uses
     */
    record Balancer(
            String name,
            Optional<String> vpc,
            Optional<Integer> port,
            boolean isAttached,
            List<MemberHealth> members) {}

    /**
     * An Auto Scaling group.
     *
     * @param name {@code asg/NAME}
     * @param attached the names of its load balancers and target groups
     * @param instances each has its lifecycle state as its word, and its health status as its description
     */
    record Group(String name, Set<String> attached, List<MemberHealth> instances) {
        Optional<MemberHealth> instance(String id) {
            return instances.stream()
                    .filter(one -> one.member().id().equals(id))
                    .findFirst();
        }
    }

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

    /** The time at which the instances were read, by the clock of AWS. */
    final Instant now;

    private final Map<String, Balancer> byName = new HashMap<>();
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
                    .map(health -> new Row(balancer, health, instances.value().hostOf(health, balancer.vpc())))
                    .toList();
            byName.put(balancer.name(), balancer);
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
        return Optional.ofNullable(byName.get(balancer)).flatMap(Balancer::vpc);
    }

    /** Returns the sorted ports of the members of a target group, and of those that a cordon has removed from it. */
    List<Integer> portsIn(String balancer) {
        Stream<Placement> cordoned = instances.value().cordoned().stream()
                .flatMap(host -> host.cordons().stream())
                .flatMap(cordon -> cordon.members().stream())
                .map(Cordon.Removed::placement);
        return Stream.concat(rowsIn(balancer).stream().map(Row::placement), cordoned)
                .filter(placement -> placement.balancer().equals(balancer))
                .flatMap(placement -> Stream.ofNullable(placement.member().port()))
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Returns true if a roll, a script or {@code take-out} is taking a host out of a load balancer now, or is waiting for its return. That
     * run reports a host that does not return.
     */
    boolean isInTurn(String host, String balancer) {
        return instances.value().cordonsOf(host).stream()
                .filter(cordon -> cordon.run(now) == Cordon.Run.RUNNING)
                .filter(cordon -> !CordonSection.isMark(cordon))
                .anyMatch(cordon -> cordon.scope() instanceof Cordon.Scope.Instance
                        || CordonSection.balancersOf(cordon).anyMatch(balancer::equals));
    }

    /** Returns this view with a newer state of some instances. */
    RegionView with(List<Ec2Instance> newer) {
        return new RegionView(balancers, groups, new Part<>(instances.value().with(newer), instances.failures()), now);
    }

    boolean hasRead(String balancer) {
        return rowsByBalancer.containsKey(balancer);
    }

    /** Returns the load balancers that were read, and that are attached to a group or have one of its instances. */
    List<Balancer> balancersOf(Group group) {
        Stream<String> used = group.instances().stream()
                .flatMap(instance -> rowsOf(instance.member().id()).stream())
                .filter(row -> row.health().mayBeRegistered())
                .map(row -> row.balancer().name());
        return Stream.concat(group.attached().stream(), used)
                .distinct()
                .sorted()
                .flatMap(name -> Stream.ofNullable(byName.get(name)))
                .toList();
    }
}
