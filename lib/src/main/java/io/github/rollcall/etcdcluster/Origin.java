package io.github.rollcall.etcdcluster;

import io.github.rollcall.etcdcluster.backup.Backup;
import io.github.rollcall.tool.Digests;
import org.jspecify.annotations.NullMarked;

/** The data that a new cluster would start with. Immutable. */
@NullMarked
sealed interface Origin {
    /**
     * Returns the {@code initial-cluster-token} of a cluster with this origin. Founders agree on the token, and etcd derives the
     * member ids and the cluster id from it.
     *
     * @param base the value of {@code --token}, or its default
     */
    default String token(String base, String initialCluster) {
        return base;
    }

    /** No store is configured, the store has no backups, or {@code --restore never} is given. */
    record Empty() implements Origin {}

    /**
     * Every founder restores this backup.
     *
     * @param bump the amount that is added to the revision; 0 if the restore command cannot do that
     */
    record FromBackup(Backup backup, long bump) implements Origin {
        /**
         * Founders that restored different files, or used different bumps, would otherwise get one cluster id for different data.
         * The digest of the list gives new instances a new cluster id even if they reuse the addresses of an earlier restore.
         */
        @Override
        public String token(String base, String initialCluster) {
            return base + "-restore-" + backup.digest() + "-" + bump + "-" + Digests.of(initialCluster, 8);
        }
    }

    /**
     * No cluster may be founded now: the store is unread or unreachable, or the operator has to choose.
     *
     * @param summary a phrase that the other founders log after this node's name
     */
    record Blocked(String summary, Decision.Halt halt) implements Origin {}
}
