package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.BackupResolver;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.history.EarlierData;
import io.github.rollcall.etcdcluster.history.Groups;
import io.github.rollcall.etcdcluster.history.Histories;
import io.github.rollcall.etcdcluster.history.History;
import io.github.rollcall.etcdcluster.history.HistoryReader;
import io.github.rollcall.etcdcluster.history.Provenance;
import io.github.rollcall.etcdcluster.history.RecordedPolicy;
import io.github.rollcall.etcdcluster.history.Requester;
import io.github.rollcall.etcdcluster.history.Succession;
import io.github.rollcall.etcdcluster.history.Succession.Group;
import io.github.rollcall.etcdcluster.history.Succession.Source;
import io.github.rollcall.etcdcluster.snapshot.Snapshot;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.HttpUrls;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Takes backups, records where they come from, and applies the retention rules. Each method makes one attempt and throws a
 * {@link RollcallException} if it fails. Thread-safe.
 *
 * <p>A backup has these steps:
 *
 * <ol>
 *   <li>A linearizable read confirms that the member is part of a quorum. If it fails, the next member is tried.
 *   <li>The snapshot is streamed to a temporary file. Its SHA-256 digest and the structure of its database are verified. If
 *       either is damaged, the next member is tried.
 *   <li>The file is uploaded with a checksum that S3 verifies. The object appears complete or not at all.
 *   <li>The size of the stored object is checked, and the key is printed.
 *   <li>Expired backups are deleted.
 * </ol>
 *
 * <p>A backup of more than 32 MiB is uploaded in parts, up to 8 at a time. For these requests, the tool waits at least one
 * minute for a response, even if {@code --aws-timeout} is shorter.
 */
@NullMarked
public final class BackupService {
    /**
     * What the store has of a running cluster.
     *
     * @param backups the usable backups since the cluster was founded or restored, newest first
     * @param isPolicyRecorded false if the next backup would record another retention policy
     * @param recordedMembers the members that a restore would look for, or an empty list if the store names none
     * @param policy the retention policy in force, as it is recorded
     * @param policySource a phrase that says where the policy comes from
     */
    public record Coverage(
            List<Backup> backups,
            boolean isPolicyRecorded,
            List<EtcdMember> recordedMembers,
            String policy,
            String policySource) {}

    private final SnapshotTaker snapshots;
    private final BackupStore store;
    private final RetentionRule retention;
    private final Groups groups;
    private final HistoryReader reader;
    private final Pruner pruner;
    private final Log log = Log.of("backup");

    BackupService(SnapshotTaker snapshots, BackupStore store, RetentionRule retention, Groups groups) {
        this.snapshots = snapshots;
        this.store = store;
        this.retention = retention;
        this.groups = groups;
        this.reader = new HistoryReader(store);
        this.pruner = new Pruner(reader, retention);
    }

    /**
     * Returns a service for a single backup, which cannot make {@code --watch} keep less. Unless a {@code --keep-} option is given, it
     * records no retention policy, and it deletes backups of version 0.3.0 only under a policy that another run has recorded.
     */
    public BackupService forOneRun() {
        return new BackupService(snapshots, store, retention.forOneRun(), groups);
    }

    /**
     * Returns a service for the backups before a termination, which need only the space that they use. All other backups leave a
     * reserve on the disk, because it may be the disk of a member that keeps running.
     */
    public BackupService beforeTermination() {
        return new BackupService(snapshots.withoutReserve(), store, retention, groups);
    }

    /** Returns the store that receives the backups. */
    public BackupStore store() {
        return store;
    }

    /**
     * Finds a backup as {@code --restore} does.
     *
     * @param choice {@code latest}, or the key of a backup or of a file from {@code etcdctl snapshot save}
     * @param group the Auto Scaling group that would restore the backup
     * @return the backup
     * @throws RollcallException with exit code 78 if there is no such backup, or if {@code latest} is refused
     */
    public Backup resolve(String choice, Optional<String> group) {
        Optional<Backup> found = choice.equals(BackupResolver.LATEST)
                ? latest(group)
                : reader.store().locate(choice);
        return found.orElseThrow(() -> new RollcallException(
                ExitCode.CONFIG, "there is no backup '" + choice + "' in " + store.url() + "; see --list-backups"));
    }

    /**
     * Finds the backup that {@code --restore latest} would restore.
     *
     * @param group the Auto Scaling group that would restore it
     * @return empty if the group would found an empty cluster
     * @throws RollcallException with exit code 78 if the operator has to choose
     */
    public Optional<Backup> latest(Optional<String> group) {
        Histories stored = reader.read();
        Requester requester = group.map(groups::requester).orElse(Requester.NO_GROUP);
        return new BackupResolver(stored, reader.store(), requester, Instant.now()).latest();
    }

