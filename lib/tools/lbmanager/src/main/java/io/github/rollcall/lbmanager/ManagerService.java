package io.github.rollcall.lbmanager;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.cordon.CordonWatch;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.keys.SimilarPathWarner;
import io.github.rollcall.lbmanager.keys.VanishedKeys;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerReconciler;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot;
import io.github.rollcall.lbmanager.reconcile.ManagedRecord;
import io.github.rollcall.lbmanager.reconcile.Planner;
import io.github.rollcall.lbmanager.reconcile.ReconcileLoop;
import io.github.rollcall.lbmanager.replica.Activation;
import io.github.rollcall.lbmanager.replica.EtcdRestoreGuard;
import io.github.rollcall.lbmanager.replica.HeapTrimmer;
import io.github.rollcall.lbmanager.replica.KeysLostInReset;
import io.github.rollcall.lbmanager.replica.Leadership;
import io.github.rollcall.lbmanager.replica.ManagerStateStore;
import io.github.rollcall.lbmanager.replica.StepDownPolicy;
import io.github.rollcall.lbmanager.status.HealthOnDemand;
import io.github.rollcall.lbmanager.status.ManagerMetrics;
import io.github.rollcall.lbmanager.status.ManagerStatus;
import io.github.rollcall.lbmanager.v2.V2Hint;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Monitored;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Threads;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Assembles lbmanager's parts and runs them, either as a daemon or once. An instance serves one run. */
@NullMarked
public final class ManagerService implements Monitored {
    /** At a stop, changes in flight get this long to finish. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    /** Added to two resync intervals, this allows for one request that times out. */
    private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(5);

    private static final String ETCD_UNREACHABLE = "etcd has not responded for two resync intervals";

    private enum Phase {
        STARTING,
        READY,
        /** {@code --once} reads etcd only at the start. */
        RUNNING_ONCE
    }

    private final InstantSource clock = InstantSource.system();
    private final Log log = Log.of("lbmanager");
    private final ManagerOptions.Keys keys;
    private final Duration resync;
    private final Shutdown shutdown;
    private final Threads threads;
    private final KeyIndex desired;
    private final VanishedKeys vanished;
    private final PrefixWatcher watcher;
    private final SimilarPathWarner similarPaths;
    private final Leadership leadership;
    private final ManagerStateStore store;
    private final EtcdRestoreGuard restoreGuard;
    private final ReconcileLoop loop;
    private final Activation activation;
    private final StepDownPolicy stepDown;
    private final KeysLostInReset lostKeys;
    private final ManagerStatus status;
    private final ManagerMetrics metrics;

    private final CompletableFuture<Void> keysLoaded = new CompletableFuture<>();
    private final CompletableFuture<Void> firstActive = new CompletableFuture<>();
    private final CompletableFuture<Void> lastRevisionSaved = new CompletableFuture<>();
    private volatile Phase phase = Phase.STARTING;

