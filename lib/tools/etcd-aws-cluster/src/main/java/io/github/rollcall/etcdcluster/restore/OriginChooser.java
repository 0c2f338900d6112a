package io.github.rollcall.etcdcluster.restore;

import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.BackupResolver;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.history.Histories;
import io.github.rollcall.etcdcluster.history.History;
import io.github.rollcall.etcdcluster.history.HistoryReader;
import io.github.rollcall.etcdcluster.history.Provenance;
import io.github.rollcall.etcdcluster.history.Requester;
import io.github.rollcall.etcdcluster.history.RestoreRecord;
import io.github.rollcall.etcdcluster.history.Succession;
import io.github.rollcall.etcdcluster.node.RestoreChoice;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.DecisionLog;
import io.github.rollcall.etcdcluster.observe.Origin;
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
public final class OriginChooser {
    /** How long a listing is reused while the founders wait for each other. */
    private static final Duration FRESH = Duration.ofSeconds(4);

    private static final Origin UNREAD = new Origin.Blocked(
            "has not listed the backups yet",
            new Decision.WaitForBoot("the backups have not been listed yet", "run the command again"));

    /** What exists outside this node's group. */
    public interface Surroundings {
        Requester requester();

        /** Returns a phrase that names one of the recorded members if it may still be serving the cluster. */
        Optional<String> survivor(ClusterView view, long clusterId, Provenance provenance);
    }

    private final @Nullable HistoryReader reader;
    private final RestoreChoice choice;
    private final ToLongFunction<Backup> bump;
    private final Surroundings surroundings;
    private final LongSupplier nanoTime;
    private final DecisionLog log = new DecisionLog("restore");
    private final DecisionLog copyLog = new DecisionLog("restore");
    private Histories listed = new Histories(List.of(), List.of());
    private Origin current;
    private long validUntil;

    /**
     * Creates a chooser that has not read the store yet.
     *
     * @param store null without {@code --backup-url}
     * @param bump returns 0 if this node cannot raise the revision, and throws if it cannot restore the backup at all
     */
    public OriginChooser(
            @Nullable BackupStore store,
            RestoreChoice choice,
            ToLongFunction<Backup> bump,
            Surroundings surroundings,
            LongSupplier nanoTime) {
        this.reader = store == null || choice instanceof RestoreChoice.Never ? null : new HistoryReader(store);
        this.choice = choice;
        this.bump = bump;
        this.surroundings = surroundings;
        this.nanoTime = nanoTime;
        current = reader == null ? new Origin.Empty() : UNREAD;
        validUntil = nanoTime.getAsLong();
    }

    /** Returns the last result without reading the store. */
    public Origin current() {
        return current;
    }

    /** Returns the origin, and reads the store if the last listing is more than a few seconds old. */
    public Origin recent(ClusterView view) {
        return nanoTime.getAsLong() - validUntil < 0 ? current : fresh(view);
    }

    /** Reads the store and returns the origin. A failure blocks the founding; it never counts as an empty store. */
    public Origin fresh(ClusterView view) {
        if (reader != null) {
            try {
                listed = reader.read();
                current = choose(reader, view);
            } catch (RollcallException failure) {
                current = new Origin.Blocked(
                        "cannot list or restore the backups (see its log)",
                        Decision.halt("no cluster is founded", failure));
            }
            validUntil = nanoTime.getAsLong() + FRESH.toNanos();
        }
        return current;
    }

    /**
     * Starts the restored cluster's history in the store. A failure is only a warning, because the role may have read access only.
     * The cluster's first backup then starts the history.
     *
     * @param revision the revision at which the cluster starts
     */
    public void recordRestore(ClusterView view, Decision.Restore restore, long revision) {
        Origin.FromBackup origin = restore.origin();
        EtcdMembership founders = RestorePlans.founders(restore.initialCluster(), view.foundingToken());
        if (reader == null || listed.ofCluster(founders.clusterId()).isPresent()) {
            return;
        }
        Instant now = Instant.now();
        Provenance provenance =
                Succession.restored(listed, surroundings.requester().group(), origin.backup(), founders.members(), now);
        Optional<String> prefix = Optional.of(reader.store().prefix());
        try {
            reader.write(new RestoreRecord(
                    founders.clusterId(), revision, origin.bump(), origin.attempt(), now, prefix, provenance));
        } catch (RollcallException e) {
            log.warn(
                    "cannot record the restore in the store; take a backup as soon as the cluster serves",
                    String.valueOf(e.getMessage()));
        }
    }

