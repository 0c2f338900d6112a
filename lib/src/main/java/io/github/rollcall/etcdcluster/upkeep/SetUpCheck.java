package io.github.rollcall.etcdcluster.upkeep;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.check.AwsChecks;
import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.ec2.internal.check.MetadataChecks;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.internal.check.EtcdChecks;
import io.github.rollcall.etcdcluster.ClusterOptions;
import io.github.rollcall.etcdcluster.EtcdClusterService.Mode;
import io.github.rollcall.etcdcluster.GroupChecks;
import io.github.rollcall.etcdcluster.backup.Backup;
import io.github.rollcall.etcdcluster.backup.BackupOptions;
import io.github.rollcall.etcdcluster.backup.BackupStore;
import io.github.rollcall.etcdcluster.backup.internal.check.StoreChecks;
import io.github.rollcall.etcdcluster.backup.internal.check.StoreChecks.Use;
import io.github.rollcall.etcdcluster.backup.internal.snapshot.SpaceNeeded;
import io.github.rollcall.etcdcluster.internal.check.BackupAge;
import io.github.rollcall.etcdcluster.internal.check.BackupSize;
import io.github.rollcall.etcdcluster.internal.check.DiskCheck;
import io.github.rollcall.etcdcluster.internal.check.GroupPermissions;
import io.github.rollcall.etcdcluster.internal.check.MemberChecks;
import io.github.rollcall.etcdcluster.internal.check.ProgramChecks;
import io.github.rollcall.etcdcluster.internal.restore.RestoreChoice;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.lifecycle.Reason;
import io.github.rollcall.lifecycle.internal.check.HookChecks;
import io.github.rollcall.lifecycle.internal.check.NoticeChecks;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code --check} for each mode of {@code etcd-aws-cluster}. Each method prints the report and returns the exit code.
 */
@NullMarked
public final class SetUpCheck {
    /** A backup is reported as old after this time, unless {@code --backup-every} says how often it is taken. */
    private static final Duration OLD = Duration.ofHours(25);

    private final CheckOptions options;
    private final ClusterCommands commands;
    private final ClusterOptions cluster;
    private final EtcdOptions etcd;
    private final BackupOptions backups;
    private final IdentityOptions identity;
    private final AwsClients clients;
    private final RestoreChoice restore;
    private final Optional<BackupStore> store;
    private final ProgramChecks programs;

    /** Validates the options. It makes no request. */
    public SetUpCheck(CheckOptions options, ClusterCommands commands) {
        this.options = options;
        this.commands = commands;
        this.cluster = commands.cluster;
        this.etcd = commands.etcd;
        this.backups = commands.backups;
        this.identity = commands.identity;
        this.clients = commands.clients;
        this.restore = GroupChecks.validate(cluster);
        this.store = backups.store(clients);
        this.programs = new ProgramChecks(commands.environment);
        etcd.login();
    }

