package io.github.rollcall.containers.publish;

import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.internal.LeavePolicy;
import io.github.rollcall.lifecycle.internal.Participant;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.lifecycle.internal.Route;
import io.github.rollcall.lifecycle.internal.ServiceSequence;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.KeyObserver;
import io.github.rollcall.membership.internal.KeyRoute;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Threads;
import io.github.rollcall.tool.internal.Timeline;
import io.github.rollcall.tool.internal.Wakeup;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Connects etcd-presence to {@link ServiceSequence}. The keys follow a notice through the publisher, and this class observes
 * the result. Thread-safe.
 */
@NullMarked
public final class HostTraffic implements Participant, KeyRoute.Keys {
    private static final Log LOG = Log.of("etcd-presence");

    private final Draining settings;
    private final Lifecycle lifecycle;
    private final Supplier<KeyObserver> newObserver;
    private final BooleanSupplier isInSync;
    private final BooleanSupplier closeKeys;
    private final Shutdown shutdown;
    private final Wakeup wakeup;
    private final ServiceSequence sequence;
    private Optional<KeyObserver> observer = Optional.empty();
    private volatile boolean wasPublished;

    /** The value is empty until Docker has listed its containers. */
    private volatile Optional<Listing> listing = Optional.empty();

    /** The value is empty until the keys are closed, and then tells whether etcd confirmed that. */
    private volatile Optional<Boolean> closing = Optional.empty();

    /**
     * Creates the object without making a request.
     *
     * @param newObserver is called at most once, and only if a hook is named and a member is announced
     * @param isInSync tells whether etcd has confirmed the last listing
     * @param closeKeys deletes all keys permanently, and tells whether etcd has confirmed that
     */
    public HostTraffic(
            Draining settings,
            Supplier<KeyObserver> newObserver,
            BooleanSupplier isInSync,
            BooleanSupplier closeKeys,
            Shutdown shutdown,
            Timeline timeline) {
        this.settings = settings;
        this.lifecycle = settings.lifecycle();
        this.newObserver = newObserver;
        this.isInSync = isInSync;
        this.closeKeys = closeKeys;
        this.shutdown = shutdown;
        this.wakeup = new Wakeup(timeline);
        this.sequence = new ServiceSequence(
                lifecycle, LeavePolicy.ofKeys(settings.timeout(), Duration.ZERO), shutdown, wakeup, LOG);
    }

    /** Starts to follow the notices, and runs {@code publish} whenever the presence changes. */
    public void watchNotices(Runnable publish) {
        sequence.watchNotices(this, publish);
    }

    /** Runs until a stop is requested and the containers have left, and returns the exit code. */
    public int run(Monitoring monitoring) {
        return sequence.runDaemon(this, monitoring);
    }

    /** Records what the publisher has just been given. */
    public void published(Listing next) {
        if (next.isAnyPublished()) {
            wasPublished = true;
        }
        listing = Optional.of(next);
        wake();
    }

    /** Records that the previous process has published containers, which may still get requests. */
    public void inherited() {
        wasPublished = true;
    }

    /** Reports that etcd has confirmed a change. */
    public void wake() {
        wakeup.wake();
    }

    private synchronized KeyObserver observer() {
        observer = observer.or(() -> Optional.of(newObserver.get()));
        return observer.get();
    }

    @Override
    public void rejoin(Period period, Consumer<Boolean> isInService) {
        if (settings.hasLaunchHook()) {
            start("join", () -> join(period, isInService));
        }
        if (lifecycle.hasTerminationHook()) {
            Supplier<Set<MemberKey>> keys = () -> members().orElse(Set.of());
            start("lookup", () -> {
                if (period.await(() -> !keys.get().isEmpty(), Timeline.FOREVER)) {
                    observer().findBalancers(keys, period);
                }
            });
        }
    }

    private void start(String name, Runnable task) {
        wakeup.timeline().start(name, () -> new Threads(shutdown::fail).watched(task));
    }

    private void join(Period period, Consumer<Boolean> isInService) {
        while (!period.isOver()) {
            period.await(() -> serving().isPresent(), Timeline.FOREVER);
            Optional<Set<MemberKey>> keys = serving();
            Period unchanged = period.orUntil(() -> !serving().equals(keys));
            if (keys.isPresent()
                    && !unchanged.isOver()
                    && (keys.get().isEmpty() || observer().awaitInService(keys.get(), unchanged))) {
                LOG.info("in service", "members", keys.get().size());
                isInService.accept(true);
                return;
            }
        }
    }

    private Optional<Set<MemberKey>> serving() {
        return listing.flatMap(Listing::serving).filter(keys -> isInSync.getAsBoolean());
    }

    @Override
    public void noticed(Presence.Absent notice) {
        if (wasPublished) {
            lifecycle.warnIfLate(linger(), "see docs/lifecycle.md#choosing-the-timeouts");
        }
    }

    @Override
    public void routes(Consumer<Route> found) {
        found.accept(new KeyRoute(this, this::observer, settings.ttl(), lifecycle.hasTerminationHook(), LOG));
    }

    @Override
    public boolean isWithdrawn() {
        return listing.filter(last -> !last.isAnyPublished()).isPresent() && isInSync.getAsBoolean();
    }

    @Override
    public boolean close() {
        closing = closing.or(() -> Optional.of(closeKeys.getAsBoolean()));
        return closing.get();
    }

    @Override
    public boolean werePublished() {
        return wasPublished;
    }

    @Override
    public Optional<Set<MemberKey>> members() {
        return listing.map(Listing::all);
    }

    @Override
    public Duration linger() {
        return settings.linger().of(listing.stream().flatMap(last -> last.targets(settings.linger())));
    }

    @Override
    public int stop(int departureCode) {
        return close() ? departureCode : Math.max(departureCode, ExitCode.TEMPORARY);
    }
}
