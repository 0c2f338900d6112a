package io.github.rollcall.etcdcluster.restore;

import io.github.rollcall.tool.Log;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * A private temporary folder in which one program runs at a time. A shell waits for the end of its standard input, and then kills
 * the program and deletes the folder. No etcd and no copy of the data is therefore left behind, even after {@code kill -9}.
 * Thread-safe.
 */
@NullMarked
final class Workspace implements AutoCloseable {
    /** Each line of input is the ID of the running program, or is empty after that program has exited. */
    private static final String JANITOR = """
            trap '' HUP INT TERM
            while read -r line; do pid=$line; done
            [ -z "$pid" ] || kill -9 "$pid"
            rm -rf -- "$1" || { sleep 1; rm -rf -- "$1"; }
            """;

    private final Path folder;
    private final Process janitor;

    /** Creates a folder in the parent that only its owner can read. */
    public Workspace(Path parent) throws IOException {
        folder = Files.createTempDirectory(parent, "etcd-verify-").toAbsolutePath();
        ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-c", JANITOR, "sh", folder.toString())
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD);
        shell.environment().clear();
        shell.environment().put("PATH", "/usr/bin:/bin");
        try {
            janitor = shell.start();
        } catch (IOException e) {
            Files.delete(folder);
            throw e;
        }
    }

    /** Returns the path of a file in the folder. */
    public Path file(String name) {
        return folder.resolve(name);
    }

    /** Starts a program. The previous one must have exited. */
    synchronized Process start(ProcessBuilder program) throws IOException {
        Process process = program.directory(folder.toFile()).start();
        try {
            tellJanitor(String.valueOf(process.pid()));
        } catch (IOException e) {
            process.destroyForcibly();
            throw e;
        }
        return process;
    }

    /** Records that the program has exited, so that its process ID is not killed later. */
    void exited() throws IOException {
        tellJanitor("");
    }

    /** Kills the program and deletes the folder. */
    @Override
    public synchronized void close() {
        try {
            janitor.getOutputStream().close();
        } catch (IOException e) {
            Log.of("verify").trace(e);
        }
        if (janitor.onExit().join().exitValue() != 0) {
            Log.of("verify").warn("cannot delete the temporary folder " + folder + "; delete it manually");
        }
    }

    private synchronized void tellJanitor(String line) throws IOException {
        janitor.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        janitor.getOutputStream().flush();
    }
}
