package io.github.rollcall.install;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;

/**
 * A folder that is deleted when it is closed or when a signal stops the process. It is in the user's cache folder, because
 * {@code /tmp} may be mounted {@code noexec}.
 */
@NullMarked
final class TemporaryFolder implements AutoCloseable {
    private final Path path;
    private final List<Process> users = new CopyOnWriteArrayList<>();

    TemporaryFolder(String purpose) throws IOException {
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        Path parent = Path.of(cache.isEmpty() ? home + "/.cache" : cache, "rollcall");
        path = Files.createTempDirectory(Files.createDirectories(parent.toAbsolutePath()), purpose + ".");
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    Path path() {
        return path;
    }

    /** Registers a process that must be stopped before the folder is deleted. */
    void usedBy(Process process) {
        users.add(process);
    }

    @Override
    public synchronized void close() {
        for (Process process : users) {
            if (process.isAlive()) {
                process.descendants().forEach(ProcessHandle::destroy);
                process.destroy();
            }
        }
        try {
            Folders.delete(path);
        } catch (IOException e) {
            Log.of("install")
                    .warn("cannot delete a temporary folder", "folder", path, "cause", RollcallException.reason(e));
        }
    }
}
