package io.github.rollcall.lbmanager.announce;

import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.internal.LeavePolicy;
import io.github.rollcall.lifecycle.internal.Participant;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.lifecycle.internal.Route;
import io.github.rollcall.lifecycle.internal.ServiceSequence;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.KeyHandover;
import io.github.rollcall.membership.internal.KeyObserver;
import io.github.rollcall.membership.internal.KeyRoute;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Threads;
import io.github.rollcall.tool.internal.KeyStatus;
import io.github.rollcall.tool.internal.Timeline;
import io.github.rollcall.tool.internal.Wakeup;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code announce}. It joins with one key, and {@link ServiceSequence} decides when and how it leaves.
 *
 * <p>{@code announce} notices a deleted key within a third of {@code --ttl}, or within {@code --resync} if that is shorter.
 * While it waits for health or for a drain, it slows down to about four requests per minute, or one while AWS throttles. A
 * member that cannot receive traffic, such as a target in a group without a listener, ends {@code --wait} with a warning. If
 * IAM denies reading the health, the deregistration delay counts from the observed start of the drain, or else from the denial.
 */
@NullMarked
public final class AnnounceDaemon implements Participant, KeyRoute.Keys {
    private final AnnouncedKey key;
    private final Optional<KeyHandover> handover;
    private final Set<MemberKey> member;
    private final KeyObserver observer;
    private final AnnounceWaits waits;
    private final Lifecycle lifecycle;
    private final Shutdown shutdown;
    private final Monitoring monitoring;
    private final Wakeup wakeup;
    private final Log log;
    private volatile boolean wasPublished;

    /** This is the last period of presence in which the daemon became ready. */
    private volatile Optional<Period> readyFor = Optional.empty();

    /** The value is empty until the key is closed, and then tells whether etcd confirmed that. */
    private volatile Optional<Boolean> closing = Optional.empty();

    /** Creates the daemon without making a request. */
    public AnnounceDaemon(
            AnnouncedKey key,
            Optional<KeyHandover> handover,
            KeyObserver observer,
            AnnounceWaits waits,
            Lifecycle lifecycle,
            Shutdown shutdown,
            Monitoring monitoring,
            Timeline timeline) {
        this.key = key;
        this.handover = handover;
        this.member = Set.of(MemberKey.parse(key.text()));
        this.observer = observer;
        this.waits = waits;
        this.lifecycle = lifecycle;
        this.shutdown = shutdown;
        this.monitoring = monitoring;
        this.wakeup = new Wakeup(timeline);
        log = Log.of(key.text());
    }

    /** Runs until a stop is requested and the member has left, and returns the exit code. */
    public int run() {
        key.onConfirmed(() -> {
            if (key.isInEtcd()) {
                wasPublished = true;
            }
            wakeup.wake();
        });
        waits.linger().onChange(this::reportIfReady);
        LeavePolicy policy = LeavePolicy.ofKeys(waits.drainTimeout(), Duration.ZERO);
        ServiceSequence sequence = new ServiceSequence(lifecycle, policy, shutdown, wakeup, log);
        sequence.watchNotices(this, () -> {});
        return sequence.runDaemon(this, monitoring);
    }

    @Override
    public void rejoin(Period period, Consumer<Boolean> isInService) {
        key.announce();
        Threads threads = new Threads(shutdown::fail);
        period.timeline().start("join", () -> threads.watched(() -> join(period, isInService)));
    }

    private void join(Period period, Consumer<Boolean> isInService) {
        if (!period.await(key::isInEtcd, Timeline.FOREVER) || period.isOver()) {
            return;
        }
        wasPublished = true;
        log.info("announced", "ttl", waits.ttl());
        if (waits.readiness() == AnnounceWaits.ReadyWhen.IN_SERVICE && !observer.awaitSettled(member, period)) {
            return;
        }
        readyFor = Optional.of(period);
        log.info("ready");
        reportIfReady();
        if (waits.launchHook() == AnnounceWaits.LaunchHook.WAITING && observer.awaitInService(member, period)) {
            isInService.accept(true);
        }
        if (lifecycle.hasTerminationHook()) {
            observer.findBalancers(() -> member, period);
        }
    }

    /** The lock keeps this status from replacing that of a notice, under which the unit must not hand the key over. */
    private synchronized void reportIfReady() {
        if (isReady()) {
            monitoring.ready(KeyStatus.of("announced " + key.text(), waits.ttl(), linger()));
        }
    }

    private synchronized void report(Presence.Absent notice) {
        monitoring.ready(notice.describe());
    }

    private boolean isReady() {
        return readyFor.filter(period -> !period.isOver()).isPresent();
    }

    @Override
    public Duration linger() {
        return waits.linger().of(member.iterator().next().balancer());
    }

    @Override
    public void noticed(Presence.Absent notice) {
        if (!wasPublished && handover.isPresent()) {
            wasPublished = true;
            handover.get().withdraw(Set.of(key.etcdKey()));
        }
        // A unit of Type=notify must finish starting, for example in a warm pool.
        report(notice);
        if (wasPublished) {
            lifecycle.warnIfLate(linger(), "see docs/lifecycle.md#choosing-the-timeouts");
        } else {
            log.info("not announcing", "reason", notice.reason());
        }
    }

    @Override
    public void routes(Consumer<Route> found) {
        found.accept(new KeyRoute(this, () -> observer, waits.ttl(), lifecycle.hasTerminationHook(), log));
    }

    @Override
    public void withdraw(Period period) {
        key.withdrawUnless(period::isOver);
    }

    @Override
    public boolean isWithdrawn() {
        return key.isWithdrawn();
    }

    @Override
    public void confirmed() {
        if (wasPublished && lifecycle.presence() instanceof Presence.Absent notice) {
            log.info("withdrawn", "reason", notice.reason());
        }
    }

    @Override
    public boolean close() {
        if (closing.isEmpty()) {
            boolean wasWithdrawn = key.isWithdrawn() && key.givenUpBecause().isEmpty();
            closing = Optional.of(key.close());
            if (!closing.get()) {
                log.error(
                        "could not delete the key (etcd unreachable); it expires with its lease", "after", waits.ttl());
            } else if (!wasWithdrawn) {
                log.info("withdrawn", "reason", shutdown.await());
            }
        }
        return closing.get();
    }

    @Override
    public boolean werePublished() {
        return wasPublished;
    }

    @Override
    public Optional<Set<MemberKey>> members() {
        return Optional.of(member);
    }

    @Override
    public int stop(int departureCode) {
        return close() ? departureCode : Math.max(departureCode, ExitCode.TEMPORARY);
    }

    /** Returns true if the member should be announced and is not. A superseded, absent or stopping member should not be. */
    public boolean isKeyMissing() {
        return key.isMissing() && !shutdown.isRequested();
    }

    /** Returns the line for {@code /readyz}, or null if the member is announced. */
    public @Nullable String notReadyBecause() {
        Optional<String> givenUp = key.givenUpBecause();
        if (givenUp.isPresent()) {
            return givenUp.get();
        }
        if (shutdown.isRequested()) {
            return "stopping";
        }
        String absence = lifecycle.notReadyBecause();
        if (absence != null) {
            return absence;
        }
        return isReady() ? key.notInSyncBecause() : "not in service yet";
    }
}
