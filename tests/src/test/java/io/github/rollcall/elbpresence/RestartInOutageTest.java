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
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the process that follows a restart in which the host has stayed registered. The clock is simulated. */
class RestartInOutageTest {
    private static final String ID = "i-1";
    private static final String PEER = "i-2";
    private static final String STARTED = "started during an outage of AWS";
    private static final String READY = "elb-presence: ready";

    private final Simulation time = new Simulation(7);
    private final StrictAws aws = new StrictAws(time);
    private final Balancer api = aws.targetGroup("api").with(ID, PEER);
    private final ScalingInstance instance = aws.group("web").instance(ID);
    private final SimulatedPresence tool = new SimulatedPresence(time, aws, "--take-turns --target-group api");
    private ShippedUnit unit;
    private Run run;

    @BeforeEach
    void serve(@TempDir Path root) {
        unit = new ShippedUnit(root);
        unit.runs(tool);
        unit.reportRestart();
        start(ofMinutes(1));
    }

    @AfterEach
    void close() {
        time.close();
    }

    /** Starts the daemon, and returns what it logs in this time. */
    private String start(Duration length) {
        return InProcess.logOf(() -> {
            run = tool.daemon(instance);
            time.sleep(length);
        });
    }

    private void stop() {
        run.signal();
        assertThat(time.runUntil(() -> run.exitCode() != null, ofMinutes(15))).isTrue();
    }

    @Test
    void everyRestartDuringTheOutageStaysRegistered() {
        aws.down(ofMinutes(60));

        for (int seconds : new int[] {1, 600, 20}) {
            stop();
            assertThat(start(ofSeconds(seconds))).contains(STARTED).doesNotContain(READY);
        }

        assertThat(aws.calls("DeregisterTargets")).isEmpty();
    }

    @Test
    void aFinalStopDeregistersAndEndsTheEarlyStarts() {
        aws.down(ofSeconds(100));
        stop();
        start(ofSeconds(5));

        unit.reportFinalStop();
        stop();

        assertThat(api.state(ID)).isEqualTo(State.DRAINING);
        assertThat(start(ofSeconds(1))).doesNotContain(STARTED);
    }

    /** The unit also kills the daemon after a crash of the service. */
    @Test
    void theMarkSurvivesAKillUntilTheDaemonIsReady() {
        aws.down(ofSeconds(100));
        stop();
        start(ofSeconds(5));

        run.kill();
        assertThat(start(ofMinutes(2))).containsSubsequence(STARTED, READY);

        run.kill();
        assertThat(start(ofSeconds(1))).doesNotContain(STARTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"reboot or image", "late start", "garbage"})
    void theMarkAppliesOnlyToThatRestart(String event) {
        aws.down(ofMinutes(60));
        stop();

        switch (event) {
            case "reboot or image" -> unit.boot("second");
            case "late start" -> time.sleep(ofMinutes(5));
            default -> unit.write(".restarted-in-outage", "first 99999999999999999999");
        }

        assertThat(start(ofMinutes(1))).doesNotContain(STARTED, READY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"no healthy host", "expired wait", "changes fail"})
    void aBrokenReleaseDoesNotStartWhileReadsWork(String reasonToStay) {
        switch (reasonToStay) {
            case "no healthy host" -> api.failHealthChecks(ID).failHealthChecks(PEER);
            case "expired wait" -> api.failHealthChecks(PEER);
            default -> aws.fail("DeregisterTargets", "ServiceUnavailable", ofMinutes(60));
        }
        stop();
        assertThat(api.state(ID).isRegistered()).isTrue();

        time.after(ofSeconds(5), () -> api.failHealthChecks(ID));

        assertThat(start(ofMinutes(5))).doesNotContain(STARTED, READY);
    }
}
