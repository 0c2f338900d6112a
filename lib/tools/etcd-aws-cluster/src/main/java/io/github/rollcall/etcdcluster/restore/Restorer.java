package io.github.rollcall.etcdcluster.restore;

import static java.util.Objects.requireNonNull;

import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.decide.Preflight;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.node.EtcdPaths;
import io.github.rollcall.etcdcluster.node.InstalledEtcd;
import io.github.rollcall.etcdcluster.node.RestoreCommand;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.snapshot.BackupProgress;
import io.github.rollcall.etcdcluster.snapshot.DatabaseSummary;
import io.github.rollcall.etcdcluster.snapshot.DownloadedBackup;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Downloads a backup, restores it in a {@link RestoreStaging} area, and moves it into place. Not thread-safe.
 *
 * <p>A restore has these steps:
 *
 * <ol>
 *   <li>Every instance of the group confirms that it has no data.
 *   <li>The founders agree on the backup. Its digest and the revision bump are part of the cluster token that they compare. The
 *       token also gets a counter if the store already knows the resulting cluster id.
 *   <li>Each founder downloads the backup, verifies its SHA-256 digest, and restores it into {@code rollcall-restore} inside
 *       the data directory.
 *   <li>Each founder checks the group and the store again. If a newer backup has appeared, {@code --restore latest} returns to
 *       step 2.
 *   <li>Each founder records the restore in the store, renames the restored data to {@code member}, and prints etcd's
 *       parameters. Without write access, it logs a warning, and the cluster's first backup starts the new history.
 * </ol>
 *
 * <p>A founder can be killed at any step. Its next start deletes an incomplete restore, or completes an interrupted rename. If
 * other founders have started etcd in the meantime, it restores the same backup as they did. If they already have a quorum, it
 * receives the data from their leader.
 *
 * <p>A cluster id repeats only if the same backup is restored twice at the same addresses, and the store has neither a record
 * nor a backup of the first restore.
 */
@NullMarked
public final class Restorer implements AutoCloseable {
    /** Restored data that is ready to be moved into place. The token identifies the backup and the bump. */
    private record Staged(String token, String initialCluster, RestoreStaging area, DatabaseSummary data) {}

    private final @Nullable BackupStore store;
    private final ClusterOptions options;
    private final InstalledEtcd installed;
    private final Preflight preflight;
    private final Shutdown shutdown;

    private @Nullable RestoreCommand command;
    private Optional<Staged> staged = Optional.empty();
    private Duration elapsed = Duration.ZERO;

    /**
     * Creates a restorer.
     *
     * @param store null without {@code --backup-url}; only {@link #recover()} is used then
     */
    public Restorer(
            @Nullable BackupStore store,
            ClusterOptions options,
            InstalledEtcd installed,
            Preflight preflight,
            Shutdown shutdown) {
        this.store = store;
        this.options = options;
        this.installed = installed;
        this.preflight = preflight;
        this.shutdown = shutdown;
    }

    /** Completes or discards a restore that an earlier process left behind. */
    public void recover() {
        if (staged.isEmpty()) {
            try {
                RestoreStaging.recover(options.dataDir(), options.walDir());
            } catch (IOException e) {
                throw RollcallException.of(ExitCode.CONFIG, "cannot complete an interrupted restore", e);
            }
        }
    }

    /** Returns the smallest revision bump that this node would apply. Throws a configuration error if it cannot restore the backup. */
    public long bumpFor(Backup backup) {
        command().checkCanRestore(backup);
        preflight.checkQuota(backup.size(), "backup " + backup.key());
        return command().bump();
    }

    private RestoreCommand command() {
        if (command == null) {
            command = RestoreCommand.find(installed);
        }
        return command;
    }

    public boolean isStaged(ClusterView view, Decision.Restore restore) {
        return staged.filter(ready -> ready.token().equals(view.foundingToken())
                        && ready.initialCluster().equals(restore.initialCluster()))
                .isPresent();
    }

