package io.github.rollcall.etcdcluster.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.watch.RefreshingGroup;
import io.github.rollcall.etcdcluster.watch.Watcher;
import io.github.rollcall.harness.CheckProof;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.IamRequest;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.S3Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** Tests {@code --check} in every mode of etcd-aws-cluster. The tests share one cluster, because a check changes nothing. */
class SetUpCheckTest {
    private static EtcdLab lab;

    private final S3Client s3 = Moto.shared().client(S3Client.builder());
    private final String bucket = Moto.name("checked");
    private final String store = "--backup-url=s3://" + bucket + "/etcd";
    private final IamProxy iam = IamProxy.before(Moto.shared().url());
    private final Node node = lab.nodes().get(0);

    @TempDir
    private Path folder;

    @BeforeAll
    static void startCluster() {
        lab = EtcdLab.cluster(2);
    }

    @AfterAll
    static void stopCluster() {
        lab.close();
    }

    @BeforeEach
    void createBucket() {
        s3.createBucket(request -> request.bucket(bucket));
    }

    @AfterEach
    void stopProxy() {
        iam.close();
    }

    @Test
    void aStartTestsItsPolicyAndChangesNothing() {
        backUp();
        Path output = folder.resolve("parameters");
        InProcess start = check(store, "--restore=latest", "--output=" + output);

        List<IamRequest> requests = new CheckProof(iam, policy("etcd-aws-cluster", "etcd-backups"), this::state)
                .except("s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload")
                .verify(start);

        assertThat(requests).filteredOn(IamRequest::isWrite).allMatch(this::isProbe);
        assertThat(output).doesNotExist();
        CheckReport report = CheckReport.of(start.run());
        String other = lab.nodes().get(1).id;
        assertThat(report.with("ok"))
                .extracting(CheckReport.Row::check)
                .contains("group", "client port of " + other, "peer port of " + other, "etcd quorum", "next start")
                .contains("etcd command", "etcd version and quota", "newest backup", "space for a restore");
    }

    @Test
    void aWatcherTestsThePoliciesOfBackupsAndHooksAndChangesNothing() {
        try (Watcher watcher = Watcher.of(lab, node);
                IamProxy proxy = IamProxy.before(watcher.aws.url())) {
            InProcess watch = watcher.tool.aws(proxy.url()).args(store, "--check", "--json");
            IamPolicy policy = policy("etcd-aws-cluster", "etcd-backups", "lifecycle-hooks");

            List<IamRequest> requests = new CheckProof(proxy, policy, this::state).verify(watch);

            assertThat(requests)
                    .filteredOn(request -> request.isWrite() && request.action().startsWith("s3:"))
                    .isNotEmpty()
                    .allMatch(this::isProbe);
            assertThat(watcher.hooks.completions()).isEmpty();
        }
    }

    @Test
    void theOtherModesPassAndChangeNothing() {
        backUp();
        Object before = state();
        for (String mode :
                List.of("--backup", "--list-backups", "--verify-backup=latest", "--leave", "--promote", "--client")) {
            CheckReport report =
                    CheckReport.of(check(mode, store, "--asg=" + lab.group).run());

            assertThat(report.with("failed")).as(mode).isEmpty();
            assertThat(report.with("not checked")).as(mode).isEmpty();
        }
        assertThat(state()).isEqualTo(before);
    }

    @Test
    void everyMistakeIsReportedInOneRun() {
        CheckReport report = CheckReport.of(
                check("--backup-url=s3://no-such-bucket/etcd", "--restore=latest", "--output=/nonexistent/file")
                        .env("ETCD_QUOTA_BACKEND_BYTES", "1")
                        .run());

        assertThat(report.exit()).isEqualTo(78);
        assertThat(report.with("failed"))
                .extracting(CheckReport.Row::check)
                .containsExactlyInAnyOrder("store list", "output file", "etcd version and quota");
        assertThat(CheckReport.of(check(store, "--restore=missing.db").run())
                        .row("backup")
                        .result())
                .isEqualTo("failed");
        assertThat(CheckReport.of(
                                check(store, "--restore=latest").env("PATH", "").run())
                        .row("restore command")
                        .result())
                .isEqualTo("failed");
    }

    @Test
    void aLifecycleRuleIsAWarningBeforeTheFirstBackup() {
        try (S3Proxy proxy = S3Proxy.before(Moto.shared()).expire(".*/etcd/.*", "daily")) {
            Object before = state();
            for (String mode : List.of("--backup", "--restore=latest")) {
                assertExpirationWarning(check(mode, store).aws(proxy.url()));
            }
            assertThat(state()).isEqualTo(before);
        }
    }

