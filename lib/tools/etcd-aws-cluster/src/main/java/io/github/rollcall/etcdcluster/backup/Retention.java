package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.Histories;
import io.github.rollcall.etcdcluster.history.History;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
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

    static final Retention DEFAULT = new Retention(8, 24, 7, 4);
    static final Retention KEEP_ALL = new Retention(Integer.MAX_VALUE, 0, 0, 0);

    private static final Pattern TEXT =
            Pattern.compile("last=([1-9]\\d{0,8}),hourly=(\\d{1,9}),daily=(\\d{1,9}),weekly=(\\d{1,9})");

    /** Parses a recorded policy. A policy that this version does not understand deletes nothing. */
    static Retention parse(String text) {
        Matcher rules = TEXT.matcher(text);
        if (!rules.matches()) {
            return KEEP_ALL;
        }
        return new Retention(
                Integer.parseInt(rules.group(1)),
                Integer.parseInt(rules.group(2)),
                Integer.parseInt(rules.group(3)),
                Integer.parseInt(rules.group(4)));
    }

    /** Returns a policy that keeps every backup that this policy or the other one keeps. */
    Retention atLeast(Retention other) {
        if (equals(KEEP_ALL) || other.equals(KEEP_ALL)) {
            return KEEP_ALL;
        }
        return new Retention(
                Math.max(last, other.last),
                Math.max(hourly, other.hourly),
                Math.max(daily, other.daily),
                Math.max(weekly, other.weekly));
    }

    /** Returns the policy as it is recorded in the store. */
    String text() {
        return equals(KEEP_ALL)
                ? "all"
                : "last=" + last + ",hourly=" + hourly + ",daily=" + daily + ",weekly=" + weekly;
    }

    /**
     * Returns the backups of a history that a new backup makes unnecessary, oldest first.
     *
     * @param store the content of the store
     * @param history the history of the new backup
     * @param newest the backup that was just stored and verified; backups with newer data are always kept
     */
    List<Backup> expired(Histories store, History history, Backup newest) {
        List<Backup> older = history.backups().stream()
                .filter(backup -> History.DATA_ORDER.compare(backup, newest) < 0)
                .sorted(History.DATA_ORDER.reversed())
                .toList();
        List<Backup> newestFirst =
                Stream.concat(Stream.of(newest), older.stream()).toList();
        Set<Backup> kept = new HashSet<>(newestFirst.subList(0, Math.min(newestFirst.size(), last)));
        kept.addAll(lastOfEach(Duration.ofHours(1), hourly, newestFirst));
        kept.addAll(lastOfEach(Duration.ofDays(1), daily, newestFirst));
        kept.addAll(lastOfEach(Duration.ofDays(7), weekly, newestFirst));
        if (store.all().stream()
                        .filter(other -> other.clusterId() == history.clusterId())
                        .count()
                > 1) {
            // For backups without provenance, and for version 0.3.0, only this backup's low revision separates the
            // histories.
            kept.add(newestFirst.get(newestFirst.size() - 1));
        }
        return older.stream()
                .filter(backup -> !kept.contains(backup) && !store.isOnlyDataOfAHistory(backup))
                .sorted(History.DATA_ORDER)
                .toList();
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
