package io.github.rollcall.elbpresence;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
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
import org.junit.jupiter.params.provider.ValueSource;

/** Runs elb-presence on a simulated clock, and changes something that it has observed earlier. */
class ChangedWorldTest {
    private static final String ID = "i-1";
    private static final String ADDRESS = "10.0.0.1";
    private static final String HEALTH = "DescribeTargetHealth";
    private static final String REGISTER = "RegisterTargets";
    private static final String DEREGISTER = "DeregisterTargets";
    private static final String DAEMON = "--target-group api --termination-hook drain --leave-on rebalance";

    private final Simulation time = new Simulation(63);
    private final StrictAws aws = new StrictAws(time).lag(ofSeconds(4));
    private final Balancer api = aws.targetGroup("api").deregistrationDelay(ofMinutes(1));
    private final ScalingInstance instance =
            aws.group("web").terminationHook("drain", ofMinutes(2)).instance(ID);

    @AfterEach
    void stop() {
        time.close();
    }

    private SimulatedPresence tool(String options) {
        return new SimulatedPresence(time, aws, options);
    }

    private Run serve(String options) {
        Run run = tool(options).daemon(instance);
        time.sleep(ofMinutes(1));
        return run;
    }

    private void rebalanceFor(Duration duration) {
        instance.setItem(MetadataServer.REBALANCE, "{\"noticeTime\": \"2026-01-01T00:01:00Z\"}");
        time.sleep(duration);
    }

    /** Scales the instance in, and returns the seconds until its hook is completed. */
    private long scaleIn() {
        Duration start = time.elapsed();
        instance.terminate();
        time.runUntil(instance::isTerminated, ofMinutes(30));
        assertThat(instance.completions()).containsExactly("drain CONTINUE");
        return time.elapsed().minus(start).toSeconds();
    }

    private int exitCode(Run run) {
        assertThat(time.runUntil(() -> run.exitCode() != null, ofMinutes(70))).isTrue();
        return run.exitCode();
    }

    @Test
    void anInstanceThatIsStillOutCostsOneRequest() {
        serve(DAEMON + " --linger 20s");
        rebalanceFor(ofMinutes(3));
        int reads = aws.calls(HEALTH).size();

        assertThat(scaleIn()).isLessThan(2);
        assertThat(aws.calls(HEALTH)).hasSize(reads + 1);
        assertThat(aws.calls(DEREGISTER)).hasSize(1);
    }

    @Test
    void aSecondNoticeDoesNotRestartTheDrain() {
        serve(DAEMON);
        rebalanceFor(ofSeconds(40));

        assertThat(scaleIn()).isBetween(20L, 30L);
        assertThat(aws.calls(DEREGISTER)).hasSize(1);
    }

    /** With a delay of 300 seconds, the earlier wait has used up the timeout. */
    @ParameterizedTest
    @ValueSource(ints = {50, 300})
    void aDrainThatEndedBeforeTheHookDoesNotCountAgainstIt(int earlierDelay) {
        api.deregistrationDelay(ofSeconds(earlierDelay));
        String log = InProcess.logOf(() -> {
            serve(DAEMON + " --drain-timeout 60s");
            instance.standby();
            time.sleep(ofMinutes(6));
            api.deregistrationDelay(ofSeconds(50)).register(new Member(ID, null));
            time.sleep(ofSeconds(20));

            assertThat(scaleIn()).isBetween(50L, 62L);
        });

        assertThat(api.state(ID)).isEqualTo(State.ABSENT);
        assertThat(log.substring(log.indexOf("state is Terminated"))).doesNotContain("not drained");
    }

    /** The second drain lasts from about second 35 to 85, and the timeout of the standby is over at second 60. */
    @ParameterizedTest
    @ValueSource(ints = {31, 50, 70})
    void anInterruptedDrainBeforeTheHookDoesNotCountAgainstIt(int scaleInAt) {
        api.deregistrationDelay(ofSeconds(50));
        serve(DAEMON + " --drain-timeout 60s");
        time.after(ofSeconds(30), () -> api.register(new Member(ID, null)));
        rebalanceFor(ofSeconds(scaleInAt));

        assertThat(scaleIn()).isLessThan(63);
        assertThat(api.state(ID)).isEqualTo(State.ABSENT);
    }

