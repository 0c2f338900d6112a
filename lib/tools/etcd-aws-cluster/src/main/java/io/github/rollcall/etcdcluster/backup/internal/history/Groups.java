package io.github.rollcall.etcdcluster.backup.internal.history;

import io.github.rollcall.etcd.EtcdMember;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Tells what Auto Scaling knows about the groups that use a store. Thread-safe. */
@NullMarked
public interface Groups {
    /** For a caller without access to Auto Scaling. */
    Groups UNKNOWN = new Groups() {
        @Override
        public Succession.Group of(List<EtcdMember> members) {
            return Succession.Group.UNKNOWN;
        }

        @Override
        public Requester requester(String name) {
            return new Requester(GroupId.named(name), Requester.NO_GROUP.neighbors());
        }
    };

    /** Returns the group of a cluster's members. A failure leaves the group unconfirmed, and never prevents a backup. */
    Succession.Group of(List<EtcdMember> members);

    /** Returns the group with this name as a requester of a backup. */
    Requester requester(String name);
}
