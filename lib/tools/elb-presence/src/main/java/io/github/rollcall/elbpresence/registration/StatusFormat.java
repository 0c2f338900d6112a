package io.github.rollcall.elbpresence.registration;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.tool.TextTable;
import io.github.rollcall.tool.internal.PrintableJson;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** The output of {@code --status}. */
@NullMarked
public enum StatusFormat {
    TABLE,
    /** The fields have the names that {@code lbmanager status --json} uses. A field whose value is unknown is left out. */
    JSON;

    /**
     * Formats the last known health of the targets.
     *
     * @param errors has the reason for each target that could not be read
     */
    String format(List<Target> targets, Map<Target, String> errors) {
        return this == TABLE ? table(targets, errors) : json(targets, errors);
    }

    private static String table(List<Target> targets, Map<Target, String> errors) {
        TextTable table = new TextTable("TARGET", "MEMBER", "STATE", "AWS SAYS");
        for (Target target : targets) {
            MemberHealth health = target.health();
            String state = errors.containsKey(target) ? "" : health.state().words();
            String cordon =
                    target.cordon().map(found -> "; " + found.describe()).orElse("");
            table.row(target.label(), target.member(), state, errors.getOrDefault(target, health.words()) + cordon);
        }
        return table.toString();
    }

    private static String json(List<Target> targets, Map<Target, String> errors) {
        JsonArray rows = new JsonArray();
        for (Target target : targets) {
            JsonObject row = new JsonObject();
            row.addProperty("loadBalancer", target.label());
            row.addProperty("member", Objects.toString(target.member(), null));
            if (errors.containsKey(target)) {
                row.addProperty("problem", errors.get(target));
            } else {
                row.addProperty("health", target.health().state().words());
                row.addProperty("description", target.health().words());
            }
            target.cordon().ifPresent(cordon -> row.add("cordon", describe(cordon.origin())));
            rows.add(row);
        }
        GsonBuilder json = new GsonBuilder().disableHtmlEscaping().setPrettyPrinting();
        return PrintableJson.escape(json.create().toJson(rows)) + "\n";
    }

    private static JsonObject describe(Cordon.Origin origin) {
        JsonObject cordon = new JsonObject();
        cordon.addProperty("owner", origin.owner());
        cordon.addProperty("since", origin.since().toString());
        cordon.addProperty("reason", origin.reason());
        return cordon;
    }
}
