package io.github.rollcall.lifecycle;

import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.lifecycle.HookRules.Action;
import io.github.rollcall.lifecycle.Presence.Absent;
import io.github.rollcall.lifecycle.internal.Timeline;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Threads;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Follows the lifecycle of this instance for one run of a tool. It polls the metadata service for notices, tells the
 * tool whether the instance should be present, and completes lifecycle hooks as the tool reports its progress.
 *
 * <p>{@link LeaveOptions} and {@link HookOptions} create it. If none of their options is given, it starts no thread,
 * makes no call and always reports {@link Presence#PRESENT}. A script without those options uses {@link #watching}.
 * Thread-safe.
 */
@NullMarked
public final class Lifecycle implements AutoCloseable {
    private static final Duration POLL = Duration.ofSeconds(1);

    /** A failed first poll is retried this long, so that brief throttling does not hide a notice at the start. */
    private static final Duration FIRST_POLL_PATIENCE = Duration.ofSeconds(2);

    private static final Duration FIRST_POLL_RETRY = Duration.ofMillis(400);

    /** If only Auto Scaling has the lifecycle state, a start waits this long for it to respond. */
    private static final Duration GROUP_PATIENCE = Duration.ofMinutes(2);

    /** Auto Scaling can take this long to show a new state. */
    private static final Duration VISIBLE_WITHIN = Duration.ofSeconds(10);

    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(10);

    private final Log log = Log.of("lifecycle");
    private final NoticeReader reader;
    private final List<HookClient> hooks;
    private final Optional<GroupStateReader> group;
    private final Timeline timeline;
    private final LifecycleReport report;
    private final AtomicBoolean isReadingGroup = new AtomicBoolean();
    private volatile CompletableFuture<Void> nextChange = new CompletableFuture<>();
    private volatile Progress progress = Progress.IN_TRANSITION;
    private volatile boolean isStarted;
    private volatile boolean isClosed;
    private volatile Presence announced = Presence.PRESENT;

    Lifecycle(NoticeReader reader, List<HookClient> hooks, Optional<GroupStateReader> group, Timeline timeline) {
        this.reader = reader;
        this.hooks = List.copyOf(hooks);
        this.group = group;
        this.timeline = timeline;
        this.report = new LifecycleReport(reader, this.hooks);
    }

    /** Returns a lifecycle that watches nothing and has no hooks. */
    public static Lifecycle none() {
        Timeline timeline = Timeline.system();
        NoticeRules rules = new NoticeRules(Duration.ZERO, Duration.ZERO);
        NoticeReader reader =
                new NoticeReader(path -> Optional.empty(), Set.of(), Set.of(), rules, timeline, Optional.empty());
        return new Lifecycle(reader, List.of(), Optional.empty(), timeline);
    }

    /**
     * Returns a lifecycle without hooks that reads these notices from this instance's metadata service. A script can call
     * {@link #presence} and {@link #awaitNotice} without starting or closing it.
     */
    public static Lifecycle watching(Reason first, Reason... more) {
        return LeaveOptions.lifecycle(new InstanceMetadataClient(System.getenv()), EnumSet.of(first, more));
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
        isStarted = true;
        readOnce(shutdown, GROUP_PATIENCE);
        Threads threads = new Threads(shutdown::fail);
        timeline.repeat("lifecycle", POLL, () -> {
            if (!isClosed) {
                threads.watched(() -> poll(changed));
            }
            if (group.isPresent() && reader.target().isMissing() && isReadingGroup.compareAndSet(false, true)) {
                timeline.start("group", () -> threads.watched(() -> followGroup(group.get())));
            }
            return !isClosed;
        });
        hooks.forEach(hook -> timeline.start("hook", () -> threads.watched(() -> drive(hook))));
    }

    /** Reads the notices once and returns the presence. This is for commands that exit and do not call {@link #start}. */
    public Presence readOnce(Shutdown shutdown) {
        return readOnce(shutdown, Duration.ZERO);
    }

    private Presence readOnce(Shutdown shutdown, Duration groupPatience) {
        long start = timeline.nanoTime();
        do {
            poll(unused -> {});
        } while (isTransient(reader.failure())
                && timeline.since(start).compareTo(FIRST_POLL_PATIENCE) < 0
                && shutdown.sleepUnlessStopped(FIRST_POLL_RETRY));
        if (group.isPresent() && reader.target().isMissing()) {
            // Without the metadata service, even the instance's ID may be unknown.
            Duration patience = reader.failure() == null ? groupPatience : Duration.ZERO;
            readGroup(group.get(), shutdown, patience);
            // A command for another instance is often started by the very event that Auto Scaling does not show yet.
            if (group.get().isRemote()
                    && hasTerminationHook()
                    && reader.reading().target() == TargetState.IN_SERVICE
                    && shutdown.sleepUnlessStopped(VISIBLE_WITHIN)) {
                readGroup(group.get(), shutdown, patience);
            }
        }
        return reader.reading().presence();
    }

    private void readGroup(GroupStateReader source, Shutdown shutdown, Duration patience) {
        long start = timeline.nanoTime();
        do {
            source.read().ifPresent(reader.target()::offer);
        } while (isTransient(source.failure())
                && timeline.since(start).compareTo(patience) < 0
                && shutdown.sleepUnlessStopped(source.nextPause(reader.reading().target())));
        poll(unused -> {});
    }

    private void followGroup(GroupStateReader source) {
        while (!await(() -> isClosed, source.nextPause(reader.reading().target()))
                && reader.target().isMissing()) {
            source.read().ifPresent(reader.target()::offer);
        }
        isReadingGroup.set(false);
    }

    private static boolean isTransient(@Nullable RollcallException failure) {
        return failure != null && failure.isTransient();
    }

    private void poll(Consumer<Presence> changed) {
        reader.poll(reading -> announce(reading.presence(), changed));
    }

    /**
     * Waits until a notice applies. If the metadata service fails during the wait, that is logged and polling continues.
     *
     * @return the notice, or nothing if none applies when the time is over
     * @throws IllegalStateException if this lifecycle watches no notice
     * @throws RollcallException if the notices cannot be read at the beginning or at the end of the wait
     */
    public Optional<Absent> awaitNotice(Duration limit) {
        if (reader.leaveOn().isEmpty()) {
            throw new IllegalStateException("this lifecycle watches no notice; create it with Lifecycle.watching");
        }
        long start = timeline.nanoTime();
        Presence presence = isStarted ? presence() : readOnce(Shutdown.byCode());
        RollcallException failure = reader.failure();
        if (failure == null) {
            while (presence instanceof Presence.Present
                    && timeline.since(start).compareTo(limit) < 0
                    && !await(() -> isClosed, POLL)) {
                presence = presence();
            }
            failure = reader.failure();
        }
        if (presence instanceof Absent absent) {
            return Optional.of(absent);
        }
        if (failure != null) {
            throw failure;
        }
        return Optional.empty();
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
            Duration pause = hook.step(target, seen).orElse(Timeline.FOREVER);
            Action pending = hook.pending(target, seen);
            wake();
            await(
                    () -> isClosed || reader.reading().target() != target || hook.pending(target, progress) != pending,
                    pause);
        }
    }

    /**
     * Returns whether the instance should be present, according to the notices that this lifecycle watches. After
     * {@link #start}, this is the result of the last poll. Before that, each call reads the notices.
     */
    public Presence presence() {
        if (!isStarted && !isClosed && reader.isEnabled()) {
            poll(unused -> {});
        }
        return reader.reading().presence();
    }

    /**
     * Returns true if the termination hook keeps the instance running, or is about to. There is then time to retry, and
     * a tool must not report {@link Progress#OUT} while the instance may still receive traffic.
     */
    public boolean isHeldByTerminationHook() {
        return hooks.stream()
                .anyMatch(hook -> hook.pending(reader.reading().target(), Progress.IN_TRANSITION) == Action.HEARTBEAT);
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
        if (progress != now) {
            progress = now;
            wake();
        }
    }

    /**
     * Logs a warning if the current notice has a deadline and leaving cannot finish before it.
     *
     * @param needed how long the drain and the linger take from now
     * @param advice what the operator can change, such as {@code reduce --linger}
     * @return true if the warning was logged
     */
    public boolean warnIfLate(Duration needed, String advice) {
        if (reader.reading().presence() instanceof Absent absent && absent.deadline() != null && !needed.isZero()) {
            Duration left = Duration.between(timeline.instant(), absent.deadline());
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
        return reader.reading().presence() instanceof Absent absent ? absent.describe() : null;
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
        return finish(CLOSE_PATIENCE);
    }

    /**
     * Waits for each hook that is due for completion, and then stops polling. Use it if the hook may not be active for a
     * while: a group that drains its own load balancer stays in {@code Terminating} until that is done.
     *
     * @param patience the longest wait, which is at least 10 seconds; a call that AWS refuses is retried only that long
     * @return false if a hook may still be waiting
     */
    public boolean finish(Duration patience) {
        boolean areDone = true;
        for (HookClient hook : hooks) {
            areDone &= isClosed || finish(hook, patience);
        }
        boolean isUnread = group.map(GroupStateReader::failure).isPresent();
        if (!isClosed
                && isUnread
                && reader.target().isMissing()
                && reader.reading().target() == TargetState.UNKNOWN) {
            log.warn("the lifecycle state is unknown, so no lifecycle hook was completed");
            areDone = false;
        }
        isClosed = true;
        wake();
        return areDone;
    }

    private boolean finish(HookClient hook, Duration patience) {
        Supplier<Action> pending = () -> hook.pending(reader.reading().target(), progress);
        await(() -> pending.get() != Action.COMPLETE, CLOSE_PATIENCE);
        await(() -> pending.get() != Action.COMPLETE || hook.isRefused(), patience.minus(CLOSE_PATIENCE));
        Action left = pending.get();
        if (left != Action.NONE) {
            String problem = left == Action.COMPLETE
                    ? "could not confirm that the lifecycle hook is completed"
                    : "the lifecycle hook was not completed because the instance has not left";
            log.warn(
                    problem + "; the instance may wait for its timeout",
                    "hook",
                    hook.hook().name());
        }
        return left == Action.NONE;
    }

    /** Calls {@link #finish()} and ignores its result. */
    @Override
    public void close() {
        finish();
    }

    private void wake() {
        CompletableFuture<Void> change;
        synchronized (this) {
            change = nextChange;
            nextChange = new CompletableFuture<>();
        }
        change.complete(null);
    }

    /** Waits until the condition holds or the time is over, and returns whether the condition holds. */
    private boolean await(BooleanSupplier condition, Duration limit) {
        long start = timeline.nanoTime();
        while (true) {
            CompletableFuture<Void> change = nextChange;
            if (condition.getAsBoolean()) {
                return true;
            }
            Duration left = limit.minus(timeline.since(start));
            if (left.isNegative() || left.isZero()) {
                return false;
            }
            timeline.await(left, change);
        }
    }
}
