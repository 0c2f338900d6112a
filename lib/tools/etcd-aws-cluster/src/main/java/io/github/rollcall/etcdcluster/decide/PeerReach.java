package io.github.rollcall.etcdcluster.decide;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Port;
import io.github.rollcall.etcdcluster.probe.ProbeResult.PortState;
import io.github.rollcall.tool.ExitCode;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that this node's etcd could work with the other voting members, at the peer URLs that the cluster lists. Pure.
 *
 * <p>An added member that cannot reach its peers never starts, and its vote is missing. In a cluster that grows from one member to
 * two, that costs the quorum.
 */
@NullMarked
public final class PeerReach {
    private PeerReach() {}

    /** Returns the decision if this node and the voters that it reaches would form a quorum, and a wait otherwise. */
    static Decision require(ClusterView view, EtcdMembership cluster, Decision decision) {
        List<EtcdMember> others = otherVoters(view, cluster);
        int needed = ClusterView.quorum(others.size() + 1) - 1;
        List<EtcdMember> unreached = others.stream()
                .filter(m -> m.peerUrls().stream().noneMatch(url -> view.isMemberAt(url, cluster.clusterId())))
                .toList();
        int reached = others.size() - unreached.size();
        if (reached >= needed) {
            return decision;
        }
        String details = unreached.stream().map(m -> describe(view, m)).collect(Collectors.joining("; "));
        return new Decision.Wait(
                "this node reaches the peer URLs of " + reached + " of " + others.size()
                        + " voting members, and its etcd needs " + needed + ": " + details
                        + ". Check that the security group allows port "
                        + view.urls().peerPort()
                        + ", then check the ETCD_PEER_ variables or --peer-cacert, --peer-cert and --peer-key; see "
                        + Runbooks.TROUBLESHOOTING,
                ExitCode.UNAVAILABLE);
    }

    public static List<EtcdMember> otherVoters(ClusterView view, EtcdMembership cluster) {
        return cluster.members().stream()
                .filter(m -> !m.learner() && !view.isOurs(m))
                .toList();
    }

    private static String describe(ClusterView view, EtcdMember member) {
        String url = member.peerUrls().get(0);
        ProbeResult found = view.at(url);
        Port peer = found == null ? Port.unanswered(PortState.OPEN) : found.peer();
        return member.label() + " (" + url + ": " + peer.words() + ")";
    }
}
