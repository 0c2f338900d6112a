package io.github.rollcall.elbpresence;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.SimulatedPresence;
import io.github.rollcall.harness.aws.SimulatedPresence.Run;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.tool.internal.SystemdStop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stops {@code elb-presence@} on a simulated clock. The deregistration delay is AWS's default unless a test changes it. */
class DefaultWaitsTest {
    private static final String ID = "i-1";
    private static final String PEER = "i-2";
    private static final String UNIT = "--target-group api --drain-timeout 60s --leave-on spot,scale-in ";

    private record Exit(int code, long seconds) {}

    private final Simulation time = new Simulation(180);
    private final StrictAws aws = new StrictAws(time).lag(ofSeconds(3));
    private final Balancer api = aws.targetGroup("api");
    private final ScalingInstance instance = aws.group("web").instance(ID);

    @TempDir
    Path root;

    @AfterEach
    void close() {
        time.close();
    }

    private Run serve(String options, ScalingInstance host, Path folder) {
        Run run = new ShippedUnit(folder)
                .follows(new SimulatedPresence(time, aws, options.strip()))
                .daemon(host);
        time.sleep(ofMinutes(1));
        return run;
    }

    private Run serve(String options) {
        return serve(options, instance, root);
    }

    private Exit stop(Run run) {
        new ShippedUnit(root).reportFinalStop();
        return signal(run);
    }

