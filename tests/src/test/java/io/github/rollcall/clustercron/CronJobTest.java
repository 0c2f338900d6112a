package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.clustercron.command.CommandSettings;
import io.github.rollcall.clustercron.command.CommandSettings.Feature;
import io.github.rollcall.clustercron.coordination.JobPlan;
import io.github.rollcall.clustercron.history.Expectation;
import io.github.rollcall.clustercron.history.Recording;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.history.RunRecord;
import io.github.rollcall.clustercron.history.Trigger;
import io.github.rollcall.clustercron.ping.Ping;
import io.github.rollcall.clustercron.ping.RunListener;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Tests how the options of a job become its name, slot, plan, command and ping. */
class CronJobTest {
    private static final Instant START = Instant.parse("2026-07-01T23:30:00Z");

    /** Passes variables to the options, as the script does. */
    @Command
    private static final class WithVariables extends Tool {
        @Mixin
        private CronOptions options;

        private CronJob job;

        @Override
        public Integer call() {
            job = new CronJob(options);
            return 0;
        }
    }

    private static CronJob job(String variable, String value, String line) {
        WithVariables tool = new WithVariables();
        InProcess.Run run = InProcess.of(() -> tool)
                .env(variable, value)
                .args("--")
                .args(line.split(" "))
                .run();
        assertThat(run.exit()).as("%s", run).isZero();
        return tool.job;
    }

    private static CronJob job(String line) {
        return new CronJob(ThrottledFleetTest.options(line.split(" ")));
    }

    @Test
    void invalidOptionsAreRefused() {
        assertThatThrownBy(() -> job("--no-overlap elb web true")).hasMessageContaining("requires --job");
    }

    @Test
    void byDefaultTheCommandRunsOnceWithoutALimit() {
        assertThat(job("elb web report a").commandSettings())
                .isEqualTo(new CommandSettings(
                        List.of("report", "a"), Set.of(), Optional.empty(), 124, 0, Duration.ofSeconds(10)));
    }

    @Test
    void theLimitsReachTheCommand() {
        assertThat(job("--timeout=PT1H --timeout-exit-code=0 --retries=2 --retry-delay=PT3S elb web report")
                        .commandSettings())
                .isEqualTo(new CommandSettings(
                        List.of("report"), Set.of(), Optional.of(Duration.ofHours(1)), 0, 2, Duration.ofSeconds(3)));
    }

    @ParameterizedTest
    @CsvSource({"--keep-output, KEEP_OUTPUT", "--no-overlap, EXCLUSIVE"})
    void eachFlagSelectsOnlyItsFeature(String flag, Feature feature) {
        CronJob job = job(flag + " --job=a elb web true");

        assertThat(job.commandSettings().features()).containsExactly(feature);
        assertThat(job.plan(START).isExclusive()).isEqualTo(feature == Feature.EXCLUSIVE);
    }

    @Test
    void thePlanHasTheSlotAndADigestOfTheWholeCommand() {
        CronJob job = job("--job=a --slot=1d elb web report b");
        Optional<Slot> slot = job.slotAt(START);

        JobPlan plan = job.plan(START);

        assertThat(plan.job()).isEqualTo("a");
        assertThat(plan.slot()).isPresent().isEqualTo(slot);
        assertThat(plan.command())
                .isPresent()
                .isEqualTo(
                        job("--job=a --slot=1mo elb web report b").plan(START).command())
                .isNotEqualTo(
                        job("--job=a --slot=1d elb web report c").plan(START).command());
        assertThat(job("--job=a --slot=1d elb web").plan(START).command()).isEmpty();
    }

    @Test
    void aRunWithoutExpectEveryKeepsTheStoredExpectation() {
        assertThat(job("--job=a elb web true").plan(START).recording().expectation())
                .isEqualTo(new Expectation.Unchanged());
        assertThat(job("--job=a --expect-every=PT2H elb web true")
                        .plan(START)
                        .recording()
                        .expectation())
                .isEqualTo(new Expectation.Every(Duration.ofHours(2)));
    }

    @ParameterizedTest
    @CsvSource({
        "--output,                  2026-07-01T00:00:00Z",
        "--time-zone=Europe/Berlin, 2026-07-01T22:00:00Z",
        "--time-zone=europe/berlin, 2026-07-01T22:00:00Z"
    })
    void theOptionChoosesTheZoneAndTheDefaultIsUtc(String option, String begin) {
        assertThat(job("--slot=1d --job=a " + option + " elb web")
                        .slotAt(START)
                        .orElseThrow()
                        .span()
                        .key())
                .isEqualTo("/clustercron/a/" + begin);
    }

    @Test
    void anUnknownZoneIsRefusedAndAJobNeedsNoSlot() {
        assertThatThrownBy(
                        () -> job("--slot=1d --job=a --time-zone=Mars elb web").slotAt(START))
                .hasMessageContaining("tz database");
        assertThat(job("elb web").slotAt(START)).isEmpty();
    }

    @Test
    void theOptionEnablesThePingAndMustBeValid() {
        assertThat(job("elb web true").listener()).isSameAs(RunListener.NONE);
        assertThat(job("--ping=http://127.0.0.1:9/a elb web true").listener()).isInstanceOf(Ping.class);
        assertThatThrownBy(() -> job("--ping=localhost elb web true").listener())
                .hasMessageContaining("--ping");
    }

    @Test
    void aMalformedPingVariableIsLoggedAndDoesNotStopTheJob() {
        String variable = "CLUSTERCRON_PING_URL";
        assertThat(job(variable, "http://127.0.0.1:9/a", "elb web true").listener())
                .isInstanceOf(Ping.class);
        assertThat(job(variable, "http://127.0.0.1:9/a", "elb web").listener()).isSameAs(RunListener.NONE);
        CronJob malformed = job(variable, "localhost", "elb web true");

        String log = InProcess.logOf(() -> assertThat(malformed.listener()).isSameAs(RunListener.NONE));

        assertThat(log).contains(variable, "no ping is sent");
    }

    @ParameterizedTest
    @CsvSource({
        "--slot=1mo, PT1M",
        "--slot=4m, PT1M",
        "--slot=1m, PT15S",
        "--slot=1h --grace=PT5M, PT5M",
        "--slot=1h --grace=none,",
        "--output,"
    })
    void theDefaultGraceIsAMinuteOrAQuarterOfTheSlot(String options, Duration grace) {
        assertThat(ThrottledFleetTest.options((options + " --job=a elb web").split(" "))
                        .gracePeriod())
                .isEqualTo(Optional.ofNullable(grace));
    }

    @Test
    void aManualRunHasNoSlotAndIsRecordedAsManual() {
        CronJob job = job("--job=a --slot=1d --now elb web true");
        Recording recording = job.plan(START).recording();

        assertThat(job.slotAt(START)).isEmpty();
        assertThat(recording.slotLength()).isEmpty();
        assertThat(recording.trigger()).isEqualTo(Trigger.MANUAL);
        assertThat(recording.started(RunIdentity.create("a", "i-1"), START))
                .extracting(RunRecord::manual)
                .isEqualTo(true);
    }
}
