package io.github.rollcall.containers.compose;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.rollcall.containers.deploy.Clearance;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Excludes other deployments of a service. Java's exclusive lock needs write access to the file, so a child process holds the
 * lock with flock(2). The child exits when its input is closed, which also happens if this process is killed.
 */
@NullMarked
public final class DeploymentLock implements AutoCloseable {
    /** The file is opened for reading, because it can belong to another user. The trap keeps the lock during Ctrl-C. */
    private static final String HOLDER =
            "trap '' HUP INT TERM; [ -e \"$0\" ] || (umask 022; set -C; : >\"$0\") 2>/dev/null;"
                    + " [ ! -p \"$0\" ] && exec 9<\"$0\" && { flock -n 9 || { echo busy; exit; }; echo locked; read -r line; }";

    private final Path file;
    private Optional<Process> holder = Optional.empty();

    public DeploymentLock(Path folder, String project, String service) {
        file = folder.resolve(project + "_" + service + "_deploying.lock");
    }

    /** Takes the lock unless it is busy. */
    public Clearance tryOnce() {
        try {
            close();
            Process process = new ProcessBuilder("/bin/sh", "-c", HOLDER, file.toString())
                    .redirectErrorStream(true)
                    .start();
            holder = Optional.of(process);
            String response =
                    Objects.requireNonNullElse(process.inputReader(UTF_8).readLine(), "not a regular file");
            return switch (response) {
                case "locked" -> Clearance.CLEAR;
                case "busy" -> new Clearance(Clearance.Kind.PENDING, "another deployment holds the lock " + file);
                default -> throw new IOException(response);
            };
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot lock " + file, e);
        }
    }

    @Override
    public void close() {
        holder.ifPresent(Process::destroyForcibly);
    }
}
