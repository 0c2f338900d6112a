package io.github.rollcall.etcdcluster.decide;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.node.EffectiveVariables;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Kind;
import io.github.rollcall.tool.ExitCode;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The rules for a start with {@code ETCD_FORCE_NEW_CLUSTER}. etcd then removes all other members from this node's data, and those
 * members exit when they contact it. etcd ignores the variable on a node without data. Pure.
 */
@NullMarked
final class ForcedStartRules {
    private static final String VARIABLE = EffectiveVariables.FORCE_NEW_CLUSTER;

    private ForcedStartRules() {}

    /** Refuses the start of a node with data if the other members of its cluster have a quorum. */
    static Optional<Decision> refusal(ClusterView view) {
        if (!EffectiveVariables.forcesNewCluster(view.options().variables()) || !othersHaveQuorum(view)) {
            return Optional.empty();
        }
        // The unit does not retry this exit code. A retry would force the cluster once the others are unreachable.
        return Optional.of(new Decision.Refuse(
                VARIABLE + " is set, but a quorum of the other members is running, and this start would remove them;"
                        + " remove the variable from this node's settings and from the user data, and start etcd again",
                ExitCode.USAGE));
    }

    /** Returns a warning if the variable is set, because it also applies to every later start. */
    static Optional<Finding> warning(ClusterView view) {
        return EffectiveVariables.forcesNewCluster(view.options().variables())
                ? Optional.of(Finding.warning(
                        VARIABLE + " is set, so etcd removes all other members whenever it starts with existing data",
                        "remove the variable, unless you are following " + Runbooks.FORCE_NEW_CLUSTER))
                : Optional.empty();
    }

    /** A majority counts even without a leader, because an election is normal just after this member has stopped. */
    private static boolean othersHaveQuorum(ClusterView view) {
        long clusterId = view.data().clusterId();
        long ownId = view.data().memberId();
        EtcdMembership cluster = view.listedBy(probe -> probe.clusterId() == clusterId);
        if (cluster == null) {
            return false;
        }
        long running = cluster.members().stream()
                .filter(member -> member.id() != ownId && !member.learner() && isRunning(view, member))
                .count();
        if (running >= ClusterView.quorum(ClusterView.voters(cluster))) {
            return true;
        }
        // Some members may be unreachable only from here. During a check, this member can be part of the quorum.
        EtcdMember own = cluster.byId(ownId);
        return (own == null || !isRunning(view, own))
                && view.found(Kind.SERVING).stream().anyMatch(probe -> probe.clusterId() == clusterId);
    }

    private static boolean isRunning(ClusterView view, EtcdMember member) {
        return view.of(member) != null || member.peerUrls().stream().anyMatch(url -> isUnidentifiedMemberAt(view, url));
    }

    /** The peer port identifies the cluster if the client port does not respond yet, or rejects this tool. */
    private static boolean isUnidentifiedMemberAt(ClusterView view, String peerUrl) {
        return view.isMemberAt(peerUrl, view.data().clusterId())
                && view.at(peerUrl).status() == null;
    }
}
