package io.github.rollcall.etcdcluster.backup.internal.history;

import io.github.rollcall.etcdcluster.backup.Backup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What one listing found in a store. Immutable.
 *
 * @param all the histories, from the oldest to the newest
 * @param otherObjects a few keys below the prefix that are not backups
 */
@NullMarked
public record Histories(List<History> all, List<String> otherObjects) {
    /** Sorts the histories. */
    public Histories {
        all = all.stream().sorted(History.ORDER).toList();
    }

    /** Returns all backups, including suspect ones, by the times in their names and newest first. */
    public List<Backup> backups() {
        return all.stream().flatMap(History::all).sorted(Backup.NEWEST_FIRST).toList();
    }

    /** Returns all backups, including suspect ones, by history and then by revision, newest first. */
    public List<Backup> newestFirst() {
        List<Backup> backups = new ArrayList<>();
        all.forEach(history -> history.all().sorted(History.DATA_ORDER).forEachOrdered(backups::add));
        Collections.reverse(backups);
        return backups;
    }

    /** Returns the number of the newest history, or 0. */
    public long highestNumber() {
        return all.stream().mapToLong(History::number).max().orElse(0);
    }

    /** Returns the highest revision that any cluster of this store is known to have had. */
    public long highestRevision() {
        return Stream.concat(
                        all.stream().map(History::revision),
                        all.stream()
                                .flatMap(history -> history.suspects().stream())
                                .map(Backup::revision))
                .max(Comparator.naturalOrder())
                .orElse(0L);
    }

    /** Returns the newest history of a group. */
    public Optional<History> ofGroup(String label) {
        return newest(history -> !label.isEmpty() && history.group().equals(label));
    }

    /** Returns the newest history with a cluster ID. */
    public Optional<History> ofCluster(long clusterId) {
        return newest(history -> history.clusterId() == clusterId);
    }

    /** Returns the history that a backup belongs to. */
    public Optional<History> of(Backup backup) {
        return newest(history -> history.has(backup.key()));
    }

    /** Returns the histories that may still be serving if a group restores a backup: the backup's own, and its successors. */
    public List<History> successorsOf(Backup backup, String label) {
        Optional<History> own = of(backup);
        Stream<History> restoredFromIt =
                own.stream().flatMap(found -> all.stream().filter(found::isReplacedBy));
        Stream<History> newestOfGroups =
                Stream.of(label, own.map(History::group).orElse("")).flatMap(group -> ofGroup(group).stream());
        return Stream.of(own.stream(), restoredFromIt, newestOfGroups)
                .flatMap(histories -> histories)
                .distinct()
                .toList();
    }

    /** Returns the newest history of each known group, unless another group was restored from it and has taken its place. */
    public List<History> currentOfEachGroup() {
        return all.stream()
                .map(History::group)
                .distinct()
                .flatMap(group -> ofGroup(group).stream())
                .filter(history -> all.stream().noneMatch(history::isReplacedBy))
                .toList();
    }

    Optional<History> newest(Predicate<History> condition) {
        return all.stream().filter(condition).reduce((older, newer) -> newer);
    }
}
