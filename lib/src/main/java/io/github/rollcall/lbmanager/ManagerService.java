package io.github.rollcall.lbmanager;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.LeaderElection;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Monitored;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.ReconcileQueue;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Threads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * lbmanager as a daemon: watches the keys, and has a {@link ReconcileLoop} act, with {@code --ha} while it leads.
 * Only the thread of {@link #run} makes it act. For one run.
 */
public final class ManagerService implements Monitored {
    private static final Duration LAST_WORDS = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration LOOK = Duration.ofMillis(50);
    private static final String SILENT = "etcd has been silent for too long";

    private final Log log = Log.of("lbmanager");
    private final Duration resync;
    private final Shutdown shutdown;
    private final Threads threads;
    private final DesiredState desired;
    private final PrefixWatcher watcher;
    private final ManagerStateStore store;
    private final EtcdRestoreGuard restoreGuard;
    private final ReconcileLoop loop;
    private final ChangeHistory history = new ChangeHistory();
    private final ManagerStatus shown;
    /** Null where there is one copy only. */
    private final LeaderElection election;

    private final OutageLog activationOutage = new OutageLog(log);
    /** The election by which this copy acts, as etcd's revision. */
    private long term;
    /** When it last began to act. */
    private Instant activeSince;
    /** How long this copy leads without reading AWS. */
    private Duration patience;

    private volatile boolean keysLoaded;
    private volatile boolean ready;
    private volatile boolean once;

    /** Asks nothing yet. @param etcd a connection of these keys, closed by the caller */
    public ManagerService(
            ManagerOptions.Running how,
            ManagerOptions.Keys keys,
            ManagerOptions.LoadBalancers balancers,
            EtcdConnection etcd,
            Shutdown shutdown) {
        String configPath = keys.path();
        resync = how.timing.resync;
        patience = resync.multipliedBy(3);
        ChangeRules rules = how.rules();
        this.shutdown = shutdown;
        threads = new Threads(shutdown::fail);
        AwsClients aws = balancers.clients();
        desired = new DesiredState(configPath);
        watcher = new PrefixWatcher(etcd, configPath + "/", resync, this::keysChanged, this::etcdReset);
        String leader = ManagerStateStore.key(configPath, "leader");
        election = how.ha() ? new LeaderElection(etcd, leader, who(), how.timing.ttl) : null;
        store = new ManagerStateStore(etcd, configPath, election == null ? UnaryOperator.identity() : election::fence);
        restoreGuard = new EtcdRestoreGuard(store, watcher::state, how.stateFolder(), rules.acceptReset());
        Runnable requireLeader = election == null ? () -> {} : election::requireLeader;
        Function<LoadBalancerId, LoadBalancerApi> apis = new LoadBalancerApis(aws, balancers.rate, requireLeader)::of;
        LoadBalancerReconciler reconciler =
                new LoadBalancerReconciler(rules, store, this::removalsWaitBecause, apis, history, threads);
        loop = new ReconcileLoop(desired, reconciler, balancers.concurrency);
        ReconcileQueue<LoadBalancerState> health =
                new ReconcileQueue<>(4, state -> "", state -> readHealth(state, apis), threads);
        shown = new ManagerStatus(loop, desired, watcher, aws, health, resync, history);
    }

    /** Runs until the end is asked for. @return 0 @throws RuntimeException or an Error that a part of it has ended by */
    public int run(Monitoring monitoring) {
        monitoring.start(this);
        if (election != null) {
            threads.start("election", election::run);
        }
        Thread watching = threads.start("etcd", watcher::run);
        threads.watched(() -> manage(monitoring));
        monitoring.awaitStop(shutdown, log);
        loop.active = false;
        watching.interrupt();
        restoreGuard.noteRevision();
        long deadline = shutdown.nanoTime() + LAST_WORDS.toNanos();
        while (!loop.queue.isIdle() && shutdown.nanoTime() - deadline < 0) {
            shutdown.sleep(POLL);
        }
        if (election != null) {
            election.resign();
        }
        if (!loop.queue.isIdle()) {
            log.warn("timed out waiting for AWS; changes in flight may still be applied");
        }
        monitoring.close();
        shutdown.throwFailure();
        return ExitCode.OK;
    }

    /** Until the end is asked for. */
    private void manage(Monitoring monitoring) {
        long resynced = shutdown.nanoTime();
        while (shutdown.sleepUnlessStopped(followElection())) {
            if (shutdown.nanoTime() - resynced >= resync.toNanos()) {
                resynced = shutdown.nanoTime();
                resync();
            }
            if (!ready && keysLoaded && (loop.active || election != null)) {
                ready = true;
                log.info("ready", "leads", election == null ? null : loop.active);
                monitoring.ready("manages " + loop.states().size() + " load balancers");
            }
        }
    }

    /** Does what is to be done now. @return the exit code: of what was worst */
    public int runOnce() {
        once = true;
        watcher.readOnce();
        becomeActive();
        while (!loop.isSettled() && shutdown.sleepUnlessStopped(POLL)) {
            // Until then there is nothing to do here.
        }
        // What was let go because it does not exist any more is no problem.
        loop.forgetOld();
        loop.active = false;
        restoreGuard.noteRevision();
        shutdown.throwFailure();
        return worst();
    }

    private int worst() {
        int worst = desired.malformedCount() == 0 ? ExitCode.OK : ExitCode.DATA;
        for (LoadBalancerState state : loop.states()) {
            RollcallException problem = state.problem();
            worst = Math.max(worst, problem == null ? ExitCode.OK : problem.exit());
            worst = Math.max(worst, state.plan.heldBack().isEmpty() ? ExitCode.OK : ExitCode.TEMPORARY);
        }
        for (RollcallException problem : loop.problems()) {
            worst = Math.max(worst, problem.exit());
        }
        return worst;
    }

    /** What the watch reports, on its thread. */
    private void keysChanged(Map<String, Long> revisions) {
        if (keysLoaded) {
            loop.wake(desired.apply(revisions));
            return;
        }
        // Before they count: it decides whether members may be removed.
        restoreGuard.compareNotedRevision();
        Set<LoadBalancerId> touched = desired.apply(revisions);
        loop.include(touched);
        keysLoaded = true;
        log.info("initial keys loaded", "keys", revisions.size(), "load-balancers", touched.size());
    }

    /** What the watch reports of etcd itself, on its thread. */
    private synchronized void etcdReset(String why) {
        loop.active = false;
        restoreGuard.restored(why);
    }

    private static Optional<Duration> readHealth(
            LoadBalancerState state, Function<LoadBalancerId, LoadBalancerApi> apis) {
        try {
            state.readHealth(apis.apply(state.id));
        } catch (RollcallException e) {
            state.health = Map.of();
            state.log.debug("health not known: " + e.getMessage());
        }
        return Optional.empty();
    }

    /** Has this copy act while it leads and knows the keys, and not otherwise. @return when to look again */
    private Duration followElection() {
        long elected = election == null ? 1 : election.electedAt();
        if (elected != term) {
            // Also where it has lost one election and won the next since the last look.
            loop.active = false;
        }
        try {
            // It may have been cut off from etcd, and know older keys than the leader before it acted on.
            if (!loop.active && elected > 0 && keysLoaded && (election == null || watcher.hasReached(elected))) {
                becomeActive();
                term = elected;
                activationOutage.recovered();
            }
            return LOOK;
        } catch (RollcallException e) {
            activationOutage.failed(e);
            return RetryPolicies.SERVICE.delay(activationOutage.failures());
        }
    }

    /** Reads what etcd remembers, writes what is to be remembered, and begins to reconcile. */
    private synchronized void becomeActive() {
        restoreGuard.verifyClusterIdentity();
        Map<LoadBalancerId, Set<Member>> managed = store.managed();
        loop.include(managed.keySet());
        for (LoadBalancerState state : loop.states()) {
            state.isManaged = managed.containsKey(state.id);
            state.owned = managed.getOrDefault(state.id, Set.of());
            // Another copy may have changed it.
            state.refusals = Refusals.NONE;
            state.switchOver = null;
            state.assume(null);
        }
        loop.active = true;
        activeSince = loop.lastRead = Instant.now();
        // Of all load balancers: there may be more by now.
        loop.readAll(true);
    }

    private void resync() {
        restoreGuard.noteRevision();
        loop.forgetOld();
        if (loop.active) {
            letAnotherLeadWithoutAws();
            loop.readAll(false);
        }
    }

    /** Another copy may reach AWS, such as one in another zone. */
    private void letAnotherLeadWithoutAws() {
        if (loop.lastRead.isAfter(activeSince)) {
            patience = resync.multipliedBy(3);
        }
        boolean isLate = loop.lastRead.plus(patience).isBefore(Instant.now());
        if (election != null && isLate && !loop.problems().isEmpty()) {
            log.warn("this copy cannot read AWS; letting another one lead");
            // Where it has not helped it is of no use to try that often.
            patience = patience.multipliedBy(2);
            election.stepDown();
        }
    }

    @Override
    public String notReadyBecause() {
        if (shutdown.isRequested()) {
            return "stopping";
        }
        if (!ready) {
            return "the keys are not read yet";
        }
        return isEtcdSilent() ? SILENT : null;
    }

    private boolean isEtcdSilent() {
        // Its answer to the second may take until a call's time is over.
        Duration limit = resync.multipliedBy(2).plusSeconds(5);
        return watcher.lastContact().plus(limit).isBefore(Instant.now());
    }

    private String removalsWaitBecause() {
        String restored = restoreGuard.reason();
        // While etcd is silent another copy may have registered members by newer keys.
        return restored == null && !once && isEtcdSilent() ? SILENT : restored;
    }

    @Override
    public Status status() {
        String leader = election == null ? "" : election.leader();
        String role = loop.active ? "leads: " : leader.isEmpty() ? "stands by" : "stands by for ";
        return shown.read(election == null ? "" : role + leader, restoreGuard.reason());
    }

    @Override
    public void addTo(Metrics metrics) {
        shown.addTo(metrics);
    }

    private static String who() {
        long pid = ProcessHandle.current().pid();
        try {
            return InetAddress.getLocalHost().getHostName() + " pid " + pid;
        } catch (UnknownHostException e) {
            return "pid " + pid;
        }
    }
}
