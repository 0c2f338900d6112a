package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.boot.Fleet.Instance;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Follows the guide for a web group, on two instances that already serve real requests. */
class WebGroupGuideTest extends GuideScene {
    private static final String INSTALL_NGINX = "/var/lib/cloud/scripts/per-boot/nginx";
    private static final String HOOK_OPTIONS = "--launch-hook";

    private static final String UNIT_STATUS = "systemctl show --value -p StatusText " + WebScene.UNIT;

    /** The host cannot serve for a while, and a restart of nginx must not register it. */
    private static final String DEPLOYMENT = "sudo systemctl stop nginx; sleep 2; sudo systemctl restart nginx;"
            + " sudo systemctl start " + WebScene.UNIT + "; " + UNIT_STATUS + " | grep cordoned";

    @Test
    void anAttachedGroupLosesNoRequestInTheInstallationOrARestart() throws Exception {
        List<Instance> instances = startServing();
        onWorkstation(
                "aws autoscaling attach-load-balancer-target-groups --auto-scaling-group-name web --target-group-arns "
                        + targetGroup());
        leaveElbHealthChecks();
        provideRollcall(workstation.bin(), workstation.aws());
        provideSsh(instances);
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
        servers = nginxProcesses(instances);

        fleet.balancer().deregistrationDelay(Duration.ofSeconds(5));
        assertAFailedDeploymentStopsAtItsHost(instances);
        deploy(DEPLOYMENT, 0);
        assertThat(nginxProcesses(instances)).doesNotContainAnyElementsOf(servers);
        assertThat(fleet.balancer().registered()).hasSize(2);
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
        servers = nginxProcesses(instances.subList(0, 1));
        deploy(DEPLOYMENT, 75);
        assertThat(nginxProcesses(instances.subList(0, 1))).isEqualTo(servers);
        assertThat(statuses).containsOnly(200);
        guide.assertFollowedBefore(HOOK_OPTIONS);
    }

    @Test
    void withHooksAScaleInAndASpotInterruptionLoseNoRequest() throws Exception {
        List<Instance> instances = startServing();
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

    private void assertAFailedDeploymentStopsAtItsHost(List<Instance> instances) {
        deploy("touch /run/deployed; sudo systemctl restart nginx; false; touch /run/continued", 75);

        List<Instance> untouched = instances.stream()
                .filter(instance ->
                        instance.guest().run("test -e /run/deployed").exit() != 0)
                .toList();
        assertThat(untouched).hasSize(1);
        for (Instance instance : instances) {
            instance.guest().sh("test ! -e /run/continued");
            instance.guest().awaitActive(WebScene.UNIT);
        }
        assertThat(fleet.balancer().registered())
                .containsExactly(untouched.getFirst().id() + ":80");
    }

    private void deploy(String commands, int exit) {
        guide.with("COMMANDS", commands).run(workstation, "rollcall roll", exit);
    }

    /** Creates a group without Rollcall, whose instances are registered with AWS's default deregistration delay. */
    private List<Instance> startServing() throws Exception {
        open(
                "web-group.md",
                "web",
                guest -> guest.program(
                                INSTALL_NGINX,
                                "#!/bin/sh -e\napt-get update\napt-get install -y nginx\nsystemctl start nginx\n")
                        .program("/usr/local/bin/sudo", "#!/bin/sh\nexec \"$@\"\n"));
        release("elb-presence");
        List<Instance> instances = fleet.resize(2).instances();
        for (Instance instance : instances) {
            instance.guest().sh(INSTALL_NGINX);
            onWorkstation("aws elbv2 register-targets --target-group-arn " + targetGroup() + " --targets Id="
                    + instance.id());
        }
        fleet.balancer().deregistrationDelay(Duration.ofSeconds(300)).propagation(Duration.ofSeconds(3));
        guide.with("LOAD_BALANCER_URL", fleet.balancer().url().toString());
        return instances;
    }

    private String targetGroup() {
        return moto.elbv2
                .describeTargetGroups(r -> r.names("web"))
                .targetGroups()
                .get(0)
                .targetGroupArn();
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

    /** Replaces ssh with a script that runs the command in a guest. */
    private void provideSsh(List<Instance> instances) throws IOException {
        String cases = instances.stream()
                .map(instance -> "%s) exec '%s' bash -c \"$2\" ;;\n"
                        .formatted(
                                instance.guest().address(),
                                String.join("' '", instance.guest().enter().words())))
                .collect(Collectors.joining());
        Programs.write(workstation.bin().resolve("ssh"), "#!/bin/sh\ncase $1 in\n" + cases + "esac\nexit 255\n");
    }

    private void writeTheUserData() {
        guide.save(workstation, "#!/bin/sh", "setup.sh");
        guide.run(workstation, "create-launch-template-version");
    }

    /** Returns the report of the check on the first instance. */
    private String installAndCheck(List<Instance> instances) {
        for (Instance instance : instances) {
            guide.save(instance.guest(), "#!/bin/sh", "setup.sh");
            guide.run(instance.guest(), "$ sh setup.sh");
        }
        String report = guide.run(instances.get(0).guest(), "--check-unit");
        for (Instance instance : instances) {
            guide.run(instance.guest(), "--status");
            instance.guest().awaitActive(WebScene.UNIT);
        }
        return report;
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
