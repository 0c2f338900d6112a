package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.ScalingGroup;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;
import software.amazon.awssdk.services.s3.S3Client;

/** Runs the short scripts of the manual in the shell, as they are printed. A first line points {@code rc} at the test's servers. */
class ManualScriptsTest {
    private static final String ON_NOTICE = """
            Notice notice = rc.awaitNotice();
            System.out.println(notice);
            rc.run("./checkpoint", notice.reason());
            """;
    private static final String REPLACE = """
            rc.putKey("elb/us-east-1/web/multiple/" + args[1]);
            rc.deleteKey("elb/us-east-1/web/multiple/" + args[0]);
            rc.keys().forEach(System.out::println);
            """;
    private static final String OVERVIEW = """
            rc.etcdMembers().forEach(System.out::println);
            rc.backups("s3://backups/etcd").forEach(System.out::println);
            rc.failedJobs().forEach(job -> System.out.println(job.name() + " is " + job.state()));
            """;

    private static Moto moto;

    @TempDir
    private Path folder;

    private final Map<String, String> variables = new HashMap<>(Map.of(
            "AWS_REGION",
            Moto.REGION,
            "AWS_ACCESS_KEY_ID",
            "AKIAROLLCALLTEST",
            "AWS_SECRET_ACCESS_KEY",
            "test",
            "AWS_ENDPOINT_URL",
            moto.url().toString(),
            "AWS_EC2_METADATA_SERVICE_ENDPOINT",
            "http://127.0.0.1:9"));

    @BeforeAll
    static void start() {
        moto = Moto.start();
    }

    @AfterAll
    static void stop() {
        moto.close();
    }

    private InProcess shell(String name, String... args) throws IOException {
        return shell(ManualBlocks.save("// " + name, folder.resolve(name)), args);
    }

    /** Runs a script that the manual describes only in words. */
    private InProcess described(String source, String... args) throws IOException {
        return shell(Files.writeString(folder.resolve("described.jsh"), source), args);
    }

    private InProcess shell(Path script, String... args) throws IOException {
        variables.put("XDG_STATE_HOME", folder.toString());
        String open = variables.entrySet().stream()
                .map(entry -> '"' + entry.getKey() + "\", \"" + entry.getValue() + '"')
                .collect(Collectors.joining(", ", "rc = Rollcall.open(Map.of(", "), \"--aws-timeout=60s\");\n"));
        // Commands are in the test's folder, which is not the working directory of this process.
        Files.writeString(script, open + Files.readString(script).replace("\"./", '"' + folder.toString() + "/"));
        return InProcess.script("Shell").args(script.toString()).args(args);
    }

    /** Writes a command that appends its arguments to the returned file. */
    private Path command(String name) throws IOException {
        Path log = folder.resolve(name + ".log");
        Programs.write(folder.resolve(name), "#!/bin/sh\necho \"ran $*\" >>" + log + "\n");
        return log;
    }

    private String member(String balancer) {
        String id = moto.instance().instanceId();
        moto.elb.registerInstancesWithLoadBalancer(
                request -> request.loadBalancerName(balancer).instances(instance -> instance.instanceId(id)));
        return id;
    }

    private static String output(InProcess.Run run) {
        assertThat(run.exit()).as("%s", run).isZero();
        return run.out();
    }

    @Test
    void everyShortScriptOfTheManualIsRunHere() throws IOException {
        assertThat(ManualBlocks.ofTheLibrary())
                .map(block -> block.lines().findFirst().orElseThrow())
                .filteredOn(line -> line.startsWith("// "))
                .map(line -> line.substring(3))
                .containsExactlyInAnyOrder(
                        "names.jsh", "blue-green.jsh", "unhealthy.jsh", "patch.jsh", "hourly.jsh", "pair.jsh");
        assertThat(ManualBlocks.blocks("README.md")).isNotEmpty().isSubsetOf(ManualBlocks.blocks("docs/library.md"));
    }

