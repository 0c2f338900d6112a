package io.github.rollcall.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.clustercron.ClusterCronService;
import io.github.rollcall.clustercron.CronOptions;
import io.github.rollcall.clustercron.JobCommands;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.elbpresence.ElbPresenceService;
import io.github.rollcall.elbpresence.TimingOptions;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.ClusterOptions;
import io.github.rollcall.etcdcluster.RestoreDrill;
import io.github.rollcall.etcdcluster.backup.BackupOptions;
import io.github.rollcall.etcdcluster.backup.BackupService;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MemoryBucket;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.lbmanager.Announcer;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.ManagerOptions;
import io.github.rollcall.lbmanager.Survey;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Tool;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Calls the overloads and constructors that remain only for old callers. Those of {@code EtcdClusterService} are in {@code
 * WithoutAwsTest}, and those of {@code EtcdPresenceService} are in {@code EtcdPresenceReadinessTest}.
 */
@SuppressWarnings("deprecation")
class DeprecatedFormsTest {
    private static final InstanceIdentity SELF = new InstanceIdentity("i-1", "10.0.0.1", StrictAws.REGION, null);

    private final StrictAws aws = StrictAws.inRealTime().withoutLimits();
    private final Balancer web =
            aws.classic("web").deregistrationDelay(Duration.ZERO).healthyAfter(Duration.ZERO);
    private final AwsClients clients = aws.clients("old", 2);
    private final Shutdown shutdown = Shutdown.byCode();

    @AfterEach
    void stop() {
        shutdown.request("the end of the test");
        aws.close();
    }

    private static <T> T parsed(T options, String... arguments) {
        new CommandLine(CommandSpec.create())
                .addMixin("options", options)
                .registerConverter(Duration.class, Durations::parse)
                .parseArgs(arguments);
        return options;
    }

    @Test
    void elbPresenceRegistersWithoutALifecycle() {
        ElbPresenceService service = new ElbPresenceService(clients, () -> SELF, new TimingOptions(), shutdown);
        service.add(List.of("web"), List.of());

        assertThat(service.registerOnly()).isZero();
        assertThat(web.registered()).map(Member::id).containsExactly("i-1");
    }

    @Test
    void elbPresenceDeregistersEverywhereWithASupplierOfTheVpc() {
        web.with("i-1", "i-2");
        ElbPresenceService service =
                new ElbPresenceService(clients, () -> SELF, new TimingOptions(), shutdown, Lifecycle.none());
        service.addEverywhere(Optional::empty);

        assertThat(service.deregisterOnly()).isZero();
        assertThat(web.registered()).map(Member::id).containsExactly("i-2");
    }

    @Test
    void cronOptionsReadTheHealthWithoutAnIdentity() {
        web.with("i-1");

        assertThat(parsed(new CronOptions(), "elb", "web").health(clients))
                .map(health -> health.member().id())
                .containsExactly("i-1");
    }

    @Test
    void clusterCronAndItsCommandsUseAConnectionToEtcd() {
        web.with("i-1");
        CronOptions options = parsed(new CronOptions(), "--job=report", "--no-overlap", "elb", "web", "true");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (EtcdServer server = EtcdServer.start();
                EtcdConnection etcd = server.connect()) {
            assertThat(new ClusterCronService(
                                    options,
                                    () -> SELF,
                                    () -> options.health(clients, () -> SELF),
                                    server::connect,
                                    shutdown)
                            .run())
                    .isZero();

            assertThat(new JobCommands(etcd, new PrintStream(out, true, UTF_8)).jobs(JobCommands.ListFormat.TABLE))
                    .isZero();
        }
        assertThat(out.toString(UTF_8)).contains("report", "i-1");
    }

    @Command(name = "old-plan")
    private static final class OldPlan extends Tool {
        @Mixin
        private ManagerOptions.LoadBalancers balancers;

        private final EtcdConnection etcd;

        OldPlan(EtcdConnection etcd) {
            this.etcd = etcd;
        }

        @Override
        public Integer call() {
            return new Survey(etcd, "/lbManager", balancers)
                    .plan(new ChangeRules(ChangeRules.Policy.SYNC, 0, "100%", null, false), System.out);
        }
    }

    @Test
    void theKeyOfAnAnnouncerWithoutALifecycleAppearsInAPlanByRules() {
        Announcer announcer = new Announcer(
                "elb/us-east-1/web/multiple/i-0123456789abcdef0",
                new LoadBalancerApis(clients, 10, () -> {}),
                shutdown);
        try (EtcdServer server = EtcdServer.start();
                EtcdConnection etcd = server.connect()) {
            CompletableFuture<Integer> exit = CompletableFuture.supplyAsync(
                    () -> announcer.run(
                            server.connect(), "/lbManager", parsed(new ManagerOptions.Waits()), Monitoring.none()),
                    task -> new Thread(task).start());
            await().until(() -> !server.all("/lbManager/").isEmpty());

            InProcess.Run plan =
                    InProcess.of(() -> new OldPlan(etcd)).aws(aws.url()).run();

            assertThat(plan.exit()).as("%s", plan).isEqualTo(Survey.SOMETHING);
            assertThat(plan.out()).contains("register i-0123456789abcdef0");
            shutdown.request("done");
            assertThat(exit.join()).isZero();
            assertThat(server.all("/lbManager/")).isEmpty();
        }
    }

    @Test
    void aDrillFindsTheBackupOfAServiceThatKnowsNoGroup(@TempDir Path folder) throws IOException {
        BackupOptions options = parsed(new BackupOptions(), "--backup-url=s3://" + MemoryBucket.NAME + "/etcd");
        String key = "etcd/20260302T120000.412Z_cdf818194e3a8c32_r2_v3.4.23_5f0c2a7be1d94c63.db";
        try (MemoryBucket bucket = new MemoryBucket(InstantSource.system(), () -> false)) {
            bucket.put(key, "data", Instant.parse("2026-03-02T12:00:01Z"));
            BackupService service =
                    options.service(options.store(bucket.clients()).orElseThrow(), new EtcdOptions());
            RestoreDrill drill =
                    new RestoreDrill(service, folder, new ClusterOptions(), Duration.ofMinutes(1), shutdown);

            assertThat(InProcess.logOf(() -> drill.dryRun("latest"))).contains("would verify", key);
        }
    }

    @Test
    void aCoverageWithoutAPolicyNamesNone() {
        assertThat(new BackupService.Coverage(List.of(), true, List.of()))
                .isEqualTo(new BackupService.Coverage(List.of(), true, List.of(), "", ""));
    }
}
