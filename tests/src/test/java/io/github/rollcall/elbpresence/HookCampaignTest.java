package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.FleetDeparture;
import io.github.rollcall.harness.aws.SimulatedPresence;
import io.github.rollcall.harness.aws.SimulatedPresence.Run;
import io.github.rollcall.harness.aws.StrictAws;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Seeded campaigns against the strict stand-in. {@code -Drollcall.seed=N} replays one seed. */
@Tag(Tier.SLOW)
@Execution(ExecutionMode.SAME_THREAD)
class HookCampaignTest {
    static LongStream seeds() {
        Long seed = Long.getLong("rollcall.seed");
        return seed != null ? LongStream.of(seed) : LongStream.rangeClosed(1, Tier.size(10, 200));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void hooksFollowTheirRulesUnderRandomFaults(long seed) {
        InProcess.logOf(() -> new HookCampaign(seed).run());
    }

    @Test
    void aSeedReplaysTheSameCalls() {
        List<List<String>> calls = new ArrayList<>();
        InProcess.logOf(() -> LongStream.of(7, 7, 8).forEach(seed -> calls.add(new HookCampaign(seed).run())));

        assertThat(calls.get(0)).isEqualTo(calls.get(1)).isNotEqualTo(calls.get(2));
    }

    @Test
    void aFleetWithoutHooksStopsWithinTheDefaultStopTimeout() {
        int size = Tier.size(60, 300);
        List<Run> fleet = new ArrayList<>();
        try (Simulation simulation = new Simulation(1)) {
            StrictAws aws = new StrictAws(simulation);
            Balancer api = aws.targetGroup("api");
            SimulatedPresence tool = new SimulatedPresence(simulation, aws, "--target-group api:8080");
            for (int i = 0; i < size; i++) {
                api.with("i-" + i);
                fleet.add(tool.daemon(aws.group("web").instance("i-" + i)));
                simulation.sleep(Duration.ofSeconds(1));
            }
            fleet.forEach(Run::stop);
            simulation.sleep(Duration.ofSeconds(95));

            assertThat(api.registered()).isEmpty();
            assertThat(fleet).extracting(Run::exitCode).containsOnly(0);
        }
    }

    @ParameterizedTest(name = "deregistration delay {0} s, shutdown {1} s after the hook")
    @CsvSource({"30, 10", "30, 3600", "300, 10", "300, 3600"})
    void aFleetLeavesAtOnceAndNoInstanceIsReleasedEarly(int delay, int untilShutdown) {
        int size = Tier.size(100, 1_000);
        FleetDeparture fleet = FleetDeparture.simulate(
                1, size, Duration.ofSeconds(delay), Duration.ofMinutes(5), Duration.ofSeconds(untilShutdown));
        System.out.printf("%d instances, delay %d s, shutdown after %d s: %s%n", size, delay, untilShutdown, fleet);

        assertThat(fleet.violations()).isEmpty();
        // These times are simulated. The margin is a fifth of the shortest possible time for 1,000 instances.
        assertThat(fleet.deregistered())
                .isLessThan(FleetDeparture.shortestPossible(size).plusSeconds(49));
        assertThat(fleet.longestExtraWait()).isLessThan(Duration.ofMinutes(3));
        assertThat(fleet.callsPerInstance()).isLessThan(30);
    }
}
