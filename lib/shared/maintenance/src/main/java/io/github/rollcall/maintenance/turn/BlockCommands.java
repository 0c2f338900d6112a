package io.github.rollcall.maintenance.turn;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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

    private record Command(Process process) implements RunningWork {
        @Override
        public CompletableFuture<Optional<RollcallException>> ended() {
            return process.onExit().thenApply(_ -> Optional.empty());
        }

        @Override
        public void cancel() {
            terminate(process);
        }
    }

    private BlockCommands() {}

    /** Starts a command, and remembers it until it exits. A signal that arrives during the start waits for the lock. */
    public static synchronized Process start(Supplier<Process> starter) {
        Process command = starter.get();
        RUNNING.add(command);
        var _ = command.onExit().thenAccept(RUNNING::remove);
        return command;
    }

    /** Sends SIGTERM to a command and its descendants. */
    public static void terminate(Process command) {
        List<ProcessHandle> descendants = command.descendants().toList();
        command.toHandle().destroy();
        descendants.forEach(ProcessHandle::destroy);
    }

    static synchronized List<RunningWork> running() {
        return RUNNING.stream().<RunningWork>map(Command::new).toList();
    }

    /** Cancels some work, and waits for it. */
    static void end(Timeline time, List<RunningWork> work) {
        CompletableFuture<Void> ended =
                CompletableFuture.allOf(work.stream().map(RunningWork::ended).toArray(CompletableFuture<?>[]::new));
        time.await(BEFORE_SIGNAL, ended);
        work.forEach(RunningWork::cancel);
        time.await(AFTER_SIGNAL, ended);
        if (!ended.isDone()) {
            Log.of("rollcall").warn("the command is still running; let it end before you continue");
        }
    }
}
