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
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stops elb-presence on a simulated clock, in load balancers with AWS's default deregistration delay of 300 seconds. */
class SoftDrainTest {
    private static final String ID = "i-1";
    private static final String PEER = "i-2";
    private static final String HEALTH = "DescribeTargetHealth";
    private static final String SOFT = "--soft-drain --target-group api";

    private record Exit(int code, long seconds) {}

    private final Simulation time = new Simulation(82);
    private final StrictAws aws = new StrictAws(time).lag(ofSeconds(3));
    private final Balancer api = aws.targetGroup("api");
    private final ScalingInstance instance =
            aws.group("web").terminationHook("drain", ofMinutes(2)).instance(ID);

    @AfterEach
    void close() {
        time.close();
    }

    private SimulatedPresence tool(String options) {
        return new SimulatedPresence(time, aws, options.strip());
    }

    private Run serve(String options) {
        Run run = tool(options).daemon(instance);
        time.sleep(ofMinutes(1));
        return run;
    }

    private Exit stop(Run run) {
        run.stop();
        return exit(run);
    }

    private Exit exit(Run run) {
        Duration start = time.elapsed();
        assertThat(time.runUntil(() -> run.exitCode() != null, ofMinutes(70))).isTrue();
        return new Exit(run.exitCode(), time.elapsed().minus(start).toSeconds());
    }

    private void rebalance() {
        instance.setItem(MetadataServer.REBALANCE, "{\"noticeTime\": \"2026-01-01T00:01:00Z\"}");
    }

    @ParameterizedTest
    @CsvSource({
        "'', 30",
        "--drain-timeout 60s, 60",
        "--drain-timeout 4s, 4",
        "--linger 20s, 50",
        "--termination-hook drain, 30"
    })
    void aDrainThatOutlastsTheTimeoutIsASuccess(String options, int seconds) {
        api.with(PEER);

        String log = InProcess.logOf(
                () -> assertThat(stop(serve(SOFT + " " + options))).isEqualTo(new Exit(0, seconds)));

        assertThat(api.state(ID)).isEqualTo(State.DRAINING);
        assertThat(log).contains("the wait has ended").doesNotContain("drained", "error", "warning");
    }

    @Test
    void withoutTheOptionTheOnlyMemberWaitsAndFails() {
        String log = InProcess.logOf(() -> assertThat(stop(serve("--target-group api --drain-timeout 60s")))
                .isEqualTo(new Exit(75, 60)));

        assertThat(log).contains("not drained in 60s", "docs/lifecycle.md#choosing-the-timeouts");
    }

    @Test
    void aShortDrainIsStillReportedAsDrained() {
        api.deregistrationDelay(ofSeconds(1));

        String log = InProcess.logOf(() -> assertThat(stop(serve(SOFT))).isEqualTo(new Exit(0, 5)));

        assertThat(log).contains("tg/api: drained").doesNotContain("warning");
    }

    @Test
    void aShortDrainBesideADrainingMemberIsReportedAsDrained() {
        api.with(PEER).deregister(new Member(PEER, null)).deregistrationDelay(ofSeconds(1));

        String log = InProcess.logOf(() -> assertThat(stop(serve(SOFT))).isEqualTo(new Exit(0, 5)));

        assertThat(log).contains("tg/api: drained").doesNotContain("warning");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--target-group api", "--target-group api:81", "--elb old", "--elb old --target-group api"})
    void theOnlyMemberStopsAfterFiveSecondsWithoutALinger(String targets) {
        aws.classic("old");

        String log = InProcess.logOf(() ->
                assertThat(stop(serve("--soft-drain --linger 20s " + targets))).isEqualTo(new Exit(0, 5)));

        assertThat(log)
                .contains("warning: no other member can receive requests")
                .doesNotContain("drained");
    }

    @ParameterizedTest
    @CsvSource({"draining, 5", "unused, 5", "unhealthy, 30", "initial, 30", "other port, 30"})
    void onlyDrainingAndUnusedMembersCannotServe(String peer, int seconds) {
        Run run = serve(SOFT + ":8080");
        switch (peer) {
            case "draining" -> api.with(PEER).deregister(new Member(PEER, null));
            case "unused" -> api.with(PEER).inDisabledZone(PEER);
            case "unhealthy" -> api.with(PEER).failHealthChecks(PEER);
            case "initial" -> api.healthyAfter(ofMinutes(2)).register(new Member(PEER, null));
            default -> api.register(new Member(PEER, 9090));
        }

        assertThat(stop(run)).isEqualTo(new Exit(0, seconds));
    }

    @ParameterizedTest
    @CsvSource({"3, 7", "6, 10", "11, 15", "20, 30"})
    void aMemberThatStopsLaterIsSeenWithinFifteenSeconds(int later, int seconds) {
        api.with(PEER);
        Run run = serve(SOFT);
        time.after(ofSeconds(later), () -> api.deregister(new Member(PEER, null)));

        assertThat(stop(run)).isEqualTo(new Exit(0, seconds));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 20})
    void aFleetThatStopsAtOnceIsNotThrottled(int size) {
        List<Run> runs = IntStream.range(0, size)
                .mapToObj(i -> tool(SOFT).daemon(aws.group("web").instance("i-f" + i)))
                .toList();
        time.sleep(ofMinutes(5));

        runs.forEach(Run::stop);
        time.sleep(ofSeconds(6));

        assertThat(runs).extracting(Run::exitCode).containsOnly(0);
    }