    /** A rule with a minimum size applies to the backups, but not to the small probe. */
    @Test
    void aLifecycleRuleThatSparesTheProbeIsAWarning() {
        backUp();
        try (S3Proxy proxy = S3Proxy.before(Moto.shared()).expire(".*\\.db", "daily")) {
            for (String mode : List.of("--backup", "--list-backups")) {
                assertExpirationWarning(check(mode, store).aws(proxy.url()));
            }
        }
    }

    @Test
    void aFailedRequestForTheExpirationDoesNotFailTheCheck() {
        try (S3Proxy proxy = S3Proxy.before(Moto.shared()).on("HEAD .*check.*", S3Proxy.Fault.DENIED)) {
            InProcess backup = check("--backup", store).aws(proxy.url());

            CheckReport denied = CheckReport.of(backup.run());

            assertThat(denied.exit()).isZero();
            assertThat(denied.row("store expiration").result()).isEqualTo("not checked");
            assertThat(backup.run().out()).contains("store read").doesNotContain("store expiration");
        }
    }

    private static void assertExpirationWarning(InProcess check) {
        CheckReport report = CheckReport.of(check.run());
        assertThat(report.exit()).as("%s", report).isZero();
        assertThat(report.row("store expiration").result()).isEqualTo("warning");
        assertThat(report.row("store expiration").detail()).contains("'daily'", "04 Mar 2026", "empty cluster");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                        | warning | has no launch hook and no termination hook
            LAUNCHING:ABANDON                                         | warning | has no termination hook
            TERMINATING:CONTINUE                                      | warning | has no launch hook, so
            LAUNCHING:CONTINUE TERMINATING:ABANDON                    | warning | default result CONTINUE
            LAUNCHING:ABANDON TERMINATING:CONTINUE                    | ok      | hook-ABANDON
            LAUNCHING:CONTINUE LAUNCHING:ABANDON TERMINATING:CONTINUE | ok      | hook-ABANDON
            """)
    void aStartWarnsUnlessTheGroupHasBothHooks(String hooks, String result, String detail) {
        String members = hooks.replaceAll(
                "(\\w+):(\\w+)",
                "<member><LifecycleHookName>hook-$2</LifecycleHookName><DefaultResult>$2</DefaultResult>"
                        + "<LifecycleTransition>autoscaling:EC2_INSTANCE_$1</LifecycleTransition></member>");
        iam.answer(
                "autoscaling:DescribeLifecycleHooks",
                request -> RefreshingGroup.response(request, "<LifecycleHooks>" + members + "</LifecycleHooks>"));

        CheckReport report = CheckReport.of(check().run());

        assertThat(report.exit()).as("%s", report).isZero();
        assertThat(report.row("lifecycle hooks").result()).isEqualTo(result);
        assertThat(report.row("lifecycle hooks").detail()).contains(detail);
    }

    @Test
    void aStartThatMayNotListTheHooksWarnsAndPasses() {
        iam.enforce(policy("etcd-aws-cluster"));

        CheckReport report = CheckReport.of(check().run());

        assertThat(report.exit()).as("%s", report).isZero();
        CheckReport.Row row = report.row("lifecycle hooks");
        assertThat(row.result()).isEqualTo("warning");
        assertThat(row.detail()).contains("cannot tell", "autoscaling:DescribeLifecycleHooks");
        assertThat(row.remedy()).endsWith(Runbooks.ADD_HOOKS);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            EC2         | ok      | ''
            ELB         | warning | see docs/etcd-aws-cluster-runbook.md#troubleshooting
            EBS,ELB     | warning | see docs/etcd-aws-cluster-runbook.md#troubleshooting
            VPC_LATTICE | warning | see docs/etcd-aws-cluster-runbook.md#troubleshooting
            """)
    void bothUnitsWarnAboutTheHealthChecksOfALoadBalancer(String type, String result, String remedy) {
        String instances = lab.nodes().stream()
                .map(one -> "<member><InstanceId>" + one.id
                        + "</InstanceId><LifecycleState>InService</LifecycleState></member>")
                .collect(Collectors.joining());
        String groups = """
                <AutoScalingGroups><member><AutoScalingGroupName>%s</AutoScalingGroupName>
                <DesiredCapacity>2</DesiredCapacity><HealthCheckType>%s</HealthCheckType>
                <Instances>%s</Instances></member></AutoScalingGroups>""".formatted(lab.group, type, instances);
        iam.answer("autoscaling:DescribeAutoScalingGroups", request -> RefreshingGroup.response(request, groups));

        for (InProcess unit : List.of(check(), check("--watch"))) {
            CheckReport report = CheckReport.of(unit.run());

            assertThat(report.exit()).as("%s", report).isZero();
            assertThat(report.row("group health checks").result()).isEqualTo(result);
            assertThat(report.row("group health checks").remedy()).isEqualTo(remedy);
        }
    }

