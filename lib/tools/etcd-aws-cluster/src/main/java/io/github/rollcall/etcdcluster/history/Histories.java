package io.github.rollcall.etcdcluster.history;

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

    /** Returns the newest history that may belong to a group. */
    Optional<History> ofGroup(GroupId group) {
        return newest(history -> history.group().mayBe(group));
    }

    /** Returns the newest history with a cluster ID. */
    public Optional<History> ofCluster(long clusterId) {
        return newest(history -> history.clusterId() == clusterId);
    }

    /** Returns the history that a backup belongs to. */
    public Optional<History> of(Backup backup) {
        return newest(history -> history.has(backup.key()));
    }

    /**
     * Returns the newest backup of a backup's cluster, unless that is the backup itself. The cluster may have changed its group.
     * After two stores were merged, its later backups can have a lower history number. The result is used only for warnings, so
     * the clock may decide that case.
     */
    public Optional<Backup> newerThan(Backup backup) {
        return of(backup).stream()
                .flatMap(source -> all.stream()
                        .filter(history -> history.isSameClusterAs(source))
                        .filter(history -> history.number() >= source.number()
                                || history.lastTime().isAfter(source.lastTime())))
                .flatMap(history -> history.newest().stream())
                .max(History.DATA_ORDER)
                .filter(newest -> History.DATA_ORDER.compare(newest, backup) > 0);
    }

    /** Returns true if a history without backups was restored from this backup, which is therefore its only data. */
    public boolean isOnlyDataOfAHistory(Backup backup) {
        return all.stream()
                .anyMatch(history -> history.backups().isEmpty()
                        && history.provenance().parentName().equals(backup.name()));
    }

    /** Returns the backup with this name, which has no prefix. */
    Optional<Backup> named(String name) {
        return all.stream()
                .flatMap(History::all)
                .filter(backup -> backup.name().equals(name))
                .findFirst();
    }

    /** Returns the listing with a history added or replaced. */
    Histories with(History history) {
        Stream<History> others = all.stream().filter(other -> !other.isSameHistoryAs(history));
        return new Histories(Stream.concat(others, Stream.of(history)).toList(), otherObjects);
    }

    Optional<History> newest(Predicate<History> condition) {
        return all.stream().filter(condition).reduce((older, newer) -> newer);
    }
}
