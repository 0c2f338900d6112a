///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 25+
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.22.0@pom
//DEPS io.github.rollcall:rollcall-etcd-aws-cluster:0.22.0

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.check.CheckOptions;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.MemberStart;
import io.github.rollcall.etcdcluster.SetUpCheck;
import io.github.rollcall.etcdcluster.WatchOptions;
import io.github.rollcall.etcdcluster.WatchService;
import io.github.rollcall.etcdcluster.backup.BackupOptions;
import io.github.rollcall.etcdcluster.backup.BackupService;
import io.github.rollcall.etcdcluster.commands.ClusterCommands;
import io.github.rollcall.etcdcluster.decide.EtcdEnvironment;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.start.EtcdClusterService;
import io.github.rollcall.etcdcluster.start.EtcdClusterService.Mode;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.process.MonitoringOptions;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.StartupPatience;
import io.github.rollcall.tool.Tool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;

@Command(
        name = "etcd-aws-cluster",
        resourceBundle = "io.github.rollcall.etcdcluster.help",
        header = "Runs an etcd cluster in an Auto Scaling group: creates, joins, backs up and restores it.",
        description = {
            "",
            "Run it on every node before each start of etcd. It decides whether the node creates a cluster, restores"
                    + " one, joins one or restarts, and adds the member if necessary. It then prints etcd's parameters"
                    + " as KEY=value lines for EnvironmentFile=, eval or --env-file."
        },
        exitCodeList = {
            "0:success; with --watch, stopped by a signal",
            "64:unknown option, malformed value, or a leftover ETCD_FORCE_NEW_CLUSTER",
            "65:the data directory, a snapshot or a backup is damaged",
            "69:AWS, etcd or the metadata service is unreachable",
            "70:internal error",
            "75:temporary failure: --wait expired, throttled, or stopped by a signal",
            "77:refused by IAM or by etcd's authentication",
            "78:operator action is required, such as choosing --restore"
        },
        footer = {
            "  etcd-aws-cluster --backup-url s3://backups/etcd --check",
            "  etcd-aws-cluster --output /run/etcd/cluster --backup-url s3://backups/etcd --restore latest",
            "  etcd-aws-cluster --watch --backup-url s3://backups/etcd"
        })
class EtcdAwsCluster extends Tool {
    @Option(names = "--output", paramLabel = "FILE", description = "Write the lines to FILE (default: stdout).")
    private Path output;

    @ArgGroup(heading = "Modes (default: prepare a start of etcd):%n")
    private Task mode = new Task();

    static class Task {
        @Option(names = "--leave", description = "Remove this node's member, if the others keep a quorum.")
        private boolean leave;

        @Option(names = "--promote", description = "Make this node's learner a voting member once it has caught up.")
        private boolean promote;

        @Option(names = "--client", description = "Print ETCDCTL_ENDPOINTS for the cluster in the group --asg.")
        private boolean client;

        @Option(names = "--backup", description = "Store one verified snapshot in --backup-url and print its key.")
        private boolean backup;

        @Option(names = "--list-backups", description = "List the backups in --backup-url, newest first.")
        private boolean listBackups;

        @Option(
                names = "--verify-backup",
                paramLabel = "latest|KEY",
                description = "Restore a backup into a temporary etcd, and print its revision and number of keys.")
        private String verifyBackup;

        @Option(names = "--watch", description = "Run beside etcd: back up, remove dead members and defragment.")
        private boolean watch;

        boolean isStart() {
            return !(leave || promote || client || backup || listBackups || watch) && verifyBackup == null;
        }
    }

    @Option(names = "--json", description = "With --list-backups, --verify-backup or --check, print JSON.")
    private boolean json;

