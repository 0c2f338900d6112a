package io.github.rollcall.elbpresence;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.SimulatedPresence;
import io.github.rollcall.harness.aws.SimulatedPresence.Run;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A script registers the instance again after it has left for a notice. */
class DepartureGuardTest {
    private static final String ID = "i-1";
    private static final String HEALTH = "DescribeTargetHealth";
    private static final String DEREGISTER = "DeregisterTargets";

    private final Simulation time = new Simulation(6);
    private final StrictAws aws = new StrictAws(time).lag(ofSeconds(3));
    private final Balancer api = aws.targetGroup("api").with("i-2");
    private final ScalingInstance instance = aws.group("web").instance(ID);

    @AfterEach
    void close() {
        time.close();
    }

    /** Returns 40 seconds after the notice. */
    private Run leaveFor(String notice, String options) {
        Run run = new SimulatedPresence(time, aws, ("--target-group api --leave-on spot,scale-in " + options).strip())
                .daemon(instance);
        time.sleep(ofMinutes(1));
        switch (notice) {
            case "spot" ->
                instance.setItem(MetadataServer.SPOT, "{\"action\": \"stop\", \"time\": \"2026-01-01T00:03:00Z\"}");
            case "termination" -> instance.terminateAfter(ofMinutes(30));
            case "warm pool" -> instance.returnToWarmPool();
            default -> instance.standby();
        }
        time.sleep(ofSeconds(40));
        assertThat(api.state(ID)).isEqualTo(State.DRAINING);
        return run;
    }

    private void registerAgain() {
        api.register(new Member(ID, null));
    }

    private long secondsToStop(Run run) {
        Duration start = time.elapsed();
        run.signal();
        assertThat(time.runUntil(() -> run.exitCode() != null, ofMinutes(5))).isTrue();
        return time.elapsed().minus(start).toSeconds();
    }

    @ParameterizedTest
    @CsvSource({
        "spot, '', false",
        "spot, --soft-drain, false",
        "spot, --linger 150s, false",
        "termination, '', false",
        "standby, '', true",
        "warm pool, '', true"
    })
    void onlyAnInstanceThatShutsDownIsDeregisteredAgain(String notice, String options, boolean stays) {
        leaveFor(notice, options);

        registerAgain();
        time.sleep(ofSeconds(34));

        assertThat(api.state(ID).isRegistered()).isEqualTo(stays);
    }

    @ParameterizedTest
    @CsvSource({"termination, 20, 23", "standby, 0, 0"})
    void anInstanceThatStaysOutIsOnlyRead(String notice, int least, int most) {
        leaveFor(notice, "");
        int before = aws.calls(HEALTH).size();

        time.sleep(ofMinutes(10));

        assertThat(aws.calls(HEALTH).size() - before).isBetween(least, most);
        assertThat(aws.calls(DEREGISTER)).hasSize(1);
    }

    /** The drain of a second target keeps the hook waiting. Spot does not wait for the hook, so the guard must act. */
    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void aWaitingHookTakesOverUnlessSpotEndsTheInstance(boolean isSpot, boolean stays) {
        aws.group("web").terminationHook("drain", ofMinutes(60));
        aws.targetGroup("slow").with("i-2").deregistrationDelay(ofMinutes(20));
        api.deregistrationDelay(ofSeconds(5));
        new SimulatedPresence(time, aws, "--target-group api,slow --leave-on spot --termination-hook drain")
                .daemon(instance);
        time.sleep(ofMinutes(1));
        instance.terminate();
        if (isSpot) {
            instance.setItem(MetadataServer.SPOT, "{\"action\": \"stop\", \"time\": \"2026-01-01T00:03:00Z\"}");
        }
        time.sleep(ofSeconds(40));

        registerAgain();
        time.sleep(ofSeconds(34));

        assertThat(instance.completions()).isEmpty();
        assertThat(api.state(ID).isRegistered()).isEqualTo(stays);
    }

    @Test
    void aReadThatPredatesTheDeregistrationIsNoNewRegistration() {
        Run run = new SimulatedPresence(time, aws, "--target-group api --leave-on spot").daemon(instance);
        time.sleep(ofMinutes(1));
        aws.lag(ofSeconds(3), ofSeconds(3));
        instance.setItem(MetadataServer.SPOT, "{\"action\": \"stop\", \"time\": \"2026-01-01T00:03:00Z\"}");
        assertThat(time.runUntil(() -> !aws.calls(DEREGISTER).isEmpty(), ofMinutes(1)))
                .isTrue();
        time.sleep(ofSeconds(1));
        aws.deny(DEREGISTER);

        secondsToStop(run);

        assertThat(run.exitCode()).isZero();
    }

    /** After one second, AWS does not show the registration yet. */
    @ParameterizedTest
    @CsvSource({"1, 0", "5, 30", "34, 30", "70, 0"})
    void theStopDeregistersAgainAndDrainsARecentRegistration(int later, long seconds) {
        Run run = leaveFor("spot", "--soft-drain");
        registerAgain();
        time.sleep(ofSeconds(later));

        assertThat(secondsToStop(run)).isEqualTo(seconds);

        assertThat(run.exitCode()).isZero();
        assertThat(api.state(ID).isRegistered()).isFalse();
    }

    @Test
    void afterThrottlingNeitherTheChecksNorTheStopMakeARequest() {
        Run run = leaveFor("termination", "");
        aws.throttle(HEALTH, ofSeconds(35));
        time.sleep(ofSeconds(40));
        int before = aws.calls(StrictAws.ANY).size();

        time.sleep(ofMinutes(9));
        secondsToStop(run);

        assertThat(aws.calls(StrictAws.ANY)).hasSize(before);
        assertThat(run.exitCode()).isZero();
    }

    @Test
    void theChecksResumeTenMinutesAfterThrottling() {
        leaveFor("termination", "");
        aws.throttle(HEALTH, ofSeconds(35));
        registerAgain();

        time.sleep(ofMinutes(12));

        assertThat(api.state(ID).isRegistered()).isFalse();
    }

    @Test
    void aRegistrationThatWasSeenIsUndoneDespiteThrottling() {
        leaveFor("spot", "");
        aws.throttle(DEREGISTER, ofSeconds(35));
        registerAgain();

        time.sleep(ofSeconds(70));

        assertThat(api.state(ID).isRegistered()).isFalse();
    }

    @Test
    void theStopNeedsNoRead() {
        Run run = leaveFor("spot", "");
        aws.deny(HEALTH);
        registerAgain();

        secondsToStop(run);

        assertThat(api.state(ID).isRegistered()).isFalse();
    }

    @Test
    void aHangingRepetitionDoesNotDelayTheShutdown() {
        Run run = leaveFor("spot", "");
        aws.slow(ofMinutes(5), ofMinutes(60));

        assertThat(secondsToStop(run)).isEqualTo(5);

        assertThat(run.exitCode()).isZero();
    }

    @Test
    void aRegistrationThatCannotBeUndoneFailsTheStop() {
        Run run = leaveFor("spot", "");
        aws.deny(DEREGISTER);
        registerAgain();
        time.sleep(ofSeconds(5));

        secondsToStop(run);

        assertThat(run.exitCode()).isEqualTo(75);
    }
}
