package io.github.rollcall.etcdcluster.restore;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.Histories;
import io.github.rollcall.etcdcluster.history.History;
import io.github.rollcall.etcdcluster.node.RestoreCommand;
import io.github.rollcall.etcdcluster.observe.Origin;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Derives the revision bump and the cluster ID of a restore from the store, so that all founders get the same result. Pure. */
@NullMarked
public final class RestorePlans {
    /** How many recent backups are tried if founders have started without leaving a record. */
    private static final int RECENT = 100;

    private final Histories store;
    private final String baseToken;

    /**
     * Creates the plans for one listing.
     *
     * @param baseToken the value of {@code --token}, or its default
     */
    public RestorePlans(Histories store, String baseToken) {
        this.store = store;
        this.baseToken = baseToken;
    }

    /** Returns the cluster that etcd creates from an {@code initial-cluster} and a token. */
    public static EtcdMembership founders(String initialCluster, String token) {
        List<EtcdMember> members = Stream.of(initialCluster.split(",", -1))
                .map(entry -> entry.split("=", 2))
                .map(parts -> new EtcdMember(
                        EtcdMembership.foundingId(List.of(parts[1]), token),
                        parts[0],
                        List.of(parts[1]),
                        List.of(),
                        false))
                .toList();
        return new EtcdMembership(
                EtcdMembership.clusterId(members.stream().map(EtcdMember::id).toList()), members);
    }

    /**
     * Plans a restore whose cluster ID the store has never seen.
     *
     * @param canBump false if the restore command cannot raise the revision
     * @param initialCluster the founders, or empty while the group is incomplete
     */
    public Origin.FromBackup plan(Backup backup, boolean canBump, Optional<String> initialCluster) {
        long bump = canBump ? bump(backup) : 0;
        for (int attempt = 1; ; attempt++) {
            Origin.FromBackup origin = new Origin.FromBackup(backup, bump, attempt);
            if (initialCluster
                    .flatMap(list -> store.ofCluster(
                            founders(list, origin.token(baseToken)).clusterId()))
                    .isEmpty()) {
                return origin;
            }
        }
    }

    /**
     * Finds out what founders that have started etcd restored. A founder that was killed has to restore the same, even if the store
     * has changed since.
     *
     * @param named the backup that {@code --restore} names, or empty if any backup is acceptable
     * @param find looks up the backup that a history was restored from
     */
    public Optional<Origin.FromBackup> ofStarted(
            EtcdMembership founders, Optional<Backup> named, Function<History, Optional<Backup>> find) {
        Optional<Origin.FromBackup> recorded = store.ofCluster(founders.clusterId())
                .flatMap(history -> history.restore()
                        .flatMap(restore -> named.or(() -> find.apply(history))
                                .map(backup -> new Origin.FromBackup(backup, restore.bump(), restore.attempt()))));
        Stream<Origin.FromBackup> guessed = named.map(Stream::of)
                .orElseGet(() -> store.backups().stream().limit(RECENT))
                .flatMap(this::variants);
        return Stream.concat(recorded.stream(), guessed)
                .filter(origin -> founders.isFounding(origin.token(baseToken)))
                .findFirst();
    }

    private Stream<Origin.FromBackup> variants(Backup backup) {
        return Stream.of(bump(backup), RestoreCommand.REVISION_BUMP, 0L)
                .flatMap(bump -> IntStream.rangeClosed(1, store.all().size() + 1)
                        .mapToObj(attempt -> new Origin.FromBackup(backup, bump, attempt)));
    }

    /**
     * Returns a bump that ends at least half a billion above every revision that the store knows. It is a whole number of billions,
     * so that it does not change with each backup that appears while the founders wait for each other.
     */
    private long bump(Backup backup) {
        long step = RestoreCommand.REVISION_BUMP;
        long gap = Math.max(0, store.highestRevision() - backup.revision());
        return step * (1 + (gap + step / 2) / step);
    }
}
