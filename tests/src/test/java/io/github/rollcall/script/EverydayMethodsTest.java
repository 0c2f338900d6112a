package io.github.rollcall.script;

import static io.github.rollcall.script.SimulatedScripts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.ScalingGroup;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@code takeOut(instance)}, {@code awaitHealthy}, {@code balancers} and {@code instances}, mostly on a simulated clock. */
class EverydayMethodsTest {

    private SimulatedScripts world;
    private Balancer api;

    @BeforeEach
    void start() {
        world = new SimulatedScripts();
        api = world.aws.withoutLimits().targetGroup("api").with("i-1", "i-2");
        api.deregistrationDelay(Duration.ofSeconds(30)).healthyAfter(Duration.ofSeconds(20));
    }

    @AfterEach
    void stop() {
        world.close();
    }

    private String succeeds(Consumer<Rollcall> script) {
        return exits(0, script);
    }

    private String exits(int code, Consumer<Rollcall> script) {
        Result result = world.run(script);
        assertThat(result.exit()).as(result.err()).isEqualTo(code);
        return result.err();
    }

    private void takeOut(String instance) {
        succeeds(rc -> rc.takeOut(instance));
    }

    @Test
    void anInstanceLeavesEveryLoadBalancerAndALaterScriptPutsItBack() {
        Balancer web = world.aws.classic("web").with("i-1", "i-2");

        assertThat(succeeds(rc -> rc.takeOut("i-1")))
                .contains("rollcall put-back i-1")
                .doesNotContain("warning");
        assertThat(List.of(api.registered(), web.registered()))
                .allSatisfy(members -> assertThat(members).map(Member::id).containsExactly("i-2"));
        takeOut("i-1");
        succeeds(rc -> rc.putBack("i-1"));

        assertThat(List.of(api.state("i-1"), web.state("i-1"))).containsOnly(State.HEALTHY);
        takeOut("i-2");
    }

    @Test
    void thePartnerStaysInServiceInTheSameRunAndInALaterOne() {
        exits(75, rc -> {
            rc.takeOut("i-1");
            rc.takeOut("i-2");
        });
        assertThat(exits(75, rc -> rc.takeOut("i-2")))
                .contains("last healthy member", "i-1:8080 is cordoned by operator");
        exits(75, rc -> rc.whileOut("i-2", TIMEOUT, () -> {}));
        assertThat(api.state("i-2")).isEqualTo(State.HEALTHY);

        succeeds(rc -> rc.takeOut(rc.registrations("i-2"), TIMEOUT));
        assertThat(api.registered()).isEmpty();
    }

    @Test
    void takeOutRefusesWhatWhileOutRefuses() {
        api.failHealthChecks("i-2");
        world.aws.targetGroup("quic").protocol("QUIC").with("i-3", "i-4");

        exits(75, rc -> rc.takeOut("i-1"));
        exits(78, rc -> rc.takeOut("i-3"));
        world.aws.foreign("i-9");
        exits(78, rc -> rc.takeOut("i-9"));
        exits(64, rc -> rc.takeOut("web"));
        assertThat(world.aws.calls("DeregisterTargets")).isEmpty();
    }

