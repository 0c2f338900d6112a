package io.github.rollcall.lbmanager.internal.announce;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Progress;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.observe.Goal;
import io.github.rollcall.membership.internal.observe.MemberWait;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code announce}. It joins while the instance should be present, and leaves on a notice or a stop. The key follows a
 * notice immediately, on the thread that reports it, so a slow request to AWS cannot delay the withdrawal.
 */
@NullMarked
public final class Announcement {
    /** When the daemon reports that it is ready. */
    public enum Readiness {
        KEY_WRITTEN,
        IN_SERVICE
    }

    /** Whether a launch hook waits for the member to be in service. */
    public enum LaunchHook {
        NONE,
        WAITING
    }

    /** The options that decide what is waited for, and for how long. */
    public record Waits(
            Readiness readiness, LaunchHook launchHook, Duration ttl, Duration drainTimeout, Duration linger) {}

    private enum Phase {
        JOINING,
        READY,
        LEAVING,
        OUT
    }

    private static final Duration FOREVER = Duration.ofDays(36_500);

    private final AnnouncedKey key;
    private final MemberWait observer;
    private final Waits waits;
    private final Lifecycle lifecycle;
    private final Shutdown shutdown;
    private final Monitoring monitoring;
    private final Log log;
    private final Semaphore events = new Semaphore(0);

    private volatile Phase phase = Phase.JOINING;
    /** The key has been in etcd since the last linger, so the member may still get traffic. */
    private boolean mayHaveTraffic;

    public Announcement(
            AnnouncedKey key,
            MemberWait observer,
            Waits waits,
            Lifecycle lifecycle,
            Shutdown shutdown,
            Monitoring monitoring) {
        this.key = key;
        this.observer = observer;
        this.waits = waits;

        this.lifecycle = lifecycle;
        this.shutdown = shutdown;
        this.monitoring = monitoring;
        log = Log.of(key.text());
    }

    public int run() {
        key.onConfirmed(events::release);
        shutdown.onRequest(events::release);
        lifecycle.start(shutdown, presence -> {
            if (presence instanceof Presence.Absent) {
                key.withdraw();
            }
            events.release();
        });
        while (!shutdown.isRequested()) {
            if (lifecycle.presence() instanceof Presence.Absent absent) {
                leave(absent);
                await(() -> shutdown.isRequested() || !isAbsent(), FOREVER);
            } else {
                join();
                await(this::mustLeave, FOREVER);
            }
        }
        return stop();
    }

    private void join() {
        phase = Phase.JOINING;
        lifecycle.report(Progress.IN_TRANSITION);
        key.announce();
        await(() -> key.isInEtcd() || mustLeave(), FOREVER);
        mayHaveTraffic |= key.isInEtcd();
        if (mustLeave()) {
            return;
        }
        log.info("announced", "ttl", waits.ttl());
        if (waits.readiness() == Readiness.IN_SERVICE && !awaitHealth(Goal.IN_SERVICE_OR_UNUSED)) {
            return;
        }
        becomeReady();
        if (waits.launchHook() == LaunchHook.WAITING && awaitHealth(Goal.IN_SERVICE)) {
            lifecycle.report(Progress.IN_SERVICE);
        }
    }

    private void becomeReady() {
        if (phase != Phase.READY) {
            phase = Phase.READY;
            log.info("ready");
            monitoring.ready("announced " + key.text());
        }
    }

    /** Returns false if the wait was ended by a notice or a stop. */
    private boolean awaitHealth(Goal goal) {
        MemberWait.Outcome outcome = observe(goal, FOREVER, this::mustLeave);
        if (outcome instanceof MemberWait.Outcome.Presumed presumed) {
            log.warn("could not confirm that the member is in service; continuing", "reason", presumed.reason());
        }
        return !(outcome instanceof MemberWait.Outcome.Cancelled) && !mustLeave();
    }

    private MemberWait.Outcome observe(Goal goal, Duration timeout, BooleanSupplier isCancelled) {
        return observer.until(goal, List.of(MemberKey.parse(key.text())), timeout, delay -> !await(isCancelled, delay));
    }

