package io.github.rollcall.etcdcluster.backup.internal.history;

import io.github.rollcall.etcdcluster.backup.Backup;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Decides which backup {@code latest} means for a group. It never guesses between two clusters. */
@NullMarked
public final class Latest {
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);
    private static final String CHOOSE = "; choose a backup from --list-backups, and pass its key instead of latest";

    private final Histories histories;
    private final HistoryStore store;

    private Latest(Histories histories, HistoryStore store) {
        this.histories = histories;
        this.store = store;
    }

    /**
     * Returns the newest verified data of the group's history. A group without a history continues the only other history, provided
     * that the group of that history no longer exists.
     *
     * @param store finds the backup that a history without backups was restored from
     * @param group the name of the group, or an empty string if there is none
     * @param exists returns true if an Auto Scaling group with that name exists
     * @return empty if the store has no backups
     * @throws RollcallException with exit code 78 if the operator has to choose
     */
    public static Optional<Backup> of(Histories histories, HistoryStore store, String group, Predicate<String> exists) {
        if (histories.all().isEmpty()) {
            return Optional.empty();
        }
        Latest latest = new Latest(histories, store);
        History chosen = histories
                .ofGroup(Provenance.label(group))
                .map(latest::withoutRivals)
                .orElseGet(() -> latest.inherited(exists));
        return Optional.of(latest.newestData(chosen));
    }

    private History withoutRivals(History own) {
        List<History> rivals = histories.all().stream()
                .filter(other -> !other.equals(own) && isRival(own, other))
                .toList();
        if (!rivals.isEmpty()) {
            throw ambiguous(Stream.concat(Stream.of(own), rivals.stream()).toList());
        }
        return own;
    }

    /** Returns true if the other history may be the continuation of the group's own. */
    private static boolean isRival(History own, History other) {
        if (other.group().equals(own.group())) {
            return other.number() == own.number();
        }
        if (other.group().isEmpty()) {
            return !own.outlived(other) && !other.isReplacedBy(own);
        }
        return own.isReplacedBy(other);
    }

    private History inherited(Predicate<String> exists) {
        List<History> candidates = new ArrayList<>(histories.currentOfEachGroup());
        candidates.addAll(currentOfUnknownGroups());
        if (candidates.size() != 1) {
            throw ambiguous(candidates.isEmpty() ? histories.all() : candidates);
        }
        History only = candidates.get(0);
        if (!only.group().isEmpty() && exists.test(only.group())) {
            throw refusal(
                    store.url() + " has no backup of this group, but " + only.describe() + ", and that group still"
                            + " exists. Use one prefix per group. To take over that data, pass the backup's key instead of latest");
        }
        return only;
    }

    /** Returns the newest history without a group, and those that ran at the same time. */
    private List<History> currentOfUnknownGroups() {
        Optional<History> newest = histories.newest(history -> history.group().isEmpty());
        if (newest.isEmpty() || histories.all().stream().anyMatch(other -> precedes(newest.get(), other))) {
            return List.of();
        }
        History last = newest.get();
        return histories.all().stream()
                .filter(other -> other.group().isEmpty())
                .filter(other -> other.equals(last) || overlaps(other, last))
                .toList();
    }

    /** Clusters with the same ID have the same addresses, so they did not run at once, whatever the clocks say. */
    private static boolean overlaps(History older, History newer) {
        return older.clusterId() != newer.clusterId() && older.outlived(newer) && !older.isReplacedBy(newer);
    }

    /** The second case is a history that had ended before version 0.3.0 first backed up the other cluster. */
    private static boolean precedes(History older, History other) {
        return older.isReplacedBy(other)
                || (!older.provenance().isNumbered()
                        && !other.group().isEmpty()
                        && other.hasUnnumberedStart()
                        && !older.outlived(other));
    }

    private Backup newestData(History history) {
        Optional<Backup> newest = history.newest();
        if (newest.isPresent()) {
            // Only clocks order unnumbered histories, and a backup from the future would stay the newest for a long
            // time.
            if (!history.provenance().isNumbered()
                    && history.lastTime().isAfter(Instant.now().plus(CLOCK_SKEW))) {
                throw refusal("the newest backup, " + newest.get().describe()
                        + ", is dated in the future; check the clocks" + CHOOSE);
            }
            return newest.get();
        }
        if (!history.suspects().isEmpty()) {
            throw refusal("the newest cluster was backed up only from a member with a CORRUPT alarm: "
                    + history.suspects().get(history.suspects().size() - 1).describe() + CHOOSE);
        }
        String parent = history.provenance().restoredFrom();
        return store.locate(parent)
                .orElseThrow(
                        () -> refusal("the newest cluster has no backup, and the backup that it was restored from, "
                                + parent + ", no longer exists" + CHOOSE));
    }

    private RollcallException ambiguous(List<History> candidates) {
        return refusal("cannot tell which backup in " + store.url() + " is this group's newest: "
                + candidates.stream().map(History::describe).collect(Collectors.joining(", and ")) + CHOOSE);
    }

    private static RollcallException refusal(String message) {
        return new RollcallException(ExitCode.CONFIG, message);
    }
}
