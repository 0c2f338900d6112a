package io.github.rollcall.etcdcluster.history;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Infers what earlier releases did not record. Backups of 0.3.0 have neither a history nor a group, and backups of 0.4.0 have no
 * region. No other class compares the clocks of different hosts to choose a backup. Pure.
 *
 * <ul>
 *   <li>Backups of Rollcall 0.3.0 do not record a history. They count as part of the history of neighboring backups with the
 *       same cluster ID. If there are no such backups, they are ordered by their times. If the newest one is dated in the
 *       future, {@code --restore latest} exits with 78 and asks for a key.
 *   <li>A new cluster at the addresses of an old cluster has the same cluster ID. If the old backups are from 0.3.0, only a
 *       lower revision shows that the cluster is new. Without that sign, both count as one cluster. If a third cluster was
 *       backed up between them, {@code --restore latest} can ask for a key. Give it the key of the backup that you want.
 *   <li>Backups of Rollcall 0.4.0 record only the name of their group, and backups of 0.3.0 record no group. If such backups
 *       show one cluster after another, {@code --restore latest} assumes that they belong to one group, and chooses the last
 *       cluster. Two groups with the same name cannot be told apart until one of them runs 0.5.0 or later.
 *   <li>Backups of 0.3.0 name no members, so a restore cannot look for members outside the group.
 *   <li>If no retention policy is recorded, {@code --backup} without a {@code --keep-} option keeps all backups of 0.3.0.
 *   <li>A retention policy that Rollcall 0.4.0 recorded counts as the policy of {@code --watch}. A {@code --keep-} value below
 *       its default is replaced by the default.
 *   <li>Rollcall 0.3.0 ignores the metadata of backups and the records of restores. It lists and restores every backup, but
 *       chooses the latest by time. Rollcall 0.4.0 ignores the region and the account.
 * </ul>
 */
@NullMarked
final class LegacyBackups {
    /** Members without a quorum take their final backups within this time of each other. Most uploads take less than this, too. */
    private static final Duration SIMULTANEOUS = Duration.ofMinutes(5);

    /** The order of uploads corrects the times in the names up to this difference. */
    private static final Duration LARGEST_SKEW = Duration.ofHours(1);

    private LegacyBackups() {}

    /**
     * Returns the group of a history. The clusters that an earlier release ran one after the other belong to one group, so they get
     * the group that the last of them recorded after its upgrade.
     */
    static GroupId groupOf(History history, List<History> all) {
        GroupId recorded = history.group();
        if (recorded.hasRegion()) {
            return recorded;
        }
        return all.stream()
                .filter(later ->
                        later.provenance().start().isUpgraded() && later.group().hasRegion())
                .filter(later -> recorded.isKnown() ? recorded.mayBe(later.group()) : !history.isNumbered())
                .filter(history::endedBefore)
                .findFirst()
                .map(History::group)
                .orElse(recorded);
    }

    /**
     * Returns true if a history without a region follows the last history of a group with that name. It is then either that group's
     * newest history or a namesake's. While nodes run different releases, any one of its backups can be the only one that shows which.
     */
    static boolean needsRegion(History history, List<History> all) {
        if (history.group().hasRegion()) {
            return false;
        }
        List<History> located = all.stream()
                .filter(other -> other.group().hasRegion() && other.group().mayBe(history.group()))
                .toList();
        return located.stream()
                .filter(earlier -> earlier.endedBefore(history))
                .anyMatch(earlier -> located.stream()
                        .noneMatch(later -> later.number() > earlier.number()
                                && later.group().isSameAs(earlier.group())));
    }

    /** Returns true if a history had its last backup before another one started. At least one of them has no number. */
    static boolean endedBefore(History history, History other) {
        if (history.newest()
                .map(Backup::name)
                .orElse("/")
                .equals(other.provenance().parentName())) {
            return true;
        }
        if (history.isNumbered() || other.isNumbered()) {
            return !outlived(history, other);
        }
        // Clusters with the same ID have the same addresses, so they did not run at once, whatever the clocks say.
        return History.ORDER.compare(history, other) < 0
                && (history.clusterId() == other.clusterId() || !outlived(history, other));
    }

    /** Returns true if a history had a backup after another one started. At least one of them has no number. */
    static boolean outlived(History history, History other) {
        return history.lastTime().isAfter(other.firstTime());
    }

    /** Only clocks order the histories without a number, so a backup from the future would stay the newest for a long time. */
    static boolean isFromTheFuture(History history, Instant now) {
        return !history.isNumbered() && history.lastTime().isAfter(now.plus(SIMULTANEOUS));
    }

    /**
     * Returns true if a backup without a number continues the history of the previous one, although its revision is lower. Normally,
     * that means that the cluster was founded again.
     *
     * @param earlierUpload when the store received the backup with the earlier name
     * @param laterUpload when the store received the backup with the later name
     */
    static boolean isOutOfOrder(Backup earlier, Instant earlierUpload, Backup later, Instant laterUpload) {
        Duration gap = Duration.between(earlier.time(), later.time());
        boolean wasBehind = !History.hadQuorum(later) && gap.compareTo(SIMULTANEOUS) <= 0;
        // The objects of a copied store were uploaded in a random order, long after the times in their names.
        boolean isOriginal = isNear(earlier.time(), earlierUpload) || isNear(later.time(), laterUpload);
        return wasBehind || (isOriginal && laterUpload.isBefore(earlierUpload) && gap.compareTo(LARGEST_SKEW) <= 0);
    }

    private static boolean isNear(Instant one, Instant other) {
        return Duration.between(one, other).abs().compareTo(SIMULTANEOUS) <= 0;
    }
}
