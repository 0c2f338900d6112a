package io.github.rollcall.lbmanager.campaign;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.RequestBudget;
import io.github.rollcall.etcd.KeyRevisions;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.etcd.WatchGap;
import io.github.rollcall.etcd.internal.ReportedKeys;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.cordon.CordonWatch;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.keys.VanishedKeys;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerReconciler;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot;
import io.github.rollcall.lbmanager.reconcile.ManagedRecord;
import io.github.rollcall.lbmanager.reconcile.ManagerRecords;
import io.github.rollcall.lbmanager.reconcile.Planner;
import io.github.rollcall.lbmanager.reconcile.ReconcileLoop;
import io.github.rollcall.lbmanager.replica.Activation;
import io.github.rollcall.membership.internal.DnsChangeLog;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.ReconcileQueue;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * One process of {@code lbmanager --ha}. The key index, the activation, the loop, the planner and the AWS adapters are the real
 * ones. The network, the watch and the election are simulated.
 */
final class Replica implements ReconcileQueue.Scheduler {
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final Duration RESYNC = Duration.ofSeconds(60);
    private static final int LONGEST_LATENCY_MILLIS = 200;

    private enum Latency {
        RANDOM,
        NONE
    }

    private final Latency latency;
    private final Simulation time;
    private final Simulation.Host host;
    private final SimulatedEtcd etcd;
    private final Defect defect;
    private final Consumer<LoadBalancerId> checkRules;
    private final KeyIndex keys = new KeyIndex(SimulatedEtcd.PATH);
    private final VanishedKeys vanished = new VanishedKeys(keys, this::nanoTime);
    private final ReconcileLoop loop;
    private final Activation activation;
    private int eventsSeen;
    private long clockReadings;
    private boolean leads;
    private boolean hasRead;
    private WatchGap gap = WatchGap.NONE;
    private Duration leaseEnd = Duration.ZERO;
    private Duration reachableAt = Duration.ZERO;
    private Duration watchesAt = Duration.ZERO;
    private Duration recordsConfirmedAt = Duration.ZERO;

    Replica(
            Simulation time,
            SimulatedEtcd etcd,
            StrictAws aws,
            ChangeRules rules,
            Defect defect,
            Consumer<LoadBalancerId> checkRules) {
        this(time, etcd, aws.clients("lbmanager", 0), rules, defect, checkRules, Latency.RANDOM);
    }

    /** Returns a replica with the default of {@code --aws-rate}. Each request to a load balancer takes 20 ms. */
    static Replica withRequestLimit(Simulation time, SimulatedEtcd etcd, StrictAws aws, ChangeRules rules) {
        RequestBudget budget = new RequestBudget(10, 40, time::nanoTime, time::sleep);
        AwsClients clients = aws.clients("lbmanager", 0, () -> {
            budget.acquire();
            time.sleep(Duration.ofMillis(20));
        });
        return new Replica(time, etcd, clients, rules, Defect.NONE, _ -> {}, Latency.NONE);
    }

    private Replica(
            Simulation time,
            SimulatedEtcd etcd,
            AwsClients clients,
            ChangeRules rules,
            Defect defect,
            Consumer<LoadBalancerId> checkRules,
            Latency latency) {
        this.latency = latency;
        this.time = time;
        this.etcd = etcd;
        this.defect = defect;
        this.checkRules = checkRules;
        host = time.host();
        LoadBalancerApis real = new LoadBalancerApis(clients, 10, () -> {});
        Function<LoadBalancerId, LoadBalancerApi> apis =
                id -> latency == Latency.NONE && id.kind() == LoadBalancerId.Kind.ELB
                        ? real.of(id)
                        : RemoteApi.of(real.of(id), this::latency, this::requireLeader);
        ChangeHistory history = new ChangeHistory();
        Planner planner = new Planner(rules, Optional.empty());
        CordonWatch cordons = new CordonWatch(clients, keys, apis, this);
        LoadBalancerReconciler reconciler = new LoadBalancerReconciler(
                keys,
                cordons,
                vanished::awaitedIn,
                planner,
                () -> etcd.isRestored ? "etcd was restored" : null,
                new Records(),
                apis,
                history,
                time::nanoTime);
        InstantSource clock = defect == Defect.TRUSTS_LAGGING_READS
                ? () -> host.instant().plus(Duration.ofMinutes(++clockReadings))
                : host;
        loop = new ReconcileLoop(keys, reconciler, apis, history, 16, this, clock, this::backoff);
        cordons.follow(loop);
        activation = new Activation(loop, this::catchUp, () -> request(() -> Map.copyOf(etcd.managed)), () -> {}, this);
        host.repeat("election", Duration.ofSeconds(1), () -> always(this::campaign));
        host.repeat("watch", Duration.ofMillis(250), () -> always(this::watch));
        host.repeat("resync", RESYNC, () -> always(loop::resync));
    }

