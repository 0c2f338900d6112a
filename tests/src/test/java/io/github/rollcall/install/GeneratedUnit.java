package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A unit or drop-in whose shell commands are generated. The rest of the file is edited directly.
 *
 * @param example is the path in the folder of the examples
 * @param values has the value of each placeholder
 * @param sources names the scripts for the single-quoted words of the {@code Exec} lines, in their order
 */
record GeneratedUnit(String example, Map<String, String> values, List<String> sources) {
    static final List<GeneratedUnit> ALL = List.of(
            new GeneratedUnit(
                    "systemd/elb-presence@.service",
                    Map.of("@SERVICE@", "%i.service"),
                    List.of(
                            "wait-after-crash.sh",
                            "watch-turn.sh",
                            "launch-start-watcher.sh",
                            "watch-start.sh",
                            "delay-restart.sh",
                            "deregister-after-failure.sh")),
            new GeneratedUnit(
                    "drop-ins/server-take-turns.conf",
                    Map.of("@SERVICE@", "%n"),
                    List.of("watch-turn.sh", "launch-start-watcher.sh", "watch-start.sh")),
            new GeneratedUnit(
                    "systemd/lbmanager-announce@.service",
                    Map.of("@SERVICE@", "%i.service", "@DEFAULT_TTL@", "15"),
                    List.of("wait-after-crash.sh", "hand-over.sh", "wait-for-old-keys.sh")),
            new GeneratedUnit(
                    "systemd/etcd-presence.service",
                    Map.of("@SERVICE@", "docker.service", "@DEFAULT_TTL@", "60"),
                    List.of("hand-over.sh", "wait-for-old-keys.sh")));

    private static final String NOTE = "# Generated from " + InlineScript.FOLDER + ": ";
    private static final Pattern COMMAND = Pattern.compile("(?m)^Exec\\w+=.*?'[^']*'(?: sh '[^']*')?");
    private static final Pattern QUOTED = Pattern.compile("'[^']*'");

    Path path() {
        return ToolRunner.root().resolve("examples").resolve(example);
    }

    List<InlineScript> scripts() throws IOException {
        List<InlineScript> scripts = new ArrayList<>();
        for (String source : sources) {
            scripts.add(InlineScript.read(source, path().getFileName().toString(), values));
        }
        return scripts;
    }

    /** Returns the text of the file with the current scripts. */
    String generate() throws IOException {
        Iterator<InlineScript> scripts = scripts().iterator();
        String withoutNotes = Files.readString(path()).replaceAll(Pattern.quote(NOTE) + ".*\n", "");
        String text = COMMAND.matcher(withoutNotes)
                .replaceAll(command -> Matcher.quoteReplacement(fill(command.group(), scripts)));
        assertThat(scripts).as("sources without a command in %s", example).isExhausted();
        return text;
    }

    private String fill(String command, Iterator<InlineScript> scripts) {
        List<String> names = new ArrayList<>();
        String filled = QUOTED.matcher(command).replaceAll(word -> {
            assertThat(scripts).as("a source for each command in %s", example).hasNext();
            InlineScript script = scripts.next();
            names.add(script.name());
            // A script that is the argument of another script begins on a new line.
            String opening = names.size() == 1 ? "'" : "'\\\n  ";
            return Matcher.quoteReplacement(opening + script.escaped() + "'");
        });
        return NOTE + String.join(", ", names) + "\n" + filled;
    }
}
