package io.github.rollcall.tool.internal;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Lets the thread that creates it react if the process exits, whether because of a signal or of {@code System.exit}. It uses
 * a shutdown hook, so it works in any script and leaves the script's own signal handlers alone.
 */
@NullMarked
public final class ExitWatch {
    /** GNU timeout and some supervisors send a signal to the process and to its group, which counts as one signal. */
    private static final Duration SAME_SIGNAL = Duration.ofSeconds(1);

    /** The script's own shutdown hooks may wait for the thread, so it is not held for longer than this. */
    private static final Duration LONGEST_HOLD = Duration.ofSeconds(5);

    private enum Reaction {
        REPORT,
        INTERRUPT,
        FINISH
    }

    private final Runnable report;
    private final Thread worker = Thread.currentThread();
    private final Thread hook = new Thread(this::react, "exit");
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    private Reaction reaction = Reaction.REPORT;
    private volatile boolean isExiting;

    /**
     * Creates a watch that has no effect yet.
     *
     * @param report logs what is unfinished; it runs on another thread just before the process exits
     */
    public ExitWatch(Runnable report) {
        this.report = report;
    }

    /** Starts to watch, as {@link #reportOnExit} describes. */
    public void start() {
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException inAShutdownHook) {
            Log.of("rollcall").debug("the process is exiting already");
        }
    }

    /** From now on, an exit only runs the report. Code that may call {@code System.exit} must run in this state. */
    public synchronized void reportOnExit() {
        reaction = Reaction.REPORT;
    }

    /** From now on, an exit interrupts the thread and waits for {@link #stop}. */
    public synchronized void interruptOnExit() {
        reaction = Reaction.INTERRUPT;
    }

    /** From now on, an exit waits for {@link #stop}. */
    public synchronized void finishOnExit() {
        reaction = Reaction.FINISH;
    }

    /** Returns true if the process is exiting. */
    public boolean isExiting() {
        return isExiting;
    }

    /** Ends the watch. If the process is exiting, this does not return, so that the script starts nothing new. */
    public void stop() {
        stopped.complete(true);
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            if (hook.getState() != Thread.State.NEW) {
                Thread.interrupted();
                Shutdown.byCode().sleep(LONGEST_HOLD);
                throw new RollcallException(ExitCode.TEMPORARY, "interrupted", exiting);
            }
        }
    }

    private void react() {
        Reaction now;
        synchronized (this) {
            isExiting = true;
            now = reaction;
            if (now == Reaction.INTERRUPT) {
                worker.interrupt();
            }
        }
        if (now != Reaction.REPORT) {
            exitOnSecondSignal();
            Log.of("rollcall")
                    .warn(
                            "interrupted; putting the members back unless their work has begun; a second signal exits immediately");
            stopped.join();
        }
        report.run();
    }

    /** The JVM ignores further signals while its shutdown hooks run. */
    private void exitOnSecondSignal() {
        Shutdown signals = Shutdown.ofProcess();
        long first = signals.nanoTime();
        signals.forwardSignals(
                name -> {
                    if (signals.nanoTime() - first > SAME_SIGNAL.toNanos()) {
                        report.run();
                        Runtime.getRuntime().halt(Shutdown.codeOf(name));
                    }
                },
                "TERM",
                "INT");
    }
}
