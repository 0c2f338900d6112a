package io.github.rollcall.lifecycle;

import io.github.rollcall.lifecycle.HookRules.Action;
import io.github.rollcall.lifecycle.Presence.Absent;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Threads;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Follows the lifecycle of this instance for one run of a tool. It polls the metadata service for notices, tells the
 * tool whether the instance should be present, and completes lifecycle hooks as the tool reports its progress.
 *
 * <p>{@link LeaveOptions} and {@link HookOptions} create it. If none of their options is given, it starts no thread,
 * makes no call and always reports {@link Presence#PRESENT}. Thread-safe.
 */
@NullMarked
public final class Lifecycle implements AutoCloseable {
    private static final Duration POLL = Duration.ofSeconds(1);

    /** A failed first poll is retried this long, so that brief throttling does not hide a notice at the start. */
    private static final Duration FIRST_POLL_PATIENCE = Duration.ofSeconds(2);

    private static final Duration FIRST_POLL_RETRY = Duration.ofMillis(400);
    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(10);
    private static final Duration UNTIL_CHANGED = Duration.ofDays(1);

    private final Log log = Log.of("lifecycle");
    private final NoticeReader reader;
    private final List<HookClient> hooks;
    private final LifecycleReport report;
    private final Object lock = new Object();
    private volatile Progress progress = Progress.IN_TRANSITION;
    private volatile boolean isClosed;
    private volatile Presence announced = Presence.PRESENT;

    Lifecycle(NoticeReader reader, List<HookClient> hooks) {
        this.reader = reader;
        this.hooks = List.copyOf(hooks);
        this.report = new LifecycleReport(reader, this.hooks);
    }

    /** Returns a lifecycle that watches nothing and has no hooks. */
    public static Lifecycle none() {
        NoticeRules rules = new NoticeRules(Duration.ZERO, Duration.ZERO);
        return new Lifecycle(
                new NoticeReader(path -> Optional.empty(), Set.of(), Set.of(), rules, InstantSource.system()),
                List.of());
    }

    /**
     * Reads the notices once on this thread, and then keeps polling in the background until {@link #close}. When this
     * method returns, {@link #presence} reflects a notice that was already there. Hooks are checked in the background.
     * A problem with a hook is logged and shown, but does not stop the tool.
     *
     * @param shutdown is told about an internal error of a background thread, through {@link Shutdown#fail}
     * @param changed receives every change of the presence after this method has returned, in order, on the polling
     *     thread; it must be quick. One absence can follow another if the reason or the deadline changes.
     */
    public void start(Shutdown shutdown, Consumer<Presence> changed) {
        if (!reader.isEnabled()) {
            return;
        }
        readOnce(shutdown);
        Threads threads = new Threads(shutdown::fail);
        threads.start("lifecycle", () -> {
            while (!await(() -> isClosed, POLL)) {
                reader.poll(reading -> announce(reading.presence(), changed));
            }
        });
        hooks.forEach(hook -> threads.start("hook", () -> drive(hook)));
    }

    /** Reads the notices once and returns the presence. This is for commands that exit and do not call {@link #start}. */
    public Presence readOnce(Shutdown shutdown) {
        long start = System.nanoTime();
        RollcallException failure;
        do {
            reader.poll(reading -> announce(reading.presence(), unused -> {}));
            failure = reader.failure();
        } while (failure != null
                && failure.isTransient()
                && System.nanoTime() - start < FIRST_POLL_PATIENCE.toNanos()
                && !await(shutdown::isRequested, FIRST_POLL_RETRY));
        return presence();
    }

    /**
     * Checks on this thread that the hooks exist and may be used. This is for a dry run, and changes nothing.
     *
     * @throws RollcallException if a hook or a permission is missing, or AWS cannot be reached
     */
    public void checkHooks() {
        hooks.forEach(HookClient::check);
    }

    private void announce(Presence next, Consumer<Presence> changed) {
        if (!next.equals(announced)) {
            announced = next;
            if (next instanceof Absent absent) {
                log.info("notice: " + absent.detail(), "reason", absent.reason(), "deadline", absent.deadline());
            } else {
                log.info("the notice has ended");
            }
            changed.accept(next);
        }
        wake();
    }

    private void drive(HookClient hook) {
        while (!isClosed) {
            TargetState target = reader.reading().target();
            Progress seen = progress;
            Duration pause = hook.step(target, seen).orElse(UNTIL_CHANGED);
            Action pending = hook.pending(target, seen);
            wake();
            await(
                    () -> isClosed || reader.reading().target() != target || hook.pending(target, progress) != pending,
                    pause);
        }
    }

    /** Returns whether the instance should be present, as of the last poll. */
    public Presence presence() {
        return reader.reading().presence();
    }

    /** Returns true if Auto Scaling waits for this process to report {@link Progress#OUT} before a termination. */
    public boolean hasTerminationHook() {
        return hooks.stream().anyMatch(hook -> hook.hook().kind() == Hook.Kind.TERMINATION);
    }

    /**
     * Records how far the tool has got, and returns immediately. The initial value is {@link Progress#IN_TRANSITION}.
     * A tool must report that value again before it registers after an absence.
     */
    public void report(Progress now) {
        progress = now;
        wake();
    }

    /**
     * Logs a warning if the current notice has a deadline and leaving cannot finish before it.
     *
     * @param needed how long the drain and the linger take from now
     * @param advice what the operator can change, such as {@code reduce --linger}
     * @return true if the warning was logged
     */
    public boolean warnIfLate(Duration needed, String advice) {
        if (presence() instanceof Absent absent && absent.deadline() != null && !needed.isZero()) {
            Duration left = Duration.between(Instant.now(), absent.deadline());
            if (needed.compareTo(left) > 0) {
                log.warn(
                        "the drain cannot finish before the deadline: it takes up to " + Durations.format(needed)
                                + ", and " + Durations.format(left.isNegative() ? Duration.ZERO : left) + " remain; "
                                + advice,
                        "reason",
                        absent.reason(),
                        "deadline",
                        absent.deadline());
                return true;
            }
        }
        return false;
    }

    /** Returns the line for {@code /readyz} while the instance is absent, and null otherwise. */
    public @Nullable String notReadyBecause() {
        return presence() instanceof Absent absent ? absent.describe() : null;
    }

    /** Returns the entries for the status page: the absence, a failing metadata service and failing hooks. */
    public List<Status.Notice> notices() {
        return report.notices();
    }

    /** Adds the lifecycle metrics. It adds none if neither notices nor hooks are configured. */
    public void addTo(Metrics metrics) {
        report.addTo(metrics);
    }

    /**
     * Waits up to 10 seconds for each hook that is due for completion, and then stops polling.
     *
     * @return false if a hook may still be waiting
     */
    public boolean finish() {
        boolean areDone = true;
        for (HookClient hook : hooks) {
            BooleanSupplier isDone =
                    () -> isClosed || hook.pending(reader.reading().target(), progress) != Action.COMPLETE;
            if (!await(isDone, CLOSE_PATIENCE)) {
                log.warn(
                        "could not confirm that the lifecycle hook is completed; the instance may wait for its timeout",
                        "hook",
                        hook.hook().name());
                areDone = false;
            }
        }
        if (!isClosed
                && !hooks.isEmpty()
                && reader.failure() != null
                && reader.reading().target() == TargetState.UNKNOWN) {
            log.warn("the lifecycle state is unknown, so no lifecycle hook was completed");
            areDone = false;
        }
        isClosed = true;
        wake();
        return areDone;
    }

    /** Calls {@link #finish} and ignores its result. */
    @Override
    public void close() {
        finish();
    }

    private void wake() {
        synchronized (lock) {
            lock.notifyAll();
        }
    }

    /** Waits until the condition holds or the time is over, and returns whether the condition holds. */
    private boolean await(BooleanSupplier condition, Duration limit) {
        long end = System.nanoTime() + limit.toNanos();
        synchronized (lock) {
            while (!condition.getAsBoolean()) {
                long left = end - System.nanoTime();
                if (left <= 0) {
                    return false;
                }
                try {
                    TimeUnit.NANOSECONDS.timedWait(lock, left);
                } catch (InterruptedException e) {
                    isClosed = true;
                    Thread.currentThread().interrupt();
                    return true;
                }
            }
            return true;
        }
    }
}
