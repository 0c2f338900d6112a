package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.CheckProof;
import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.IamPolicy;
import io.github.rollcall.harness.IamProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.ManualBlocks;
import io.github.rollcall.install.boot.GuideScene;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code clustercron --protect-from-scale-in}. */
class ProtectedJobTest {
    private static final String OPTION = "--protect-from-scale-in";
    private static final String SET = "SetInstanceProtection";

    private final Moto moto = Moto.shared();
    private final AwsProxy aws = AwsProxy.before(moto);
    private final Workers group = Workers.create();

    @AfterEach
    void close() {
        aws.close();
    }

    private InProcess on(String instance) {
        return Workers.on(instance, aws.url()).args(OPTION);
    }

    private static ToolRun runJob(InProcess tool, int expectedExit) {
        ToolRun run = tool.args("asg", "self", "sh", "-c", "exit 3").run();
        assertThat(run.exit()).as("%s", run).isEqualTo(expectedExit);
        return run;
    }

    private boolean isProtected() {
        return moto.scaling
                .describeAutoScalingInstances(r -> r.instanceIds(group.master()))
                .autoScalingInstances()
                .get(0)
                .protectedFromScaleIn();
    }

    @ParameterizedTest
    @ValueSource(strings = {"USR1", "TERM"})
    void aSignalGivesTheJobsOwnExitCodeAndEndsTheProtection(String signal) {
        try (ToolRun run = ToolRunner.withoutJbang("ClusterCron")
                .aws(aws.url())
                .args("-v", "-o", "--aws-timeout=60s", "--instance-id", group.master(), OPTION, "asg", "self")
                .args("sh", "-c", "trap 'exit 5' USR1 TERM; echo working >&2; while :; do sleep 0.2; done")
                .start()) {
            run.awaitSaid("working", 1);
            run.awaitSaid("protected this instance", 1);
            assertThat(isProtected()).isTrue();

            assertThat(run.signal(signal).exit()).as("%s", run).isEqualTo(5);
            assertThat(isProtected()).isFalse();
        }
    }

    @Test
    void onlyTheNodeThatRunsTheJobProtectsItselfOnceForAllAttempts() {
        runJob(on(group.other()), 1);
        runJob(Workers.on(group.master(), aws.url()), 3);
        assertThat(aws.calls(SET)).isZero();

        ToolRun run = runJob(on(group.master()).args("-v", "--retries=1", "--retry-delay=1ms"), 3);

        assertThat(run.err()).containsSubsequence("protected this", "after 2 attempts", "removed the protection");
        assertThat(aws.calls(SET)).isEqualTo(2);
    }

    @Test
    void anotherNodeRunsAProgramThatTheMasterLacks() {
        try (EtcdServer etcd = EtcdServer.start()) {
            String[] slot = {"--endpoints=" + etcd.url(), "--job=report", "--slot=438000h", "--grace=1s"};
            ToolRun master = on(group.master())
                    .args(slot)
                    .args("asg", "self", "/missing/report")
                    .run();
            assertThat(master.exit()).as("%s", master).isEqualTo(127);

            runJob(on(group.other()).args(slot), 3);

            assertThat(aws.bodies(SET)).hasSize(2).allMatch(body -> body.contains(group.other()));
        }
    }

    @Test
    void aDenialIsLoggedByDefaultAndTheJobRuns() {
        aws.refuse(SET, AwsProxy.ALWAYS);

        assertThat(runJob(on(group.master()), 3).err())
                .contains("cannot protect this instance")
                .doesNotContain("may still be");
    }

    @Test
    void aResponseWithoutTheProtectionChangesNothing() {
        aws.answer("DescribeAutoScalingInstances", AwsProxy.ALWAYS, """
                <DescribeAutoScalingInstancesResponse><DescribeAutoScalingInstancesResult><AutoScalingInstances><member>
                <InstanceId>%s</InstanceId><AutoScalingGroupName>%s</AutoScalingGroupName><LifecycleState>InService</LifecycleState>
                </member></AutoScalingInstances></DescribeAutoScalingInstancesResult></DescribeAutoScalingInstancesResponse>
                """.formatted(group.master(), group.name()));

        assertThat(runJob(on(group.master()), 3).err()).contains("an instance without its protection");
        assertThat(aws.calls(SET)).isZero();
    }

