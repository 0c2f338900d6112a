package io.github.rollcall.aws.internal.credentials;

import io.github.rollcall.tool.Log;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** The terminal from which this process was started. */
@NullMarked
final class ControllingTerminal {
    private static final File DEVICE = new File("/dev/tty");

    private static final Path STATUS = Path.of("/proc/self/stat");

    private ControllingTerminal() {}

    /** Returns true if stderr is a terminal. A job under {@code ssh -t} or in CI redirects it, and its terminal may be logged. */
    static boolean isStandardError() {
        try {
            Process test = new ProcessBuilder("/bin/sh", "-c", "test -t 2 && echo yes")
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            return test.getInputStream().readAllBytes().length > 0;
        } catch (IOException e) {
            Log.of("credentials").debug("cannot tell whether stderr is a terminal: " + e.getMessage());
            return false;
        }
    }

    /** Returns true if this process has a terminal, and belongs to the process group that may read it. */
    static boolean isInForeground() {
        try {
            new FileInputStream(DEVICE).close();
            if (Files.exists(STATUS)) {
                // The command's name is followed by the state, parent, group, session, terminal and foreground group.
                String status = Files.readString(STATUS, StandardCharsets.ISO_8859_1);
                String[] fields = status.substring(status.lastIndexOf(')') + 2).split(" ", -1);
                return fields[2].equals(fields[5]);
            }
            // macOS has no /proc. Its ps marks a process of the foreground group with a plus sign.
            Process ps = new ProcessBuilder("/bin/sh", "-c", "ps -o stat= -p $$").start();
            return new String(ps.getInputStream().readAllBytes(), StandardCharsets.UTF_8).contains("+");
        } catch (IOException e) {
            Log.of("credentials").debug("no terminal: " + e.getMessage());
            return false;
        }
    }
}