    @Test
    void unhealthyListsOnlyTheStoppedInstance() throws IOException {
        String web = moto.classic();
        member(web);
        String stopped = member(web);
        moto.ec2.stopInstances(request -> request.instanceIds(stopped));

        InProcess.Run run = shell("unhealthy.jsh", "elb/" + web).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(1);
        assertThat(run.out())
                .startsWith("elb/" + web + " " + stopped + " out of service")
                .hasLineCount(1);
    }

    @Test
    void namesListsMembersWithAndWithoutATag() throws IOException {
        String group = moto.targetGroup(TargetTypeEnum.INSTANCE);
        String named = moto.instance().instanceId();
        String unnamed = moto.instance().instanceId();
        moto.elbv2.registerTargets(
                r -> r.targetGroupArn(moto.arn(group)).targets(t -> t.id(named), t -> t.id(unnamed)));
        moto.ec2.createTags(r -> r.resources(named)
                .tags(t -> t.key("App").value("shop"), t -> t.key("Name").value("api-1")));
        InProcess shell = shell("names.jsh");
        Path script = folder.resolve("names.jsh");
        Files.writeString(script, Files.readString(script).replace("tg/api", "tg/" + group));

        assertThat(output(shell.run())).contains(named + ":8080 in service api-1\n", unnamed + ":8080 in service -\n");
    }

    private Balancer api(StrictAws aws, String... members) {
        variables.put("AWS_ENDPOINT_URL", aws.url().toString());
        return aws.withoutLimits()
                .targetGroup("api")
                .with(members)
                .deregistrationDelay(Duration.ZERO)
                .healthyAfter(Duration.ZERO);
    }

    @Test
    void outKeepsAnInstanceOutUntilItIsBack() throws IOException {
        try (StrictAws aws = StrictAws.inRealTime()) {
            variables.put("AWS_ENDPOINT_URL", aws.url().toString());
            aws.instance("i-1").addresses("10.0.0.1");
            Balancer db = pair(aws).passHealthChecks("10.0.0.2");

            output(described("rc.takeOut(args[0], \"bad disk\");\n", "10.0.0.1").run());
            assertThat(shell("unhealthy.jsh", "tg/db").run().out())
                    .matches("tg/db 10.0.0.1:8080 absent .cordoned by .*: bad disk.\n");

            output(described("rc.putBack(args[0]);\n", "10.0.0.1").run());

            assertThat(db.state("10.0.0.1")).isEqualTo(Balancer.State.HEALTHY);
        }
    }

    @Test
    void awaitReturnsWhenTheThirdMemberIsHealthy() throws IOException {
        try (StrictAws aws = StrictAws.inRealTime()) {
            Balancer api = api(aws, "i-1", "i-2", "i-3").failHealthChecks("i-3");
            InProcess.Run run = described("rc.awaitHealthy(\"tg/api\", 3, Duration.ofMinutes(5));\n")
                    .start();
            await().until(() -> aws.calls("DescribeTargetHealth").size() >= 2);

            api.passHealthChecks("i-3");

            output(run);
        }
    }

    @Test
    void blueStaysInServiceUntilAllOfGreenIsHealthy() throws IOException {
        try (StrictAws aws = StrictAws.inRealTime()) {
            Balancer api = api(aws, "i-b1", "i-b2", "i-other").failHealthChecks("i-g2");
            ScalingGroup blue = aws.group("blue");
            ScalingGroup green = aws.group("green");
            List.of(blue.instance("i-b1"), blue.instance("i-b2"), green.instance("i-g1"))
                    .forEach(ScalingInstance::launch);
            InProcess.Run early = shell("blue-green.jsh").run();
            assertThat(early.exit()).as("%s", early).isEqualTo(75);

            green.instance("i-g2").launch();
            InProcess.Run run = shell("blue-green.jsh").start().says("registered", 2);
            int polls = aws.calls("DescribeTargetHealth").size();
            await().until(() -> aws.calls("DescribeTargetHealth").size() >= polls + 3);
            assertThat(aws.calls("DeregisterTargets")).isEmpty();
            api.passHealthChecks("i-g2");

            output(run);
            assertThat(api.registered()).map(Member::id).containsExactlyInAnyOrder("i-g1", "i-g2", "i-other");
        }
    }

