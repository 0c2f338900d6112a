package io.github.rollcall.etcdcluster.observe;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.EtcdUrls;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.group.GroupInstance;
import io.github.rollcall.etcdcluster.group.ScalingGroup;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Kind;
import io.github.rollcall.tool.IpAddress;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * All that a {@link Decision} depends on, as one observation found it, and what follows from it. Immutable.
 *
 * @param address where other members reach this instance
 * @param probes what was found of etcd on each instance, this one included, and at each URL of members elsewhere
 * @param urls the schemes and the ports of this node and of the group's other instances
 * @param origin the data that a new cluster would start with
 */
public record ClusterView(
        String id,
        String address,
        DataDirectory data,
        ScalingGroup group,
        ClusterOptions options,
        List<ProbeResult> probes,
        EtcdUrls urls,
        Origin origin) {
    public static final Comparator<ProbeResult> BY_APPLIED_INDEX =
            Comparator.comparing(s -> s.status() == null ? 0 : s.status().appliedIndex(), Long::compareUnsigned);

    public ClusterView(
            String id,
            String address,
            DataDirectory data,
            ScalingGroup group,
            ClusterOptions options,
            List<ProbeResult> probes) {
        this(
                id,
                address,
                data,
                group,
                options,
                probes,
                new SchemeRules(options, data, probes).urls(),
                new Origin.Empty());
    }

    public ClusterView withOrigin(Origin other) {
        return new ClusterView(id, address, data, group, options, probes, urls, other);
    }

    public ClusterView withGroup(ScalingGroup other) {
        return new ClusterView(id, address, data, other, options, probes, urls, origin);
    }

    public ClusterView withUrls(EtcdUrls other) {
        return new ClusterView(id, address, data, group, options, probes, other, origin);
    }

    /** Returns the token that a new cluster with this view's origin would have. */
    public String foundingToken() {
        return origin.token(token());
    }

    public Kind kindOf(ProbeResult probe) {
        return probe.kind(this::mayBeFounders);
    }

    /** Founders may have restored any backup, so the exact token is checked later, by {@code BootstrapRules}. */
    private boolean mayBeFounders(EtcdMembership list) {
        // A restore drops the members' names until they have a quorum. Such a cluster cannot be joined as an existing
        // one.
        boolean isRestored = list.members().stream().allMatch(m -> m.name().isEmpty());
        return list.isFounding(token()) || (isUnstarted(list) && (isRestored || !(origin instanceof Origin.Empty)));
    }

    /** Returns true if the list has only the cluster's first members, and none of them has ever served. */
    private static boolean isUnstarted(EtcdMembership list) {
        List<Long> ids = list.members().stream().map(EtcdMember::id).toList();
        return !ids.isEmpty()
                && list.members().stream().noneMatch(EtcdMember::hasStarted)
                && list.clusterId() == EtcdMembership.clusterId(ids);
    }

    /** Returns the member lists that could be those of founders, with every member named. */
    public List<EtcdMembership> unstartedLists() {
        return probes.stream()
                .map(ProbeResult::list)
                .filter(list -> list != null && isUnstarted(list))
                .map(this::named)
                .toList();
    }

    /** Names each unnamed member after the instance at its address, so that all founders derive the same list. */
    public EtcdMembership named(EtcdMembership founders) {
        List<EtcdMember> members = founders.members().stream()
                .map(m -> {
                    GroupInstance there =
                            group.byAddress(EtcdUrls.address(m.peerUrls().get(0)));
                    String name = there == null ? "member-" + m.hexId() : there.id();
                    return m.name().isEmpty()
                            ? new EtcdMember(m.id(), name, m.peerUrls(), m.clientUrls(), m.learner())
                            : m;
                })
                .toList();
        return new EtcdMembership(founders.clusterId(), members);
    }

    /** Returns true if this node has no data and no member of a cluster that ever had a quorum responds. */
    public boolean mayFound() {
        return !data.isInitialised()
                && probes.stream().allMatch(p -> p.status() == null && (p.list() == null || isUnstarted(p.list())));
    }

    public String token() {
        return options.token(group.name());
    }

    public String peerUrl() {
        return urls().peer(address);
    }

    public String listenAddress() {
        String any = address.contains(":") ? "::" : "0.0.0.0";
        return options.listen == ClusterOptions.Listen.PRIVATE ? address : any;
    }

    /** This instance, as the group has it, or null. */
    public GroupInstance self() {
        return group.byId(id);
    }

    /** Why this instance is not to serve, in words, or null where the group counts it. */
    public String whyNotToServe() {
        GroupInstance self = self();
        return self == null ? "not in the group" : !self.counts() || !self.isAlive() ? self.words() : null;
    }

    /** A member that is this node: by its name, or at its peer URL and not another instance's, or at its address and with its data here. */
    public boolean isOurs(EtcdMember m) {
        return m.name().equals(id)
                || !ScalingGroup.isInstanceId(m.name()) && m.peerUrls().contains(peerUrl())
                || m.id() == data.memberId() && m.peerUrls().stream().anyMatch(this::isHere);
    }

    /** The member that is this node, of several one that has run, or null. */
    public EtcdMember ownMember(EtcdMembership cluster) {
        return cluster.members().stream()
                .filter(this::isOurs)
                .max(Comparator.comparing(EtcdMember::hasStarted))
                .orElse(null);
    }

    /** Whether other members find this node's etcd at one of these URLs. A host name may be anyone's, and is believed. */
    public boolean isReachedAt(List<String> peerUrls) {
        return peerUrls.stream()
                .anyMatch(url -> urls().isPeer(url) ? isHere(url) : IpAddress.canonical(EtcdUrls.address(url)) == null);
    }

    /** Whether a URL has an address of this instance, at any port. */
    private boolean isHere(String url) {
        String host = EtcdUrls.address(url);
        return host.equals(EtcdUrls.address(peerUrl()))
                || self() != null && self().addresses().contains(host);
    }

    public List<ProbeResult> found(Kind... kinds) {
        return probes.stream().filter(s -> Set.of(kinds).contains(kindOf(s))).toList();
    }

    /** What was found at a peer URL, or null where it was not probed. */
    public ProbeResult at(String peerUrl) {
        return probes.stream()
                .filter(x -> x.peerUrl().equals(peerUrl))
                .findFirst()
                .orElse(null);
    }

    /** Whether a member of the cluster answers at a peer URL, as it would answer another member. */
    public boolean isMemberAt(String peerUrl, long clusterId) {
        ProbeResult found = at(peerUrl);
        return found != null
                && found.peer().list() != null
                && found.peer().list().clusterId() == clusterId;
    }

    /** What a member reported of itself, wherever it was found, or null. */
    public ProbeResult of(EtcdMember m) {
        return probes.stream().filter(s -> s.isOf(m)).findFirst().orElse(null);
    }

    /** Whom to believe and to ask: the one with a quorum that has applied most of its cluster's log. Or null. */
    public ProbeResult mostUpToDateMember() {
        return found(Kind.SERVING).stream().max(BY_APPLIED_INDEX).orElse(null);
    }

    /** The members as the best of these lists them: who has a quorum goes before, then who has applied most of the log. Or null. */
    public EtcdMembership listedBy(Predicate<ProbeResult> condition) {
        return probes.stream()
                .filter(x -> x.list() != null && condition.test(x))
                .max(Comparator.comparing((ProbeResult x) -> kindOf(x) == Kind.SERVING)
                        .thenComparing(BY_APPLIED_INDEX))
                .map(ProbeResult::list)
                .orElse(null);
    }

    private List<ProbeResult> members() {
        return found(Kind.SERVING, Kind.LEADERLESS, Kind.LEARNING);
    }

    /** The members, or null where no cluster was found that ever had a quorum. */
    public EtcdMembership knownMembers() {
        return listedBy(members()::contains);
    }

    /** The ids of all clusters that ever had a quorum and of which a member answers. */
    public Set<Long> clusterIds() {
        return members().stream()
                .map(ProbeResult::clusterId)
                .filter(clusterId -> clusterId != 0)
                .collect(Collectors.toSet());
    }

    /** Whether a member, or something that may be it, answers. */
    public boolean answers(EtcdMember m) {
        return probes.stream().anyMatch(s -> mayBe(s, m));
    }

    /** The same, on another instance than this one: what runs here may be found under other URLs, too. */
    public boolean answersElsewhere(EtcdMember m) {
        return probes.stream().noneMatch(s -> s.isOf(m) && isHere(s.clientUrl()))
                && probes.stream().anyMatch(s -> mayBe(s, m) && !isHere(s.clientUrl()));
    }

    /** What does not tell its id is not taken for a member whose instance is terminated, or is this one: the address is another's by now. */
    private boolean mayBe(ProbeResult found, EtcdMember m) {
        GroupInstance itself = group.byId(m.name());
        boolean isElsewhere = m.name().equals(id)
                ? !isHere(found.clientUrl())
                : isGone(m) && (itself == null || "terminated".equals(itself.state()));
        return found.isOf(m)
                || !isElsewhere
                        && found.status() == null
                        && found.isThere()
                        && m.peerUrls().contains(found.peerUrl());
    }

    public boolean isGone(EtcdMember m) {
        return group.isGone(m, urls());
    }

    /** The other instance at whose address a member is listed, or null: a dead member's disk may be there, and about to start. */
    public GroupInstance instanceListedFor(EtcdMember m) {
        GroupInstance there = group.byAddress(EtcdUrls.address(m.peerUrls().get(0)));
        ProbeResult found = there == null ? null : at(urls().peer(there.address()));
        // One that runs a member of its own has only taken over the address.
        boolean isTaken = found != null && found.status() != null && !found.isOf(m);
        return there == null || there.id().equals(id) || isTaken ? null : there;
    }

    /** Whether nothing can be hidden behind a member where there is no quorum: it was found, has no data, or is gone. */
    public boolean isAccountedFor(EtcdMember m) {
        return isGone(m)
                || Arrays.asList(Kind.LEADERLESS, Kind.LEARNING, Kind.NO_DATA).contains(kindAt(m));
    }

    /** What was found where a member is listed, or null where that was not probed. */
    private Kind kindAt(EtcdMember m) {
        ProbeResult found = at(m.peerUrls().get(0));
        return found == null ? null : kindOf(found);
    }

    public static int voters(EtcdMembership cluster) {
        return (int) cluster.members().stream().filter(m -> !m.learner()).count();
    }

    public static int quorum(int voters) {
        return voters / 2 + 1;
    }

    public int healthyVoters(EtcdMembership cluster, Predicate<EtcdMember> condition) {
        return (int) cluster.members().stream()
                .filter(m -> !m.learner() && condition.test(m))
                .filter(m -> found(Kind.SERVING).stream().anyMatch(s -> s.isOf(m)))
                .count();
    }

    /** Whether what is left without a member would be a quorum, as far as can be seen from here. */
    public boolean canSpare(EtcdMembership cluster, EtcdMember gone) {
        int left = voters(cluster) - (gone.learner() ? 0 : 1);
        return left > 0 && healthyVoters(cluster, m -> m.id() != gone.id()) >= quorum(left);
    }

    /** The list with which the group's instances would start a new cluster, or null where it cannot be made yet. */
    public String firstList() {
        return group.whyIncomplete() != null
                ? null
                : group.firstMembers(options.maxMembers).stream()
                        .map(n -> n.id() + "=" + urls().peer(n.address()))
                        .sorted()
                        .collect(Collectors.joining(","));
    }

    /** The list of the first nodes that have started, where this node is in it; else null. */
    public String followedList() {
        List<ProbeResult> started = found(Kind.BOOTSTRAPPING);
        String list =
                started.isEmpty() ? "" : initialCluster(named(started.get(0).list()));
        return List.of(list.split(",")).contains(id + "=" + peerUrl()) ? list : null;
    }

    /** For {@code initial-cluster}. etcd compares the peer URLs, and of the names only this node's: others may be called by their id. */
    public String initialCluster(EtcdMembership cluster) {
        Set<String> taken = new HashSet<>(Set.of(id));
        return cluster.members().stream()
                .flatMap(m -> {
                    boolean isFree = m.name().matches("[A-Za-z0-9_.-]+") && taken.add(m.name());
                    String name = isOurs(m) ? id : isFree ? m.name() : "member-" + m.hexId();
                    return m.peerUrls().stream().map(url -> name + "=" + url);
                })
                .sorted()
                .collect(Collectors.joining(","));
    }

    public String missing(EtcdMembership cluster) {
        return cluster.members().stream()
                .filter(m -> of(m) == null)
                .map(m -> m.label() + " ("
                        + (isGone(m)
                                ? "its instance is gone"
                                : Objects.requireNonNullElse(kindAt(m), "no member of this cluster responds"))
                        + ")")
                .collect(Collectors.joining(", "));
    }

    public String findings() {
        String all = probes.stream()
                .map(x -> x.who() + " (" + kindOf(x)
                        + (x.clusterId() == 0 ? "" : ", cluster " + Long.toHexString(x.clusterId()))
                        + ")")
                .collect(Collectors.joining(", "));
        return all.isEmpty() ? "no instances" : all;
    }
}
