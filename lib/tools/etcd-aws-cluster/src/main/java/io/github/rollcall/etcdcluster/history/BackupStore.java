package io.github.rollcall.etcdcluster.history;

import io.github.rollcall.etcdcluster.snapshot.BackupProgress;
import io.github.rollcall.etcdcluster.snapshot.DownloadedBackup;
import io.github.rollcall.etcdcluster.snapshot.Snapshot;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The backups of one etcd group. Every method throws a {@link io.github.rollcall.tool.RollcallException} if the store fails; a
 * failure is never reported as an empty result. Implementations are thread-safe.
 */
@NullMarked
public interface BackupStore {
    /**
     * Everything directly below the prefix.
     *
     * @param backups the backups in the order of their uploads, according to the store's clock
     * @param records the names of the {@link RestoreRecord} objects
     * @param others the first few keys of other objects and of longer prefixes
     */
    record Contents(List<Backup> backups, List<String> records, List<String> others) {}

    /**
     * What the store knows about a backup beyond its name.
     *
     * @param provenance where the backup comes from
     * @param storedAt when the object was written, according to the store's clock
     */
    record Description(Provenance provenance, Instant storedAt) {
        public static final Description NONE = new Description(Provenance.NONE, Instant.EPOCH);
    }

    /** Returns the location of the store, in the form {@code s3://BUCKET/PREFIX}. */
    String url();

    /** Returns what precedes the name in the key of a backup. */
    default String prefix() {
        return "";
    }

    Contents contents();

    /** Returns all backups, newest first. Other objects are ignored. */
    default List<Backup> list() {
        return contents().backups().stream().sorted(Backup.NEWEST_FIRST).toList();
    }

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

    /** Like {@link #find}, but may also find a snapshot under another name, such as a file from {@code etcdctl snapshot save}. */
    default Optional<Backup> locate(String key) {
        return find(key);
    }

    /** Returns empty if the backup has been deleted. */
    Optional<Description> describe(Backup backup);

    /**
     * Downloads a backup and verifies its digest and its structure. A damaged backup fails with exit code 65 and a message that names it.
     *
     * @param backup the backup to download
     * @param file the destination, which is replaced, is readable only by its owner, and is removed after a failure
     */
    DownloadedBackup download(Backup backup, Path file, BackupProgress progress);

    /**
     * Stores a snapshot with its provenance. The backup becomes visible complete or not at all.
     *
     * @param snapshot a verified snapshot
     * @return the backup, after the store has confirmed its checksum and size
     */
    Backup upload(Snapshot snapshot, Provenance provenance);

    /**
     * Deletes a backup, provided that Rollcall wrote it.
     *
     * @param backup the backup to delete
     * @return false if the object was left alone because something else wrote it
     */
    boolean delete(Backup backup);

    /** Reads a small object below the prefix. Returns empty if it does not exist. */
    Optional<String> read(String name);

    /** Writes a small object below the prefix. */
    void write(String name, String text);
}
