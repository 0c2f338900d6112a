package io.github.rollcall.check.internal;

import io.github.rollcall.tool.internal.EditDistance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Finds the lines of an {@code EnvironmentFile=} that have no effect. No message shows a value, which may be a secret. Pure. */
@NullMarked
final class SettingsFile {
    /** The tools read these variables, or units that share a settings file use them. */
    private static final List<String> READ_BY_TOOLS = List.of(
            "CLUSTERCRON_COMMAND",
            "CLUSTERCRON_PING_URL",
            "CLUSTERCRON_STORE",
            "ELB_NAME",
            "ETCDCTL_CACERT",
            "ETCDCTL_CERT",
            "ETCDCTL_ENDPOINTS",
            "ETCDCTL_KEY",
            "ETCDCTL_PASSWORD",
            "ETCDCTL_USER",
            "ROLLCALL_BACKUP_URL",
            "ROLLCALL_HANDOVER_FILE",
            "ROLLCALL_HOME",
            "ROLLCALL_JAVA_OPTIONS",
            "ROLLCALL_START_OPTIONS",
            "ROLLCALL_STATE_DIRECTORY",
            "ROLLCALL_UNIT",
            "ROLLCALL_UNIT_STOP_TIMEOUT",
            "ROLLCALL_WATCH_OPTIONS",
            "TARGET_GROUP");

    /** These variables have an effect on a daemon only through {@code ExecStart=}, which a drop-in may have replaced. */
    private static final Set<String> READ_BY_COMMAND =
            Set.of("ROLLCALL_DRAIN_TIMEOUT", "ROLLCALL_HTTP", "ROLLCALL_OPTIONS");

    /**
     * One line, with the further lines that a quote or a backslash adds to its value. The groups are the name and a quote that is
     * never closed.
     */
    private static final Pattern ENTRY = Pattern.compile(
            "\\s*+(?:[#;][^\\n]*+|([^=\\n]++|(?==))(?:=[ \\t]*+(?:'[^']*+'[ \\t]*+|\"(?:[^\"\\\\]++|\\\\.)*+\"[ \\t]*+)*+"
                    + "(?:(['\"]).*+|(?:[^\\\\\\n]++|\\\\.?)*+))?)",
            Pattern.DOTALL);

    private static final Pattern REFERENCE = Pattern.compile("\\$\\{?(\\w+)");
    private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*");

    private SettingsFile() {}

    /** Describes each line of a unit's settings file that has no effect. */
    static List<String> problems(LoadedUnit unit, String text) {
        Set<String> known = new TreeSet<>(READ_BY_TOOLS);
        unit.commandLines(
                        "ExecCondition",
                        "ExecStartPre",
                        "ExecStart",
                        "ExecStartPost",
                        "ExecReload",
                        "ExecStop",
                        "ExecStopPost")
                .forEach(command -> known.addAll(references(command)));
        Set<String> overridden = new TreeSet<>(known);
        unit.strings("Environment").forEach(variable -> overridden.add(variable.split("=", 2)[0]));
        overridden.retainAll(READ_BY_COMMAND);
        unit.commandLines("ExecStart").forEach(command -> references(command).forEach(overridden::remove));
        if (unit.environmentFiles().stream().anyMatch(file -> file.pattern().endsWith("/etcd-in-group"))) {
            // etcd-watch.service shares this file with the other units of etcd.
            known.add("ROLLCALL_HTTP");
        }
        // A job's command in this file can use any variable, but a variable of the job is not a model for misspellings.
        List<String> usedByJob = references(text);
        List<String> problems = new ArrayList<>();
        Matcher entry = ENTRY.matcher(text);
        for (int start = 0; entry.region(start, text.length()).lookingAt(); start = entry.end()) {
            if (entry.group(1) == null) {
                continue;
            }
            String name = entry.group(1).strip();
            String line = "line "
                    + (text.substring(0, entry.start(1))
                                    .chars()
                                    .filter(c -> c == '\n')
                                    .count()
                            + 1);
            if (entry.end() > entry.end(1) && name.matches("export\\s+\\w+")) {
                problems.add(line + " is ignored, because it starts with 'export'");
            } else if (entry.end() == entry.end(1) || !NAME.matcher(name).matches()) {
                problems.add(line + " is ignored, because it is not NAME=VALUE");
            } else if (entry.group(2) != null
                    && !text.substring(entry.end(2)).strip().isEmpty()) {
                problems.add(line + " has a quote that is not closed, so the rest of the file is part of its value");
            } else if (overridden.contains(name)) {
                problems.add(line + " sets " + name + ", but ExecStart= was replaced and does not use it");
            } else if (!known.contains(name) && !usedByJob.contains(name)) {
                misspelling(name, known).ifPresent(problem -> problems.add(line + " sets " + problem));
            }
        }
        return problems;
    }

    private static List<String> references(String text) {
        return REFERENCE.matcher(text).results().map(found -> found.group(1)).toList();
    }

    /** Any other name may belong to the job or the server that the unit runs. */
    private static Optional<String> misspelling(String name, Set<String> known) {
        String upper = name.toUpperCase(Locale.ROOT);
        String unused = name + ", which neither the unit nor the tool reads";
        return known.stream()
                // The shell scripts of units have lower-case variables of their own.
                .filter(other -> other.matches("[A-Z][A-Z_]{2,}"))
                .filter(other -> EditDistance.between(upper, other) <= (other.length() < 10 ? 1 : 2))
                .min(Comparator.comparingInt(other -> EditDistance.between(upper, other)))
                .map(other -> unused + " (did you mean " + other + "?)")
                .or(() -> Optional.of(unused).filter(any -> upper.matches("(CLUSTERCRON|ROLLCALL)_.*")));
    }
}
