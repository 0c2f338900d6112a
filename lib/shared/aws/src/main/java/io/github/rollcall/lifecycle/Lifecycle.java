package io.github.rollcall.lifecycle;

import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.lifecycle.Presence.Absent;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Threads;
import io.github.rollcall.tool.internal.Timeline;
import io.github.rollcall.tool.internal.Wakeup;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Follows the lifecycle of this instance for one run of a tool. It polls the metadata service for notices, tells the
 * tool whether the instance should be present, and completes lifecycle hooks as the tool reports its progress.
 *
 * <p>{@link LeaveOptions} and {@link HookOptions} create it. If they select no notice and no hook, it starts no thread,
 * makes no call and always reports {@link Presence#PRESENT}. A script without those options uses {@link #watching}.
 * Thread-safe.
 */
@NullMarked
public final class Lifecycle implements AutoCloseable {
    private final NoticePoller notices;
    private final HookDriver hooks;
    private final LifecycleReport report;

    Lifecycle(NoticeReader reader, List<HookClient> hooks, Optional<GroupStateReader> group, Timeline timeline) {
        Wakeup wakeup = new Wakeup(timeline);
        this.hooks = new HookDriver(hooks, () -> reader.reading().target(), wakeup);
        this.notices = new NoticePoller(reader, group, this.hooks.hasTerminationHook(), wakeup);
        this.report = new LifecycleReport(reader, List.copyOf(hooks));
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
        if (notices.isEnabled()) {
            Threads threads = new Threads(shutdown::fail);
            notices.start(shutdown, threads, changed);
            hooks.start(threads);
        }
    }

    /** Reads the notices once and returns the presence. This is for commands that exit and do not call {@link #start}. */
    public Presence readOnce(Shutdown shutdown) {
        return notices.readOnce(shutdown, Duration.ZERO);
    }

    /**
     * Waits until a notice applies. If the metadata service fails during the wait, that is logged and polling continues.
     *
     * @return the notice, or nothing if none applies when the time is over
     * @throws IllegalStateException if this lifecycle watches no notice
     * @throws RollcallException if the notices cannot be read at the beginning or at the end of the wait
     */
    public Optional<Absent> awaitNotice(Duration limit) {
        return notices.awaitNotice(limit);
    }

    /**
     * Checks on this thread that the hooks exist and may be used. This is for a dry run, and changes nothing.
     *
     * @throws RollcallException if a hook or a permission is missing, or AWS cannot be reached
     */
    public void checkHooks() {
        hooks.check();
    }

    /**
     * Returns whether the instance should be present, according to the notices that this lifecycle watches. After
     * {@link #start}, this is the result of the last poll. Before that, each call reads the notices.
     */
    public Presence presence() {
        return notices.presence();
    }

    /**
     * Returns true if the termination hook keeps the instance running, or is about to. There is then time to retry, and
     * a tool must not report {@link Progress#OUT} while the instance may still receive traffic.
     */
    public boolean isHeldByTerminationHook() {
        return hooks.isHeld();
    }

    /** Returns true if Auto Scaling waits for this process to report {@link Progress#OUT} before a termination. */
    public boolean hasTerminationHook() {
        return hooks.hasTerminationHook();
    }

    /**
     * Records how far the tool has got, and returns immediately. The initial value is {@link Progress#IN_TRANSITION}.
     * A tool must report that value again before it registers after an absence.
     */
    public void report(Progress now) {
        hooks.report(now);
    }

    /**
     * Lets only a recent report of {@link Progress#OUT} complete the termination hook, because another client can register the instance
     * again. Call it before {@link #start}, and end with {@link #finish(Duration, Runnable)}.
     *
     * @param request runs when the hook is due and the report is older than 2 seconds or than the target lifecycle state. It must be
     *     quick. The tool must then check that the instance is still out, and call {@link #report} again.
     */
    public void requireRecentReport(Runnable request) {
        hooks.requireRecentReport(request);
    }

    /** Returns the error if the instance has waited or may wait for a termination hook, and the last check found that its group lacks the named one. */
    public Optional<RollcallException> wrongTerminationHook() {
        return hooks.wrongTerminationHook();
    }

    /**
     * Sends no more heartbeats until the next {@link #report}, so that the termination hook ends with its own timeout. Use it if
     * an error that cannot pass by itself prevents the instance from leaving.
     */
    public void stopHeartbeats() {
        hooks.stopHeartbeats();
    }

    /**
     * Logs a warning if the current notice has a deadline and leaving cannot finish before it.
     *
     * @param needed how long the drain and the linger take from now
     * @param advice the end of the warning, such as a link to the manual
     * @return true if the warning was logged
     */
    public boolean warnIfLate(Duration needed, String advice) {
        return report.warnIfLate(needed, advice, notices.now());
    }

    /** Returns the line for {@code /readyz} while the instance is absent, and null otherwise. */
    public @Nullable String notReadyBecause() {
        return report.notReadyBecause();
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
        return finish(Duration.ZERO);
    }

    /**
     * Waits for each hook that is due for completion, and then stops polling. Use it if the hook may not be active for a
     * while: a group that drains its own load balancer stays in {@code Terminating} until that is done.
     *
     * @param patience the longest wait, which is at least 10 seconds; a call that AWS refuses is retried only that long
     * @return false if a hook may still be waiting
     */
    public boolean finish(Duration patience) {
        return finish(patience, () -> {});
    }

    /**
     * Finishes as {@link #finish(Duration)} does, for a tool that has called {@link #requireRecentReport}.
     *
     * @param reportAgain runs on this thread whenever a new report is required; its time does not count towards the patience
     */
    public boolean finish(Duration patience, Runnable reportAgain) {
        boolean areDone = hooks.finish(patience, reportAgain);
        return notices.close() && areDone;
    }

    /** Calls {@link #finish()} and ignores its result. */
    @Override
    public void close() {
        finish();
    }
}
