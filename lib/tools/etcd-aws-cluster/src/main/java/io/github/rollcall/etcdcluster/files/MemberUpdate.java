package io.github.rollcall.etcdcluster.files;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A change to an existing member, which {@link RaftFiles} has read. */
@NullMarked
sealed interface MemberUpdate {
    long id();

    EtcdMember updated(EtcdMember old, EtcdMembership cluster);

    /** Returns the unconditional form of this update if the database shows that etcd has accepted it. */
    default MemberUpdate confirmedBy(EtcdMembership inDatabase) {
        return this;
    }

    /** Returns the list after this update. The list is unchanged if the member has been removed. */
    default EtcdMembership applyTo(EtcdMembership cluster) {
        return new EtcdMembership(
                cluster.clusterId(),
                cluster.members().stream()
                        .map(member -> member.id() == id() ? updated(member, cluster) : member)
                        .toList());
    }

    /** A member publishes its name and its client URLs at each start. */
    record Attributes(long id, String name, List<String> clientUrls) implements MemberUpdate {
        @Override
        public EtcdMember updated(EtcdMember old, EtcdMembership cluster) {
            return new EtcdMember(id, name, old.peerUrls(), clientUrls, old.learner());
        }
    }

    /** The peer URLs in a snapshot. */
    record PeerUrls(long id, List<String> urls) implements MemberUpdate {
        @Override
        public EtcdMember updated(EtcdMember old, EtcdMembership cluster) {
            return urls.isEmpty() ? old : new EtcdMember(id, old.name(), urls, old.clientUrls(), old.learner());
        }
    }

    /** A request for new peer URLs. etcd logs it first, and then rejects it if another member has one of the URLs. */
    record RequestedPeerUrls(long id, List<String> urls) implements MemberUpdate {
        /** After a restore with etcd 3.4, the database also lists former members, whose URLs are free. */
        @Override
        public MemberUpdate confirmedBy(EtcdMembership inDatabase) {
            EtcdMember stored = inDatabase.byId(id);
            return stored != null && stored.peerUrls().equals(urls) ? new PeerUrls(id, urls) : this;
        }

        @Override
        public EtcdMember updated(EtcdMember old, EtcdMembership cluster) {
            boolean isTaken = cluster.members().stream()
                    .anyMatch(other -> other.id() != id && !Collections.disjoint(other.peerUrls(), urls));
            return isTaken ? old : new PeerUrls(id, urls).updated(old, cluster);
        }
    }

    /** The member has a vote. A voting member never becomes a learner again. */
    record Voting(long id) implements MemberUpdate {
        @Override
        public EtcdMember updated(EtcdMember old, EtcdMembership cluster) {
            return new EtcdMember(id, old.name(), old.peerUrls(), old.clientUrls(), false);
        }
    }
}
