package io.github.rollcall.docs;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Reads the queries of the Grafana dashboard, with its variables filled in. */
final class Dashboard {
    private static final Set<String> OPTIONAL_ROWS =
            Set.of("etcd backups and health", "Lifecycle notices", "Cron jobs");

    private Dashboard() {}

    /** Returns the queries of metrics that the three daemons always serve. */
    static List<String> usualQueries() throws IOException {
        return queries(row -> !OPTIONAL_ROWS.contains(row));
    }

    /** Returns the queries of metrics that only an optional feature has. */
    static List<String> optionalQueries() throws IOException {
        return queries(OPTIONAL_ROWS::contains);
    }

    private static List<String> queries(Predicate<String> isWantedRow) throws IOException {
        String json = Files.readString(ToolRunner.root().resolve("examples/grafana/rollcall.json"));
        List<String> queries = new ArrayList<>();
        String row = "";
        for (JsonElement element :
                JsonParser.parseString(json).getAsJsonObject().getAsJsonArray("panels")) {
            JsonObject panel = element.getAsJsonObject();
            if (panel.get("type").getAsString().equals("row")) {
                row = panel.get("title").getAsString();
            } else if (isWantedRow.test(row)) {
                panel.getAsJsonArray("targets")
                        .forEach(target -> queries.add(target.getAsJsonObject()
                                .get("expr")
                                .getAsString()
                                .replace("$instance", ".*")
                                .replace("$__rate_interval", "1m")));
            }
        }
        return queries;
    }
}
