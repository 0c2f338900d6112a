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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the process that follows a restart in which the host has stayed registered. The clock is simulated. */
class RestartInOutageTest {
    private static final String ID = "i-1";
    private static final String PEER = "i-2";
    private static final String WAITING = "waiting for its turn";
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

    /** A unit that is still starting reports the kind of the stop after the signal. */
    private void stop(Runnable report) {
        run.signal();
        time.sleep(ofSeconds(2));
        report.run();
        assertThat(time.runUntil(() -> run.exitCode() != null, ofMinutes(15))).isTrue();
        unit.removeReports();
    }

    /** Returns the log of a daemon that is restarted after this time. */
    private String startAndRestart(Duration uptime) {
        return InProcess.logOf(() -> {
            run = tool.daemon(instance);
            time.sleep(uptime);
            stop(unit::reportRestart);
        });
    }

    private void restartInOutage(Duration length) {
        aws.down(length);
        stop(unit::reportRestart);
    }

    @Test
    void everyRestartDuringTheOutageStaysRegistered() {
        restartInOutage(ofMinutes(60));

        for (int seconds : new int[] {1, 600, 20}) {
            assertThat(startAndRestart(ofSeconds(seconds)))
                    .doesNotContain(READY)
                    .contains(WAITING);
        }

        assertThat(aws.calls("DeregisterTargets")).isEmpty();
    }

    @Test
    void aSecondRestartAlsoStaysRegisteredIfOnlyChangesFail() {
        aws.fail("DeregisterTargets", "ServiceUnavailable", ofMinutes(60));
        stop(unit::reportRestart);

        assertThat(startAndRestart(ofSeconds(1))).doesNotContain(READY).contains("stays registered");
        assertThat(run.exitCode()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"final stop, 3", "older unit, 6"})
    void anyOtherStopDeregistersAndRemovesTheMark(String event, int withinSeconds) {
        aws.fail("DescribeTargetHealth", "ServiceUnavailable", ofSeconds(100));
        stop(unit::reportRestart);
        start(ofSeconds(5));
        Duration signal = aws.elapsed();

        stop(event.equals("final stop") ? unit::reportFinalStop : () -> {});

        assertThat(aws.calls("DeregisterTargets").get(0).time()).isLessThan(signal.plusSeconds(withinSeconds));
        assertThat(api.state(ID)).isEqualTo(State.DRAINING);
        assertThat(startAndRestart(ofSeconds(1))).doesNotContain(WAITING);
    }

    /** The unit also kills the daemon after a crash of the service. */
    @ParameterizedTest
    @CsvSource({"5, true", "120, false"})
    void theMarkSurvivesAKillUntilTheDaemonIsReady(int seconds, boolean isMarked) {
        restartInOutage(ofSeconds(100));
        start(ofSeconds(seconds));
        run.kill();

        assertThat(startAndRestart(ofSeconds(1)).contains(WAITING)).isEqualTo(isMarked);
    }

    @ParameterizedTest
    @ValueSource(strings = {"reboot or image", "late start", "garbage"})
    void theMarkAppliesOnlyToThatRestart(String event) {
        restartInOutage(ofMinutes(60));
        switch (event) {
            case "reboot or image" -> unit.boot("second");
            case "late start" -> time.sleep(ofMinutes(5));
            default -> unit.write(".restarted-in-outage", "first 99999999999999999999");
        }

        assertThat(startAndRestart(ofMinutes(1))).doesNotContain(WAITING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"no healthy host", "expired wait", "changes fail", "short outage"})
    void aBrokenReleaseIsNeverReady(String reasonToStay) {
        switch (reasonToStay) {
            case "no healthy host" -> api.failHealthChecks(ID).failHealthChecks(PEER);
            case "expired wait" -> api.failHealthChecks(PEER);
            case "short outage" -> aws.down(ofSeconds(100));
            default -> aws.fail("DeregisterTargets", "ServiceUnavailable", ofMinutes(60));
        }
        stop(unit::reportRestart);
        assertThat(api.state(ID).isRegistered()).isTrue();
        time.after(ofSeconds(5), () -> api.failHealthChecks(ID));

        assertThat(start(ofMinutes(5))).doesNotContain(READY);
    }
}
