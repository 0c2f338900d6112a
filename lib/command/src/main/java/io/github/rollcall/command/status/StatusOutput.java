package io.github.rollcall.command.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.rollcall.command.status.StatusSection.Remark;
import io.github.rollcall.command.status.StatusSection.State;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.TextTable;
import io.github.rollcall.tool.internal.PrintableJson;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Prints the status as text or as JSON. All text is escaped here, because names and reasons are written by other people. */
@NullMarked
record StatusOutput(
        Optional<String> region,
        Instant now,
        HostSection hosts,
        List<StatusSection> sections,
        RegionInstances instances) {
    /** A deployment starts and stops many members at once, and a healthy fleet must still fit on one screen. */
    private static final int MOST_NOTES = 3;

    String text(FleetStatus.Format format, boolean hasColor) {
        boolean isAll =
                format == FleetStatus.Format.ALL_MEMBERS || !hosts.hosts().isEmpty();
        List<Remark> problems =
                sections.stream().flatMap(section -> section.problems.stream()).toList();
        StringBuilder text = new StringBuilder(hosts.text());
        if (!problems.isEmpty()) {
            String[] table = table("PROBLEM", problems).split("\n", 2);
            text.append(table[0]).append('\n');
            table[1].lines()
                    .forEach(line ->
                            text.append(paint(line, State.PROBLEM, hasColor)).append('\n'));
            text.append('\n');
        }
        text.append(subjects(hasColor));
        List<Remark> notes =
                sections.stream().flatMap(section -> notes(section, isAll)).toList();
        if (!notes.isEmpty()) {
            text.append('\n').append(table("NOTE", notes));
        }
        List<Remark> members =
                sections.stream().flatMap(section -> section.members.stream()).toList();
        if (isAll && !members.isEmpty()) {
            text.append('\n').append(table("STATE", members));
        }
        return text.toString();
    }

    /** Cordons and pauses are always listed, because people have to end them. */
    private static Stream<Remark> notes(StatusSection section, boolean isAll) {
        int hidden = section.notes.size() - MOST_NOTES;
        if (isAll || hidden <= 1 || section.subject == StatusSubject.CORDONS || section.subject == StatusSubject.JOBS) {
            return section.notes.stream();
        }
        return Stream.concat(
                section.notes.stream().limit(MOST_NOTES),
                Stream.of(new Remark("...", Optional.empty(), hidden + " more, which --all lists")));
    }

    private String table(String heading, List<Remark> remarks) {
        TextTable table = new TextTable("NAME", "HOST", heading);
        for (Remark remark : remarks) {
            table.row(remark.name(), remark.host().map(instances::describe).orElse(""), remark.text());
        }
        return table.toString();
    }

    private String subjects(boolean hasColor) {
        int width = sections.stream()
                .mapToInt(section -> section.state().label.length())
                .max()
                .orElse(0);
        StringBuilder text = new StringBuilder();
        Map<String, StatusSubject> causes = new HashMap<>();
        for (StatusSection section : sections) {
            // Expired credentials are the cause of three failures, and their message is long.
            Optional<String> error = section.error().map(cause -> {
                StatusSubject first = causes.putIfAbsent(cause, section.subject);
                return first == null ? cause : "the same error as for " + first.label;
            });
            String detail = Stream.concat(Stream.of(section.summary()), error.stream())
                    .filter(part -> !part.isEmpty())
                    .collect(Collectors.joining("; "));
            State state = section.state();
            text.append(String.format("%-16s  ", section.subject.label))
                    .append(paint(state.label, state, hasColor))
                    .append(" ".repeat(width - state.label.length() + 2))
                    .append(Printable.escape(detail))
                    .append('\n');
        }
        return text.toString();
    }

    private static String paint(String text, State state, boolean hasColor) {
        String color = switch (state) {
            case OK -> "32";
            case PROBLEM -> "31";
            case NOT_READ -> "33";
            case NOT_CONFIGURED -> "2";
        };
        return hasColor ? "\033[" + color + "m" + text + "\033[0m" : text;
    }

    String json() {
        JsonObject all = new JsonObject();
        all.addProperty("time", now.truncatedTo(ChronoUnit.SECONDS).toString());
        all.addProperty("region", region.orElse(null));
        all.add("problems", remarks("problem", section -> section.problems));
        all.add("notes", remarks("note", section -> section.notes));
        JsonArray subjects = new JsonArray();
        all.add("subjects", subjects);
        all.add("hosts", hosts.rows());
        for (StatusSubject subject : StatusSubject.values()) {
            all.add(subject.field, new JsonArray());
        }
        for (StatusSection section : sections) {
            JsonObject subject = new JsonObject();
            subject.addProperty("subject", section.subject.field);
            subject.addProperty("state", section.state().label);
            subject.addProperty("summary", section.summary());
            subject.addProperty("error", section.error().orElse(null));
            subjects.add(subject);
            all.add(section.subject.field, section.rows);
        }
        return PrintableJson.withNulls(all);
    }

    private JsonArray remarks(String field, Function<StatusSection, List<Remark>> list) {
        JsonArray rows = new JsonArray();
        for (StatusSection section : sections) {
            for (Remark remark : list.apply(section)) {
                JsonObject row = new JsonObject();
                row.addProperty("subject", section.subject.field);
                row.addProperty("name", remark.name());
                instances.addHost(row, remark.host());
                row.addProperty(field, remark.text());
                rows.add(row);
            }
        }
        return rows;
    }
}
