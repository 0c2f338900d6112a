package io.github.rollcall.lbmanager;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.lbmanager.api.Capacity;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.cordon.BalancerCordons;
import io.github.rollcall.lbmanager.cordon.CordonLookup;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.keys.SimilarPathWarner;
import io.github.rollcall.lbmanager.reconcile.CordonRule;
import io.github.rollcall.lbmanager.reconcile.Lane;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot;
import io.github.rollcall.lbmanager.reconcile.ManagedRecord;
import io.github.rollcall.lbmanager.reconcile.MemberNames;
import io.github.rollcall.lbmanager.reconcile.Observation;
import io.github.rollcall.lbmanager.reconcile.Planner;
import io.github.rollcall.lbmanager.reconcile.RecordSetUpdate;
import io.github.rollcall.lbmanager.replica.EtcdRestoreGuard;
import io.github.rollcall.lbmanager.replica.ManagerStateStore;
import io.github.rollcall.lbmanager.status.HealthOnDemand;
import io.github.rollcall.lbmanager.status.LoadBalancerView;
import io.github.rollcall.lbmanager.status.PlanReport;
import io.github.rollcall.lbmanager.status.StatusTable;
import io.github.rollcall.lbmanager.v2.V2Hint;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the keys and the load balancers once, for commands that only print. It changes nothing. */
@NullMarked
public final class Survey {
    /** The exit code of a plan that would change something. */
    public static final int SOMETHING = 2;

    private static final int MOST_THREADS = 1_000;

    private final LoadBalancerApis apis;
    private final int concurrency;
    private final String configPath;
    private final KeyIndex desired;
    private final CordonLookup cordons;
    private final @Nullable String restored;
    private final Map<LoadBalancerId, ManagedRecord> managed;
    private final Map<LoadBalancerId, Observation> observations = new ConcurrentSkipListMap<>();
    private final AtomicInteger exitCode = new AtomicInteger();

    /**
     * Reads etcd and AWS. A failure of AWS becomes part of the result.
     *
     * @throws RollcallException if etcd cannot be read
     */
    public Survey(EtcdConnection etcd, String configPath, ManagerOptions.LoadBalancers balancers) {
        apis = balancers.apis();
        concurrency = balancers.concurrency;
        this.configPath = configPath;
        desired = new KeyIndex(configPath);
        PrefixWatcher watcher =
                new PrefixWatcher(etcd, configPath + "/", Duration.ofMinutes(1), desired::apply, reason -> {});
        watcher.readOnce();
        ManagerStateStore store = new ManagerStateStore(etcd, configPath, UnaryOperator.identity());
        restored = EtcdRestoreGuard.reason(store.cluster(), watcher.state().cluster());
        managed = store.managed();
        Set<LoadBalancerId> ids = Sets.union(desired.balancers(), managed.keySet());
        cordons = CordonLookup.start(balancers.clients(), desired, apis, ids);
        inParallel(
                ids.stream()
                        .collect(Collectors.groupingBy(Lane::of, Collectors.toSet()))
                        .values(),
                this::read);
        // A load balancer that was deleted together with its keys needs no correction.
        observations
                .entrySet()
                .removeIf(e -> e.getValue() instanceof Observation.Missing && !desired.hasKeys(e.getKey()));
        observations.values().forEach(observation -> observation.problem().ifPresent(problem -> raise(problem.exit())));
        raise(desired.malformedCount() == 0 ? ExitCode.OK : ExitCode.DATA);
    }

    /**
     * Reads etcd and AWS like the constructor. It also warns about keys below a nearly identical path and, if there are no keys,
     * about keys in etcd's v2 API.
     *
     * @throws RollcallException if etcd cannot be read
     */
    public static Survey of(EtcdConnection etcd, ManagerOptions.Keys keys, ManagerOptions.LoadBalancers balancers) {
        Survey survey = new Survey(etcd, keys.path(), balancers);
        if (survey.desired.isEmpty()) {
            V2Hint.find(keys.etcdOptions(), keys.path()).ifPresent(Log.of("lbmanager")::warn);
        }
        new SimilarPathWarner(etcd, keys.path()).search();
        return survey;
    }

