package io.github.rollcall.etcdcluster.history;

import io.github.rollcall.etcd.EtcdMember;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the data that {@code latest} no longer restores after the first backup of a cluster that was founded empty. Such a cluster
 * appears if its founders had a wrong backup URL. The result is used only for a warning. Pure.
 */
@NullMarked
public final class EarlierData {
    private EarlierData() {}

    /**
     * Returns the key of the newest data of each history that a new backup has replaced.
     *
     * @param store the listing before the backup was stored
     */
    public static List<String> replacedBy(Histories store, Backup backup, Provenance provenance) {
        History own = new History(backup.clusterId(), provenance, List.of(backup), List.of(), Optional.empty(), "");
        // An earlier backup or the record of a restore has started the history, if it is in the store.
        if (store.all().stream().anyMatch(own::isSameHistoryAs)) {
            return List.of();
        }
        Lineage after = new Lineage(store.with(own));
        return new Lineage(store)
                .current().stream()
                        .filter(earlier -> after.replaces(own, earlier) && !hasDataOf(own, earlier))
                        .map(earlier -> earlier.newest()
                                .map(Backup::key)
                                .orElse(earlier.provenance().restoredFrom()))
                        .filter(key -> !key.isEmpty())
                        .toList();
    }

    /**
     * Recognizes a cluster that has the earlier data although the store has no record of a restore. It is the same cluster, or was
     * recovered from a surviving member, or has a revision that only a restore gives to a new cluster.
     */
    private static boolean hasDataOf(History own, History earlier) {
        List<String> earlierNames =
                earlier.provenance().members().stream().map(EtcdMember::name).toList();
        boolean hasSurvivor = own.provenance().members().stream()
                .anyMatch(member -> !member.name().isEmpty() && earlierNames.contains(member.name()));
        return own.revision() >= earlier.revision()
                && (own.isSameClusterAs(earlier) || hasSurvivor || own.revision() >= RestoreRecord.BUMP_STEP);
    }
}
