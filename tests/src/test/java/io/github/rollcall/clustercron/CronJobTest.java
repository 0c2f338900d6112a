package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.clustercron.internal.jobs.Expectation;
import io.github.rollcall.clustercron.internal.jobs.JobPlan;
import io.github.rollcall.clustercron.internal.run.CommandSettings;
import io.github.rollcall.clustercron.internal.run.CommandSettings.Feature;
import io.github.rollcall.clustercron.internal.run.Ping;
import io.github.rollcall.clustercron.internal.run.RunListener;
import io.github.rollcall.clustercron.internal.run.Slot;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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

    private static CronJob unnamed(String program) {
        return new CronJob(ThrottledFleetTest.options("--slot", "1d", "elb", "web", program));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "PGPASSWORD=secret | PGPASSWORD | false",
                "PGPASSWORD=sec/ret | PGPASSWORD | false",
                "/usr/bin/dump -p sec/ret | dump | false",
                "dump\t-p\tsecret | dump | false",
                "dump\u00a0secret | dump | false",
                "FOLDER/my app/run -p secret | my | false",
                "FOLDER/missing/dump | dump | true",
                "FOLDER/my app/missing | missing | true",
                "FOLDER/my app/a=b c | a=b c | true"
            })
    void theDefaultNameLeavesOutTextForAShell(String word, String name, boolean isPath, @TempDir Path folder)
            throws IOException {
        Files.createFile(Files.createDirectory(folder.resolve("my app")).resolve("a=b c"));

        CronJob job = unnamed(word.replace("FOLDER", folder.toString()));

        assertThat(job.name()).matches(name + "-\\p{XDigit}+");
        assertThat(job.shellText().isEmpty()).isEqualTo(isPath);
    }

    @Test
    void aJobDoesNotStartUnderAShortenedNameIfItsProgramAppears(@TempDir Path folder) throws IOException {
        Path program = folder.resolve("my job");
        CronJob early = unnamed(program.toString());

        Files.createFile(program);

        assertThat(early.name()).isEqualTo(unnamed(program.toString()).name().replace("my job-", "my-"));
        assertThat(early.shellText()).isPresent();
    }

    @Test
    void aLineThatAShellRunsKeepsItsName() {
        WithVariables tool = new WithVariables();
        InProcess.of(() -> tool)
                .env("CLUSTERCRON_COMMAND", "A=b true")
                .args("--slot", "1d", "elb", "web", "A=b", "true")
                .run();

        assertThat(tool.job.name()).startsWith("A=b-");
        assertThat(tool.job.shellText()).isEmpty();
    }

    @Test
    void invalidOptionsAreRefused() {
        assertThatThrownBy(() -> job("--no-overlap elb web true")).hasMessageContaining("requires --job");
    }

    /** Nodes of different versions share their slots only if they derive the same name. */
    @Test
    void theDefaultNameIsThatOfEarlierReleases() {
        assertThat(job("--slot=1h elb web /usr/local/bin/report daily").name()).isEqualTo("report-c29fe570a70a");
        assertThat(job("--slot=1h --job=report elb web true").name()).isEqualTo("report");
    }

    @ParameterizedTest
    @CsvSource({
        "--slot=60m elb web report a,            true",
        "--slot=1h --retries=1 elb web report a, true",
        "--slot=2h elb web report a,             false",
        "--slot=1h alb web report a,             false",
        "--slot=1h elb api report a,             false",
        "--slot=1h elb web report b,             false"
    })
    void theDefaultNameDependsOnTheSlotTheFleetAndTheCommand(String line, boolean isSame) {
        String name = job(line).name();

        assertThat(name).startsWith("report-");
        assertThat(name.equals(job("--slot=1h elb web report a").name())).isEqualTo(isSame);
    }

    @Test
    void byDefaultTheCommandRunsOnceWithoutALimitOrOutput() {
        assertThat(job("elb web report a").commandSettings())
                .isEqualTo(new CommandSettings(
                        List.of("report", "a"),
                        Set.of(),
                        Optional.empty(),
                        OptionalInt.empty(),
                        0,
                        Duration.ofSeconds(10)));
    }

    @Test
    void theLimitsReachTheCommand() {
        assertThat(job("--timeout=PT1H --timeout-exit-code=124 --retries=2 --retry-delay=PT3S elb web report")
                        .commandSettings())
                .isEqualTo(new CommandSettings(
                        List.of("report"),
                        Set.of(),
                        Optional.of(Duration.ofHours(1)),
                        OptionalInt.of(124),
                        2,
                        Duration.ofSeconds(3)));
    }

    @ParameterizedTest
    @CsvSource({"--output, SHOW_OUTPUT", "--keep-output, KEEP_OUTPUT", "--no-overlap, EXCLUSIVE"})
    void eachFlagSelectsOnlyItsFeature(String flag, Feature feature) {
        CronJob job = job(flag + " --job=a elb web true");

        assertThat(job.commandSettings().features()).containsExactly(feature);
        assertThat(job.plan(Optional.empty()).isExclusive()).isEqualTo(feature == Feature.EXCLUSIVE);
    }

    @Test
    void thePlanHasTheSlotAndADigestOfTheWholeCommand() {
        CronJob job = job("--job=a --slot=1d elb web report b");
        Optional<Slot> slot = job.slotAt(START);

        JobPlan plan = job.plan(slot);

        assertThat(plan.job()).isEqualTo("a");
        assertThat(plan.slot()).isPresent().isEqualTo(slot);
        assertThat(plan.command())
                .isPresent()
                .isEqualTo(job("--job=a --slot=1mo elb web report b").plan(slot).command())
                .isNotEqualTo(
                        job("--job=a --slot=1d elb web report c").plan(slot).command());
        assertThat(job("--job=a --slot=1d elb web").plan(slot).command()).isEmpty();
    }

    @Test
    void aRunWithoutExpectEveryKeepsTheStoredExpectation() {
        assertThat(job("--job=a elb web true")
                        .plan(Optional.empty())
                        .recording()
                        .expectation())
                .isEqualTo(new Expectation.Unchanged());
        assertThat(job("--job=a --expect-every=PT2H elb web true")
                        .plan(Optional.empty())
                        .recording()
                        .expectation())
                .isEqualTo(new Expectation.Every(Duration.ofHours(2)));
    }

    @Test
    void onlyTheHistoryOfAnUnnamedJobExpires() {
        assertThat(job("--slot=PT1H elb web true").historyRetention())
                .contains(Duration.ofDays(7).plusHours(2));
        assertThat(job("--slot=PT1H --job=a elb web").historyRetention()).isEmpty();
        assertThat(job("--slot=PT1H --expect-every=PT2H elb web true").historyRetention())
                .isEmpty();
        assertThat(job("elb web true").historyRetention()).isEmpty();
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

    @Test
    void aShellRunsTheTimersLineIfItHasShellSyntax() {
        assertThat(job("CLUSTERCRON_COMMAND", "dump && upload", "elb web dump && upload")
                        .commandSettings()
                        .words())
                .containsExactly("/bin/sh", "-c", "dump && upload");
    }
}
