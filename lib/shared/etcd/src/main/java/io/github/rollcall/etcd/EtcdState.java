package io.github.rollcall.etcd;

import java.time.Duration;
import java.time.Instant;

/** etcd as of an answer. Immutable. @param cluster its id, as a decimal number without sign; empty before the first answer */
public record EtcdState(String cluster, long revision, Instant at) {
    static final EtcdState UNKNOWN = new EtcdState("", 0, Instant.EPOCH);

    /** Why this is another etcd than before, or one that was restored to an earlier state; null where it is neither. */
    public String resetSince(EtcdState before) {
        // More than any etcd writes: as with etcdutl snapshot restore --bump-revision.
        long most = before.revision
                + 100_000 * (Math.max(0, Duration.between(before.at, at).toSeconds()) + 1);
        boolean isReset = !cluster.equals(before.cluster) || revision < before.revision || revision > most;
        return before.equals(UNKNOWN) || !isReset
                ? null
                : "the etcd cluster was replaced or restored from a backup: its cluster id was " + before.cluster
                        + " and its revision " + before.revision + ", and they are " + cluster + " and " + revision
                        + " now";
    }
}
