package io.github.rollcall.containers.status;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.github.rollcall.membership.internal.MemberReading;
import io.github.rollcall.membership.internal.MemberSource;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.TextTable;
import io.github.rollcall.tool.internal.PrintableJson;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The result of {@code etcd-presence --status}. Every selected container has at least one row. */
@NullMarked
public final class ContainerTable {
    private record Row(String container, String balancer, String member, String health, String description) {
        static Row notAnnounced(String container, String reason) {
            return new Row(container, "", "", "not announced", reason);
        }
    }

    private final List<Row> rows = new ArrayList<>();
    private int exitCode = ExitCode.OK;

    /** Reads the load balancers. The names are the values of {@code --container}. */
    public ContainerTable(MemberSource aws, List<ContainerTargets> containers, List<String> names) {
        for (TargetReading target : TargetReading.readAll(aws, containers)) {
            rows.add(new Row(
                    target.container().name(),
                    target.balancer(),
                    target.member().toString(),
                    target.health(),
                    target.description()));
            if (target.reading() instanceof MemberReading.Unknown unknown) {
                exitCode = Math.max(exitCode, unknown.failure().exit());
            }
        }
        for (ContainerTargets container : containers) {
            // Docker lists no ports for a restarting container, so its labels would seem to be wrong.
            if (container.publication().container().state().equals("restarting")) {
                addIfMissing(container.name(), "the container is restarting");
                continue;
            }
            container
                    .publication()
                    .problems()
                    .forEach(problem -> rows.add(Row.notAnnounced(container.name(), problem)));
            addIfMissing(container.name(), "the container has no target");
        }
        names.forEach(name -> addIfMissing(name, "no running container has this name"));
        rows.sort(Comparator.comparing(Row::container).thenComparing(Row::balancer));
    }

    private void addIfMissing(String container, String reason) {
        if (rows.stream().noneMatch(row -> row.container().equals(container))) {
            rows.add(Row.notAnnounced(container, reason));
        }
    }

    /** Returns 0 if every load balancer was read, and otherwise the highest exit code of the failures. */
    public int exitCode() {
        return exitCode;
    }

    public String text() {
        TextTable table = new TextTable("CONTAINER", "LOAD BALANCER", "MEMBER", "HEALTH", "DESCRIPTION");
        rows.forEach(row -> table.row(row.container(), row.balancer(), row.member(), row.health(), row.description()));
        return table.toString();
    }

    public String json() {
        ArrayNode array = JsonNodeFactory.instance.arrayNode();
        rows.forEach(row -> array.addObject()
                .put("container", row.container())
                .put("loadBalancer", row.balancer())
                .put("member", row.member())
                .put("health", row.health())
                .put("description", row.description()));
        return PrintableJson.escape(array.toPrettyString()) + "\n";
    }
}
