package io.github.rollcall.etcdcluster.start;

import io.github.rollcall.etcd.EtcdCluster;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Kind;
import io.github.rollcall.etcdcluster.probe.Prober;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Sends membership changes to etcd. A listed member is changed only if it is still as it was observed, because this process may
 * have been paused while a dead member's disk was attached to another instance. Thread-safe.
 */
@NullMarked
public final class MemberChanges {
    /** etcd itself gives up on a change after about seven seconds. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** Two additions that etcd commits together are both visible after this time. */
    private static final Duration SIMULTANEOUS = Duration.ofMillis(100);

    private final EtcdOptions etcd;
    private final Shutdown shutdown;

    public MemberChanges(EtcdOptions etcd, Shutdown shutdown) {
        this.etcd = etcd;
        this.shutdown = shutdown;
    }

    /** Adds this node and returns the members afterwards. */
    EtcdMembership add(ClusterView view) {
        EtcdMembership after = send(serving(view, probe -> true), connection -> {
            EtcdCluster cluster = connection.cluster();
            try {
                return withSimultaneousAdds(cluster.add(view.peerUrl(), view.options().learner), cluster);
            } catch (RollcallException failure) {
                throw failure.problem().contains("too many learner")
                        ? namingLearners(failure, cluster.members())
                        : failure;
            }
        });
        Log.of(view.id()).info("join done", "members", after.members().size());
        return after;
    }

    private static RollcallException namingLearners(RollcallException refusal, EtcdMembership cluster) {
        String learners = cluster.members().stream()
                .filter(EtcdMember::learner)
                .map(EtcdMember::label)
                .collect(Collectors.joining(", "));
        return learners.isEmpty()
                ? refusal
                : RollcallException.withRemedy(
                        refusal.exit(),
                        refusal.problem() + "; not promoted yet: " + learners,
                        "see " + Runbooks.LEARNER,
                        refusal);
    }

    /** Reads the list again shortly after an addition, because etcd compares the whole list when the new member starts. */
    private EtcdMembership withSimultaneousAdds(EtcdMembership response, EtcdCluster cluster) {
        shutdown.sleepUnlessStopped(SIMULTANEOUS);
        try {
            return cluster.members();
        } catch (RollcallException noLeader) {
            // A cluster that grows from one member to two has no leader until this node has started.
            return response;
        }
    }

    void updatePeerUrl(ClusterView view, Decision.UpdatePeerUrl update) {
        ProbeResult via =
                serving(view, probe -> probe.clusterId() == view.data().clusterId());
        change(via, update, cluster -> cluster.updatePeerUrls(update.member().id(), List.of(view.peerUrl())));
    }

    void promote(ClusterView view, Decision.Promote promotion) {
        EtcdMember member = promotion.member();
        change(serving(view, probe -> !probe.isOf(member)), promotion, cluster -> cluster.promote(member.id()));
    }

    public void eject(ClusterView view, Decision.Eject ejection) {
        remove(view, ejection);
    }

    void replace(ClusterView view, Decision.Replace replacement) {
        remove(view, replacement);
    }

    /** Removes this node's member. A leader hands over first, so that the cluster does not pause for an election. */
    public void leave(ClusterView view, Decision.Leave leave) {
        EtcdMember me = leave.member();
        Optional<ProbeResult> leader = view.found(Kind.SERVING).stream()
                .filter(probe -> probe.isOf(me) && probe.status().leader() == me.id())
                .findFirst();
        if (leader.isPresent()) {
            transferLeadership(leader.get(), serving(view, probe -> !probe.isOf(me)));
        }
        remove(view, leave);
    }

    private void transferLeadership(ProbeResult leader, ProbeResult successor) {
        checkNotStopped();
        try (EtcdConnection connection = connect(leader)) {
            connection.cluster().moveLeader(successor.status().memberId());
            Log.of(leader.who()).info("leadership transferred", "to", successor.who());
        } catch (RollcallException failure) {
            // An election is shorter than the outage that a dead member can cause later.
            Log.of(leader.who()).warn("cannot transfer leadership; leaving anyway", "reason", failure.getMessage());
        }
    }

    private void remove(ClusterView view, Decision.Change removal) {
        EtcdMember member = removal.member();
        change(serving(view, probe -> !probe.isOf(member)), removal, cluster -> cluster.remove(member.id()));
    }

    private void change(ProbeResult via, Decision.Change change, Function<EtcdCluster, EtcdMembership> request) {
        EtcdMember member = change.member();
        EtcdMembership after = send(via, connection -> {
            EtcdCluster cluster = connection.cluster();
            if (!Prober.canRead(connection) || !member.equals(cluster.members().byId(member.id()))) {
                throw new RollcallException(
                        ExitCode.TEMPORARY, "another node has changed this member, or the cluster has lost its quorum");
            }
            return request.apply(cluster);
        });
        int members = after.members().size();
        Log.of(member.label()).info(change.verdict() + " done", "id", member.hexId(), "members", members);
    }

    private EtcdMembership send(ProbeResult via, Function<EtcdConnection, EtcdMembership> request) {
        checkNotStopped();
        try (EtcdConnection connection = connect(via)) {
            return request.apply(connection);
        } catch (RollcallException failure) {
            // etcd may accept later what it rejects now, such as an addition right after a member has started.
            boolean isClassified = failure.isTransient() || failure.exit() == ExitCode.REFUSED;
            throw isClassified ? failure : new RollcallException(ExitCode.TEMPORARY, failure.getMessage(), failure);
        }
    }

    private EtcdConnection connect(ProbeResult member) {
        return etcd.connect(List.of(URI.create(member.clientUrl())), TIMEOUT);
    }

    private void checkNotStopped() {
        if (shutdown.isRequested()) {
            throw ClusterJoiner.stopped();
        }
    }

    /** Returns the most up-to-date member that has a quorum and meets the condition. The rules guarantee that there is one. */
    private static ProbeResult serving(ClusterView view, Predicate<ProbeResult> condition) {
        return view.found(Kind.SERVING).stream()
                .filter(condition)
                .max(ClusterView.BY_APPLIED_INDEX)
                .orElseThrow();
    }
}
