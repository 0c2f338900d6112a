package io.github.rollcall.elbpresence;

import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.aws.SimulatedPresence;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Stands in for the unit of a simulated daemon. The folder takes the place of the host's file system. */
record ShippedUnit(Path root) {
    private static final String INVOCATION = "a1";

    SimulatedPresence runs(SimulatedPresence tool) {
        tool.timing().readEnvironment(Map.of("INVOCATION_ID", INVOCATION, "STATE_DIRECTORY", root.toString()));
        tool.timing().fileSystemRoot = root;
        boot("first");
        return tool;
    }

    /** Gives the daemon the variables of {@code elb-presence@.service}, which has started it directly. */
    SimulatedPresence follows(SimulatedPresence tool) {
        Map<String, String> variables = new HashMap<>(runs(tool).timing().variables());
        variables.put("ROLLCALL_UNIT", "elb-presence@");
        variables.put("SYSTEMD_EXEC_PID", String.valueOf(ProcessHandle.current().pid()));
        variables.put("NOTIFY_SOCKET", root.resolve("notify").toString());
        tool.timing().readEnvironment(variables);
        return tool;
    }

    void boot(String id) {
        write("proc/sys/kernel/random/boot_id", id + "\n");
    }

    /** Does what the unit's {@code ExecStop=} does in a restart. */
    void reportRestart() {
        reportRestart("");
    }

    void reportRestart(String settings) {
        write("run/rollcall-restart-" + INVOCATION, settings);
    }

    void reportFinalStop() {
        write("run/rollcall-stop-" + INVOCATION, "");
    }

    /** Does what the unit's {@code ExecStopPost=} does. */
    void removeReports() {
        Servers.delete(root.resolve("run"));
    }

    void write(String file, String text) {
        try {
            Files.createDirectories(root.resolve(file).getParent());
            Files.writeString(root.resolve(file), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
