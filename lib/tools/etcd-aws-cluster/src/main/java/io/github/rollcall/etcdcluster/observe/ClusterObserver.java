package io.github.rollcall.etcdcluster.observe;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdUrls;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.group.GroupInstance;
import io.github.rollcall.etcdcluster.group.ScalingGroup;
import io.github.rollcall.etcdcluster.group.ScalingGroupReader;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.node.EffectiveVariables;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.Prober;
import io.github.rollcall.etcdcluster.probe.Prober.Place;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Observes all that a decision depends on: the disk, the group and its etcds. Changes nothing. Not thread-safe.
 *
 * @param endpoints further client URLs to ask, where a cluster is expected
 * @param me this instance, or null for a machine that is no member
 */
public record ClusterObserver(
        ClusterOptions options,
        List<URI> endpoints,
        InstanceIdentity me,
        ScalingGroupReader groups,
        Prober prober,
        Purpose purpose,
        DecisionLog log) {

    /** What the observation is for. This determines which sources are required. */
    public enum Purpose {
        /** A start needs the data directory. Without data, it also needs the group and EC2's state of every member. */
        START,
        /** A start without the metadata service usually cannot read the group, so it also probes the members that its data lists. */
        START_WITHOUT_METADATA,
        /** A task that concerns only this node's member works without the data directory and without AWS. */
        OWN_MEMBER,
        /** A task that concerns all members needs the group and EC2's state of every member. */
        ALL_MEMBERS
    }

    /** Returns what this instance knows without reading its disk or calling AWS. */
    public ClusterView local() {
        String address = me == null ? null : ownAddress();
        if (address == null) {
            throw addressUnknown();
        }
        return new ClusterView(me.id(), address, DataDirectory.NO_DATA, noGroup(), options, List.of());
    }

    /** Returns the result of {@link #local} with what the disk tells. */
    public ClusterView withData(ClusterView local) {
        return new ClusterView(local.id(), local.address(), data(), local.group(), options, List.of());
    }

    /** Prefers IPv4, as EC2 does. */
    private String ownAddress() {
        return me.privateIp() != null ? me.privateIp() : me.ipv6();
    }

    private ScalingGroup noGroup() {
        return new ScalingGroup(groups.name(), 0, List.of(), Set.of());
    }

    private static RollcallException addressUnknown() {
        return new RollcallException(ExitCode.TEMPORARY, "this instance's private address is not known yet");
    }

    /** Everything, for a node that publishes no offer. */
    public ClusterView observe() {
        return probed(unprobed(), null);
    }

    /** What the disk and AWS tell. Without AWS, a node that has its data is still told what it needs. */
    public ClusterView unprobed() {
        if (me == null) {
            return new ClusterView("", "", DataDirectory.NO_DATA, groups.read(), options, List.of());
        }
        String ownAddress = ownAddress();
        DataDirectory data = purpose == Purpose.ALL_MEMBERS ? DataDirectory.NO_DATA : data();
        ScalingGroup group;
        try {
            group = groups.read();
        } catch (RollcallException f) {
            if ((purpose != Purpose.OWN_MEMBER && !data.isInitialised()) || ownAddress == null) {
                throw f;
            }
            log.warn("continuing without the Auto Scaling group", f.getMessage());
            group = noGroup();
        }
        GroupInstance self = group.byId(me.id());
        String address = self != null && self.address() != null ? self.address() : ownAddress;
        if (address == null) {
            throw addressUnknown();
        }
        return new ClusterView(me.id(), address, data, group, options, List.of());
    }

    private DataDirectory data() {
        try {
            return DataDirectory.read(options.dataDir(), options.walDir());
        } catch (RollcallException f) {
            if (purpose != Purpose.OWN_MEMBER) {
                throw f;
            }
            // A node whose disk has failed is to be able to leave.
            log.warn("continuing without the data directory", f.getMessage());
            return DataDirectory.NO_DATA;
        }
    }

    /** What the group's etcds tell, in addition. @param ownOffer a peer URL at which this process publishes its offer, or null */
    public ClusterView probed(ClusterView known, String ownOffer) {
        boolean isOffering = ownOffer != null;
        List<ProbeResult> found = probeGroup(known, isOffering);
        ClusterView view = known.withUrls(schemes(known, found, isOffering));
        return completed(view, view.urls().equals(known.urls()) ? found : probeGroup(view, isOffering), isOffering);
    }

    private List<ProbeResult> probeGroup(ClusterView known, boolean isOffering) {
        return prober.probe(places(known), isOffering ? known.peerUrl() : null);
    }

    /**
     * A port that is probed with the wrong scheme lists no members, so the other schemes are tried after such responses. A member
     * that has served knows its schemes, and an endpoint of the options has its own.
     */
    private EtcdUrls schemes(ClusterView known, List<ProbeResult> found, boolean isOffering) {
        EtcdUrls other = SchemeRules.alternative(options, known.urls());
        boolean mayHaveOtherSchemes = !other.equals(known.urls())
                && known.data().startedMember().isEmpty()
                && listed(found).findAny().isEmpty()
                && found.stream()
                        .anyMatch(probe ->
                                probe.problem() != null && !probe.peerUrl().isEmpty());
        List<ProbeResult> evidence = mayHaveOtherSchemes ? probeGroup(known.withUrls(other), isOffering) : found;
        return new SchemeRules(options, known.data(), evidence).urls();
    }

    /** Adds the members that the group's instances or the disk list elsewhere, and EC2's state of their instances. */
    private ClusterView completed(ClusterView known, List<ProbeResult> ofGroup, boolean isOffering) {
        DataDirectory data = known.data();
        List<ProbeResult> found = new ArrayList<>(ofGroup);
        List<EtcdMember> onDisk = data.membersOnDisk().members();
        // Members that are no instance of the group, or at other URLs, are seen only in the lists of those that are.
        // This node's own may run at other ports than the options have: its disk knows them.
        // A forced start must find the other members even if AWS is unreachable.
        boolean isForced = purpose == Purpose.START && EffectiveVariables.forcesNewCluster(options.variables());
        boolean probesAll = isForced || purpose == Purpose.START_WITHOUT_METADATA;
        Stream<EtcdMember> fromDisk = onDisk.stream().filter(m -> probesAll || m.id() == data.memberId());
        Set<String> probed = found.stream().map(ProbeResult::peerUrl).collect(Collectors.toSet());
        List<Place> further = Stream.concat(listed(found), fromDisk)
                .flatMap(m -> m.peerUrls().stream().filter(probed::add).map(url -> place(known.urls(), m, url)))
                .toList();
        // A dead member's address may be another cluster's by now.
        Set<Long> clusters = Stream.concat(
                        Stream.of(0L, data.clusterId()), found.stream().map(ProbeResult::clusterId))
                .collect(Collectors.toSet());
        prober.probe(further, isOffering ? known.peerUrl() : null).stream()
                .filter(x -> clusters.contains(x.clusterId()))
                .forEach(found::add);
        List<EtcdMember> members = Stream.concat(listed(found), onDisk.stream()).toList();
        // A member with its data where the cluster lists it restarts whatever EC2 knows of the others.
        boolean needsMore = purpose != Purpose.OWN_MEMBER
                && members.stream()
                        .anyMatch(m -> !data.isInitialised()
                                || m.id() == data.memberId() && !m.peerUrls().contains(known.peerUrl()));
        ScalingGroup group =
                needsMore ? groups.withMembersElsewhere(known.group(), members, known.urls()) : known.group();
        return new ClusterView(known.id(), known.address(), data, group, options, found, known.urls(), known.origin());
    }

    private static Stream<EtcdMember> listed(List<ProbeResult> found) {
        return found.stream().filter(p -> p.list() != null).flatMap(p -> p.list().members().stream());
    }

    private List<Place> places(ClusterView known) {
        Stream<Place> own = me == null ? Stream.empty() : Stream.of(place(known.urls(), me.id(), known.address()));
        Stream<Place> ofGroup = known.group().instances().stream()
                .filter(i -> i.lifecycle() != null && i.address() != null && !"terminated".equals(i.state()))
                .map(i -> place(known.urls(), i.id(), i.address()));
        Stream<Place> named = endpoints.stream().map(url -> new Place(url.toString(), url.toString(), ""));
        Map<String, Place> places = new LinkedHashMap<>();
        Stream.of(own, ofGroup, named).flatMap(s -> s).forEach(place -> places.putIfAbsent(place.clientUrl(), place));
        return List.copyOf(places.values());
    }

    private static Place place(EtcdUrls urls, String who, String address) {
        return new Place(who, urls.client(address), urls.peer(address));
    }

    private static Place place(EtcdUrls urls, EtcdMember m, String peerUrl) {
        String client = m.hasStarted() ? m.clientUrls().get(0) : urls.client(EtcdUrls.address(peerUrl));
        return new Place(m.label(), client, peerUrl);
    }
}
