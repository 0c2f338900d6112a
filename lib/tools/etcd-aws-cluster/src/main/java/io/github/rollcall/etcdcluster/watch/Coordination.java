package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.LeaderElection;
import io.github.rollcall.etcdcluster.watch.LocalMember.Serving;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Threads;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Elects the coordinator, which is the one node that takes backups, removes members and defragments. The election is a leased key
 * in etcd. A full database accepts no such key, so the node of the Raft leader takes over in that case. Thread-safe.
 *
 * <p>The election and {@code LeaveLock} each use a leased key. During an alarm, etcd rejects both. The node of etcd's leader
 * then coordinates a full database, and a member leaves without the key. A coordinator that fails three backups in a row lets
 * another node try.
 */
@NullMarked
public class Coordination implements AutoCloseable {
    static final String KEY = "/etcd-aws-cluster/coordinator";

    private static final Duration TTL = Duration.ofSeconds(15);

    private final EtcdConnection etcd;
    private final LocalMember local;
    private final String instanceId;
    private final Threads threads;
    private volatile Optional<LeaderElection> election = Optional.empty();
    private volatile boolean isStandIn;
    private boolean isClosed;

    public Coordination(EtcdConnection etcd, LocalMember local, String instanceId, Threads threads) {
        this.etcd = etcd;
        this.local = local;
        this.instanceId = instanceId;
        this.threads = threads;
    }

    /** Takes part in the election while the local member is serving. Call this after each health check. */
    synchronized void update() {
        if (isClosed || !(local.health() instanceof Serving serving)) {
            withdraw();
            return;
        }
        if (election.isEmpty()) {
            LeaderElection campaign = new LeaderElection(etcd, KEY, instanceId, TTL);
            election = Optional.of(campaign);
            threads.start("election", campaign::run);
        }
        isStandIn = serving.alarms().contains("NOSPACE")
                && serving.report().leaderId() == serving.report().memberId()
                && isVacant();
    }

    public boolean isCoordinator() {
        return isStandIn || election.filter(LeaderElection::isLeaseValid).isPresent();
    }

    /** Lets another node try, after this node has repeatedly failed at the work. */
    void stepDown() {
        election.ifPresent(LeaderElection::stepDown);
    }

    /** Describes this node's role for the status page. */
    String role() {
        if (isCoordinator()) {
            return "coordinator";
        }
        return election.map(LeaderElection::leader)
                .filter(leader -> !leader.isEmpty())
                .map(leader -> "standby; the coordinator is " + leader)
                .orElse("standby");
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        withdraw();
    }

    private void withdraw() {
        Optional<LeaderElection> previous = election;
        election = Optional.empty();
        isStandIn = false;
        previous.ifPresent(LeaderElection::resign);
    }

    private boolean isVacant() {
        try {
            return etcd.get(KEY).isEmpty();
        } catch (RollcallException e) {
            Log.of("watch").trace(e);
            return false;
        }
    }
}
