package io.github.rollcall.etcdcluster.backup;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which backups to delete. The rules count periods that have a backup, not elapsed time, so an outage expires nothing.
 * A backup is kept if any rule keeps it. Immutable.
 *
 * @param last the number of most recent backups to keep
 * @param hourly the number of hours for which the last backup is kept
 * @param daily the number of UTC days for which the last backup is kept
 * @param weekly the number of weeks, Monday to Sunday, for which the last backup is kept
 */
@NullMarked
record Retention(int last, int hourly, int daily, int weekly) {
    /** The epoch began on a Thursday, three days after a Monday. */
    private static final long WEEK_OFFSET_SECONDS = Duration.ofDays(3).toSeconds();

    /**
     * Returns the backups that a new backup makes unnecessary, oldest first.
     *
     * @param stored the content of the store
     * @param verified the backup that was just stored and verified; nothing expires if the listing does not contain it
     */
    List<Backup> expired(List<Backup> stored, Backup verified) {
        if (!stored.contains(verified)) {
            return List.of();
        }
        List<Backup> history = history(stored, verified);
        Set<Backup> kept = new HashSet<>(history.subList(0, Math.min(history.size(), Math.max(1, last))));
        kept.addAll(lastOfEach(Duration.ofHours(1), hourly, history));
        kept.addAll(lastOfEach(Duration.ofDays(1), daily, history));
        kept.addAll(lastOfEach(Duration.ofDays(7), weekly, history));
        return history.stream()
                .filter(backup -> !kept.contains(backup))
                .sorted(Backup.NEWEST_FIRST.reversed())
                .toList();
    }

    /**
     * Returns the verified backup and its predecessors from the same cluster, newest first. A cluster that is created again with the
     * same addresses and token gets the same ID, so the history ends where an older backup has a higher revision.
     */
    private static List<Backup> history(List<Backup> stored, Backup verified) {
        List<Backup> sameId = stored.stream()
                .filter(backup -> backup.clusterId() == verified.clusterId())
                .sorted(Backup.NEWEST_FIRST)
                .dropWhile(backup -> !backup.equals(verified))
                .toList();
        int end = 1;
        while (end < sameId.size()
                && sameId.get(end).revision() <= sameId.get(end - 1).revision()) {
            end++;
        }
        // The first backup after a reset marks the boundary. Without it, the new cluster's revision could overtake the
        // old one's.
        return sameId.subList(0, end < sameId.size() ? Math.max(1, end - 1) : end);
    }

    private static Set<Backup> lastOfEach(Duration period, int count, List<Backup> newestFirst) {
        Set<Long> periods = new HashSet<>();
        Set<Backup> kept = new HashSet<>();
        for (Backup backup : newestFirst) {
            long index = Math.floorDiv(backup.time().getEpochSecond() + WEEK_OFFSET_SECONDS, period.toSeconds());
            if (periods.size() < count && periods.add(index)) {
                kept.add(backup);
            }
        }
        return kept;
    }
}
