package io.github.rollcall.command.status;

import static io.github.rollcall.command.status.StatusSection.count;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.rollcall.command.status.RegionView.Balancer;
import io.github.rollcall.command.status.RegionView.Row;
import io.github.rollcall.command.status.StatusSection.Remark;
import io.github.rollcall.loadbalancer.MemberHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Finds the members that are not healthy, and the load balancers that have no member in service. Pure. */
@NullMarked
final class BalancerSection {
    private BalancerSection() {}

    static StatusSection of(RegionView region, FleetSelection selection) {
        StatusSection section = new StatusSection(StatusSubject.LOAD_BALANCERS);
        section.fail(region.balancers.failures());
        Predicate<String> isSelected = selection.balancersIn(region);
        List<Row> all = new ArrayList<>();
        for (Balancer balancer : region.balancers.value()) {
            if (isSelected.test(balancer.name()) || selection.hasNamedHost(region, balancer.name())) {
                List<Row> rows = region.rowsIn(balancer.name()).stream()
                        .filter(selection::includes)
                        .toList();
                add(section, region, balancer, rows);
                all.addAll(rows);
            }
        }
        if (!section.rows.isEmpty() || region.balancers.failures().isEmpty()) {
            section.summarize(count(section.rows.size(), "load balancer") + ", "
                    + all.stream().filter(Row::isServing).count() + " of " + count(all.size(), "member")
                    + " in service");
        }
        return section;
    }

    private static void add(StatusSection section, RegionView region, Balancer balancer, List<Row> rows) {
        if (balancer.isAttached() && region.rowsIn(balancer.name()).stream().noneMatch(Row::isServing)) {
            section.problems.add(new Remark(balancer.name(), Optional.empty(), "no member is in service"));
        }
        JsonArray members = new JsonArray();
        for (Row row : rows) {
            Remark remark = new Remark(row.label(), Optional.of(row.host()), describe(row.health()));
            section.members.add(remark);
            if (isProblem(row) && !region.isInTurn(row.host(), balancer.name())) {
                section.problems.add(remark);
            } else if (!row.isServing() && balancer.isAttached()) {
                section.notes.add(remark);
            }
            JsonObject member = new JsonObject();
            member.addProperty("member", row.health().member().toString());
            region.instances.value().addHost(member, Optional.of(row.host()));
            member.addProperty("health", row.health().state().words());
            member.addProperty("description", row.health().words());
            members.add(member);
        }
        JsonObject object = new JsonObject();
        object.addProperty("loadBalancer", balancer.name());
        object.addProperty("inUse", balancer.isAttached());
        object.add("members", members);
        section.rows.add(object);
    }

    /** The first health checks and a drain are normal, and end by themselves. */
    private static boolean isProblem(Row row) {
        return switch (row.health().state()) {
            case IN_SERVICE, INITIAL, DRAINING, ABSENT -> false;
            case OUT_OF_SERVICE -> true;
            case UNUSED -> row.balancer().isAttached();
            case UNKNOWN -> !row.isServing();
        };
    }

    private static String describe(MemberHealth health) {
        return health.word() + (health.description().isEmpty() ? "" : ": " + health.description());
    }
}