    @Test
    void anInstanceOutsideAGroupStillRunsTheJob() {
        assertThat(runJob(on(moto.instance().instanceId()).args("--on-error=run"), 3)
                        .err())
                .containsSubsequence("cannot protect this instance", "is not in an Auto Scaling group");
    }

    @Test
    void theSettingsOfAnImageBuilderKeepTheOptionAndProtectTheGroupsInstances() {
        ToolRun builder = on(moto.instance().instanceId())
                .args("--check", "--json", "asg", group.name(), "true")
                .run();
        CheckReport report = CheckReport.of(builder);

        assertThat(report.row("protection").remedy()).isEqualTo("check the AWS account and the region");
        assertThat(report.row("membership").remedy())
                .startsWith("check the name")
                .doesNotContain("add");

        runJob(on(group.master()), 3);
        assertThat(aws.bodies(SET)).hasSize(2);
    }

    /** This waits for the second read, about half a minute after the first. */
    @Test
    @Tag(Tier.LONG)
    void aJobOutlastsTheProtectionOfAShorterJob() {
        try (ToolRun longer =
                on(group.master()).args("-v", "asg", "self", "sleep", "600").start()) {
            longer.awaitSaid("protected this instance", 1);
            moto.scaling.setInstanceProtection(r -> r.autoScalingGroupName(group.name())
                    .instanceIds(group.master())
                    .protectedFromScaleIn(false));

            longer.awaitSaid("protected this instance", 2);
            assertThat(isProtected()).isTrue();

            longer.signal("TERM").exit();
            assertThat(isProtected()).isFalse();
        }
    }

    @Test
    void theOptionRequiresACommand() {
        ToolRun run = on(group.master()).args("asg", "self").run();

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains(OPTION + " requires a command");
    }

    @Test
    void theCheckTestsEveryActionOfThePolicy() {
        try (IamProxy iam = IamProxy.before(aws.url())) {
            // A job without a slot reads no cordon. CronCheckTest covers that action.
            IamPolicy policy = IamPolicy.of("clustercron-asg", "clustercron-protection")
                    .with("GROUP", group.name())
                    .without("ec2:DescribeInstances");

            new CheckProof(iam, policy, this::isProtected)
                    .verify(Workers.on(group.master(), iam.url())
                            .args("--check", "--json", OPTION, "asg", group.name(), "true"));

            assertThat(aws.bodies(SET)).isNotEmpty().noneMatch(body -> body.contains(group.master()));
        }
    }

    @Test
    void anEarlierProtectionIsReportedAndStaysUntilTheRunbookRemovesIt() throws IOException {
        moto.scaling.setInstanceProtection(r ->
                r.autoScalingGroupName(group.name()).instanceIds(group.master()).protectedFromScaleIn(true));
        runJob(on(group.master()), 3);
        aws.error(SET, 1, 400, "ValidationError", "The instance is not part of the group");

        assertThat(runJob(on(group.master()).args("--check"), 0).out())
                .contains("already protected", "autoscaling:SetInstanceProtection is allowed");

        GuideScene.assumeAwsCli();
        String command = ManualBlocks.block("docs/clustercron-runbook.md", "aws autoscaling set-instance-protection")
                .replace("GROUP", group.name())
                .replace("INSTANCE_ID", group.master());
        ToolRun removal = ToolRunner.command("sh", "-c", command)
                .aws(moto.url())
                .env("AWS_DEFAULT_REGION", Moto.REGION)
                .run();
        assertThat(removal.exit()).as("%s", removal).isZero();
        assertThat(isProtected()).isFalse();
    }
}
