package io.github.rollcall.clustercron.internal.run;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Finds out whether a container exits together with this process. The kernel then kills all other processes of the container. */
@NullMarked
final class ContainerProcess {
    /** The first processes that {@code --init} adds. Unlike systemd, they exit as soon as their child has exited. */
    private static final Set<String> INITS = Set.of("docker-init", "podman-init");

    private ContainerProcess() {}

    /** Returns true if this process is the first process of a container, or the child of the process that {@code --init} adds. */
    static boolean isMain() {
        ProcessHandle self = ProcessHandle.current();
        return self.pid() == 1
                || (self.parent().filter(parent -> parent.pid() == 1).isPresent() && isFirstProcessAnInit());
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
