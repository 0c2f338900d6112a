package io.github.rollcall.etcdcluster;

import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcdcluster.backup.Backup;
import io.github.rollcall.etcdcluster.backup.BackupStore;
import io.github.rollcall.etcdcluster.internal.decide.Decision;
import io.github.rollcall.etcdcluster.internal.decide.Origin;
import io.github.rollcall.etcdcluster.internal.program.RestoreCommand;
import io.github.rollcall.etcdcluster.internal.restore.RestoreChoice;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Determines the {@link Origin} of a new cluster from {@code --restore} and the backup store. Not thread-safe. */
@NullMarked
final class OriginChooser {
    /** How long a listing is reused while the founders wait for each other. */
    private static final Duration FRESH = Duration.ofSeconds(4);

    private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

    private static final Origin UNREAD = new Origin.Blocked(
            "has not listed the backups yet",
            new Decision.WaitForBoot("the backups have not been listed yet", "run the command again"));

    private final @Nullable BackupStore store;
    private final RestoreChoice choice;
    private final ToLongFunction<Backup> bump;
    private final LongSupplier nanoTime;

    private Origin current;
    private long validUntil;

    /**
     * Creates a chooser that has not read the store yet.
     *
     * @param store null without {@code --backup-url}
     * @param bump returns the revision bump for a backup, and throws if this node cannot restore that backup
     */
    OriginChooser(
            @Nullable BackupStore store, RestoreChoice choice, ToLongFunction<Backup> bump, LongSupplier nanoTime) {
        this.store = choice instanceof RestoreChoice.Never ? null : store;
        this.choice = choice;
        this.bump = bump;
        this.nanoTime = nanoTime;
        current = this.store == null ? new Origin.Empty() : UNREAD;
        validUntil = nanoTime.getAsLong();
    }

    /** Returns the last result without reading the store. */
    Origin current() {
        return current;
    }

    /** Returns the origin, and reads the store if the last listing is more than a few seconds old. */
    Origin recent(ClusterView view) {
        return nanoTime.getAsLong() - validUntil < 0 ? current : fresh(view);
    }

    /** Reads the store and returns the origin. A failure blocks the founding; it never counts as an empty store. */
    Origin fresh(ClusterView view) {
        if (store != null) {
            try {
                current = choose(store, view);
            } catch (RollcallException failure) {
                current = new Origin.Blocked(
                        "cannot list or restore the backups (see its log)",
                        Decision.halt(failure.exit(), "no cluster is founded: " + failure.getMessage()));
            }
            validUntil = nanoTime.getAsLong() + FRESH.toNanos();
        }
        return current;
    }

    private Origin choose(BackupStore backups, ClusterView view) {
        if (choice instanceof RestoreChoice.Named named) {
            return backups.find(named.key()).map(this::restoring).orElseGet(() -> missing(backups, named));
        }
        List<Backup> all = backups.list();
        Optional<Backup> newest = Backup.latest(all);
        if (newest.isEmpty()) {
            return new Origin.Empty();
        }
        if (choice instanceof RestoreChoice.Latest) {
            return restoredByStartedFounders(all, view).orElseGet(() -> latest(newest.get()));
        }
        return new Origin.Blocked(
                "needs --restore",
                new Decision.Refuse("no instance has data, but " + backups.url() + " has backups; the newest is "
                        + newest.get().describe() + ". On every node, use either --restore latest (or --restore KEY)"
                        + " to restore a backup, or --restore never to found an empty cluster"));
    }

    /** A founder that was killed has to restore what the other founders restored, even if a newer backup has appeared since. */
    private Optional<Origin> restoredByStartedFounders(List<Backup> all, ClusterView view) {
        for (EtcdMembership founders : view.unstartedLists()) {
            for (Backup backup : all) {
                for (long amount : List.of(RestoreCommand.REVISION_BUMP, 0L)) {
                    if (founders.isFounding(new Origin.FromBackup(backup, amount).token(view.token()))) {
                        return Optional.of(restoring(backup));
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** A backup from a host with a wrong clock would stay the newest for a long time, however old its data is. */
    private Origin latest(Backup newest) {
        if (newest.time().isAfter(Instant.now().plus(CLOCK_SKEW))) {
            return new Origin.Blocked(
                    "needs --restore KEY",
                    new Decision.Refuse("--restore latest: the newest backup, " + newest.describe()
                            + ", is dated in the future; check the clocks, and choose a backup with --restore KEY"));
        }
        return restoring(newest);
    }

    private Origin restoring(Backup backup) {
        return new Origin.FromBackup(backup, bump.applyAsLong(backup));
    }

    private static Origin missing(BackupStore backups, RestoreChoice.Named named) {
        return new Origin.Blocked(
                "cannot find the backup that --restore names",
                new Decision.Refuse("--restore " + named.key() + ": there is no such backup in " + backups.url()
                        + "; use latest, never, or a key that --list-backups prints"));
    }
}