    private Origin choose(HistoryReader backups, ClusterView view) {
        BackupStore store = backups.store();
        BackupResolver resolver = new BackupResolver(listed, store, surroundings.requester(), Instant.now());
        return switch (choice) {
            case RestoreChoice.Never _ -> new Origin.Empty();
            case RestoreChoice.Named named -> {
                Optional<Backup> backup = store.locate(named.key());
                yield backup.isEmpty()
                        ? missing(store, named)
                        : ofStartedFounders(resolver, view, backup)
                                .orElseGet(() -> restoring(backups, resolver, view, backup.get()));
            }
            case RestoreChoice.Latest _, RestoreChoice.Unspecified _
            when listed.all().isEmpty() -> {
                reportEmpty(store);
                yield new Origin.Empty();
            }
            case RestoreChoice.Latest _ ->
                ofStartedFounders(resolver, view, Optional.empty())
                        .orElseGet(() -> restoring(
                                backups, resolver, view, resolver.latest().orElseThrow()));
            case RestoreChoice.Unspecified _ -> needsRestore(store, resolver, view);
        };
    }

    private Origin needsRestore(BackupStore store, BackupResolver resolver, ClusterView view) {
        return new Origin.Blocked(
                "needs --restore",
                new Decision.Refuse("no instance has data, but " + store.url() + " has backups; "
                        + describeLatest(resolver) + ". This node's data directory is "
                        + view.options().dataDir() + ". No cluster is founded without --restore; follow "
                        + Runbooks.TOTAL_LOSS));
    }

    private static String describeLatest(BackupResolver resolver) {
        try {
            return "the newest is " + resolver.latest().orElseThrow().describe();
        } catch (RollcallException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private void reportEmpty(BackupStore store) {
        String where = "there are no backups in " + store.url();
        if (listed.otherObjects().isEmpty()) {
            log.report("no backup found", where);
        } else {
            log.warn(
                    "no backup found",
                    where + ", but it holds other objects, such as " + String.join(", ", listed.otherObjects())
                            + "; check the backup URL. To restore a snapshot with another name, follow "
                            + Runbooks.TOTAL_LOSS);
        }
    }

    private Optional<Origin> ofStartedFounders(BackupResolver resolver, ClusterView view, Optional<Backup> named) {
        RestorePlans plans = new RestorePlans(listed, view.token());
        return view.unstartedLists().stream()
                .flatMap(founders -> plans.ofStarted(founders, named, resolver::parentOf).stream())
                .findFirst()
                // With another etcd version, this node must not reach the same token.
                .map(origin -> (bump.applyAsLong(origin.backup()) > 0) == (origin.bump() > 0)
                        ? origin
                        : plan(view, origin.backup()));
    }

    private Origin restoring(HistoryReader backups, BackupResolver resolver, ClusterView view, Backup backup) {
        Provenance source = backups.provenance(backup);
        boolean isCopy = resolver.isCopy(backup, source);
        Optional<String> survivor = isCopy ? Optional.empty() : surroundings.survivor(view, backup.clusterId(), source);
        for (History history : resolver.supersededBy(backup)) {
            survivor = survivor.or(() -> surroundings.survivor(view, history.clusterId(), history.provenance()));
        }
        if (survivor.isPresent()) {
            return new Origin.Blocked(
                    "has found a member of the old cluster outside the group",
                    new Decision.Wait(
                            "nothing is restored, because the member " + survivor.get() + " outside this group; a"
                                    + " restore would create a second cluster. That member may have newer data than the backup; follow "
                                    + Runbooks.FAILED_RESTORE));
        }
        listed.newerThan(backup)
                .filter(newer -> choice instanceof RestoreChoice.Named)
                .ifPresent(newer -> log.warn(
                        "restoring an older backup",
                        "--restore names " + backup.key() + ", but its cluster has the newer backup " + newer.describe()
                                + "; the later writes are not restored"));
        if (source.group().isKnown()
                && (isCopy
                        || source.group()
                                .isElsewhereThan(surroundings.requester().group()))) {
            copyLog.warn(
                    "restoring a copy of another group's data",
                    backup.key() + " belongs to " + source.group().describe()
                            + ", which may still be running; each group needs its own prefix and its own clients");
        }
        return plan(view, backup);
    }

    private Origin plan(ClusterView view, Backup backup) {
        return new RestorePlans(listed, view.token())
                .plan(backup, bump.applyAsLong(backup) > 0, Optional.ofNullable(view.firstList()));
    }

    private static Origin missing(BackupStore backups, RestoreChoice.Named named) {
        return new Origin.Blocked(
                "cannot find the backup that --restore names",
                Decision.Refuse.withRemedy(
                        "--restore " + named.key() + ": there is no such backup in " + backups.url(),
                        "check the backup URL, and use a key that --list-backups prints or the key of a snapshot in that bucket; see "
                                + Runbooks.TOTAL_LOSS));
    }
}
