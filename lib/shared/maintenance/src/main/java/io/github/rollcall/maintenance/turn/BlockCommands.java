package io.github.rollcall.maintenance.turn;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The commands that a script is running. If the process exits during a block, they end before its cordon is marked as failed. Otherwise
 * the next run would work on the same host at the same time. Thread-safe.
 */
@NullMarked
public final class BlockCommands {
    /** Ctrl-C at a terminal also reaches a command, which may then exit by itself. */
    private static final Duration BEFORE_SIGNAL = Duration.ofSeconds(1);

    private static final Duration AFTER_SIGNAL = Duration.ofSeconds(30);
    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

    private BlockCommands() {}

    /** Starts a command, and remembers it until it exits. A signal that arrives during the start waits for the lock. */
    public static synchronized Process start(Supplier<Process> starter) {
        Process command = starter.get();
        RUNNING.add(command);
        var _ = command.onExit().thenAccept(RUNNING::remove);
        return command;
    }

    private static synchronized List<Process> running() {
        return List.copyOf(RUNNING);
    }

    /** Sends SIGTERM to the commands and their descendants, and waits for the commands. */
    static void end(Timeline time) {
        for (Process command : running()) {
            time.await(BEFORE_SIGNAL, command.onExit());
            List<ProcessHandle> descendants = command.descendants().toList();
            command.toHandle().destroy();
            descendants.forEach(ProcessHandle::destroy);
            time.await(AFTER_SIGNAL, command.onExit());
            if (command.isAlive()) {
                Log.of("rollcall")
                        .warn("the command is still running; let it end before you continue", "pid", command.pid());
            }
        }
    }
}
