package io.github.rollcall.clustercron.command;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * A shell that stops the command if clustercron is killed. Nothing renews the lock of {@code --no-overlap} after that, so a
 * command that continued could overlap the next run. In the timer's service, systemd kills only clustercron if a stop takes
 * too long. The shell detects the death of clustercron as the end of its standard input.
 */
@NullMarked
final class OrphanGuard {
    /**
     * Each line of the input lists the sessions of the run. The function {@code scan} finds their process groups, as
     * {@link RunProcesses} does. The ten seconds between TERM and KILL must be well below the TTL of the lock. The shell
     * ignores TERM, which a service can send to all its processes.
     */
    private static final String SCRIPT = """
            trap '' TERM
            sessions=
            while read -r line; do
              [ "$line" != released ] || exit
              sessions=$line
            done
            [ -n "$sessions" ] || exit
            scan() {
              pids= groups= again=yes
              while [ -n "$again" ]; do
                again=
                for file in /proc/[0-9]*/stat; do
                  read -r stat <"$file" || continue
                  pid=${stat%% *}
                  set -f; set -- ${stat##*) }; set +f
                  [ $# -gt 17 ] && [ "$1" != Z ] || continue
                  case " $pids " in
                    *" $pid "*) continue ;;
                    *" $2 "*) sessions="$sessions $4" ;;
                  esac
                  case " $sessions " in *" $4 "*) pids="$pids $pid" again=yes ;; *) continue ;; esac
                  case " $groups " in *" -$3 "*) ;; *) groups="$groups -$3" ;; esac
                done
              done
              [ -n "$groups" ]
            }
            # A command that has only just started has no session yet.
            scan || { sleep 1; scan; } || exit
            kill -s TERM -- $groups
            sleep 10 &
            while kill -s 0 $!; do
              sleep 1
              scan || exit
            done
            for attempt in 1 2 3; do
              kill -s KILL -- $groups
              scan || exit
            done
            """;

    private OutputStream shell;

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

    /**
     * Leaves an idle thread in the pool with which the JDK waits for processes. The JDK would otherwise start that thread after the
     * command, which may have used up the limit on threads by then. The command would then run without this guard.
     * Call this before each attempt, because an idle thread ends after a minute.
     */
    static void prepareReaper() {
        try {
            new ProcessBuilder("/bin/sh", "-c", ":").start().waitFor();
        } catch (IOException e) {
            Log.of("clustercron").debug("cannot start a shell: " + RollcallException.reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Names the sessions to stop, instead of those that were named before. */
    synchronized void watch(Set<Long> sessions) {
        String line = sessions.stream().map(String::valueOf).collect(Collectors.joining(" ", "", "\n"));
        try {
            shell.write(line.getBytes(StandardCharsets.US_ASCII));
            shell.flush();
        } catch (IOException e) {
            warn(e);
        }
    }

    /** Lets the shell exit without sending a signal. */
    synchronized void release() {
        try (OutputStream input = shell) {
            shell = OutputStream.nullOutputStream();
            input.write("released\n".getBytes(StandardCharsets.US_ASCII));
        } catch (IOException exited) {
            // The shell has exited already.
        }
    }

    private static void warn(IOException e) {
        Log.of("clustercron")
                .warn("the command will not be stopped if clustercron is killed: " + RollcallException.reason(e));
    }
}
