package io.github.rollcall.check.internal;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.github.rollcall.check.internal.Runner.Output;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Queries this host's systemd through {@code busctl} and {@code systemd-analyze}. */
@NullMarked
record LocalSystemd(Runner runner) implements Systemd {
    private static final String SERVICE = "org.freedesktop.systemd1";
    private static final String MANAGER = "/org/freedesktop/systemd1";
    private static final Pattern ESCAPED_IN_PATH = Pattern.compile("[^A-Za-z0-9]|^[0-9]");
    private static final Pattern WATCHDOG = Pattern.compile("(?m)^\\s*WatchdogSec: [1-9]");

    /** systemd loads a unit when its object is accessed, even if the unit has never started. */
    @Override
    public LoadedUnit unit(String name) {
        String object = MANAGER + "/unit/"
                + ESCAPED_IN_PATH
                        .matcher(name)
                        .replaceAll(
                                found -> "_%02x".formatted((int) found.group().charAt(0)));
        Map<String, JsonElement> properties = new HashMap<>();
        // The empty name selects all interfaces.
        call(object, "org.freedesktop.DBus.Properties", "GetAll", "s", "")
                .getAsJsonObject()
                .asMap()
                .forEach((key, variant) ->
                        properties.put(key, variant.getAsJsonObject().get("data")));
        return new LoadedUnit(properties);
    }

    @Override
    public List<LoadedUnit> activeServices() {
        return call(MANAGER, SERVICE + ".Manager", "ListUnitsByPatterns", "asas", "1", "active", "1", "*.service")
                .getAsJsonArray()
                .asList()
                .stream()
                .map(listed -> unit(listed.getAsJsonArray().get(0).getAsString()))
                .toList();
    }

    @Override
    public String verify(String name) {
        return verify(name, "info");
    }

    /** The property {@code WatchdogUSec} has the value of the last start. Only the debug output has the configured value. */
    @Override
    public boolean hasWatchdog(String name) {
        return WATCHDOG.matcher(verify(name, "debug")).find();
    }

    private String verify(String name, String logLevel) {
        // The command takes a path, but finds the unit and its drop-ins in all of systemd's folders.
        List<String> command = List.of(
                "env",
                "SYSTEMD_LOG_LEVEL=" + logLevel,
                "systemd-analyze",
                "verify",
                "--man=no",
                "/etc/systemd/system/" + name);
        return runner.run(command, Redirect.PIPE).text();
    }

    /** Calls a method, and returns its only result. */
    private JsonElement call(String... arguments) {
        List<String> command = new ArrayList<>(List.of("busctl", "--json=short", "call", SERVICE));
        command.addAll(List.of(arguments));
        Output output = runner.run(command, Redirect.INHERIT);
        if (output.exit() != 0) {
            throw RollcallException.withRemedy(
                    ExitCode.UNAVAILABLE,
                    "--check-unit could not run, because busctl could not query systemd on the system bus",
                    "see the message of busctl, and systemctl status dbus",
                    null);
        }
        return JsonParser.parseString(output.text())
                .getAsJsonObject()
                .getAsJsonArray("data")
                .get(0);
    }
}
