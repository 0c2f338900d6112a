package io.github.rollcall.etcdcluster.history;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Finds history numbers that contradict each other. Each store counts from 1, so after two stores have been merged, a lower number
 * can have the newer data. The running cluster's next backup gets the highest number, which ends the contradiction.
 *
 * <p>A history with a lower number may continue the chosen history in these cases:
 *
 * <ul>
 *   <li>It was restored from the chosen history's cluster.
 *   <li>It is the same cluster with a higher revision, and a restore started the chosen history.
 *   <li>It shares its number with another history of the group, and has a higher revision of the same cluster or a later backup of
 *       another cluster.
 * </ul>
 */
@NullMarked
final class MergedStores {
    private final Histories histories;
    private final Lineage lineage;
    private final BackupStore store;

    MergedStores(Histories histories, Lineage lineage, BackupStore store) {
        this.histories = histories;
        this.lineage = lineage;
        this.store = store;
    }

    /** Returns the histories of the same group that may continue the chosen one although their numbers are lower, highest first. */
    List<History> contradicting(History chosen) {
        return lineage.all().stream()
                .filter(other -> other.isNumbered() && other.number() < chosen.number())
                .filter(other -> isOfSameGroup(other, chosen) && mayContinue(other, chosen))
                .sorted(History.ORDER.reversed())
                .toList();
    }

    private boolean mayContinue(History other, History chosen) {
        if (other.isSameClusterAs(chosen)) {
            // In one store, a cluster that is founded again has its old ID and a lower revision.
            return other.revision() > chosen.revision() && (isRestored(chosen) || sharesItsNumber(other));
        }
        // The clock can cause a refusal here, but it never chooses a backup.
        return isRestoredFrom(other, chosen)
                || (sharesItsNumber(other) && other.lastTime().isAfter(chosen.lastTime()));
    }

    /** A restore gets a cluster ID that its store has never seen. */
    private static boolean isRestored(History history) {
        return !history.provenance().parentName().isEmpty();
    }

    /** A backup without a number can have joined the chosen history after it was restored, so that backup proves nothing. */
    private boolean isRestoredFrom(History other, History chosen) {
        return histories
                .named(other.provenance().parentName())
                .filter(parent -> parent.clusterId() == chosen.clusterId())
                .flatMap(store::describe)
                .map(parent -> parent.provenance().history())
                .filter(number -> number == chosen.number() || isRestored(chosen))
                .isPresent();
    }

    private boolean sharesItsNumber(History history) {
        return lineage.all().stream()
                .anyMatch(other ->
                        other.number() == history.number() && !other.equals(history) && isOfSameGroup(other, history));
    }

    private boolean isOfSameGroup(History one, History other) {
        return lineage.groupOf(one).mayBe(lineage.groupOf(other));
    }
}
