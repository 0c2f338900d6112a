package io.github.rollcall.elbpresence.daemon;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.elbpresence.registration.Readiness;
import io.github.rollcall.elbpresence.registration.TargetRegistration;
import io.github.rollcall.elbpresence.registration.TargetRoute;
import io.github.rollcall.elbpresence.registration.TargetSet;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import io.github.rollcall.harness.Cordons;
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
import io.github.rollcall.loadbalancer.TargetGroupClient.Ref;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.process.MonitoringOptions;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Log;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/** Tests the daemon's own decisions on a simulated clock. It runs no command and opens no port. */
class PresenceDaemonTest {
    private static final String ID = "i-1";
    private static final String HEALTH = "DescribeTargetHealth";
    private static final String DELAY = "DescribeTargetGroupAttributes";
    private static final String NOTICES = "--leave-on spot,scale-in";

    private static final class HttpOptions {
        @Mixin
        MonitoringOptions monitoring = new MonitoringOptions();
    }

    private final Simulation time = new Simulation(61);
    private final StrictAws aws = new StrictAws(time);
    private final Balancer api = aws.targetGroup("api").deregistrationDelay(ofMinutes(1));
    private final ScalingInstance instance = aws.group("web")
            .launchHook("ready", ofMinutes(60))
            .terminationHook("drain", ofMinutes(2))
            .instance(ID);
    private Monitoring monitoring = Monitoring.none();
    private boolean isIdentityBroken;
    private PresenceDaemon daemon;
    private PresenceMonitor monitor;

    @AfterEach
    void stop() {
        time.close();
    }

    private Run start(String groups, String timingOptions, String lifecycleOptions) {
        TimingOptions timing = new TimingOptions();
        new CommandLine(timing)
                .registerConverter(Duration.class, Durations::parse)
                .parseArgs(timingOptions.isEmpty() ? new String[0] : timingOptions.split(" ", -1));
        return new SimulatedPresence(time, aws, lifecycleOptions).startOther(instance, (lifecycle, run) -> {
            TargetSet targets = new TargetSet(aws.clients(ID, 0), this::identity, Map.of(), run.host());
            targets.add(
                    List.of(), Stream.of(groups.split(" ", -1)).map(Ref::parse).toList());
            daemon = new PresenceDaemon(targets, timing, List.of(), run.shutdown(), lifecycle, monitoring, run.host());
            monitor = new PresenceMonitor(daemon, lifecycle, Map.of(), run.shutdown(), targets.changes());
            return daemon.run();
        });
    }

    private InstanceIdentity identity() {
        if (isIdentityBroken) {
            throw new IllegalStateException("a defect");
        }
        return new InstanceIdentity(ID, null, null, null);
    }

    /** Sets {@code --http}. Nothing listens, because the monitoring is never started. */
    private void withHttp() {
        HttpOptions options = new HttpOptions();
        new CommandLine(options).parseArgs("--http", "127.0.0.1:8080");
        monitoring = options.monitoring.monitoring();
    }

    private Target target() {
        return daemon.activities().get(0).target();
    }

    @Test
    void theLaunchHookWaitsForEveryTarget() {
        aws.targetGroup("slow").healthyAfter(ofMinutes(2));
        instance.launch();

        String log = InProcess.logOf(() -> {
            start("api slow", "", "--launch-hook ready");
            time.sleep(ofMinutes(1));
            assertThat(instance.completions()).isEmpty();
            assertThat(monitor.notReadyBecause()).startsWith("tg/slow");
            time.sleep(ofMinutes(2));
        });

        assertThat(instance.completions()).containsExactly("ready CONTINUE");
        assertThat(monitor.notReadyBecause()).isNull();
        assertThat(log).containsOnlyOnce("elb-presence: ready");
    }

    @ParameterizedTest
    @CsvSource({"gone, '', 78", "api, *, 77", "gone api, '',"})
    void theDaemonExitsOnlyIfEveryTargetRefuses(String groups, String denied, Integer exit) {
        aws.deny(denied);

        Run run = start(groups, "", NOTICES);
        time.sleep(ofSeconds(110));
        assertThat(run.exitCode()).isNull();
        time.sleep(ofSeconds(50));

        assertThat(run.exitCode()).isEqualTo(exit);
        assertThat(aws.calls("DeregisterTargets")).isEmpty();
    }

