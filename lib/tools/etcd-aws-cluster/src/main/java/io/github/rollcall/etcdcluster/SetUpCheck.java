package io.github.rollcall.etcdcluster;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AwsChecks;
import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.internal.EtcdChecks;
import io.github.rollcall.etcdcluster.check.BackupRows;
import io.github.rollcall.etcdcluster.check.DiskCheck;
import io.github.rollcall.etcdcluster.check.GroupChecks;
import io.github.rollcall.etcdcluster.check.GroupPermissions;
import io.github.rollcall.etcdcluster.check.GroupRows;
import io.github.rollcall.etcdcluster.check.GroupSettingChecks;
import io.github.rollcall.etcdcluster.check.ProgramChecks;
import io.github.rollcall.etcdcluster.commands.ClusterCommands;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.node.RestoreChoice;
import io.github.rollcall.etcdcluster.snapshot.SpaceNeeded;
import io.github.rollcall.etcdcluster.start.EtcdClusterService.Mode;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.lifecycle.internal.HookChecks;
import io.github.rollcall.lifecycle.internal.NoticeChecks;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code --check} for each mode of {@code etcd-aws-cluster}. Each method prints the report and returns the exit code.
 *
 * <p>Each mode checks the following:
 *
 * <ul>
 *   <li>A start: The group with its hooks and health checks, both ports of every other instance, the quorum, the data directory
 *       and its free space, etcd's version, quota, paths and variables, {@code --output}, and what the next start would do.
 *   <li>A start with a store: Also reading the store, the backup that would be restored and its age, the restore command, and
 *       the space for a restore.
 *   <li>{@code --watch}: The group and its health checks, both ports of every other instance, the local member, writing to
 *       etcd, the notices and hooks, and everything for {@code --backup}.
 *   <li>{@code --backup}: The quorum, {@code --backup-temp-dir}, listing, writing, reading and deleting in the store, and the
 *       age of the newest backup.
 *   <li>{@code --leave}, {@code --promote}: The quorum, and whether the member could leave or be promoted now.
 *   <li>{@code --client}: The group, the client ports and the quorum.
 *   <li>{@code --list-backups}, {@code --verify-backup}: Reading the store; for the drill also the backup, the programs and
 *       {@code --backup-temp-dir}.
 * </ul>
 *
 * <p>Modes that change members or take snapshots also test etcd's root role, by listing the roles. The check runs {@code etcd}
 * and its restore command only to read their versions.
 */
@NullMarked
public final class SetUpCheck {
    private final CheckOptions options;
    private final ClusterCommands commands;
    private final RestoreChoice restore;
    private final Optional<BackupStore> store;

    /** Validates the options. It makes no request. */
    public SetUpCheck(CheckOptions options, ClusterCommands commands) {
        this.options = options;
        this.commands = commands;
        this.restore = GroupChecks.validate(commands.cluster);
        this.store = commands.backups.store(commands.clients);
        commands.etcd.login();
    }

    /**
     * Checks a start, {@code --leave}, {@code --promote} or {@code --client}.
     *
     * @param output the value of {@code --output}, or null
     */
    public int run(Mode given, @Nullable Path output) {
        Mode mode = given == Mode.START && commands.cluster.isProxy() ? Mode.CLIENT : given;
        if (mode == Mode.START && store.isEmpty() && restore.needsStore()) {
            throw new RollcallException(ExitCode.USAGE, "--restore needs --backup-url or ROLLCALL_BACKUP_URL");
        }
        return Checklist.run(options, list -> {
            switch (mode) {
                case START -> start(list);
                case LEAVE, PROMOTE -> change(list, mode);
                case CLIENT -> client(list);
            }
            if (output != null && (mode == Mode.START || mode == Mode.CLIENT)) {
                list.add("output file", () -> DiskCheck.output(output));
            }
        });
    }

    /** Checks {@code --backup}. */
    public int backup() {
        Optional<List<URI>> endpoints = commands.backupSource(Shutdown.byCode()).configured();
        return Checklist.run(options, list -> {
            if (endpoints.isPresent()) {
                BackupRows backups = backups(list, AwsChecks.account(list, commands.clients));
                var _ = backups.snapshotSource(list, endpoints.get());
                backups.upload(Fact.of(Optional.empty()), BackupRows.OLD);
                return;
            }
            GroupRows host = GroupRows.ofClient(list, commands);
            Fact<GroupChecks> group = commands.cluster.group() == null
                    ? host.observeEvenWithoutAws(Mode.CLIENT, SetUpCheck::onlyLocalMember)
                    : host.observe(Mode.CLIENT, host.aws());
            BackupRows backups = backups(list, host.aws());
            list.group(
                    "etcd quorum",
                    group,
                    (rows, found) -> backups.snapshotSource(rows, List.of(found.servingMember())));
            backups.upload(BackupRows.nameOf(group), BackupRows.OLD);
        });
    }

    /** Checks {@code --list-backups}. */
    public int listBackups() {
        return Checklist.run(
                options,
                list -> backups(list, AwsChecks.account(list, commands.clients)).listing());
    }

    /**
     * Checks {@code --verify-backup}.
     *
     * @param choice {@code latest} or the key of a backup
     */
    public int verifyBackup(String choice) {
        return Checklist.run(
                options,
                list -> backups(list, AwsChecks.account(list, commands.clients)).drill(choice));
    }

