package io.github.rollcall.clustercron;

import io.github.rollcall.process.ChildProcess;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The command of a job, in a process group of its own that gets this process's signals. Without a command there is
 * nothing to run, and the code is 0. Thread-safe.
 */
final class CommandRunner {
    /** How long a command that overruns has between TERM and KILL. */
    private static final Duration TIME_TO_END = Duration.ofSeconds(10);

    private final List<String> command;
    private final boolean output;
    private final Duration timeout;
    private final Instant latestStart;
    private final Shutdown shutdown;
    private final Log log = Log.of("clustercron");
    private volatile ChildProcess child;

    /** @param timeout null for none @param shutdown whose first signal goes to the command, and whose second one kills it */
    CommandRunner(List<String> command, boolean output, Duration timeout, Instant latestStart, Shutdown shutdown) {
        this.command = List.copyOf(command);
        this.output = output;
        this.timeout = timeout;
        this.latestStart = latestStart;
        this.shutdown = shutdown;
        // The command is a process of its own, to which an Error in this one means nothing.
        shutdown.outliveErrors();
        shutdown.onRequest(() -> toChild(c -> c.signal(shutdown.signal().orElse("TERM"))));
        // Without the lock, which is held as long as a mount that hangs keeps the command from being found.
        shutdown.beforeHalt(() -> Optional.ofNullable(child).ifPresent(ChildProcess::kill));
    }

    private synchronized void toChild(Consumer<ChildProcess> action) {
        if (child != null) {
            action.accept(child);
        }
    }

    int run() {
        return start().orElseGet(this::awaitEnd);
    }

    /** Lets the command begin. @return the exit code where it cannot be started, or a signal came before */
    synchronized Optional<Integer> start() {
        if (shutdown.isRequested()) {
            return Optional.of(stopped());
        }
        if (!Instant.now().isBefore(latestStart)) {
            log.error("delayed for too long to run");
            return Optional.of(ExitCode.TEMPORARY);
        }
        if (command.isEmpty()) {
            return Optional.empty();
        }
        shutdown.forwardSignals(name -> toChild(c -> c.signal(name)), "USR1", "USR2", "CONT");
        try {
            child = ChildProcess.startGroup(command, output);
            return Optional.empty();
        } catch (RollcallException e) {
            log.trace(e);
            log.error(e.getMessage());
            return Optional.of(e.exit());
        }
    }

    /** The exit code where a signal came before the command had begun. */
    int stopped() {
        return Shutdown.codeOf(shutdown.signal().orElse("TERM"));
    }

    /** Waits for the end of the command. @return its exit code, or 0 without a command */
    int awaitEnd() {
        if (child == null) {
            return ExitCode.OK;
        }
        long begin = System.nanoTime();
        log.info("started", "command", command.get(0), "pid", child.process().pid());
        if (timeout != null && !child.endsWithin(timeout)) {
            log.error("'" + command.get(0) + "' takes longer than " + Durations.format(timeout) + "; ending it");
            child.terminate(TIME_TO_END);
        }
        int code = child.ended().join();
        log.info(
                "ended", "command", command.get(0), "exit", code, "after", Duration.ofNanos(System.nanoTime() - begin));
        if (code == 126 || code == 127) {
            log.error("'" + command.get(0) + "' ended with " + code
                    + ": it, its interpreter or a command in it was not found, or is not executable");
        }
        return code;
    }
}