    @Test
    void patchTakesTheInstanceOutAndPutsItBack() throws IOException {
        String web = moto.classic();
        String id = member(web);
        String partner = member(web);
        Path log = command("patch");

        InProcess.Run run = shell("patch.jsh", id).run();

        output(run);
        assertThat(run.err()).containsSubsequence(": deregistered", ": drained", ": registered", ": in service");
        assertThat(log).hasContent("ran " + id);
        assertThat(moto.members(web)).containsExactlyInAnyOrder(id, partner);
    }

    /** Returns a target group in which only the first address passes its health checks. */
    private Balancer pair(StrictAws aws) {
        variables.put("AWS_ENDPOINT_URL", aws.url().toString());
        return aws.withoutLimits()
                .ipTargetGroup("db")
                .with("10.0.0.1", "10.0.0.2")
                .failHealthChecks("10.0.0.2")
                .deregistrationDelay(Duration.ZERO)
                .healthyAfter(Duration.ZERO);
    }

    @Test
    void pairPatchesTheActiveMemberOnlyAfterTheSwitch() throws IOException {
        Path promoted = command("promote");
        Path patched = command("patch");
        try (StrictAws aws = StrictAws.inRealTime()) {
            Balancer db = pair(aws);
            // The first response after the promotion still shows the old roles.
            aws.afterEachCall(call -> {
                if (call.operation().equals("DescribeTargetHealth") && Files.exists(promoted)) {
                    db.passHealthChecks("10.0.0.2").failHealthChecks("10.0.0.1");
                }
            });

            InProcess.Run run =
                    shell("pair.jsh", "tg/db", "10.0.0.1", "10.0.0.2").run();

            output(run);
            assertThat(run.err()).doesNotContain("no healthy member");
            assertThat(promoted).hasContent("ran 10.0.0.2");
            assertThat(patched).hasContent("ran 10.0.0.1");
            assertThat(db.registered()).hasSize(2);
        }
    }

    @Test
    void outagePatchesTheLastHealthyMemberWhichPatchRefuses() throws IOException {
        Path patched = command("patch");
        try (StrictAws aws = StrictAws.inRealTime()) {
            Balancer db = pair(aws);
            InProcess.Run refused = shell("patch.jsh", "10.0.0.1").run();
            assertThat(refused.exit()).as("%s", refused).isEqualTo(75);

            String outage = """
                    var registrations = rc.registrations(args[0]);
                    rc.takeOut(registrations, Duration.ofMinutes(10));
                    rc.run("./patch", args[0]);
                    rc.putBack(registrations, Duration.ofMinutes(10));
                    """;
            InProcess.Run run = described(outage, "10.0.0.1").run();

            output(run);
            assertThat(run.err()).contains("no healthy member remains");
            assertThat(patched).hasContent("ran 10.0.0.1");
            assertThat(db.state("10.0.0.1")).isEqualTo(Balancer.State.HEALTHY);
        }
    }

    @Test
    void onNoticeRunsItsCommandOnlyAfterTheNotice() throws IOException {
        Path log = command("checkpoint");
        try (MetadataServer metadata = MetadataServer.of("i-0123456789abcdef0", "10.0.0.1")) {
            variables.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", metadata.url().toString());
            InProcess.Run run = described(ON_NOTICE).start();
            await().until(() -> metadata.requests(MetadataServer.SPOT) >= 2);
            assertThat(log).doesNotExist();

            metadata.spotNotice("terminate", Instant.now().plusSeconds(120));

            assertThat(output(run)).startsWith("spot: ").contains("deadline");
            assertThat(log).hasContent("ran spot");
        }
    }

