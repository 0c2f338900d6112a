package io.github.rollcall.elbpresence;

import io.github.rollcall.harness.aws.SimulatedPresence;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Stands in for the unit of a simulated daemon. The folder takes the place of the host's file system. */
record ShippedUnit(Path root) {
    private static final String INVOCATION = "a1";

    SimulatedPresence runs(SimulatedPresence tool) {
        tool.timing().readEnvironment(Map.of("INVOCATION_ID", INVOCATION, "STATE_DIRECTORY", root.toString()));
        tool.timing().fileSystemRoot = root;
        return tool;
    }

    /** Does what the unit's {@code ExecStop=} does in a restart. */
    void reportRestart() {
        try {
            Files.writeString(
                    Files.createDirectories(root.resolve("run")).resolve("rollcall-restart-" + INVOCATION), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
