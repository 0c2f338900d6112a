package io.github.rollcall.etcdcluster;

import static java.util.Objects.requireNonNull;

import io.github.rollcall.etcdcluster.backup.Backup;
import io.github.rollcall.etcdcluster.backup.BackupStore;
import io.github.rollcall.etcdcluster.backup.internal.snapshot.DamagedDatabaseException;
import io.github.rollcall.etcdcluster.backup.internal.snapshot.DatabaseCheck;
import io.github.rollcall.etcdcluster.backup.internal.snapshot.DatabaseSummary;
import io.github.rollcall.etcdcluster.internal.decide.Decision;
import io.github.rollcall.etcdcluster.internal.program.EtcdVersion;
import io.github.rollcall.etcdcluster.internal.program.InstalledEtcd;
import io.github.rollcall.etcdcluster.internal.program.RestoreCommand;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Downloads a backup, restores it in a {@link RestoreStaging} area, and moves it into place. Not thread-safe. */
@NullMarked
final class Restorer implements AutoCloseable {
    /** How much of the restore command's output is read for an error message, in bytes. */
    private static final int LONGEST_OUTPUT = 64 * 1024;

    private static final int LONGEST_REASON = 300;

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
    Restorer(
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
    void recover() {
        if (staged.isEmpty()) {
            try {
                RestoreStaging.recover(options.dataDir(), options.walDir());
            } catch (IOException e) {
                throw RollcallException.of(ExitCode.CONFIG, "cannot complete an interrupted restore", e);
            }
        }
    }

    /** Returns the smallest revision bump that this node would apply. Throws a configuration error if it cannot restore the backup. */
    long bumpFor(Backup backup) {
        EtcdVersion own = command().version();
        Optional<EtcdVersion> writer = EtcdVersion.find(backup.etcdVersion());
        if (writer.isPresent() && own.isBefore(writer.get().series())) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    "backup " + backup.key() + " was taken from etcd " + writer.get() + ", but this node has " + own
                            + "; install etcd " + writer.get().seriesName());
        }
        preflight.checkQuota(backup.size(), "backup " + backup.key());
        return command().bump();
    }

    private RestoreCommand command() {
        if (command == null) {
            command = RestoreCommand.find(installed);
        }
        return command;
    }

    boolean isStaged(ClusterView view, Decision.Restore restore) {
        return staged.filter(ready -> ready.token().equals(view.foundingToken())
                        && ready.initialCluster().equals(restore.initialCluster()))
                .isPresent();
    }

    /** Downloads, verifies and restores the backup. etcd cannot see the result before {@link #commit}. */
    void stage(ClusterView view, Decision.Restore restore) {
        close();
        Backup backup = restore.origin().backup();
        DataDirectory.checkWritable(options.dataDir(), options.walDir());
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
            DatabaseSummary data;
            try {
                data = download(backup, area.snapshot());
                run(arguments(view, restore, area), area.output(), backup);
                area.seal();
            } catch (IOException | RuntimeException e) {
                area.close();
                throw e;
            }
            staged = Optional.of(new Staged(view.foundingToken(), restore.initialCluster(), area, data));
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.TEMPORARY, "cannot restore " + backup.key(), e);
        }
        // Failed attempts do count against --wait, so that a permanent fault ends the run.
        elapsed = elapsed.plusNanos(shutdown.nanoTime() - begun);
    }

    private DatabaseSummary download(Backup backup, Path file) throws IOException {
        try {
            requireNonNull(store).download(backup, file);
            return DatabaseCheck.check(file);
        } catch (DamagedDatabaseException e) {
            throw new RollcallException(
                    ExitCode.DATA, "the backup " + backup.key() + " is damaged: " + e.getMessage(), e);
        } catch (RollcallException failure) {
            if (failure.exit() != ExitCode.DATA) {
                throw failure;
            }
            throw new RollcallException(
                    ExitCode.DATA,
                    failure.getMessage() + ". Nothing was restored. To restore an older backup, choose one with"
                            + " --list-backups and use --restore KEY on every node",
                    failure);
        }
    }

    private static List<String> arguments(ClusterView view, Decision.Restore restore, RestoreStaging area) {
        List<String> arguments = new ArrayList<>(List.of(
                "snapshot",
                "restore",
                area.snapshot().toString(),
                "--data-dir=" + area.dataDir(),
                "--name=" + view.id(),
                "--initial-advertise-peer-urls=" + view.peerUrl(),
                "--initial-cluster=" + restore.initialCluster(),
                "--initial-cluster-token=" + view.foundingToken()));
        area.walDir().ifPresent(wal -> arguments.add("--wal-dir=" + wal));
        if (restore.origin().bump() > 0) {
            arguments.add("--bump-revision=" + restore.origin().bump());
            arguments.add("--mark-compacted");
        }
        return arguments;
    }

    private void run(List<String> arguments, Path output, Backup backup) throws IOException {
        String program = command().program();
        Process process = installed
                .command(program, arguments)
                .orElseThrow(() -> new IOException(program + " is no longer on the PATH"))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        shutdown.onRequest(process::destroyForcibly);
        int exit = process.onExit().join().exitValue();
        if (exit != 0) {
            // The digest was verified, so the cause is probably local and repairable, such as a full disk.
            throw new RollcallException(
                    ExitCode.TEMPORARY,
                    program + " could not restore " + backup.key() + " (exit code " + exit + "): " + reason(output));
        }
    }

    /** Returns the command's error line, or else its last line. */
    private static String reason(Path output) throws IOException {
        try (InputStream in = Files.newInputStream(output)) {
            List<String> lines = new String(in.readNBytes(LONGEST_OUTPUT), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .toList();
            String line = lines.stream()
                    .filter(text -> text.startsWith("Error:") || text.startsWith("panic:"))
                    .findFirst()
                    .orElse(lines.isEmpty() ? "no output" : lines.get(lines.size() - 1));
            return line.substring(0, Math.min(line.length(), LONGEST_REASON));
        }
    }

    /** Moves the staged data into place, and returns its revision. From then on this node is a member with data. */
    long commit(ClusterView view, Decision.Restore restore) {
        if (shutdown.isRequested()) {
            throw ClusterJoiner.stopped();
        }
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
                    .warn(command().program() + " " + command().version() + " cannot raise the revision; restart"
                            + " clients that watch or cache keys");
        }
        data.alarms().stream().map(DatabaseSummary.Alarm::type).distinct().forEach(alarm -> Log.of(view.id())
                .warn("the backup contains a " + alarm + " alarm, so the restored cluster rejects writes; when it has"
                        + " started, " + remedy(alarm)));
        return data.revision() + bump;
    }

    private static String remedy(String alarm) {
        return alarm.equals("NOSPACE")
                ? "free space with etcdctl compact and etcdctl defrag, or raise ETCD_QUOTA_BACKEND_BYTES, and then run"
                        + " etcdctl alarm disarm"
                : "check the data and run etcdctl alarm disarm";
    }

    /** Returns the time that successful calls of {@link #stage} have taken. */
    Duration elapsed() {
        return elapsed;
    }

    /** Deletes staged data that was not committed. */
    @Override
    public void close() {
        staged.ifPresent(ready -> ready.area().close());
        staged = Optional.empty();
    }
}
