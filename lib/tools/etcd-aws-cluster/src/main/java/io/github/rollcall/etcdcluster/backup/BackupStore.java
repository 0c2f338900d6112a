package io.github.rollcall.etcdcluster.backup;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The backups of one etcd group. Every method throws a {@link io.github.rollcall.tool.RollcallException} if the store fails; a
 * failure is never reported as an empty result. Implementations are thread-safe.
 */
@NullMarked
public interface BackupStore {
    /** Returns the location of the store, in the form {@code s3://BUCKET/PREFIX}. */
    String url();

    /** Returns all backups, newest first. Other objects are ignored. */
    List<Backup> list();

    /**
     * Looks up a backup.
     *
     * @param key the backup's key, its name without the prefix, or its {@code s3://} URL
     * @return the backup, or empty if the store has confirmed that it does not exist
     */
    default Optional<Backup> find(String key) {
        return list().stream()
                .filter(backup -> key.equals(backup.key())
                        || key.equals(backup.name())
                        || key.equals(url() + "/" + backup.name()))
                .findFirst();
    }

    /**
     * Downloads a backup and verifies its digest. A damaged backup fails with exit code 65 and a message that names it.
     *
     * @param backup the backup to download
     * @param file the destination, which is replaced, is readable only by its owner, and is removed after a failure
     */
    void download(Backup backup, Path file);

    /**
     * Stores a snapshot. The backup becomes visible complete or not at all.
     *
     * @param snapshot a verified snapshot
     * @return the backup, after the store has confirmed its checksum and size
     */
    Backup upload(Snapshot snapshot);

    /**
     * Deletes a backup, provided that Rollcall wrote it.
     *
     * @param backup the backup to delete
     * @return false if the object was left alone because something else wrote it
     */
    boolean delete(Backup backup);
}
