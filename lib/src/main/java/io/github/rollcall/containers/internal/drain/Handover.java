package io.github.rollcall.containers.internal.drain;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Progress;
import io.github.rollcall.membership.ConfigPath;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.observe.AwsMemberSource;
import io.github.rollcall.membership.internal.observe.DnsChangeLog;
import io.github.rollcall.membership.internal.observe.Goal;
import io.github.rollcall.membership.internal.observe.MemberWait;
import io.github.rollcall.membership.internal.observe.MemberWait.Outcome;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Waits while traffic moves to this host or away from it, and reports the progress to the lifecycle hooks. The keys follow a notice
 * on another thread, so a slow request to AWS cannot delay their deletion. One thread runs the waits, and any thread may report
 * changes.
 */
@NullMarked
public final class Handover {
    private static final Log LOG = Log.of("etcd-presence");
    private static final Duration FOREVER = Duration.ofDays(36_500);

    private final Draining settings;
    private final Lifecycle lifecycle;
    private final Supplier<MemberWait> members;
    private final BooleanSupplier isInSync;
    private final Shutdown shutdown;
    private final Semaphore changes = new Semaphore(0);

    /** The value is empty until Docker has listed its containers. */
    private volatile Optional<Listing> listing = Optional.empty();

    /** Whether a container has been published since the last linger. */
    private volatile boolean mayHaveTraffic;

    /** Whether the drain and the linger for the current notice are over. */
    private boolean isOut;

    /**
     * Creates the waits. It makes no request yet.
     *
     * @param isInSync tells whether etcd has confirmed the last listing
     */
    public Handover(
            Draining settings,
            EtcdConnection etcd,
            Optional<ConfigPath> path,
            BooleanSupplier isInSync,
            Shutdown shutdown) {
        this.settings = settings;
        this.lifecycle = settings.lifecycle();
        this.members = () -> Observers.create(settings, etcd, path);
        this.isInSync = isInSync;
        this.shutdown = shutdown;
        shutdown.onRequest(this::wake);
    }

    /** Holds the references to the AWS SDK, so that {@code --linger} alone does not load it. */
    private static final class Observers {
        static MemberWait create(Draining settings, EtcdConnection etcd, Optional<ConfigPath> path) {
            return new MemberWait(
                    new AwsMemberSource(settings.aws().orElseThrow()),
                    DnsChangeLog.in(etcd, path.orElseThrow().toString()),
                    System::nanoTime);
        }
    }

    /** Records what the publisher has just been given. */
    public void published(Listing next) {
        if (next.isAnyPublished()) {
            mayHaveTraffic = true;
        }
        listing = Optional.of(next);
        wake();
    }

    /** Reports that the presence has changed, or that etcd has confirmed a change. */
    public void wake() {
        changes.release();
    }

    /** Follows the notices until a stop is requested. A stop does not shorten a drain that a notice has started. */
    public void followNotices() {
        while (!shutdown.isRequested()) {
            lifecycle.report(Progress.IN_TRANSITION);
            isOut = false;
            if (isAbsent()) {
                leave();
                if (isOut) {
                    await(() -> shutdown.isRequested() || !isAbsent(), FOREVER);
                }
            } else {
                if (settings.hasLaunchHook()) {
                    join();
                }
                await(this::mustLeave, FOREVER);
            }
        }
    }

    /** Lingers after the keys were deleted for a stop. If a notice has arrived meanwhile, it also completes the drain. */
    public void finishStop() {
        lifecycle.report(isOut ? Progress.OUT : Progress.IN_TRANSITION);
        linger(() -> false);
        // Without a notice nothing is reported, because no drain was observed.
        if (!isOut && isAbsent() && lifecycle.hasTerminationHook() && awaitDrain(() -> !isAbsent())) {
            lifecycle.report(Progress.OUT);
        }
    }

    private void join() {
        while (!mustLeave()) {
            await(() -> mustLeave() || serving().isPresent(), FOREVER);
            Optional<Set<MemberKey>> keys = serving();
            BooleanSupplier isOutdated = () -> mustLeave() || !serving().equals(keys);
            if (keys.isPresent()
                    && (keys.get().isEmpty() || isInService(keys.get(), isOutdated))
                    && !isOutdated.getAsBoolean()) {
                LOG.info("in service", "members", keys.get().size());
                lifecycle.report(Progress.IN_SERVICE);
                return;
            }
        }
    }

