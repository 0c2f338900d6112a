package io.github.rollcall.clustercron.internal.run;

import io.github.rollcall.clustercron.internal.run.CommandSettings.Feature;
import io.github.rollcall.process.ChildProcess;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.SearchPath;
import io.github.rollcall.tool.internal.Timeline;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the command of a job, with its timeout and retries. The command has its own session, and a signal that stops this process
 * is sent to all processes of the run. Thread-safe; for one run.
 */
@NullMarked
public final class CommandRunner {
    /** How long a command that timed out has between TERM and KILL. */
    private static final Duration TIME_TO_EXIT = Duration.ofSeconds(10);

    private static final Duration POLL = Duration.ofSeconds(1);

    private record StoppedRun(RunProcesses processes, long begin) {}

    private final CommandSettings settings;
    private final List<String> command;
    private final Optional<Slot> slot;
    private final Shutdown shutdown;
    private final Timeline time;
    private final OutputTail tail = new OutputTail();
    private final Log log = Log.of("clustercron");
    private volatile OrphanGuard guard = OrphanGuard.none();
    private volatile @Nullable RunProcesses processes;
    private volatile @Nullable ChildProcess child;
    private boolean hasTimedOut;
    private Optional<StoppedRun> stoppedRun = Optional.empty();

    /**
     * Creates a runner and subscribes it to signals.
     *
     * @param slot limits how late the command and its retries may start
     * @param shutdown its first signal is forwarded to the run, and its second signal kills the run
     */
    public CommandRunner(CommandSettings settings, Optional<Slot> slot, Shutdown shutdown, Timeline time) {
        this.settings = settings;
        this.command = List.copyOf(settings.words());
        this.slot = slot;
        this.shutdown = shutdown;
        this.time = time;
        // An Error on a thread of this process is no reason to stop the command.
        shutdown.outliveErrors();
        shutdown.onRequest(this::stop);
        // This does not take the lock, which start() holds while a hung mount blocks the search for the command.
        shutdown.beforeHalt(() -> signalAll("KILL"));
    }

    private synchronized void stop() {
        signalAll(shutdown.signal().orElse("TERM"));
    }

    private void signalAll(String name) {
        RunProcesses started = processes;
        if (started != null) {
            started.signal(name);
        }
    }

    /** Sends a signal that does not stop the run. Only the command's process group receives it. */
    private synchronized void forward(String name) {
        if (child != null) {
            child.signal(name);
        }
    }

    /** Returns the exit code for a signal that arrived before the command started. */
    public int stopped() {
        return Shutdown.codeOf(shutdown.signal().orElse("TERM"));
    }

    /**
     * Runs the command until it succeeds or no retry is left. An empty command succeeds immediately. The time of the preparation
     * does not count against the timeout.
     *
     * @param mayRetry is checked immediately before each retry
     * @param preparation is skipped if the program is missing, because a standby waits only briefly for the release of the slot
     */
    public RunResult run(BooleanSupplier mayRetry, Optional<Runnable> preparation) {
        if (shutdown.isRequested()) {
            return RunResult.notStarted(stopped());
        }
        Optional<String> refusal = slot.flatMap(own -> own.refusalAt(time.instant()));
        if (refusal.isPresent()) {
            log.error(refusal.get());
            return RunResult.notStarted(ExitCode.TEMPORARY);
        }
        if (command.isEmpty()) {
            return new RunResult(ExitCode.OK, 1, Duration.ZERO, "");
        }
        shutdown.forwardSignals(this::forward, "USR1", "USR2", "CONT");
        if (preparation.isPresent() && !isProgramMissing()) {
            preparation.get().run();
        }
        if (settings.has(Feature.EXCLUSIVE)) {
            guard = OrphanGuard.start();
        }
        RunProcesses all = new RunProcesses(guard::watch);
        processes = all;
        long begin = time.nanoTime();
        RunResult result = attempts(all, mayRetry, begin);
        if (shutdown.isRequested()) {
            // A signal between two attempts also stops what the earlier attempts left running.
            awaitLeftovers(all, begin);
            stoppedRun = Optional.of(new StoppedRun(all, begin));
        }
        // The run is over, so a later signal must not reach a daemon that it has started.
        processes = null;
        guard.release();
        reportFailure(result);
        return hasTimedOut ? result.timedOut(settings.timeoutExitCode().orElse(result.exit())) : result;
    }

    private boolean isProgramMissing() {
        try {
            return SearchPath.of(System.getenv()).candidates(command.get(0)).stream()
                    .noneMatch(SearchPath::isExecutable);
        } catch (InvalidPathException notInThisLocale) {
            return false;
        }
    }

    private RunResult attempts(RunProcesses all, BooleanSupplier mayRetry, long begin) {
        RunResult result = RunResult.notStarted(ExitCode.OK);
        do {
            try {
                int exit = attempt(all, begin);
                result = new RunResult(exit, result.attempts() + 1, time.since(begin), tail.text());
            } catch (RollcallException notStarted) {
                log.trace(notStarted);
                if (!shutdown.isRequested()) {
                    log.error(notStarted.getMessage());
                }
                // An alert shows the output, so the reason takes its place.
                String reason = settings.has(Feature.KEEP_OUTPUT) && !shutdown.isRequested()
                        ? notStarted.getMessage() + "\n"
                        : "";
                return result.hasStarted() ? result : new RunResult(notStarted.exit(), 0, Duration.ZERO, reason);
            }
            // The time is checked last, because the wait and the requests to the store can take longer than planned.
        } while (result.exit() != ExitCode.OK
                && awaitRetry(result, all, begin)
                && mayRetry.getAsBoolean()
                && isInTime(Duration.ZERO, begin));
        return result;
    }

