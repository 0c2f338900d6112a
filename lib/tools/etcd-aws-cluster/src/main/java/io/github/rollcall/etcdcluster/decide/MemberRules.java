package io.github.rollcall.etcdcluster.decide;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.Decision.Done;
import io.github.rollcall.etcdcluster.observe.Decision.Wait;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Kind;
import io.github.rollcall.tool.ExitCode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** The rules for tasks on a running cluster: leaving, promotion, finding its endpoints, and removing dead members. Pure. */
@NullMarked
public final class MemberRules {
    private MemberRules() {}

    public static Decision client(ClusterView view) {
        return withQuorum(view, cluster -> new Done("the cluster has a quorum"));
    }

    public static Decision leave(ClusterView view) {
        return withQuorum(view, cluster -> {
            EtcdMember me = view.ownMember(cluster);
            if (me == null) {
                return new Done("the cluster does not list this node");
            }
            return view.canSpare(cluster, me)
                    ? new Decision.Leave("the remaining members have a quorum", me)
                    : new Wait("cannot leave: the remaining members would not have a quorum: " + view.findings());
        });
    }

    /** Like {@link #leave}, but waits if this node is a voting member of a quorum. */
    public static Decision leaveUnlessServing(ClusterView view) {
        Decision decision = leave(view);
        if (decision instanceof Decision.Leave leave
                && view.found(ProbeResult.Kind.SERVING).stream().anyMatch(probe -> probe.isOf(leave.member()))) {
            return new Wait("cannot leave yet: the member is serving again, so it has to wait for its turn");
        }
        return decision;
    }

    /** Promotes a learner only if its vote will be available. etcd itself checks that the learner is in sync. */
    public static Decision promote(ClusterView view) {
        return withQuorum(view, cluster -> {
            EtcdMember me = view.ownMember(cluster);
            if (me == null) {
                return new Wait("the cluster does not list this node");
            }
            if (!me.learner()) {
                return new Done("this node is a voting member");
            }
            // From etcd 3.5.30 on, a learner's client port rejects every login, so the peer port also counts.
            if (view.of(me) == null && !view.isMemberAt(view.peerUrl(), cluster.clusterId())) {
                return new Wait(
                        "cannot promote: this node's etcd does not respond at "
                                + view.urls().client(view.address()),
                        ExitCode.UNAVAILABLE);
            }
            return PeerReach.require(view, cluster, new Decision.Promote("this node is a learner", me));
        });
    }

    /** Returns the removal of one member whose instance is gone, if the remaining members keep a quorum. */
    public static Optional<Decision.Eject> eject(ClusterView view, EtcdMembership cluster) {
        return goneMembers(view, cluster).stream()
                .filter(member -> view.canSpare(cluster, member))
                .findFirst()
                .map(member -> new Decision.Eject(
                        member.label() + " does not respond, and EC2 reports that its instance is gone", member));
    }

    /** Returns the members whose instances are gone and whose disks no other instance is using, sorted by id. */
    static List<EtcdMember> goneMembers(ClusterView view, EtcdMembership cluster) {
        return cluster.members().stream()
                .filter(m -> view.isGone(m) && !view.answers(m) && view.instanceListedFor(m) == null)
                .sorted(Comparator.comparing(EtcdMember::id, Long::compareUnsigned))
                .toList();
    }

    /** Returns true if this node needs other members for a quorum, and the instances of all other members are gone. */
    public static boolean isSoleSurvivor(ClusterView view, EtcdMembership cluster) {
        List<EtcdMember> gone = goneMembers(view, cluster);
        return gone.stream().anyMatch(member -> !member.learner())
                && cluster.members().stream().allMatch(member -> view.isOurs(member) || gone.contains(member));
    }

    /** Returns a halt if two clusters respond, or if no member has a quorum and some response was not understood. */
    static Optional<Decision> unusableResponses(ClusterView view) {
        if (view.clusterIds().size() > 1) {
            return Optional.of(new Decision.Refuse("two clusters respond: " + view.findings()
                    + "; each cluster may have writes that the other lacks; see " + Runbooks.TROUBLESHOOTING));
        }
        if (view.mostUpToDateMember() != null) {
            return Optional.empty();
        }
        return view.found(Kind.UNREADABLE).stream()
                .findFirst()
                .map(probe -> Decision.halt(
                        probe.problem().exit(),
                        "unexpected response from " + probe.who() + ": "
                                + probe.problem().getMessage()));
    }

    static Decision noQuorum(ClusterView view) {
        return new Wait("no responding member has a quorum: " + view.findings());
    }

    private static Decision withQuorum(ClusterView view, Function<EtcdMembership, Decision> rule) {
        return unusableResponses(view)
                .orElseGet(() -> view.mostUpToDateMember() == null ? noQuorum(view) : rule.apply(view.knownMembers()));
    }
}
