package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.CheckProof;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.IamProxy.Response;
import io.github.rollcall.harness.IamRequest;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElbPresenceCheckTest {
    private static final String ID = "i-0123456789abcdef0";
    private static final String NOBODY = "i-00000000000000000";
    private static final String ZONE = "/latest/meta-data/placement/availability-zone";
    private static final String VPC = "/latest/meta-data/network/interfaces/macs/0e:00:00:00:00:01/vpc-id";
    private static final Duration HOUR = Duration.ofHours(1);

    private final StrictAws aws = StrictAws.inRealTime().withoutLimits();
    private final Balancer web = aws.classic("web").deregistrationDelay(Duration.ofSeconds(30));
    private final Balancer api = aws.targetGroup("api").deregistrationDelay(Duration.ofSeconds(30));
    private final MetadataServer metadata = MetadataServer.of(ID, "10.0.0.5")
            .with("/latest/meta-data/mac", "0e:00:00:00:00:01")
            .with(VPC, "vpc-0123456789abcdef0")
            .with(ZONE, "us-east-1a");
    private final ScalingInstance instance =
            aws.group("fleet").terminationHook("drain", HOUR).instance(ID).on(metadata);
    private final IamProxy iam = IamProxy.before(aws.url())
            .answer("elasticloadbalancing:DescribeLoadBalancers", ElbPresenceCheckTest::describe);

    /** Adds the listeners and the application load balancers, which the stand-in lacks. A listing is forwarded. */
    private static Response describe(IamRequest request) {
        String result;
        if (request.body().contains("LoadBalancerArns")) {
            result = "<LoadBalancers><member><AvailabilityZones><member><ZoneName>us-east-1a</ZoneName></member>"
                    + "</AvailabilityZones></member></LoadBalancers>";
        } else if (request.body().contains("LoadBalancerNames")) {
            result = "<LoadBalancerDescriptions><member><VPCId>vpc-0123456789abcdef0</VPCId>"
                    + "<AvailabilityZones><member>us-east-1a</member></AvailabilityZones>"
                    + "<ListenerDescriptions><member><Listener/></member></ListenerDescriptions>"
                    + "</member></LoadBalancerDescriptions>";
        } else {
            return null;
        }
        return new Response(
                200,
                "<DescribeLoadBalancersResponse><DescribeLoadBalancersResult>" + result
                        + "</DescribeLoadBalancersResult></DescribeLoadBalancersResponse>");
    }

    @AfterEach
    void stop() {
        iam.close();
        aws.close();
        metadata.close();
    }

    private InProcess check(String... args) {
        return InProcess.script("ElbPresence")
                .aws(iam.url())
                .on(metadata)
                .args("--check", "--json", "--aws-timeout", "20s")
                .args(args);
    }

    private List<Object> state() {
        return List.of(
                web.registered(), api.registered(), instance.state(), instance.heartbeats(), instance.completions());
    }

    @Test
    void everyActionOfThePolicyIsTested() {
        web.with(ID);
        IamPolicy policy =
                IamPolicy.of("elb-presence").with("LOAD_BALANCER", "web").with("TARGET_GROUP", "api");

        // This stand-in registers every ID, as emulators do, so the proof also covers the removal of the probe.
        List<IamRequest> requests = new CheckProof(iam, policy, this::state)
                .verify(check("--elb", "web", "--target-group", "api"), check("--deregister-only", "--everywhere"));

        assertThat(requests)
                .filteredOn(IamRequest::isWrite)
                .isNotEmpty()
                .allMatch(request ->
                        request.body().contains(NOBODY) && !request.body().contains(ID));
    }

    @Test
    void everyActionForHooksIsTestedWhileAHookWaits() {
        aws.group("fleet").launchHook("ready", HOUR);
        instance.terminate();

        new CheckProof(iam, IamPolicy.of("elb-presence", "lifecycle-hooks").with("GROUP", "fleet"), this::state)
                .except(IamPolicy.of("elb-presence").actions().stream()
                        .filter(action ->
                                !IamPolicy.of("lifecycle-hooks").actions().contains(action))
                        .toArray(String[]::new))
                .verify(check("--target-group", "api", "--launch-hook", "ready", "--termination-hook", "drain"));

        assertThat(instance.state()).isEqualTo("Terminating:Wait");
    }

    @Test
    void aGoodSetUpIsOkAndRunsNoCommand(@TempDir Path folder) {
        aws.group("fleet").launchHook("ready", HOUR);
        aws.notRunning(NOBODY);
        instance.launch();
        Path touched = folder.resolve("touched");

        CheckReport report = CheckReport.of(check("--elb", "web", "--target-group", "api", "--drain-timeout", "60s")
                .args("--leave-on", "spot", "--launch-hook", "ready", "--", "touch", touched.toString())
                .run());

        assertThat(report.checks())
                .hasSizeGreaterThan(24)
                .allMatch(row -> row.result().equals("ok"));
        assertThat(touched).doesNotExist();
    }

    @Test
    void theLaunchHooksOfOtherSoftwareAreAWarning() {
        aws.group("fleet").launchHook("ready", HOUR);
        aws.group("fleet").launchHook("CodeDeploy-managed-automatic-launch-deployment-hook", HOUR);
        InProcess tool = check("--target-group", "api");

        CheckReport.Row withOwn =
                CheckReport.of(tool.args("--launch-hook", "ready").run()).row("other launch hooks");
        CheckReport.Row withoutOwn = CheckReport.of(tool.run()).row("other launch hooks");
        aws.deny("DescribeLifecycleHooks");
        CheckReport denied = CheckReport.of(tool.run());

        assertThat(withOwn.result()).isEqualTo("warning");
        assertThat(withOwn.detail()).endsWith("launch hook CodeDeploy-managed-automatic-launch-deployment-hook");
        assertThat(withoutOwn.detail()).endsWith("deployment-hook, ready");
        assertThat(denied.row("other launch hooks").result()).isEqualTo("not checked");
        assertThat(denied.exit()).isZero();
    }

    @Test
    void theCheckOfASingleRegistrationDoesNotReadLaunchHooks() {
        aws.group("fleet").launchHook("deployment", HOUR);

        CheckReport report =
                CheckReport.of(check("--target-group", "api", "--register-only").run());

        assertThat(report.checks()).isNotEmpty().noneMatch(row -> row.check().equals("other launch hooks"));
    }

    @Test
    void everyMistakeIsReportedInOneRun() {
        aws.targetGroup("idle").withoutListener().deregistrationDelay(Duration.ofMinutes(5));
        metadata.with(ZONE, "us-east-1f").with(VPC, "vpc-0ther");

        CheckReport report =
                CheckReport.of(check("--elb", "wbe", "--target-group", "api,idle", "--drain-timeout", "20s")
                        .args(
                                "--leave-on",
                                "spot",
                                "--launch-hook",
                                "drain",
                                "--termination-hook",
                                "gone",
                                "--no-soft-drain",
                                "--",
                                "/no/such/program")
                        .run());

        assertThat(report.exit()).isEqualTo(78);
        assertThat(report.with("failed"))
                .extracting(CheckReport.Row::check)
                .containsExactly(
                        "elb/wbe",
                        "tg/api VPC",
                        "tg/api zone",
                        "tg/api drain",
                        "tg/idle listener",
                        "tg/idle VPC",
                        "tg/idle drain",
                        "hook/drain",
                        "hook/gone",
                        "command");
        assertThat(report.row("elb/wbe register").result()).isEqualTo("not checked");
        assertThat(report.row("tg/api drain").detail()).contains("does not fit into --drain-timeout 20s");
        assertThat(report.row("tg/idle drain").detail()).contains("or into a Spot notice");
    }

    @Test
    void aServiceWithLongRequestsKeepsItsDeregistrationDelay() {
        api.deregistrationDelay(Duration.ofMinutes(5));
        InProcess check = check("--target-group", "api");

        assertThat(row(check.args("--drain-timeout", "60s"), "tg/api drain").remedy())
                .isEqualTo("see docs/lifecycle.md#choosing-the-timeouts");
        // The shipped units watch for Spot notices on every host.
        assertThat(row(check.args("--drain-timeout", "6m", "--leave-on", "spot"), "tg/api drain")
                        .remedy())
                .startsWith("an On-Demand Instance needs no change")
                .doesNotContain("reduce");
        assertThat(row(check.args("--drain-timeout", "6m"), "tg/api drain").result())
                .isEqualTo("ok");
    }

    @Test
    void anAddressStaysInATargetGroupOfAnotherRegionIfThatIsIntended() {
        Balancer remote = aws.ipTargetGroup("remote");
        String[] options = {"--region", "eu-west-1", "--target-group", "remote", "--register-only"};

        assertThat(row(check(options), "AWS region").remedy()).startsWith("if that is not intended, change");

        InProcess tool = InProcess.script("ElbPresence").aws(aws.url()).on(metadata);
        assertThat(tool.args(options).run().exit()).isZero();
        assertThat(remote.state("10.0.0.5").isRegistered()).isTrue();
    }

    @Test
    void aWrongNameDoesNotSendTrafficToAnIdleTargetGroup() {
        aws.targetGroup("api-old").withoutListener();

        assertThat(row(check("--target-group", "api-old"), "tg/api-old listener")
                        .remedy())
                .startsWith("check the name")
                .doesNotContain("add");
        assertThat(row(check("--target-group", "api"), "tg/api listener").result())
                .isEqualTo("ok");
    }

    @Test
    void theSettingsOfAnImageBuilderKeepTheHookForTheGroupsInstances() {
        InProcess check = check("--target-group", "api", "--termination-hook", "drain");

        try (MetadataServer builder = MetadataServer.of("i-0b11de0123456789a", "10.0.0.9")) {
            assertThat(row(check.on(builder), "Auto Scaling group").remedy())
                    .contains("account", "docs/lifecycle.md#troubleshooting")
                    .doesNotContain("remove");
        }
        assertThat(row(check, "hook/drain complete").result()).isEqualTo("ok");
    }

    @Test
    void aMetadataServiceThatIsBrieflyUnreachableDoesNotEndTheNotices() {
        InProcess check = check("--target-group", "api", "--leave-on", "spot", "--instance-id", ID);

        assertThat(CheckReport.of(check.env("AWS_EC2_METADATA_DISABLED", "true").run())
                        .with("failed"))
                .extracting(CheckReport.Row::remedy)
                .contains("see docs/lifecycle.md#troubleshooting")
                .noneMatch(remedy -> remedy.contains("--leave-on none"));
        assertThat(check.run().exit()).isZero();
    }

    private static CheckReport.Row row(InProcess check, String name) {
        return CheckReport.of(check.run()).row(name);
    }

    @Test
    void aDrainThatMayStillFitIsOnlyAWarning() {
        api.deregistrationDelay(Duration.ofSeconds(100));
        web.deregistrationDelay(Duration.ofMinutes(5));

        CheckReport report = CheckReport.of(check("--elb", "web", "--target-group", "api", "--drain-timeout", "110s")
                .args("--leave-on", "spot", "--linger", "30s")
                .run());

        assertThat(report.exit()).isZero();
        assertThat(report.with("warning"))
                .extracting(CheckReport.Row::check)
                .containsExactly("elb/web drain", "tg/api drain");
    }

    @Test
    void aSoftDrainAcceptsALongDelayUnlessItsWaitOutlastsASpotNotice() {
        api.deregistrationDelay(Duration.ofMinutes(5));
        InProcess strict = check("--target-group", "api", "--drain-timeout", "60s");
        InProcess soft = strict.args("--soft-drain");

        assertThat(CheckReport.of(strict.run()).with("failed"))
                .singleElement()
                .asString()
                .contains("docs/lifecycle.md#choosing-the-timeouts");
        assertThat(CheckReport.of(soft.run()).row("tg/api drain").result()).isEqualTo("ok");
        assertThat(CheckReport.of(soft.args("--leave-on", "spot").run()).with("warning"))
                .isEmpty();
        CheckReport spot =
                CheckReport.of(soft.args("--leave-on", "spot", "--linger", "1m").run());
        assertThat(spot.exit()).isZero();
        assertThat(spot.with("warning")).singleElement().asString().contains("does not fit into a Spot notice");
        assertThat(CheckReport.of(soft.args("--deregister-only").run()).with("failed"))
                .singleElement()
                .asString()
                .contains("does not fit")
                .doesNotContain("--soft-drain");
    }

    @ParameterizedTest
    @CsvSource({"--stop-timeout=90s, 5s", "--soft-drain, 30s", "--drain-timeout=60s, 60s"})
    void aCommandDrainsSoftly(String option, String wait) {
        api.deregistrationDelay(Duration.ofMinutes(5));

        CheckReport report = CheckReport.of(
                check("--target-group", "api", option, "--", "true").run());

        assertThat(report.exit()).isZero();
        assertThat(report.with("warning")).isEmpty();
        assertThat(report.row("tg/api drain").detail()).contains("a stop waits " + wait);
    }

    @ParameterizedTest
    @CsvSource({
        "EC2, AZRebalance, ok",
        "ELB, AZRebalance, warning",
        "'EBS,ELB', HealthCheck, warning",
        "ELB, ReplaceUnhealthy, ok"
    })
    void anAttachedTargetIsAWarningOnlyWithElbHealthChecks(String healthChecks, String suspended, String result) {
        aws.targetGroup("loose");
        String group = """
                <DescribeAutoScalingGroupsResponse><DescribeAutoScalingGroupsResult><AutoScalingGroups><member>
                <AutoScalingGroupName>fleet</AutoScalingGroupName><HealthCheckType>%s</HealthCheckType>
                <SuspendedProcesses><member><ProcessName>%s</ProcessName></member></SuspendedProcesses>
                <LoadBalancerNames><member>web</member></LoadBalancerNames>
                <TargetGroupARNs><member>%s</member></TargetGroupARNs>
                </member></AutoScalingGroups></DescribeAutoScalingGroupsResult></DescribeAutoScalingGroupsResponse>
                """.formatted(healthChecks, suspended, api.arn());
        iam.answer("autoscaling:DescribeAutoScalingGroups", request -> new Response(200, group));

        CheckReport report = CheckReport.of(
                check("--elb", "web", "--target-group", "api,loose").run());

        assertThat(report.exit()).isZero();
        assertThat(List.of(report.row("elb/web attachment"), report.row("tg/api attachment")))
                .allSatisfy(row -> {
                    assertThat(row.result()).isEqualTo(result);
                    assertThat(row.detail()).startsWith("attached to the Auto Scaling group fleet");
                });
        assertThat(report.with("warning"))
                .filteredOn(row -> row.check().endsWith(" attachment"))
                .allSatisfy(row ->
                        assertThat(row.remedy()).contains("docs/lifecycle.md#test-your-groups-elb-health-checks"));
        assertThat(report.row("tg/loose attachment").result()).isEqualTo("ok");
        assertThat(report.row("tg/loose attachment").detail()).startsWith("not attached");
        assertThat(aws.calls("DescribeAutoScalingInstances"))
                .as("one for all attachments, and one for the launch hooks")
                .hasSize(2);
    }

    @Test
    void anInstanceWithoutAGroupHasNoAttachment() {
        instance.detach();

        assertThat(CheckReport.of(check("--elb", "web").run())
                        .row("elb/web attachment")
                        .detail())
                .contains("in no Auto Scaling group");
    }

    @Test
    void theAttachmentIsNotCheckedWithoutAutoScaling() {
        iam.enforce(IamPolicy.of("elb-presence").withoutService("autoscaling"));
        InProcess denied = check("--target-group", "api");
        InProcess unreachable = denied.env("AWS_ENDPOINT_URL_AUTO_SCALING", "http://127.0.0.1:9");

        for (InProcess tool : List.of(denied, unreachable)) {
            CheckReport report = CheckReport.of(tool.run());

            assertThat(report.exit()).isZero();
            assertThat(report.row("tg/api attachment").result()).isEqualTo("not checked");
            iam.enforce(IamPolicy.of("elb-presence"));
        }
    }

    @Test
    void aPolicyForAnotherResourceNamesBothWrites() {
        iam.enforce(IamPolicy.of("elb-presence").with("TARGET_GROUP", "other"));

        assertThat(CheckReport.of(check("--target-group", "api").run()).with("failed"))
                .extracting(CheckReport.Row::remedy)
                .containsExactly(
                        "allow elasticloadbalancing:DeregisterTargets on " + api.arn() + " in the IAM policy",
                        "allow elasticloadbalancing:RegisterTargets on " + api.arn() + " in the IAM policy");
        assertThat(check("--target-group", "api", "--status").run().exit()).isZero();
    }

    @Test
    void aNameOfTheOtherKindLeadsToTheOtherOption() {
        CheckReport report =
                CheckReport.of(check("--elb", "api", "--target-group", "web").run());

        assertThat(report.row("elb/api").remedy()).contains("--target-group");
        assertThat(report.row("tg/web").remedy()).contains("--elb", "not the load balancer");
        InProcess status =
                InProcess.script("ElbPresence").aws(iam.url()).on(metadata).args("--status");
        assertThat(status.args("--elb", "api").run().err()).contains("not found", "--target-group");
        assertThat(status.args("--target-group", "web").run().err()).contains("not found", "--elb");
    }

    @Test
    void missingEc2ActionsAreOneWarningBesideThatForCordons() {
        iam.enforce(IamPolicy.of("elb-presence").withoutService("ec2"));

        CheckReport report = CheckReport.of(check("--elb", "web", "--target-group", "api", "--register-only")
                .run());

        assertThat(report.exit()).isZero();
        assertThat(report.with("warning"))
                .extracting(CheckReport.Row::check)
                .containsExactly("EC2 prerequisites", "cordons");
        assertThat(report.row("EC2 prerequisites").detail())
                .contains("ec2:DescribeVpcs", "ec2:DescribeAccountAttributes")
                .doesNotContain("ec2:DescribeInstances");
    }

    @Test
    void aDryRunSaysThatItTestsNoPermissions() {
        InProcess.Run run = InProcess.script("ElbPresence")
                .aws(iam.url())
                .on(metadata)
                .args("--elb", "web", "--dry-run")
                .run();

        assertThat(run.err()).contains("does not test permissions");
    }
}
