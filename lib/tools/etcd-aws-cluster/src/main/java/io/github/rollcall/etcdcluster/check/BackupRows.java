package io.github.rollcall.etcdcluster.check;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.check.internal.Remedies;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.check.StoreChecks.Use;
import io.github.rollcall.etcdcluster.commands.ClusterCommands;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.history.HistoryReader;
import io.github.rollcall.etcdcluster.node.RestoreChoice;
import io.github.rollcall.etcdcluster.snapshot.SpaceNeeded;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The rows of {@code --check} about the store and its backups. A backup is chosen by the rule of the real restore. */
@NullMarked
public final class BackupRows {
    /** A backup is reported as old after this time, unless {@code --backup-every} says how often it is taken. */
    public static final Duration OLD = Duration.ofHours(25);

    private static final String CHOOSE = "take a backup, or name one from --list-backups";

    private final Checklist list;
    private final ClusterCommands commands;
    private final BackupStore store;
    private final Fact<AwsClients> aws;
    private final ProgramChecks programs;

    public BackupRows(Checklist list, ClusterCommands commands, BackupStore store, Fact<AwsClients> aws) {
        this.list = list;
        this.commands = commands;
        this.store = store;
        this.aws = aws;
        this.programs = new ProgramChecks(commands.environment);
    }

    /** Adds the rows of {@code --list-backups}. */
    public void listing() {
        list.add("newest backup", access(Use.READ), any -> latestOrWarning(Optional.empty(), OLD));
    }

    /** Adds the rows of {@code --verify-backup}. */
    public void drill(String choice) {
        Fact<Backup> backup = list.find(
                "backup", access(Use.READ), any -> resolve(choice, commands.restoringGroup()), BackupRows::named);
        list.add(
                "etcd command",
                () -> programs.etcd(Finding.failed(ExitCode.CONFIG, "there is no etcd on the PATH", "install etcd")));
        list.add("restore command", backup.optional(), programs::restoreCommand);
        Path folder = commands.backups.temporaryDirectory();
        list.add("temporary folder", () -> DiskCheck.temporaryFolder(folder));
        list.add("temporary space", backup, found -> DiskCheck.space(folder, SpaceNeeded.forDrill(found.size())));
    }

    /** Adds the rows for the members from which a snapshot is taken, and returns a connection to them. */
    public Fact<EtcdConnection> snapshotSource(Checklist rows, List<URI> endpoints) {
        Fact<EtcdConnection> connection = GroupRows.rootAccess(rows, commands.etcd, endpoints);
        rows.add(
                "temporary space",
                connection,
                member -> DiskCheck.space(
                        commands.backups.temporaryDirectory(),
                        SpaceNeeded.forCopy(member.cluster().databaseSize())));
        return connection;
    }

    /**
     * Adds the rows for uploading a backup.
     *
     * @param old the age at which the newest backup is a warning
     */
    public void upload(Fact<Optional<String>> group, Duration old) {
        list.add("temporary folder", () -> DiskCheck.temporaryFolder(commands.backups.temporaryDirectory()));
        Fact<?> listed = access(commands.backups.keepsAll() ? Use.UPLOAD : Use.UPLOAD_AND_DELETE);
        list.add("newest backup", group.after(listed), name -> latestOrWarning(name, old));
    }

    /** Adds the rows for a start after a total loss. */
    public void restore(RestoreChoice choice, Fact<GroupChecks> group) {
        Fact<?> listed = access(Use.RESTORE);
        Fact<Optional<Backup>> backup = choice instanceof RestoreChoice.Named named
                ? list.find(
                        "backup",
                        listed,
                        any -> Optional.of(resolve(named.key(), Optional.empty())),
                        found -> toRestore(found.orElseThrow()))
                : list.find("newest backup", nameOf(group).after(listed), this::latest, found -> newest(found, OLD));
        if (!choice.needsStore()) {
            list.report(
                    "restore",
                    Finding.warning(
                            "after a total loss, the group would wait for an operator",
                            "for an automatic restore, follow " + Runbooks.BACKUP_SET_UP));
            return;
        }
        list.add("restore command", backup.optional(), found -> programs.restoreCommand(found.flatMap(any -> any)));
        list.add(
                "space for a restore",
                backup.and(group, Map::entry),
                known -> known.getKey()
                        .map(found -> known.getValue().dataSpace(SpaceNeeded.forRestore(found.size())))
                        .orElseGet(() -> Finding.notChecked("there is no backup")));
    }

    /** Returns the name of the group, which is empty if the group could not be observed. */
    public static Fact<Optional<String>> nameOf(Fact<GroupChecks> group) {
        return group.optional().map(found -> found.flatMap(GroupChecks::name));
    }

    private Fact<?> access(Use use) {
        return new StoreChecks(store).addTo(list, aws, use);
    }

    private Optional<Backup> latest(Optional<String> group) {
        return Remedies.orElse(CHOOSE, () -> commands.backupService(store).latest(group.or(commands::restoringGroup)));
    }

    private Backup resolve(String choice, Optional<String> group) {
        return Remedies.orElse(CHOOSE, () -> commands.backupService(store).resolve(choice, group));
    }

    private Finding latestOrWarning(Optional<String> group, Duration old) {
        try {
            return newest(latest(group), old).orWarning("--restore latest would fail");
        } catch (RollcallException e) {
            return Finding.failed(e).orWarning("--restore latest would fail");
        }
    }

    private Finding toRestore(Backup backup) {
        return BackupSize.problem(backup)
                .or(() -> newerThan(backup)
                        .map(newer -> Finding.warning(
                                backup.key() + " is older than " + newer.describe()
                                        + ", so a restore would lose the later writes",
                                "see " + Runbooks.TOTAL_LOSS)))
                .orElseGet(() -> named(backup));
    }

    /** The rows of the store report a failure to read it. */
    private Optional<Backup> newerThan(Backup backup) {
        try {
            return new HistoryReader(store).read().newerThan(backup);
        } catch (RollcallException e) {
            Log.of("check").trace(e);
            return Optional.empty();
        }
    }

    private static Finding named(Backup backup) {
        return BackupSize.problem(backup).orElseGet(() -> Finding.ok(backup.describe()));
    }

    /** Judges the backup that a restore would use, by its size and its age. */
    public static Finding newest(Optional<Backup> backup, Duration old) {
        return backup.flatMap(BackupSize::problem).orElseGet(() -> BackupAge.of(backup, old, Instant.now()));
    }
}