    @Test
    void aHostThatWaitsForItsTurnStaysReady() {
        aws.targetGroup("api").with("i-peer").failHealthChecks("i-peer");
        Run run = start("api", "--take-turns", NOTICES);
        time.sleep(ofMinutes(1));
        assertThat(monitor.status().notices()).isEmpty();

        run.signal();
        assertThat(monitor.notReadyBecause()).isNull();
        time.sleep(ofMinutes(1));

        assertThat(monitor.notReadyBecause()).isNull();
        assertThat(monitor.status().subjects().get(0).members().get(0).wanted()).isTrue();
        assertThat(monitor.status().notices())
                .singleElement()
                .satisfies(notice ->
                        assertThat(notice.text()).contains("until 2026-01-01T00:11:30Z", "tg/api must keep 1 of 2"));

        aws.targetGroup("api").passHealthChecks("i-peer");
        time.sleep(ofSeconds(33));

        assertThat(monitor.notReadyBecause()).isEqualTo("stopping");
        assertThat(monitor.status().notices()).isEmpty();
    }

    @Test
    void aDefectStopsTheDaemonWith70() {
        isIdentityBroken = true;
        time.after(Duration.ofMillis(1), () -> isIdentityBroken = false);

        Run run = start("api", "", NOTICES);
        time.sleep(ofMinutes(1));

        assertThat(run.exitCode()).isEqualTo(70);
    }

    @ParameterizedTest
    @CsvSource({"'', 0, DRAINING", "--drain-timeout 2m, 0, ABSENT", "--drain-timeout 20s, 75, DRAINING"})
    void aStopDeregistersAndReportsItsDrain(String timing, int exit, State atExit) {
        Run run = start("api", timing, NOTICES);
        time.sleep(ofMinutes(1));

        run.stop();
        time.runUntil(() -> run.exitCode() != null, ofMinutes(3));

        assertThat(run.exitCode()).isEqualTo(exit);
        assertThat(api.state(ID)).isEqualTo(atExit);
    }

    @Test
    void aFailingDeregistrationIsRetriedForTheWholeStopTimeout() {
        Run run = start("api", "", NOTICES);
        time.sleep(ofMinutes(1));
        aws.throttle("DeregisterTargets", ofMinutes(1));

        run.stop();
        time.sleep(ofMinutes(2));

        assertThat(run.exitCode()).isZero();
        assertThat(api.state(ID).isRegistered()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"'', --leave-on spot, 0", "'', --termination-hook drain, 1", "--drain-timeout 2m, --leave-on spot, 1"})
    void theDelayIsReadOnceInServiceIfADrainWillBeAwaited(String timing, String lifecycle, int reads) {
        start("api", timing, lifecycle);
        time.sleep(ofSeconds(9));
        assertThat(aws.calls(DELAY)).isEmpty();
        time.sleep(ofMinutes(10));

        assertThat(aws.calls(DELAY)).hasSize(reads);
    }

