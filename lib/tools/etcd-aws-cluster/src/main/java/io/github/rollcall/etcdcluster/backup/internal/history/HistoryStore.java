package io.github.rollcall.etcdcluster.backup.internal.history;

import io.github.rollcall.etcdcluster.backup.Backup;
import io.github.rollcall.etcdcluster.backup.BackupStore;
import io.github.rollcall.etcdcluster.backup.Snapshot;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** A backup store that also keeps provenance. Methods fail as those of {@link BackupStore} do. Thread-safe. */
@NullMarked
public interface HistoryStore extends BackupStore {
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
        static final Description NONE = new Description(Provenance.NONE, Instant.EPOCH);
    }

    /** Returns the store itself, or else a view of it in which no backup has a provenance. */
    static HistoryStore of(BackupStore store) {
        return store instanceof HistoryStore own ? own : new PlainStore(store);
    }

    /** Returns what precedes the name in the key of a backup. */
    default String prefix() {
        return "";
    }

    Contents contents();

    /** Like {@link #find}, but may also find a snapshot under another name, such as a file from {@code etcdctl snapshot save}. */
    default Optional<Backup> locate(String key) {
        return find(key);
    }

    /** Returns empty if the backup has been deleted. */
    Optional<Description> describe(Backup backup);

    /** Stores a snapshot together with its provenance. */
    Backup upload(Snapshot snapshot, Provenance provenance);

    /** Reads a small object below the prefix. Returns empty if it does not exist. */
    Optional<String> read(String name);

    /** Writes a small object below the prefix. */
    void write(String name, String text);
}
