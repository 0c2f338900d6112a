package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.boot.Fleet.Instance;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows the guide for a web group, on two instances that already serve real requests. */
class WebGroupGuideTest extends WebGroupScene {
    private static final String HOOK_OPTIONS = "--launch-hook";

    private static final String UNIT_STATUS = "systemctl show --value -p StatusText " + WebScene.UNIT;

    @Test
    void anAttachedGroupLosesNoRequestInTheInstallationOrARestart() throws Exception {
        List<Instance> instances = startServing("web-group.md");
        attachTheTargetGroup();
        leaveElbHealthChecks();
        List<String> servers = nginxProcesses(instances);
        List<Integer> statuses = sendRequests();
        String restart = guide.block("systemctl restart nginx\n").commands();

        guide.run(workstation, "HealthCheckType");
        grantThePolicy();
        writeTheUserData();
        assertThat(installAndCheck(instances))
                .contains("attached to the Auto Scaling group web, which does not use ELB", "warning: 0,");
        assertThat(nginxProcesses(instances)).isEqualTo(servers);
        assertThat(aws.calls("DeregisterTargets")).isZero();
        addTheAlarm();

        instances.stream()
                .map(instance ->
                        instance.guest().enter().args("sh", "-c", restart).start())
                .toList()
                .forEach(run -> assertThat(run.exit(ToolRunner.LONG_PATIENCE)).isZero());
        instances.forEach(instance -> instance.guest().awaitActive(WebScene.UNIT));
        assertThat(nginxProcesses(instances)).doesNotContainAnyElementsOf(servers);
        instances.forEach(instance -> assertThat(journal(instance)).contains("tg/web: deregistered"));

        fleet.balancer().deregistrationDelay(Duration.ofSeconds(5));
        keepOutThroughARestartAndAReboot(instances.get(0), restart, UNIT_STATUS);
        fleet.balancer().deregistrationDelay(Duration.ofMinutes(5));
        assertThat(statuses).containsOnly(200);
        for (Instance instance : instances) {
            guide.run(instance.guest(), "--status");
            assertThat(journal(instance)).doesNotContain("Failed with result");
        }

        Instance interrupted = instances.get(1);
        interrupted.metadata().spotNotice("terminate", Instant.now().plusSeconds(120));
        interrupted
                .guest()
                .eventually(
                        "the instance is deregistered",
                        () -> fleet.balancer().registered().size() == 1);
        guide.run(workstation, "uniq -c");
        assertKillLosesNothing(interrupted, statuses);
        fleet.balancer().deregistrationDelay(Duration.ZERO);
        ToolRunner.Run roll = workstation.run(
                "rollcall roll tg/web --only " + instances.get(0).id() + " -- echo ran");
        assertThat(roll.exit()).as("%s", roll).isEqualTo(75);
        assertThat(roll.out()).as("the last healthy host has no turn").doesNotContain("ran\n");
        assertThat(statuses).containsOnly(200);
        guide.assertFollowedBefore(HOOK_OPTIONS);
    }

    @Test
    void withHooksAScaleInAndASpotInterruptionLoseNoRequest() throws Exception {
        List<Instance> instances = startServing("web-group.md");
        Instance scaledIn = instances.get(0);
        Instance interrupted = instances.get(1);
        List<Integer> statuses = sendRequests();

        grantThePolicy();
        guide.with(
                "TARGET_GROUP=web\n",
                "TARGET_GROUP=web\n" + guide.block(HOOK_OPTIONS).text());
        writeTheUserData();
        guide.run(workstation, "put-lifecycle-hook");
        guide.run(workstation, "modify-target-group-attributes");
        assertThat(installAndCheck(instances)).contains("not attached", "warning: 0,");

        onWorkstation(
                "aws autoscaling terminate-instance-in-auto-scaling-group --no-should-decrement-desired-capacity --instance-id "
                        + scaledIn.id());
        assertThat(fleet.inService())
                .filteredOn(instance -> !instances.contains(instance))
                .singleElement()
                .satisfies(replacement ->
                        assertThat(replacement.lifecycle().completions()).containsExactly("ready CONTINUE"));
        assertThat(scaledIn.lifecycle().completions()).containsExactly("drain CONTINUE");
        // The completion ends the instance, which may not get to log it. The drain must therefore precede it.
        assertThat(fleet.lastJournal(scaledIn)).containsSubsequence("tg/web: deregistered", "tg/web: drained");

        interrupted.metadata().spotNotice("terminate", Instant.now().plusSeconds(120));
        interrupted
                .guest()
                .eventually(
                        "the instance is drained", () -> journal(interrupted).contains("tg/web: drained"));
        assertKillLosesNothing(interrupted, statuses);
        guide.assertFollowedAfter(HOOK_OPTIONS);
    }

    /** Gives the group ELB health checks, and runs the remedies to which the guide links. */
    private void leaveElbHealthChecks() throws IOException {
        Guide remedies = guide("../lifecycle.md");
        moto.scaling.updateAutoScalingGroup(r -> r.autoScalingGroupName("web").healthCheckType("EBS,ELB"));
        remedies.run(workstation, "--health-check-type");
        assertThat(moto.scaling
                        .describeAutoScalingGroups()
                        .autoScalingGroups()
                        .get(0)
                        .healthCheckType())
                .isEqualTo("EBS");

        moto.scaling.updateAutoScalingGroup(r -> r.autoScalingGroupName("web").healthCheckType("ELB"));
        remedies.run(workstation, "HealthCheck ReplaceUnhealthy");
        remedies.with("suspend-processes", "resume-processes").run(workstation, "HealthCheck ReplaceUnhealthy");
        remedies.run(workstation, "--health-check-type");
    }

    /** The fleet does not act on alarms, so these commands go directly to moto. */
    private void addTheAlarm() {
        Workstation direct = new Workstation(workstation.folder(), moto.url(), moto.url(), github);
        guide.with("SIZE", "2").with("TOPIC_ARN", "arn:aws:sns:us-east-1:123456789012:operations");

        guide.run(direct, "put-metric-alarm");

        assertThat(direct.run("aws cloudwatch describe-alarms --query 'MetricAlarms[].Dimensions[]' --output text")
                        .out())
                .contains("TargetGroup\ttargetgroup/web/", "LoadBalancer\tapp/web/");
    }

    private void writeTheUserData() {
        guide.save(workstation, "#!/bin/sh", "setup.sh");
        guide.run(workstation, "create-launch-template-version");
    }

    private static void assertKillLosesNothing(Instance instance, List<Integer> statuses) {
        instance.guest().sh("systemctl kill --signal KILL nginx");
        int before = statuses.size();
        instance.guest().eventually("more requests were sent", () -> statuses.size() > before + 10);
        assertThat(statuses).containsOnly(200);
    }

    private static List<String> nginxProcesses(List<Instance> instances) {
        return instances.stream()
                .map(instance -> instance.guest().sh("systemctl show --value -p InvocationID nginx"))
                .toList();
    }

    private static String journal(Instance instance) {
        return instance.guest().sh("journalctl -o cat -u " + WebScene.UNIT);
    }
}
