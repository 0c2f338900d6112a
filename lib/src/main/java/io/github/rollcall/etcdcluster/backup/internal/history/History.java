package io.github.rollcall.etcdcluster.backup.internal.history;

import io.github.rollcall.etcdcluster.backup.Backup;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The life of one cluster from its founding or restore. Within a history the revision only grows, so the revision orders its
 * backups. Each new history gets a higher number than all that the store has, so the number orders the histories. Immutable.
 *
 * @param clusterId the cluster's ID, which a later history can have too
 * @param provenance that of the newest backup that has one, or else that of the restore
 * @param backups the backups in {@link #DATA_ORDER}, without the suspect ones
 * @param suspects the backups that were taken from a corrupt member
 * @param restore the record of the restore that started the history
 * @param hasUnnumberedStart true if the first backup does not state its history, as after an upgrade from version 0.3.0
 */
@NullMarked
public record History(
        long clusterId,
        Provenance provenance,
        List<Backup> backups,
        List<Backup> suspects,
        Optional<RestoreRecord> restore,
        boolean hasUnnumberedStart) {
    /** Sorts the backups of one history from the oldest data to the newest. */
    public static final Comparator<Backup> DATA_ORDER = Comparator.comparingLong(Backup::revision)
            .thenComparing(Backup::time)
            .thenComparing(Backup::key);

    /** Sorts histories from the oldest to the newest. Clocks matter only between histories without a number. */
    static final Comparator<History> ORDER =
            Comparator.comparingLong(History::number).thenComparing(History::lastTime);

    public long number() {
        return provenance.history();
    }

    /** Returns the group's label, or an empty string if the group is not known. */
    public String group() {
        return provenance.isNumbered() ? provenance.group() : "";
    }

    /** Returns the backup with the newest data. */
    public Optional<Backup> newest() {
        return backups.isEmpty() ? Optional.empty() : Optional.of(backups.get(backups.size() - 1));
    }

    /** Returns the highest revision that the cluster is known to have had. */
    public long revision() {
        return Math.max(
                newest().map(Backup::revision).orElse(0L),
                restore.map(RestoreRecord::revision).orElse(0L));
    }

    /** Returns true if one of the history's backups has this key. */
    public boolean has(String key) {
        return all().anyMatch(backup -> backup.key().equals(key));
    }

    /** Returns a phrase for a message, which names the group and the newest backup. */
    public String describe() {
        String owner = group().isEmpty() ? "an unknown group" : "the group " + group();
        return owner + " has "
                + newest().map(Backup::describe)
                        .orElse("the cluster " + Long.toHexString(clusterId) + " without a usable backup");
    }

    /** Returns true if this history took a backup after the other had started, so that both clusters existed at once. */
    boolean outlived(History other) {
        if (provenance.isNumbered() && other.provenance.isNumbered()) {
            return provenance.newestSeen() >= other.number();
        }
        return lastTime().isAfter(other.firstTime());
    }

    /** Returns true if the other history was restored from this one, which has taken no backup since. */
    boolean isReplacedBy(History other) {
        String parent = other.provenance.restoredFrom();
        boolean isParent =
                backups.isEmpty() ? !parent.isEmpty() && parent.equals(provenance.restoredFrom()) : has(parent);
        return other.number() > number() && isParent && !(provenance.isNumbered() && outlived(other));
    }

    /** Members without a quorum can upload late, so their backups count only if there are no others. */
    Instant firstTime() {
        return Stream.concat(
                        backups.stream().filter(History::hadQuorum).map(Backup::time),
                        restore.map(RestoreRecord::time).stream())
                .min(Comparator.naturalOrder())
                .orElseGet(this::lastTime);
    }

    Instant lastTime() {
        return Stream.concat(all().map(Backup::time), restore.map(RestoreRecord::time).stream())
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }

    Stream<Backup> all() {
        return Stream.concat(backups.stream(), suspects.stream());
    }

    static boolean hadQuorum(Backup backup) {
        return !backup.key().endsWith("_noquorum.db");
    }
}
