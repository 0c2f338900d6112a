package io.github.rollcall.containers.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.aws.StrictAws;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Follows each conditional remedy of a deployment, from its message or from the manual, for each of its causes. No test may lose a request. */
class DeploymentRemediesTest {
    private final SimulatedHost host = new SimulatedHost(1, 2);

    @AfterEach
    void nothingIsLost() {
        try (host) {
            assertThat(host.losses).isEmpty();
            assertThat(host.secondsWithoutService).isZero();
        }
    }

    private void assertRefused(String options, String message) {
        List<String> before = host.names();
        assertThat(host.deploy(options)).as("%s", host.log).isEqualTo(78);
        assertThat(host.log)
                .contains(message, Objection.SEE_MANUAL)
                .doesNotContain("starting", "--unverified", "--leave", "--no-target");
        assertThat(host.names()).isEqualTo(before);
    }

    private void assertDeploys(String options, int replicas) {
        assertThat(host.deploy(options)).as("%s", host.log).isZero();
        assertThat(host.containers).hasSize(replicas).allMatch(one -> one.release == host.releases && one.serves());
    }

    private void assertRolledBack(String options) {
        assertThat(host.deploy(options)).as("%s", host.log).isEqualTo(75);
        assertThat(host.containers).hasSize(2).allMatch(one -> one.release == 0 && one.serves());
    }

    private void rejectNewReplicas(String group) {
        host.afterStart = one -> host.aws.ipTargetGroup(group).failHealthChecks(one.member.id());
    }

    @Test
    void aMistypedTargetIsCorrectedAndStillVerified() {
        host.label = List.of("api", "admim");
        assertRefused("", "admim: the load balancer or hosted zone does not exist");

        host.label = List.of("api", "admin");
        rejectNewReplicas("admin");

        assertRolledBack("");
    }

    @Test
    void aTargetInAnotherAccountIsSkippedAndTheOtherTargetIsStillVerified() {
        host.label = List.of("api", "foreign");
        assertRefused("", "foreign: the load balancer or hosted zone does not exist");

        rejectNewReplicas("api");
        assertRolledBack("unverified=foreign");
        host.afterStart = one -> {};
        assertDeploys("unverified=foreign", 2);
    }

    @Test
    void aTargetIsStillVerifiedAfterAnOutageOfAws() {
        host.aws.throttle(StrictAws.ANY, Duration.ofHours(1));
        assertRefused("", "try again when AWS responds");

        host.aws.heal();
        rejectNewReplicas("api");

        assertRolledBack("");
    }

    @Test
    void aTargetThatWasDroppedByMistakeKeepsItsMembers() {
        host.label = List.of("admin");
        assertRefused("", "correct its label");

        host.label = List.of("api", "admin");
        host.atEachStep =
                step -> assertThat(host.aws.ipTargetGroup("api").registered()).hasSizeGreaterThanOrEqualTo(2);

        assertDeploys("", 2);
    }

    @Test
    void aTargetThatIsNoLongerNeededIsLeft() {
        host.label = List.of("admin");
        assertRefused("", "no longer names alb/us-east-1/api");

        assertDeploys("leave=api", 2);

        assertThat(host.aws.ipTargetGroup("api").registered()).isEmpty();
    }

    @Test
    void aLostLabelIsCorrectedInsteadOfAllowed() {
        host.label = List.of();
        assertRefused("", "the release names no target; correct its label");

        host.label = List.of("api");

        assertDeploys("", 2);
    }

    @Test
    void aScaledServiceKeepsItsReplicas() {
        host.create(6);
        host.start(6);
        host.settle();
        assertThat(host.check("").table()).contains("if you have scaled the service, give that number with --replicas");

        assertDeploys("replicas=6", 6);
    }

    @Test
    void theSurplusOfAnInterruptedDeploymentNeedsNoAction() {
        host.time.after(Duration.ofSeconds(20), () -> host.shutdown.request("SIGINT"));
        assertThat(host.deploy("")).isEqualTo(75);
        assertThat(host.check("").table()).contains("has 4 replicas");

        assertDeploys("", 2);
    }

    @Test
    void aLongerTimeoutDeploysASlowReleaseButNotOneThatNeverStarts() {
        host.startTime = Duration.ofMinutes(7);
        assertRolledBack("");
        assertThat(host.log).contains("if the service needs more time to start, raise --timeout");

        host.startTime = Duration.ofDays(1);
        assertRolledBack("minutes=10");

        host.startTime = Duration.ofMinutes(7);
        assertDeploys("minutes=10", 2);
    }
}