    private static boolean always(Runnable action) {
        action.run();
        return true;
    }

    private Duration backoff(RetryPolicies policy, int failures) {
        long ceiling = Math.min(policy.most().toMillis(), policy.first().toMillis() << Math.min(failures - 1, 30));
        return Duration.ofMillis(time.random().nextLong(ceiling + 1));
    }

    List<LoadBalancerSnapshot> snapshots() {
        return loop.snapshots();
    }

    void kill() {
        host.kill();
    }

    /** Ends the process and hands the leadership over at once, as SIGTERM does. */
    void stop() {
        kill();
        if (isLeaderInEtcd()) {
            etcd.lease(this, Duration.ZERO);
        }
    }

    /** Cuts this replica off from etcd. The watch reconnects later than other requests. */
    void partition(Duration length) {
        reachableAt = time.elapsed().plus(length);
        watchesAt = reachableAt.plusMillis(time.random().nextInt(20_000));
        gap = defect == Defect.IGNORES_GAPS ? WatchGap.NONE : new WatchGap(watchesAt.minus(time.elapsed()), false);
    }

    void etcdReset() {
        activation.etcdReset();
    }

    /** Delays the events of the watch. Other requests still work. */
    void stallWatch(Duration length) {
        watchesAt = Collections.max(List.of(watchesAt, time.elapsed().plus(length)));
    }

    /** For this long, etcd applies the changes of lbmanager's records, but its responses do not arrive. */
    void loseRecordResponses(Duration length) {
        recordsConfirmedAt = time.elapsed().plus(length);
    }

    private boolean hasCome(Duration moment) {
        return time.elapsed().compareTo(moment) >= 0;
    }

    private boolean isLeaderInEtcd() {
        return etcd.leader().equals(Optional.of(this));
    }

    private void campaign() {
        if (leads && hasCome(leaseEnd)) {
            leads = false;
            activation.deposed();
        } else if (hasCome(reachableAt)
                && (leads ? isLeaderInEtcd() : etcd.leader().isEmpty())) {
            etcd.lease(this, TTL);
            leaseEnd = time.elapsed().plus(TTL);
            if (!leads) {
                leads = true;
                activation.elected();
            }
        }
    }

    private void watch() {
        if (hasCome(watchesAt) && eventsSeen < etcd.history.size()) {
            KeyRevisions changes = new KeyRevisions();
            for (SimulatedEtcd.Event event : etcd.history.subList(eventsSeen, etcd.history.size())) {
                String key = SimulatedEtcd.PATH + "/" + event.key();
                int name = key.lastIndexOf('/') + 1;
                changes.put(key, event.revision());
                if (etcd.hasLeases) {
                    changes.noteLease(key.substring(0, name), key.substring(name));
                }
            }
            if (!hasRead) {
                // The first read has only the keys that exist.
                Set.copyOf(changes.keySet()).stream()
                        .filter(key -> changes.get(key) == PrefixWatcher.DELETED)
                        .forEach(changes::remove);
            }
            eventsSeen = etcd.history.size();
            loop.keysChanged(vanished.apply(new ReportedKeys(changes), gap));
        }
        if (hasCome(watchesAt)) {
            gap = WatchGap.NONE;
            hasRead = true;
        }
    }

