package io.github.rollcall.etcdcluster.history;

import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.history.Requester.GroupState;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which backup {@code latest} or a key means, for the restore, its dry run, the drill and {@code --check}. It never guesses
 * between two clusters.
 *
 * <ol>
 *   <li>A group gets its own newest history, unless a later one may have taken its place.
 *   <li>A group without a history gets the only history that nothing has replaced, unless the group of that history still exists.
 *   <li>The latest backup of a history has the highest revision. A history without backups has the one that it was restored from.
 *   <li>No history is chosen while {@link MergedStores} finds a contradiction.
 * </ol>
 *
 * <p>A later history of the same group replaces a history. So does another group that was restored from its group's data or
 * took over its instances, until the history has another backup. {@code latest} is refused in these cases, and in some that
 * concern earlier releases:
 *
 * <ul>
 *   <li>The group has a history: Another group has replaced that history. A restore in another region counts, because the store
 *       cannot tell a move from a test.
 *   <li>The group has a history: After the history's last backup, a cluster started whose group or region is not recorded.
 *   <li>The group has no history: Several histories have not been replaced, or the group of the only one still exists in this
 *       region and account.
 *   <li>The group has no history: That group is in another region or account, and took over from backups or a restore that may
 *       be from this one.
 *   <li>Any group: The history has no usable backup: all are suspect, the restored backup was deleted, or the record of the
 *       restore cannot be read.
 * </ul>
 */
@NullMarked
public final class BackupResolver {
    public static final String LATEST = "latest";

    private static final String CHOOSE =
            "use a key from --list-backups instead of latest; for a restore, follow " + Runbooks.TOTAL_LOSS;

    private final Histories histories;
    private final Lineage lineage;
    private final BackupStore store;
    private final Requester requester;
    private final GroupId group;
    private final Instant now;

    /** Creates a resolver for one listing of the store. */
    public BackupResolver(Histories histories, BackupStore store, Requester requester, Instant now) {
        this.histories = histories;
        this.lineage = new Lineage(histories);
        this.store = store;
        this.requester = requester;
        this.group = requester.group();
        this.now = now;
    }

    /**
     * Returns the group's latest backup, or empty if the store has no histories.
     *
     * @throws RollcallException with exit code 78 if the operator has to choose
     */
    public Optional<Backup> latest() {
        if (histories.all().isEmpty()) {
            return Optional.empty();
        }
        History chosen = own().map(this::withoutRivals).orElseGet(this::inherited);
        List<History> contradicting = new MergedStores(histories, lineage, store).contradicting(chosen);
        if (!contradicting.isEmpty()) {
            throw ambiguous(
                    Stream.concat(contradicting.stream(), Stream.of(chosen)).toList(),
                    ". The numbers of these histories contradict each other, as they do after two stores were merged");
        }
        return Optional.of(newestData(chosen));
    }

    /** Returns the backup that a history was restored from, also in a store that has been copied since. */
    public Optional<Backup> parentOf(History history) {
        Provenance provenance = history.provenance();
        return histories
                .named(provenance.parentName())
                .or(() -> Stream.concat(
                                history.restore().flatMap(record -> record.parentBelow(store.prefix())).stream(),
                                Stream.of(provenance.restoredFrom()))
                        .filter(key -> !key.isEmpty())
                        .distinct()
                        .flatMap(key -> store.locate(key).stream())
                        .findFirst());
    }

    /**
     * Returns true if restoring a backup makes a copy of another group's cluster, which may keep running. That is so if the backup is
     * outside the group's prefix and does not name the group.
     */
    public boolean isCopy(Backup backup, Provenance provenance) {
        return histories.of(backup).isEmpty() && !provenance.group().mayBe(group);
    }

    /** Returns the histories whose members must not be serving when the group restores a backup. */
    public List<History> supersededBy(Backup backup) {
        Optional<History> source = histories.of(backup);
        Stream<History> successors = source.stream()
                .flatMap(found -> Stream.concat(
                        newest(history -> lineage.groupOf(history).mayBe(lineage.groupOf(found))).stream(),
                        lineage.all().stream()
                                .filter(later -> lineage.isRestoredFrom(later, found) && found.endedBefore(later))));
        return Stream.of(source.stream(), successors, own().stream())
                .flatMap(some -> some)
                .distinct()
                .toList();
    }

    /** A history that records the group's region takes precedence over one that has only its name. */
    private Optional<History> own() {
        return newest(history -> group.hasRegion() && lineage.groupOf(history).isSameAs(group))
                .or(() -> newest(history -> lineage.groupOf(history).mayBe(group)));
    }

