package io.github.rollcall.lifecycle.scenes;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.aws.Balancer.State;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each scene against each caller on a simulated clock. After every step, {@link WayOutFixture} checks that no hook is
 * completed and no success is reported while the load balancer can send traffic to the instance.
 */
class WayOutTest {
    private static final String DEREGISTER = "DeregisterTargets";
    private static final String HEALTH = "DescribeTargetHealth";

    /** A cell has the exit code, and "hook" if the termination hook is completed. A dash marks a scene that cannot occur. */
    private static final String TABLE = """
            scene                      | DAEMON  | DEREGISTER_ONLY | ANNOUNCE | ETCD_PRESENCE | SCRIPT
            a notice                   | 0 hook  | 0 hook          | 0 hook   | 0 hook        | 0
            a stop                     | 0       | 0               | 0        | 0             | 0
            a notice during a stop     | 0 hook  | 0 hook          | 0 hook   | 0 hook        | 0
            a return                   | 0 hook  | -               | 0 hook   | 0 hook        | -
            a restart midway           | 0 hook  | 0 hook          | 0 hook   | 0 hook        | 0
            a successor                | 75      | 75              | 0        | 0             | 0
            a successor and a notice   | 0 hook  | 0 hook          | 0 hook   | 0 hook        | 0
            a late successor           | 0 hook  | 0 hook          | -        | -             | -
            throttling                 | 0 hook  | 0 hook          | 0 hook   | 0 hook        | 0
            a denied deregistration    | 75      | 77              | 0 hook   | 0 hook        | 77
            a denied health            | 75 hook | 75 hook         | 0 hook   | 0 hook        | 77
            a denied completion        | 75      | 75              | 75       | 75            | -
            a lagging read             | 0 hook  | 0 hook          | 0 hook   | 0 hook        | 0
            an unknown target          | 0 hook  | 78              | 0 hook   | 0 hook        | 78
            a stop in a warm pool      | 0       | -               | 0        | 0             | -
            a second launch hook       | 0       | -               | 0        | 0             | -
            a target deleted earlier   | 0 hook  | 78              | 0 hook   | 0 hook        | 78
            a target deleted midway    | 0 hook  | 0 hook          | 0 hook   | 0 hook        | 0
            an incomplete search       | 75      | 77              | -        | 75            | 77
            """;