    @Test
    void aSpotNoticeDoesNotHideTheBeginningOfTheHook() {
        serve(DAEMON + ",spot --drain-timeout 70s");
        instance.setItem(MetadataServer.SPOT, "{\"action\": \"terminate\", \"time\": \"2026-01-01T00:30:00Z\"}");
        time.sleep(ofSeconds(80));
        api.register(new Member(ID, null));
        time.sleep(ofSeconds(10));

        assertThat(scaleIn()).isBetween(60L, 72L);
        assertThat(api.state(ID)).isEqualTo(State.ABSENT);
    }

    @Test
    void aHookDrainsAgainAfterATimeoutIfTheHealthIsUnreadable() {
        serve(DAEMON + " --drain-timeout 70s");
        aws.deny(HEALTH).deny("DescribeTargetGroupAttributes");
        rebalanceFor(ofMinutes(2));
        api.register(new Member(ID, null));

        assertThat(scaleIn()).isBetween(70L, 73L);
        assertThat(api.state(ID)).isEqualTo(State.ABSENT);
    }

    @Test
    void aDrainThatOutlastsAnEarlierWaitDelaysTheHookByOneTimeout() {
        api.deregistrationDelay(ofMinutes(5));
        serve(DAEMON + " --drain-timeout 60s");
        rebalanceFor(ofMinutes(2));

        assertThat(scaleIn()).isBetween(60L, 63L);
        assertThat(aws.calls(DEREGISTER)).hasSize(1);
    }

    @Test
    void aHookWaitsForAnotherClientsDrainAfterAnEarlierTimeout() {
        api.deregistrationDelay(ofMinutes(5));
        serve(DAEMON + " --drain-timeout 60s");
        rebalanceFor(ofMinutes(6));
        api.deregistrationDelay(ofSeconds(50)).register(new Member(ID, null));
        time.sleep(ofSeconds(20));
        api.deregister(new Member(ID, null));
        time.sleep(ofSeconds(10));

        assertThat(scaleIn()).isBetween(40L, 62L);
        assertThat(api.state(ID)).isEqualTo(State.ABSENT);
    }

