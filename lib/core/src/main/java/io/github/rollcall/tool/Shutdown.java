package io.github.rollcall.tool;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import sun.misc.Signal;

/**
 * How a run of a tool is asked to end, the same for all tools: the first signal, or the tool itself by {@link #request},
 * asks for an orderly end; a second TERM or INT ends the process at once with 128+n. One object a run; thread-safe.
 */
public final class Shutdown {
    /** GNU timeout and some supervisors send a signal to the process and to its group: that is one signal. */
    private static final Duration SAME_SIGNAL = Duration.ofSeconds(1);

    private final LongSupplier nanoTime;
    private final BiConsumer<Duration, CompletableFuture<?>> sleeper;
    private final IntConsumer halt;
    private boolean ofProcess;
    private final CompletableFuture<String> requested = new CompletableFuture<>();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final List<Runnable> beforeHalt = new ArrayList<>();
    private String signal;
    private long signalledAt;
    /** Of the second signal or an Error, or 0. */
    private volatile int haltCode;

    private volatile boolean outlivesErrors;

    /**
     * One that no signal of this process reaches, with the time given.
     *
     * @param sleeper returns when the time is over, or earlier once what it is given has completed
     * @param halt is given the exit code in place of ending the process
     */
    public Shutdown(LongSupplier nanoTime, BiConsumer<Duration, CompletableFuture<?>> sleeper, IntConsumer halt) {
        this.nanoTime = nanoTime;
        this.sleeper = sleeper;
        this.halt = halt;
    }

    /** The one of this process, whose signals can be handled by {@link #forwardSignals}. */
    public static Shutdown ofProcess() {
        Shutdown shutdown = new Shutdown(System::nanoTime, Shutdown::sleepOfProcess, Runtime.getRuntime()::halt);
        shutdown.ofProcess = true;
        return shutdown;
    }

    /** One that no signal of this process reaches, for several runs in one process; a second signal only counts. */
    public static Shutdown byCode() {
        return new Shutdown(System::nanoTime, Shutdown::sleepOfProcess, code -> {});
    }

    /** Calls an action with the name of each of these signals that comes, in place of what they did before, such as asking for the end. */
    public void forwardSignals(Consumer<String> action, String... names) {
        if (!ofProcess) {
            return;
        }
        for (String name : names) {
            try {
                // The JDK has nothing else for this, and every JDK exports it.
                Signal.handle(new Signal(name), signal -> action.accept(name));
            } catch (IllegalArgumentException keptByTheJvm) {
                Log.of("signals").debug("the JVM reserves this signal", "signal", name);
            }
        }
    }

    /** What a process ends with that a signal has ended, as a shell says it. @param name without {@code SIG} */
    public static int codeOf(String name) {
        return 128 + new Signal(name).getNumber();
    }

    /** A signal has come. @param name without {@code SIG} @param log where a second one is reported */
    public void signalled(String name, Log log) {
        boolean isFirst;
        List<Runnable> last;
        synchronized (this) {
            isFirst = signal == null;
            if (isFirst) {
                signal = name;
                signalledAt = nanoTime.getAsLong();
            } else if (isSameRequest(name)) {
                return;
            } else {
                haltCode = codeOf(name);
            }
            last = List.copyOf(beforeHalt);
        }
        // Without the lock: an action may wait for a thread that asks for signal().
        if (isFirst) {
            request("SIG" + name);
        } else {
            log.warn("second signal, exiting immediately", "signal", name);
            last.forEach(Runnable::run);
            halt.accept(codeOf(name));
        }
    }

    /** Whether a further signal belongs to the first. systemd and a terminal that is closed send a HUP beside another one. */
    private boolean isSameRequest(String name) {
        boolean soon = nanoTime.getAsLong() - signalledAt < SAME_SIGNAL.toNanos();
        return name.equals("HUP") || soon && (signal.equals(name) || signal.equals("HUP"));
    }

    /** The exit code of a run: what it came to, or that of an Error or a second signal, which may have ended what the run waited for. */
    int exitCode(int ofRun) {
        return haltCode == 0 ? ofRun : haltCode;
    }

    /** Asks for an orderly end; without effect when that was done before. @param reason for the log */
    public void request(String reason) {
        requested.complete(reason);
    }

    /** An Error, such as of memory that has run out, has ended a thread: nothing is to go on half dead, and the exit code is 70. */
    public void broken() {
        if (!outlivesErrors) {
            haltCode = ExitCode.SOFTWARE;
            request("internal error");
        }
    }

    /** From now on {@link #broken} has no effect. */
    public void outliveErrors() {
        outlivesErrors = true;
    }

    /** Asks for the end because a part has failed. @param why a RuntimeException or an Error; the first counts */
    public void fail(Throwable why) {
        failure.compareAndSet(null, why);
        request(why instanceof RollcallException ? "a required service failed" : "internal error");
    }

    /** Throws what the first part that failed has failed by, if one has. */
    public void throwFailure() {
        if (failure.get() instanceof Error e) {
            throw e;
        }
        if (failure.get() instanceof RuntimeException e) {
            throw e;
        }
    }

    /** Whether the end was asked for. */
    public boolean isRequested() {
        return requested.isDone();
    }

    /** The first signal that came, without {@code SIG}; also when something else had asked for the end before. */
    public synchronized Optional<String> signal() {
        return Optional.ofNullable(signal);
    }

    /** Runs something as soon as the end is asked for, on the asking thread, or at once when it was already. */
    public void onRequest(Runnable action) {
        requested.thenRun(action);
    }

    /** Runs something before a second signal ends the process; it must be quick. */
    public synchronized void beforeHalt(Runnable action) {
        beforeHalt.add(action);
    }

    /** Waits until the end is asked for. @return why, such as {@code SIGTERM} */
    public String await() {
        return requested.join();
    }

    /** Sleeps, at most until the end is asked for. @return whether to go on: false once the end was asked for */
    public boolean sleepUnlessStopped(Duration time) {
        sleep(time, requested);
        return !isRequested();
    }

    /** Sleeps in full, for what is done after the end was asked for. */
    public void sleep(Duration time) {
        sleep(time, new CompletableFuture<>());
    }

    private void sleep(Duration time, CompletableFuture<?> stopped) {
        if (!stopped.isDone() && !time.isNegative() && !time.isZero()) {
            sleeper.accept(time, stopped);
        }
    }

    /** The time of this run's clock, as {@link System#nanoTime()}, for deadlines. */
    public long nanoTime() {
        return nanoTime.getAsLong();
    }

    private static void sleepOfProcess(Duration time, CompletableFuture<?> stopped) {
        try {
            stopped.get(Math.max(1, time.toMillis()), TimeUnit.MILLISECONDS);
        } catch (TimeoutException over) {
            // The usual end of a wait.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