    /**
     * Checks {@code --watch}.
     *
     * @param watch provides the interval between backups
     * @param leave names the notices
     * @param hooks names the lifecycle hooks
     */
    public int watch(WatchOptions watch, LeaveOptions leave, HookOptions hooks) {
        watch.check();
        return Checklist.run(options, list -> {
            GroupRows host = GroupRows.ofMember(list, commands);
            if (commands.cluster.group() != null) {
                new GroupPermissions(
                                list, host.aws(), found -> found.orWarning("the zones of the members would be unknown"))
                        .ownGroup();
            }
            // The daemon needs AWS to remove a dead member, but the members can be checked without it.
            Fact<GroupChecks> group = host.observeEvenWithoutAws(Mode.CLIENT, UnaryOperator.identity());
            list.group("peer ports", group, (rows, found) -> found.addPeerPorts(rows));
            list.add("local member", group, GroupChecks::localMember);
            list.add("data directory", () -> GroupChecks.dataDirectory(commands.cluster));
            list.group("etcd quorum", group, (rows, found) -> {
                List<URI> member = List.of(found.servingMember());
                Fact<EtcdConnection> connection = store.isPresent()
                        ? backups(list, host.aws()).snapshotSource(rows, member)
                        : GroupRows.rootAccess(rows, commands.etcd, member);
                EtcdChecks.writeUnobserved(rows, connection, "/etcd-aws-cluster/");
            });
            NoticeChecks.add(list, commands.identity, leave, hooks);
            HookChecks.add(list, host.aws(), host.instance(), hooks);
            new GroupSettingChecks(list, host.aws(), group.map(GroupChecks::name)).addHealthChecks();
            if (store.isPresent()) {
                backups(list, host.aws())
                        .upload(
                                BackupRows.nameOf(group),
                                watch.backupEvery.multipliedBy(2).plusMinutes(1));
            } else {
                list.report(
                        "store",
                        Finding.warning("no backups would be taken", "set ROLLCALL_BACKUP_URL, also in the user data"));
            }
        });
    }

    private void start(Checklist list) {
        GroupRows host = GroupRows.ofMember(list, commands);
        Fact<Finding> data =
                list.find("data directory", () -> GroupChecks.dataDirectory(commands.cluster), found -> found);
        list.group(
                "etcd paths",
                data,
                (rows, readable) ->
                        GroupChecks.paths(commands.cluster).forEach(path -> rows.report("etcd paths", path)));
        Fact<GroupChecks> group = host.observe(Mode.START, data);
        list.group("peer ports", group, (rows, found) -> found.addPeerPorts(rows));
        list.group("etcd quorum", group, this::clusterOfStart);
        list.add("next start", group, GroupChecks::decision);
        list.add(
                "etcd command",
                () -> new ProgramChecks(commands.environment)
                        .etcd(Finding.notChecked(
                                "there is no etcd on the PATH, which is normal if it runs in a container")));
        list.add("etcd version and quota", group, GroupChecks::compatibility);
        list.group("etcd variables", group, (rows, found) -> found.addVariables(rows));
        GroupSettingChecks settings = new GroupSettingChecks(list, host.aws(), group.map(GroupChecks::name));
        settings.addHooks();
        settings.addHealthChecks();
        if (store.isPresent() && !(restore instanceof RestoreChoice.Never)) {
            backups(list, host.aws()).restore(restore, group);
        }
    }

    private void clusterOfStart(Checklist rows, GroupChecks group) {
        Optional<Finding> withoutQuorum = group.startWithoutQuorum();
        if (withoutQuorum.isPresent()) {
            rows.report("etcd quorum", withoutQuorum.get());
        } else if (group.hasCluster()) {
            rows.add(
                    "space for the data",
                    GroupRows.rootAccess(rows, commands.etcd, List.of(group.servingMember())),
                    connection -> group.dataSpace(
                            SpaceNeeded.forCopy(connection.cluster().databaseSize())));
        } else {
            rows.report("etcd quorum", Finding.notChecked("no cluster is running: " + group.findings()));
            rows.add("space for the data", () -> group.dataSpace(SpaceNeeded.forCopy(0)));
        }
    }

    /** A member can leave or be promoted without AWS, because it knows the other members. */
    private void change(Checklist list, Mode mode) {
        Fact<GroupChecks> group =
                GroupRows.ofMember(list, commands).observeEvenWithoutAws(mode, SetUpCheck::onlyLocalMember);
        if (mode == Mode.PROMOTE) {
            list.group("peer ports", group, (rows, found) -> found.addPeerPorts(rows));
        }
        list.group(
                "etcd quorum",
                group,
                (rows, found) -> GroupRows.rootAccess(rows, commands.etcd, List.of(found.servingMember())));
        list.add(mode == Mode.LEAVE ? "leave" : "promotion", group, GroupChecks::decision);
    }

    private void client(Checklist list) {
        GroupRows host = GroupRows.ofClient(list, commands);
        list.group(
                "etcd quorum",
                host.observeAsClient(),
                (rows, found) -> EtcdChecks.cluster(rows, commands.etcd, List.of(found.servingMember())));
    }

    private BackupRows backups(Checklist list, Fact<AwsClients> aws) {
        return new BackupRows(list, commands, store.orElseThrow(), aws);
    }

    private static Finding onlyLocalMember(Finding denial) {
        return denial.orWarning("only the local member could be used");
    }
}