    static Stream<Arguments> cells() {
        List<String[]> rows =
                TABLE.lines().map(line -> line.split("\\s*\\|\\s*", -1)).toList();
        return rows.stream()
                .skip(1)
                .flatMap(row -> IntStream.range(1, row.length)
                        .filter(column -> !row[column].equals("-"))
                        .mapToObj(column -> Arguments.of(row[0], Caller.valueOf(rows.get(0)[column]), row[column])));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("cells")
    void nothingIsReportedWhileTrafficCanArrive(String scene, Caller caller, String expected, @TempDir Path state) {
        AtomicReference<String> result = new AtomicReference<>();
        String log = InProcess.logOf(() -> {
            try (WayOutFixture fixture = new WayOutFixture(caller, state)) {
                play(scene, fixture);
                result.set(fixture.result());
            }
        });

        assertThat(result.get()).as("the result, with this log:%n%s", log).isEqualTo(expected);
    }

    private static void play(String scene, WayOutFixture it) {
        switch (scene) {
            case "a notice" -> scaleInAfter(it, () -> {});
            case "a stop" -> {
                it.serve();
                it.stop();
                it.simulation.sleep(ofSeconds(15));
                assertThat(it.api.state(WayOutFixture.ID)).isEqualTo(State.DRAINING);
            }
            case "a notice during a stop" -> {
                it.serve();
                it.stop();
                it.simulation.after(ofSeconds(10), it.instance::terminate);
            }
            case "a return" ->
                scaleInAfter(it, () -> {
                    it.instance.standby();
                    it.simulation.sleep(ofMinutes(2));
                    assertThat(it.api.state(WayOutFixture.ID)).isEqualTo(State.ABSENT);
                    it.instance.exitStandby();
                    it.simulation.sleep(ofSeconds(30));
                    assertThat(it.api.state(WayOutFixture.ID)).isEqualTo(State.HEALTHY);
                });
            case "a restart midway" -> {
                scaleInAfter(it, () -> {});
                it.simulation.sleep(ofSeconds(20));
                it.restart();
            }
            case "a successor" -> {
                succeedAfter(it, ofSeconds(15));
                it.simulation.sleep(ofMinutes(15));
                assertThat(it.aws.calls(DEREGISTER)).hasSize(1);
                // The successor obeys the cordon of a script.
                assertThat(it.api.state(WayOutFixture.ID))
                        .isEqualTo(it.caller == Caller.SCRIPT ? State.ABSENT : State.HEALTHY);
            }
            case "a successor and a notice" -> {
                succeedAfter(it, ofSeconds(8));
                it.simulation.after(ofSeconds(8), it.instance::terminate);
            }
            case "a late successor" -> {
                // The successor starts after the drain, and the notice arrives before the end of the linger.
                succeedAfter(it, ofSeconds(72));
                it.simulation.after(ofSeconds(3), it.instance::terminate);
            }
            case "throttling" ->
                scaleInAfter(it, () -> it.aws.throttle(DEREGISTER, ofMinutes(3)).throttle(HEALTH, ofMinutes(4)));
            case "a denied deregistration" -> {
                it.mayGiveUp = it.caller.usesKeys();
                scaleInAfter(it, () -> it.aws.deny(DEREGISTER));
            }
            case "a denied health" -> scaleInAfter(it, () -> it.aws.deny(HEALTH));
            case "a denied completion" -> scaleInAfter(it, () -> it.aws.deny("CompleteLifecycleAction"));
            case "a lagging read" -> {
                it.aws.lag(ofSeconds(8));
                // A script acts on members that AWS has already listed.
                it.serve(ofSeconds(it.caller == Caller.SCRIPT ? 9 : 3));
                it.scaleIn();
            }
            case "an unknown target" -> {
                it.named = "apy";
                scaleInAfter(it, () -> {});
                if (!it.caller.isDaemon()) {
                    assertHookTimesOut(it);
                }
            }
            case "a stop in a warm pool" -> stopInWarmPool(it);
            case "a second launch hook" -> {
                it.aws.group("web").launchHook("other", ofMinutes(60));
                stopInWarmPool(it);
            }
            case "a target deleted earlier" -> scaleInAfter(it, it::deleteTargetGroup);
            case "a target deleted midway" -> {
                scaleInAfter(it, () -> {});
                it.simulation.after(ofSeconds(20), it::deleteTargetGroup);
            }
            case "an incomplete search" -> {
                it.canSearch = false;
                scaleInAfter(it, () -> {});
                if (it.caller.usesKeys()) {
                    it.simulation.after(ofMinutes(1), it::stop);
                } else {
                    assertHookTimesOut(it);
                }
            }
            default -> throw new IllegalArgumentException(scene);
        }
    }

    private static void scaleInAfter(WayOutFixture it, Runnable preparation) {
        it.serve();
        preparation.run();
        it.scaleIn();
    }

    /** Auto Scaling stops the instance as soon as its launch hook is completed. The termination hook never waits. */
    private static void stopInWarmPool(WayOutFixture it) {
        it.aws.group("web").launchHook("ready", ofMinutes(10));
        it.lifecycleOptions += " --launch-hook ready";
        it.instance.launchIntoWarmPool();
        it.start();
        assertThat(it.simulation.runUntil(() -> !it.instance.completions().isEmpty(), ofMinutes(5)))
                .isTrue();
        it.stop();
    }

    private static void succeedAfter(WayOutFixture it, Duration time) {
        it.serve();
        it.stop();
        it.simulation.sleep(time);
        it.startSuccessor();
    }

    /** A configuration error gets no further heartbeats. */
    private static void assertHookTimesOut(WayOutFixture it) {
        it.simulation.sleep(ofMinutes(5));
        assertThat(it.instance.timeouts()).containsExactly("drain");
    }
}