    /**
     * Takes a snapshot, verifies it and uploads it.
     *
     * @param members client URLs, of which the first that has a quorum is used; a corrupt member is the last choice
     * @return the stored backup
     */
    public Backup take(List<URI> members) {
        // The listing comes first, so that it has no backup of this history with a higher revision than the snapshot.
        Optional<Histories> stored = Optional.empty();
        String unlisted = "";
        try {
            stored = Optional.of(reader.read());
        } catch (RollcallException e) {
            unlisted = String.valueOf(e.getMessage());
        }
        Backup backup = upload(preferHealthy(snapshots.take(members)), stored);
        if (stored.isEmpty()) {
            log.warn("the backup is stored, but it does not record its history: " + unlisted);
        }
        return backup;
    }

    /**
     * Backs up a member that has lost its quorum and is about to be terminated. Such a member can be behind the cluster, so it is
     * backed up only if its revision is higher than that of the cluster's newest backup.
     *
     * @param member the client URL of the member
     * @return the stored backup, or empty if the store already has the member's data
     */
    public Optional<Backup> rescue(URI member) {
        Optional<Histories> stored = readBeforeRescue();
        return snapshots
                .takeIf(member, report -> isAhead(stored, report.clusterId(), report.revision()))
                .map(snapshot -> upload(snapshot, stored));
    }

    /**
     * Like {@link #rescue(URI)}, but for a member whose etcd cannot send a snapshot.
     *
     * @param database the member's file {@code member/snap/db}
     * @param cluster the cluster that the file belongs to
     * @param memberId the member that the file belongs to
     * @return the stored backup, or empty if the store already has the member's data
     */
    public Optional<Backup> rescue(Path database, EtcdMembership cluster, long memberId) {
        Optional<Histories> stored = readBeforeRescue();
        String version = stored.flatMap(histories -> histories.ofCluster(cluster.clusterId()))
                .flatMap(History::newest)
                .map(Backup::etcdVersion)
                .orElse("unknown");
        try (Snapshot snapshot = snapshots.takeFile(database, cluster, memberId, version)) {
            if (!isAhead(stored, cluster.clusterId(), snapshot.origin().revision())) {
                return Optional.empty();
            }
            log.info("etcd cannot send a snapshot; saving its database file", "file", database);
            return Optional.of(upload(snapshot, stored));
        }
    }

    /**
     * Deletes the older backups of the same history that the retention policy no longer keeps.
     *
     * @param verified the backup that {@link #take} has just returned
     */
    public void prune(Backup verified) {
        pruner.prune(verified);
    }

    /**
     * Finds the backups of a running cluster. Earlier clusters with the same ID do not count.
     *
     * @param member the client URL of a member that has a quorum
     * @param members the members of the cluster
     * @return what the store has of this cluster
     */
    public Coverage coverage(URI member, List<EtcdMember> members) {
        Histories stored = reader.read();
        EtcdMaintenance.Report report = snapshots.inspect(List.of(member));
        Source source = new Source(report.clusterId(), report.revision(), members, true);
        Optional<History> history = Succession.continued(stored, source, () -> groups.of(members));
        RecordedPolicy recorded =
                history.map(found -> found.provenance().retention()).orElse(RecordedPolicy.NONE);
        RecordedPolicy policy = retention.policy(recorded);
        return new Coverage(
                history.stream()
                        .flatMap(found -> found.backups().stream())
                        .sorted(History.DATA_ORDER.reversed())
                        .toList(),
                policy.equals(recorded),
                history.map(found -> found.provenance().members()).orElse(List.of()),
                policy.current(),
                retention.source(recorded));
    }

    /**
     * Checks that a member has a quorum and that the store can be listed, and logs what a backup would store and delete.
     *
     * @param members client URLs, as for {@link #take}
     */
    public void dryRun(List<URI> members) {
        Histories stored = reader.read();
        EtcdMaintenance.Report member = snapshots.inspect(members);
        log.info(
                "would store a snapshot in " + store.url(),
                "member",
                Long.toHexString(member.memberId()),
                "bytes",
                member.size(),
                "backups",
                stored.backups().size());
        Backup planned = new Backup("", Instant.now(), member.clusterId(), member.revision(), member.version(), "", 0);
        Source source = new Source(member.clusterId(), member.revision(), List.of(), true);
        Succession.continued(stored, source, () -> Group.UNKNOWN).stream()
                .flatMap(history -> pruner.expired(stored, history, planned).stream())
                .forEach(backup -> log.info("would delete an expired backup", "key", backup.key()));
    }

