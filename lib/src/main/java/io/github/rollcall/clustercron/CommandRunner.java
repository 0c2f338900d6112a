package io.github.rollcall.clustercron;

import io.github.rollcall.process.ChildProcess;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the command of a job, with its timeout and retries. The command has its own process group, which receives the signals of
 * this process. Thread-safe; for one run.
 */
@NullMarked
final class CommandRunner {
    /** How long a command that timed out has between TERM and KILL. */
    private static final Duration TIME_TO_EXIT = Duration.ofSeconds(10);

    private final CronOptions options;
    private final List<String> command;
    private final Optional<CronSlot> slot;
    private final Shutdown shutdown;
    private final OutputTail tail = new OutputTail();
    private final Log log = Log.of("clustercron");
    private volatile @Nullable ChildProcess child;

    /**
     * Creates a runner and subscribes it to signals.
     *
     * @param slot limits how late the command and its retries may start
     * @param shutdown its first signal is forwarded to the command, and its second signal kills the command
     */
    CommandRunner(CronOptions options, Optional<CronSlot> slot, Shutdown shutdown) {
        this.options = options;
        this.command = List.copyOf(options.command());
        this.slot = slot;
        this.shutdown = shutdown;
        // An Error on a thread of this process is no reason to stop the command.
        shutdown.outliveErrors();
        shutdown.onRequest(() -> signal(shutdown.signal().orElse("TERM")));
        // This does not take the lock, which start() holds for as long as a hung mount blocks the search for the
        // command.
        shutdown.beforeHalt(() -> Optional.ofNullable(child).ifPresent(ChildProcess::kill));
    }

    private synchronized void signal(String name) {
        if (child != null) {
            child.signal(name);
        }
    }

    /** Returns the exit code for a signal that arrived before the command started. */
    int stopped() {
        return Shutdown.codeOf(shutdown.signal().orElse("TERM"));
    }

    /**
     * Runs the command until it succeeds or no retry is left. An empty command succeeds immediately.
     *
     * @param mayRetry is checked immediately before each retry
     */
    RunResult run(BooleanSupplier mayRetry) {
        if (shutdown.isRequested()) {
            return RunResult.notStarted(stopped());
        }
        if (slot.isPresent() && !Instant.now().isBefore(slot.get().latestStart())) {
            log.error("not run: the start was delayed for too long, past the end of the next slot");
            return RunResult.notStarted(ExitCode.TEMPORARY);
        }
        if (command.isEmpty()) {
            return new RunResult(ExitCode.OK, 1, Duration.ZERO, "");
        }
        shutdown.forwardSignals(this::signal, "USR1", "USR2", "CONT");
        long begin = System.nanoTime();
        RunResult result = RunResult.notStarted(ExitCode.OK);
        do {
            try {
                int exit = attempt(begin);
                result = new RunResult(exit, result.attempts() + 1, since(begin), tail.text());
            } catch (RollcallException notStarted) {
                log.trace(notStarted);
                if (!shutdown.isRequested()) {
                    log.error(notStarted.getMessage());
                }
                return result.hasStarted() ? result : RunResult.notStarted(notStarted.exit());
            }
            // The time is checked last, because the wait and the requests to etcd can take longer than planned.
        } while (result.exit() != ExitCode.OK
                && awaitRetry(result, begin)
                && mayRetry.getAsBoolean()
                && isInTime(Duration.ZERO, begin));
        return result;
    }

    /** Waits for the retry delay. Returns false if there is no retry. */
    private boolean awaitRetry(RunResult failed, long begin) {
        if (failed.attempts() > options.retries || shutdown.isRequested()) {
            return false;
        }
        Duration delay = options.retryDelay();
        if (!isInTime(delay, begin)) {
            return false;
        }
        log.warn("failed; retrying", "exit", failed.exit(), "attempt", failed.attempts(), "delay", delay);
        return shutdown.sleepUnlessStopped(delay);
    }

    private boolean isInTime(Duration delay, long begin) {
        if (options.timeout != null && since(begin).plus(delay).compareTo(options.timeout) >= 0) {
            log.warn("not retried: the next attempt would start after the end of --timeout");
            return false;
        }
        if (slot.isPresent() && !Instant.now().plus(delay).isBefore(slot.get().end())) {
            log.warn("not retried: the next attempt would start after the end of the slot");
            return false;
        }
        return true;
    }

    /**
     * Runs the command once and returns its exit code.
     *
     * @throws RollcallException if the command was not started
     */
    private int attempt(long begin) {
        OrphanGuard guard = options.noOverlap ? OrphanGuard.start() : OrphanGuard.none();
        ChildProcess process;
        try {
            process = start();
        } catch (RollcallException e) {
            guard.release();
            throw e;
        }
        guard.watch(process);
        List<OutputPump> pumps = options.keepOutput ? pumpOutput(process.process()) : List.of();
        int exit = awaitExit(process, begin);
        guard.release();
        pumps.forEach(OutputPump::drain);
        return exit;
    }

    private synchronized ChildProcess start() {
        if (shutdown.isRequested()) {
            throw new RollcallException(stopped(), "a signal arrived before the command started");
        }
        ChildProcess started = options.keepOutput
                ? ChildProcess.startGroupPiped(command)
                : ChildProcess.startGroup(command, options.output);
        child = started;
        return started;
    }

    private List<OutputPump> pumpOutput(Process process) {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        return List.of(
                OutputPump.start(process.getInputStream(), tail, options.output ? System.out : nowhere),
                OutputPump.start(process.getErrorStream(), tail, options.output ? System.err : nowhere));
    }

    private int awaitExit(ChildProcess process, long begin) {
        String name = command.get(0);
        long attemptBegin = System.nanoTime();
        CompletableFuture<Integer> ended = process.ended();
        log.info("started", "command", name, "pid", process.process().pid());
        Duration timeout = options.timeout;
        if (timeout != null && !process.endsWithin(timeout.minus(since(begin)))) {
            log.error("'" + name + "' timed out after " + Durations.format(timeout) + "; stopping it");
            process.terminate(TIME_TO_EXIT);
        }
        int exit = ended.join();
        log.info("ended", "command", name, "exit", exit, "after", since(attemptBegin));
        if (exit == 126 || exit == 127) {
            log.error("'" + name + "' exited with " + exit
                    + ": the command, its interpreter or a program that it calls is missing or not executable");
        }
        return exit;
    }

    private static Duration since(long nanoTime) {
        return Duration.ofNanos(System.nanoTime() - nanoTime);
    }
}
