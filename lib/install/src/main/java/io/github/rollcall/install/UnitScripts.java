package io.github.rollcall.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The shell scripts that a tool's units call. They run as root, so their folder never depends on the folder of the command, which
 * can belong to another user. Each tool has its own copies, because the tools of a host can have different versions.
 */
@NullMarked
final class UnitScripts {
    /** The folder in which the units' templates expect one folder of scripts for each tool. */
    static final Path LOCAL = Path.of("/usr/local/libexec/rollcall");

    /** Replaces {@link #LOCAL} in a Debian package. */
    static final Path PACKAGED = Path.of("/usr/libexec/rollcall");

    private static final Map<String, List<String>> OF_TOOLS = Map.of(
            "elb-presence",
            List.of(
                    "require-scripts.sh",
                    "launch-start-watcher.sh",
                    "watch-start.sh",
                    "wait-after-crash.sh",
                    "watch-turn.sh",
                    "delay-restart.sh"),
            "etcd-presence",
            List.of("require-scripts.sh", "hand-over.sh", "wait-for-old-keys.sh"),
            "lbmanager",
            List.of("require-scripts.sh", "wait-after-crash.sh", "hand-over.sh", "wait-for-old-keys.sh"));

    private UnitScripts() {}

    /** Returns the file names of a tool's scripts. */
    static List<String> of(String tool) {
        return OF_TOOLS.getOrDefault(tool, List.of());
    }

    /** Replaces each script of a tool atomically, so that a running script keeps reading its old text. */
    static void write(String tool, Path folder) throws IOException {
        for (String name : of(tool)) {
            Folders.write(folder.resolve(name), Folders.resource("unit-scripts/" + name));
        }
    }

    /** Deletes a tool's folder of scripts, and the parent folder if no other tool uses it. */
    static void remove(Path folder) throws IOException {
        Folders.delete(folder);
        Path parent = folder.resolve("..").normalize();
        if (Files.isDirectory(parent) && Folders.list(parent).isEmpty()) {
            Files.delete(parent);
        }
    }

    /**
     * Returns the folder of a tool's scripts in the system that a folder of units belongs to. If systemd does not load units from
     * such a folder, the scripts stay with the units, and the operator copies both.
     */
    static Path folderFor(String tool, Path unitFolder) {
        return SystemdUnits.rootOf(unitFolder)
                .map(root -> Path.of(root.toString(), LOCAL.toString(), tool))
                .orElse(unitFolder.resolve("rollcall").resolve(tool));
    }
}
