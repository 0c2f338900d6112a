package io.github.rollcall.clustercron.command;

import io.github.rollcall.clustercron.command.CommandSettings.Feature;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.process.ChildProcess;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.SearchPath;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the command of a job, with its timeout and retries. The command has its own session, and a signal that stops this process
 * is sent to all processes of the run. Thread-safe; for one run.
 */
@NullMarked
public final class CommandRunner {
    /** How long the processes of a run have between TERM and KILL. */
    private static final Duration TIME_TO_EXIT = Duration.ofSeconds(10);

    private static final Duration POLL = Duration.ofSeconds(1);

    private record StoppedRun(RunProcesses processes, long begin) {}

    private final CommandSettings settings;
    private final Shutdown shutdown;
    private final Timeline time;
    private final JobOutput output = new JobOutput();
    private final boolean isService = Supervisor.isSystemd();
    private final Log log = Log.of("clustercron");
    private volatile OrphanGuard guard = OrphanGuard.none();
    private volatile @Nullable RunProcesses processes;
    private volatile @Nullable ChildProcess child;
    private Optional<Slot> slot;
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
        this.slot = slot;
        this.shutdown = shutdown;
        this.time = time;
        // An Error on a thread of this process is no reason to stop the command.
        shutdown.outliveErrors();
        shutdown.onRequest(this::stop);
        // This does not take the lock, which start() holds while a hung mount blocks the search for the command.
        shutdown.beforeHalt(() -> signalAll("KILL"));
    }

    /** Replaces the slot that limits the start and the retries. Call this before {@link #run}, on the same thread. */
    public void limitTo(Optional<Slot> claimed) {
        slot = claimed;
    }

    private Invocation invocation() {
        return Invocation.of(settings.words(), SearchPath.of(System.getenv()));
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
        if (settings.words().isEmpty()) {
            return new RunResult(ExitCode.OK, 1, Duration.ZERO, "");
        }
        shutdown.forwardSignals(this::forward, "USR1", "USR2", "CONT");
        if (preparation.isPresent() && invocation().obstacle().isEmpty()) {
            preparation.get().run();
        }
        if (needsGuard()) {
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
        if (stoppedRun.isEmpty()) {
            guard.release();
        }
        reportFailure(result);
        output.loss().ifPresent(log::error);
        if (hasTimedOut) {
            return result.timedOut(settings.timeoutExitCode());
        }
        return output.loss().isPresent() && result.exit() == ExitCode.OK ? result.withExit(ExitCode.CONFIG) : result;
    }

    private boolean needsGuard() {
        return settings.has(Feature.EXCLUSIVE) || isService;
    }

    private RunResult attempts(RunProcesses all, BooleanSupplier mayRetry, long begin) {
        RunResult result = RunResult.notStarted(ExitCode.OK);
        do {
            try {
                int exit = attempt(all, begin);
                result = new RunResult(exit, result.attempts() + 1, time.since(begin), output.text());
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
        String hint = switch (exit) {
            case 126, 127 -> ": the command, its interpreter or a program that it calls is missing or not executable";
            case ClosedPipeGuard.EXIT -> ": " + ClosedPipeGuard.HINT;
            default -> "";
        };
        log.error("'" + invocation().program() + "' exited with " + exit + attempts + hint);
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
        if (needsGuard()) {
            OrphanGuard.prepareReaper();
        }
        ChildProcess process = start(all);
        long attemptBegin = time.nanoTime();
        CompletableFuture<Integer> ended = process.ended();
        log.info(
                "started",
                "command",
                invocation().program(),
                "pid",
                process.process().pid());
        if (settings.timeout().isPresent()
                && !process.endsWithin(settings.timeout().get().minus(time.since(begin)))) {
            stopAfterTimeout(all);
        }
        int exit = ended.join();
        log.info("ended", "command", invocation().program(), "exit", exit, "after", time.since(attemptBegin));
        if (hasTimedOut || shutdown.isRequested() || isDeathBySignal(exit)) {
            awaitLeftovers(all, begin);
        }
        output.drain();
        return exit;
    }

    private static boolean isDeathBySignal(int exit) {
        return exit > 128 && exit <= 128 + 64;
    }

    private synchronized ChildProcess start(RunProcesses all) {
        if (shutdown.isRequested()) {
            throw new RollcallException(stopped(), "a signal arrived before the command started");
        }
        List<String> command = invocation().processWords();
        ChildProcess started = settings.has(Feature.KEEP_OUTPUT)
                ? output.start(command)
                : ChildProcess.startGroup(command, /* output= */ true);
        child = started;
        all.add(started);
        return started;
    }

    private void stopAfterTimeout(RunProcesses all) {
        hasTimedOut = true;
        log.error("'" + invocation().program() + "' timed out after "
                + Durations.format(settings.timeout().orElseThrow()) + "; stopping it");
        all.signal("TERM");
        killUnlessExiting(all);
    }

    private static void killUnlessExiting(RunProcesses all) {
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
     * Deals with the processes that a stopped run has left. A service's stop must end them, and the exit of a container would kill
     * them during their clean-up. Call this after the result is recorded, because Docker may kill the container meanwhile.
     */
    public void awaitCleanUp() {
        stoppedRun.ifPresent(run -> {
            if (isService) {
                killUnlessExiting(run.processes());
            } else if (shutdown.signal().equals(Optional.of("TERM")) && Supervisor.isContainer()) {
                // A shell's background processes ignore SIGINT, and no timeout of Docker follows Ctrl-C.
                awaitExit(run.processes(), run.begin(), "keeping the container running");
            }
            guard.release();
        });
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
