package io.github.rollcall.process;

import io.github.rollcall.tool.CallerEnvironment;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.SearchPath;
import io.github.rollcall.tool.internal.ShellText;
import io.github.rollcall.tool.internal.StateFolders;
import io.github.rollcall.tool.internal.ThreadLimit;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A command that runs under a tool, with its standard streams, and ends with the exit codes of a shell. Thread-safe.
 *
 * @param ownGroup whether it has a session and a process group of its own, all of which gets its signals
 */
public record ChildProcess(Process process, boolean ownGroup) {
    private static final int NOT_FOUND = 127;
    private static final int NOT_EXECUTABLE = 126;

    private static final Duration POLL = Duration.ofMillis(50);

    /** The exit code of each process that is being watched. A record cannot have a field for it. */
    private static final Map<Process, CompletableFuture<Integer>> EXITS =
            Collections.synchronizedMap(new WeakHashMap<>());

    /** Starts the command, in the tool's own process group. @throws RollcallException with 127 or 126 when that cannot be done */
    public static ChildProcess start(List<String> command) {
        return start(command, builder(Redirect.INHERIT), false);
    }

    /**
     * Starts the command as {@link #start(List)} does.
     *
     * @param variables changes the variables that the command would inherit
     */
    public static ChildProcess start(List<String> command, Consumer<Map<String, String>> variables) {
        return startWith(command, builder -> variables.accept(builder.environment()));
    }

    /**
     * Starts the command as {@link #start(List)} does.
     *
     * @param changes changes the variables or the streams that the command would inherit
     */
    public static ChildProcess startWith(List<String> command, Consumer<ProcessBuilder> changes) {
        ProcessBuilder builder = builder(Redirect.INHERIT);
        changes.accept(builder);
        return start(command, builder, false);
    }

    /** As {@link #start}, in a session and group of its own, which gets its signals. @param output whether it is shown or dropped */
    public static ChildProcess startGroup(List<String> command, boolean output) {
        return start(command, builder(output ? Redirect.INHERIT : Redirect.DISCARD), true);
    }

    /**
     * Starts the command in its own session and process group. Its standard output and standard error are two pipes, which the
     * caller must read from {@link #process()}. Standard input is inherited.
     */
    public static ChildProcess startGroupPiped(List<String> command) {
        return start(command, builder(Redirect.PIPE), true);
    }

    /** Starts the command as {@link #startGroupPiped} does, but both streams share the pipe of standard output, which keeps their order. */
    public static ChildProcess startGroupMerged(List<String> command) {
        return start(command, builder(Redirect.PIPE).redirectErrorStream(true), true);
    }

    private static ProcessBuilder builder(Redirect output) {
        ProcessBuilder builder =
                new ProcessBuilder().inheritIO().redirectOutput(output).redirectError(output);
        CallerEnvironment.restore(builder.environment());
        StateFolders.hideOwnFolder(builder.environment());
        return builder;
    }

    private static ChildProcess start(List<String> command, ProcessBuilder builder, boolean ownGroup) {
        check(command.get(0));
        // Not by PATH: that of a crontab, which expands nothing, often leaves the system's folders out.
        List<String> words = new ArrayList<>(ownGroup ? List.of("/usr/bin/setsid") : List.of());
        words.addAll(command);
        builder.command(words);
        try {
            return new ChildProcess(builder.start(), ownGroup);
        } catch (IOException e) {
            throw new RollcallException(NOT_EXECUTABLE, "cannot start a process: " + e.getMessage(), e);
        }
    }

    /** Looks the command up as execvp(3) will, for a command that is on its way cannot report it any more. */
    private static void check(String name) {
        List<Path> found;
        try {
            found = SearchPath.of(System.getenv()).candidates(name);
        } catch (InvalidPathException notOfTheLocale) {
            // A folder of PATH, in which Java cannot look it up.
            return;
        }
        if (found.isEmpty()) {
            throw new RollcallException(
                    NOT_FOUND,
                    ShellText.of(name, SearchPath.of(System.getenv()))
                            .map(ShellText::startFailure)
                            .orElse("cannot start '" + name + "': no such command"));
        }
        if (found.stream().noneMatch(SearchPath::isExecutable)) {
            throw new RollcallException(NOT_EXECUTABLE, "cannot start '" + name + "': not executable");
        }
    }

    /** Completes with the exit code when the command has ended. All calls for one command share one thread. */
    public CompletableFuture<Integer> ended() {
        // Each caller gets a copy, so that its timeout or cancellation does not reach the other callers.
        return EXITS.computeIfAbsent(process, any -> watchExit()).copy();
    }

    private CompletableFuture<Integer> watchExit() {
        CompletableFuture<Integer> code = new CompletableFuture<>();
        try {
            // Process.onExit needs a new thread at the exit, when the command's children may hold all threads.
            new DaemonThreads("command").newThread(() -> awaitExit(code)).start();
            return code;
        } catch (OutOfMemoryError e) {
            Log.of("command").debug(ThreadLimit.failure(e).getMessage());
            return process.onExit().thenApply(Process::exitValue);
        }
    }

    private void awaitExit(CompletableFuture<Integer> code) {
        try {
            code.complete(process.waitFor());
        } catch (InterruptedException e) {
            code.completeExceptionally(e);
        }
    }

    /** Whether the command has ended within this time. */
    public boolean endsWithin(Duration time) {
        try {
            return process.waitFor(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Sends a signal, unless a terminal may have sent it already. @return whether the command has got it or has ended */
    public boolean signal(String name) {
        // A terminal sends these when a key is pressed, to every process in its foreground: the command too.
        boolean isKeystroke = !ownGroup && List.of("INT", "WINCH").contains(name) && isInForeground();
        return !process.isAlive() || !isKeystroke && send(name);
    }

    /** Ends the command at once, by KILL. */
    public void kill() {
        if (ownGroup) {
            send("KILL");
        }
        process.destroyForcibly();
    }

    /** Ends a command that has a group of its own, and all that it started: by TERM, and after {@code patience} by KILL. */
    public void terminate(Duration patience) {
        long deadline = System.nanoTime() + patience.toNanos();
        send("TERM");
        // What is left of the group may outlive its leader.
        while ((process.isAlive() || send("0"))
                && deadline - System.nanoTime() > 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        kill();
    }

    /** Whether a process was there to receive it. */
    private boolean send(String name) {
        // The JDK can send TERM and KILL only, to one process; every shell can send them all. Right after its start a
        // group has no leader yet.
        String one = "kill -s \"$1\" \"$2\" 2>/dev/null";
        String group = "kill -s \"$1\" -- \"-$2\" 2>/dev/null";
        // Once the leader has been reaped its number may be another's.
        String script = !ownGroup ? one : process.isAlive() ? group + " || " + one : group;
        try {
            return new ProcessBuilder("/bin/sh", "-c", script, "kill", name, String.valueOf(process.pid()))
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return sendByJdk(name, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** As {@link #send}, where no process can be started: the limit is reached, or the JDK was upgraded. @param reason why */
    boolean sendByJdk(String name, String reason) {
        boolean isEnd = List.of("TERM", "INT").contains(name);
        if (isEnd) {
            process.destroy();
        } else if (!List.of("KILL", "0").contains(name)) {
            Log.of("command").error("SIG" + name + " could not be passed on: " + reason);
        }
        return isEnd;
    }

    /** Whether this process is in the foreground of a terminal: proc(5), pgrp and tpgid of /proc/self/stat. */
    private static boolean isInForeground() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            return afterName[2].equals(afterName[5]);
        } catch (IOException e) {
            return false;
        }
    }
}
