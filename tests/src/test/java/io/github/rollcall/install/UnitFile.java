package io.github.rollcall.install;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Expands a unit's {@code ExecStart=} and {@code Environment=} as systemd does, for the syntax that the shipped units use. */
public record UnitFile(String text) {
    private static final String BIN = "/usr/local/bin/";
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|(\\S+)");
    private static final Pattern EXPANSION = Pattern.compile("\\$\\$|\\$\\{(\\w+)}");

    public static UnitFile shipped(String name) throws IOException {
        return new UnitFile(Files.readString(ToolRunner.root().resolve("examples/systemd/" + name)));
    }

    /** Returns the text of each script that a tool's units call, by its installed path. */
    public static Map<Path, String> scriptsOf(String tool) throws IOException {
        Map<Path, String> scripts = new TreeMap<>();
        for (String name : UnitScripts.of(tool)) {
            scripts.put(UnitScripts.LOCAL.resolve(tool).resolve(name), Folders.resource("unit-scripts/" + name));
        }
        return scripts;
    }

    /** Returns the drop-in that {@code server-with-presence} needs for {@code --take-turns}. */
    public static UnitFile serverTakeTurns() throws IOException {
        return new UnitFile(Files.readString(ToolRunner.root().resolve("examples/drop-ins/server-take-turns.conf")));
    }

    /** Returns the words of all lines with this setting. */
    List<String> words(String setting) {
        return lines(setting).flatMap(List::stream).toList();
    }

    /** Returns the name and the arguments of the last script that a setting calls. The specifiers remain. */
    List<String> lastScript(String setting) {
        return lines(setting)
                .map(words -> words.stream()
                        .dropWhile(word -> !word.endsWith(".sh"))
                        .map(word -> word.replaceFirst(".*/", ""))
                        .toList())
                .filter(words -> !words.isEmpty())
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    /** Returns the words of each line with this setting. */
    public Stream<List<String>> lines(String setting) {
        return text.replace("\\\n", " ")
                .lines()
                .filter(line -> line.startsWith(setting + "="))
                .map(line -> split(line.substring(setting.length() + 1)));
    }

    /** Returns the unit's variables, overridden by those of its file in {@code /etc/default}. */
    Map<String, String> environment(Map<String, String> settings) {
        Map<String, String> environment = new TreeMap<>();
        for (String assignment : words("Environment")) {
            String[] parts = assignment.split("=", 2);
            environment.put(parts[0], parts[1]);
        }
        environment.putAll(settings);
        return environment;
    }

    /** Runs the unit's command with a program that only prints its arguments, and returns the tool's name and its arguments. */
    public List<String> toolCommand(Map<String, String> settings) {
        List<String> command = command(settings);
        if (command.get(0).startsWith(BIN)) {
            command.set(0, command.get(0).substring(BIN.length()));
            return command;
        }
        ToolRunner shell = ToolRunner.command(command.stream()
                .map(word -> word.replace("exec " + BIN, "exec printf '%s\\n' "))
                .toArray(String[]::new));
        for (Map.Entry<String, String> variable : environment(settings).entrySet()) {
            shell = shell.env(variable.getKey(), variable.getValue());
        }
        return shell.run().out().lines().toList();
    }

    private List<String> command(Map<String, String> settings) {
        Map<String, String> environment = environment(settings);
        List<String> command = new ArrayList<>();
        for (String word : words("ExecStart")) {
            if (word.matches("\\$\\w+")) {
                command.addAll(split(environment.getOrDefault(word.substring(1), "")));
            } else {
                command.add(expand(word, environment));
            }
        }
        return command;
    }

    /** Replaces the variables inside one word of a command. */
    static String expand(String word, Map<String, String> environment) {
        return EXPANSION
                .matcher(word)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(1) == null ? "$" : environment.getOrDefault(found.group(1), "")));
    }

    private static List<String> split(String line) {
        return WORD.matcher(line).results().map(UnitFile::unquoted).toList();
    }

    private static String unquoted(MatchResult word) {
        return word.group(1) != null ? word.group(1) : word.group(2) != null ? word.group(2) : word.group(3);
    }
}
