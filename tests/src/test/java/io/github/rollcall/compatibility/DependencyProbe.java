package io.github.rollcall.compatibility;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.aws.internal.Ec2Reader;
import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.etcdcluster.backup.BackupOptions;
import io.github.rollcall.etcdcluster.group.ScalingGroupReader;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.start.EtcdClusterService;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.process.Monitored;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.process.MonitoringOptions;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.StartupPatience;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.sts.StsClient;

/** A user's tool that uses one part of the library. Code that names a type of the SDK is in a class of its own. */
@Command(name = "probe")
final class DependencyProbe extends Tool implements Monitored {
    @Parameters(index = "0")
    private String part;

    @Parameters(index = "1", arity = "0..1")
    private String balancer;

    @Mixin
    private AwsOptions aws;

    @Mixin
    private EtcdOptions etcd;

    @Mixin
    private IdentityOptions identity;

    @Mixin
    private HookOptions hooks;

    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private BackupOptions backups;

    @Mixin
    private MonitoringOptions monitoring;

    public static void main(String... args) {
        Tool.main(new DependencyProbe(), args);
    }

    @Override
    public Integer call() {
        switch (part) {
            case "account" -> System.out.println(Account.of(aws.clients()));
            case "members" -> {
                LoadBalancerId id = LoadBalancerId.of(BalancerKey.parse(balancer));
                System.out.println(new LoadBalancerApis(aws.clients(), 10, () -> {})
                        .of(id)
                        .members(Set.of(id))
                        .get(id));
            }
            case "hooks" ->
                hooks.lifecycle(new LeaveOptions(), identity, aws.clients()).checkHooks();
            case "cluster" -> {
                System.out.println(backups.store(aws.clients()).orElseThrow().list());
                return Group.find(aws.clients(), cluster, etcd);
            }
            case "etcd" -> {
                KeyIndex keys = new KeyIndex("/lbManager");
                try (EtcdConnection connection = etcd.connect(Duration.ofMinutes(1))) {
                    new PrefixWatcher(connection, "/lbManager/", Duration.ofMinutes(1), keys::apply, reset -> {})
                            .readOnce();
                }
                System.out.println(keys.balancers());
            }
            case "docker" ->
                System.out.println(new DockerContainers(null, environment(), Duration.ofMinutes(1)).bridgeAddress());
            default -> {
                try (Monitoring started = monitoring.monitoring()) {
                    started.start(this);
                    started.ready("probed");
                }
            }
        }
        return ExitCode.OK;
    }

    @Override
    public String notReadyBecause() {
        return null;
    }

    @Override
    public Status status() {
        return new Status("", List.of(), List.of(), List.of());
    }

    private static final class Account {
        static String of(AwsClients aws) {
            return AwsErrors.translate(
                    () -> aws.client(StsClient.builder()).getCallerIdentity().arn());
        }
    }

    private static final class Group {
        static int find(AwsClients aws, ClusterOptions cluster, EtcdOptions etcd) {
            ScalingGroupReader groups = new ScalingGroupReader(
                    () -> aws.client(AutoScalingClient.builder()),
                    () -> Ec2Reader.of(aws),
                    cluster.group(),
                    null,
                    System::nanoTime);
            new EtcdClusterService(cluster, etcd, null, groups, Duration.ofMinutes(1), Shutdown.byCode())
                    .run(EtcdClusterService.Mode.CLIENT, new StartupPatience(), null)
                    .writeTo(null);
            return ExitCode.OK;
        }
    }
}
