package io.github.rollcall.command.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.tool.TextTable;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Describes the hosts that the command line names. Pure. */
@NullMarked
record HostSection(List<Host> hosts) {
    /** An instance, with its place in an Auto Scaling group if it has one. */
    record Host(Ec2Instance instance, Optional<Membership> membership) {}

    /** The name of an instance's group, and its lifecycle state there. */
    record Membership(String group, String state) {}

    static HostSection of(RegionView region, FleetSelection selection) {
        return new HostSection(selection.namedHosts().stream()
                .map(instance -> new Host(instance, membership(region, instance.id())))
                .toList());
    }

    private static Optional<Membership> membership(RegionView region, String id) {
        return region.groups.value().stream()
                .flatMap(group -> group.instance(id).map(one -> new Membership(group.name(), one.word())).stream())
                .findFirst();
    }

    /** Returns a table and an empty line, or nothing if no host is named. */
    String text() {
        TextTable table = new TextTable("HOST", "NAME", "ADDRESS", "ZONE", "STATE", "GROUP");
        for (Host host : hosts) {
            Ec2Instance instance = host.instance();
            table.row(
                    instance.id(),
                    RegionInstances.nameOf(instance).orElse(""),
                    RegionInstances.addressOf(instance).orElse(""),
                    instance.zone().orElse(""),
                    instance.state().text(),
                    host.membership()
                            .map(one -> one.group() + " (" + one.state() + ")")
                            .orElse(""));
        }
        return hosts.isEmpty() ? "" : table + "\n";
    }

    JsonArray rows() {
        JsonArray rows = new JsonArray();
        for (Host host : hosts) {
            JsonObject row = new JsonObject();
            row.addProperty("host", host.instance().id());
            RegionInstances.addDetails(row, Optional.of(host.instance()));
            row.addProperty("state", host.instance().state().text());
            row.addProperty("group", host.membership().map(Membership::group).orElse(null));
            row.addProperty(
                    "lifecycleState", host.membership().map(Membership::state).orElse(null));
            rows.add(row);
        }
        return rows;
    }
}
