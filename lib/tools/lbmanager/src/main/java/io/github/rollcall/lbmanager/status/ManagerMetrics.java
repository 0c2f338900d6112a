package io.github.rollcall.lbmanager.status;

import com.google.common.collect.Sets;
import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.reconcile.CordonRule;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot;
import io.github.rollcall.lbmanager.reconcile.ReconcileLoop;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.process.Metrics;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Defines lbmanager's Prometheus metrics. A scrape makes no request to AWS or etcd. */
@NullMarked
public final class ManagerMetrics {
    private final ReconcileLoop loop;
    private final KeyIndex desired;
    private final PrefixWatcher watcher;
    private final AwsClients aws;

    public ManagerMetrics(ReconcileLoop loop, KeyIndex desired, PrefixWatcher watcher, AwsClients aws) {
        this.loop = loop;
        this.desired = desired;
        this.watcher = watcher;
        this.aws = aws;
    }

    public void addTo(Metrics metrics) {
        Metrics.Each<LoadBalancerSnapshot> each =
                new Metrics.Each<>("load_balancer", loop::snapshots, s -> s.id().toString());
        metrics.gauge("rollcall_lb_desired_members", "Desired members", each, this::desiredMembers);
        metrics.gauge(
                "rollcall_lb_actual_members", "Members registered, as last read", each, ManagerMetrics::actualMembers);
        metrics.gauge(
                "rollcall_lb_held_back_changes", "Removals that a guard holds back", each, ManagerMetrics::heldBack);
        metrics.gauge(
                "rollcall_lb_last_success_timestamp_seconds",
                "When the load balancer was last changed or found to match its keys",
                each,
                s -> seconds(s.lastSuccess()));
        metrics.counter("rollcall_lb_changes_total", "Changes sent to AWS", each, LoadBalancerSnapshot::changes);
        metrics.counter(
                "rollcall_lb_failures_total", "Changes and reads that failed", each, LoadBalancerSnapshot::failures);
        metrics.gauge(
                "rollcall_leader",
                "1 if this replica is the leader, 0 if it is on standby",
                () -> loop.isActive() ? 1 : 0);
        metrics.gauge("rollcall_malformed_keys", "Keys that are ignored", desired::malformedCount);
        metrics.gauge(
                "rollcall_etcd_last_seen_timestamp_seconds",
                "When etcd last responded",
                () -> seconds(watcher.lastContact()));
        metrics.awsCalls(aws.calls());
    }

    /** A member that is out under a cordon is not desired, so that it causes no difference from the registered members. */
    private int desiredMembers(LoadBalancerSnapshot state) {
        CordonRule cordons = new CordonRule(state);
        DesiredMembers keys = cordons.effective(desired.members(state.id()));
        Set<Member> covered = cordons.covered(keys);
        int out = state.observation()
                .known()
                .filter(_ -> !covered.isEmpty())
                .map(actual -> Sets.difference(
                                Sets.intersection(covered, actual.complete(keys.members())), actual.members())
                        .size())
                .orElse(0);
        return keys.members().size() - out;
    }

    private static int actualMembers(LoadBalancerSnapshot state) {
        return state.observation().known().map(known -> known.members().size()).orElse(0);
    }

    private static int heldBack(LoadBalancerSnapshot state) {
        return state.plan().heldBack().size();
    }

    private static double seconds(Instant time) {
        return (double) time.toEpochMilli() / 1_000;
    }
}