    @Test
    void aWrongPeerPortFails() {
        CheckReport report = CheckReport.of(lab.bare(node)
                .args("--check", "--json", "--data-dir=" + folder, "--peer-timeout=5s")
                .args("--client-port=" + URI.create(node.clientUrl()).getPort(), "--peer-port=" + Ports.next())
                .run());

        assertThat(report.row("peer port of " + lab.nodes().get(1).id).result()).isEqualTo("failed");
    }

    @Test
    void noProbeIsWrittenUnlessItCanBeRemoved() {
        Object before = state();
        iam.enforce(policy("etcd-backups").without("s3:DeleteObject"));
        InProcess backup = check("--backup", store, "--endpoints=" + node.clientUrl(), "--keep-all");

        CheckReport withoutDelete = CheckReport.of(backup.run());
        iam.enforce(policy("etcd-backups").without("s3:DeleteObject").without("s3:AbortMultipartUpload"));
        CheckReport withNeither = CheckReport.of(backup.run());

        assertThat(withoutDelete.exit()).isZero();
        assertThat(withoutDelete.row("store write").result()).isEqualTo("ok");
        assertThat(withoutDelete.row("store read").result()).isEqualTo("not checked");
        assertThat(withoutDelete.row("newest backup").result()).isEqualTo("warning");
        assertThat(withoutDelete.row("store abort upload").result()).isEqualTo("not checked");
        assertThat(withNeither.row("store abort upload").result()).isEqualTo("failed");
        assertThat(state()).isEqualTo(before);
    }

    @Test
    void aDeniedAbortFailsEvenIfS3LooksUpTheUploadFirst() {
        Object before = state();
        iam.answer(
                "s3:AbortMultipartUpload",
                request -> request.parameters().get("uploadId").equals("rollcall-check")
                        ? new IamProxy.Response(404, "<Error><Code>NoSuchUpload</Code></Error>")
                        : new IamProxy.Response(403, "<Error><Code>AccessDenied</Code></Error>"));

        CheckReport report = CheckReport.of(
                check("--backup", store, "--endpoints=" + node.clientUrl()).run());

        assertThat(report.with("failed")).singleElement().asString().contains("allow s3:AbortMultipartUpload");
        assertThat(state()).isEqualTo(before);
    }