    @Test
    void hourlyRunsOnlyOnTheMasterAndOnlyOnce() throws IOException {
        moto.classic("web");
        List<String> ids =
                List.of(member("web"), member("web")).stream().sorted().toList();
        Path log = command("report");
        try (EtcdServer etcd = EtcdServer.start();
                MetadataServer master = MetadataServer.of(ids.get(0), "10.0.0.1")) {
            variables.put("ETCDCTL_ENDPOINTS", etcd.url().toString());
            variables.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", master.url().toString());
            try (Rollcall other = Rollcall.open(variables, "--instance-id", ids.get(1));
                    Rollcall first = Rollcall.open(variables)) {
                assertThat(other.master("elb/web").id()).contains(ids.get(0));
                assertThat(other.onMaster("elb/web", "report", Duration.ofHours(1), () -> {}))
                        .isFalse();

                assertThat(output(shell("hourly.jsh").run())).isEqualTo("done\n");

                assertThat(log).hasContent("ran ");
                // This slot is so long that it cannot end between the two calls.
                Duration slot = Duration.ofDays(18_250);
                assertThat(first.onMaster("elb/web", "once", slot, () -> {})).isTrue();
                assertThat(first.onMaster("elb/web", "once", slot, () -> {})).isFalse();
            }
        }
    }

    @Test
    void replaceLeavesOnlyTheNewKey() throws IOException {
        try (EtcdServer etcd = EtcdServer.start()) {
            variables.put("ETCDCTL_ENDPOINTS", etcd.url().toString());
            etcd.put("/lbManager/elb/us-east-1/web/multiple/i-0aaaaaaa", "");

            InProcess.Run run = described(REPLACE, "i-0aaaaaaa", "i-0bbbbbbb").run();

            assertThat(output(run)).isEqualTo("elb/us-east-1/web/multiple/i-0bbbbbbb\n");
            assertThat(etcd.all("/")).containsOnlyKeys("/lbManager/elb/us-east-1/web/multiple/i-0bbbbbbb");
        }
    }

    @Test
    void overviewListsMembersBackupsAndFailedJobs() throws IOException {
        String web = moto.classic();
        String id = member(web);
        String key = "etcd/20260302T120000.412Z_cdf818194e3a8c32_r2_v3.4.23_5f0c2a7be1d94c63.db";
        try (EtcdServer etcd = EtcdServer.start();
                S3Client s3 = moto.client(S3Client.builder())) {
            variables.put("ETCDCTL_ENDPOINTS", etcd.url().toString());
            s3.createBucket(request -> request.bucket("backups"));
            s3.putObject(request -> request.bucket("backups").key(key), RequestBody.fromString("data"));
            InProcess.Run job = InProcess.script("ClusterCron")
                    .aws(moto.url())
                    .args("--endpoints=" + etcd.url(), "--instance-id=" + id, "--job=broken", "--no-overlap")
                    .args("elb", web, "false")
                    .run();
            assertThat(job.exit()).as("%s", job).isEqualTo(1);

            assertThat(output(described(OVERVIEW).run()).lines())
                    .satisfiesExactly(
                            member -> assertThat(member).endsWith(" 127.0.0.1"),
                            backup -> assertThat(backup).isEqualTo("2026-03-02T12:00:00Z revision 2, 4 bytes, " + key),
                            failed -> assertThat(failed).isEqualTo("broken is failed"));
        }
    }

    @Test
    void patchAllResumesWithTheInstanceThatFailed() throws IOException {
        try (StrictAws aws = StrictAws.inRealTime()) {
            variables.put("AWS_ENDPOINT_URL", aws.url().toString());
            Balancer api = aws.withoutLimits().ipTargetGroup("api").with("10.0.0.1", "10.0.0.2", "10.0.0.3");
            api.deregistrationDelay(Duration.ZERO).healthyAfter(Duration.ZERO).register(new Member("10.0.0.3", 9090));
            aws.instance("i-2").addresses("10.0.0.2");
            Programs.write(folder.resolve("patch"), "#!/bin/sh\ntest $1 = 10.0.0.1\n");

            String patchAll = """
                    for (String id : rc.members("tg/api").stream().map(Registration::id).distinct().toList()) {
                        rc.whileOut(id, () -> rc.run("./patch", id));
                    }
                    """;
            InProcess.Run broken = described(patchAll).run();
            assertThat(broken.exit()).as("%s", broken).isEqualTo(1);
            assertThat(api.registered()).map(Member::id).containsOnly("10.0.0.1", "10.0.0.3");
            Path log = command("patch");
            output(described(patchAll).run());

            assertThat(log).hasContent("ran 10.0.0.2\nran 10.0.0.1\nran 10.0.0.3");
            assertThat(api.registered()).hasSize(4);
        }
    }
}
