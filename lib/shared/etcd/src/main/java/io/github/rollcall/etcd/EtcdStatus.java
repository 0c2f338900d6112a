package io.github.rollcall.etcd;

/**
 * What a member of an etcd cluster says of itself. Ids are to be read as unsigned.
 *
 * @param leader the id of the leader that it knows, or 0 @param appliedIndex of its log; 0 before etcd 3.4
 */
public record EtcdStatus(
        long clusterId, long memberId, String version, long leader, long appliedIndex, boolean learner) {}