    @Test
    void aTargetThatOthersServeKeepsItsWaitAndTheLinger() {
        aws.targetGroup("shared").with(PEER);

        assertThat(stop(serve(SOFT + ",shared --linger 20s"))).isEqualTo(new Exit(0, 50));
    }

    @Test
    void anAddressWaitsEvenIfItIsTheOnlyMember() {
        aws.ipTargetGroup("ips");

        assertThat(stop(serve("--soft-drain --target-group ips --private-ip 10.0.0.1")))
                .isEqualTo(new Exit(0, 30));
    }

    @ParameterizedTest
    @CsvSource({
        "ServiceUnavailable, 1, 0, 7",
        "Throttling, 1, 0, 30",
        "ServiceUnavailable, 999, 75, 30",
        "AccessDenied, 999, 75, 30"
    })
    void aFailedReadShortensNothingAndConfirmsNothing(String error, int times, int code, int seconds) {
        Run run = serve(SOFT);
        aws.fail(HEALTH, error, times);

        assertThat(stop(run)).isEqualTo(new Exit(code, seconds));
    }

    @Test
    void aThrottledDeregistrationSkipsTheReads() {
        Run run = serve(SOFT);
        aws.throttle("DeregisterTargets", ofSeconds(10));

        Exit exit = stop(run);

        assertThat(exit.code()).isZero();
        assertThat(exit.seconds()).isGreaterThanOrEqualTo(40);
    }

    @Test
    void aDeniedDeregistrationFails() {
        Run run = serve(SOFT);
        aws.deny("DeregisterTargets");

        assertThat(stop(run).code()).isEqualTo(75);
    }

    @Test
    void aRegistrationByAnotherClientFails() {
        Run run = serve(SOFT);
        time.after(ofSeconds(1), () -> api.register(new Member(ID, null)));

        assertThat(stop(run)).isEqualTo(new Exit(75, 30));
        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
    }

    /** The hook arrives before the first read, after the wait for one target has ended, and during the linger. */
    @ParameterizedTest
    @ValueSource(ints = {2, 12, 40})
    void aHookDuringTheStopWaitsForTheWholeDrain(int after) {
        aws.targetGroup("shared").with(PEER).deregistrationDelay(ofMinutes(1));
        Run run = serve(SOFT + ",shared --linger 20s --termination-hook drain");
        time.after(ofSeconds(after), instance::terminate);
        time.checkAtEveryStep(() -> assertThat(instance.completions().isEmpty() || api.state(ID) == State.ABSENT)
                .isTrue());

        Exit exit = stop(run);

        assertThat(exit.code()).isZero();
        assertThat(exit.seconds()).isBetween(320L, 330L);
        assertThat(instance.completions()).containsExactly("drain CONTINUE");
    }

    @ParameterizedTest
    @CsvSource({"2, --drain-timeout 60s, 80", "12, --drain-timeout 60s, 80", "30, --drain-timeout 60s, 80", "12, '', 50"
    })
    void aNoticeWithoutAHookDoesNotChangeTheStop(int after, String timeout, long seconds) {
        aws.targetGroup("shared").with(PEER);
        Run run = serve(SOFT + ",shared --linger 20s --leave-on rebalance " + timeout);
        time.after(ofSeconds(after), this::rebalance);

        Exit exit = stop(run);

        assertThat(exit.code()).isZero();
        assertThat(exit.seconds()).isBetween(seconds, seconds + 1);
    }

    @Test
    void aStopUnderANoticeIsNotSoftWithATerminationHook() {
        Run run = serve(SOFT + " --drain-timeout 60s --leave-on rebalance --termination-hook drain");
        rebalance();
        time.sleep(ofSeconds(10));

        Exit exit = stop(run);

        assertThat(exit.code()).isEqualTo(75);
        assertThat(exit.seconds()).isBetween(50L, 51L);
    }

    @ParameterizedTest
    @CsvSource({"'', 0, 0", "--drain-timeout 60s, 75, 60"})
    void deregisterOnlyIgnoresTheOption(String timeout, int code, int seconds) {
        api.with(ID);

        assertThat(exit(tool(SOFT + " " + timeout).start(instance, ElbPresenceService::deregisterOnly)))
                .isEqualTo(new Exit(code, seconds));
    }

    @Test
    void theInstanceReturnsDuringTheDelay() {
        stop(serve(SOFT));

        tool(SOFT).daemon(instance);
        time.sleep(ofSeconds(11));

        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
    }

    /** The restart is so quick that a read can still show the health from before the deregistration. */
    @Test
    void theInstanceReturnsEvenIfAwsIgnoresADrainingInstance() {
        aws.lag(Duration.ZERO, ofSeconds(10));
        api.ignoringDrainingInstances();
        Run run = serve(SOFT);
        for (int restart = 1; restart <= 40; restart++) {
            assertThat(stop(run).code()).isZero();

            run = tool(SOFT).daemon(instance);
            time.sleep(ofMinutes(7));

            assertThat(api.state(ID)).as("after restart %d", restart).isEqualTo(State.HEALTHY);
        }
    }
}
