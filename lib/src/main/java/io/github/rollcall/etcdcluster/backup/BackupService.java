package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.tool.Log;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Takes backups and applies the retention rules. Each method makes one attempt and throws a
 * {@link io.github.rollcall.tool.RollcallException} if it fails. Thread-safe.
 */
@NullMarked
public final class BackupService {
    private final SnapshotTaker snapshots;
    private final BackupStore store;
    private final Retention retention;
    private final Log log = Log.of("backup");

    BackupService(SnapshotTaker snapshots, BackupStore store, Retention retention) {
        this.snapshots = snapshots;
        this.store = store;
        this.retention = retention;
    }

    /** Returns the store that receives the backups. */
    public BackupStore store() {
        return store;
    }

    /**
     * Takes a snapshot, verifies it and uploads it.
     *
     * @param members client URLs, of which the first that has a quorum is used
     * @return the stored backup
     */
    public Backup take(List<URI> members) {
        return upload(snapshots.take(members));
    }

    /**
     * Backs up a member that has lost its quorum and is about to be terminated. Such a member can be behind the cluster, so it is
     * backed up only if its revision is higher than that of the cluster's newest backup.
     *
     * @param member the client URL of the member
     * @return the stored backup, or empty if the store already has the member's data
     */
    public Optional<Backup> rescue(URI member) {
        List<Backup> stored = store.list();
        return snapshots
                .takeIf(member, report -> Backup.latest(stored.stream()
                                .filter(backup -> backup.clusterId() == report.clusterId())
                                .toList())
                        .map(newest -> report.revision() > newest.revision())
                        .orElse(true))
                .map(this::upload);
    }

    private Backup upload(Snapshot snapshot) {
        try (snapshot) {
            Backup backup = store.upload(snapshot);
            log.info("stored", "key", backup.key(), "revision", backup.revision(), "bytes", backup.size());
            return backup;
        }
    }

    /**
     * Deletes the older backups of the same cluster that the retention rules no longer keep.
     *
     * @param verified the backup that {@link #take} has just returned
     */
    public void prune(Backup verified) {
        for (Backup expired : retention.expired(store.list(), verified)) {
            if (store.delete(expired)) {
                log.info("deleted an expired backup", "key", expired.key());
            } else {
                log.debug("kept an object that Rollcall did not write", "key", expired.key());
            }
        }
    }

    /**
     * Checks that a member has a quorum and that the store can be listed, and logs what a backup would do.
     *
     * @param members client URLs, as for {@link #take}
     */
    public void dryRun(List<URI> members) {
        EtcdMaintenance.Report member = snapshots.inspect(members);
        log.info(
                "would store a snapshot in " + store.url(),
                "member",
                Long.toHexString(member.memberId()),
                "bytes",
                member.size(),
                "backups",
                store.list().size());
    }
}
