package io.github.rollcall.etcdcluster.upkeep;

import io.github.rollcall.etcdcluster.backup.Backup;
import io.github.rollcall.etcdcluster.backup.BackupService;
import io.github.rollcall.etcdcluster.upkeep.LocalMember.Serving;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.RetryPolicies;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Takes a backup whenever the cluster's newest one is older than the interval. The store is the only record of the schedule, so a
 * restart or a new coordinator neither skips nor repeats a backup. One thread calls {@link #step}; any thread may read.
 */
@NullMarked
final class BackupSchedule {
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
    private final Task listing = new Task(Task.Kind.LIST);
    private final Task backingUp = new Task(Task.Kind.BACKUP);
    private final Task pruning = new Task(Task.Kind.PRUNE);

    private volatile Optional<List<Backup>> stored = Optional.empty();
    private volatile Optional<Long> clusterId = Optional.empty();
    private long listedAt;

    BackupSchedule(
            BackupService backups,
            Duration interval,
            LocalMember local,
            Coordination coordination,
            ChangeHistory history) {
        this.backups = backups;
        this.interval = interval;
        this.local = local;
        this.coordination = coordination;
        this.history = history;
    }

    /** Does the work that is due, and returns the time until the next step. */
    Duration step() {
        if (local.health() instanceof Serving serving) {
            clusterId = Optional.of(serving.report().clusterId());
        }
        if (!coordination.isCoordinator()) {
            backingUp.handOver();
            pruning.handOver();
        }
        boolean isStale = stored.isEmpty()
                || Duration.ofNanos(System.nanoTime() - listedAt).compareTo(MAX_LIST_INTERVAL) >= 0
                || Duration.ofNanos(System.nanoTime() - listedAt).compareTo(interval) >= 0;
        // The previous coordinator may have taken the backup that appears to be due.
        boolean isListed = !(isStale || isDue()) || listing.attempt(this::list);
        if (isDue() && !backUp()) {
            return failed(backingUp);
        }
        return isListed ? TICK : TICK.plus(RETRY.delay(listing.failuresInARow()));
    }

    /** Returns the newest backup of the local member's cluster. */
    Optional<Backup> newest() {
        return newest(stored.orElse(List.of()), clusterId, Instant.now());
    }

    /** Returns the age of the newest backup in seconds: infinite if there is none, and NaN before the store was listed. */
    double ageInSeconds() {
        return newest().map(backup -> Math.max(
                        0, Duration.between(backup.time(), Instant.now()).toMillis() / 1000.0))
                .orElse(stored.isPresent() ? Double.POSITIVE_INFINITY : Double.NaN);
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
        return coordination.isCoordinator()
                && clusterId.isPresent()
                && newest().filter(backup -> backup.time().plus(interval).isAfter(Instant.now()))
                        .isEmpty();
    }

    private void list() {
        stored = Optional.of(backups.store().list());
        listedAt = System.nanoTime();
    }

    /** A failed listing does not prevent a backup. */
    private boolean backUp() {
        return backingUp.attempt(() -> {
            Backup backup = backups.take(List.of(local.url()));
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
