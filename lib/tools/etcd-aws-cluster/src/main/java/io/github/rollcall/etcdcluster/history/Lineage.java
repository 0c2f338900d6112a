package io.github.rollcall.etcdcluster.history;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Works out which histories of a store have been replaced. It uses neither prefixes nor backups that retention can delete, so pruning
 * and copying do not change the result. Immutable.
 */
@NullMarked
final class Lineage {
    private final List<History> all;
    private final IdentityHashMap<History, GroupId> groups = new IdentityHashMap<>();
    private final IdentityHashMap<History, History> parents = new IdentityHashMap<>();

    Lineage(Histories store) {
        all = store.all();
        Map<String, History> byBackup = new HashMap<>();
        all.forEach(history -> history.all().forEach(backup -> byBackup.put(backup.name(), history)));
        for (History history : all) {
            groups.put(history, LegacyBackups.groupOf(history, all));
            Optional.ofNullable(byBackup.get(history.provenance().parentName()))
                    .ifPresent(parent -> parents.put(history, parent));
        }
    }

    /** Returns the histories from the oldest to the newest. */
    List<History> all() {
        return all;
    }

    /** Returns the group of a history, which may be inferred for a history of an earlier release. */
    GroupId groupOf(History history) {
        return groups.getOrDefault(history, history.group());
    }

    /** Returns the histories that nothing has replaced. */
    List<History> current() {
        return all.stream()
                .filter(history -> all.stream().noneMatch(other -> replaces(other, history)))
                .toList();
    }

    /**
     * Returns true if a later history has taken the place of an earlier one. Within a group, that is always so. Otherwise the later
     * history must continue the earlier one, and the earlier one must have had no backup since.
     */
    boolean replaces(History later, History earlier) {
        if (earlier.number() < later.number() && groupOf(earlier).isSameAs(groupOf(later))) {
            return true;
        }
        return mayContinue(later, earlier) && earlier.endedBefore(later);
    }

    /** Returns the history that has taken the place of this one in the same region and account, directly or through others. */
    History lastSuccessorOf(History history) {
        History last = history;
        for (History later : all) {
            if (groupOf(later).isKnown()
                    && !groupOf(later).isElsewhereThan(groupOf(history))
                    && replaces(later, last)) {
                last = later;
            }
        }
        return last;
    }

    /** Returns true if a restore started the later history, from a backup of the earlier one. */
    boolean isRestoredFrom(History later, History earlier) {
        return parents.containsKey(later) && parents.get(later).equals(earlier);
    }

    /** A backup without a region is taken to come from the region in which it was restored. */
    private boolean isRestoredFromGroup(History history, GroupId group) {
        History parent = parents.get(history);
        if (parent == null || !group.mayBe(groupOf(parent))) {
            return false;
        }
        return group.isSameAs(groupOf(parent)) || !group.isElsewhereThan(groupOf(history));
    }

    private boolean mayContinue(History later, History earlier) {
        GroupId group = groupOf(earlier);
        String source = later.provenance().parentName();
        return !group.isKnown()
                || group.mayBe(groupOf(later))
                || isRestoredFromGroup(later, group)
                || (!source.isEmpty()
                        && earlier.backups().isEmpty()
                        && source.equals(earlier.provenance().parentName()))
                || later.isSameClusterAs(earlier);
    }
}
