package io.github.rollcall.elbpresence;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.SimulatedPresence;
import io.github.rollcall.harness.aws.SimulatedPresence.Run;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the whole of elb-presence on a simulated clock, against an AWS that throttles, lags and refuses. */
class StrictAwsFaultsTest {
    private static final String ID = "i-1";
    private static final String HOOKED = "--target-group api --termination-hook drain";
    private static final String DEREGISTER = "DeregisterTargets";
    private static final String HEALTH = "DescribeTargetHealth";
    private static final String COMPLETE = "CompleteLifecycleAction";

    private final Simulation simulation = new Simulation(40);
    private final StrictAws aws = new StrictAws(simulation).lag(ofSeconds(4));
    private final Balancer api = aws.targetGroup("api").deregistrationDelay(ofMinutes(1));
    private final List<Balancer> used = new ArrayList<>(List.of(api));
    private final ScalingInstance instance =
            aws.group("web").terminationHook("drain", ofMinutes(2)).instance(ID);
    private final List<State> statesAtCompletion = new ArrayList<>();
    private Run run;

    StrictAwsFaultsTest() {
        aws.afterEachCall(call -> {
            if (call.isAccepted() && call.operation().equals(COMPLETE)) {
                used.forEach(balancer -> statesAtCompletion.add(balancer.state(ID)));
            }
        });
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    private void inService(String options) {
        run = new SimulatedPresence(simulation, aws, options).daemon(instance);
        assertThat(simulation.runUntil(
                        () -> used.stream().allMatch(balancer -> balancer.state(ID) == State.HEALTHY), ofHours(1)))
                .isTrue();
        simulation.sleep(ofMinutes(5));
    }

    private void deregisterOnly(String options) {
        used.forEach(balancer -> balancer.with(ID));
        run = new SimulatedPresence(simulation, aws, options).start(instance, ElbPresenceService::deregisterOnly);
    }

    private int exitCode() {
        assertThat(simulation.runUntil(() -> run.exitCode() != null, ofHours(3)))
                .isTrue();
        return run.exitCode();
    }

    private void assertReleasedAfterTheDrainWithin(Duration limit) {
        assertThat(simulation.runUntil(instance::isTerminated, limit)).isTrue();
        assertThat(instance.timeouts()).isEmpty();
        assertThat(statesAtCompletion).containsOnly(State.ABSENT);
    }

    private double callsPerMinute(String operation) {
        simulation.sleep(ofMinutes(3));
        int before = aws.calls(operation).size();
        simulation.sleep(ofMinutes(20));
        return (aws.calls(operation).size() - before) / 20.0;
    }

    @ParameterizedTest
    @CsvSource({"daemon,Throttling", "stop,Throttling", "once,Throttling", "daemon,AccessDenied", "once,InternalFailure"
    })
    void aFailingDeregistrationHoldsTheHookBeyondTheStopTimeout(String mode, String error) {
        InProcess.logOf(() -> {
            if (!mode.equals("once")) {
                inService(HOOKED);
            }
            aws.fail(DEREGISTER, error, ofMinutes(10));
            instance.terminate();
            if (mode.equals("once")) {
                deregisterOnly(HOOKED);
            } else if (mode.equals("stop")) {
                simulation.after(ofSeconds(5), run::stop);
            }
            assertReleasedAfterTheDrainWithin(ofMinutes(12));
            if (!mode.equals("daemon")) {
                assertThat(exitCode()).isZero();
            }
        });
    }

    @Test
    void aRefusedDeregistrationEndsACommandWithoutCompletingTheHook() {
        String log = InProcess.logOf(() -> {
            aws.deny(DEREGISTER);
            instance.terminate();
            deregisterOnly(HOOKED);
            assertThat(exitCode()).isEqualTo(77);
        });

        assertThat(instance.completions()).isEmpty();
        assertThat(log).contains("may still be registered", "the lifecycle hook was not completed");
    }

    @Test
    void threeHundredTargetGroupsAreLeftBeforeTheHookIsCompleted() {
        List<String> names = IntStream.range(1, 300).mapToObj(i -> "api-" + i).toList();
        names.forEach(name -> used.add(aws.targetGroup(name).deregistrationDelay(ofMinutes(1))));
        InProcess.logOf(() -> {
            instance.terminate();
            deregisterOnly(HOOKED + " --target-group " + String.join(",", names));
            assertReleasedAfterTheDrainWithin(ofMinutes(6));
            assertThat(exitCode()).isZero();
        });
    }

    @Test
    void aStopAfterANoticeRepeatsNoFinishedStep() {
        InProcess.logOf(() -> {
            inService("--target-group api --leave-on scale-in --drain-timeout 2m --linger 1h");
            instance.standby();
            simulation.sleep(ofHours(2));
            int calls = aws.calls(StrictAws.ANY).size();

            run.stop();

            assertThat(simulation.runUntil(() -> run.exitCode() != null, ofSeconds(1)))
                    .isTrue();
            assertThat(run.exitCode()).isZero();
            assertThat(aws.calls(StrictAws.ANY)).hasSize(calls);
        });
    }

    @Test
    void aStopSucceedsIfADrainThatTimedOutUnderANoticeHasEndedSince() {
        InProcess.logOf(() -> {
            inService("--target-group api --leave-on scale-in --drain-timeout 20s");
            instance.standby();
            simulation.sleep(ofMinutes(2));

            run.stop();

            assertThat(exitCode()).isZero();
        });
    }

    @Test
    void underANoticeADeregistrationOutlastsTheStopTimeout() {
        String log = InProcess.logOf(() -> {
            inService("--target-group api --leave-on scale-in");
            aws.throttle(DEREGISTER, ofMinutes(10));
            instance.standby();
            simulation.sleep(ofMinutes(11));
        });

        assertThat(api.registered()).isEmpty();
        assertThat(log).containsOnlyOnce("may still be registered");
    }

    @Test
    void aShortDrainTimeoutSufficesForAnInstanceThatHasAlreadyLeft() {
        InProcess.logOf(() -> {
            instance.terminate();
            run = new SimulatedPresence(simulation, aws, HOOKED + " --drain-timeout 3s")
                    .start(instance, ElbPresenceService::deregisterOnly);

            assertThat(exitCode()).isZero();
        });

        assertThat(statesAtCompletion).containsExactly(State.ABSENT);
    }

    @Test
    void aScaleInDuringAStopWaitsForTheDrain() {
        InProcess.logOf(() -> {
            inService(HOOKED);
            aws.throttle(DEREGISTER, ofSeconds(20));
            run.stop();
            simulation.after(ofSeconds(5), instance::terminate);
            assertReleasedAfterTheDrainWithin(ofMinutes(3));
        });
    }

    @ParameterizedTest
    @CsvSource({"drain,5", "throttled drain,1.5", "unavailable drain,5", "throttled deregistration,2.5"})
    void aLongDepartureCostsAFewCallsPerMinute(String wait, double most) {
        InProcess.logOf(() -> {
            api.deregistrationDelay(ofHours(1));
            aws.deny("DescribeTargetGroupAttributes");
            inService("--target-group api --drain-timeout 1h --stop-timeout 1h");
            switch (wait) {
                case "throttled drain" -> aws.throttle(HEALTH, ofHours(1));
                case "unavailable drain" -> aws.fail(HEALTH, "ServiceUnavailable", ofHours(1));
                case "throttled deregistration" -> aws.throttle(DEREGISTER, ofHours(1));
                default -> {}
            }
            run.stop();
            assertThat(callsPerMinute(StrictAws.ANY)).isBetween(0.5, most);
        });
    }

    @ParameterizedTest
    @CsvSource({"unhealthy,4.5", "throttled,1.5", "missing,4.5"})
    void aLongRegistrationCostsAFewCallsPerMinute(String wait, double most) {
        InProcess.logOf(() -> {
            switch (wait) {
                case "unhealthy" -> api.failHealthChecks(ID);
                case "throttled" -> aws.throttle(StrictAws.ANY, ofHours(1));
                default -> aws.delete(api);
            }
            new SimulatedPresence(simulation, aws, "--target-group api --startup-patience 1h").daemon(instance);
            assertThat(callsPerMinute(StrictAws.ANY)).isBetween(0.5, most);
        });
    }

    @Test
    void aCommandWaitsSparinglyWhileTheGroupSaysTerminating() {
        InProcess.logOf(() -> {
            instance.terminateAfter(ofMinutes(30));
            deregisterOnly(HOOKED);
            assertThat(callsPerMinute(StrictAws.ANY)).isBetween(1.0, 5.5);
            assertReleasedAfterTheDrainWithin(ofMinutes(8));
            assertThat(exitCode()).isZero();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommandOnAnotherHostCompletesAHookThatIsNotVisibleYet(boolean isRootVolume) {
        InProcess.logOf(() -> {
            var _ = isRootVolume ? instance.replaceRootVolume() : instance.terminate();
            deregisterOnly(HOOKED + " --remote");
            assertThat(exitCode()).isZero();
        });

        assertThat(statesAtCompletion).containsExactly(State.ABSENT);
    }

    @Test
    void aCommandOnAnotherHostFailsIfTheStateCannotBeRead() {
        String log = InProcess.logOf(() -> {
            aws.deny("DescribeAutoScalingInstances");
            instance.terminate();
            deregisterOnly(HOOKED + " --remote");
            assertThat(exitCode()).isEqualTo(75);
        });

        assertThat(log).contains("the lifecycle state is unknown");
    }

    @Test
    void afterAStopAndStartOnStandbyAutoScalingIsAsked() {
        InProcess.logOf(() -> {
            instance.standby().dropTargetState();
            simulation.sleep(ofMinutes(1));
            aws.throttle("DescribeAutoScalingInstances", ofSeconds(30));
            new SimulatedPresence(simulation, aws, HOOKED).daemon(instance);
            assertThat(callsPerMinute(StrictAws.ANY)).isLessThan(5);
            assertThat(aws.calls("RegisterTargets")).isEmpty();

            instance.exitStandby().dropTargetState();
            simulation.sleep(ofMinutes(1));
            assertThat(api.state(ID)).isEqualTo(State.HEALTHY);

            instance.terminate().dropTargetState();
            assertReleasedAfterTheDrainWithin(ofMinutes(3));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInstanceThatIsRegisteredAgainIsDeregisteredAgain(boolean isClassic) {
        Balancer balancer = isClassic ? aws.classic("web").deregistrationDelay(ofMinutes(1)) : api;
        used.set(0, balancer.healthyAfter(ofMinutes(1)));
        String log = InProcess.logOf(() -> {
            inService(isClassic ? "--elb web --termination-hook drain" : HOOKED);
            instance.terminate();
            simulation.after(ofSeconds(30), () -> balancer.register(new Member(ID, null)));
            assertReleasedAfterTheDrainWithin(ofMinutes(3));
        });

        assertThat(log).containsSubsequence("deregistered", "registered again, probably by another client", "drained");
    }

    @ParameterizedTest
    @CsvSource({
        "AccessDenied,true,70,waiting for the deregistration delay instead",
        "AccessDenied,false,330,waiting for AWS's default delay of 5m",
        "ServiceUnavailable,true,210,waiting for the deregistration delay instead"
    })
    void anUnreadableHealthFallsBackToTheDelay(String error, boolean isDelayReadable, int seconds, String message) {
        String log = InProcess.logOf(() -> {
            inService(HOOKED);
            aws.fail(HEALTH, error, ofHours(2));
            if (!isDelayReadable) {
                aws.deny("DescribeTargetGroupAttributes");
            }
            instance.terminate();
            assertReleasedAfterTheDrainWithin(ofSeconds(seconds));
        });

        assertThat(log).contains(message, "the drain could not be confirmed").doesNotContain(": drained");
    }

    @Test
    void aRegistrationThatIsNotVisibleYetIsDrainedToo() {
        InProcess.logOf(() -> {
            api.healthyAfter(Duration.ZERO);
            new SimulatedPresence(simulation, aws, HOOKED).daemon(instance);
            simulation.sleep(ofSeconds(1));
            instance.terminate();
            assertReleasedAfterTheDrainWithin(ofSeconds(90));
        });
    }
}
