package io.github.rollcall.clustercron;

import io.github.rollcall.process.ChildProcess;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * A shell that stops the command if clustercron is killed. Nothing renews the lock of {@code --no-overlap} after that, so a
 * command that continued could overlap the next run. The shell detects the death of clustercron as the end of its standard input.
 */
@NullMarked
final class OrphanGuard {
    /** The ten seconds between TERM and KILL must be well below {@link HeldKey#TTL}. */
    private static final String SCRIPT =
            """
            read -r group && [ -n "$group" ] || exit
            read -r released && exit
            kill -s TERM -- "-$group" || kill -s TERM "$group"
            for second in 1 2 3 4 5 6 7 8 9 10; do
              sleep 1
              kill -s 0 -- "-$group" || exit
            done
            kill -s KILL -- "-$group"
            """;

    private final OutputStream shell;

    private OrphanGuard(OutputStream shell) {
        this.shell = shell;
    }

    /** Returns a guard that does nothing. */
    static OrphanGuard none() {
        return new OrphanGuard(OutputStream.nullOutputStream());
    }

    /** Starts the shell in its own session, so that a signal to clustercron's process group does not reach it. */
    static OrphanGuard start() {
        ProcessBuilder builder = new ProcessBuilder("/usr/bin/setsid", "/bin/sh", "-c", SCRIPT, "clustercron-guard")
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD);
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/bin:/bin");
        try {
            return new OrphanGuard(builder.start().getOutputStream());
        } catch (IOException e) {
            warn(e);
            return none();
        }
    }

    /** Names the process group to stop. */
    void watch(ChildProcess command) {
        try {
            shell.write((command.process().pid() + "\n").getBytes(StandardCharsets.US_ASCII));
            shell.flush();
        } catch (IOException e) {
            warn(e);
        }
    }

    /** Lets the shell exit without sending a signal. */
    void release() {
        try (OutputStream input = shell) {
            input.write('\n');
        } catch (IOException exited) {
            // The shell has exited already.
        }
    }

    private static void warn(IOException e) {
        Log.of("clustercron")
                .warn("the command will not be stopped if clustercron is killed: " + RollcallException.reason(e));
    }
}