    private Exit signal(Run run) {
        Duration start = time.elapsed();
        run.signal();
        assertThat(time.runUntil(() -> run.exitCode() != null, ofMinutes(20))).isTrue();
        return new Exit(
                run.exitCode(), time.elapsed().minus(start).plusMillis(500).toSeconds());
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP, 300, '',              0,  60",
        "HTTP, 300, --no-take-turns, 0,  60",
        "HTTP, 300, --no-soft-drain, 75, 60",
        "TCP,  300, '',              0,  150",
        "TCP,  10,  '',              0,  150",
        "TCP,  300, --linger 0,      0,  60",
        "TCP,  300, --linger 20s,    0,  80",
        "TCP,  300, --no-soft-drain, 75, 60"
    })
    void aStopWaitsAsLongAsTheTargetNeeds(String protocol, int delay, String options, int code, int seconds) {
        api.protocol(protocol).deregistrationDelay(ofSeconds(delay)).with(PEER);

        assertThat(stop(serve(UNIT + options))).isEqualTo(new Exit(code, seconds));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300})
    void theOnlyMemberOfANetworkLoadBalancerDoesNotLinger(int delay) {
        api.protocol("TCP").deregistrationDelay(ofSeconds(delay));

        assertThat(stop(serve(UNIT))).isEqualTo(new Exit(0, 5));
    }

    /** Starts the only host with one value of {@code TARGET_GROUP}, and reports a restart with another. */
    private Run restartWith(String before, String next) {
        String group = before.replace("ARN", api.arn());
        SimulatedPresence tool = new ShippedUnit(root)
                .follows(new SimulatedPresence(time, aws, UNIT.strip().replace("api", group)));
        Map<String, String> variables = new HashMap<>(tool.timing().variables());
        variables.put("TARGET_GROUP", group);
        tool.timing().readEnvironment(variables);
        Run run = tool.daemon(instance);
        time.sleep(ofMinutes(1));
        new ShippedUnit(root).reportRestart("\n" + next.replace("ARN", api.arn()) + "\n");
        return run;
    }

    @ParameterizedTest
    @CsvSource({
        "api,      api,      true",
        "api,      green,    false",
        "api,      api:9090, false",
        "api:9090, api,      false",
        "api,      ARN,      true",
        "ARN,      api,      true",
        "api,      api:8080, true",
        "api:8080, ARN,      true",
        "api,      mistyped, true"
    })
    void theOnlyHostStaysOnlyInATargetThatItsSettingsStillName(String before, String next, boolean stays) {
        aws.targetGroup("green");

        assertThat(signal(restartWith(before, next)).code()).isZero();

        assertThat(api.registered()).hasSize(stays ? 1 : 0);
    }

    @Test
    void aSlowLookupOfTheNextTargetsKeepsTheOnlyHostRegistered() {
        aws.targetGroup("green");
        Run run = restartWith("api", "green");
        aws.afterEachCall(call -> {
            if (call.operation().equals("DescribeTargetGroups")) {
                aws.slow(ofMinutes(5), ofMinutes(5));
            }
        });

        Exit exit = signal(run);

        assertThat(exit.code()).isZero();
        assertThat(exit.seconds()).isLessThan(120);
        assertThat(api.registered()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"300, 47", "10, 197"})
    void theOnlyHostWaitsAsLongAsALingeringPeerCanBeUnlisted(int delay, long longest) {
        api.protocol("TCP").deregistrationDelay(ofSeconds(delay));
        Run run = serve(UNIT);
        new ShippedUnit(root).reportRestart();

        assertThat(signal(run).seconds()).isBetween(longest - 32, longest);

        assertThat(aws.calls("DeregisterTargets")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"'', 1", "--take-turns, 1", "--no-take-turns, 2", "--no-soft-drain, 2"})
    void twoHostsThatRestartTogetherTakeTurns(String options, int leaving) {
        List<Run> runs = List.of(
                serve(UNIT + options), serve(UNIT + options, aws.group("web").instance(PEER), root.resolve("peer")));

        runs.forEach(Run::signal);
        time.sleep(ofSeconds(50));

        assertThat(aws.calls("DeregisterTargets")).hasSize(leaving);
    }

    @Test
    void theUnitsScriptIsToldIfTheDaemonTakesNoTurns() {
        serve(UNIT + "--no-take-turns").kill();
        assertThat(root.resolve(".takes-no-turns")).hasContent("a1");

        serve(UNIT);
        assertThat(root.resolve(".takes-no-turns")).doesNotExist();
    }

    /** Without a hook, Auto Scaling shuts the instance down right after the notice. */
    @ParameterizedTest
    @CsvSource({"5, 54, 57", "100, 0, 0"})
    void aStopAfterANoticeContinuesItsDrainAndSucceeds(int after, long least, long most) {
        api.with(PEER);
        Run run = serve(UNIT);

        String log = InProcess.logOf(() -> {
            instance.setItem(MetadataServer.SPOT, "{\"action\": \"stop\", \"time\": \"2026-01-01T00:03:00Z\"}");
            time.sleep(ofSeconds(after));
            Exit exit = stop(run);
            assertThat(exit.code()).isZero();
            assertThat(exit.seconds()).isBetween(least, most);
        });

        assertThat(log).doesNotContain("error", "warning");
    }

    /** A drop-in has replaced the command, so no option asks for the wait. */
    @Test
    void theDefaultWaitNeedsNoPermissionToRead() {
        api.with(PEER);
        Run run = serve("--target-group api");
        aws.deny("DescribeTargetHealth");

        assertThat(stop(run)).isEqualTo(new Exit(0, 30));
    }

    /** The wait may last 60 seconds, and the unit's timeout is 20 seconds. */
    @ParameterizedTest
    @CsvSource({"30, 50", "999, 80"})
    void theUnitsTimeoutBeginsAfterTheWait(int waitEnds, long deadline) {
        AtomicLong latest = new AtomicLong();
        SystemdStop systemd = new SystemdStop(
                message -> latest.set(time.elapsed().toMillis() + Long.parseLong(message.split("=", 2)[1]) / 1_000),
                Map.of("INVOCATION_ID", "a1"),
                root);

        systemd.startTimeoutAfter(
                () -> time.elapsed().toSeconds() >= waitEnds, ofSeconds(60), ofSeconds(20), time.host());
        time.sleep(ofMinutes(2));

        assertThat(latest.get()).isBetween(deadline * 1_000 - 100, deadline * 1_000);
    }
}
