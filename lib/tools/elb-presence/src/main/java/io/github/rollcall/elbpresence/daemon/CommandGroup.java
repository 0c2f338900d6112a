package io.github.rollcall.elbpresence.daemon;

import io.github.rollcall.process.ChildProcess;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a command in its own session and process group, so that a stop signal to the tool's group does not reach it. A group in the
 * tool's session would be suspended when it reads from the terminal. Thread-safe.
 *
 * <p>Two shells pass SIGKILL on from the tool's group to the command's group. The sentinel is in the tool's group, and writes to the
 * guard, which has its own session. If only the tool dies, the sentinel releases the guard, and the command keeps serving.
 */
@NullMarked
final class CommandGroup {
    private static final String SURVIVE = "trap '' HUP INT QUIT ABRT USR1 USR2 PIPE ALRM TERM; ";
    private static final String SENTINEL =
            SURVIVE + "read -r group || exit; echo \"$group\"; read -r end; echo released";
    private static final String GUARD =
            SURVIVE + "read -r group || exit; read -r released || kill -s KILL -- \"-$group\"";

    private final boolean hadTerminal = hasTerminal();
    private final OutputStream sentinel = startShells();
    private final ChildProcess group;
    private final ChildProcess leader;

    /** Starts the command after the shells, because it may use up the limit on processes. */
    CommandGroup(List<String> command) {
        try {
            group = ChildProcess.startGroup(command, /* output= */ true);
        } catch (RollcallException e) {
            release();
            throw e;
        }
        leader = new ChildProcess(group.process(), /* ownGroup= */ false);
        try {
            sentinel.write((group.process().pid() + "\n").getBytes(StandardCharsets.US_ASCII));
            sentinel.flush();
        } catch (IOException e) {
            warn(e);
        }
    }

    private static OutputStream startShells() {
        List<ProcessBuilder> shells = List.of(
                new ProcessBuilder("/bin/sh", "-c", SENTINEL, "rollcall-sentinel"),
                new ProcessBuilder("/usr/bin/setsid", "/bin/sh", "-c", GUARD, "rollcall-guard")
                        .redirectOutput(Redirect.DISCARD));
        shells.forEach(
                shell -> shell.redirectError(Redirect.DISCARD).environment().clear());
        try {
            return ProcessBuilder.startPipeline(shells).getFirst().getOutputStream();
        } catch (IOException e) {
            warn(e);
            return OutputStream.nullOutputStream();
        }
    }

    private static void warn(IOException e) {
        Log.of("elb-presence")
                .warn("SIGKILL to this process group will not end the command: " + RollcallException.reason(e));
    }

    /** Returns the command's first process. */
    ChildProcess leader() {
        return leader;
    }

    /**
     * Sends a signal to the command's first process. A signal that can come from the terminal goes to the whole group, as it would
     * without the tool.
     *
     * @return true if only the first process has received the signal, or has exited
     */
    boolean signal(String name) {
        if (name.equals("HUP") && hadTerminal && !hasTerminal()) {
            group.signal(name);
            return false;
        }
        // In the foreground of a terminal, this call sends neither SIGINT nor SIGWINCH.
        boolean isSent = leader.signal(name);
        if (!isSent && List.of("INT", "WINCH").contains(name)) {
            group.signal(name);
        }
        return isSent;
    }

    private static boolean hasTerminal() {
        try (InputStream _ = new FileInputStream("/dev/tty")) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Lets the shells exit without sending a signal. */
    void release() {
        try {
            sentinel.close();
        } catch (IOException exited) {
            // The sentinel has exited already.
        }
    }
}
