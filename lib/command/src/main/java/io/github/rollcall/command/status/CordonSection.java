package io.github.rollcall.command.status;

import static io.github.rollcall.command.status.StatusSection.count;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.rollcall.command.status.RegionView.Row;
import io.github.rollcall.command.status.StatusSection.Remark;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.internal.Age;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Lists the cordons, and finds those that a script has abandoned or that a registered member contradicts. Pure. */
@NullMarked
final class CordonSection {
    private CordonSection() {}

    static StatusSection of(RegionView region, FleetSelection selection) {
        StatusSection section = new StatusSection(StatusSubject.CORDONS);
        section.fail(region.instances.failures());
        if (!region.instances.failures().isEmpty()) {
            return section;
        }
        Set<String> expected = region.groups.value().stream()
                .filter(group -> region.balancersOf(group).stream()
                        .map(RegionView.Balancer::name)
                        .anyMatch(selection::names))
                .flatMap(group -> group.instances().stream())
                .map(instance -> instance.member().id())
                .collect(Collectors.toSet());
        for (InstanceCordons host : region.instances.value().cordoned()) {
            for (Cordon cordon : host.cordons()) {
                boolean isSelected = selection.includesHost(host.id())
                        || balancersOf(cordon).anyMatch(selection::names)
                        || (cordon.coversInstance()
                                && (expected.contains(host.id())
                                        || region.rowsOf(host.id()).stream().anyMatch(selection::includes)));
                if (isSelected) {
                    add(section, region, host, cordon);
                }
            }
        }
        if (!section.rows.isEmpty()) {
            // A cordoned member can be registered in a load balancer that was not read.
            section.fail(region.balancers.failures());
        }
        section.summarize(section.rows.isEmpty() ? "none" : count(section.rows.size(), "cordon"));
        return section;
    }

    /** Returns true for the cordon that only shows that a roll is running between two turns. It says nothing about its host. */
    static boolean isMark(Cordon cordon) {
        return cordon.state() == Cordon.State.RETURNING && cordon.members().isEmpty();
    }

    /** Returns the load balancers that a cordon names. */
    static Stream<String> balancersOf(Cordon cordon) {
        return Stream.concat(
                        cordon.members().stream()
                                .map(member -> member.placement().balancer()),
                        cordon.scope() instanceof Cordon.Scope.Ports ports
                                ? Stream.of(ports.balancer())
                                : Stream.empty())
                .distinct();
    }

    private static void add(StatusSection section, RegionView region, InstanceCordons host, Cordon cordon) {
        Optional<String> id = Optional.of(host.id());
        Cordon.Origin origin = cordon.origin();
        String cordoned = "cordoned by " + origin.owner() + " "
                + Age.of(origin.since(), region.now).text() + " ago"
                + (origin.reason().isEmpty() ? "" : ": " + origin.reason());
        String name = cordon.scope() instanceof Cordon.Scope.Instance
                ? "instance"
                : balancersOf(cordon).collect(Collectors.joining(","));
        Cordon.Run run = cordon.run(region.now);
        boolean isReturning = cordon.state() == Cordon.State.RETURNING;
        if (run == Cordon.Run.ABANDONED && !(isReturning && hasReturned(region, host, cordon))) {
            String end = cordon.state() == Cordon.State.FAILED ? "failed" : "died";
            section.problems.add(new Remark(
                    name,
                    id,
                    (isReturning ? "it has not returned to service; " : "its script or roll has " + end + "; ")
                            + cordoned));
        } else if (isReturning) {
            section.notes.add(
                    new Remark(name, id, (run == Cordon.Run.RUNNING ? "returning; " : "back in service; ") + cordoned));
        } else {
            section.notes.add(
                    new Remark(name, id, (run == Cordon.Run.RUNNING ? "its script is running; " : "") + cordoned));
        }
        cordon.missed().forEach(missed -> section.notes.add(new Remark(name, id, missed.describe())));
        // A run deregisters its members only when every tool can see the cordon, and it fails if they stay registered.
        List<Remark> registered = run == Cordon.Run.RUNNING ? section.notes : section.problems;
        region.rowsOf(host.id()).stream()
                .filter(row -> row.health().mayBeRegistered())
                .filter(row ->
                        host.covering(row.placement()).filter(cordon::equals).isPresent())
                .forEach(row -> registered.add(new Remark(row.label(), id, "registered, although " + cordoned)));
        section.rows.add(json(region, host, cordon));
    }

    /** A container can return on another port. A load balancer that was deleted or is not selected does not count. */
    private static boolean hasReturned(RegionView region, InstanceCordons host, Cordon cordon) {
        List<Placement> serving = new ArrayList<>(region.rowsOf(host.id()).stream()
                .filter(Row::isServing)
                .map(row -> withoutPort(row.placement()))
                .toList());
        for (Cordon.Removed member : cordon.members()) {
            if (region.hasRead(member.placement().balancer()) && !serving.remove(withoutPort(member.placement()))) {
                return false;
            }
        }
        return true;
    }

    private static Placement withoutPort(Placement placement) {
        return new Placement(placement.balancer(), new Member(placement.member().id(), null));
    }

    private static JsonObject json(RegionView region, InstanceCordons host, Cordon cordon) {
        JsonObject row = new JsonObject();
        region.instances.value().addHost(row, Optional.of(host.id()));
        row.addProperty("owner", cordon.origin().owner());
        row.addProperty("since", cordon.origin().since().toString());
        row.addProperty("reason", cordon.origin().reason());
        row.addProperty("wholeInstance", cordon.scope() instanceof Cordon.Scope.Instance);
        row.addProperty("kind", word(cordon.kind()));
        row.addProperty("state", word(cordon.state()));
        row.addProperty("run", word(cordon.run(region.now)));
        JsonArray members = new JsonArray();
        for (Cordon.Removed removed : cordon.members()) {
            JsonObject member = new JsonObject();
            member.addProperty("loadBalancer", removed.placement().balancer());
            member.addProperty("member", removed.placement().member().toString());
            members.add(member);
        }
        row.add("members", members);
        JsonArray missed = new JsonArray();
        cordon.missed().stream().map(CordonSection::json).forEach(missed::add);
        row.add("missedRolls", missed);
        return row;
    }

    private static JsonObject json(Cordon.MissedRoll missed) {
        JsonObject row = new JsonObject();
        row.addProperty("owner", missed.owner());
        row.addProperty("fleet", missed.fleet());
        row.addProperty("time", missed.time().toString());
        return row;
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
