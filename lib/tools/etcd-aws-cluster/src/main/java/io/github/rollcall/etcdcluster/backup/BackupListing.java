package io.github.rollcall.etcdcluster.backup;

import com.google.gson.JsonObject;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.Histories;
import io.github.rollcall.etcdcluster.history.History;
import io.github.rollcall.etcdcluster.snapshot.Sizes;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.internal.PrintableJson;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Formats the output of {@code --list-backups} one backup at a time, because a store can hold more than fits into memory as text.
 *
 * @param groups the name of each backup's Auto Scaling group, if it is known
 */
@NullMarked
public record BackupListing(List<Backup> backups, Map<Backup, String> groups) {
    private static final List<String> HEADER = List.of("TIME", "REVISION", "SIZE", "CLUSTER", "ETCD", "KEY");

    /** Lists the backups by history and revision, newest first. */
    static BackupListing of(Histories store) {
        Map<Backup, String> groups = new HashMap<>();
        for (History history : store.all()) {
            if (history.group().isKnown()) {
                Stream.concat(history.backups().stream(), history.suspects().stream())
                        .forEach(backup -> groups.put(backup, history.group().name()));
            }
        }
        return new BackupListing(store.newestFirst(), groups);
    }

    void table(Consumer<String> out) {
        int[] widths = HEADER.stream().mapToInt(String::length).toArray();
        for (Backup backup : backups) {
            List<String> cells = cells(backup);
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], cells.get(i).length());
            }
        }
        out.accept(line(HEADER, widths));
        backups.forEach(backup -> out.accept(line(cells(backup), widths)));
    }

    void json(Consumer<String> out) {
        out.accept("[");
        String separator = "";
        for (Backup backup : backups) {
            out.accept(separator + PrintableJson.escape(object(backup).toString()));
            separator = ",";
        }
        out.accept("]\n");
    }

    private static List<String> cells(Backup backup) {
        return List.of(
                backup.time().truncatedTo(ChronoUnit.SECONDS).toString(),
                String.valueOf(backup.revision()),
                Sizes.format(backup.size()),
                backup.cluster(),
                backup.etcdVersion(),
                Printable.escape(backup.key()));
    }

    private static String line(List<String> cells, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            line.append(cells.get(i)).append(" ".repeat(widths[i] - cells.get(i).length() + 2));
        }
        return line.toString().stripTrailing() + "\n";
    }

    private JsonObject object(Backup backup) {
        JsonObject object = fieldsOf(backup);
        object.addProperty("group", groups.get(backup));
        return object;
    }

    /** Returns the JSON fields that follow from the name and the size of a backup. */
    public static JsonObject fieldsOf(Backup backup) {
        JsonObject object = new JsonObject();
        object.addProperty("time", backup.time().toString());
        object.addProperty("revision", backup.revision());
        object.addProperty("size", backup.size());
        object.addProperty("cluster", backup.cluster());
        object.addProperty("etcdVersion", backup.etcdVersion());
        object.addProperty("key", backup.key());
        return object;
    }
}
