package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Outage;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.script.SimulatedScripts.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@code rollcall roll} on a group whose first instance leaves service after its turn. The clock is simulated. */
class RollOfTwoTest {
    private static final Member FIRST = new Member("i-1", 8080);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    enum Loss {
        DEREGISTERED,
        /** AWS reports a stopped instance with this state. */
        UNUSED,
        UNHEALTHY
    }

    private final List<String> deployed = new ArrayList<>();
    private final List<Runnable> actors = new ArrayList<>();
    private SimulatedScripts world;
    private Balancer api;

    @BeforeEach
    void start() {
        world = new SimulatedScripts();
        api = world.aws.withoutLimits().targetGroup("api").with("i-1", "i-2");
        api.deregistrationDelay(Duration.ZERO).healthyAfter(Duration.ofSeconds(5));
        world.aws.afterEachCall(call -> actors.forEach(Runnable::run));
    }

    @AfterEach
    void stop() {
        world.close();
    }

    private void once(BooleanSupplier isDue, Runnable change) {
        AtomicBoolean isDone = new AtomicBoolean();
        actors.add(() -> {
            if (isDue.getAsBoolean() && !isDone.getAndSet(true)) {
                change.run();
            }
        });
    }

    private void loseTheFirstAfterItsTurn(Loss loss) {
        once(() -> !deployed.isEmpty() && api.state(FIRST) == Balancer.State.HEALTHY, () -> {
            switch (loss) {
                case DEREGISTERED -> api.deregister(FIRST);
                case UNUSED -> api.inDisabledZone("i-1");
                case UNHEALTHY -> api.failHealthChecks("i-1");
            }
        });
    }

    private Result loop() {
        Rollcall.Block patch = () -> world.simulation.sleep(Duration.ofSeconds(10));
        return world.run(rc -> rc.members("tg/api").forEach(member -> rc.whileOut(List.of(member), TIMEOUT, patch)));
    }

    private Result roll() {
        return world.roll("tg/api", TIMEOUT, deployed::add);
    }

    @ParameterizedTest
    @EnumSource
    void theLastInstanceInServiceIsNotDrained(Loss loss) {
        loseTheFirstAfterItsTurn(loss);

        Result run = roll();

        assertThat(run.exit()).as("%s", run).isEqualTo(75);
        assertThat(run.err())
                .contains(loss == Loss.UNHEALTHY ? "i-1 has failed for 60s" : "i-2:8080 is the last healthy member");
        assertThat(world.aws.calls("DeregisterTargets")).hasSize(1);
        assertThat(world.aws.elapsed()).isBetween(Duration.ofMinutes(1), TIMEOUT.plusMinutes(1));
    }

    /** The outage begins at a seeded moment. The operator runs a loop twice during the outage, and the roll afterwards. */
    @ParameterizedTest
    @EnumSource
    @Tag(Tier.SAMPLED)
    void anOutageNeverEmptiesTheGroupAndTheNextRollRestoresIt(Outage outage) {
        for (int seed = 0; seed < Tier.size(1, 8, 100); seed++) {
            world.close();
            world = new SimulatedScripts(seed * 7919L);
            api = world.aws.targetGroup("api").with("i-1", "i-2").deregistrationDelay(Duration.ofSeconds(20));
            Duration begin = Duration.ofMillis(world.simulation.random().nextInt(80_000));
            world.simulation.after(begin, () -> outage.begin(world.aws, Duration.ofMinutes(30)));
            List<List<Balancer.State>> states = new ArrayList<>();
            world.aws.afterEachCall(call -> states.add(List.of(api.state("i-1"), api.state("i-2"))));

            Result first = loop();
            if (outage == Outage.STALE) {
                // The next test shows why this pause is needed.
                world.simulation.sleep(Duration.ofMinutes(1));
            }
            Result second = loop();
            world.aws.heal();
            world.simulation.sleep(Duration.ofMinutes(1));
            Result last = roll();

            assertThat(last.exit())
                    .as("seed %d: %s%n%s%n%s", seed, first, second, last)
                    .isZero();
            assertThat(states).as("seed %d", seed).allMatch(both -> both.contains(Balancer.State.HEALTHY));
            assertThat(states.get(states.size() - 1)).as("seed %d", seed).containsOnly(Balancer.State.HEALTHY);
        }
    }

    /** This is a limit that the manual states, because such reads are older than the 10 seconds that Rollcall assumes. */
    @Test
    void withFrozenReadsAnImmediateSecondRollDrainsTheLastHealthyInstance() {
        api.deregistrationDelay(Duration.ofSeconds(20)).healthyAfter(Duration.ofSeconds(50));
        once(
                () -> !world.aws.calls("RegisterTargets").isEmpty() && api.state(FIRST) == Balancer.State.HEALTHY,
                () -> world.aws.staleReads(Duration.ofHours(1)));

        // AWS never shows the drain of i-2, so the script times out and registers i-2 again.
        Result first = loop();
        assertThat(first.err()).contains("in service member=i-2");
        assertThat(first.exit()).as("%s", first).isEqualTo(75);

        List<Balancer.State> partnerAtTheDrain = new ArrayList<>();
        once(() -> !api.state(FIRST).isRegistered(), () -> partnerAtTheDrain.add(api.state("i-2")));
        loop();

        assertThat(partnerAtTheDrain).containsExactly(Balancer.State.INITIAL);
    }

    @Test
    void aRegistrationThatAwsNeverShowsDoesNotMakeTheOtherInstanceAGroupOfOne() {
        Result first = world.roll("tg/api", TIMEOUT, id -> {
            world.simulation.sleep(Duration.ofSeconds(1));
            world.aws.stallRegistrations(Duration.ofHours(1)).staleReads(Duration.ofHours(1));
        });

        assertThat(roll().exit()).isEqualTo(75);

        assertThat(api.state("i-2")).isEqualTo(Balancer.State.HEALTHY);
        assertThat(first.err()).doesNotContain("another client");
    }

    @Test
    void theRollContinuesWhenAReplacementIsInService() {
        loseTheFirstAfterItsTurn(Loss.DEREGISTERED);
        once(() -> world.aws.elapsed().toSeconds() > 60, () -> api.register(new Member("i-3", 8080)));
        List<Balancer.State> atTheDrain = new ArrayList<>();
        once(() -> !api.state("i-2").isRegistered(), () -> atTheDrain.add(api.state("i-3")));

        Result run = roll();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(deployed).containsExactly("i-1", "i-2", "i-3");
        assertThat(atTheDrain).containsExactly(Balancer.State.HEALTHY);
    }

    @Test
    void aGroupOfOneInstanceWithTwoPortsIsNotEmptied() {
        api.deregister(FIRST).register(new Member("i-2", 9090));
        world.simulation.sleep(TIMEOUT);

        Result run = roll();

        assertThat(run.exit()).as("%s", run).isEqualTo(75);
        assertThat(world.aws.calls("DeregisterTargets")).isEmpty();
    }

    @Test
    void aZonalShiftRefusesTheRollIfOnlyOneInstanceGetsTraffic() {
        api.override("i-1", "zonal_shift_active");

        assertThat(roll().exit()).isEqualTo(75);
        assertThat(deployed).isEmpty();
        assertThat(api.registered()).hasSize(2);
    }

    @Test
    void aQuicGroupIsNotRolled() {
        api.protocol("TCP_QUIC");

        assertThat(roll().exit()).isEqualTo(78);
        assertThat(world.aws.calls("DeregisterTargets")).isEmpty();
    }
}