    private Optional<Set<MemberKey>> serving() {
        return listing.flatMap(Listing::serving).filter(keys -> isInSync.getAsBoolean());
    }

    private boolean isInService(Set<MemberKey> keys, BooleanSupplier isCancelled) {
        return !(observe(Goal.IN_SERVICE, keys, FOREVER, isCancelled) instanceof Outcome.Cancelled);
    }

    private void leave() {
        BooleanSupplier hasReturned = () -> !isAbsent();
        if (mayHaveTraffic) {
            lifecycle.warnIfLate(settings.linger(), "reduce --linger");
        }
        // After a stop, Docker's containers are not listed any more.
        BooleanSupplier staysUnknown = () -> shutdown.isRequested() && listing.isEmpty();
        if (!await(() -> isWithdrawn() || hasReturned.getAsBoolean() || staysUnknown.getAsBoolean(), settings.ttl())) {
            LOG.warn(
                    "could not confirm that the keys are deleted; they expire with their leases",
                    "after",
                    settings.ttl());
        }
        if (lifecycle.hasTerminationHook()) {
            // An earlier process may have announced the containers, so this one drains and lingers in any case.
            mayHaveTraffic = true;
            if (!awaitDrain(hasReturned)) {
                return;
            }
        }
        if (linger(hasReturned) && isAbsent()) {
            isOut = true;
            lifecycle.report(Progress.OUT);
        }
    }

    private boolean isWithdrawn() {
        return listing.filter(last -> !last.isAnyPublished()).isPresent() && isInSync.getAsBoolean();
    }

    /** Returns false if the wait was cancelled. */
    private boolean awaitDrain(BooleanSupplier isCancelled) {
        boolean hasEnded = await(
                () -> listing.isPresent() || shutdown.isRequested() || isCancelled.getAsBoolean(), settings.timeout());
        if (listing.isEmpty()) {
            LOG.warn("could not confirm the drain, because Docker has not listed its containers");
            return !hasEnded;
        }
        Set<MemberKey> keys = listing.orElseThrow().all();
        if (keys.isEmpty()) {
            return true;
        }
        Outcome outcome = observe(Goal.DRAINED, keys, settings.timeout(), isCancelled);
        if (outcome instanceof Outcome.Observed) {
            LOG.info("drained", "members", keys.size());
        } else if (outcome instanceof Outcome.Presumed presumed) {
            LOG.warn("could not confirm the drain; continuing", "reason", presumed.reason());
        } else if (outcome instanceof Outcome.TimedOut late) {
            LOG.warn(
                    "the containers are not drained after --drain-timeout; continuing",
                    "after",
                    settings.timeout(),
                    "reason",
                    late.reason());
        }
        return !(outcome instanceof Outcome.Cancelled);
    }

    private Outcome observe(Goal goal, Set<MemberKey> keys, Duration timeout, BooleanSupplier isCancelled) {
        return members.get().until(goal, keys, timeout, delay -> !await(isCancelled, delay));
    }

    /** Returns false if the wait was cancelled. */
    private boolean linger(BooleanSupplier isCancelled) {
        if (mayHaveTraffic && !settings.linger().isZero() && !isCancelled.getAsBoolean()) {
            LOG.info("lingering", "for", settings.linger());
            mayHaveTraffic = false;
            if (await(isCancelled, settings.linger())) {
                mayHaveTraffic = true;
                return false;
            }
        }
        return true;
    }

    private boolean isAbsent() {
        return lifecycle.presence() instanceof Presence.Absent;
    }

    private boolean mustLeave() {
        return shutdown.isRequested() || isAbsent();
    }

    /** Waits for a condition that changes only with {@link #wake}. Returns false if the timeout passes first. */
    private boolean await(BooleanSupplier condition, Duration timeout) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            Duration remaining = timeout.minusNanos(System.nanoTime() - start);
            try {
                if (remaining.isNegative()
                        || !changes.tryAcquire(TimeUnit.NANOSECONDS.convert(remaining), TimeUnit.NANOSECONDS)) {
                    return condition.getAsBoolean();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for the load balancers", e);
            }
            changes.drainPermits();
        }
        return true;
    }
}