    /**
     * Deletes all keys below the path, including malformed ones, without asking. {@link KeyPurge} also shows the consequences.
     *
     * @param dryRun true to count the keys instead of deleting them
     * @return one line that states the result
     */
    public static String purge(EtcdConnection etcd, String configPath, boolean dryRun) {
        String keys = configPath + "/";
        return (dryRun ? "would remove " + etcd.all(keys).size() : "removed " + etcd.deleteAll(keys)) + " keys below "
                + configPath;
    }

    private void raise(int exit) {
        exitCode.accumulateAndGet(exit, Math::max);
    }

    private void read(Set<LoadBalancerId> lane) {
        try {
            Observation.readAll(apis.of(lane.iterator().next()), lane, observations::put);
        } catch (RollcallException e) {
            lane.forEach(id -> observations.putIfAbsent(id, new Observation.Failed(e)));
        }
    }

    /**
     * Prints the changes that lbmanager would make with these options, including changes of a TTL. It warns if the path
     * has no keys, because an empty plan then says nothing about the load balancers.
     *
     * @return {@link #SOMETHING} if there are changes, 0 if there are none, or the exit code of the worst problem
     */
    public int printPlan(ManagerOptions.Changes changes, PrintStream out) {
        return plan(changes, report -> out.print(report.text()));
    }

    /** Does the same as {@link #printPlan}, but prints JSON, which also lists the load balancers without changes. */
    public int printPlanAsJson(ManagerOptions.Changes changes, PrintStream out) {
        List<PlanReport> reports = new ArrayList<>();
        int code = plan(changes, reports::add);
        out.print(PlanReport.json(reports));
        return code;
    }

    /** Returns what {@link #printPlan} prints. */
    public List<PlanReport> plans(ManagerOptions.Changes changes) {
        List<PlanReport> reports = new ArrayList<>();
        var _ = plan(changes.planner(), reports::add);
        return reports;
    }

    /** Returns the keys that were read. */
    public KeyIndex keys() {
        return desired;
    }

    /** Returns why a load balancer that may exist could not be read. */
    public Optional<RollcallException> failure(LoadBalancerId id) {
        return observations.get(id) instanceof Observation.Failed failed
                ? Optional.of(failed.cause())
                : Optional.empty();
    }

    private int plan(ManagerOptions.Changes changes, Consumer<PlanReport> out) {
        if (desired.isEmpty()) {
            Log.of("lbmanager")
                    .warn("there are no keys below " + configPath + "; check --config-path and the etcd endpoints");
        }
        return plan(changes.planner(), out);
    }

    private int plan(Planner planner, Consumer<PlanReport> out) {
        observations.forEach((id, observation) -> {
            observation.problem().ifPresent(problem -> Log.of(id.toString()).error(problem.getMessage()));
            observation
                    .known()
                    .ifPresentOrElse(
                            actual -> plan(planner, id, actual, out),
                            () -> out.accept(new PlanReport(
                                    id,
                                    Optional.empty(),
                                    Set.of(),
                                    Set.of(),
                                    Map.of(),
                                    Optional.empty(),
                                    observation.problem().map(Throwable::getMessage))));
        });
        return exitCode.get();
    }

