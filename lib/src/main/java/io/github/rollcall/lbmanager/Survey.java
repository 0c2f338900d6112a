package io.github.rollcall.lbmanager;

import com.google.gson.GsonBuilder;
import com.google.gson.annotations.SerializedName;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.api.MemberSnapshot;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.TextTable;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Everything that is to be known about the load balancers, read once, for what is printed. Changes nothing. */
public final class Survey {
    /** The exit code of a plan that would change something. */
    public static final int SOMETHING = 2;

    private final LoadBalancerApis apis;
    private final int concurrency;
    private final DesiredState desired;
    private final String restored;

    private final Map<LoadBalancerId, LoadBalancerState> states = new TreeMap<>();
    private final AtomicInteger worst = new AtomicInteger();

    /** Reads. @throws RollcallException when etcd cannot be read; what AWS does not say is a part of the result */
    public Survey(EtcdConnection etcd, String configPath, ManagerOptions.LoadBalancers balancers) {
        apis = balancers.apis();
        concurrency = balancers.concurrency;
        desired = new DesiredState(configPath);
        PrefixWatcher watcher =
                new PrefixWatcher(etcd, configPath + "/", Duration.ofMinutes(1), desired::apply, why -> {});
        watcher.readOnce();
        ManagerStateStore store = new ManagerStateStore(etcd, configPath, UnaryOperator.identity());
        restored = EtcdRestoreGuard.reason(store.cluster(), watcher.state().cluster());
        desired.balancers().forEach(id -> states.put(id, new LoadBalancerState(id)));
        store.managed().forEach((id, owned) -> states.computeIfAbsent(id, LoadBalancerState::new).owned = owned);
        inParallel(
                states.values().stream()
                        .collect(Collectors.groupingBy(state -> ReconcileLoop.lane(state.id)))
                        .values(),
                this::read);
        // Where the keys are gone as well there is nothing to correct.
        states.values().removeIf(state -> state.isMissing && !desired.hasKeys(state.id));
        for (LoadBalancerState state : states.values()) {
            failed(state.problem() == null ? ExitCode.OK : state.problem().exit());
        }
        failed(desired.malformedCount() == 0 ? ExitCode.OK : ExitCode.DATA);
    }

    /** Deletes all keys, malformed ones too, unless it is a dry run. @return what was done, in a line */
    public static String purge(EtcdConnection etcd, String configPath, boolean dryRun) {
        String keys = configPath + "/";
        return (dryRun ? "would remove " + etcd.all(keys).size() : "removed " + etcd.deleteAll(keys)) + " keys below "
                + configPath;
    }

    private void failed(int exit) {
        worst.accumulateAndGet(exit, Math::max);
    }

    private void read(List<LoadBalancerState> group) {
        try {
            LoadBalancerState.read(group, apis::of, same -> {});
        } catch (RollcallException e) {
            group.forEach(state -> state.offer(MemberSnapshot.failed(e), System.nanoTime()));
        }
    }

    /** Prints what would be changed. @return {@link #SOMETHING}, or 0 when that is nothing; or for what could not be read */
    public int plan(ChangeRules rules, PrintStream out) {
        for (LoadBalancerState state : states.values()) {
            if (state.problem() != null) {
                state.log.error(state.problem().getMessage());
                continue;
            }
            MemberSnapshot snapshot = state.known();
            ChangePlan plan = ChangePlan.of(
                    snapshot.complete(desired.members(state.id).members()),
                    snapshot.members(),
                    state.owned,
                    rules,
                    rules.acceptReset() ? null : restored);
            failed(plan.isEmpty() ? ExitCode.OK : SOMETHING);
            print(out, state.id + ": register ", plan.register(), "");
            print(out, state.id + ": deregister ", plan.deregister(), "");
            print(out, state.id + ": hold back ", plan.heldBack(), ": " + plan.holdReason());
        }
        return worst.get();
    }

    private static void print(PrintStream out, String what, Set<Member> members, String why) {
        if (!members.isEmpty()) {
            out.println(what + ChangePlan.words(members) + why);
        }
    }

    /** Prints who is to be where, who is, and their health. @return the exit code: 0, or for what could not be read */
    public int status(PrintStream out, boolean asJson) {
        inParallel(states.values(), state -> {
            try {
                state.readHealth(apis.of(state.id));
            } catch (RollcallException e) {
                failed(e.exit());
                state.log.error("health not known: " + e.getMessage());
            }
        });
        List<Section> all = states.values().stream()
                .map(state -> Section.of(state, desired.members(state.id)))
                .toList();
        if (asJson) {
            GsonBuilder json = new GsonBuilder().disableHtmlEscaping().setPrettyPrinting();
            out.print(json.create().toJson(all) + "\n");
        } else {
            TextTable table = new TextTable("LOAD BALANCER", "CLASS", "MEMBER", "KEY", "REGISTERED", "HEALTH");
            all.forEach(section -> section.addTo(table));
            out.print(table);
        }
        return worst.get();
    }

    /** A load balancer by the names that JSON has. @param problem why its members are not known, or null */
    private record Section(
            String loadBalancer, @SerializedName("class") String memberClass, String problem, List<Row> members) {
        static Section of(LoadBalancerState state, DesiredMembers wanted) {
            String memberClass = wanted.isEmpty() ? "-" : wanted.memberClass().word();
            String problem = state.readable() == null ? state.problem().getMessage() : null;
            List<Row> rows = ManagerStatus.subject(state, wanted).members().stream()
                    .map(m -> m.health().isEmpty()
                            ? new Row(m.name(), m.wanted(), m.present(), null, null)
                            : new Row(m.name(), m.wanted(), m.present(), m.health(), m.why()))
                    .toList();
            return new Section(state.id.toString(), memberClass, problem, rows);
        }

        void addTo(TextTable table) {
            if (problem != null || members.isEmpty()) {
                table.row(loadBalancer, memberClass, "", "", "", problem == null ? "empty" : problem);
                return;
            }
            for (Row row : members) {
                String health = row.health == null ? "" : row.health + " " + row.description;
                table.row(loadBalancer, memberClass, row.member, word(row.desired), word(row.registered), health);
            }
        }

        private static String word(boolean is) {
            return is ? "yes" : "no";
        }
    }

    private record Row(String member, boolean desired, Boolean registered, String health, String description) {}

    private <T> void inParallel(Collection<T> subjects, Consumer<T> task) {
        ForkJoinPool threads = new ForkJoinPool(Math.min(concurrency, 1_000));
        threads.submit(() -> subjects.parallelStream().forEach(task)).join();
        threads.shutdown();
    }
}
