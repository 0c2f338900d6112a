package io.github.rollcall.elbpresence;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static io.github.rollcall.harness.AwsProxy.instanceHealth;
import static io.github.rollcall.harness.AwsProxy.targetHealth;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** How elb-presence takes the instance out where the order of things is unlucky. */
class ElbPresenceLeavingTest extends ElbPresenceScene {
    private static final String HEALTH = "DescribeInstanceHealth";
    private static final String DEREGISTER = "DeregisterInstancesFromLoadBalancer";
    private static final String GONE = "Instance is not currently registered with the LoadBalancer.";
    private static final String LEAVING = "Instance deregistration currently in progress.";

    @Test
    void whatIsNotVisibleYetIsDeregisteredAnyway() {
        String web = moto.classic();
        aws.answer(HEALTH, ALWAYS, instanceHealth(id, "OutOfService", "Instance", GONE));
        Run run = started("--elb", web, "--aws-retries", "0").says("registered");
        aws.throttle(DEREGISTER, 1);

        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();

        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void loadBalancerDeletedDuringTheDrainIsDrained() {
        String web = moto.classic();
        Run run = started("--elb", web, "--drain-timeout", "1h").says("ready");
        aws.answer(HEALTH, 2, instanceHealth(id, "InService", "N/A", LEAVING));
        aws.error(HEALTH, ALWAYS, 400, "LoadBalancerNotFound", "There is no ACTIVE Load Balancer");

        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();

        assertThat(run.err()).contains("drained");
    }

    @Test
    void lingersWhenTheAnswerToItsDeregistrationWasLost() {
        String web = moto.classic();
        Run run = started("--elb", web, "--aws-retries", "0", "--aws-timeout", "1s", "--linger", "1s")
                .says("ready");
        aws.delay(DEREGISTER, 1, Duration.ofSeconds(3));

        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();

        assertThat(run.err()).containsSubsequence("deregistered", "lingering for=1s");
    }

    @Test
    void deregisterOnlyLingersToo() {
        String web = moto.classic();
        elbPresence("--register-only", "--elb", web).run();

        Run run =
                elbPresence("--deregister-only", "--linger", "1s", "--elb", web).run();

        assertThat(run.exit()).isZero();
        assertThat(run.err()).containsSubsequence("deregistered", "lingering for=1s");
    }

    @Test
    void groupThatIsMadeAgainIsRegisteredWithAgain() {
        String api = Moto.name("again");
        moto.targetGroup(api, TargetTypeEnum.INSTANCE);
        started("--target-group", api, "--reassert", "500ms").says("ready");
        String old = moto.arn(api);

        moto.elbv2.deleteTargetGroup(r -> r.targetGroupArn(old));
        moto.targetGroup(api, TargetTypeEnum.INSTANCE);

        await().until(() -> moto.targets(api).contains(id + ":8080"));
    }

    @Test
    void groupThatIsMadeAgainOfAnotherTypeGetsTheAddress() {
        String api = Moto.name("again");
        moto.targetGroup(api, TargetTypeEnum.INSTANCE);
        started("--target-group", api, "--reassert", "500ms").says("ready");
        String old = moto.arn(api);

        moto.elbv2.deleteTargetGroup(r -> r.targetGroupArn(old));
        moto.targetGroup(api, TargetTypeEnum.IP);

        await().until(() -> moto.targets(api).contains(privateIp + ":8080"));
    }

    /** The script of a command. @param code what it ends with, after {@link #tellCommandToEnd} */
    private String endsWhenTold(int code) {
        return "while [ ! -e " + folder.resolve("go") + " ]; do sleep 0.05; done; exit " + code;
    }

    private void tellCommandToEnd() {
        assertThat(folder.resolve("go").toFile().mkdir()).isTrue();
    }

    @Test
    void commandThatCrashesWhileAwsIsAwayIsNotKeptFromItsRestart() {
        String web = moto.classic();
        Run run = started("--elb", web, "--drain-timeout", "1h", "--", "sh", "-c", endsWhenTold(3))
                .says("ready");
        aws.error(DEREGISTER, ALWAYS, 503, "ServiceUnavailable", "Try again later");
        long crashedAt = System.nanoTime();

        tellCommandToEnd();

        assertThat(run.exit()).as("%s", run).isEqualTo(3);
        assertThat(Duration.ofNanos(System.nanoTime() - crashedAt)).isLessThan(Duration.ofSeconds(10));
        assertThat(run.err()).contains("the instance may still be registered");
    }

    @Test
    void commandThatEndsDuringTheDrainEndsIt() {
        String web = moto.classic();
        Run run = started("--elb", web, "--drain-timeout", "1h", "--", "sh", "-c", endsWhenTold(3))
                .says("ready");
        aws.answer(HEALTH, ALWAYS, instanceHealth(id, "InService", "N/A", LEAVING));
        run.signal("TERM").says("deregistered");

        tellCommandToEnd();

        assertThat(run.exit()).as("%s", run).isEqualTo(3);
    }

    @Test
    void commandThatEndsDuringTheDrainMakesNoTargetLate() {
        String web = moto.classic();
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        String script = endsWhenTold(0);
        String[] times = {"--stop-timeout", "1s", "--drain-timeout", "1h"};
        Run run = closedAfterwards(elbPresence("--elb", web, "--target-group", api)
                        .args(times)
                        .args("--", "sh", "-c", script)
                        .start())
                .says("ready");
        aws.answer(HEALTH, ALWAYS, instanceHealth(id, "InService", "N/A", LEAVING));
        // The command ends while this call is under way.
        aws.trickle("DescribeTargetHealth", ALWAYS, targetHealth(id, 8080, "draining", "", ""), Duration.ofSeconds(3));
        run.signal("TERM").says("elb/" + web + ": deregistered").says("tg/" + api + ": deregistered");

        tellCommandToEnd();

        assertThat(run.exit()).as("%s", run).isZero();
    }
}