    /**
     * Creates the service. It makes no request yet.
     *
     * @param etcd a connection to the cluster that holds the keys. The caller closes it.
     */
    public ManagerService(
            ManagerOptions.Running how,
            ManagerOptions.Keys keys,
            ManagerOptions.LoadBalancers balancers,
            EtcdConnection etcd,
            Shutdown shutdown) {
        String configPath = keys.path();
        Planner planner = how.planner();
        this.keys = keys;
        this.shutdown = shutdown;
        resync = how.timing.resync;
        threads = new Threads(shutdown::fail);
        desired = new KeyIndex(configPath);
        vanished = new VanishedKeys(desired, threads::nanoTime);
        similarPaths = new SimilarPathWarner(etcd, configPath);
        watcher = new PrefixWatcher(etcd, configPath + "/", resync, this::keysChanged, this::etcdReset);
        leadership = how.ha()
                ? new Leadership.Elected(etcd, ManagerStateStore.key(configPath, "leader"), how.timing.ttl)
                : new Leadership.Standalone();
        store = new ManagerStateStore(etcd, configPath, leadership::fence);
        restoreGuard = new EtcdRestoreGuard(
                store, watcher::state, how.stateFolder(), planner.rules().acceptReset());

        AwsClients aws = balancers.clients();
        LoadBalancerApis apis = new LoadBalancerApis(aws, balancers.rate, leadership::require, how.dnsTtl());
        ChangeHistory history = new ChangeHistory();
        CordonWatch cordons = new CordonWatch(aws, desired, apis::of, threads);
        LoadBalancerReconciler reconciler = new LoadBalancerReconciler(
                desired,
                cordons,
                vanished::awaitedIn,
                planner,
                this::holdReason,
                store,
                apis::of,
                history,
                threads::nanoTime);
        loop = new ReconcileLoop(desired, reconciler, apis::of, history, balancers.concurrency, threads, clock);
        cordons.follow(loop);
        activation =
                new Activation(loop, watcher::catchUp, this::loadRecords, () -> firstActive.complete(null), threads);
        stepDown = new StepDownPolicy(resync);
        lostKeys = new KeysLostInReset(desired);
        status = new ManagerStatus(
                loop, desired, new HealthOnDemand(apis::of, resync, threads, clock), history, lostKeys);
        metrics = new ManagerMetrics(loop, desired, watcher, aws);
    }