    private History withoutRivals(History own) {
        List<History> rivals = lineage.all().stream()
                .filter(other -> !other.equals(own) && isRival(own, other))
                .toList();
        if (rivals.isEmpty()) {
            return own;
        }
        History likely = lineage.lastSuccessorOf(own);
        GroupId successor = lineage.groupOf(likely);
        throw ambiguous(
                Stream.concat(Stream.of(likely, own), rivals.stream())
                        .distinct()
                        .toList(),
                successor.name().equals(group.name())
                        ? ""
                        : ". The first backup is probably the right one, because " + successor.describe()
                                + " continued this group's data");
    }

    /** Returns true if the other history may have newer data of the group. */
    private boolean isRival(History own, History other) {
        GroupId ours = lineage.groupOf(own);
        GroupId theirs = lineage.groupOf(other);
        if (theirs.isSameAs(ours)) {
            return other.isNumbered() && other.number() == own.number();
        }
        if (!theirs.isKnown()) {
            return !own.outlived(other) && lineage.all().stream().noneMatch(later -> isSuccessor(later, other));
        }
        // A requester that knows only its name can be either of two groups with that name.
        boolean isNamesake = theirs.mayBe(group) && theirs.isElsewhereThan(ours);
        return lineage.replaces(other, own) || isNamesake;
    }

    private boolean isSuccessor(History later, History earlier) {
        return lineage.groupOf(later).mayBe(group) && lineage.replaces(later, earlier);
    }

    private History inherited() {
        List<History> current = lineage.current();
        if (current.size() != 1) {
            throw ambiguous(current.isEmpty() ? lineage.all() : current);
        }
        History only = current.get(0);
        GroupId owner = lineage.groupOf(only);
        if (owner.isElsewhereThan(group)) {
            // Nothing shows whether that group has ended. It may only have tested a backup that belongs to the
            // requester.
            newest(history -> hasOtherData(history, only) && mayBeLocal(lineage.groupOf(history), owner))
                    .ifPresent(local -> {
                        throw ambiguous(List.of(local, only));
                    });
        }
        if (owner.isKnown() && !owner.name().equals(group.name())) {
            checkIsDeleted(owner, only);
        }
        return only;
    }

    private void checkIsDeleted(GroupId owner, History history) {
        GroupState state = requester.neighbors().apply(owner.name());
        if (state == GroupState.DELETED) {
            return;
        }
        String problem = store.url() + " has no backup of this group, but " + history.describe()
                + ", and that group still exists";
        throw refusal(
                problem + (state == GroupState.EMPTY ? " with no instances" : ""), "see " + Runbooks.FAILED_RESTORE);
    }

    /** Returns true if a history has data that the chosen one may lack. A history without backups has the data that it restored. */
    private static boolean hasOtherData(History history, History chosen) {
        boolean isSameData = chosen.backups().isEmpty()
                && chosen.provenance().parentName().equals(history.provenance().parentName());
        return history.newest().isPresent() || (history.restore().isPresent() && !isSameData);
    }

    /** Returns true if a group may have run in the requester's region and account before the owner of the newest history started. */
    private boolean mayBeLocal(GroupId earlier, GroupId owner) {
        return earlier.hasRegion() ? !earlier.isElsewhereThan(group) : !earlier.isKnown() || earlier.mayBe(owner);
    }

    private Backup newestData(History history) {
        Optional<Backup> newest = history.newest();
        if (newest.isPresent()) {
            if (LegacyBackups.isFromTheFuture(history, now)) {
                throw refusal(
                        "the newest backup, " + newest.get().describe() + ", is dated in the future",
                        "check the clocks; " + CHOOSE);
            }
            return newest.get();
        }
        if (!history.suspects().isEmpty()) {
            throw refusal(
                    "the newest cluster was backed up only from a member with a CORRUPT alarm: "
                            + history.suspects()
                                    .get(history.suspects().size() - 1)
                                    .describe(),
                    CHOOSE);
        }
        if (history.restore().isEmpty()) {
            throw ambiguous(List.of(history));
        }
        return parentOf(history)
                .orElseThrow(() -> refusal(
                        "the newest cluster has no backup, and the backup that it was restored from, "
                                + history.provenance().restoredFrom() + ", no longer exists",
                        CHOOSE));
    }

    private Optional<History> newest(Predicate<History> condition) {
        return histories.newest(condition);
    }

    private RollcallException ambiguous(List<History> candidates) {
        return ambiguous(candidates, "");
    }

    private RollcallException ambiguous(List<History> candidates, String explanation) {
        return refusal(
                "cannot tell which backup in " + store.url() + " is this group's newest: "
                        + candidates.stream().map(History::describe).collect(Collectors.joining(", and "))
                        + explanation,
                CHOOSE);
    }

    private static RollcallException refusal(String problem, String remedy) {
        return RollcallException.withRemedy(ExitCode.CONFIG, problem, remedy, null);
    }
}
