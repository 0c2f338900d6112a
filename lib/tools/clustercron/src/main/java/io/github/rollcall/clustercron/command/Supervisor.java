package io.github.rollcall.clustercron.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Finds out what has started this process. That decides what happens to the processes of a stopped run when clustercron exits. */
@NullMarked
final class Supervisor {
    /** The first processes that {@code --init} adds. Unlike systemd, they exit as soon as their child has exited. */
    private static final Set<String> INITS = Set.of("docker-init", "podman-init");

    private Supervisor() {}

    /** Returns true if systemd runs this process as a service. The timer's service signals no other process of the job. */
    static boolean isSystemd() {
        return System.getenv("INVOCATION_ID") != null && isChildOfFirstProcess();
    }

    /**
     * Returns true if this process is the first process of a container, or the child of the process that {@code --init} adds. When
     * it exits, the kernel kills all other processes of the container.
     */
    static boolean isContainer() {
        return ProcessHandle.current().pid() == 1 || (isChildOfFirstProcess() && isFirstProcessAnInit());
    }

    private static boolean isChildOfFirstProcess() {
        return ProcessHandle.current()
                .parent()
                .filter(parent -> parent.pid() == 1)
                .isPresent();
    }

    private static boolean isFirstProcessAnInit() {
        try {
            return INITS.contains(Files.readString(Path.of("/proc/1/comm"), StandardCharsets.ISO_8859_1)
                    .strip());
        } catch (IOException hidden) {
            // In a container, the first process has this process's user, so it is never hidden.
            return false;
        }
    }
}
