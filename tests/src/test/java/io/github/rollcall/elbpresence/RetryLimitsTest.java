package io.github.rollcall.elbpresence;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.SimulatedPresence;
import io.github.rollcall.harness.aws.SimulatedPresence.Run;
import io.github.rollcall.harness.aws.StrictAws;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on a simulated clock how long elb-presence repeats a failed request at its start and at its stop. */
class RetryLimitsTest {
    private static final String ID = "i-1";
    private static final String DEREGISTER = "DeregisterInstancesFromLoadBalancer";

    private final Simulation simulation = new Simulation(61);
    private final StrictAws aws = new StrictAws(simulation);
    private final Balancer web = aws.classic("web").deregistrationDelay(Duration.ZERO);
    private final Balancer api = aws.targetGroup("api").deregistrationDelay(Duration.ZERO);
    private final ScalingInstance instance = aws.group("web").instance(ID);

    @AfterEach
    void close() {
        simulation.close();
    }

    private Run start(String options) {
        return new SimulatedPresence(simulation, aws, options).daemon(instance);
    }

    private Run inService(String options) {
        Run run = start("--elb web --target-group api" + options);
        simulation.sleep(ofMinutes(5));
        assertThat(web.registered()).hasSize(1);
        assertThat(api.registered()).hasSize(1);
        return run;
    }

    private int exitCodeWithin(Duration limit, Run run) {
        assertThat(simulation.runUntil(() -> run.exitCode() != null, limit)).isTrue();
        return run.exitCode();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Throttling", "DependencyThrottle", "ServiceUnavailable", "lost response"})
    void aDeregistrationThatFailsIsRepeated(String fault) {
        InProcess.logOf(() -> {
            Run run = inService("");
            // The SDK makes three attempts by itself.
            var _ = fault.equals("lost response") ? aws.loseResponse(DEREGISTER, 4) : aws.fail(DEREGISTER, fault, 4);

            run.stop();

            assertThat(exitCodeWithin(ofMinutes(1), run)).isZero();
        });

        assertThat(web.registered()).isEmpty();
        assertThat(api.registered()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"Throttling,throttled", "AccessDenied,refused", "ServiceUnavailable,AWS returned a server error"})
    void aFailingDeregistrationExitsWith75AndDelaysNoOther(String error, String reason) {
        String log = InProcess.logOf(() -> {
            Run run = inService(" --stop-timeout 30s");
            aws.fail(DEREGISTER, error, ofHours(1));

            run.stop();

            simulation.sleep(ofSeconds(1));
            assertThat(api.registered()).isEmpty();
            assertThat(exitCodeWithin(ofSeconds(35), run)).isEqualTo(75);
        });

        assertThat(log)
                .contains("elb/web: error: deregistration failed; the instance may still be registered: " + reason);
        assertThat(aws.calls(DEREGISTER)).hasSizeGreaterThan(3);
    }

    @Test
    void aMissingLoadBalancerBesideAWorkingOneIsRetriedWithoutALimit() {
        String log = InProcess.logOf(() -> {
            Run run = inService(" --elb late");

            Balancer late = aws.classic("late").deregistrationDelay(Duration.ZERO);

            simulation.sleep(ofMinutes(2));
            assertThat(late.registered()).hasSize(1);
            run.stop();
            assertThat(exitCodeWithin(ofMinutes(1), run)).isZero();
            assertThat(late.registered()).isEmpty();
        });

        assertThat(log)
                .contains("elb/late: error: not found", "ready present=\"elb/web, tg/api\" still-trying=elb/late");
    }

    @Test
    void theOnlyLoadBalancerMayBeCreatedAfterTheStart() {
        String log = InProcess.logOf(() -> {
            Run run = start("--elb late");
            simulation.sleep(ofSeconds(30));
            assertThat(run.exitCode()).isNull();

            Balancer late = aws.classic("late");

            simulation.sleep(ofMinutes(5));
            assertThat(late.registered()).hasSize(1);
        });

        assertThat(log).containsSubsequence("not found", "ready");
    }

    @Test
    void aRefusalEndsTheDaemonWith77AfterTheStartupPatience() {
        aws.deny(StrictAws.ANY);

        String log = InProcess.logOf(() -> {
            Run run = start("--elb web --startup-patience 1m");
            simulation.sleep(ofSeconds(55));
            assertThat(run.exitCode()).isNull();

            assertThat(exitCodeWithin(ofMinutes(1), run)).isEqualTo(77);
        });

        assertThat(log.lines().filter(line -> line.contains("error: refused by AWS")))
                .hasSize(2);
        assertThat(log).contains("stopping reason=\"cannot register with any target\"");
    }
}