    private void plan(Planner planner, LoadBalancerId id, Observation.Members actual, Consumer<PlanReport> out) {
        DesiredMembers keys = desired.members(id);
        ChangeRules rules = planner.rules();
        String hold = rules.acceptReset() ? null : restored;
        LoadBalancerSnapshot state =
                planner.assumed(snapshot(id, actual), Optional.ofNullable(managed.get(id)), keys, hold);
        CordonRule rule = new CordonRule(state);
        DesiredMembers effective = rule.effective(keys);
        ChangePlan plan = planner.preview(state, keys, hold);
        Set<Member> overflow = id.kind() == LoadBalancerId.Kind.ROUTE53
                ? RecordSetUpdate.fitting(plan.register(), actual.members(), plan.deregister())
                        .overflow()
                : Set.of();
        Optional<Duration> ttl = planner.ttlToSet(actual, keys);
        raise(plan.isEmpty() && ttl.isEmpty() ? ExitCode.OK : SOMETHING);
        Set<Member> waiting = planner.waiting(state, keys, plan, () -> healthForPlan(id, actual), Instant.now());
        ChangePlan possible = new ChangePlan(
                Sets.difference(plan.register(), overflow),
                Sets.difference(plan.deregister(), waiting),
                plan.heldBack(),
                plan.holdReason());
        Optional<RollcallException> problem =
                overflow.isEmpty() ? Optional.empty() : Optional.of(Capacity.recordSetIsFull());
        out.accept(new PlanReport(
                id,
                Optional.of(possible),
                waiting,
                state.record().kept(actual, effective, rules),
                Maps.toMap(
                        rule.covered(effective), member -> rule.describe(member).orElseThrow()),
                ttl,
                problem.map(Throwable::getMessage)));
        problem.ifPresent(full -> {
            Log.of(id.toString()).error(full.getMessage(), "members", MemberNames.of(overflow));
            raise(full.exit());
        });
    }

    private LoadBalancerSnapshot snapshot(LoadBalancerId id, Observation observation) {
        return LoadBalancerSnapshot.of(
                id,
                observation,
                observation.known().isPresent() ? cordons.await(id) : BalancerCordons.UNKNOWN,
                managed.getOrDefault(id, ManagedRecord.EMPTY));
    }

    /** Returns nothing if AWS denies the read, because no member waits then. Any other failure is a problem of the plan. */
    private Collection<MemberHealth> healthForPlan(LoadBalancerId id, Observation.Members actual) {
        try {
            return HealthOnDemand.read(apis.of(id), id, actual).values();
        } catch (RollcallException e) {
            if (e.exit() != ExitCode.REFUSED) {
                reportUnreadHealth(id, e);
            }
            return List.of();
        }
    }

    /**
     * Prints the desired and the registered members of every load balancer, and their health.
     *
     * @param asJson true for JSON, false for a table
     * @return 0, or the exit code of the worst problem
     */
    public int status(PrintStream out, boolean asJson) {
        Map<LoadBalancerId, Status.Subject> subjects = new ConcurrentSkipListMap<>();
        inParallel(List.copyOf(observations.entrySet()), entry -> {
            LoadBalancerId id = entry.getKey();
            Map<Member, MemberHealth> health =
                    entry.getValue().known().map(actual -> health(id, actual)).orElse(Map.of());
            subjects.put(id, LoadBalancerView.of(snapshot(id, entry.getValue()), desired.members(id), health));
        });
        StatusTable table = new StatusTable(List.copyOf(subjects.values()));
        out.print(asJson ? table.json() : table.text());
        return exitCode.get();
    }

    private Map<Member, MemberHealth> health(LoadBalancerId id, Observation.Members actual) {
        try {
            return HealthOnDemand.read(apis.of(id), id, actual);
        } catch (RollcallException e) {
            reportUnreadHealth(id, e);
            return Map.of();
        }
    }

    private void reportUnreadHealth(LoadBalancerId id, RollcallException failure) {
        raise(failure.exit());
        Log.of(id.toString()).error("cannot read the health of the members: " + failure.getMessage());
    }

    private <T> void inParallel(Collection<T> items, Consumer<T> task) {
        ForkJoinPool threads = new ForkJoinPool(Math.min(concurrency, MOST_THREADS));
        threads.submit(() -> items.parallelStream().forEach(task)).join();
        threads.shutdown();
    }
}
