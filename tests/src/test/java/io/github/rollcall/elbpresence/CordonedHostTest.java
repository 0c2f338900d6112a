package io.github.rollcall.elbpresence;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.SimulatedPresence;
import io.github.rollcall.harness.aws.SimulatedPresence.Run;
import io.github.rollcall.harness.aws.StandInInstance;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** elb-presence on an instance that has a cordon. The clock is simulated. */
class CordonedHostTest {
    private static final String ID = "i-1";
    private static final String ADDRESS = "10.0.0.1";
    private static final String READ = "DescribeInstances";
    private static final String API = "--target-group api";
    private static final String ALL = "--target-group api,ips --elb old";
    private static final String DESCRIPTION = Cordons.ofInstance().describe();

    private final Simulation time = new Simulation(9);
    private final StrictAws aws = new StrictAws(time);
    private final Balancer api = aws.targetGroup("api").deregistrationDelay(ofSeconds(30));
    private final Balancer ips = aws.ipTargetGroup("ips").deregistrationDelay(ofSeconds(30));
    private final Balancer old = aws.classic("old");
    private final ScalingInstance instance =
            aws.group("web").launchHook("ready", ofMinutes(60)).instance(ID);
    private final StandInInstance tags = aws.instance(ID);

    @TempDir
    private Path state;

    @AfterEach
    void close() {
        time.close();
    }

    private SimulatedPresence tool(String options) {
        SimulatedPresence tool = new SimulatedPresence(time, aws, options + " --private-ip " + ADDRESS);
        tool.timing().readEnvironment(Map.of("STATE_DIRECTORY", state.toString()));
        return tool;
    }

    private Run runFor(Duration length, String options) {
        Run run = tool(options).daemon(instance);
        time.sleep(length);
        return run;
    }

    private int exitOf(Run run) {
        assertThat(time.runUntil(() -> run.exitCode() != null, ofMinutes(5))).isTrue();
        return run.exitCode();
    }

    private String logOf(int expectedExit, String options, ToIntFunction<ElbPresenceService> mode) {
        return InProcess.logOf(
                () -> assertThat(exitOf(tool(options).start(instance, mode))).isEqualTo(expectedExit));
    }

    private List<State> states() {
        return List.of(api.state(ID), ips.state(ADDRESS), old.state(ID));
    }

    private long registrations() {
        return aws.calls(StrictAws.ANY).stream()
                .filter(call -> call.operation().startsWith("Register"))
                .count();
    }

