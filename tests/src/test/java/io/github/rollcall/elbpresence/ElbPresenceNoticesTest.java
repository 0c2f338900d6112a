package io.github.rollcall.elbpresence;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static io.github.rollcall.harness.MetadataServer.SPOT;
import static io.github.rollcall.harness.MetadataServer.TARGET_STATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.MetadataServer.Mood;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.NotifySocket;
import io.github.rollcall.harness.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Tests how elb-presence follows notices with {@code --leave-on}. */
class ElbPresenceNoticesTest extends InstanceScene {
    private static final String OUT = "out of service until the notice ends";
    private static final String REGISTER = "RegisterInstancesWithLoadBalancer";
    private static final String DEREGISTER = "DeregisterInstancesFromLoadBalancer";

    private final String web = moto.classic();
    private final Instant deadline = Instant.now().plusSeconds(120).truncatedTo(ChronoUnit.SECONDS);

    @TempDir
    Path folder;

    ElbPresenceNoticesTest() {
        super(Moto.shared());
    }

    private InProcess watching(String... more) {
        return elbPresence("--elb", web, "--leave-on", "spot,scale-in").args(more);
    }

    @ParameterizedTest
    @ValueSource(strings = {"spot", "scale-in", "rebalance", "maintenance"})
    void leavesOnANoticeAndReturnsWhenItEnds(String reason) {
        Run run = started(elbPresence("--elb", web, "--leave-on", reason)).says("ready");

        metadata.spotNotice("hibernate", deadline)
                .targetState("Standby")
                .rebalanceNotice(Instant.now())
                .scheduledEvent("system-reboot", "active", deadline);
        run.says(OUT);
        assertThat(moto.members(web)).isEmpty();
        assertThat(run.err()).contains("reason=" + reason);

        metadata.forgetTokens()
                .without(SPOT)
                .targetState("InService")
                .rebalanceNotice(Instant.now().minus(Duration.ofHours(1)))
                .scheduledEvent("system-reboot", "canceled", deadline);
        run.says("ready", 2);
        assertThat(moto.members(web)).containsExactly(id);

        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();
        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void aDaemonLeavesOnASpotNoticeByDefault() {
        Run run = started(elbPresence("--elb", web)).says("ready");

        metadata.spotNotice("terminate", deadline);
        run.says(OUT);

        assertThat(moto.members(web)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--leave-on=none", "--instance-id=ID", "--register-only"})
    void noNoticeIsReadUnlessADaemonRepresentsThisInstance(String option) {
        metadata.spotNotice("terminate", deadline).targetState("Terminated");

        started(elbPresence("--elb", web, option.replace("ID", id))).says("registered");

        assertThat(moto.members(web)).containsExactly(id);
        assertThat(metadata.requests(SPOT) + metadata.requests(TARGET_STATE)).isZero();
    }

    @Test
    void noneClearsTheNoticesBeforeIt() {
        metadata.targetState("Detached");

        assertThat(watching("--register-only", "--leave-on", "none").run().exit())
                .isZero();

        assertThat(moto.members(web)).containsExactly(id);
        assertThat(metadata.requests(TARGET_STATE)).isZero();
    }

    @Test
    void inAWarmPoolItFinishesStartingAndDoesNotRegister() {
        metadata.targetState("Warmed:Stopped").failing(TARGET_STATE, 1);
        NotifySocket systemd = closedAfterwards(new NotifySocket(folder));

        Run run = started(watching().env("NOTIFY_SOCKET", systemd.path().toString()))
                .says(OUT);

        eventually(() -> systemd.said().contains("READY=1"));
        assertThat(aws.calls(REGISTER)).isZero();
        metadata.targetState("InService");
        run.says("ready");
        assertThat(moto.members(web)).containsExactly(id);
    }

    @Test
    void aStartUnderANoticeRemovesAnEarlierRegistration() {
        elbPresence("--register-only", "--elb", web).run();
        metadata.spotNotice("terminate", deadline);

        started(watching()).says(OUT);

        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void theCommandRunsOnAndTheStopRepeatsNothing() throws Exception {
        Path stopped = folder.resolve("stopped");
        String server = "trap 'touch " + stopped + "; exit 0' TERM; while :; do sleep 0.05; done";
        Run run = started(watching("--drain-timeout", "1m", "--linger", "1s", "--", "sh", "-c", server))
                .says("ready");

        metadata.targetState("Standby");
        run.says(OUT);
        assertThat(stopped).doesNotExist();
        aws.cut(AwsProxy.ANY, ALWAYS);

        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();
        assertThat(Files.exists(stopped)).isTrue();
        assertThat(aws.calls(DEREGISTER)).isOne();
        assertThat(run.count("lingering")).isOne();
    }

    @Test
    void thePageSaysThatAMissingTargetGroupIsNotFound() throws Exception {
        int port = Ports.next();
        started(watching("--target-group", "missing", "--http", "127.0.0.1:" + port))
                .says("ready");

        assertThat(get(port, "/").body()).contains(">not found</p>").doesNotContain("not checked yet");
    }

    @Test
    void theReasonAndTheDeadlineAreShownEverywhere() throws Exception {
        int port = Ports.next();
        Run run = started(watching("--http", "127.0.0.1:" + port)).says("ready");

        metadata.spotNotice("terminate", deadline);
        run.says(OUT);

        String line = "absent (spot): Spot interruption (terminate), deadline " + deadline;
        assertThat(run.err()).contains("reason=spot deadline=" + deadline);
        assertThat(get(port, "/readyz").statusCode()).isEqualTo(503);
        assertThat(get(port, "/readyz").body()).contains(line);
        assertThat(get(port, "/status.json").body()).contains(line);
        assertThat(get(port, "/").body()).contains(line);
        assertThat(get(port, "/metrics").body())
                .contains("rollcall_lifecycle_absent{reason=\"spot\"} 1.0")
                .contains("rollcall_lifecycle_absent{reason=\"scale-in\"} 0.0")
                .contains("rollcall_lifecycle_deadline_timestamp_seconds " + (double) deadline.getEpochSecond())
                .contains("rollcall_target_in_service{target=\"elb/" + web + "\"} 0.0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"THROTTLED", "GARBAGE"})
    void aFailingMetadataServiceChangesNothing(Mood fault) {
        Run run = started(watching()).says("ready");
        metadata.is(fault);
        run.says("notices can be missed");
        assertThat(aws.calls(DEREGISTER)).isZero();

        metadata.spotNotice("stop", deadline).is(Mood.WELL);
        run.says(OUT).says("lifecycle: recovered");
        metadata.is(fault);
        run.says("notices can be missed", 2);
        metadata.is(Mood.WELL);
        awaitPolls(SPOT);

        assertThat(aws.calls(REGISTER)).isOne();
        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void aHangingHealthRequestDoesNotDelayTheDeregistration() {
        Run run =
                started(watching("--reassert", "100ms", "--aws-timeout", "1h")).says("ready");
        aws.delay("DescribeInstanceHealth", ALWAYS, Duration.ofMinutes(10));
        awaitPolls(SPOT);

        metadata.spotNotice("terminate", deadline);

        run.says(OUT);
        assertThat(moto.members(web)).isEmpty();
    }

    @Test
    void aDeregistrationIsRetriedBeyondTheStopTimeout() {
        Run run =
                started(watching("--stop-timeout", "1s", "--aws-retries", "0")).says("ready");
        aws.throttle(DEREGISTER, ALWAYS);
        metadata.targetState("Standby");
        run.says("may still be registered");

        aws.heal();

        eventually(() -> moto.members(web).isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"30,150s,true", "300,0s,true", "30,0s,false"})
    void warnsIfTheDrainCannotFinishInTime(String delaySeconds, String linger, boolean isLate) {
        String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
        moto.elbv2.modifyTargetGroupAttributes(r -> r.targetGroupArn(moto.arn(api))
                .attributes(a -> a.key("deregistration_delay.timeout_seconds").value(delaySeconds)));
        metadata.spotNotice("terminate", deadline);

        Run run = started(elbPresence("--target-group", api, "--leave-on", "spot", "--linger", linger));

        if (isLate) {
            run.says("warning: the drain cannot finish before the deadline");
        } else {
            eventually(() -> aws.calls("DescribeTargetGroupAttributes") > 0);
            awaitPolls(SPOT);
            assertThat(run.err()).doesNotContain("warning");
        }
    }

    @Test
    void oneShotCommandsDoNotRegisterUnderANotice() {
        metadata.targetState("Warmed:Running");

        assertThat(watching("--register-only").run().exit()).isZero();
        assertThat(watching("--register-only", "--wait", "1m").run().exit()).isEqualTo(75);
        assertThat(watching("--dry-run").run().out()).startsWith("would stay out of all of these");
        assertThat(aws.calls(REGISTER)).isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--leave-on spot,scalein|--leave-on contains 'scalein': expected spot, scale-in",
                "--leave-on spot,|--leave-on contains ''",
                "--launch-hook a;b|--launch-hook is 'a;b'",
                "--launch-hook a --termination-hook a|expected two different hooks",
                "--register-only --launch-hook a|needs --wait",
                "--everywhere|--everywhere needs --deregister-only",
                "--deregister-only --everywhere|cannot be combined"
            })
    void aWrongOptionIsAUsageError(String options, String message) {
        Run run = elbPresence("--elb", web).args(options.split(" ")).run();

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains(message);
        assertThat(metadata.requests(MetadataServer.SPOT) + aws.calls(AwsProxy.ANY))
                .isZero();
    }

    @Test
    void credentialsAreReadFromTheBotoFile() throws Exception {
        Path boto = Files.writeString(
                folder.resolve("boto"),
                "[Credentials]\naws_access_key_id = AKIAFROMBOTO\naws_secret_access_key = secret\n");

        Run run = elbPresence("--register-only", "--elb", web)
                .env("AWS_ACCESS_KEY_ID", null)
                .env("AWS_SECRET_ACCESS_KEY", null)
                .env("BOTO_CONFIG", boto.toString())
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(aws.accessKeys()).containsExactly("AKIAFROMBOTO");
    }
}
