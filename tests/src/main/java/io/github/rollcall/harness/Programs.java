package io.github.rollcall.harness;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Creates the programs that a test runs.
 *
 * <p>Linux refuses to execute a file that is open for writing ("Text file busy"). If another test starts a process while this JVM
 * writes a file, that process briefly inherits the open file. The final file is therefore always written by {@code cp}.
 */
public final class Programs {
    private static final String COPY = "cp --preserve=mode -- \"$1\" \"$2.copy\" && mv -f -- \"$2.copy\" \"$2\"";

    private Programs() {}

    /** Writes a script that every user can run, and creates its folder. */
    public static Path write(Path file, String script) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, script);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        return copy(file, file);
    }

    /** Copies a program with its permissions. The target may be the source, if this JVM has written it. */
    public static Path copy(Path source, Path target) throws IOException {
        Process process = new ProcessBuilder("/bin/sh", "-c", COPY, "sh", source.toString(), target.toString())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new IOException("cannot copy " + source + " to " + target + ": " + output);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while copying " + source);
        }
        return target;
    }
}