    /** Returns all backups by history and revision, newest first. A role that may only list the store gets them by time. */
    BackupListing list() {
        BackupListing listing;
        try {
            listing = BackupListing.of(reader.read());
        } catch (RollcallException e) {
            if (e.isTransient()) {
                throw e;
            }
            listing = new BackupListing(store.list(), Map.of());
            log.info("sorting the backups by time: " + e.getMessage());
        }
        if (listing.backups().isEmpty()) {
            log.info("there are no backups in " + store.url());
        }
        return listing;
    }

    /** The last copy of the data is saved even if a retry cannot make the store readable. */
    private Optional<Histories> readBeforeRescue() {
        try {
            return Optional.of(reader.read());
        } catch (RollcallException e) {
            if (e.isTransient()) {
                throw e;
            }
            log.warn("the final backup will not record its history: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static boolean isAhead(Optional<Histories> stored, long clusterId, long revision) {
        return stored.flatMap(histories -> histories.ofCluster(clusterId))
                .flatMap(History::newest)
                .map(newest -> revision > newest.revision())
                .orElse(true);
    }

    /** Replaces a corrupt member's snapshot with that of another member, if one is healthy. */
    private Snapshot preferHealthy(Snapshot snapshot) {
        List<URI> healthy = snapshot.origin().members().stream()
                .filter(member -> member.hasStarted() && !isCorrupt(snapshot, member.id()))
                .flatMap(member -> HttpUrls.parse(member.clientUrls().get(0)).stream())
                .toList();
        if (!isCorrupt(snapshot, snapshot.origin().memberId()) || healthy.isEmpty()) {
            return snapshot;
        }
        log.warn("the member has a CORRUPT alarm; backing up another member instead");
        try {
            Snapshot other = snapshots.take(healthy);
            boolean isSameCluster =
                    other.origin().clusterId() == snapshot.origin().clusterId();
            (isSameCluster ? snapshot : other).close();
            return isSameCluster ? other : snapshot;
        } catch (RollcallException e) {
            log.warn("no other member can be backed up: " + e.getMessage());
            return snapshot;
        }
    }

    /** If etcd cannot tell which member is corrupt, it raises the alarm for the member ID 0. */
    private static boolean isCorrupt(Snapshot snapshot, long memberId) {
        return snapshot.database().alarms().stream()
                .anyMatch(alarm ->
                        alarm.type().equals("CORRUPT") && (alarm.memberId() == memberId || alarm.memberId() == 0));
    }

    private Backup upload(Snapshot snapshot, Optional<Histories> stored) {
        try (snapshot) {
            Provenance provenance = provenance(snapshot, stored);
            Backup backup =
                    reader.store().upload(provenance.isSuspect() ? snapshot.unconfirmed() : snapshot, provenance);
            log.info("stored", "key", backup.key(), "revision", backup.revision(), "bytes", backup.size());
            if (provenance.isSuspect()) {
                log.warn(
                        "this backup is from a member with a CORRUPT alarm; --restore latest does not use it, and no older"
                                + " backup is deleted");
            }
            stored.ifPresent(histories -> warnAboutOtherClusters(histories, backup, provenance));
            return backup;
        }
    }

    private void warnAboutOtherClusters(Histories before, Backup backup, Provenance provenance) {
        for (History other : Succession.strangers(before, backup, provenance)) {
            log.warn("another cluster's backups are in " + store.url() + ": " + other.describe() + "; see "
                    + Runbooks.TROUBLESHOOTING);
        }
        for (String key : EarlierData.replacedBy(before, backup, provenance)) {
            log.warn(
                    "--restore latest now uses this cluster's backups instead of an earlier cluster's data, which remains in "
                            + key + "; if this cluster should have that data, follow " + Runbooks.GO_BACK
                            + " with that key");
        }
    }

    private Provenance provenance(Snapshot snapshot, Optional<Histories> stored) {
        Snapshot.Origin origin = snapshot.origin();
        Group group = groups.of(origin.members());
        boolean isSuspect = isCorrupt(snapshot, origin.memberId());
        if (stored.isEmpty()) {
            return Provenance.unnumbered(group.id(), origin.members(), isSuspect);
        }
        boolean hasQuorum = origin.quorum() == Snapshot.Quorum.CONFIRMED;
        Source source = new Source(origin.clusterId(), origin.revision(), origin.members(), hasQuorum);
        Provenance next = Succession.next(stored.get(), source, group, origin.time(), isSuspect);
        RecordedPolicy policy = retention.policy(next.retention());
        String previous = next.retention().current();
        if (!previous.isEmpty() && !policy.current().equals(previous)) {
            log.info("recording a new retention policy", "policy", policy.current(), "previous", previous);
        }
        return next.withRetention(policy);
    }
}