    @Option(
            names = "--dry-run",
            description =
                    "Log what would be done, without changing anything or waiting. Use --check to test all permissions.")
    private boolean dryRun;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            description = "How long to wait for other nodes and retry temporary failures (default: 1m).")
    private Duration wait = Duration.ofMinutes(1);

    @Mixin
    private CheckOptions check;

    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private StartupPatience startup;

    @Mixin
    private BackupOptions backups;

    @Mixin
    private WatchOptions watch;

    @Mixin
    private LeaveOptions leave;

    @Mixin
    private HookOptions hooks;

    @Mixin
    private MonitoringOptions monitoring;

    @Mixin
    private IdentityOptions identity;

    @Mixin
    private AwsOptions.WithProfile aws;

    @Mixin
    private EtcdOptions etcd;

    public static void main(String... args) {
        AwsClients.prepare(AutoScalingClient::builder);
        Tool.main(new EtcdAwsCluster(), args);
    }

    @Override
    public Integer call() {
        check(!mode.client || cluster.group() != null, "--client requires --asg");
        check(
                !json || mode.listBackups || mode.verifyBackup != null || check.isRequested(),
                "--json requires --list-backups, --verify-backup or --check");
        for (String mixin : List.of("watch", "leave", "hooks", "monitoring")) {
            for (var option : spec.mixins().get(mixin).options()) {
                boolean isGiven = spec.commandLine().getParseResult().hasMatchedOption(option.longestName());
                check(mode.watch || !isGiven, option.longestName() + " requires --watch");
            }
        }
        AwsClients clients = aws.clients(identity.metadata());
        ClusterCommands commands = new ClusterCommands(
                cluster, etcd, backups, identity, clients, environment(), dryRun ? Duration.ZERO : wait);
        if (mode.isStart() && !cluster.isProxy() && !dryRun && !check.isRequested()) {
            MemberStart.run(
                    cluster,
                    identity,
                    () -> store(clients),
                    me -> commands.service(me, stopOnSignals()),
                    startup,
                    output);
            return ExitCode.OK;
        }
        Optional<BackupStore> store = store(clients);
        check(store.isPresent() || !mode.backup, "--backup requires --backup-url");
        check(store.isPresent() || !mode.listBackups, "--list-backups requires --backup-url");
        check(store.isPresent() || mode.verifyBackup == null, "--verify-backup requires --backup-url");
        Mode what = mode.client ? Mode.CLIENT : mode.leave ? Mode.LEAVE : mode.promote ? Mode.PROMOTE : Mode.START;
        if (check.isRequested()) {
            return checkSetUp(new SetUpCheck(check, commands), what);
        }
        if (dryRun) {
            Log.of(name()).info("--dry-run does not test permissions for changes; use --check for that");
        }
        if (mode.backup || mode.listBackups || mode.verifyBackup != null) {
            useStore(commands, store.get(), stopOnSignals());
            return ExitCode.OK;
        }
        boolean isProxy = cluster.isProxy() && !mode.leave && !mode.promote && !mode.watch;
        InstanceIdentity me = mode.client || isProxy ? null : identity.instance();
        EtcdClusterService service = commands.service(me, stopOnSignals());
        if (mode.watch) {
            return watch(service, store.map(commands::backupService), clients);
        }
        if (dryRun) {
            return service.dryRun(what, store.orElse(null));
        }
        if (output != null && !mode.leave && !mode.promote) {
            EtcdEnvironment.checkWritable(output);
        }
        service.run(what, startup, store.orElse(null)).writeTo(output);
        return ExitCode.OK;
    }

    private Optional<BackupStore> store(AwsClients clients) {
        Optional<BackupStore> store = backups.store(clients);
        if (store.isEmpty()) {
            backups.warnAboutUnused(spec.commandLine().getParseResult().matchedOptionsSet().stream()
                    .map(option -> option.longestName())
                    .toList());
        } else if (!check.isRequested()) {
            backups.checkPrefix(store.get(), this::stopOnSignals);
        }
        return store;
    }

    private int checkSetUp(SetUpCheck setUp, Mode what) {
        if (mode.watch) {
            return setUp.watch(watch, leave, hooks);
        }
        if (mode.verifyBackup != null) {
            return setUp.verifyBackup(mode.verifyBackup);
        }
        return mode.backup ? setUp.backup() : mode.listBackups ? setUp.listBackups() : setUp.run(what, output);
    }

    private void useStore(ClusterCommands commands, BackupStore store, Shutdown stop) {
        if (mode.backup && dryRun) {
            commands.backupService(store)
                    .forOneRun()
                    .dryRun(commands.backupSource(stop).members());
        } else if (mode.backup) {
            commands.backupCommands(store, stop).backUp(commands.backupSource(stop)::members);
        } else if (mode.listBackups && json) {
            commands.backupCommands(store, stop).printJson();
        } else if (mode.listBackups) {
            commands.backupCommands(store, stop).printTable();
        } else if (dryRun) {
            commands.drill(store, stop).dryRun(mode.verifyBackup);
        } else {
            var result = commands.drill(store, stop).verify(mode.verifyBackup);
            System.out.print(json ? result.json() : result.table());
        }
    }

    private int watch(EtcdClusterService service, Optional<BackupService> backup, AwsClients clients) {
        WatchService daemon = new WatchService(watch, service, backup, hooks.lifecycle(leave, identity, clients));
        if (dryRun) {
            daemon.dryRun();
        } else {
            daemon.run(monitoring.monitoring(), clients);
        }
        return ExitCode.OK;
    }
}

// These options make the JVM start faster and use less memory. See docs/java.md#the-options-in-the-scripts.
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:CompileThresholdScaling=3 -Xms16m -Xmx64m
//RUNTIME_OPTIONS -Djdk.reflect.useNativeAccessorOnly=true -XX:ErrorFile=/dev/null
//RUNTIME_OPTIONS -Dio.netty.allocator.type=unpooled -Dio.netty.jfr.enabled=false --enable-native-access=ALL-UNNAMED
//RUNTIME_OPTIONS -XX:Tier4InvocationThreshold=500000 -XX:Tier4MinInvocationThreshold=60000
//RUNTIME_OPTIONS -XX:Tier4CompileThreshold=1500000 -XX:Tier4BackEdgeThreshold=4000000 -XX:CompileCommand=quiet
//RUNTIME_OPTIONS -XX:CompileCommand=CompileThresholdScaling,sun.security.provider.DigestBase::*,0.0002
//RUNTIME_OPTIONS -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.CounterMode::crypt,0.0002
//RUNTIME_OPTIONS -XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.GHASH::update,0.0002
//RUNTIME_OPTIONS -XX:+UnlockDiagnosticVMOptions -XX:-C1ProfileCalls -XX:-C1ProfileBranches
//RUNTIME_OPTIONS -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
//COMPILE_OPTIONS --release 25 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1
