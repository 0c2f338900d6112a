package io.github.rollcall.etcdcluster.history;

import io.github.rollcall.etcd.EtcdMember;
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
 * @param recordProblem why that record cannot be read, or an empty string
 */
@NullMarked
public record History(
        long clusterId,
        Provenance provenance,
        List<Backup> backups,
        List<Backup> suspects,
        Optional<RestoreRecord> restore,
        String recordProblem) {
    /** Identifies a numbered history. */
    record Id(long clusterId, long number) {}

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

    boolean isNumbered() {
        return provenance.isNumbered();
    }

    /** Returns the group that the history records. */
    public GroupId group() {
        return isNumbered() ? provenance.group() : GroupId.UNKNOWN;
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
        String cluster = "the cluster " + Long.toHexString(clusterId) + " without a usable backup";
        return group().describe() + " has "
                + newest().map(Backup::describe)
                        .orElse(recordProblem.isEmpty() ? cluster : cluster + " (" + recordProblem + ")");
    }

    /** Returns true if this history had a backup after the other had started. */
    boolean outlived(History other) {
        return (isNumbered() && other.isNumbered())
                ? provenance.newestSeen() >= other.number()
                : LegacyBackups.outlived(this, other);
    }

    /** Returns true if the other history started after the last backup of this one. */
    boolean endedBefore(History other) {
        return (isNumbered() && other.isNumbered())
                ? number() < other.number() && !outlived(other)
                : !equals(other) && LegacyBackups.endedBefore(this, other);
    }

    boolean isSameHistoryAs(History other) {
        return clusterId == other.clusterId && number() == other.number();
    }

    /** Returns true if both histories are of one cluster, whose instances have moved to another group. */
    boolean isSameClusterAs(History other) {
        return clusterId == other.clusterId
                && !group().isElsewhereThan(other.group())
                && !hasOtherFoundersThan(other.provenance.members());
    }

    /** A cluster that is founded again at the same addresses has the same IDs, but its members are named after other instances. */
    boolean hasOtherFoundersThan(List<EtcdMember> members) {
        List<Boolean> sameNames = provenance.members().stream()
                .flatMap(before -> members.stream()
                        .filter(now -> now.id() == before.id()
                                && !now.name().isEmpty()
                                && !before.name().isEmpty())
                        .map(now -> now.name().equals(before.name())))
                .toList();
        return !sameNames.isEmpty() && !sameNames.contains(true);
    }

    /** Returns the start as the next backup records it. */
    Provenance.Start start(Instant now) {
        if (backups.isEmpty() && restore.isEmpty()) {
            return new Provenance.Start(now, false);
        }
        return new Provenance.Start(firstTime(), provenance.start().isUpgraded());
    }

    /** Members without a quorum can upload late, so their backups count only if there are no others. */
    Instant firstTime() {
        return Stream.of(
                        backups.stream().filter(History::hadQuorum).map(Backup::time),
                        restore.map(RestoreRecord::time).stream(),
                        Stream.of(provenance.start().time()).filter(Instant.MAX::isAfter))
                .flatMap(times -> times)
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