    /**
     * Checks a start, {@code --leave}, {@code --promote} or {@code --client}.
     *
     * @param output the value of {@code --output}, or null
     */
    public int run(Mode given, @Nullable Path output) {
        Mode mode = given == Mode.START && cluster.isProxy() ? Mode.CLIENT : given;
        if (mode == Mode.START && store.isEmpty() && restore.needsStore()) {
            throw new RollcallException(ExitCode.USAGE, "--restore needs --backup-url or ROLLCALL_BACKUP_URL");
        }
        return Checklist.run(options, list -> {
            Fact<AwsClients> aws = AwsChecks.account(list, clients);
            switch (mode) {
                case START -> start(list, aws);
                case LEAVE, PROMOTE -> change(list, aws, mode);
                case CLIENT -> {
                    Fact<GroupChecks> group = groupOfClient(list, aws);
                    list.group("etcd quorum", group, this::quorum);
                }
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
            Fact<AwsClients> aws = AwsChecks.account(list, clients);
            if (endpoints.isPresent()) {
                snapshotSource(list, endpoints.get());
                upload(list, aws, Fact.of(Optional.empty()), OLD);
            } else {
                Fact<GroupChecks> group = groupOfClient(list, aws);
                list.group("etcd quorum", group, (rows, found) -> snapshotSource(rows, List.of(found.servingMember())));
                upload(list, aws, nameOf(group), OLD);
            }
        });
    }

    /** Checks {@code --list-backups}. */
    public int listBackups() {
        return Checklist.run(options, list -> {
            Fact<List<Backup>> listed =
                    new StoreChecks(store.orElseThrow()).addTo(list, AwsChecks.account(list, clients), Use.READ);
            list.add("newest backup", listed, all -> latestOrWarning(Optional.empty(), OLD));
        });
    }

    /**
     * Checks {@code --verify-backup}.
     *
     * @param choice {@code latest} or the key of a backup
     */
    public int verifyBackup(String choice) {
        return Checklist.run(options, list -> {
            Fact<List<Backup>> listed =
                    new StoreChecks(store.orElseThrow()).addTo(list, AwsChecks.account(list, clients), Use.READ);
            Fact<Backup> backup =
                    list.find("backup", listed, all -> resolve(choice, commands.restoringGroup()), SetUpCheck::named);
            list.add(
                    "etcd command",
                    () -> programs.etcd(
                            Finding.failed(ExitCode.CONFIG, "there is no etcd on the PATH", "install etcd")));
            list.add("restore command", backup.optional(), programs::restoreCommand);
            Path folder = backups.temporaryDirectory();
            list.add("temporary folder", () -> DiskCheck.temporaryFolder(folder));
            list.add("temporary space", backup, found -> DiskCheck.space(folder, SpaceNeeded.forDrill(found.size())));
        });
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
        Set<Reason> notices = new HashSet<>(leave.reasons());
        if (hooks.isEnabled()) {
            notices.add(Reason.SCALE_IN);
        }
        return Checklist.run(options, list -> {
            Fact<AwsClients> aws = AwsChecks.account(list, clients);
            Fact<InstanceIdentity> me = MetadataChecks.instance(list, identity);
            if (cluster.group() != null) {
                new GroupPermissions(list, aws, found -> found.orWarning("the zones of the members would be unknown"))
                        .ownGroup();
            }
            // The daemon needs AWS to remove a dead member, but the members can be checked without it.
            Fact<?> tested = permissions(list, aws, UnaryOperator.identity()).optional();
            Fact<GroupChecks> group = observe(list, me.and(tested, (own, any) -> Optional.of(own)), Mode.CLIENT);
            list.group("peer ports", group, (rows, found) -> found.addPeerPorts(rows));
            list.add("local member", group, GroupChecks::localMember);
            list.add("data directory", () -> GroupChecks.dataDirectory(cluster));
            list.group("etcd quorum", group, (rows, found) -> {
                List<URI> member = List.of(found.servingMember());
                Fact<EtcdConnection> connection =
                        store.isPresent() ? snapshotSource(rows, member) : rootAccess(rows, member);
                EtcdChecks.writeUnobserved(rows, connection, "/etcd-aws-cluster/");
            });
            NoticeChecks.add(list, identity.metadata(), notices);
            HookChecks.add(list, aws, me, hooks);
            if (store.isPresent()) {
                upload(
                        list,
                        aws,
                        nameOf(group),
                        watch.backupEvery.multipliedBy(2).plusMinutes(1));
            } else {
                list.report("store", Finding.warning("no backups would be taken", "set ROLLCALL_BACKUP_URL"));
            }
        });
    }

    private void start(Checklist list, Fact<AwsClients> aws) {
        Fact<InstanceIdentity> me = MetadataChecks.instance(list, identity);
        Fact<Finding> data = list.find("data directory", () -> GroupChecks.dataDirectory(cluster), found -> found);
        Fact<?> allowed = permissions(list, aws, UnaryOperator.identity());
        Fact<GroupChecks> group =
                observe(list, me.after(data).and(allowed, (own, any) -> Optional.of(own)), Mode.START);
        list.group("peer ports", group, (rows, found) -> found.addPeerPorts(rows));
        list.group("etcd quorum", group, (rows, found) -> {
            Optional<Finding> withoutQuorum = found.startWithoutQuorum();
            if (withoutQuorum.isPresent()) {
                rows.report("etcd quorum", withoutQuorum.get());
            } else if (found.hasCluster()) {
                URI member = found.servingMember();
                rows.add(
                        "space for the data",
                        rootAccess(rows, List.of(member)),
                        connection -> found.dataSpace(
                                SpaceNeeded.forCopy(connection.cluster().databaseSize())));
            } else {
                rows.report("etcd quorum", Finding.notChecked("no cluster is running: " + found.findings()));
                rows.add("space for the data", () -> found.dataSpace(SpaceNeeded.forCopy(0)));
            }
        });
        list.add("next start", group, GroupChecks::decision);
        list.add(
                "etcd command",
                () -> programs.etcd(
                        Finding.notChecked("there is no etcd on the PATH, which is normal if it runs in a container")));
        list.add("etcd version and quota", group, GroupChecks::compatibility);
        if (store.isPresent() && !(restore instanceof RestoreChoice.Never)) {
            restore(list, aws, group);
        }
    }

    private void restore(Checklist list, Fact<AwsClients> aws, Fact<GroupChecks> group) {
        Fact<List<Backup>> listed = new StoreChecks(store.orElseThrow()).addTo(list, aws, Use.RESTORE);
        Fact<Optional<Backup>> backup = restore instanceof RestoreChoice.Named named
                ? list.find(
                        "backup",
                        listed,
                        all -> Optional.of(resolve(named.key(), Optional.empty())),
                        found -> named(found.orElseThrow()))
                : list.find(
                        "newest backup",
                        listed.and(nameOf(group), Listing::new),
                        listing -> latest(listing.group()),
                        found -> newest(found, OLD));
        if (!restore.needsStore()) {
            list.report(
                    "restore",
                    Finding.warning(
                            "after a total loss, the group would wait for an operator", "add --restore latest"));
            return;
        }
        list.add("restore command", backup.optional(), found -> programs.restoreCommand(found.flatMap(any -> any)));
        list.add("space for a restore", backup.and(group, Restoring::new), Restoring::space);
    }

    /** A member can leave or be promoted without AWS, because it knows the other members. */
    private void change(Checklist list, Fact<AwsClients> aws, Mode mode) {
        Fact<InstanceIdentity> me = MetadataChecks.instance(list, identity);
        Fact<?> tested = permissions(list, aws, found -> found.orWarning("only the local member could be used"))
                .optional();
        Fact<GroupChecks> group = observe(list, me.and(tested, (own, any) -> Optional.of(own)), mode);
        if (mode == Mode.PROMOTE) {
            list.group("peer ports", group, (rows, found) -> found.addPeerPorts(rows));
        }
        list.group("etcd quorum", group, (rows, found) -> rootAccess(rows, List.of(found.servingMember())));
        list.add(mode == Mode.LEAVE ? "leave" : "promotion", group, GroupChecks::decision);
    }

    /** With {@code --asg}, a client need not run on an instance. */
    private Fact<GroupChecks> groupOfClient(Checklist list, Fact<AwsClients> aws) {
        Fact<Optional<InstanceIdentity>> me = cluster.group() != null
                ? Fact.of(Optional.empty())
                : MetadataChecks.instance(list, identity).and(aws, (own, any) -> Optional.of(own));
        return observe(list, me.after(permissions(list, aws, UnaryOperator.identity())), Mode.CLIENT);
    }

    private Fact<?> permissions(Checklist list, Fact<AwsClients> aws, UnaryOperator<Finding> severity) {
        GroupPermissions permissions = new GroupPermissions(list, aws, severity);
        return cluster.group() == null
                ? permissions.ownGroup().after(permissions.instances())
                : permissions.instances();
    }

    private Fact<GroupChecks> observe(Checklist list, Fact<Optional<InstanceIdentity>> me, Mode mode) {
        Fact<GroupChecks> group = list.find(
                "group",
                me,
                own -> list.closeAtEnd(new GroupChecks(
                        commands.service(own.orElse(null), Shutdown.byCode()), mode, store.orElse(null))),
                GroupChecks::group);
        list.group("client ports", group, (rows, found) -> found.addClientPorts(rows));
        return group;
    }

    private void quorum(Checklist list, GroupChecks group) {
        var unused = EtcdChecks.cluster(list, etcd, List.of(group.servingMember()));
    }

    /** Changing the members, taking a snapshot and defragmenting all need the root role. */
    private Fact<EtcdConnection> rootAccess(Checklist list, List<URI> endpoints) {
        Fact<EtcdConnection> connection = EtcdChecks.cluster(list, etcd, endpoints);
        list.add("etcd root role", connection, any -> MemberChecks.rootRole(etcd, endpoints));
        return connection;
    }

    private Fact<EtcdConnection> snapshotSource(Checklist list, List<URI> endpoints) {
        Fact<EtcdConnection> connection = rootAccess(list, endpoints);
        list.add(
                "temporary space",
                connection,
                member -> DiskCheck.space(
                        backups.temporaryDirectory(),
                        SpaceNeeded.forCopy(member.cluster().databaseSize())));
        return connection;
    }

    private void upload(Checklist list, Fact<AwsClients> aws, Fact<Optional<String>> group, Duration old) {
        list.add("temporary folder", () -> DiskCheck.temporaryFolder(backups.temporaryDirectory()));
        Fact<List<Backup>> listed = new StoreChecks(store.orElseThrow())
                .addTo(list, aws, backups.keepsAll() ? Use.UPLOAD : Use.UPLOAD_AND_DELETE);
        list.add("newest backup", listed.and(group, Listing::new), listing -> latestOrWarning(listing.group(), old));
    }

    private Finding latestOrWarning(Optional<String> group, Duration old) {
        try {
            return newest(latest(group), old).orWarning("--restore latest would fail");
        } catch (RollcallException e) {
            return Finding.failed(e).orWarning("--restore latest would fail");
        }
    }

    private static Finding named(Backup backup) {
        return BackupSize.problem(backup).orElseGet(() -> Finding.ok(backup.describe()));
    }

    private static Finding newest(Optional<Backup> backup, Duration old) {
        return backup.flatMap(BackupSize::problem).orElseGet(() -> BackupAge.of(backup, old, Instant.now()));
    }

    private Optional<Backup> latest(Optional<String> group) {
        return commands.backupService(store.orElseThrow()).latest(group.or(commands::restoringGroup));
    }

    private Backup resolve(String choice, Optional<String> group) {
        return commands.backupService(store.orElseThrow()).resolve(choice, group);
    }

    private static Fact<Optional<String>> nameOf(Fact<GroupChecks> group) {
        return group.optional().and(Fact.of(true), (found, any) -> found.flatMap(GroupChecks::name));
    }

    private record Listing(List<Backup> backups, Optional<String> group) {}

    private record Restoring(Optional<Backup> backup, GroupChecks group) {
        Finding space() {
            return backup.map(found -> group.dataSpace(SpaceNeeded.forRestore(found.size())))
                    .orElseGet(() -> Finding.notChecked("there is no backup"));
        }
    }
}
