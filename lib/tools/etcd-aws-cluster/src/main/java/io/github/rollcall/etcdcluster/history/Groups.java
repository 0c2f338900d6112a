package io.github.rollcall.etcdcluster.history;

import io.github.rollcall.etcd.EtcdMember;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Tells what Auto Scaling knows about the groups that use a store. Thread-safe. */
@NullMarked
public interface Groups {
    /** Returns the group of a cluster's members. A failure leaves the group unconfirmed, and never prevents a backup. */
    Succession.Group of(List<EtcdMember> members);

    /** Returns the group with this name as a requester of a backup. */
    Requester requester(String name);
}
