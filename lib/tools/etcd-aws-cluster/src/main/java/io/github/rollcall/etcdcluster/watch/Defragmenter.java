package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.EtcdMaintenance.Report;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.snapshot.Sizes;
import io.github.rollcall.etcdcluster.watch.DefragRules.Plan;
import io.github.rollcall.etcdcluster.watch.LocalMember.Serving;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Defragments one member per step, as {@link DefragRules} plans it. One thread calls {@link #step}; any thread may read.
 *
 * <p>Followers are defragmented first, and the leader transfers leadership before its turn. After a failure, the coordinator
 * waits for an hour.
 */
@NullMarked
public final class Defragmenter {
    private static final Duration STANDBY = Duration.ofSeconds(1);
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(5);

    /** This lets a defragmented member catch up before the next one is blocked. */
    private static final Duration SETTLE = Duration.ofSeconds(10);

    private static final Duration AFTER_FAILURE = Duration.ofHours(1);

    private final EtcdOptions etcd;
    private final long threshold;
    private final LocalMember local;
    private final Coordination coordination;
    private final ChangeHistory history;
    private final Task task = new Task(Task.Kind.DEFRAGMENT);
    private final Log log = Log.of(task.name());
    private volatile Plan lastPlan = new DefragRules.NotNeeded();

    public Defragmenter(
            EtcdOptions etcd, long threshold, LocalMember local, Coordination coordination, ChangeHistory history) {
        this.etcd = etcd;
        this.threshold = threshold;
        this.local = local;
        this.coordination = coordination;
        this.history = history;
    }

    /** Does the work that is due, and returns the time until the next step. */
    public Duration step() {
        if (!coordination.isCoordinator() || !(local.health() instanceof Serving cluster)) {
            task.handOver();
            lastPlan = new DefragRules.NotNeeded();
            return STANDBY;
        }
        List<Report> healthy = cluster.members().stream()
                .map(this::inspect)
                .flatMap(Optional::stream)
                .toList();
        Plan plan = DefragRules.plan(healthy, cluster.members().size(), cluster.alarms(), threshold);
        if (plan instanceof DefragRules.Withheld withheld && !plan.equals(lastPlan)) {
            log.warn("a database is mostly unused space, but is not defragmented: " + withheld.reason());
        }
        lastPlan = plan;
        if (!task.attempt(() -> apply(plan, cluster))) {
            return AFTER_FAILURE;
        }
        return switch (plan) {
            case DefragRules.Defragment _, DefragRules.MoveLeader _ -> SETTLE;
            case DefragRules.NotNeeded _, DefragRules.Withheld _ -> CHECK_INTERVAL;
        };
    }

    /** Returns why a fragmented member is left as it is. */
    Optional<String> withheld() {
        return lastPlan instanceof DefragRules.Withheld withheld ? Optional.of(withheld.reason()) : Optional.empty();
    }

    Task task() {
        return task;
    }

    private void apply(Plan plan, Serving cluster) {
        if (!coordination.isCoordinator()) {
            return;
        }
        switch (plan) {
            case DefragRules.MoveLeader(Report leader, Report successor) -> moveLeader(leader, successor, cluster);
            case DefragRules.Defragment(Report member) -> defragment(find(member, cluster), member.size());
            case DefragRules.NotNeeded _, DefragRules.Withheld _ -> {}
        }
    }

    private void moveLeader(Report leader, Report successor, Serving cluster) {
        try (EtcdMaintenance connection = connect(find(leader, cluster))) {
            connection.moveLeader(successor.memberId());
        }
        log.info("transferred leadership", "to", find(successor, cluster).name());
    }

    private void defragment(EtcdMember member, long sizeBefore) {
        log.info("defragmenting", "member", member.name(), "bytes", sizeBefore);
        try (EtcdMaintenance connection = connect(member)) {
            connection.defragment();
            long size = connection.report().size();
            log.info("defragmented", "member", member.name(), "bytes", size);
            history.add(member.name(), "defragmented to " + Sizes.format(size), "done");
        }
    }

    private Optional<Report> inspect(EtcdMember member) {
        if (member.learner() || !member.hasStarted()) {
            return Optional.empty();
        }
        try (EtcdMaintenance connection = connect(member)) {
            connection.confirmedRevision();
            return Optional.of(connection.report()).filter(report -> report.memberId() == member.id());
        } catch (RollcallException e) {
            log.debug("not healthy: " + e.getMessage(), "member", member.name());
            return Optional.empty();
        }
    }

    private EtcdMaintenance connect(EtcdMember member) {
        URI url = member.clientUrls().stream()
                .map(URI::create)
                .filter(candidate -> candidate.getScheme().startsWith("http") && candidate.getHost() != null)
                .findFirst()
                .orElseThrow(() -> new RollcallException(ExitCode.CONFIG, member.label() + " has no HTTP client URL"));
        return new EtcdMaintenance(etcd, url, LocalMember.TIMEOUT);
    }

    private static EtcdMember find(Report report, Serving cluster) {
        return cluster.members().stream()
                .filter(member -> member.id() == report.memberId())
                .findFirst()
                .orElseThrow();
    }
}
