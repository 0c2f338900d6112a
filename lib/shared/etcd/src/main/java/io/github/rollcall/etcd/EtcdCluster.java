package io.github.rollcall.etcd;

import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.etcd.jetcd.cluster.Member;
import java.net.URI;
import java.util.List;

/**
 * The members of a cluster: etcd's Cluster and Maintenance services. A change of members needs a quorum, and comes back with the
 * list that it made. Every method throws as {@link EtcdConnection}. Thread-safe.
 */
public final class EtcdCluster {
    private final EtcdConnection etcd;

    EtcdCluster(EtcdConnection etcd) {
        this.etcd = etcd;
    }

    /** The members, as the endpoint asked knows them by itself, also without a quorum; after a read, at least as of that. */
    public EtcdMembership members() {
        var answer = etcd.ask(c -> c.getClusterClient().listMember());
        return membership(answer.getHeader().getClusterId(), answer.getMembers());
    }

    /** Adds a member. @param learner whether it does not vote until it is promoted @return the list by then, with it in it */
    public EtcdMembership add(String peerUrl, boolean learner) {
        var answer = etcd.ask(c -> c.getClusterClient().addMember(List.of(URI.create(peerUrl)), learner));
        return membership(answer.getHeader().getClusterId(), answer.getMembers());
    }

    /** Makes a voter of a learner; etcd refuses as long as its log is behind. @return the list by then */
    public EtcdMembership promote(long id) {
        var answer = etcd.ask(c -> c.getClusterClient().promoteMember(id));
        return membership(answer.getHeader().getClusterId(), answer.getMembers());
    }

    /** Changes where the others reach a member. @return the list by then */
    public EtcdMembership updatePeerUrls(long id, List<String> peerUrls) {
        List<URI> urls = peerUrls.stream().map(URI::create).toList();
        var answer = etcd.ask(c -> c.getClusterClient().updateMember(id, urls));
        return membership(answer.getHeader().getClusterId(), answer.getMembers());
    }

    /** Removes a member. @return the list by then, without it */
    public EtcdMembership remove(long id) {
        var answer = etcd.ask(c -> c.getClusterClient().removeMember(id));
        return membership(answer.getHeader().getClusterId(), answer.getMembers());
    }

    /** What the endpoint asked says of itself: also without a quorum, and as a learner. */
    public EtcdStatus status() {
        StatusResponse answer = etcd.ask(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
        return new EtcdStatus(
                answer.getHeader().getClusterId(),
                answer.getHeader().getMemberId(),
                answer.getVersion(),
                answer.getLeader(),
                answer.getRaftAppliedIndex(),
                answer.getIsLearner());
    }

    /** Returns the size in bytes of the endpoint's database file, which is what etcd compares with its quota. */
    public long databaseSize() {
        return etcd.ask(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                .getDbSize();
    }

    /**
     * Transfers leadership. The endpoint must be the current leader.
     *
     * @param id the voting member that becomes the leader
     */
    public void moveLeader(long id) {
        etcd.ask(
                MaintenanceGrpc.getMoveLeaderMethod(),
                MoveLeaderRequest.newBuilder().setTargetID(id).build());
    }

    private static EtcdMembership membership(long clusterId, List<Member> members) {
        return new EtcdMembership(
                clusterId,
                members.stream()
                        .map(m -> new EtcdMember(
                                m.getId(),
                                m.getName(),
                                m.getPeerURIs().stream().map(URI::toString).toList(),
                                m.getClientURIs().stream().map(URI::toString).toList(),
                                m.isLearner()))
                        .toList());
    }
}