    /**
     * Runs until a stop is requested. If a background thread fails, this method throws that thread's exception or error.
     *
     * @return the exit code 0
     */
    public int run(Monitoring monitoring) {
        monitoring.start(this);
        // A standby replica is ready once it could take over.
        var unused = (leadership.isContested() ? keysLoaded : firstActive)
                .thenRun(() -> threads.watched(() -> becomeReady(monitoring)));
        unused = keysLoaded.thenRun(() -> threads.start("v2-hint", this::warnAboutV2Keys));
        unused = keysLoaded.thenRun(() -> threads.start("similar-paths", this::watchSimilarPaths));
        leadership.start(activation, threads);
        Thread watching = threads.start("etcd", watcher::run);
        threads.start("revision", this::saveRevisions);
        threads.watched(() -> {
            HeapTrimmer heap = HeapTrimmer.ofThisProcess();
            while (shutdown.sleepUnlessStopped(resync)) {
                heap.trimIfGrown();
                resync();
            }
        });
        monitoring.awaitStop(shutdown, log);
        CompletableFuture<Boolean> hasFinished = loop.stop().thenApply(idle -> true);
        watching.interrupt();
        if (!hasFinished
                .completeOnTimeout(false, STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join()) {
            log.warn("timed out waiting for AWS; changes in flight may still be applied");
        }
        leadership.resign();
        lastRevisionSaved.join();
        monitoring.close();
        shutdown.throwFailure();
        return ExitCode.OK;
    }

    /**
     * Reconciles every load balancer once.
     *
     * @return the highest exit code of all problems, or 0
     */
    public int runOnce() {
        phase = Phase.RUNNING_ONCE;
        watcher.readOnce();
        warnAboutV2Keys();
        loop.resume(loadRecords());
        // The search makes several requests to etcd, which now overlap with those to AWS.
        similarPaths.search();
        CompletableFuture<Void> settled = loop.whenSettled();
        shutdown.onRequest(() -> settled.complete(null));
        settled.join();
        // A load balancer that was released because it no longer exists is not a problem.
        loop.forgetReleased();
        loop.pause();
        restoreGuard.noteRevision();
        shutdown.throwFailure();
        return exitCode();
    }

    private int exitCode() {
        int worst = desired.malformedCount() == 0 ? ExitCode.OK : ExitCode.DATA;
        for (LoadBalancerSnapshot state : loop.snapshots()) {
            worst = Math.max(worst, state.problem().map(RollcallException::exit).orElse(ExitCode.OK));
            worst = Math.max(worst, state.plan().heldBack().isEmpty() ? ExitCode.OK : ExitCode.TEMPORARY);
        }
        for (RollcallException problem : loop.readProblems().values()) {
            worst = Math.max(worst, problem.exit());
        }
        return worst;
    }

    private void becomeReady(Monitoring monitoring) {
        if (!shutdown.isRequested()) {
            phase = Phase.READY;
            log.info("ready", "leads", leadership.isContested() ? loop.isActive() : null);
            monitoring.ready("managing " + loop.snapshots().size() + " load balancers");
        }
    }

    private void keysChanged(Map<String, Long> revisions) {
        if (keysLoaded.isDone()) {
            loop.keysChanged(vanished.apply(revisions, watcher.gap()));
            lostKeys.keysChanged();
            return;
        }
        // This comes before the keys take effect, because it decides whether members may be removed.
        restoreGuard.compareNotedRevision();
        Set<LoadBalancerId> balancers = desired.apply(revisions);
        loop.keysChanged(balancers);
        log.info("initial keys loaded", "keys", revisions.size(), "load-balancers", balancers.size());
        keysLoaded.complete(null);
    }

    private void warnAboutV2Keys() {
        if (desired.isEmpty()) {
            V2Hint.find(keys.etcdOptions(), keys.path()).ifPresent(hint -> {
                log.warn(hint);
                status.showWhileThereAreNoKeys(hint);
            });
        }
    }

    /** A mistyped path is most likely while there are no keys, so the search is repeated less often afterwards. */
    private void watchSimilarPaths() {
        do {
            similarPaths.search();
        } while (shutdown.sleepUnlessStopped(desired.isEmpty() ? resync : resync.multipliedBy(10)));
    }

    private void etcdReset(String reason) {
        lostKeys.etcdReset(loop.snapshots());
        activation.etcdReset();
        restoreGuard.restored(reason);
    }

    private Map<LoadBalancerId, ManagedRecord> loadRecords() {
        restoreGuard.verifyClusterIdentity();
        return store.managed();
    }

    /** Saves etcd's revision at each resync interval and at the stop. It waits for the disk, so it has its own thread. */
    private void saveRevisions() {
        try {
            while (shutdown.sleepUnlessStopped(resync)) {
                restoreGuard.noteRevision();
            }
            restoreGuard.noteRevision();
        } finally {
            lastRevisionSaved.complete(null);
        }
    }

    private void resync() {
        if (leadership.isContested()
                && loop.isActive()
                && stepDown.isDue(
                        loop.activeSince(), loop.lastRead(), loop.readProblems().values(), clock.instant())) {
            log.warn("this replica cannot read AWS; stepping down so that another can lead");
            leadership.stepDown();
        }
        loop.resync();
    }

    private boolean isEtcdUnreachable() {
        return phase != Phase.RUNNING_ONCE
                && watcher.lastContact()
                        .plus(resync.multipliedBy(2))
                        .plus(ETCD_TIMEOUT)
                        .isBefore(clock.instant());
    }

    /** Returns the reason why removals are suspended in all load balancers, or null. */
    private @Nullable String holdReason() {
        String restored = restoreGuard.reason();
        // While etcd is unreachable, another replica may have registered members for newer keys.
        return restored == null && isEtcdUnreachable() ? ETCD_UNREACHABLE : restored;
    }

    @Override
    public @Nullable String notReadyBecause() {
        if (shutdown.isRequested()) {
            return "stopping";
        }
        if (phase != Phase.READY) {
            return "the keys have not been read yet";
        }
        return isEtcdUnreachable() ? ETCD_UNREACHABLE : null;
    }

    @Override
    public Status status() {
        return status.read(leadership, restoreGuard.reason(), watcher.problem());
    }

    @Override
    public List<Status.Fact> summary(Status shown) {
        return status.summary(shown, leadership);
    }

    @Override
    public void addTo(Metrics registry) {
        metrics.addTo(registry);
    }
}
