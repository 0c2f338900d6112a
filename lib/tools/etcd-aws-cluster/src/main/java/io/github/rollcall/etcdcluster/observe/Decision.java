package io.github.rollcall.etcdcluster.observe;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The next step for a node, and the reason for it. Immutable.
 */
@NullMarked
public sealed interface Decision {
    /** The kinds of decision, under the names that appear in the log. */
    enum Verdict {
        NEW,
        RESTORE,
        REJOIN,
        RESTART,
        JOIN,
        UPDATE_PEER_URL,
        EJECT,
        REPLACE,
        LEAVE,
        PROMOTE,
        DONE,
        WAIT,
        REFUSE;

        @Override
        public String toString() {
            return this == UPDATE_PEER_URL ? "update peer URL" : name().toLowerCase(Locale.ROOT);
        }
    }

    Verdict verdict();

    String reason();

    /** Returns the exit code if this decision is final. It is 0 unless the node has to wait or is refused. */
    default int exit() {
        return ExitCode.OK;
    }

    /** Start etcd as a founder of an empty cluster. */
    record New(String reason, String initialCluster) implements Decision {
        @Override
        public Verdict verdict() {
            return Verdict.NEW;
        }
    }

    /** Restore a backup, and start etcd as a founder of a cluster with that data. */
    record Restore(String reason, String initialCluster, Origin.FromBackup origin) implements Decision {
        @Override
        public Verdict verdict() {
            return Verdict.RESTORE;
        }
    }

    /** Start etcd as the member that is already listed and has never started. */
    record Rejoin(String reason, EtcdMembership cluster) implements Decision {
        @Override
        public Verdict verdict() {
            return Verdict.REJOIN;
        }
    }

    /** Start etcd with the existing data. */
    record Restart(String reason, String initialCluster) implements Decision {
        @Override
        public Verdict verdict() {
            return Verdict.RESTART;
        }
    }

    /** Add this node to the cluster. */
    record Join(String reason, EtcdMembership cluster) implements Decision {
        @Override
        public Verdict verdict() {
            return Verdict.JOIN;
        }
    }

    /** A change to one listed member. */
    sealed interface Change extends Decision {
        EtcdMember member();
    }

    /** Correct the peer URL of this node's member, so that the other members reach it again. */
    record UpdatePeerUrl(String reason, EtcdMember member) implements Change {
        @Override
        public Verdict verdict() {
            return Verdict.UPDATE_PEER_URL;
        }
    }

    /** Remove a member whose instance is terminated. */
    record Eject(String reason, EtcdMember member) implements Change {
        @Override
        public Verdict verdict() {
            return Verdict.EJECT;
        }
    }

    /** Remove this node's previous member, whose data is lost. The node then joins as a new member. */
    record Replace(String reason, EtcdMember member) implements Change {
        @Override
        public Verdict verdict() {
            return Verdict.REPLACE;
        }
    }

    /** Remove this node's member at the operator's request. */
    record Leave(String reason, EtcdMember member) implements Change {
        @Override
        public Verdict verdict() {
            return Verdict.LEAVE;
        }
    }

    /** Make this node's learner a voting member. */
    record Promote(String reason, EtcdMember member) implements Change {
        @Override
        public Verdict verdict() {
            return Verdict.PROMOTE;
        }
    }

    /** Nothing needs to be changed. */
    record Done(String reason) implements Decision {
        @Override
        public Verdict verdict() {
            return Verdict.DONE;
        }
    }

    /** A decision that ends the current attempt without a change. */
    sealed interface Halt extends Decision {
        RollcallException failure();
    }

    /**
     * Wait for a fault that may be temporary.
     *
     * @param origin the failure with whose message the reason ends, if any
     */
    record Wait(String reason, int exit, Optional<RollcallException> origin) implements Halt {
        public Wait(String reason) {
            this(reason, ExitCode.TEMPORARY);
        }

        public Wait(String reason, int exit) {
            this(reason, exit, Optional.empty());
        }

        @Override
        public Verdict verdict() {
            return Verdict.WAIT;
        }

        @Override
        public RollcallException failure() {
            RollcallException failure = new RollcallException(exit, reason);
            return origin.map(other -> Diagnosis.withFactsOf(other, failure)).orElse(failure);
        }
    }

    /**
     * Wait for something that every healthy first start waits for, such as an instance that is still booting.
     *
     * @param advice what the operator should check; it is shown only if the wait times out
     */
    record WaitForBoot(String reason, String advice) implements Halt {
        @Override
        public Verdict verdict() {
            return Verdict.WAIT;
        }

        @Override
        public int exit() {
            return ExitCode.TEMPORARY;
        }

        @Override
        public RollcallException failure() {
            return new RollcallException(exit(), reason + "; " + advice, new ExpectedWait());
        }
    }

    /**
     * Do nothing until the operator has corrected the problem.
     *
     * @param remedy is empty if the problem's text includes it
     */
    record Refuse(String problem, String remedy, int exit) implements Halt {
        public static Refuse withRemedy(String problem, String remedy) {
            return new Refuse(problem, remedy, ExitCode.CONFIG);
        }

        public Refuse(String reason, int exit) {
            this(reason, "", exit);
        }

        public Refuse(String reason) {
            this(reason, ExitCode.CONFIG);
        }

        @Override
        public Verdict verdict() {
            return Verdict.REFUSE;
        }

        @Override
        public String reason() {
            return String.valueOf(failure().getMessage());
        }

        @Override
        public RollcallException failure() {
            return RollcallException.withRemedy(exit, problem, remedy, null);
        }
    }

    /** Returns a wait after a transient failure, and otherwise a refusal with the failure's remedy. */
    static Halt halt(String subject, RollcallException failure) {
        String reason = subject + ": " + failure.getMessage();
        if (failure.isTransient()) {
            return new Wait(reason, failure.exit(), Optional.of(failure));
        }
        return Diagnosis.remedy(failure)
                .filter(remedy -> reason.endsWith("; " + remedy))
                .map(remedy ->
                        new Refuse(reason.substring(0, reason.lastIndexOf("; " + remedy)), remedy, failure.exit()))
                .orElseGet(() -> new Refuse(reason, failure.exit()));
    }

    /** Returns a wait if the exit code is that of a transient failure, and a refusal otherwise. */
    static Halt halt(int exit, String reason) {
        return new RollcallException(exit, reason).isTransient() ? new Wait(reason, exit) : new Refuse(reason, exit);
    }
}
