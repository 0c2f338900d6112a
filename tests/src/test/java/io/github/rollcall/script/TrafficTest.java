package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes members out and puts them back through the entry point, on an AWS that lags, throttles and refuses. */
@Tag(Tier.SLOW)
class TrafficTest {
    private static final String ID = "i-0123456789abcdef0";
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final StrictAws aws = StrictAws.inRealTime();
    private final Balancer web = aws.classic("web").with(ID);
    private final Balancer api = aws.targetGroup("api").with(ID);
    private final Rollcall rc = Rollcall.open(
            Map.of("AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST", "AWS_SECRET_ACCESS_KEY", "test"),
            "--region=" + StrictAws.REGION,
            "--endpoint-url=" + aws.url(),
            "--aws-timeout=60s");
    private final List<Balancer.State> seen = new ArrayList<>();

    TrafficTest() {
        List.of(web, api).forEach(one -> one.deregistrationDelay(SECOND).healthyAfter(SECOND));
    }

    @AfterEach
    void stop() {
        aws.close();
    }

    private List<Registration> both() {
        List<Registration> members = new ArrayList<>(rc.members("elb/web"));
        members.addAll(rc.members("tg/api"));
        return members;
    }

    private void look() {
        seen.addAll(List.of(web.state(ID), api.state(ID)));
    }

    @Test
    void theBlockRunsAfterTheDrainDespiteLagAndThrottling() {
        List<Registration> members = both();
        aws.lag(SECOND).fail("DeregisterTargets", "Throttling", 4);

        rc.whileOut(members, PATIENCE, this::look);

        assertThat(seen).containsExactly(Balancer.State.ABSENT, Balancer.State.ABSENT);
        assertThat(List.of(web.state(ID), api.state(ID))).containsOnly(Balancer.State.HEALTHY);
    }

    @Test
    void aDrainThatCannotBeReadRunsNothingAndIsUndone() {
        List<Registration> members = rc.members("elb/web");
        aws.deny("DescribeInstanceHealth");

        RollcallException failure =
                catchThrowableOfType(RollcallException.class, () -> rc.whileOut(members, PATIENCE, this::look));

        assertThat(failure.exit()).isEqualTo(77);
        assertThat(failure).hasMessageContainingAll("is not known to be drained", "is not known to be in service");
        assertThat(seen).isEmpty();
        assertThat(web.state(ID).isRegistered()).isTrue();
    }

    @Test
    void oneRefusalDoesNotKeepTheMemberInTheOthers() {
        List<Registration> members = both();
        aws.deny("DeregisterInstancesFromLoadBalancer");

        assertThatThrownBy(() -> rc.takeOut(members, PATIENCE))
                .hasMessageStartingWith("elb/web: " + ID + " was not deregistered");
        assertThat(api.state(ID)).isEqualTo(Balancer.State.ABSENT);
    }

    @Test
    void aMemberStaysOutIfTheBlockFails() {
        assertThatThrownBy(() -> rc.whileOut(rc.members("tg/api"), PATIENCE, () -> {
                    throw new IOException("no disk");
                }))
                .hasMessageContaining("no disk");

        assertThat(api.state(ID)).isEqualTo(Balancer.State.ABSENT);
    }

    @Test
    void aMemberThatDoesNotBecomeHealthyIsAFailure() {
        List<Registration> members = rc.members("tg/api");
        rc.takeOut(members, PATIENCE);
        api.failHealthChecks(ID);

        assertThatThrownBy(() -> rc.putBack(members, SECOND)).hasMessageContaining("is not in service in time");
        assertThat(rc.unhealthy("tg/api")).extracting(Registration::id).containsExactly(ID);
    }

    @Test
    void aScriptReportsTheMemberThatItLeavesOut(@TempDir Path folder) throws IOException {
        api.deregistrationDelay(Duration.ofHours(1)).deregister(new Member(ID, 8080));
        Path script = Files.writeString(
                folder.resolve("back.jsh"),
                """
                rc = Rollcall.open(Map.of("AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST", "AWS_SECRET_ACCESS_KEY", "test"), args);
                rc.putBack(rc.members("tg/api"), Duration.ofMinutes(5));
                """);

        InProcess.Run run = InProcess.script("Shell")
                .args(
                        script.toString(),
                        "--region=" + StrictAws.REGION,
                        "--endpoint-url=" + aws.url(),
                        "--aws-timeout=60s")
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).contains("tg/api: warning: stays out, because it was already draining member=" + ID);
    }

    @Test
    void aMemberThatWasDrainingIsNotPutBack() {
        api.deregistrationDelay(Duration.ofHours(1)).deregister(new Member(ID, 8080));
        List<Registration> members = rc.members("tg/api");
        assertThat(members).singleElement().asString().startsWith("tg/api " + ID + ":8080 draining");

        rc.putBack(members, PATIENCE);

        assertThat(aws.calls("RegisterTargets")).isEmpty();
    }
}
