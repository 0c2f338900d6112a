package io.github.rollcall.script;

import static io.github.rollcall.script.SimulatedScripts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.command.change.SimulatedRoll;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the shortest calls on a group of one, with a service that registers itself, and on hosts that are in two groups. */
class SafeDefaultsTest {
    private static final Member FIRST = new Member("i-1", 8080);

    private SimulatedScripts world;
    private Balancer web;

    @BeforeEach
    void start() {
        world = new SimulatedScripts();
        web = quick(world.aws.withoutLimits().targetGroup("web").with("i-1", "i-2"));
    }

    @AfterEach
    void stop() {
        world.close();
    }

    private static Balancer quick(Balancer balancer) {
        return balancer.deregistrationDelay(Duration.ofSeconds(30)).healthyAfter(Duration.ofSeconds(5));
    }

    private Result roll(String group, Consumer<String> deploy) {
        return world.roll("tg/" + group, TIMEOUT, deploy);
    }

    private void sleep(int seconds) {
        world.simulation.host().await(Duration.ofSeconds(seconds));
    }

    private static void fail() {
        throw new RollcallException(3, "./deploy exited with 3");
    }

    @Test
    void theOnlyMemberStaysInService() {
        Balancer solo = quick(world.aws.targetGroup("solo").with("i-9"));
        List<String> ran = new ArrayList<>();

        assertThat(List.of(
                        world.run(rc -> rc.whileOut("i-9", TIMEOUT, () -> ran.add("block"))),
                        world.run(rc -> rc.takeOut("i-9")),
                        roll("solo", ran::add)))
                .allSatisfy(result -> {
                    assertThat(result.exit()).as(result.err()).isEqualTo(75);
                    assertThat(result.err()).contains("last healthy member");
                });
        assertThat(ran).isEmpty();
        assertThat(world.aws.calls("DeregisterTargets")).isEmpty();

        Result meant = world.run(rc -> rc.takeOut(rc.registrations("i-9"), TIMEOUT));
        assertThat(meant.exit()).as(meant.err()).isZero();
        assertThat(solo.registered()).isEmpty();
    }

    @Test
    void anOnlyMemberThatIsUnhealthyCanBeRepaired() {
        quick(world.aws.targetGroup("solo").with("i-9")).failHealthChecks("i-9");
        List<String> ran = new ArrayList<>();

        Result result = world.run(rc -> rc.whileOut("i-9", TIMEOUT, () -> ran.add("block")));

        assertThat(result.exit()).as(result.err()).isZero();
        assertThat(ran).containsExactly("block");
    }

    @Test
    void aFailedReleaseThatHasRegisteredItselfIsDeregisteredAgain() {
        Result result = roll("web", id -> {
            web.register(FIRST);
            sleep(20);
            fail();
        });

        assertThat(result.exit()).as(result.err()).isEqualTo(3);
        assertThat(result.err()).containsOnlyOnce("was registered again during the command");
        assertThat(web.state(FIRST).isRegistered()).isFalse();

        Result retry = roll("web", id -> {});
        assertThat(retry.exit()).as(retry.err()).isZero();
        assertThat(web.state(FIRST)).isEqualTo(State.HEALTHY);
    }

    @Test
    void aRegistrationThatAwsDoesNotShowYetIsUndoneToo() {
        world.run(rc -> rc.whileOut("i-1", TIMEOUT, () -> {
            world.aws.lag(Duration.ofSeconds(5));
            web.register(FIRST);
            fail();
        }));

        sleep(60);
        assertThat(web.state(FIRST)).isEqualTo(State.ABSENT);
    }

    @Test
    void aMemberThatCannotBeDeregisteredAgainIsNotSaidToBeOut() {
        Result result = world.run(rc -> rc.whileOut("i-1", TIMEOUT, () -> {
            web.register(FIRST);
            world.aws.deny("DeregisterTargets");
            fail();
        }));

        assertThat(result.exit()).as(result.err()).isEqualTo(3);
        assertThat(result.err()).contains("may be in service").doesNotContain("stays out");
    }

    @Test
    void theWarningAboutARegistrationComesDuringTheBlock() {
        Result result = world.run(rc -> rc.whileOut("i-1", TIMEOUT, () -> {
            web.register(FIRST);
            sleep(20);
            System.err.println("the block ends");
        }));

        assertThat(result.exit()).as(result.err()).isZero();
        assertThat(result.err())
                .containsOnlyOnce("was registered again")
                .containsSubsequence("was registered again", "the block ends");
    }

    @Test
    void aRollThatKeepsOthersDrainsTheSameServerInOtherLoadBalancers() {
        Balancer api = quick(world.aws.targetGroup("api").with("i-1", "i-2"));
        Balancer classic = quick(world.aws.classic("old").with("i-1", "i-2"));
        Member other = new Member("i-1", 9090);
        Balancer admin = quick(world.aws.targetGroup("admin").register(other));
        List<State> during = new ArrayList<>();

        Result result = new SimulatedRoll(world)
                .command(id -> during.addAll(List.of(api.state(id), classic.state(id))))
                .run("tg/web", "--keep-others");

        assertThat(result.exit()).as(result.err()).isZero();
        assertThat(during).hasSize(4).containsOnly(State.ABSENT);
        assertThat(List.of(api.state("i-1"), api.state("i-2"), classic.state("i-1"), admin.state(other)))
                .containsOnly(State.HEALTHY);
        assertThat(result.err()).doesNotContain("tg/admin");
    }

    @Test
    void theNextRollPutsTheServerBackInEveryLoadBalancer() {
        Balancer api = quick(world.aws.targetGroup("api").with("i-1", "i-2"));
        assertThat(roll("web", id -> fail()).exit()).isEqualTo(3);
        assertThat(api.state(FIRST)).isEqualTo(State.ABSENT);

        Result result = roll("web", id -> {});

        assertThat(result.exit()).as(result.err()).isZero();
        assertThat(List.of(api.state(FIRST), web.state(FIRST))).containsOnly(State.HEALTHY);
    }
}
