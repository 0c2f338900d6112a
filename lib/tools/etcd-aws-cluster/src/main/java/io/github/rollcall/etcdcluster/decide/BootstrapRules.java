package io.github.rollcall.etcdcluster.decide;

import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.group.ScalingGroup;
import io.github.rollcall.etcdcluster.node.EtcdPort;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.Decision.Refuse;
import io.github.rollcall.etcdcluster.observe.Decision.Wait;
import io.github.rollcall.etcdcluster.observe.Decision.WaitForBoot;
import io.github.rollcall.etcdcluster.observe.Origin;
import io.github.rollcall.etcdcluster.probe.BootstrapOffer;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Kind;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The {@link StartRules} for a node without data when no cluster that ever had a quorum was found. Pure.
 *
 * <p>A port that refuses connections says nothing about the disk behind it. A new cluster therefore needs a {@link BootstrapOffer}
 * from every other instance. Each node publishes its offer before it reads the other offers, so if two nodes disagree, at least one
 * of them notices and waits.
 */
@NullMarked
final class BootstrapRules {
    private static final String OTHER_OPTIONS = "see " + Runbooks.TROUBLESHOOTING;

    /** A node that must confirm that it has no data. */
    private record Witness(String who, String peerUrl) {}

    private final ClusterView view;

    BootstrapRules(ClusterView view) {
        this.view = view;
    }

    Decision decide() {
        for (ProbeResult endpoint : view.found(Kind.UNRESPONSIVE, Kind.SILENT, Kind.NOT_LISTENING)) {
            if (endpoint.peerUrl().isEmpty()) {
                return new Wait("no member responds at " + endpoint.who() + ", which --endpoints names");
            }
        }
        if (view.options().scheme(EtcdPort.CLIENT).isEmpty()
                && EtcdPort.CLIENT.isAutomatic(view.options().variables())) {
            return Refuse.withRemedy(
                    "ETCD_AUTO_TLS is set, but this tool cannot verify its self-signed certificates, so no node could join later",
                    "set ETCD_CERT_FILE and ETCD_KEY_FILE, or set ETCD_CLIENT_SCHEME=http for an open and unencrypted port");
        }
        List<ProbeResult> founders = view.found(Kind.BOOTSTRAPPING);
        return founders.isEmpty() ? foundWithGroup() : follow(founders);
    }

    /** Decides when no etcd runs anywhere in the group. */
    private Decision foundWithGroup() {
        ScalingGroup group = view.group();
        if (view.self() == null || !view.self().counts()) {
            return new Wait("this instance is " + view.whyNotToServe()
                    + "; it founds a cluster only when it is Pending or InService");
        }
        if (group.whyIncomplete() != null) {
            return new WaitForBoot(
                    "no member responds, and " + group.whyIncomplete(), "check the group's scaling activities");
        }
        int most = view.options().maxMembers;
        if (!group.firstMembers(most).contains(view.self())) {
            return new WaitForBoot(
                    "no member responds, and this instance is not among the first " + most + " of "
                            + group.counted().size() + " by id, which found the cluster (--max-members)",
                    "check the logs of those instances");
        }
        // Instances in standby and beyond --max-members may have data, too.
        List<Witness> witnesses = group.instances().stream()
                .filter(instance -> instance.lifecycle() != null && !instance.isGone())
                .map(instance -> new Witness(
                        instance.id() + " (" + instance.words() + ")",
                        view.urls().peer(Objects.toString(instance.address(), ""))))
                .toList();
        return foundIfConfirmed(witnesses, view.firstList(), "no instance of the group has data");
    }

    /** Decides when some founders have started etcd and do not have a quorum yet. */
    private Decision follow(List<ProbeResult> founders) {
        EtcdMembership cluster = founders.get(0).list();
        if (founders.stream().anyMatch(founder -> founder.clusterId() != cluster.clusterId())) {
            return new Refuse("founders have started with different member lists: " + view.findings()
                    + "; none has accepted a write, so follow " + Runbooks.FOUND_AGAIN);
        }
        String who = founders.stream().map(ProbeResult::who).collect(Collectors.joining(", "));
        String list = view.followedList();
        if (list == null) {
            return new Wait("the founders of a new cluster are waiting for a quorum, and this node is not a founder."
                    + " The founders are " + view.missing(cluster) + ". If too many of them are permanently gone to"
                    + " reach a quorum, follow " + Runbooks.FOUND_AGAIN + " on " + who);
        }
        if (!(view.origin() instanceof Origin.Blocked) && !view.named(cluster).isFounding(view.foundingToken())) {
            return new Wait(who + " started a cluster with another token or backup than this node would use ("
                    + view.foundingToken() + "); " + OTHER_OPTIONS);
        }
        List<Witness> witnesses = cluster.members().stream()
                .filter(member -> !view.isGone(member))
                .map(member -> new Witness(member.label(), member.peerUrls().get(0)))
                .toList();
        return foundIfConfirmed(witnesses, list, "founders have started and list this node: " + who);
    }

    private Decision foundIfConfirmed(List<Witness> witnesses, String list, String reason) {
        for (Witness witness : witnesses) {
            Kind kind = kindAt(witness);
            boolean isThisNode = witness.peerUrl().equals(view.peerUrl());
            if (kind != Kind.NO_DATA && kind != Kind.BOOTSTRAPPING && !isThisNode) {
                return unconfirmed(witness, kind);
            }
        }
        // The store matters only now that no instance can have data.
        if (view.origin() instanceof Origin.Blocked blocked) {
            return blocked.halt();
        }
        return witnesses.stream()
                .flatMap(witness -> disagreement(witness, list).stream())
                .findFirst()
                .orElseGet(() -> found(list, reason));
    }

    private Decision found(String list, String finding) {
        String reason =
                finding + "; this node's data directory is " + view.options().dataDir();
        return switch (view.origin()) {
            case Origin.Empty _ -> new Decision.New(reason, list);
            case Origin.FromBackup origin ->
                new Decision.Restore(
                        reason + "; the backup is " + origin.backup().describe(), list, origin);
            case Origin.Blocked blocked -> blocked.halt();
        };
    }

    private Kind kindAt(Witness witness) {
        ProbeResult found = view.at(witness.peerUrl());
        return found == null ? Kind.SILENT : view.kindOf(found);
    }

    private Decision unconfirmed(Witness witness, Kind kind) {
        return new WaitForBoot(
                witness.who() + " has not reported that it has no data (" + kind + ")",
                "it may have the cluster's data. Check its log, and that the security group allows ports "
                        + view.urls().clientPort() + " and " + view.urls().peerPort() + "; see "
                        + Runbooks.TROUBLESHOOTING);
    }

    private Optional<Decision> disagreement(Witness witness, String list) {
        ProbeResult found = view.at(witness.peerUrl());
        BootstrapOffer offer = found == null ? null : found.offer();
        String token = view.foundingToken();
        if (offer == null || offer.agreesWith(list, token)) {
            return Optional.empty();
        }
        String reason = witness.who() + " has no data either, but " + offer.describe();
        if (offer.objectsTo(list, token)) {
            // The nodes may have read the group or the store at different moments.
            return Optional.of(new WaitForBoot(reason + "; this node has " + list + ", token " + token, OTHER_OPTIONS));
        }
        // A node without a list cannot found a second cluster next to founders that have started.
        boolean isFollowing = view.followedList() != null;
        return isFollowing ? Optional.empty() : Optional.of(new WaitForBoot(reason, "check the log of that instance"));
    }
}