    @Test
    void aLostQuorumLeadsToTheRecoveryPage() {
        try (EtcdLab lost = EtcdLab.cluster(3)) {
            List<Node> nodes = lost.nodes();
            lost.replace(nodes.get(1));
            Node replacement = lost.replace(nodes.get(2));
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> lost.serving().isEmpty());

            for (InProcess tool : List.of(
                    nodes.get(0).tool(),
                    nodes.get(0).tool("--watch"),
                    nodes.get(0).tool("--leave"),
                    replacement.tool())) {
                CheckReport report =
                        CheckReport.of(tool.args("--check", "--json").run());

                assertThat(report.checks()).noneMatch(row -> row.remedy().contains("start etcd"));
                assertThat(report.with("failed"))
                        .isNotEmpty()
                        .allMatch(row -> row.remedy().contains("etcd-recovery.md"));
            }
        }
    }

    @Test
    void aWebPageOfAProxyDoesNotCountAsADeletion() {
        CheckReport onlyDeletions = backUpBehindWebPage("DELETE .*");
        CheckReport allWrites = backUpBehindWebPage("(DELETE|PUT) .*");

        assertThat(onlyDeletions.exit()).isEqualTo(69);
        assertThat(onlyDeletions.row("store delete").detail()).contains("not from AWS");
        assertThat(onlyDeletions.row("store abort upload").result()).isEqualTo("failed");
        assertThat(allWrites.row("store write").result()).isEqualTo("failed");
        assertThat(allWrites.row("store delete").result()).isEqualTo("failed");
    }

    @Test
    void aDeletionThatCannotBeConfirmedIsNotOk() {
        try (S3Proxy proxy = S3Proxy.before(Moto.shared())) {
            String readOfProbe = "GET .*/\\.rollcall-check-.*";
            proxy.on(readOfProbe, S3Proxy.Fault.NONE);
            proxy.on(
                    readOfProbe,
                    Collections.nCopies(30, S3Proxy.Fault.LOSE_REQUEST).toArray(S3Proxy.Fault[]::new));

            CheckReport report = CheckReport.of(check("--backup", store, "--endpoints=" + node.clientUrl())
                    .aws(proxy.url())
                    .run());

            assertThat(report.row("store read").result()).isEqualTo("ok");
            assertThat(report.row("store delete").result()).isEqualTo("not checked");
        }
    }

    @Test
    void aDeniedUploadNamesTheOptionsForEncryption() {
        try (S3Proxy proxy = S3Proxy.before(Moto.shared())) {
            InProcess backup =
                    check("--backup", store, "--endpoints=" + node.clientUrl()).aws(proxy.url());
            proxy.on("POST /.+", S3Proxy.Fault.DENIED);
            assertThat(CheckReport.of(backup.run()).row("store write").remedy()).contains("use --kms-key");

            proxy.demandEncryption();
            assertThat(CheckReport.of(backup.args("--no-sse").run())
                            .row("store write")
                            .remedy())
                    .contains("s3:PutObject", "replace --no-sse with --sse or --kms-key");
        }
    }

    private CheckReport backUpBehindWebPage(String requests) {
        try (S3Proxy proxy = S3Proxy.before(Moto.shared())) {
            proxy.on(requests, Collections.nCopies(30, S3Proxy.Fault.WEB_PAGE).toArray(S3Proxy.Fault[]::new));
            return CheckReport.of(check("--backup", store, "--endpoints=" + node.clientUrl())
                    .aws(proxy.url())
                    .run());
        }
    }

    @Test
    void aBackupNeedsTheRootRole() {
        try (EtcdServer etcd = EtcdServer.start()) {
            etcd.addUser("app", "secret", "/");
            etcd.enableAuth("secret");
            InProcess backup = check("--backup", store, "--endpoints=" + etcd.url());

            CheckReport app =
                    CheckReport.of(backup.env("ETCDCTL_USER", "app:secret").run());
            CheckReport root =
                    CheckReport.of(backup.env("ETCDCTL_USER", "root:secret").run());

            assertThat(app.exit()).isEqualTo(77);
            assertThat(app.row("etcd root role").remedy()).contains("root role");
            assertThat(root.exit()).as("%s", root).isZero();
        }
    }

    @Test
    void aBackupThatIsTooShortIsNotOk() {
        backUp();
        String key = s3.listObjectsV2(request -> request.bucket(bucket))
                .contents()
                .get(0)
                .key();
        var metadata = s3.headObject(request -> request.bucket(bucket).key(key)).metadata();
        s3.putObject(request -> request.bucket(bucket).key(key).metadata(metadata), RequestBody.empty());

        assertThat(List.of(
                        CheckReport.of(check(store, "--restore=latest").run()).row("newest backup"),
                        CheckReport.of(check(store, "--restore=" + key).run()).row("backup"),
                        CheckReport.of(check(store, "--verify-backup=latest").run())
                                .row("backup")))
                .allMatch(row -> row.result().equals("failed") && row.detail().contains("is damaged"));
        assertThat(CheckReport.of(check(store, "--list-backups").run())
                        .row("newest backup")
                        .result())
                .isEqualTo("warning");
    }

    @Test
    void aDryRunSaysThatItTestsNoPermissions() {
        InProcess.Run run = node.tool("--dry-run").run();

        assertThat(run.err()).contains("does not test permissions", "--check");
    }

    private InProcess check(String... arguments) {
        return node.toolWithVariables()
                .aws(iam.url())
                .env("PATH", EtcdLab.pathWithEtcd())
                .args("--check", "--json")
                .args(arguments);
    }

    private void backUp() {
        InProcess.Run run = node.toolWithVariables()
                .args("--backup", store, "--endpoints=" + node.clientUrl())
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
    }

    private IamPolicy policy(String... names) {
        return IamPolicy.of(names).with("BUCKET", bucket).with("PREFIX", "etcd");
    }

    private boolean isProbe(IamRequest request) {
        return request.resource().startsWith("arn:aws:s3:::" + bucket + "/etcd/.rollcall-check-");
    }

    private Object state() {
        return List.of(
                lab.members(),
                node.etcd().all("/"),
                s3.listObjectsV2(request -> request.bucket(bucket)).contents(),
                s3.listMultipartUploads(request -> request.bucket(bucket)).uploads(),
                Moto.shared().group(lab.group));
    }
}