    @Test
    void aStartIsReadyWithoutRegisteringAndAllTargetsShareOnePoll() {
        tags.cordon(Cordons.ofInstance());

        String log = InProcess.logOf(() -> runFor(ofSeconds(601), ALL));

        assertThat(registrations()).isZero();
        assertThat(log)
                .containsOnlyOnce("tg/api: not registering: the instance is " + DESCRIPTION)
                .containsOnlyOnce("elb-presence: ready cordoned=")
                .doesNotContain("warning");
        assertThat(aws.calls(READ)).hasSize(41);
        assertThat(aws.calls("DescribeTargetHealth")).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theEndOfACordonRegistersTheInstanceAndEndsThePolls(boolean isReturning) {
        tags.cordon(Cordons.ofInstance());
        String log = InProcess.logOf(() -> {
            runFor(ofMinutes(1), ALL);
            tags.deleteCordons();
            if (isReturning) {
                tags.cordon(Cordons.ofInstance().with(Cordon.State.RETURNING, Optional.empty()));
            }
            time.sleep(ofSeconds(16));
            assertThat(states()).allMatch(State::isRegistered);
            time.sleep(ofMinutes(10));
        });

        assertThat(log).containsSubsequence("the cordon has ended", "ready present=\"elb/old, tg/api, tg/ips\"");
        assertThat(aws.calls(READ).getLast().time()).isLessThan(ofSeconds(77));
        assertThat(state).isEmptyDirectory();
    }

    @Test
    void aServingHostReadsItsCordonOnce() {
        runFor(ofMinutes(30), ALL + " --reassert 1m");

        assertThat(states()).containsOnly(State.HEALTHY);
        assertThat(aws.calls(READ)).hasSize(1);
    }

    @Test
    void aCordonOfMembersCoversOnlyThese() {
        tags.cordon(Cordons.ofMembers(
                Placement.inGroup("api", ID, 9000),
                Placement.inGroup("ips", ADDRESS, 8080),
                Placement.inClassic("old", ID)));

        String log = InProcess.logOf(() -> runFor(ofMinutes(2), ALL));

        assertThat(states()).containsExactly(State.HEALTHY, State.ABSENT, State.ABSENT);
        assertThat(log).contains("ready present=tg/api cordoned=\"elb/old, tg/ips\"");
    }

    @Test
    void reassertLeavesACordonedMemberOutWithoutAWarning() {
        String log = InProcess.logOf(() -> {
            runFor(ofMinutes(1), API + " --reassert 10s");
            tags.cordon(Cordons.ofInstance());
            api.deregister(new Member(ID, null));
            time.sleep(ofMinutes(10));
        });

        assertThat(api.state(ID)).isEqualTo(State.ABSENT);
        assertThat(log).contains(DESCRIPTION).doesNotContain("warning");
    }

    @Test
    void theEndOfANoticeDoesNotRegister() {
        runFor(ofMinutes(1), API + " --leave-on scale-in");
        instance.standby();
        time.sleep(ofMinutes(2));
        tags.cordon(Cordons.ofInstance());
        instance.exitStandby();
        time.sleep(ofMinutes(10));
        assertThat(api.state(ID)).isEqualTo(State.ABSENT);

        tags.deleteCordons();
        time.sleep(ofMinutes(1));
        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
    }

    @Test
    void aDepartureIsUndoneOnlyAfterTheCordon() {
        Run first = runFor(ofMinutes(1), API);
        tags.cordon(Cordons.ofInstance());
        time.sleep(ofSeconds(1));
        aws.staleReads(ofMinutes(5));
        first.stop();
        exitOf(first);

        runFor(ofMinutes(10), API);
        assertThat(registrations()).isOne();

        tags.deleteCordons();
        time.sleep(ofMinutes(1));
        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
    }

    @Test
    void aCordonCausesNoDeregistration() {
        api.with(ID);
        tags.cordon(Cordons.ofInstance());

        runFor(ofMinutes(10), API + " --reassert 10s");

        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
    }

    @Test
    void aStopDeregistersAMemberThatSomebodyHasJustPutBack() {
        tags.cordon(Cordons.ofInstance());
        Run run = runFor(ofMinutes(1), API);
        api.register(new Member(ID, null));
        run.stop();

        assertThat(exitOf(run)).isZero();
        assertThat(api.state(ID).isRegistered()).isFalse();
    }

    @Test
    void theLaunchHookWaitsForTheEndOfTheCordon() {
        instance.launch();
        tags.cordon(Cordons.ofInstance());
        runFor(ofMinutes(5), API + " --launch-hook ready");
        assertThat(instance.completions()).isEmpty();

        tags.deleteCordons();
        time.sleep(ofMinutes(2));
        assertThat(instance.completions()).containsExactly("ready CONTINUE");
    }

    @ParameterizedTest
    @CsvSource({"Throttling, 29, false", "Throttling, 31, true", "Unavailable, 4, false", "Unavailable, 6, true"})
    void aFailedReadIsRetriedForAWhile(String error, int seconds, boolean serves) {
        tags.cordon(Cordons.ofInstance());
        aws.fail(READ, error.equals("Throttling") ? error : "ServiceUnavailable", ofSeconds(seconds));

        String log = InProcess.logOf(() -> runFor(ofSeconds(seconds), API));
        assertThat(api.state(ID).isRegistered()).isEqualTo(serves);
        assertThat(log.contains("cannot read the instance's cordons")).isEqualTo(serves);

        time.sleep(ofMinutes(2));
        assertThat(api.state(ID).isRegistered()).isEqualTo(serves);
    }

    @Test
    void theNextProcessKnowsTheCordonWhileEc2Fails() {
        tags.cordon(Cordons.ofInstance());
        runFor(ofMinutes(1), API).kill();
        aws.fail(READ, "ServiceUnavailable", ofMinutes(10));
        tags.deleteCordons();

        String log = InProcess.logOf(() -> runFor(ofMinutes(9), API));
        assertThat(registrations()).isZero();
        assertThat(log).contains(DESCRIPTION).containsOnlyOnce("warning");

        time.sleep(ofMinutes(2));
        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
    }

    @Test
    void theFileInAMachineImageHasNoEffect() {
        tags.cordon(Cordons.ofInstance());
        runFor(ofMinutes(1), API).kill();
        aws.fail(READ, "ServiceUnavailable", ofMinutes(10));

        tool(API).daemon(aws.group("web").instance("i-2"));
        time.sleep(ofMinutes(1));

        assertThat(api.state("i-2")).isEqualTo(State.HEALTHY);
    }

    @Test
    void aDenialOverridesTheLastKnownCordonAndIsLoggedOnce() {
        tags.cordon(Cordons.ofInstance());
        runFor(ofMinutes(1), ALL).kill();
        aws.deny(READ);

        String log = InProcess.logOf(() -> {
            runFor(ofMinutes(1), ALL + " --reassert 10s");
            api.deregister(new Member(ID, null));
            time.sleep(ofMinutes(5));
        });

        assertThat(states()).containsOnly(State.HEALTHY);
        assertThat(log).containsOnlyOnce("warning: cordons are ignored");
    }

    @Test
    void aDeniedHealthDoesNotEndACordonedDaemon() {
        tags.cordon(Cordons.ofInstance());
        aws.deny("DescribeTargetHealth");
        Run run = runFor(ofMinutes(10), API + " --reassert 10s");
        assertThat(run.exitCode()).isNull();

        tags.deleteCordons();
        time.sleep(ofSeconds(16));
        assertThat(api.state(ID).isRegistered()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --wait 10m"})
    void registerOnlyExitsWith75AtOnce(String wait) {
        ips.with(ADDRESS).deregister(new Member(ADDRESS, null));
        tags.cordon(Cordons.ofInstance());

        String log = logOf(75, "--target-group api,ips --elb old" + wait, ElbPresenceService::registerOnly);

        assertThat(log).contains("tg/ips: error: not registered: the instance is " + DESCRIPTION);
        assertThat(registrations()).isZero();
        assertThat(time.elapsed()).isZero();
    }

    @Test
    void registerOnlyReadsTheCordonBesideTheLookup() {
        aws.slow(ofSeconds(1), ofMinutes(1));

        logOf(0, API, ElbPresenceService::registerOnly);

        assertThat(aws.calls(StrictAws.ANY)).hasSize(3);
        assertThat(time.elapsed()).isEqualTo(ofSeconds(2));
    }

    @Test
    void registerOnlyReadsTheCordonAgainAfterADrain() {
        ips.with(ADDRESS).deregister(new Member(ADDRESS, null));
        time.after(ofSeconds(15), () -> tags.cordon(Cordons.ofInstance()));

        logOf(75, "--target-group ips", ElbPresenceService::registerOnly);

        assertThat(registrations()).isZero();
    }

    @Test
    void registerOnlyDoesNotWarnOfADenial() {
        aws.deny(READ);

        assertThat(logOf(0, API, ElbPresenceService::registerOnly)).doesNotContain("warning");
    }

    @Test
    void aFailedPollUnderACordonIsNotRetried() {
        tags.cordon(Cordons.ofInstance());
        runFor(ofSeconds(61), API);
        int before = aws.calls(READ).size();
        aws.fail(READ, "Throttling", ofMinutes(5));

        time.sleep(ofMinutes(5));

        assertThat(aws.calls(READ)).hasSize(before + 20);
        assertThat(registrations()).isZero();
    }

    @Test
    void registerOnlyReadsTheCordonAgainAfterAShortDrain() {
        ips.deregistrationDelay(ofSeconds(5)).with(ADDRESS).deregister(new Member(ADDRESS, null));
        time.after(ofSeconds(1), () -> tags.cordon(Cordons.ofInstance()));

        logOf(75, "--target-group ips", ElbPresenceService::registerOnly);

        assertThat(registrations()).isZero();
    }

    @Test
    void theHealthOfACordonedMemberIsReadUntilItsDrainHasEnded() {
        tags.cordon(Cordons.ofInstance());
        api.with(ID).deregister(new Member(ID, null));

        runFor(ofMinutes(10), API);

        assertThat(aws.calls("DescribeTargetHealth").getLast().time()).isBetween(ofSeconds(30), ofSeconds(50));
    }
}
