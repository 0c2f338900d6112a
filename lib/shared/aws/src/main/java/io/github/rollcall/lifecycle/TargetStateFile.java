package io.github.rollcall.lifecycle;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextFiles;
import io.github.rollcall.tool.internal.StateFile;
import io.github.rollcall.tool.internal.StateFolders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Remembers across a stop and start that the instance is on standby or detached, because the metadata service can forget
 * that. The file has one line with the instance ID and the state. It exists only in those two states.
 *
 * <p>If the unit has several state folders, the file is found in any of them. {@code ROLLCALL_STATE_DIRECTORY} names the folder
 * for a new file. elb-presence removes that folder from the {@code $STATE_DIRECTORY} of its command, unless it is the only one.
 */
@NullMarked
record TargetStateFile(Path path) {
    private static final int LARGEST = 1_024;

    /** Returns the file in the unit's state directory, or nothing if systemd has not set one. */
    static Optional<TargetStateFile> of(Map<String, String> environment) {
        return StateFolders.file(environment, "target-lifecycle-state").map(TargetStateFile::new);
    }

    /** Returns true for the states in which an operator stops and starts an instance. Auto Scaling starts a warm one. */
    static boolean keeps(TargetState state) {
        return state == TargetState.STANDBY || state == TargetState.DETACHED;
    }

    /** Returns the saved state. A file that was copied from another instance, with an image, has none. */
    Optional<TargetState> load(String instanceId) {
        try {
            String[] fields = TextFiles.read(path, LARGEST).strip().split(" ", -1);
            return fields.length == 2 && fields[0].equals(instanceId)
                    ? TargetState.parse(fields[1]).filter(TargetStateFile::keeps)
                    : Optional.empty();
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            warn("read", e);
            return Optional.empty();
        }
    }

    void save(String instanceId, TargetState state) {
        try {
            // This thread also polls for notices, so it must not wait for the disk.
            StateFile.at(path).writeWithoutSync((instanceId + " " + state + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            warn("write", e);
        }
    }

    void delete() {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            warn("delete", e);
        }
    }

    private void warn(String action, IOException e) {
        Log.of("lifecycle").warn("cannot " + action + " " + path + ": " + RollcallException.reason(e));
    }
}
