package io.github.rollcall.etcdcluster.probe;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.EtcdStatus;
import io.github.rollcall.tool.RollcallException;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * What was found of etcd at one address, on its client and its peer port. Immutable.
 *
 * @param who the instance, or else the URL, for people
 * @param peerUrl empty where only clients' URLs are known
 */
public record ProbeResult(String who, String clientUrl, String peerUrl, Port client, Port peer) {

    public enum PortState {
        OPEN,
        /** Refuses it: the host is up, and nothing listens. */
        REFUSED,
        /** Nothing came back: the host is off, not up yet, or cut off from here. */
        SILENT
    }

    /**
     * What was found on a port; what there is not is null.
     *
     * @param status what the member reports of itself on its client port, with a leader only if it had a quorum to read from
     * @param list the members that it lists; on a peer port it is there when another member could talk to it, too
     * @param offer what etcd-aws-cluster publishes on a peer port as long as no etcd runs
     * @param problem what came in place of an answer that can be understood
     * @param servesWithoutStatus whether the member has denied its status, but has confirmed a read before it listed the members
     */
    public record Port(
            PortState state,
            EtcdStatus status,
            EtcdMembership list,
            BootstrapOffer offer,
            RollcallException problem,
            boolean servesWithoutStatus) {
        public Port(
                PortState state,
                EtcdStatus status,
                EtcdMembership list,
                BootstrapOffer offer,
                RollcallException problem) {
            this(state, status, list, offer, problem, false);
        }

        public static Port unanswered(PortState state) {
            return new Port(state, null, null, null, null);
        }

        public static Port notUnderstood(RollcallException problem) {
            return new Port(PortState.OPEN, null, null, null, problem);
        }

        static Port listedWithQuorum(EtcdMembership list) {
            return new Port(PortState.OPEN, null, list, null, null, true);
        }

        /** Why no member of the cluster was found there. */
        public String words() {
            if (problem != null) {
                return problem.getMessage();
            }
            return switch (state) {
                case OPEN -> "no member of this cluster responds";
                case REFUSED -> "connection refused";
                case SILENT -> "unreachable";
            };
        }
    }

    public enum Kind {
        /** A voting member of a cluster that has a quorum. */
        SERVING,
        /** A learner of a cluster that has a quorum. */
        LEARNING,
        /** A member of a cluster that has had a quorum, and shows none now. */
        LEADERLESS,
        /** A first node of a new cluster that has not had its first quorum. */
        BOOTSTRAPPING,
        /** Something answers, and it cannot be understood: TLS, authentication, another program. */
        UNREADABLE,
        /** Something takes connections and does not answer: starting, paused, overloaded. */
        UNRESPONSIVE,
        /** No etcd runs, and etcd-aws-cluster reports that there is no data for one. */
        NO_DATA,
        /** Nothing came back, not even a refusal. */
        SILENT,
        /** The host refuses connections: no etcd runs there now, whether or not there is data for one. */
        NOT_LISTENING;

        @Override
        public String toString() {
            return this == SILENT
                    ? "unreachable"
                    : name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /** Classifies the result. The predicate recognizes the member list of a new cluster that has never had a quorum. */
    public Kind kind(Predicate<EtcdMembership> isFounding) {
        EtcdStatus status = status();
        if (client.servesWithoutStatus) {
            return Kind.SERVING;
        }
        if (status != null && status.leader() != 0 && (status.learner() || list() != null)) {
            return status.learner() ? Kind.LEARNING : Kind.SERVING;
        }
        if (problem() != null) {
            return Kind.UNREADABLE;
        }
        if (status != null || list() != null) {
            return status == null && isFounding.test(list()) ? Kind.BOOTSTRAPPING : Kind.LEADERLESS;
        }
        if (isThere()) {
            return Kind.UNRESPONSIVE;
        }
        if (peer.offer != null && client.state == PortState.REFUSED) {
            return Kind.NO_DATA;
        }
        return client.state == PortState.SILENT || peer.state == PortState.SILENT ? Kind.SILENT : Kind.NOT_LISTENING;
    }

    public EtcdStatus status() {
        return client.status;
    }

    public boolean isOf(EtcdMember m) {
        return status() != null && status().memberId() == m.id();
    }

    /** The members as its client port lists them, or else its peer port, or null. */
    public EtcdMembership list() {
        return client.list != null ? client.list : peer.list;
    }

    public BootstrapOffer offer() {
        return peer.offer;
    }

    /** What came in place of an answer that can be understood, or null. */
    public RollcallException problem() {
        return client.problem != null ? client.problem : status() == null ? peer.problem : null;
    }

    /** Whether anything is there, other than etcd-aws-cluster in place of an etcd. */
    public boolean isThere() {
        return client.state == PortState.OPEN || peer.state == PortState.OPEN && peer.offer == null;
    }

    /** The cluster that it belongs to, as an unsigned number; 0 where it reports none. */
    public long clusterId() {
        return status() != null ? status().clusterId() : list() != null ? list().clusterId() : 0;
    }
}
