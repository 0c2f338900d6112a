package io.github.rollcall.etcdcluster.history;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcdcluster.history.Provenance.Start;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a cluster's next backup continues a history or starts one, and what a backup or a restore records. Pure.
 *
 * <p>A restore starts its history by storing a small record. For any other new cluster, the first backup starts the history. A
 * cluster that is founded again at the same addresses has its old ID. It is recognized by its lower revision or by its members'
 * new names. If the instances move to another group, their next backup starts a history of that group.
 */
@NullMarked
public final class Succession {
    /**
     * The cluster that is backed up. It must be observed after the store was listed. Otherwise a backup that was stored in between
     * would look as if the revision had gone down.
     *
     * @param members empty if they are not known
     * @param hasQuorum true if a quorum confirmed the revision
     */
    public record Source(long clusterId, long revision, List<EtcdMember> members, boolean hasQuorum) {}

    /**
     * The group that a cluster belongs to.
     *
     * @param isConfirmed true if Auto Scaling has just listed the members in that group
     */
    public record Group(GroupId id, boolean isConfirmed) {
        public static final Group UNKNOWN = new Group(GroupId.UNKNOWN, false);
    }

    private Succession() {}

    /**
     * Returns the history that the cluster continues, or empty if it has been founded, restored or resumed since.
     *
     * @param group is called only if the store has other histories that could matter
     */
    public static Optional<History> continued(Histories store, Source source, Supplier<Group> group) {
        Optional<History> candidate = candidate(store, source, group);
        if (candidate.isEmpty() || !source.hasQuorum()) {
            return candidate;
        }
        History history = candidate.get();
        boolean isFoundedAgain =
                source.revision() < history.revision() || history.hasOtherFoundersThan(source.members());
        return isFoundedAgain || isResumed(store, history, group) ? Optional.empty() : candidate;
    }

    /** Groups in different regions can have the same name and addresses, and therefore the same cluster ID. */
    private static Optional<History> candidate(Histories store, Source source, Supplier<Group> group) {
        Optional<History> newest = store.ofCluster(source.clusterId());
        if (newest.isEmpty()
                || store.all().stream()
                        .noneMatch(other -> other.clusterId() == source.clusterId()
                                && other.group().isElsewhereThan(newest.get().group()))) {
            return newest;
        }
        GroupId own = group.get().id();
        return store.newest(history ->
                history.clusterId() == source.clusterId() && !history.group().isElsewhereThan(own));
    }

    /** An old cluster can serve in its group again, for example because its disks were attached again after a restore. */
    private static boolean isResumed(Histories store, History history, Supplier<Group> group) {
        List<GroupId> newer = store.all().stream()
                .filter(other -> other.number() >= history.number() && !other.equals(history))
                .map(History::group)
                .filter(history.group()::mayBe)
                .toList();
        if (newer.isEmpty()) {
            return false;
        }
        Group own = group.get();
        return own.isConfirmed()
                && newer.stream().anyMatch(other -> other.isSameAs(own.id()) || other.isSameAs(history.group()));
    }

    /** Returns the provenance of the cluster's next backup, with the retention policy that the store has recorded for it. */
    public static Provenance next(Histories store, Source source, Group group, Instant now, boolean isSuspect) {
        // A cluster whose instances have moved to another group starts a history of that group.
        Optional<History> continued = continued(store, source, () -> group)
                .filter(history -> !group.isConfirmed()
                        || !history.group().isKnown()
                        || history.group().mayBe(group.id()));
        RecordedPolicy policy = continued
                .map(history -> history.provenance().retention())
                .filter(recorded -> !recorded.isEmpty())
                .orElseGet(() -> inheritedPolicy(store, group.id(), source.clusterId()));
        Start start = continued.map(history -> history.start(now)).orElse(new Start(now, false));
        if (continued.filter(History::isNumbered).isPresent()) {
            Provenance before = continued.get().provenance();
            return new Provenance(
                    before.group().completedBy(group.id()),
                    before.history(),
                    store.highestNumber(),
                    start,
                    before.restoredFrom(),
                    source.members().isEmpty() ? before.members() : source.members(),
                    policy,
                    isSuspect);
        }
        // Data that no quorum confirmed can be left over from any time, so it must not displace the group's history.
        boolean isDoubtful = !source.hasQuorum() && store.ofGroup(group.id()).isPresent();
        long number = store.highestNumber() + 1;
        GroupId owner = isDoubtful ? GroupId.UNKNOWN : group.id();
        return new Provenance(owner, number, number, start, "", source.members(), policy, isSuspect);
    }

    /** Returns the provenance of the history that a restore starts. */
    public static Provenance restored(
            Histories store, GroupId group, Backup backup, List<EtcdMember> founders, Instant now) {
        long number = store.highestNumber() + 1;
        RecordedPolicy policy = inheritedPolicy(store, group, backup.clusterId());
        return new Provenance(group, number, number, new Start(now, false), backup.key(), founders, policy, false);
    }

    private static RecordedPolicy inheritedPolicy(Histories store, GroupId group, long clusterId) {
        return store.newest(history -> hasPolicy(history) && history.group().mayBe(group))
                .or(() -> store.newest(history -> hasPolicy(history) && history.clusterId() == clusterId))
                .map(history -> history.provenance().retention())
                .orElse(RecordedPolicy.NONE);
    }

    private static boolean hasPolicy(History history) {
        return !history.provenance().retention().isEmpty();
    }

    /**
     * Returns the histories of other clusters that use the same store.
     *
     * @param store the listing before the backup was stored
     */
    public static List<History> strangers(Histories store, Backup backup, Provenance provenance) {
        History own = new History(backup.clusterId(), provenance, List.of(backup), List.of(), Optional.empty(), "");
        List<History> current = new Lineage(store.with(own)).current();
        // Nothing shows whether a group in another region has ended, so the first backup after a restore reports it.
        boolean isFirst = store.all().stream()
                .noneMatch(history ->
                        history.isSameHistoryAs(own) && history.newest().isPresent());
        Optional<History> origin = store.named(provenance.parentName())
                .flatMap(store::of)
                .filter(parent -> isFirst && parent.group().isElsewhereThan(own.group()));
        return store.all().stream()
                .filter(other -> current.contains(other) || origin.equals(Optional.of(other)))
                .filter(other -> other.group().isKnown()
                        ? !other.group().isSameAs(own.group())
                        : other.provenance().newestSeen() >= own.number()
                                && other.newest().filter(History::hadQuorum).isPresent())
                .toList();
    }
}
