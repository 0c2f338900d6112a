///usr/bin/env true; exec jbang "$0" "$@"
//JAVA 17+
// The serial collector and the first-tier compiler need the least memory and CPU time.
// CompileThresholdScaling avoids compiling code that runs only at startup.
// The reflection properties avoid generating classes at startup.
// Netty's buffer pools would only cost memory.
// Netty's flight recorder events would slow down the start.
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=3 -Xms8m -Xmx64m
//RUNTIME_OPTIONS -Djdk.reflect.useNativeAccessorOnly=true -Dsun.reflect.inflationThreshold=10000
//RUNTIME_OPTIONS -Dio.netty.allocator.type=unpooled -Dio.netty.jfr.enabled=false
//JAVA_TOOL_OPTIONS may select a second collector, with which the JVM would not start.
//RUNTIME_OPTIONS -XX:-UseG1GC -XX:-UseParallelGC -XX:-UseZGC -XX:-UseShenandoahGC
//COMPILE_OPTIONS --release 17 -XDstringConcat=inline -J-XX:TieredStopAtLevel=1
//DEPS io.github.rollcall:rollcall-parent:0.3.0@pom
//DEPS io.github.rollcall:rollcall:0.3.0
//DEPS software.amazon.awssdk:autoscaling
//DEPS software.amazon.awssdk:ec2
//DEPS software.amazon.awssdk:s3
//DEPS software.amazon.awssdk:sts
//DEPS software.amazon.awssdk:url-connection-client
//DEPS io.etcd:jetcd-core

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.ClusterOptions;
import io.github.rollcall.etcdcluster.EtcdClusterService;
import io.github.rollcall.etcdcluster.EtcdClusterService.Mode;
import io.github.rollcall.etcdcluster.EtcdEnvironment;
import io.github.rollcall.etcdcluster.ScalingGroupReader;
import io.github.rollcall.etcdcluster.backup.BackupCommands;
import io.github.rollcall.etcdcluster.backup.BackupOptions;
import io.github.rollcall.etcdcluster.backup.BackupService;
import io.github.rollcall.etcdcluster.backup.BackupStore;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.StartupPatience;
import io.github.rollcall.tool.Tool;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.ec2.Ec2Client;

@Command(
        name = "etcd-aws-cluster",
        header = "Finds this node's place in the etcd cluster of its Auto Scaling group, and prints etcd's parameters.",
        description = {
            "",
            "Run before each start of etcd, on every node of the group. Finds out whether this node starts a new"
                    + " cluster, joins one or restarts, adds it to the cluster where that is needed, and prints"
                    + " KEY=value lines for EnvironmentFile=, eval or --env-file."
        },
        footer = "  etcd-aws-cluster --output /run/etcd/cluster")
class EtcdAwsCluster extends Tool {
    @Option(names = "--output", paramLabel = "FILE", description = "Write the lines to FILE (default: stdout).")
    private Path output;

    @ArgGroup
    private Task mode = new Task();

    static class Task {
        @Option(names = "--leave", description = "Remove this node's member, if the rest keeps a quorum.")
        private boolean leave;

        @Option(names = "--promote", description = "Make this node's learner a voting member once it is in sync.")
        private boolean promote;

        @Option(names = "--client", description = "Print ETCDCTL_ENDPOINTS of the cluster in the group --asg.")
        private boolean client;

        @Option(names = "--backup", description = "Store one verified snapshot in --backup-url and print its key.")
        private boolean backup;

        @Option(names = "--list-backups", description = "List the backups in --backup-url, newest first.")
        private boolean listBackups;
    }

    @Option(names = "--json", description = "With --list-backups: print JSON instead of a table.")
    private boolean json;

    @Option(names = "--dry-run", description = "Log what was found and would be done; change nothing, do not wait.")
    private boolean dryRun;

    @Option(names = "--wait", paramLabel = "DURATION", description = "How long to retry what may pass (default: 1m).")
    private Duration wait = Duration.ofMinutes(1);

    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private StartupPatience startup;

    @Mixin
    private BackupOptions backups;

    @Mixin
    private IdentityOptions identity;

    @Mixin
    private AwsOptions aws;

    @Mixin
    private EtcdOptions etcd;

    public static void main(String... args) {
        AwsClients.prepare(AutoScalingClient::builder);
        Tool.main(new EtcdAwsCluster(), args);
    }

    @Override
    public Integer call() {
        check(!mode.client || cluster.group() != null, "--client needs --asg: the group whose cluster is looked for");
        check(!json || mode.listBackups, "--json requires --list-backups");
        AwsClients clients = aws.clients(identity.metadata());
        BackupStore store = backups.store(clients).orElse(null);
        if (mode.backup || mode.listBackups) {
            check(store != null, "--backup and --list-backups require --backup-url");
            return useBackups(backups.service(store, etcd));
        }
        InstanceIdentity me = mode.client ? null : identity.instance();
        Shutdown shutdown = stopOnSignals();
        ScalingGroupReader groups = new ScalingGroupReader(
                () -> clients.client(AutoScalingClient.builder()),
                () -> clients.client(Ec2Client.builder()),
                cluster.group(),
                me == null ? null : me.id(),
                shutdown::nanoTime);
        EtcdClusterService service = new EtcdClusterService(cluster, etcd, me, groups, wait, shutdown);
        Mode what = mode.client ? Mode.CLIENT : mode.leave ? Mode.LEAVE : mode.promote ? Mode.PROMOTE : Mode.START;
        if (dryRun) {
            return service.dryRun(what);
        }
        if (output != null && !mode.leave && !mode.promote) {
            // Before anything is changed.
            EtcdEnvironment.checkWritable(output);
        }
        service.run(what, startup).writeTo(output);
        return ExitCode.OK;
    }

    private int useBackups(BackupService service) {
        BackupCommands commands = new BackupCommands(service, wait, stopOnSignals());
        if (json) {
            commands.printJson();
        } else if (mode.listBackups) {
            commands.printTable();
        } else if (dryRun) {
            service.dryRun(etcd.endpoints());
        } else {
            commands.backUp(etcd.endpoints());
        }
        return ExitCode.OK;
    }
}
