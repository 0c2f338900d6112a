package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcdcluster.backup.BackupService;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.watch.LocalMember.Serving;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Takes a backup whenever the newest backup of the cluster's current history is older than the interval, so a founded or restored
 * cluster is backed up at once. A new member also causes a backup, because a restore looks only for the members that the store names.
 * The store is the record of the schedule, so a restart or a new coordinator neither skips nor repeats a backup. One thread calls
 * {@link #step}; any thread may read.
 */
@NullMarked
public final class BackupSchedule {
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration MAX_LIST_INTERVAL = Duration.ofMinutes(1);
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);
    private static final RetryPolicies RETRY = new RetryPolicies(Duration.ofSeconds(2), Duration.ofMinutes(2));
    private static final int FAILURES_BEFORE_HANDOVER = 3;

    private final BackupService backups;
    private final Duration interval;
    private final LocalMember local;
    private final Coordination coordination;
    private final ChangeHistory history;
    private final Timeline time;
    private final Task listing = new Task(Task.Kind.LIST);
    private final Task backingUp = new Task(Task.Kind.BACKUP);
    private final Task pruning = new Task(Task.Kind.PRUNE);

    private volatile Optional<List<Backup>> stored = Optional.empty();
    private volatile Optional<Long> clusterId = Optional.empty();
    private long listedAt;

    /** The revision at the previous step, or empty if the member was not serving then. */
    private Optional<Long> revision = Optional.empty();

    /** When this process last took a backup of the current cluster. It limits the rate whatever the store or the clocks say. */
    private Optional<Long> takenAt = Optional.empty();

    private boolean isPolicyRecorded = true;
    private volatile Optional<String> policy = Optional.empty();

    /** The peer URLs of the members that the store names. */
    private Set<String> recordedPeers = Set.of();

    /** The peer URLs at this process's last backup. It limits the rate if a backup cannot name every member. */
    private Set<String> peersAtOwnBackup = Set.of();

    public BackupSchedule(
            BackupService backups,
            Duration interval,
            LocalMember local,
            Coordination coordination,
            ChangeHistory history,
            Timeline time) {
        this.backups = backups;
        this.interval = interval;
        this.local = local;
        this.coordination = coordination;
        this.history = history;
        this.time = time;
    }

    /** Does the work that is due, and returns the time until the next step. */
    public Duration step() {
        boolean mayBeNewCluster = observe();
        if (!coordination.isCoordinator()) {
            backingUp.handOver();
            pruning.handOver();
        }
        boolean isStale = mayBeNewCluster
                || stored.isEmpty()
                || time.since(listedAt).compareTo(MAX_LIST_INTERVAL) >= 0
                || time.since(listedAt).compareTo(interval) >= 0;
        // The previous coordinator may have taken the backup that appears to be due.
        boolean isListed = !(isStale || isDue()) || listing.attempt(this::list);
        if (isDue() && !backUp()) {
            return failed(backingUp);
        }
        return isListed ? TICK : TICK.plus(RETRY.delay(listing.failuresInARow()));
    }

    /** Returns true if the member may belong to another history than at the previous step. A new cluster can have the old ID. */
    private boolean observe() {
        if (!(local.health() instanceof Serving serving)) {
            revision = Optional.empty();
            return false;
        }
        EtcdMaintenance.Report report = serving.report();
        boolean isSame = clusterId.equals(Optional.of(report.clusterId()))
                && revision.filter(before -> before <= report.revision()).isPresent();
        clusterId = Optional.of(report.clusterId());
        revision = Optional.of(report.revision());
        if (!isSame) {
            takenAt = Optional.empty();
            peersAtOwnBackup = Set.of();
        }
        return !isSame;
    }

    /** Returns the newest backup of the local member's cluster. */
    Optional<Backup> newest() {
        return newest(stored.orElse(List.of()), clusterId, time.instant());
    }

    /** Returns the age of the newest backup in seconds: infinite if there is none, and NaN before the store was listed. */
    double ageInSeconds() {
        return newest().map(backup -> Math.max(
                        0, Duration.between(backup.time(), time.instant()).toMillis() / 1000.0))
                .orElse(stored.isPresent() ? Double.POSITIVE_INFINITY : Double.NaN);
    }

    /** Returns the retention policy in force and its source, or empty before the store was listed. */
    Optional<String> policy() {
        return policy;
    }

    Duration interval() {
        return interval;
    }

    List<Task> tasks() {
        return List.of(backingUp, listing, pruning);
    }

    /** Ignores backups from the future, because one host with a wrong clock would otherwise suspend the schedule and its alert. */
    static Optional<Backup> newest(List<Backup> newestFirst, Optional<Long> clusterId, Instant now) {
        return newestFirst.stream()
                .filter(backup -> clusterId.isEmpty() || clusterId.get() == backup.clusterId())
                .filter(backup -> backup.time().isBefore(now.plus(MAX_CLOCK_SKEW)))
                .findFirst();
    }

    private boolean isDue() {
        boolean hasJustRun = takenAt.filter(taken -> time.since(taken).compareTo(interval) < 0)
                .isPresent();
        boolean hasRecent = newest().filter(
                        backup -> backup.time().plus(interval).isAfter(time.instant()))
                .isPresent();
        boolean isScheduled = !hasJustRun && !(hasRecent && isPolicyRecorded);
        return coordination.isCoordinator() && clusterId.isPresent() && (isScheduled || hasUnrecordedMember());
    }

    private boolean hasUnrecordedMember() {
        return startedPeers().stream()
                .anyMatch(peer -> !recordedPeers.contains(peer) && !peersAtOwnBackup.contains(peer));
    }

    private Set<String> startedPeers() {
        return local.health() instanceof Serving serving
                ? peersOf(serving.members().stream()
                        .filter(EtcdMember::hasStarted)
                        .toList())
                : Set.of();
    }

    private static Set<String> peersOf(List<EtcdMember> members) {
        return members.stream()
                .flatMap(member -> member.peerUrls().stream().limit(1))
                .collect(Collectors.toSet());
    }

    private void list() {
        if (local.health() instanceof Serving serving) {
            BackupService.Coverage coverage = backups.coverage(local.url(), serving.members());
            stored = Optional.of(coverage.backups());
            isPolicyRecorded = coverage.isPolicyRecorded();
            recordedPeers = peersOf(coverage.recordedMembers());
            notePolicy(coverage);
        } else {
            stored = Optional.of(backups.store().list());
        }
        listedAt = time.nanoTime();
    }

    private void notePolicy(BackupService.Coverage coverage) {
        Optional<String> now = Optional.of(coverage.policy() + ", from " + coverage.policySource());
        if (!now.equals(policy)) {
            Log.of("backup")
                    .info("retention policy in force", "policy", coverage.policy(), "source", coverage.policySource());
        }
        policy = now;
    }

    /** A failed listing does not prevent a backup. */
    private boolean backUp() {
        return backingUp.attempt(() -> {
            long begunAt = time.nanoTime();
            Set<String> peers = startedPeers();
            Backup backup = backups.take(List.of(local.url()));
            peersAtOwnBackup = peers;
            takenAt = Optional.of(begunAt);
            isPolicyRecorded = true;
            stored = Optional.of(List.of(backup));
            history.add("backup", "stored " + backup.key(), "done");
            pruning.attempt(() -> backups.prune(backup));
        });
    }

    private Duration failed(Task task) {
        if (task.failuresInARow() % FAILURES_BEFORE_HANDOVER == 0) {
            // The cause may be local, such as a full disk.
            coordination.stepDown();
        }
        return TICK.plus(RETRY.delay(task.failuresInARow()));
    }
}