    @ParameterizedTest
    @CsvSource({"Throttling, 2", "AccessDenied, 1"})
    void onlyATransientFailureToReadTheDelayIsRetried(String error, int reads) {
        aws.fail(DELAY, error, 1);

        start("api", "--drain-timeout 2m", NOTICES);
        time.sleep(ofMinutes(10));

        assertThat(aws.calls(DELAY)).hasSize(reads);
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 20"})
    void anInstanceInServiceIsPolledOnlyForTheStatusPage(boolean hasHttp, int reads) {
        if (hasHttp) {
            withHttp();
        }
        start("api", "", NOTICES);
        time.sleep(ofMinutes(1));
        int before = aws.calls(HEALTH).size();

        time.sleep(ofMinutes(10));
        assertThat(aws.calls(HEALTH)).hasSize(before + reads);

        instance.standby();
        time.sleep(ofMinutes(2));
        assertThat(target().health().state()).hasToString(hasHttp ? "ABSENT" : "DRAINING");
        assertThat(daemon.activities()).singleElement().isInstanceOf(TargetRoute.class);
    }

    @Test
    void theStatusPageShowsAChangeByAnotherClientWithinHalfAMinute() {
        withHttp();
        start("api", "", NOTICES);
        time.sleep(ofMinutes(1));

        api.deregister(new Member(ID, null));
        time.sleep(ofSeconds(31));
        assertThat(target().isInService()).isFalse();

        instance.standby();
        time.sleep(ofMinutes(5));
        api.with(ID);
        time.sleep(ofSeconds(31));
        assertThat(target().health().isRegistered()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"deleted, false", "throttled, true"})
    void onlyAResponseOfAwsEndsTheReadiness(String event, boolean isReady) {
        withHttp();
        start("api", "", NOTICES);
        time.sleep(ofMinutes(1));

        if (event.equals("deleted")) {
            aws.delete(api);
        } else {
            aws.throttle(StrictAws.ANY, ofMinutes(60));
        }
        time.sleep(ofMinutes(6));

        assertThat(monitor.notReadyBecause() == null).isEqualTo(isReady);
        assertThat(target().isInService()).isEqualTo(isReady);
        assertThat(target().health().isRegistered()).isEqualTo(isReady);
    }

    @ParameterizedTest
    @CsvSource({
        "60,  '',                 0",
        "300, '',                 1",
        "60,  --linger 100s,      1",
        "300, --soft-drain,       0",
        "300, --drain-timeout 3m, 1"
    })
    void aDrainThatOutlastsASpotNoticeCausesOneWarning(int delay, String timing, int warnings) {
        api.deregistrationDelay(ofSeconds(delay));

        String log = InProcess.logOf(() -> {
            start("api", timing, NOTICES);
            time.sleep(ofMinutes(1));
            instance.setItem(MetadataServer.SPOT, "{\"action\": \"stop\", \"time\": \"2026-01-01T00:03:00Z\"}");
            time.sleep(ofSeconds(10));
        });

        assertThat(log.lines().filter(line -> line.contains("before the deadline")))
                .hasSize(warnings)
                .allMatch(line -> line.contains("docs/lifecycle.md#choosing-the-timeouts") && !line.contains("reduce"));
    }

    @ParameterizedTest
    @CsvSource({
        "down, true",
        "hanging, true",
        "failing registration, true",
        "initial, true",
        "initial and missing, true",
        "unhealthy and then down, true",
        "initial and unhealthy, false",
        "down and then unhealthy, false",
        "removed, false",
        "denied read, false",
        "healthy, false"
    })
    void onlyAWaitForAwsExtendsTheStart(String scene, boolean isExtended) {
        Balancer second = aws.targetGroup("second");
        api.healthyAfter(ofMinutes(scene.matches("initial.*|removed") ? 60 : 0));
        if (scene.contains("unhealthy")) {
            second.with(ID).failHealthChecks(ID);
        }
        switch (scene) {
            case "down" -> aws.down(ofMinutes(60));
            case "hanging" -> aws.slow(ofMinutes(5), ofMinutes(60));
            case "failing registration" -> aws.fail("RegisterTargets", "ServiceUnavailable", ofMinutes(60));
            case "initial and missing" -> aws.delete(second);
            case "unhealthy and then down" -> time.after(ofSeconds(20), () -> aws.down(ofMinutes(60)));
            case "down and then unhealthy" -> aws.down(ofSeconds(20));
            case "removed" -> time.after(ofSeconds(20), () -> api.deregister(new Member(ID, null)));
            case "denied read" -> aws.deny(HEALTH);
            default -> {}
        }

        start("api second", "", NOTICES);
        time.sleep(ofSeconds(89));

        List<TargetRegistration> registrations =
                daemon.activities().stream().map(TargetRegistration.class::cast).toList();
        assertThat(new Readiness(registrations, monitoring, Log.of("test")).isWaitingForAws())
                .isEqualTo(isExtended);
    }

    @Test
    void thePageNamesACordonThatExplainsARemoval() {
        withHttp();
        aws.lag(Duration.ZERO, ofSeconds(10));
        start("api", "", NOTICES);
        time.sleep(ofMinutes(2));
        aws.instance(ID).cordon(Cordons.ofInstance());
        api.deregister(new Member(ID, null));
        time.sleep(ofMinutes(3));

        String reason = Cordons.ofInstance().describe();
        assertThat(monitor.notReadyBecause()).isEqualTo("tg/api: " + reason);
        assertThat(monitor.status().subjects().getFirst().summary()).isEqualTo(reason);
        assertThat(monitor.status().subjects().getFirst().members().getFirst().wanted())
                .isFalse();
        assertThat(target().health().isRegistered()).isFalse();

        aws.instance(ID).deleteCordons();
        time.sleep(ofMinutes(2));
        assertThat(monitor.notReadyBecause()).isNull();
    }

    @Test
    void aRemovalWithoutACordonStandsAndEndsTheReads() {
        withHttp();
        start("api", "", NOTICES);
        time.sleep(ofMinutes(2));
        api.deregister(new Member(ID, null));
        time.sleep(ofMinutes(30));

        assertThat(api.state(ID).isRegistered()).isFalse();
        assertThat(aws.calls("DescribeInstances").getLast().time()).isLessThan(ofMinutes(4));
    }
}
