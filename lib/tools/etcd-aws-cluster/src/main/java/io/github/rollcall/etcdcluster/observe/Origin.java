package io.github.rollcall.etcdcluster.observe;

import io.github.rollcall.etcdcluster.history.Backup;
import org.jspecify.annotations.NullMarked;

/** The data that a new cluster would start with. Immutable. */
@NullMarked
public sealed interface Origin {
    /**
     * Returns the {@code initial-cluster-token} of a cluster with this origin. Founders agree on the token, and etcd derives the
     * member ids and the cluster id from it.
     *
     * @param base the value of {@code --token}, or its default
     */
    default String token(String base) {
        return base;
    }

    /** No store is configured, the store has no backups, or {@code --restore never} is given. */
    record Empty() implements Origin {}

    /**
     * Every founder restores this backup.
     *
     * @param bump the amount that is added to the revision; 0 if the restore command cannot do that
     * @param attempt is 1, unless an earlier restore of this backup has already used the resulting cluster ID
     */
    record FromBackup(Backup backup, long bump, int attempt) implements Origin {
        /** Founders that restored different files, or used different bumps, would otherwise get one id for different data. */
        @Override
        public String token(String base) {
            return base + "-restore-" + backup.digest() + "-" + bump + (attempt == 1 ? "" : "-" + attempt);
        }
    }

    /**
     * No cluster may be founded now: the store is unread or unreachable, or the operator has to choose.
     *
     * @param summary a phrase that the other founders log after this node's name
     */
    record Blocked(String summary, Decision.Halt halt) implements Origin {}
}
