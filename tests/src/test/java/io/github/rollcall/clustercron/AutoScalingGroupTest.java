package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** {@code clustercron asg}. */
class AutoScalingGroupTest {
    private final Moto moto = Moto.shared();
    private final Workers group = Workers.shared();

    @TempDir
    Path folder;

    private Run run(String instance, String... args) {
        return Workers.on(instance, moto.url())
                .env("HOME", folder.toString())
                .env("XDG_CACHE_HOME", null)
                .args(args)
                .run();
    }

    @Test
    void theFirstInstanceIsTheMaster() {
        assertThat(run(group.master(), "asg", group.name(), "sh", "-c", "exit 7")
                        .exit())
                .isEqualTo(7);
        assertThat(run(group.master(), "-c", "asg", "self").exit()).isZero();
        assertThat(run(group.other(), "-c", "asg", "self").exit()).isEqualTo(1);
        assertThat(run(group.other(), "--explain", "asg", "self").out())
                .contains("InService Healthy", group.master() + " is master");
    }

    @Test
    void aSkippedRunHasItsOwnExitCode() {
        assertThat(run(group.other(), "--skip-exit-code=0", "asg", "self", "false")
                        .exit())
                .isZero();
        assertThat(run(group.master(), "--skip-exit-code=0", "asg", "self", "false")
                        .exit())
                .isEqualTo(1);
        assertThat(run(group.master(), "--skip-exit-code=9", "--on-error=skip", "asg", "none")
                        .exit())
                .isEqualTo(9);
    }

    @Test
    void anUnknownGroupIsAConfigurationError() {
        Run unknown = run(group.master(), "asg", "no-such-group");
        assertThat(unknown.exit()).isEqualTo(78);
        assertThat(unknown.err()).contains("there is no Auto Scaling group 'no-such-group'");

        Run outside = run(moto.instance().instanceId(), "asg", "self");
        assertThat(outside.exit()).isEqualTo(78);
        assertThat(outside.err()).contains("is not in an Auto Scaling group");
    }

    @Test
    void aSlotOfAboutAMonthIsReportedWithoutVerbose() {
        assertThat(run(group.master(), "--explain", "--job=a", "--slot=30d", "asg", "self", "true")
                        .err())
                .contains("use --slot 1mo");
        assertThat(run(group.master(), "--explain", "--job=a", "--slot=1mo", "asg", "self", "true")
                        .err())
                .isEmpty();
    }

    @Test
    void aSlotOfFourWeeksIsNoMistake() {
        assertThat(run(group.master(), "--explain", "--job=a", "--slot=28d", "asg", "self", "true")
                        .err())
                .isEmpty();
    }

    @Test
    void aGroupCanBeNamedByItsOwnArn() {
        String arn = moto.client(AutoScalingClient.builder())
                .describeAutoScalingGroups(request -> request.autoScalingGroupNames(group.name()))
                .autoScalingGroups()
                .get(0)
                .autoScalingGroupARN();

        assertThat(run(group.master(), "asg", arn).exit()).isZero();
        assertThat(run(group.master(), "asg", arn.replace(Moto.REGION, "eu-north-1"))
                        .exit())
                .as("a group of the same name elsewhere")
                .isEqualTo(78);
    }

    @ParameterizedTest
    @CsvSource({
        "asg, DescribeAutoScalingInstances, DescribeAutoScalingGroups",
        "alb, DescribeTargetGroups, DescribeTargetHealth"
    })
    void aThrottledRetryRepeatsOnlyTheCallThatFailed(String kind, String first, String second) {
        String name = kind.equals("asg") ? "self" : moto.targetGroup(TargetTypeEnum.INSTANCE);
        try (AwsProxy aws = AwsProxy.before(moto)) {
            aws.throttle(second, 1);

            Workers.on(group.master(), aws.url())
                    .args("--aws-retries=0", kind, name)
                    .run();

            assertThat(aws.calls(second)).isEqualTo(2);
            assertThat(aws.calls(first)).isOne();
        }
    }

    @Test
    void onlyHealthyInstancesInServiceCount() {
        try (AwsProxy aws = AwsProxy.before(moto)) {
            String members = Stream.of(
                            "Pending:Wait Healthy", "InService Unhealthy", "NewState Healthy", "Standby Healthy")
                    .map(state -> member("i-0" + state.length(), state))
                    .collect(Collectors.joining("", "", member("i-1", "InService Healthy")));
            aws.answer(
                    "DescribeAutoScalingGroups",
                    1,
                    "<DescribeAutoScalingGroupsResponse><DescribeAutoScalingGroupsResult><AutoScalingGroups><member>"
                            + "<AutoScalingGroupName>web</AutoScalingGroupName><Instances>" + members
                            + "</Instances></member>"
                            + "</AutoScalingGroups></DescribeAutoScalingGroupsResult></DescribeAutoScalingGroupsResponse>");
            aws.answer("DescribeAutoScalingGroups", AwsProxy.ALWAYS, "<html><body>Sign in</body></html>");

            assertThat(Workers.on("i-1", aws.url()).args("asg", "web").run().exit())
                    .isZero();
            assertThat(Workers.on("i-1", aws.url()).args("asg", "web").run().exit())
                    .as("a proxy's page")
                    .isEqualTo(69);
        }
    }

    private static String member(String id, String state) {
        return "<member><InstanceId>" + id + "</InstanceId><LifecycleState>"
                + state.replace(" ", "</LifecycleState><HealthStatus>") + "</HealthStatus></member>";
    }
}
