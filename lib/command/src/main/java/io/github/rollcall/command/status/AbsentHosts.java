package io.github.rollcall.command.status;

import static io.github.rollcall.command.status.StatusSection.count;

import com.google.gson.JsonObject;
import io.github.rollcall.command.status.RegionView.Group;
import io.github.rollcall.command.status.StatusSection.Remark;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Finds the instances of Auto Scaling groups that are missing from a load balancer of their group. Pure. */
@NullMarked
final class AbsentHosts {
    private final StatusSection section = new StatusSection(StatusSubject.ABSENT_HOSTS);
    private final RegionView region;
    private final Map<String, Set<Member>> singles;

    private AbsentHosts(RegionView region, Map<String, Set<Member>> singles) {
        this.region = region;
        this.singles = singles;
    }

    /**
     * Compares each group with its load balancers.
     *
     * @param singles the member that lbmanager's keys want, for each load balancer of class "single"
     */
    static StatusSection of(RegionView region, FleetSelection selection, Map<String, Set<Member>> singles) {
        return new AbsentHosts(region, singles).compare(selection);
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
            List<String> balancers = region.balancersOf(group).stream()
                    .filter(balancer -> selection.includes(group) || selection.names(balancer))
                    .toList();
            compared += balancers.isEmpty() ? 0 : 1;
            balancers.forEach(balancer -> group.instances().forEach(instance -> check(group, balancer, instance)));
        }
        if (compared > 0 || region.balancers.failures().isEmpty()) {
            long absent = section.problems.stream().map(Remark::host).distinct().count();
            section.summarize((absent == 0 ? "none" : count(absent, "host")) + " in "
                    + count(compared, "Auto Scaling group") + " with a load balancer");
        }
        return section;
    }

    private void check(Group group, String balancer, MemberHealth instance) {
        String host = instance.member().id();
        boolean isRegistered = region.rowsOf(host).stream()
                .anyMatch(row ->
                        row.balancer().name().equals(balancer) && row.health().mayBeRegistered());
        if (isRegistered
                || region.instances.value().cordonsOf(host).stream().anyMatch(cordon -> keepsOut(cordon, balancer))) {
            return;
        }
        Optional<String> excuse = excuse(group, balancer, instance);
        String text = "not registered: " + excuse.orElse("it is in service in " + group.name());
        (excuse.isPresent() ? section.notes : section.problems).add(new Remark(balancer, Optional.of(host), text));
        JsonObject row = new JsonObject();
        row.addProperty("loadBalancer", balancer);
        row.addProperty("group", group.name());
        region.instances.value().addHost(row, Optional.of(host));
        row.addProperty("lifecycleState", instance.word());
        row.addProperty("expected", excuse.isEmpty());
        section.rows.add(row);
    }

    /** A returning cordon also counts, because the subject of cordons reports a host that has not returned. */
    private static boolean keepsOut(Cordon cordon, String balancer) {
        return cordon.coversInstance() || CordonSection.balancersOf(cordon).anyMatch(balancer::equals);
    }

    private Optional<String> excuse(Group group, String balancer, MemberHealth instance) {
        if (instance.state() != MemberHealth.State.IN_SERVICE) {
            String state = instance.word().equals("InService") ? instance.description() : instance.word();
            return Optional.of("it is " + state + " in " + group.name());
        }
        Optional<String> vpc = region.vpcOf(balancer);
        return Optional.ofNullable(singles.get(balancer))
                .filter(wanted -> wanted.stream()
                        .noneMatch(member -> region.instances
                                .value()
                                .hostOf(member.id(), vpc)
                                .equals(instance.member().id())))
                .map(_ -> "a key of class single selects another member");
    }
}