    @Test
    void theDrainsOfOneHookShareTheDrainTimeout() {
        serve(DAEMON + " --drain-timeout 100s");
        time.after(ofMinutes(3), () -> api.register(new Member(ID, null)));
        instance.terminateAfter(ofMinutes(5));
        time.runUntil(instance::isTerminated, ofMinutes(30));

        Duration second = aws.calls(DEREGISTER).get(1).time();
        assertThat(time.elapsed().minus(second).toSeconds()).isBetween(25L, 40L);
        assertThat(api.state(ID)).isEqualTo(State.DRAINING);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 200})
    void aClientThatKeepsRegisteringCannotHoldTheHook(int secondsOfEarlierNotice) {
        api.deregistrationDelay(Duration.ZERO);
        serve(DAEMON + " --drain-timeout 100s --linger 30s");
        time.host().repeat("other", ofSeconds(17), () -> api.register(new Member(ID, null)) != null);
        if (secondsOfEarlierNotice > 0) {
            rebalanceFor(ofSeconds(secondsOfEarlierNotice));
        }

        assertThat(scaleIn()).isBetween(100L, 200L);
        assertThat(api.state(ID).isRegistered()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"AccessDenied", "Throttling"})
    void anUnreadableHealthLeadsToASecondDrain(String error) {
        serve(DAEMON + " --linger 20s");
        rebalanceFor(ofMinutes(2));
        aws.fail(HEALTH, error, ofMinutes(60));
        api.register(new Member(ID, null));

        assertThat(scaleIn()).isBetween(80L, 420L);
        assertThat(api.state(ID)).isEqualTo(State.ABSENT);
    }

    @Test
    void theHealthIsNotPolledWhileTheHookIsInactive() {
        serve(DAEMON);
        instance.terminateAfter(ofMinutes(10));
        time.sleep(ofMinutes(2));
        int reads = aws.calls(HEALTH).size();

        time.runUntil(instance::isTerminated, ofMinutes(9));

        assertThat(instance.completions()).hasSize(1);
        assertThat(aws.calls(HEALTH)).hasSize(reads + 1);
    }

    @Test
    void aRoleThatMayOnlyCompleteHooksCompletesALateOne() {
        aws.deny("RecordLifecycleActionHeartbeat").deny("DescribeLifecycleHooks");
        api.with(ID);
        instance.terminateAfter(ofMinutes(5));

        assertThat(exitCode(tool(DAEMON).start(instance, ElbPresenceService::deregisterOnly)))
                .isZero();
        assertThat(instance.completions()).hasSize(1);
    }

    @Test
    void aDeniedCompletionDoesNotKeepTheHookAlive() {
        serve(DAEMON);
        aws.deny("CompleteLifecycleAction");
        instance.terminate();
        time.sleep(ofMinutes(4));

        assertThat(instance.timeouts()).containsExactly("drain");
    }

    @Test
    void aShortenedHookTimeoutIsNoticed() {
        aws.group("web").terminationHook("drain", ofMinutes(60));
        serve(DAEMON);
        aws.group("web").terminationHook("drain", ofSeconds(30));

        assertThat(scaleIn()).isGreaterThan(60);
    }

    @Test
    void aRetiredTargetGroupDoesNotHoldTheHook() {
        String log = InProcess.logOf(() -> {
            serve(DAEMON + " --target-group retired");
            assertThat(scaleIn()).isBetween(60L, 70L);
        });

        assertThat(log).containsOnlyOnce("tg/retired: warning: nothing to deregister");
    }

    @Test
    void aMisconfiguredTargetIsRetried() {
        Balancer addresses = aws.ipTargetGroup("byip");
        serve(DAEMON + " --target-group byip");
        time.after(ofSeconds(90), () -> aws.delete(addresses));

        assertThat(scaleIn()).isBetween(90L, 110L);
    }

    @ParameterizedTest
    @CsvSource({"drian, true, 78", "ready, true, 78", "drian, false, 0"})
    void aWrongHookFailsACommandOnlyDuringATermination(String hook, boolean isTerminating, int exit) {
        aws.group("web").launchHook("ready", ofMinutes(60)).terminationHook("drain", ofMinutes(60));
        api.with(ID);
        if (isTerminating) {
            instance.terminate();
        }

        String log = InProcess.logOf(() -> assertThat(exitCode(tool("--target-group api --termination-hook " + hook)
                        .start(instance, ElbPresenceService::deregisterOnly)))
                .isEqualTo(exit));

        assertThat(api.state(ID)).isEqualTo(isTerminating ? State.ABSENT : State.DRAINING);
        assertThat(time.elapsed()).isLessThan(ofSeconds(100));
        assertThat(log).contains("lifecycle hook '" + hook + "'");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300})
    void aGroupWithoutTerminationHooksDoesNotFailACommand(int secondsTerminating) {
        api.with(ID);
        instance.moveTo(aws.group("staging").launchHook("ready", ofMinutes(60)));
        instance.terminateAfter(ofSeconds(secondsTerminating));

        assertThat(exitCode(tool(DAEMON).start(instance, ElbPresenceService::deregisterOnly)))
                .isZero();
        assertThat(api.state(ID)).isEqualTo(State.ABSENT);
        assertThat(time.elapsed()).isLessThan(ofSeconds(100));
    }

    /** The real hook gets no heartbeat, so its timeout ends before the drain does. */
    @ParameterizedTest
    @CsvSource({"drian, '', 78", "drian, --remote, 78", "short, '', 0"})
    void aWrongHookFailsACommandAlsoIfTheRealHookTimesOut(String hook, String remote, int exit) {
        api.deregistrationDelay(ofMinutes(5)).with(ID);
        instance.moveTo(aws.group("staging").terminationHook("short", ofMinutes(2)));
        instance.terminate();

        assertThat(exitCode(tool(("--target-group api --termination-hook " + hook + " " + remote).strip())
                        .start(instance, ElbPresenceService::deregisterOnly)))
                .isEqualTo(exit);
        assertThat(api.state(ID)).isEqualTo(State.ABSENT);
    }

    @Test
    void aWrongHookDoesNotFailACommandIfTheInstanceNoLongerWaits() {
        api.with(ID);
        instance.forceTerminate();

        assertThat(exitCode(tool("--target-group api --termination-hook drian")
                        .start(instance, ElbPresenceService::deregisterOnly)))
                .isZero();
    }

    @Test
    void aRetainedInstanceWaitsForNoHook() {
        api.with(ID);
        instance.retain();

        assertThat(exitCode(tool(DAEMON).start(instance, ElbPresenceService::deregisterOnly)))
                .isZero();
        assertThat(time.elapsed()).isLessThan(ofSeconds(100));
    }

    private Run registerAddress(String options) {
        return tool("--target-group byip --private-ip " + ADDRESS + options)
                .start(instance, ElbPresenceService::registerOnly);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20, 59, 100})
    void anAddressIsRegisteredAfterItsDrain(int secondsLater) {
        Balancer addresses =
                aws.ipTargetGroup("byip").deregistrationDelay(ofMinutes(1)).with(ADDRESS);
        addresses.deregister(new Member(ADDRESS, null));
        time.sleep(ofSeconds(secondsLater));

        assertThat(exitCode(registerAddress(""))).isZero();
        assertThat(addresses.state(ADDRESS).isRegistered()).isTrue();
    }

    /** AWS shows the drain from second 4, and the drain ends at second 40. */
    @ParameterizedTest
    @CsvSource({"Throttling, 0, 1", "Throttling, 5, 20", "Throttling, 5, 55", "ServiceUnavailable, 5, 20"})
    void aDrainingAddressIsRegisteredAlthoughTheHealthFailsAtFirst(String error, int secondsLater, int failsFor) {
        Balancer addresses =
                aws.ipTargetGroup("byip").deregistrationDelay(ofSeconds(40)).with(ADDRESS);
        addresses.deregister(new Member(ADDRESS, null));
        time.sleep(ofSeconds(secondsLater));
        aws.fail(HEALTH, error, ofSeconds(failsFor));

        assertThat(exitCode(registerAddress(""))).isZero();
        assertThat(addresses.state(ADDRESS).isRegistered()).isTrue();
        assertThat(aws.calls(REGISTER)).hasSize(2);
    }

    @Test
    void aNewDrainIsFoundAlthoughTheSecondReadIsThrottled() {
        Balancer addresses = aws.ipTargetGroup("byip").with(ADDRESS).deregister(new Member(ADDRESS, null));
        time.after(ofSeconds(5), () -> aws.throttle(HEALTH, ofSeconds(30)));

        assertThat(exitCode(registerAddress(""))).isZero();
        assertThat(addresses.state(ADDRESS).isRegistered()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"5, 10, 15, false", "3600, 55, 70, true"})
    void aThrottledReadDoesNotDelayTheRegistration(int throttledFor, long from, long to, boolean isUnconfirmed) {
        aws.throttle(HEALTH, ofSeconds(throttledFor)).ipTargetGroup("byip");

        String log =
                InProcess.logOf(() -> assertThat(exitCode(registerAddress(""))).isZero());

        assertThat(aws.calls(REGISTER))
                .singleElement()
                .matches(call -> call.time().toSeconds() < 5);
        assertThat(aws.calls(HEALTH)).hasSizeLessThan(15);
        assertThat(time.elapsed().toSeconds()).isBetween(from, to);
        assertThat(log.contains("warning: cannot check that the address is not draining"))
                .as(log)
                .isEqualTo(isUnconfirmed);
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 20})
    void aStopEndsTheRepeatedReads(int second) {
        aws.throttle(HEALTH, ofMinutes(60)).ipTargetGroup("byip");

        String log = InProcess.logOf(() -> {
            Run run = registerAddress("");
            time.after(ofSeconds(second), run::stop);
            assertThat(exitCode(run)).isZero();
        });

        assertThat(time.elapsed().toSeconds()).isBetween((long) second, second + 4L);
        assertThat(log).contains("warning: cannot check that the address is not draining");
    }

    @Test
    void anAddressIsRegisteredWithoutReadingTheHealth() {
        Balancer addresses = aws.deny(HEALTH).ipTargetGroup("byip");

        assertThat(exitCode(registerAddress(""))).isZero();
        assertThat(addresses.state(ADDRESS).isRegistered()).isTrue();
        assertThat(time.elapsed()).isLessThan(ofSeconds(1));
    }

    @ParameterizedTest
    @CsvSource({"'', 0", "' --wait 10m', 75"})
    void aNoticeDuringTheWaitPreventsTheRegistration(String wait, int exit) {
        Balancer addresses = aws.ipTargetGroup("byip").with(ADDRESS).deregister(new Member(ADDRESS, null));
        time.after(ofMinutes(1), instance::terminate);

        assertThat(exitCode(registerAddress(" --leave-on scale-in" + wait))).isEqualTo(exit);
        time.sleep(ofMinutes(6));
        assertThat(addresses.state(ADDRESS)).isEqualTo(State.ABSENT);
    }
}
