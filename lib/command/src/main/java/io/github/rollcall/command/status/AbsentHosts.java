package io.github.rollcall.command.status;

import static io.github.rollcall.command.status.StatusSection.count;

import com.google.gson.JsonObject;
import io.github.rollcall.command.status.RegionView.Balancer;
import io.github.rollcall.command.status.RegionView.Group;
import io.github.rollcall.command.status.RegionView.Row;
import io.github.rollcall.command.status.StatusSection.Remark;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Finds the instances of Auto Scaling groups that are missing from a load balancer of their group. Pure. */
@NullMarked
final class AbsentHosts {
    /**
     * What lbmanager's keys say. Both parts are empty if the keys were not read.
     *
     * @param managed the load balancers that have keys
     * @param singles the member that the keys want, for each load balancer of class "single"
     */
    record Keys(Set<String> managed, Map<String, Set<Member>> singles) {
        static final Keys NONE = new Keys(Set.of(), Map.of());
    }

    private final StatusSection section = new StatusSection(StatusSubject.ABSENT_HOSTS);
    private final RegionView region;
    private final Keys keys;

    private AbsentHosts(RegionView region, Keys keys) {
        this.region = region;
        this.keys = keys;
    }

    /** Compares each group with its load balancers. */
    static StatusSection of(RegionView region, FleetSelection selection, Keys keys) {
        return new AbsentHosts(region, keys).compare(selection);
    }

    private StatusSection compare(FleetSelection selection) {
        section.fail(region.groups.failures());
        section.fail(region.instances.failures());
        section.fail(region.balancers.failures());
        // Without EC2, an absent host cannot be told from a cordoned host, or from a host that is registered by its
        // address.
        if (!region.groups.failures().isEmpty() || !region.instances.failures().isEmpty()) {
            return section;
        }
        int compared = 0;
        for (Group group : region.groups.value()) {
            boolean isCompared = false;
            for (Balancer balancer : region.balancersOf(group)) {
                boolean isSelected = selection.includes(group) || selection.names(balancer.name());
                List<MemberHealth> hosts = group.instances().stream()
                        .filter(instance -> isSelected
                                || selection.namesHost(instance.member().id()))
                        .toList();
                isCompared |= isSelected || !hosts.isEmpty();
                check(group, balancer, hosts);
            }
            compared += isCompared ? 1 : 0;
        }
        if (compared > 0 || region.balancers.failures().isEmpty()) {
            long absent = section.problems.stream().map(Remark::host).distinct().count();
            section.summarize((absent == 0 ? "none" : count(absent, "host")) + " in "
                    + count(compared, "Auto Scaling group") + " with a load balancer");
        }
        return section;
    }

    private void check(Group group, Balancer balancer, List<MemberHealth> hosts) {
        String name = balancer.name();
        List<MemberHealth> absent = hosts.stream()
                .filter(instance -> registrations(instance, balancer).findAny().isEmpty())
                .filter(instance -> !isKeptOut(instance.member().id(), name))
                .toList();
        if (absent.isEmpty()) {
            return;
        }
        if (!needsEveryHost(group, balancer)) {
            long present = group.instances().stream()
                    .filter(instance ->
                            registrations(instance, balancer).findAny().isPresent())
                    .count();
            section.notes.add(new Remark(
                    name,
                    Optional.empty(),
                    "has " + present + " of the " + count(group.instances().size(), "host") + " of " + group.name()));
            absent.forEach(instance -> section.rows.add(json(group, name, instance, false)));
            return;
        }
        for (MemberHealth instance : absent) {
            Optional<String> excuse = excuse(group, name, instance);
            String text = "not registered: " + excuse.orElse("it is in service in " + group.name());
            (excuse.isPresent() ? section.notes : section.problems)
                    .add(new Remark(name, Optional.of(instance.member().id()), text));
            section.rows.add(json(group, name, instance, excuse.isEmpty()));
        }
    }

    /**
     * Auto Scaling registers every host in an attached load balancer, and elb-presence normally does so by its ID on the target group's own
     * port. lbmanager, ECS and Kubernetes register only the hosts on which a container runs.
     */
    private boolean needsEveryHost(Group group, Balancer balancer) {
        return balancer.isAttached()
                && (group.attached().contains(balancer.name())
                        || (!keys.managed().contains(balancer.name())
                                && group.instances().stream()
                                        .flatMap(instance -> registrations(instance, balancer))
                                        .anyMatch(AbsentHosts::isInstanceOnOwnPort)));
    }

    private static boolean isInstanceOnOwnPort(Row row) {
        Member member = row.health().member();
        return member.id().equals(row.host())
                && Optional.ofNullable(member.port()).equals(row.balancer().port());
    }

    private Stream<Row> registrations(MemberHealth instance, Balancer balancer) {
        return region.rowsOf(instance.member().id()).stream()
                .filter(row -> row.balancer().name().equals(balancer.name())
                        && row.health().mayBeRegistered());
    }

    /** The members of a returning cordon also count, because the subject of cordons reports a host that has not returned. */
    private boolean isKeptOut(String host, String balancer) {
        return region.isInTurn(host, balancer)
                || region.instances.value().cordonsOf(host).stream()
                        .filter(cordon -> !CordonSection.isMark(cordon))
                        .anyMatch(cordon -> cordon.coversInstance()
                                || CordonSection.balancersOf(cordon).anyMatch(balancer::equals));
    }

    private JsonObject json(Group group, String balancer, MemberHealth instance, boolean isExpected) {
        JsonObject row = new JsonObject();
        row.addProperty("loadBalancer", balancer);
        row.addProperty("group", group.name());
        region.instances.value().addHost(row, Optional.of(instance.member().id()));
        row.addProperty("lifecycleState", instance.word());
        row.addProperty("expected", isExpected);
        return row;
    }

    private Optional<String> excuse(Group group, String balancer, MemberHealth instance) {
        if (instance.state() != MemberHealth.State.IN_SERVICE) {
            String state = instance.word().equals("InService") ? instance.description() : instance.word();
            return Optional.of("it is " + state + " in " + group.name());
        }
        Optional<String> vpc = region.vpcOf(balancer);
        return Optional.ofNullable(keys.singles().get(balancer))
                .filter(wanted -> wanted.stream()
                        .noneMatch(member -> region.instances
                                .value()
                                .hostOf(member.id(), vpc)
                                .equals(instance.member().id())))
                .map(_ -> "a key of class single selects another member");
    }
}
