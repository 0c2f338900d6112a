package io.github.rollcall.etcdcluster.restore;

import com.google.gson.JsonObject;
import io.github.rollcall.etcdcluster.backup.BackupService;
import io.github.rollcall.etcdcluster.backup.BackupWork;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.BackupResolver;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.node.InstalledEtcd;
import io.github.rollcall.etcdcluster.node.RestoreCommand;
import io.github.rollcall.etcdcluster.node.VersionReport;
import io.github.rollcall.etcdcluster.snapshot.BackupProgress;
import io.github.rollcall.etcdcluster.snapshot.DownloadedBackup;
import io.github.rollcall.etcdcluster.snapshot.Sizes;
import io.github.rollcall.etcdcluster.snapshot.SpaceNeeded;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.TextTable;
import io.github.rollcall.tool.internal.PrintableJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Implements {@code --verify-backup}. It restores a backup in a temporary folder and starts a temporary etcd from it. It does not
 * contact the cluster or read a member's data directory.
 */
@NullMarked
public final class RestoreDrill {
    /**
     * What etcd served from a backup.
     *
     * @param backup the backup
     * @param revision the revision of the restored data
     * @param keys the number of keys
     */
    public record Result(Backup backup, long revision, long keys) {
        /** Returns the result as a table with one row. */
        public String table() {
            return new TextTable("REVISION", "KEYS", "KEY")
                    .row(revision, keys, backup.key())
                    .toString();
        }

        /** Returns the result as a JSON object on one line. */
        public String json() {
            JsonObject object = new JsonObject();
            object.addProperty("revision", revision);
            object.addProperty("keys", keys);
            object.addProperty("key", backup.key());
            return PrintableJson.escape(object.toString()) + "\n";
        }
    }

    private final BackupService backups;
    private final Path folder;
    private final ClusterOptions cluster;
    private final Supplier<Optional<String>> group;
    private final BackupWork attempts;
    private final Log log = Log.of("verify");

    /**
     * Creates the drill.
     *
     * @param backups provides the store
     * @param folder the parent of the temporary folder
     * @param cluster provides {@code --asg} and the PATH
     * @param group looks up the group that would restore {@code latest}
     * @param patience how long temporary failures of the store are retried
     * @param shutdown stops the drill
     */
    public RestoreDrill(
            BackupService backups,
            Path folder,
            ClusterOptions cluster,
            Supplier<Optional<String>> group,
            Duration patience,
            Shutdown shutdown) {
        this.group = group;
        this.backups = backups;
        this.folder = folder;
        this.cluster = cluster;
        this.attempts = new BackupWork(patience, shutdown);
    }

    /**
     * Runs the drill.
     *
     * @param choice {@code latest} or the key of a backup
     * @throws RollcallException with exit code 65 if the backup is damaged
     */
    public Result verify(String choice) {
        InstalledEtcd installed = new InstalledEtcd(cluster.variables());
        Backup backup = attempts.retried(() -> resolve(choice));
        RestoreCommand command = commandFor(backup, installed);
        log.info("verifying", "key", backup.key(), "bytes", backup.size(), "etcd", command.version());
        try (Workspace workspace = new Workspace(folderFor(backup));
                BackupProgress progress = BackupProgress.onTerminalOr(log)) {
            TemporaryEtcd etcd = new TemporaryEtcd(installed, command, workspace, attempts.shutdown());
            DownloadedBackup snapshot =
                    attempts.retried(() -> backups.store().download(backup, workspace.file("snapshot.db"), progress));
            progress.begin("restoring");
            return attempts.once(() -> serve(etcd, snapshot, backup));
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot use --backup-temp-dir", e);
        }
    }

    /**
     * Logs which backup would be verified, without downloading it.
     *
     * @param choice {@code latest} or the key of a backup
     */
    public void dryRun(String choice) {
        log.info("would verify", "key", attempts.once(() -> resolve(choice)).key());
    }

    private Backup resolve(String choice) {
        if (!choice.equals(BackupResolver.LATEST)) {
            return backups.resolve(choice, Optional.empty());
        }
        Optional<String> name = group.get();
        Backup backup = backups.resolve(choice, name);
        if (name.isEmpty()) {
            log.info("not tested: whether a particular group may restore this backup; to test that, add --asg");
        }
        return backup;
    }

    private static RestoreCommand commandFor(Backup backup, InstalledEtcd installed) {
        VersionReport report = installed.report();
        if (report.version().isEmpty()) {
            throw report.problem()
                    .orElseGet(() -> RollcallException.withRemedy(
                            ExitCode.CONFIG, "--verify-backup needs etcd on the PATH", "install it", null));
        }
        RestoreCommand command = RestoreCommand.find(installed);
        command.checkCanRestore(backup);
        return command;
    }

    private Path folderFor(Backup backup) throws IOException {
        long needed = SpaceNeeded.forDrill(backup.size());
        long free = Files.getFileStore(folder).getUsableSpace();
        if (free < needed) {
            throw new RollcallException(
                    ExitCode.CONFIG,
                    "%s has %s free, but --verify-backup needs %s; free some space or set --backup-temp-dir"
                            .formatted(folder, Sizes.format(free), Sizes.format(needed)));
        }
        return folder;
    }

    private static Result serve(TemporaryEtcd etcd, DownloadedBackup snapshot, Backup backup) {
        try {
            TemporaryEtcd.Contents contents = etcd.serve(snapshot);
            return new Result(backup, contents.revision(), contents.keys());
        } catch (IOException e) {
            throw RollcallException.of(ExitCode.CONFIG, "cannot verify the backup " + backup.key(), e);
        } catch (RollcallException e) {
            String verdict = e.exit() == ExitCode.DATA ? " is damaged: " : " was not verified: ";
            throw new RollcallException(e.exit(), "the backup " + backup.key() + verdict + e.getMessage(), e);
        }
    }
}
