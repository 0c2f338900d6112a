package io.github.rollcall.check.internal;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import io.github.rollcall.install.UnitFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Builds the properties that systemd reports for a shipped unit. {@code CheckUnitBootTest} gets them from systemd. */
final class ExampleUnits {
    private static final List<String> COMMANDS = List.of("ExecStartPre", "ExecStart", "ExecStop", "ExecStopPost");

    private ExampleUnits() {}

    /** Returns a shipped unit with the settings of a drop-in. */
    static LoadedUnit shipped(String name, String dropIn) {
        try {
            return of(name, UnitFile.shipped(name.replaceFirst("@\\w+", "@")).text() + dropIn);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns a loaded unit that has these lines. */
    static LoadedUnit of(String name, String text) {
        UnitFile file = new UnitFile(text.replace("%n", name).replace("%i", name.replaceAll(".*@|\\.\\w+$", "")));
        Map<String, Object> properties =
                new HashMap<>(Map.of("Id", name, "LoadState", "loaded", "FragmentPath", "/" + name));
        for (String key : List.of(
                "KillMode", "KillSignal", "RestartKillSignal", "NotifyAccess", "StandardInput", "WatchdogSec")) {
            values(file, key).forEach(words -> properties.put(key, words.get(0)));
        }
        for (String key : List.of("BindsTo", "Environment")) {
            properties.put(key, values(file, key).stream().flatMap(List::stream).toList());
        }
        values(file, "TimeoutStopSec")
                .forEach(words -> properties.put("TimeoutStopUSec", words.get(0).replace("s", "000000")));
        properties.put(
                "EnvironmentFiles",
                values(file, "EnvironmentFile").stream()
                        .map(words -> List.of(
                                words.get(0).replaceFirst("^-", ""),
                                words.get(0).startsWith("-")))
                        .toList());
        for (String key : COMMANDS) {
            properties.put(
                    key + "Ex",
                    values(file, key).stream().map(ExampleUnits::command).toList());
        }
        return with(new LoadedUnit(Map.of()), properties);
    }

    /** Returns a unit with further properties. */
    static LoadedUnit with(LoadedUnit unit, Map<String, ?> more) {
        Map<String, JsonElement> properties = new HashMap<>(unit.properties());
        more.forEach((key, value) -> properties.put(key, new Gson().toJsonTree(value)));
        return new LoadedUnit(properties);
    }

    /** Returns a command in the structure of {@code ExecStartEx}. */
    static List<Object> command(List<String> words) {
        String program = words.get(0).replaceFirst("^[-+]*", "");
        List<String> flags = words.get(0)
                .replace(program, "")
                .chars()
                .mapToObj(prefix -> prefix == '-' ? "ignore-failure" : "privileged")
                .toList();
        return List.of(program, words, flags);
    }

    /** Returns the lines that follow the last empty value. */
    private static List<List<String>> values(UnitFile file, String key) {
        List<List<String>> values = new ArrayList<>();
        for (List<String> words : file.lines(key).toList()) {
            if (words.isEmpty()) {
                values.clear();
            } else {
                values.add(words);
            }
        }
        return values;
    }
}
