package io.github.rollcall.etcdcluster.health;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.process.Status.Level;
import org.jspecify.annotations.NullMarked;

/**
 * The state of one member, as this node observed it.
 *
 * @param reason why the member is not serving, or an empty string
 */
@NullMarked
public record MemberCondition(EtcdMember member, State state, String reason) {
    /** The states of a member. */
    public enum State {
        LEADER("leader", Level.OK),
        FOLLOWER("voting member", Level.OK),
        LEARNER("learner", Level.WARNING),
        NOT_STARTED("not started", Level.WARNING),
        NO_QUORUM("no quorum", Level.ERROR),
        UNREACHABLE("unreachable", Level.ERROR),
        /** The member has not been checked yet, or it refused the check. */
        UNKNOWN("unknown", Level.WARNING);

        private final String label;
        private final Level level;

        State(String label, Level level) {
            this.label = label;
            this.level = level;
        }

        /** Returns how the status page marks the state. */
        public Level level() {
            return level;
        }

        @Override
        public String toString() {
            return label;
        }
    }

    /** Returns true if the member votes and has confirmed a read with a quorum. */
    public boolean isServing() {
        return state == State.LEADER || state == State.FOLLOWER;
    }
}
