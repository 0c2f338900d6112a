package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Progress;
import io.github.rollcall.lifecycle.Reason;
import io.github.rollcall.tool.internal.Wakeup;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/**
 * Records the notice and the stop, and ends the current period when they change. It passes progress on to the hooks only
 * while the period of that progress lasts. Thread-safe.
 */
@NullMarked
final class TriggerTracker implements Route.Trigger {
    /** The work that is due, which is a departure or a presence, and its period. */
    record Phase(boolean isDeparture, Period period) {}

    private final Lifecycle lifecycle;
    private final Wakeup wakeup;
    private volatile boolean isUnderNotice;
    private volatile boolean isConfirmationDue;
    private volatile OptionalLong stoppedAt = OptionalLong.empty();

    /** This is true from a stop without a notice until a notice arrives. */
    private volatile boolean isPlainStop;

    /** This is when the waiting termination hook was first seen. */
    private OptionalLong heldSince = OptionalLong.empty();

    /** This counts the starts and ends of notices before the stop, so that even a short notice ends a period. */
    private volatile int changes;

    TriggerTracker(Lifecycle lifecycle, Wakeup wakeup) {
        this.lifecycle = lifecycle;
        this.wakeup = wakeup;
    }

    /** Takes over the current presence of the started lifecycle, and returns it. */
    synchronized Presence follow() {
        Presence presence = lifecycle.presence();
        if (presence instanceof Presence.Absent notice && notice.reason() == Reason.SCALE_IN) {
            // One hook can follow another within a departure, as when an instance in a warm pool is terminated.
            heldSince = OptionalLong.empty();
        }
        noteHook();
        boolean isAbsent = presence instanceof Presence.Absent;
        if (isAbsent != isUnderNotice) {
            lifecycle.report(Progress.IN_TRANSITION);
            changes = isStopping() ? changes : changes + 1;
            isUnderNotice = isAbsent;
            isPlainStop = false;
            wakeup.wake();
        }
        return presence;
    }

    synchronized void stop() {
        if (!isUnderNotice) {
            lifecycle.report(Progress.IN_TRANSITION);
        }
        isPlainStop = !isUnderNotice;
        stoppedAt = OptionalLong.of(wakeup.timeline().nanoTime());
        wakeup.wake();
    }

    /** Returns the work that is due. A stop ends a presence, and continues a departure. */
    synchronized Phase phase() {
        int start = changes;
        Period period = new Period(wakeup, () -> changes != start);
        return isUnderNotice || isStopping()
                ? new Phase(true, period)
                : new Phase(false, period.orUntil(this::isStopping));
    }

    /** Reports progress unless the period is over. */
    synchronized void report(Period period, Progress progress) {
        if (!period.isOver()) {
            isConfirmationDue = false;
            lifecycle.report(progress);
        }
    }

    /** Records that the termination hook waits for a new report. */
    synchronized void requestConfirmation() {
        isConfirmationDue = true;
        wakeup.wake();
    }

    boolean isConfirmationDue() {
        return isConfirmationDue;
    }

    /** Stops the heartbeats unless the period is over. */
    synchronized void stopHeartbeats(Period period) {
        if (!period.isOver()) {
            isConfirmationDue = false;
            lifecycle.stopHeartbeats();
        }
    }

    synchronized Moment now() {
        // A Spot notice can hide the change of the lifecycle state from follow(), so the hook may first be seen here.
        noteHook();
        return new Moment(wakeup.timeline().nanoTime(), isUnderNotice, isStopping(), heldSince);
    }

    private void noteHook() {
        heldSince = isHeld() ? OptionalLong.of(heldSince.orElseGet(wakeup.timeline()::nanoTime)) : OptionalLong.empty();
    }

    /** Returns the later of a time and the time of the stop. */
    long orStop(long nanos) {
        long stop = stoppedAt.orElse(nanos);
        return stop - nanos > 0 ? stop : nanos;
    }

    /** Returns true if the process is stopping, no notice has applied since the stop began, and no hook is waiting. */
    boolean isPlainStop() {
        return isPlainStop && !isHeld();
    }

    boolean hasTerminationHook() {
        return lifecycle.hasTerminationHook();
    }

    boolean isHeld() {
        return lifecycle.isHeldByTerminationHook();
    }

    @Override
    public boolean isStopping() {
        return stoppedAt.isPresent();
    }

    @Override
    public boolean isUnderNotice() {
        return isUnderNotice;
    }

    @Override
    public boolean isForHook() {
        return isUnderNotice && hasTerminationHook();
    }
}
