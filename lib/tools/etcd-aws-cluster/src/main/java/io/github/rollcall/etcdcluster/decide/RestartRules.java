package io.github.rollcall.etcdcluster.decide;

import static java.util.Objects.requireNonNull;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.Decision.Refuse;
import io.github.rollcall.etcdcluster.observe.Decision.Wait;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Kind;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The {@link StartRules} for a node whose data directory holds a member's data. The data is classified first. Pure. */
@NullMarked
final class RestartRules {
    private static final String REMOVE_COPY = ". To start without that data, follow " + Runbooks.NEW_MEMBER;

    /** Whose data is in this node's data directory. */
    private enum Ownership {
        /** It belongs to this node's member, or no member responds that could contradict that. */
        OURS,
        /** It belongs to a member whose instance is terminated and whose disk is now attached to this instance. */
        MOVED_DISK,
        /** It belongs to a member that runs on another instance. */
        COPIED,
        /** It belongs to a terminated instance and is on the root disk, so it came with a machine image. */
        COPIED_WITH_IMAGE,
        /** It belongs to a member at whose address an unidentified program accepts connections. */
        OWNER_MAY_RUN,
        /** It belongs to a member that does not respond and whose instance may still exist. */
        OWNER_MAY_RETURN,
        /** It belongs to a member that another instance has already taken over. */
        CLAIMED_BY_ANOTHER,
        /** It belongs to a member that the cluster has removed. */
        REMOVED,
        /** It belongs to a different cluster than the one that has a quorum. */
        FOREIGN
    }

    private final ClusterView view;
    private final DataDirectory data;
    /** The member list of the data's cluster, or null if none of its members responds. */
    private final @Nullable EtcdMembership listed;
    /** The member that the data belongs to, or null if no responding member lists it. */
    private final @Nullable EtcdMember owner;

    RestartRules(ClusterView view) {
        this.view = view;
        data = view.data();
        listed = view.listedBy(probe -> probe.clusterId() == view.data().clusterId());
        owner = listed == null ? null : listed.byId(data.memberId());
    }

    Decision decide() {
        return switch (classify()) {
            case OURS, MOVED_DISK -> restartOrUpdate();
            case COPIED -> new Refuse(belongsToAnother() + "that member responds, so this is a copy" + REMOVE_COPY);
            case COPIED_WITH_IMAGE ->
                new Refuse(belongsToAnother() + "it is on the root disk, so it was copied with an image" + REMOVE_COPY);
            case OWNER_MAY_RUN ->
                new Wait(belongsToAnother() + "that member may be running: its address accepts connections");
            case OWNER_MAY_RETURN ->
                new Wait(belongsToAnother() + "that instance is not known to be terminated. If this is a copy, follow "
                        + Runbooks.NEW_MEMBER + ". If the disk was moved here, "
                        + startManually(requireNonNull(owner)));
            case CLAIMED_BY_ANOTHER ->
                new Wait(belongsToAnother()
                        + view.instanceListedFor(requireNonNull(owner)).id()
                        + " may be about to start with a copy of it");
            case REMOVED ->
                new Refuse("this member (" + Long.toHexString(data.memberId()) + ") was removed from the cluster while"
                        + " it was stopped; to join as a new member, follow " + Runbooks.NEW_MEMBER);
            case FOREIGN -> foreign(view.mostUpToDateMember());
        };
    }

    private Ownership classify() {
        Ownership ownership =
                owner == null || (view.isOurs(owner) && !view.answersElsewhere(owner)) ? Ownership.OURS : of(owner);
        boolean isUsable = ownership == Ownership.OURS || ownership == Ownership.MOVED_DISK;
        if (!isUsable || view.mostUpToDateMember() == null) {
            return ownership;
        }
        if (!ownClusterHasQuorum()) {
            return Ownership.FOREIGN;
        }
        return owner == null ? Ownership.REMOVED : ownership;
    }

    /** Classifies data that the cluster attributes to another instance. */
    private Ownership of(EtcdMember other) {
        if (view.answersElsewhere(other)) {
            return view.of(other) == null ? Ownership.OWNER_MAY_RUN : Ownership.COPIED;
        }
        if (!view.isGone(other)) {
            return Ownership.OWNER_MAY_RETURN;
        }
        if (!ownClusterHasQuorum()) {
            // This may be the last copy of the data.
            return Ownership.MOVED_DISK;
        }
        if (data.isOnSystemDisk()) {
            return Ownership.COPIED_WITH_IMAGE;
        }
        // If several instances have copies of one disk, only the instance whose address the cluster lists may continue.
        return view.instanceListedFor(other) == null ? Ownership.MOVED_DISK : Ownership.CLAIMED_BY_ANOTHER;
    }

    private Decision restartOrUpdate() {
        EtcdMember me = owner != null ? owner : data.membersOnDisk().byId(data.memberId());
        if (me != null && hasMoved(me)) {
            return moved(me);
        }
        // etcd ignores initial-cluster when it has data, but the list must contain this node.
        boolean isListed = owner != null && view.isOurs(owner);
        String list = isListed ? view.initialCluster(requireNonNull(listed)) : view.id() + "=" + view.peerUrl();
        String reason = view.mostUpToDateMember() == null
                ? "this node has data and no member has a quorum; this member may be needed for one"
                : "this node has data and the cluster lists it";
        return new Decision.Restart(reason, list);
    }

    /** Without a response from EC2, a secondary address of this instance cannot be distinguished from another instance's. */
    private boolean hasMoved(EtcdMember me) {
        return (view.self() != null || view.isGone(me)) && !view.isReachedAt(me.peerUrls());
    }

    private Decision moved(EtcdMember me) {
        String urls = String.join(",", me.peerUrls());
        if (view.answers(me) && !view.isMemberAt(view.peerUrl(), data.clusterId())) {
            return Refuse.withRemedy(
                    "this member is running at " + urls + ", not at " + view.peerUrl(),
                    "set --peer-port and --peer-scheme to the values that its etcd uses");
        }
        String move = "the cluster lists this member at " + urls + ", but it is now at " + view.peerUrl();
        if (ownClusterHasQuorum()) {
            return new Decision.UpdatePeerUrl(move, me);
        }
        return new Wait(move + ". Its peer URL is updated as soon as the other members have a quorum. If they cannot"
                + " have one without this member, " + startManually(me));
    }

    private Decision foreign(ProbeResult serving) {
        return Refuse.withRemedy(
                "the data directory belongs to cluster " + Long.toHexString(data.clusterId()) + ", but " + serving.who()
                        + " is a member of cluster " + Long.toHexString(serving.clusterId()),
                "determine which cluster is correct. If the data on this node is obsolete, follow "
                        + Runbooks.NEW_MEMBER);
    }

    private String belongsToAnother() {
        return "the data directory belongs to " + requireNonNull(owner).label() + ", not to this instance, and ";
    }

    private String startManually(EtcdMember me) {
        return "follow " + Runbooks.MOVED_DISK + " with the ID " + me.hexId() + " and the URL " + view.peerUrl();
    }

    private boolean ownClusterHasQuorum() {
        return view.found(Kind.SERVING).stream().anyMatch(probe -> probe.clusterId() == data.clusterId());
    }
}