    /** Leaves because of a notice. A stop does not shorten this, but the end of the notice does. */
    private void leave(Presence.Absent absent) {
        phase = Phase.LEAVING;
        lifecycle.report(Progress.IN_TRANSITION);
        key.withdraw();
        // A unit of Type=notify must finish starting, for example in a warm pool.
        monitoring.ready(absent.describe());
        if (mayHaveTraffic) {
            lifecycle.warnIfLate(waits.linger(), "reduce --linger");
            if (await(key::isWithdrawn, waits.ttl())) {
                log.info("withdrawn", "reason", absent.reason());
            }
        } else {
            log.info("not announcing", "reason", absent.reason());
        }
        finishLeaving();
    }

    /** Waits for the drain if a termination hook depends on it, and lingers. The end of the notice cancels both. */
    private void finishLeaving() {
        BooleanSupplier hasReturned = () -> !isAbsent();
        if (lifecycle.hasTerminationHook()) {
            // An earlier process may have announced the member, so this one drains and lingers in any case.
            mayHaveTraffic = true;
            if (!awaitDrain(hasReturned)) {
                return;
            }
        }
        linger(hasReturned);
        if (isAbsent()) {
            phase = Phase.OUT;
            lifecycle.report(Progress.OUT);
        }
    }

    /** Returns false if the wait was cancelled. */
    private boolean awaitDrain(BooleanSupplier isCancelled) {
        MemberWait.Outcome outcome = observe(Goal.DRAINED, waits.drainTimeout(), isCancelled);
        if (outcome instanceof MemberWait.Outcome.Observed) {
            log.info("drained");
        } else if (outcome instanceof MemberWait.Outcome.Presumed presumed) {
            log.warn("could not confirm the drain; continuing", "reason", presumed.reason());
        } else if (outcome instanceof MemberWait.Outcome.TimedOut late) {
            log.warn(
                    "the member is not drained after --drain-timeout; continuing",
                    "after",
                    waits.drainTimeout(),
                    "reason",
                    late.reason());
        }
        return !(outcome instanceof MemberWait.Outcome.Cancelled);
    }

    private int stop() {
        String reason = monitoring.awaitStop(shutdown, log);
        boolean isWithdrawn = key.close();
        if (!isWithdrawn) {
            log.error("could not delete the key (etcd unreachable); it expires with its lease", "after", waits.ttl());
        } else if (phase != Phase.OUT) {
            log.info("withdrawn", "reason", reason);
        }
        linger(() -> false);
        if (!lifecycle.hasTerminationHook()) {
            lifecycle.report(Progress.OUT);
        } else if (phase != Phase.OUT && isAbsent() && awaitDrain(() -> !isAbsent())) {
            // The notice arrived during the stop. Without a notice nothing is reported, because no drain was observed.
            lifecycle.report(Progress.OUT);
        }
        shutdown.throwFailure();
        return isWithdrawn ? ExitCode.OK : ExitCode.TEMPORARY;
    }

    private void linger(BooleanSupplier isCancelled) {
        if (mayHaveTraffic && !waits.linger().isZero() && !isCancelled.getAsBoolean()) {
            log.info("lingering", "for", waits.linger());
            mayHaveTraffic = await(isCancelled, waits.linger());
        }
    }

    @Nullable
    public String notReadyBecause() {
        if (key.wasDeletedByOthers()) {
            return AnnouncedKey.DELETED;
        }
        if (shutdown.isRequested()) {
            return "stopping";
        }
        String absence = lifecycle.notReadyBecause();
        if (absence != null) {
            return absence;
        }
        return phase == Phase.READY ? key.notInSyncBecause() : "not in service yet";
    }

    private boolean isAbsent() {
        return lifecycle.presence() instanceof Presence.Absent;
    }

    /** A short notice may have withdrawn the key and ended already. The member then has to join again. */
    private boolean mustLeave() {
        return shutdown.isRequested() || isAbsent() || key.isSuspended();
    }

    /** Waits for a condition that can change only with an event. Returns false if the timeout passes first. */
    private boolean await(BooleanSupplier condition, Duration timeout) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            Duration remaining = timeout.minusNanos(System.nanoTime() - start);
            if (remaining.isNegative() || !Uninterruptibles.tryAcquireUninterruptibly(events, remaining)) {
                return condition.getAsBoolean();
            }
        }
        return true;
    }
}
