package io.github.rollcall.elbpresence;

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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One process of a unit deregisters, and the next one may get reads that are older than that. The clock is simulated. */
class ReturnAfterDepartureTest {
    private static final String ID = "i-1";
    private static final String ADDRESS = "10.0.0.1";
    private static final String REGISTER = "RegisterTargets";
    private static final String API = "--target-group api";
    private static final String ALL = "--target-group api,ips --elb old";

    private final Simulation time = new Simulation(5);
    private final StrictAws aws = new StrictAws(time);
    private final Balancer api = aws.targetGroup("api").with(ID);
    private final Balancer ips = aws.ipTargetGroup("ips").with(ADDRESS).deregistrationDelay(ofMinutes(7));
    private final Balancer old = aws.classic("old").with(ID);
    private final ScalingInstance instance = aws.group("web").instance(ID);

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

    private void serveAndStop(String options) {
        Run run = runFor(ofMinutes(1), options);
        run.signal();
        assertThat(time.runUntil(() -> run.exitCode() != null, ofMinutes(5))).isTrue();
    }

    private void assertEverywhere(State expected) {
        assertThat(new State[] {api.state(ID), ips.state(ADDRESS), old.state(ID)})
                .containsOnly(expected);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 6, 60})
    void theNextProcessRegistersWhateverAReadSays(int minutes) {
        aws.staleReads(ofMinutes(minutes));
        serveAndStop(ALL);

        runFor(ofMinutes(8), ALL);

        assertEverywhere(State.HEALTHY);
        assertThat(state).isEmptyDirectory();
    }

    @Test
    void aProcessThatIsKilledDuringTheDrainLeavesTheMark() {
        aws.staleReads(ofMinutes(60));
        tool(ALL).start(instance, ElbPresenceService::deregisterOnly);
        time.sleep(ofSeconds(5));

        runFor(ofMinutes(1), ALL).kill();
        runFor(ofMinutes(8), ALL);

        assertEverywhere(State.HEALTHY);
    }

    /** The reads show the address as absent, then with the previous registration, and only then as draining. */
    @Test
    void anAddressReturnsAfterAProcessThatRanForLessThanTheLag() {
        ips.deregistrationDelay(ofMinutes(1)).deregister(new Member(ADDRESS, null));
        time.sleep(ofMinutes(2));
        aws.lag(ofSeconds(9));
        Run first = runFor(ofSeconds(5), "--target-group ips");
        first.signal();
        assertThat(time.runUntil(() -> first.exitCode() != null, ofSeconds(3))).isTrue();

        runFor(ofMinutes(5), "--target-group ips");

        assertThat(ips.state(ADDRESS)).isEqualTo(State.HEALTHY);
    }

    @Test
    void aDeregistrationWithoutAResponseCounts() {
        aws.staleReads(ofMinutes(60)).loseResponse("DeregisterTargets", 1_000);
        serveAndStop(API);

        runFor(ofSeconds(15), API);

        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
    }

    @Test
    void theNextProcessRegistersIfOnlyTheReadsFail() {
        serveAndStop(API);
        aws.fail("DescribeTargetHealth", "ServiceUnavailable", ofMinutes(60));

        runFor(ofSeconds(15), API);

        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
    }

    @Test
    void anOldReadDoesNotMakeTheProcessReadyWhileItsRegistrationFails() {
        aws.staleReads(ofMinutes(60));
        serveAndStop(API);
        aws.fail(REGISTER, "ServiceUnavailable", ofMinutes(2));

        String log = InProcess.logOf(() -> runFor(ofMinutes(3), API));

        assertThat(log).containsSubsequence("tg/api: registered", "elb-presence: ready");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHealthyHostIsReadyWhileChangesFail(boolean hasFileFromBeforeARollback) throws IOException {
        if (hasFileFromBeforeARollback) {
            Files.writeString(state.resolve(".left-tg%2Fapi"), ID);
        }
        aws.fail(request -> request.getClass().getSimpleName().matches("(Der|R)egister.*"), "ServiceUnavailable");
        serveAndStop(ALL);

        assertThat(InProcess.logOf(() -> runFor(ofSeconds(20), ALL))).contains("elb-presence: ready");

        aws.heal();
        time.sleep(ofMinutes(8));
        assertThat(aws.calls(REGISTER)).anyMatch(StrictAws.Call::isAccepted);
        assertThat(state).isEmptyDirectory();
    }

    @Test
    void aLaggingReadIsStillCheckedAgainBeforeTheProcessIsReady() {
        aws.lag(ofSeconds(8));
        api.healthyAfter(ofMinutes(1));
        serveAndStop(API);

        assertThat(InProcess.logOf(() -> runFor(ofSeconds(50), API))).doesNotContain("ready");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8})
    void anOperatorsRemovalAfterTheReturnStands(int lag) {
        aws.lag(ofSeconds(lag));
        ips.deregistrationDelay(ofSeconds(30));
        serveAndStop(ALL);
        runFor(ofSeconds(90), ALL);
        assertEverywhere(State.HEALTHY);

        api.deregister(new Member(ID, null));
        old.deregister(new Member(ID, null));
        ips.deregister(new Member(ADDRESS, null));
        time.sleep(ofMinutes(70));

        assertEverywhere(State.ABSENT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOperatorsRemovalStandsIfItsDrainIsShorterThanExpected(boolean isDelayUnknown) {
        if (isDelayUnknown) {
            aws.deny("DescribeTargetGroupAttributes");
        }
        serveAndStop(ALL);
        time.sleep(ofMinutes(8));
        ips.register(new Member(ADDRESS, null));
        runFor(ofSeconds(90), ALL);

        ips.deregistrationDelay(ofSeconds(30)).deregister(new Member(ADDRESS, null));
        time.sleep(ofMinutes(70));

        assertThat(ips.state(ADDRESS)).isEqualTo(State.ABSENT);
        assertThat(state).isEmptyDirectory();
    }

    /** Auto Scaling or a deployment tool registers the instance, and the role may only deregister it. */
    @Test
    void aRegisteredInstanceBecomesReadyAlthoughItMayNotRegister() {
        aws.deny(REGISTER);
        serveAndStop(API);
        api.register(new Member(ID, null));

        assertThat(InProcess.logOf(() -> runFor(ofMinutes(1), API))).contains("elb-presence: ready");
    }

    @Test
    void aMarkInAMachineImageHasNoEffect() {
        serveAndStop(API);
        api.with("i-2");

        tool(API).daemon(aws.group("web").instance("i-2"));
        time.sleep(ofMinutes(1));

        assertThat(aws.calls(REGISTER)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "file/folder"})
    void anUnusableStateFolderChangesNothing(String folder) throws IOException {
        Files.createFile(state.resolve("file"));
        state = state.resolve(folder);

        String log = InProcess.logOf(() -> {
            serveAndStop(API);
            runFor(ofMinutes(1), API);
        });

        assertThat(log).doesNotContain("warning", "error");
        assertThat(aws.calls(REGISTER)).hasSize(1);
        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
    }
}