    @Test
    void aDrainThatTimesOutIsUndone() {
        api.deregistrationDelay(Duration.ofMinutes(15));

        assertThat(exits(75, rc -> rc.takeOut("i-1")))
                .contains("the removal did not finish, and the members were put back");
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void aTakeOutThatWasKilledStillProtectsThePartnerAndCanBeRepeated() {
        AtomicBoolean isKilled = new AtomicBoolean();
        world.aws.afterEachCall(call -> {
            if (call.operation().equals("DeregisterTargets") && !isKilled.getAndSet(true)) {
                world.kill();
            }
        });
        exits(SimulatedScripts.KILLED, rc -> rc.takeOut("i-1"));

        takeOut("i-1");
        exits(75, rc -> rc.takeOut("i-2"));
        succeeds(rc -> rc.putBack("i-1"));
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void noLoopPutsBackAnInstanceThatWasTakenOut() {
        api.with("i-3");
        takeOut("i-1");
        List<String> patched = new ArrayList<>();

        succeeds(rc -> {
            assertThat(rc.leftOut("tg/api")).isEmpty();
            for (Registration member : rc.members("tg/api")) {
                rc.whileOut(member.id(), TIMEOUT, () -> patched.add(member.id()));
                rc.whileOut(List.of(member), TIMEOUT, () -> {});
                rc.takeOut(List.of(member), TIMEOUT);
                rc.putBack(List.of(member), TIMEOUT);
            }
        });
        assertThat(world.roll("tg/api", TIMEOUT, patched::add).err()).contains("skipped, because it is cordoned by");

        assertThat(patched).containsExactly("i-1", "i-2", "i-3", "i-2", "i-3");
        assertThat(api.registered()).map(Member::id).containsExactlyInAnyOrder("i-2", "i-3");
        succeeds(rc -> rc.putBack("i-1"));
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void awaitHealthyOutlastsThrottlingAndHealthChecks() {
        api.healthyAfter(Duration.ofMinutes(3)).register(new Member("i-3", 8080));
        world.aws.throttle(StrictAws.ANY, Duration.ofMinutes(2));

        succeeds(rc -> rc.awaitHealthy("tg/api", 3, TIMEOUT));

        assertThat(api.state("i-3")).isEqualTo(State.HEALTHY);
        assertThat(world.aws.calls(StrictAws.ANY)).hasSizeLessThan(40);
    }

    @Test
    void awaitHealthyAcceptsAnUnlimitedTimeout() {
        api.register(new Member("i-3", 8080));

        succeeds(rc -> rc.awaitHealthy("tg/api", 3, ChronoUnit.FOREVER.getDuration()));

        assertThat(api.state("i-3")).isEqualTo(State.HEALTHY);
    }

    @Test
    void awaitHealthyNamesTheOtherMembersAtTheTimeout() {
        api.with("i-3").failHealthChecks("i-3");
        takeOut("i-2");

        assertThat(exits(75, rc -> rc.awaitHealthy("tg/api", 2, TIMEOUT)))
                .contains("1 of 2 required members are healthy after 10m", "i-3:8080 is out of service (unhealthy")
                .contains("i-2:8080 is absent (cordoned by operator")
                .doesNotContain("i-1");
    }

    @Test
    void awaitHealthyDoesNotWaitAfterAPermanentError() {
        assertThat(exits(78, rc -> rc.awaitHealthy("tg/missing", 1, TIMEOUT))).contains("tg/missing");
        exits(64, rc -> rc.awaitHealthy("tg/api", -1, TIMEOUT));
        succeeds(rc -> rc.awaitHealthy("tg/api", 2, Duration.ZERO));
        assertThat(world.aws.elapsed()).isLessThan(Duration.ofMinutes(1));
    }

    @Test
    void awaitHealthyDoesNotSucceedWithoutAResponse() {
        world.aws.fail(StrictAws.ANY, "ServiceUnavailable", Duration.ofHours(1));

        assertThat(exits(75, rc -> rc.awaitHealthy("tg/api", 1, TIMEOUT))).contains("the health is unknown");
    }

    @Test
    void balancersReadsAllPages() {
        IntStream.range(100, 501).forEach(number -> {
            world.aws.classic("c" + number);
            world.aws.ipTargetGroup("g" + number);
        });

        succeeds(rc -> assertThat(rc.balancers())
                .hasSize(803)
                .isSorted()
                .startsWith("elb/c100")
                .contains("elb/c500", "tg/api")
                .endsWith("tg/g500"));
    }

    @Test
    void instancesAreTheMembersInServiceOfAnyFleet() {
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits();
                Rollcall rc = Rollcall.open(
                        Map.of(
                                "AWS_ACCESS_KEY_ID",
                                "AKIAROLLCALLTEST",
                                "AWS_SECRET_ACCESS_KEY",
                                "test",
                                "AWS_ENDPOINT_URL",
                                aws.url().toString(),
                                "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                                "http://127.0.0.1:9"),
                        "--region=" + StrictAws.REGION,
                        "--instance-id=i-2",
                        "--aws-timeout=60s")) {
            aws.classic("web").with("i-2", "i-1", "i-3").failHealthChecks("i-3");
            aws.targetGroup("api")
                    .healthyAfter(Duration.ZERO)
                    .with("i-2", "i-1")
                    .register(new Member("i-1", 9090));
            ScalingGroup group = aws.group("blue");
            group.instance("i-2").launch();
            group.instance("i-1").launch();
            group.instance("i-3").launch().standby();

            assertThat(List.of("elb/web", "tg/api", "alb/api", "asg/blue", "asg/self"))
                    .allSatisfy(fleet -> assertThat(rc.instances(fleet)).containsExactly("i-1", "i-2"));
            assertThat(List.of("elb/none", "tg/none", "asg/none"))
                    .allSatisfy(fleet -> assertThatThrownBy(() -> rc.instances(fleet))
                            .isInstanceOfSatisfying(
                                    RollcallException.class,
                                    e -> assertThat(e.exit()).isEqualTo(78)));
        }
    }
}