    /** Logs one line for a failed run, so that cron sends a mail. A timeout has been logged already. */
    private void reportFailure(RunResult result) {
        int exit = result.exit();
        if (!result.hasStarted() || exit == ExitCode.OK || hasTimedOut) {
            return;
        }
        String attempts = result.attempts() == 1 ? "" : " after " + result.attempts() + " attempts";
        String hint = exit == 126 || exit == 127
                ? ": the command, its interpreter or a program that it calls is missing or not executable"
                : "";
        log.error("'" + command.get(0) + "' exited with " + exit + attempts + hint);
    }

    /** Waits for the retry delay. Returns false if there is no retry. */
    private boolean awaitRetry(RunResult failed, RunProcesses all, long begin) {
        if (failed.attempts() > settings.retries() || shutdown.isRequested()) {
            return false;
        }
        Duration delay = settings.retryDelay();
        if (!isInTime(delay, begin)) {
            return false;
        }
        log.warn("failed; retrying", "exit", failed.exit(), "attempt", failed.attempts(), "delay", delay);
        all.forgetEmptySessions();
        return shutdown.sleepUnlessStopped(delay);
    }

    private boolean isInTime(Duration delay, long begin) {
        if (isAfterTimeout(time.since(begin).plus(delay))) {
            log.warn("not retried: the next attempt would start after the end of --timeout");
            return false;
        }
        if (slot.isPresent() && !time.instant().plus(delay).isBefore(slot.get().end())) {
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
    private int attempt(RunProcesses all, long begin) {
        if (settings.has(Feature.EXCLUSIVE)) {
            OrphanGuard.prepareReaper();
        }
        CompletableFuture<Optional<Process>> started = new CompletableFuture<>();
        List<OutputPump> pumps = settings.has(Feature.KEEP_OUTPUT) ? pumpOutput(started) : List.of();
        ChildProcess process;
        try {
            process = start(all);
            started.complete(Optional.of(process.process()));
        } finally {
            // If the command was not started, this ends the pumps.
            started.complete(Optional.empty());
        }
        long attemptBegin = time.nanoTime();
        CompletableFuture<Integer> ended = process.ended();
        log.info("started", "command", command.get(0), "pid", process.process().pid());
        if (settings.timeout().isPresent()
                && !process.endsWithin(settings.timeout().get().minus(time.since(begin)))) {
            stopAfterTimeout(all);
        }
        int exit = ended.join();
        log.info("ended", "command", command.get(0), "exit", exit, "after", time.since(attemptBegin));
        if (hasTimedOut || shutdown.isRequested() || isDeathBySignal(exit)) {
            awaitLeftovers(all, begin);
        }
        pumps.forEach(OutputPump::drain);
        return exit;
    }

    private static boolean isDeathBySignal(int exit) {
        return exit > 128 && exit <= 128 + 64;
    }

    private synchronized ChildProcess start(RunProcesses all) {
        if (shutdown.isRequested()) {
            throw new RollcallException(stopped(), "a signal arrived before the command started");
        }
        ChildProcess started = settings.has(Feature.KEEP_OUTPUT)
                ? ChildProcess.startGroupPiped(command)
                : ChildProcess.startGroup(command, settings.has(Feature.SHOW_OUTPUT));
        child = started;
        all.add(started);
        return started;
    }

    private List<OutputPump> pumpOutput(CompletableFuture<Optional<Process>> process) {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        boolean isShown = settings.has(Feature.SHOW_OUTPUT);
        return List.of(
                OutputPump.start(
                        stream(process, Process::getInputStream), tail::appendOutput, isShown ? System.out : nowhere),
                OutputPump.start(
                        stream(process, Process::getErrorStream), tail::appendError, isShown ? System.err : nowhere));
    }

    private static CompletableFuture<InputStream> stream(
            CompletableFuture<Optional<Process>> process, Function<Process, InputStream> which) {
        return process.thenApply(started -> started.map(which).orElseGet(InputStream::nullInputStream));
    }

    private void stopAfterTimeout(RunProcesses all) {
        hasTimedOut = true;
        log.error("'" + command.get(0) + "' timed out after "
                + Durations.format(settings.timeout().orElseThrow()) + "; stopping it");
        all.signal("TERM");
        if (!all.endWithin(TIME_TO_EXIT)) {
            all.signal("KILL");
        }
    }

    /** Waits until a stopped run has no process left, if the run holds a lock. */
    private void awaitLeftovers(RunProcesses all, long begin) {
        if (settings.has(Feature.EXCLUSIVE)) {
            awaitExit(all, begin, "keeping the lock");
        }
    }

    /**
     * Waits for the processes of a run that SIGTERM has stopped, if the exit of a container would kill them during their clean-up.
     * Call this after the result is recorded, because Docker may kill the container meanwhile.
     */
    public void awaitCleanUp() {
        // A shell's background processes ignore SIGINT, and no timeout of Docker follows Ctrl-C.
        if (shutdown.signal().equals(Optional.of("TERM")) && ContainerProcess.isMain()) {
            stoppedRun.ifPresent(run -> awaitExit(run.processes(), run.begin(), "keeping the container running"));
        }
    }

    /** The timeout still applies during this wait. */
    private void awaitExit(RunProcesses all, long begin, String meanwhile) {
        if (all.endWithin(POLL)) {
            return;
        }
        log.warn(meanwhile + " until the remaining processes of the run have exited");
        while (!all.endWithin(POLL) && !Thread.currentThread().isInterrupted()) {
            if (hasTimedOut) {
                all.signal("KILL");
            } else if (isAfterTimeout(time.since(begin))) {
                stopAfterTimeout(all);
            }
        }
    }

    private boolean isAfterTimeout(Duration elapsed) {
        return settings.timeout().filter(limit -> elapsed.compareTo(limit) >= 0).isPresent();
    }
}