    /** Downloads, verifies and restores the backup. etcd cannot see the result before {@link #commit}. */
    public void stage(ClusterView view, Decision.Restore restore) {
        close();
        Backup backup = restore.origin().backup();
        EtcdPaths.refuseAny(EtcdPaths.dataProblems(options.dataDir(), options.walDir(), view.data()));
        Log.of(view.id())
                .info(
                        "restoring",
                        "key",
                        backup.key(),
                        "bytes",
                        backup.size(),
                        "using",
                        command().program());
        long begun = shutdown.nanoTime();
        try {
            RestoreStaging area = RestoreStaging.open(options.dataDir(), options.walDir());
            DownloadedBackup snapshot;
            try (BackupProgress progress = BackupProgress.onTerminalOr(Log.of(view.id()))) {
                snapshot = download(backup, area.snapshot(), progress);
                progress.begin("restoring");
                run(view, restore, snapshot, area);
                area.seal();
            } catch (IOException | RuntimeException e) {
                area.close();
                throw e;
            }
            staged = Optional.of(new Staged(view.foundingToken(), restore.initialCluster(), area, snapshot.data()));
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.TEMPORARY, "cannot restore " + backup.key(), e);
        }
        // Failed attempts do count against --wait, so that a permanent fault ends the run.
        elapsed = elapsed.plusNanos(shutdown.nanoTime() - begun);
    }

    private DownloadedBackup download(Backup backup, Path file, BackupProgress progress) {
        try {
            return requireNonNull(store).download(backup, file, progress);
        } catch (RollcallException failure) {
            throw failure.exit() == ExitCode.DATA ? damaged(String.valueOf(failure.getMessage()), failure) : failure;
        }
    }

    private void run(ClusterView view, Decision.Restore restore, DownloadedBackup snapshot, RestoreStaging area)
            throws IOException {
        RestoreRun.Target target = new RestoreRun.Target(
                area.dataDir(),
                area.walDir(),
                view.id(),
                view.peerUrl(),
                restore.initialCluster(),
                view.foundingToken(),
                restore.origin().bump());
        try {
            new RestoreRun(installed, command(), shutdown)
                    .restore(
                            snapshot,
                            target,
                            new ProgramOutput(area.output()),
                            ProcessBuilder::start,
                            Optional.empty());
        } catch (RollcallException e) {
            String key = restore.origin().backup().key();
            throw e.exit() == ExitCode.DATA
                    ? damaged("the backup " + key + " is damaged: " + e.getMessage(), e)
                    : new RollcallException(e.exit(), "the backup " + key + " was not restored: " + e.getMessage(), e);
        }
    }

    private static RollcallException damaged(String problem, RollcallException cause) {
        return new RollcallException(
                ExitCode.DATA,
                problem + ". Nothing was restored. To restore an older backup, follow " + Runbooks.TOTAL_LOSS,
                cause);
    }

    /** Returns the revision at which the staged data starts. */
    public long revision(Decision.Restore restore) {
        return staged.orElseThrow().data().revision() + restore.origin().bump();
    }

    /** Moves the staged data into place. From then on this node is a member with data. */
    public void commit(ClusterView view, Decision.Restore restore) {
        Backup backup = restore.origin().backup();
        DatabaseSummary data = staged.orElseThrow().data();
        try {
            staged.orElseThrow().area().commit();
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.TEMPORARY, "cannot move the restored data into place", e);
        } finally {
            close();
        }
        long bump = restore.origin().bump();
        Log.of(view.id()).info("restore done", "key", backup.key(), "revision", data.revision(), "bump", bump);
        if (bump == 0) {
            Log.of(view.id())
                    .warn(command().program() + " " + command().version()
                            + " cannot raise the revision, so clients can keep outdated keys; see "
                            + Runbooks.AFTER_RESTORE);
        }
        data.alarms().stream()
                .map(DatabaseSummary.Alarm::type)
                .distinct()
                .forEach(alarm -> Log.of(view.id())
                        .warn("the backup contains a " + alarm
                                + " alarm, so the restored cluster rejects writes; when it has" + " started, "
                                + remedy(alarm)));
    }

    private static String remedy(String alarm) {
        return "follow " + (alarm.equals("NOSPACE") ? Runbooks.FREE_SPACE : Runbooks.AFTER_RESTORE);
    }

    /** Returns the time that successful calls of {@link #stage} have taken. */
    public Duration elapsed() {
        return elapsed;
    }

    /** Deletes staged data that was not committed. */
    @Override
    public void close() {
        staged.ifPresent(ready -> ready.area().close());
        staged = Optional.empty();
    }
}
