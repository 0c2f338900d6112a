package io.github.rollcall.etcdcluster.decide;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.node.EtcdPort;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.Decision.Refuse;
import io.github.rollcall.etcdcluster.observe.Decision.Wait;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Kind;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The {@link StartRules} for a node without data when a cluster exists. Pure.
 *
 * <p>The rules follow etcd's "Runtime reconfiguration" guide. A member that has lost its disk never returns under its old id,
 * because it has forgotten the writes that it acknowledged. It is removed and added as a new member.
 */
@NullMarked
public final class JoinRules {
    public static final String LOST_QUORUM_ADVICE =
            "Do not terminate the remaining members. If the missing members are permanently gone, follow "
                    + Runbooks.LOST_QUORUM;

    private final ClusterView view;
    private final EtcdMembership cluster;

    private JoinRules(ClusterView view, EtcdMembership cluster) {
        this.view = view;
        this.cluster = cluster;
    }

    static Decision decide(ClusterView view) {
        return MemberRules.unusableResponses(view).orElseGet(() -> {
            EtcdMembership cluster = view.knownMembers();
            if (cluster == null) {
                return MemberRules.noQuorum(view);
            }
            JoinRules rules = new JoinRules(view, cluster);
            return view.mostUpToDateMember() != null ? rules.withQuorum() : rules.withoutQuorum();
        });
    }

    private Decision withQuorum() {
        EtcdMember me = view.ownMember(cluster);
        if (me != null && !me.hasStarted() && isListedHere(me)) {
            return rejoin("the cluster lists this node, which has never started");
        }
        if (view.whyNotToServe() != null) {
            return new Wait("this instance is " + view.whyNotToServe()
                    + "; it joins the cluster only when it is Pending or InService");
        }
        String scheme = view.urls().peerScheme() + ":";
        List<String> urls = PeerReach.otherVoters(view, cluster).stream()
                .flatMap(member -> member.peerUrls().stream())
                .toList();
        if (!urls.isEmpty() && urls.stream().noneMatch(url -> url.startsWith(scheme))) {
            String theirs = URI.create(urls.get(0)).getScheme();
            return Refuse.withRemedy(
                    "the members' peer URLs use " + theirs + ", but this node's would be " + view.peerUrl(),
                    "use --peer-scheme " + theirs + " on this node. To change the scheme of the cluster, follow "
                            + Runbooks.TLS);
        }
        return missingCertificate().orElseGet(() -> me == null ? notListed() : replace(me));
    }

    /** A node that took https from the cluster would be added, and its etcd would then not start. */
    private Optional<Decision> missingCertificate() {
        return Stream.of(EtcdPort.values())
                .filter(port -> port.scheme(view.urls()).equals(EtcdPort.HTTPS))
                .filter(port -> view.options().scheme(port).isEmpty()
                        && !port.asksForTls(view.options().variables()))
                .findFirst()
                .map(port -> Refuse.withRemedy(
                        "the members' " + port + " URLs use https, but " + port.certificateVariable() + " is not set",
                        "give this node the same TLS variables as the members. If etcd gets its certificate from a flag, set "
                                + port.schemeVariable() + "=https"));
    }

    private Decision rejoin(String reason) {
        return PeerReach.require(view, cluster, new Decision.Rejoin(reason, cluster));
    }

    private Decision replace(EtcdMember me) {
        String reason =
                "the cluster lists this node at " + me.peerUrls().get(0) + ", but that member's data is missing";
        if (me.hasStarted() && !me.name().equals(view.id())) {
            // The member was not started with this tool's parameters, so its data may be in another directory.
            return Refuse.withRemedy(
                    reason,
                    "set --data-dir to the directory that etcd uses. If the disk is lost, follow "
                            + Runbooks.EXISTING_DATA);
        }
        if (!view.canSpare(cluster, me)) {
            return new Wait(reason + "; it cannot be replaced because the remaining members would not have a quorum;"
                    + " missing: " + view.missing(cluster));
        }
        return PeerReach.require(view, cluster, new Decision.Replace(reason, me));
    }

    private Decision notListed() {
        List<EtcdMember> gone = MemberRules.goneMembers(view, cluster);
        EtcdMembership survivors = new EtcdMembership(
                cluster.clusterId(),
                cluster.members().stream().filter(m -> !gone.contains(m)).toList());
        return MemberRules.eject(view, cluster)
                .map(eject -> PeerReach.require(view, survivors, eject))
                .orElseGet(this::join);
    }

    private Decision join() {
        int members = cluster.members().size();
        if (members >= view.options().maxMembers) {
            return new Wait("the cluster has " + members + " members and --max-members is " + view.options().maxMembers
                    + "; this node can join when a member leaves");
        }
        int voters = ClusterView.voters(cluster);
        // Growing from one voter to two always interrupts the quorum. No other step has to.
        boolean risksQuorum = !view.options().learner
                && voters > 1
                && view.healthyVoters(cluster, m -> true) < ClusterView.quorum(voters + 1);
        if (risksQuorum) {
            String missing = view.missing(cluster);
            return new Wait("with one more member, the cluster would have no quorum until this node has started; "
                    + (missing.isEmpty() ? "some members respond but are not serving" : "missing: " + missing));
        }
        return PeerReach.require(
                view, cluster, new Decision.Join("a cluster of " + members + " has a quorum", cluster));
    }

    /** Decides when the cluster had a quorum in the past and has none now. */
    private Decision withoutQuorum() {
        EtcdMember me = view.ownMember(cluster);
        if (me != null && hasNeverStarted(me)) {
            return rejoin("the cluster has no quorum and lists this node, which has never started");
        }
        int voters = ClusterView.voters(cluster);
        return new Wait("cluster " + Long.toHexString(cluster.clusterId()) + " has no quorum: it needs "
                + ClusterView.quorum(voters) + " of " + voters + " voting members; missing: " + view.missing(cluster)
                + ". " + LOST_QUORUM_ADVICE);
    }

    /**
     * Without a quorum, a member list may be out of date: the member that reports it may have been stopped while this node ran, or
     * may still be replaying its log. Every member that could know better must therefore list this node as unstarted. A learner
     * counts as a witness because it keeps naming a leader long after it has lost contact.
     */
    private boolean hasNeverStarted(EtcdMember me) {
        return isListedHere(me)
                && view.found(Kind.LEADERLESS, Kind.LEARNING).stream().allMatch(w -> listsAsUnstarted(w, me));
    }

    /** Also requires that the witness lists itself, and that no other member in its list could know better. */
    private boolean listsAsUnstarted(ProbeResult witness, EtcdMember me) {
        EtcdMembership list = witness.list();
        EtcdMember listed = list == null ? null : list.byId(me.id());
        return listed != null
                && listed.name().isEmpty()
                && !listed.hasStarted()
                && list.members().stream().anyMatch(m -> m.peerUrls().contains(witness.peerUrl()))
                && list.members().stream().allMatch(m -> m.id() == me.id() || view.isAccountedFor(m));
    }

    private boolean isListedHere(EtcdMember me) {
        return me.peerUrls().equals(List.of(view.peerUrl()));
    }
}
