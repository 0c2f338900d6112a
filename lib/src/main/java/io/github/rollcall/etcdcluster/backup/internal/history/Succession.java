package io.github.rollcall.etcdcluster.backup.internal.history;

import io.github.rollcall.etcd.EtcdMember;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Decides whether a cluster's next backup continues a history or starts one. Pure. */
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
     * @param label the group's {@link Provenance#label}, or empty if it is not known
     * @param isConfirmed true if Auto Scaling has just listed the members in that group
     */
    public record Group(String label, boolean isConfirmed) {
        public static final Group UNKNOWN = new Group("", false);
    }

    private Succession() {}

    /**
     * Returns the history that the cluster continues, or empty if it has been founded, restored or resumed since.
     *
     * @param group is called only if the cluster's group has a newer history
     */
    public static Optional<History> continued(Histories store, Source source, Supplier<Group> group) {
        Optional<History> candidate = store.ofCluster(source.clusterId());
        if (candidate.isEmpty() || !source.hasQuorum()) {
            return candidate;
        }
        History history = candidate.get();
        if (source.revision() < history.revision() || hasOtherFounders(history, source)) {
            return Optional.empty();
        }
        // The old cluster serves in its group again, for example because its disks were attached again after a restore.
        boolean isResumed = store.ofGroup(history.group())
                        .filter(newest -> newest.number() > history.number())
                        .isPresent()
                && group.get().isConfirmed();
        return isResumed ? Optional.empty() : candidate;
    }

    /** Returns the provenance of the cluster's next backup, with the retention policy that the store has recorded for it. */
    public static Provenance next(Histories store, Source source, Group group, boolean isSuspect) {
        Optional<History> continued = continued(store, source, () -> group)
                .filter(history -> history.provenance().isNumbered())
                .filter(history -> !group.isConfirmed()
                        || history.group().isEmpty()
                        || history.group().equals(group.label()));
        if (continued.isPresent()) {
            Provenance before = continued.get().provenance();
            return new Provenance(
                    before.group().isEmpty() ? group.label() : before.group(),
                    before.history(),
                    store.highestNumber(),
                    before.restoredFrom(),
                    source.members().isEmpty() ? before.members() : source.members(),
                    before.retention(),
                    isSuspect);
        }
        // Data that no quorum confirmed can be left over from any time, so it must not displace the group's history.
        boolean isDoubtful = !source.hasQuorum() && store.ofGroup(group.label()).isPresent();
        long number = store.highestNumber() + 1;
        String policy = store.newest(
                        history -> !history.provenance().retention().isEmpty()
                                && (history.group().equals(group.label()) || history.clusterId() == source.clusterId()))
                .map(history -> history.provenance().retention())
                .orElse("");
        return new Provenance(isDoubtful ? "" : group.label(), number, number, "", source.members(), policy, isSuspect);
    }

    /** Returns the histories of other clusters that use the same store, apart from those that a restore has replaced. */
    public static List<History> strangers(Histories store, Provenance own, long clusterId) {
        Stream<History> ofOtherGroups = store.currentOfEachGroup().stream()
                .filter(history -> !history.group().equals(own.group()));
        Stream<History> ofUnknownGroups = store.all().stream()
                .filter(history ->
                        history.group().isEmpty() && history.provenance().newestSeen() >= own.history())
                .filter(history -> history.newest().filter(History::hadQuorum).isPresent());
        return Stream.concat(ofOtherGroups, ofUnknownGroups)
                .filter(history -> history.clusterId() != clusterId || history.number() != own.history())
                .toList();
    }

    /** A cluster that is founded again at the same addresses has the same IDs, but its members are named after other instances. */
    private static boolean hasOtherFounders(History history, Source source) {
        List<Boolean> sameNames = history.provenance().members().stream()
                .flatMap(before -> source.members().stream()
                        .filter(now -> now.id() == before.id()
                                && !now.name().isEmpty()
                                && !before.name().isEmpty())
                        .map(now -> now.name().equals(before.name())))
                .toList();
        return !sameNames.isEmpty() && !sameNames.contains(true);
    }
}
