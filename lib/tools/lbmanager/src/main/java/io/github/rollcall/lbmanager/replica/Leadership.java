package io.github.rollcall.lbmanager.replica;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.etcd.LeaderElection;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Threads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Decides whether this replica may change load balancers, and reports when that changes. Implementations are thread-safe. */
@NullMarked
public sealed interface Leadership {
    /** Receives changes of leadership in order. Its methods must be quick. */
    interface Listener {
        void elected();

        void deposed();
    }

    /** Begins to seek leadership. */
    void start(Listener listener, Threads threads);

    /** Throws a {@link RollcallException} unless this replica is the leader. */
    void require();

    /** Makes a transaction conditional on this replica being the leader. */
    EtcdTransaction fence(EtcdTransaction transaction);

    /** Lets another replica lead, if there is one, and then seeks leadership again. */
    void stepDown();

    /** Gives leadership up permanently. */
    void resign();

    /** Returns true if there may be other replicas. */
    boolean isContested();

    /** Returns the leader as it was last seen, or an empty string if it is not known. */
    String leader();

    /** The only replica, which always leads. */
    final class Standalone implements Leadership {
        @Override
        public void start(Listener listener, Threads threads) {
            listener.elected();
        }

        @Override
        public void require() {}

        @Override
        public EtcdTransaction fence(EtcdTransaction transaction) {
            return transaction;
        }

        @Override
        public void stepDown() {}

        @Override
        public void resign() {}

        @Override
        public boolean isContested() {
            return false;
        }

        @Override
        public String leader() {
            return "this process (no --ha)";
        }
    }

    /** One of several replicas that elect a leader through etcd. */
    final class Elected implements Leadership {
        private final LeaderElection election;

        public Elected(EtcdConnection etcd, String key, Duration ttl) {
            election = new LeaderElection(etcd, key, processName(), ttl);
        }

        private static String processName() {
            long pid = ProcessHandle.current().pid();
            try {
                return InetAddress.getLocalHost().getHostName() + " pid " + pid;
            } catch (UnknownHostException e) {
                return "pid " + pid;
            }
        }

        @Override
        public void start(Listener listener, Threads threads) {
            election.onChange(term -> {
                if (term > 0) {
                    listener.elected();
                } else {
                    listener.deposed();
                }
            });
            threads.start("election", election::run);
        }

        @Override
        public void require() {
            election.requireLeader();
        }

        @Override
        public EtcdTransaction fence(EtcdTransaction transaction) {
            return election.fence(transaction);
        }

        @Override
        public void stepDown() {
            election.stepDown();
        }

        @Override
        public void resign() {
            election.resign();
        }

        @Override
        public boolean isContested() {
            return true;
        }

        @Override
        public String leader() {
            return election.leader();
        }
    }
}