    private void catchUp(Runnable action) {
        host.repeat("catch-up", Duration.ofMillis(50), () -> {
            if (!hasCome(watchesAt)) {
                return true;
            }
            watch();
            action.run();
            return false;
        });
    }

    private void latency() {
        if (latency == Latency.RANDOM) {
            time.sleep(Duration.ofMillis(1L + time.random().nextInt(LONGEST_LATENCY_MILLIS)));
        }
    }

    /** A partition can lose the request, or only its response. */
    private <T> T request(Supplier<T> effect) {
        requireEtcd();
        T result = effect.get();
        latency();
        requireEtcd();
        return result;
    }

    private void requireEtcd() {
        if (!hasCome(reachableAt)) {
            throw new RollcallException(ExitCode.UNAVAILABLE, "etcd is unreachable");
        }
    }

    private void requireLeader() {
        write(() -> {});
    }

    private void write(Runnable change) {
        if (!request(() -> leads && isLeaderInEtcd() && always(change))) {
            throw new RollcallException(ExitCode.TEMPORARY, "lost leadership");
        }
    }

    @Override
    public Executor atMost(int threads) {
        return new Executor() {
            private final Queue<Runnable> waiting = new ArrayDeque<>();
            private int workers;

            @Override
            public void execute(Runnable task) {
                waiting.add(task);
                if (workers < threads) {
                    workers++;
                    host.start("worker", this::work);
                }
            }

            private void work() {
                while (!waiting.isEmpty()) {
                    waiting.remove().run();
                }
                workers--;
            }
        };
    }

    @Override
    public long nanoTime() {
        return time.nanoTime();
    }

    @Override
    public void after(Duration delay, Runnable task) {
        host.repeat("alarm", delay, () -> !always(task));
    }

    private final class Records implements ManagerRecords {
        @Override
        public boolean isManaged(LoadBalancerId balancer) {
            return request(() -> etcd.managed.containsKey(balancer));
        }

        @Override
        public void save(LoadBalancerId balancer, ManagedRecord record) {
            writeRecord(balancer, () -> etcd.managed.put(balancer, record));
        }

        @Override
        public void removeManaged(LoadBalancerId balancer) {
            writeRecord(balancer, () -> etcd.managed.remove(balancer));
        }

        private void writeRecord(LoadBalancerId balancer, Runnable change) {
            write(() -> {
                change.run();
                checkRules.accept(balancer);
            });
            if (!hasCome(recordsConfirmedAt)) {
                throw new RollcallException(ExitCode.UNAVAILABLE, "etcd timed out");
            }
        }

        @Override
        public Map<String, Long> readKeys(String prefix) {
            if (defect == Defect.TRUSTS_ITS_WATCH) {
                return request(() -> etcd.below(prefix, eventsSeen));
            }
            return request(() -> etcd.below(prefix).entrySet().stream()
                    .collect(Collectors.toMap(
                            Map.Entry::getKey, entry -> entry.getValue().revision())));
        }

        @Override
        public void deleteUnchanged(Collection<DesiredMembers.Key> stale) {
            stale.forEach(key -> write(() -> {
                SimulatedEtcd.Entry entry = etcd.keys.get(key.text());
                if (entry != null && entry.revision() == key.revision()) {
                    etcd.delete(key.text());
                }
            }));
        }

        @Override
        public Optional<String> lastDnsAddition(LoadBalancerId name) {
            throw new AssertionError("the campaign has no switch-over");
        }

        @Override
        public void saveDnsChange(DnsChangeLog.Kind kind, LoadBalancerId name, String changeId) {
            requireLeader();
        }

        @Override
        public void removeDnsChange(DnsChangeLog.Kind kind, LoadBalancerId name) {
            requireLeader();
        }
    }
}
