package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.PrometheusServer;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The history of a job, and the commands {@code jobs}, {@code history}, {@code pause}, {@code resume} and {@code forget}. */
class JobHistoryTest extends JobScene {
    private static final String TIME = "20\\d\\d-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ";

    @Test
    void jobsShowsTheLastRunAndKeepsTheLastSuccess() {
        Run empty = control("jobs");
        assertThat(empty.exit()).isZero();
        assertThat(empty.err()).contains("no job is recorded in etcd");
        assertThat(control("jobs", "--prometheus").err()).isEmpty();
        job("--job report", "true").run();
        Run healthy = control("jobs");
        assertThat(healthy.exit()).isZero();
        assertThat(healthy.err()).isEmpty();
        assertThat(healthy.out())
                .matches(
                        "JOB +LAST RUN +NODE +RESULT +LAST SUCCESS +STATE +SLOT +RUN AGE +SUCCESS AGE +PAUSED\nreport +%s +%s +exit 0 +%1$s +ok +- +\\d+[sm] +\\d+[sm] +-\n"
                                .formatted(TIME, master));
        JsonElement success = onlyJob().get("lastSuccess");

        Run failed = job("--job report", "exit 3").run();

        assertThat(failed.exit()).isEqualTo(3);
        assertThat(failed.err()).isEqualTo("clustercron: error: 'sh' exited with 3\n");
        assertThat(control("jobs").exit()).isEqualTo(2);
        assertThat(state()).isEqualTo("failed");
        assertThat(onlyJob().get("lastSuccess")).isEqualTo(success);
        assertThat(control("history", "report").out())
                .matches(
                        "STARTED +NODE +DURATION +ATTEMPTS +EXIT +STATE +MANUAL\n%s +%s +\\S+s +1 +3 +failed +-\n.* 0 +ok +-\n"
                                .formatted(TIME, master));
    }

    @Test
    void aJobIsRunningUntilItsCommandExits() throws IOException {
        Run run = startRecordedJob();
        assertThat(state()).isEqualTo("running");
        assertThat(control("jobs").exit()).isZero();

        finish(run);

        assertThat(state()).isEqualTo("ok");
        assertThat(etcd.all("/clustercron/.jobs/")).containsOnlyKeys("/clustercron/.jobs/report/status");
    }

    @Test
    void aJobWithoutARecentSuccessIsOverdue() {
        job("--job report --expect-every 1h", "true").run();
        assertThat(state()).isEqualTo("ok");

        job("--job report --expect-every 1s", "true").run();

        await().atMost(LONG).until(() -> state().equals("overdue"));
        assertThat(control("jobs").exit()).isEqualTo(2);
    }

    @Test
    void aCommandThatCannotStartIsAFailedRun() {
        Run run = tool().args(
                        "--instance-id", master, "--endpoint-url", moto.url().toString(), "--aws-timeout=30s")
                .args("--job", "report", "--retries", "3", "elb", web, "no-such-command")
                .run();

        assertThat(run.exit()).isEqualTo(127);
        assertThat(history("report").toString()).contains("\"state\":\"failed\",\"exit\":127,\"attempts\":0");
    }

    @Test
    void theOutputIsKeptOnlyOnRequestAndPrintedEscaped() {
        job("--job report", "echo secret >&2").run();
        job("--job report --keep-output", "echo older >&2").run();
        Run run = job("--job report --keep-output -o", "printf 'a\\033[2Jb\\rc\\302\\233\\377\\nüber\\n'")
                .run();

        assertThat(run.out()).startsWith("a\033[2Jb\rc");
        assertThat(etcd.all("/clustercron/").toString()).doesNotContain("secret");
        assertThat(control("history", "report").out())
                .endsWith(":\n  a\\x1b[2Jb\\rc\\u009b\uFFFD\n  über\n")
                .doesNotContain("older");
        assertThat(control("history", "report", "--output").out()).endsWith(":\n  older\n");
        assertThat(control("history", "report", "--json").out()).contains("a\\u001b[2Jb\\rc\\u009b");
    }

    @Test
    void aBackgroundProcessThatKeepsThePipeIsNotAwaited() throws IOException {
        Run run = job("--job report --keep-output", "sleep 300 & echo $! >pid; echo done")
                .run();
        ProcessHandle sleeper =
                ProcessHandle.of(Long.parseLong(lines("pid").get(0))).orElseThrow();
        sleeper.destroy();

        assertThat(run.exit()).isZero();
        assertThat(history("report").get(0).get("output").getAsString()).isEqualTo("done\n");
    }

    @Test
    void aPausedJobRunsNowhereAndLeavesItsSlotFree() throws IOException {
        String options = "-v --job report --slot 438000h --grace 1h";
        Run pause = control("pause", "--new", "report");
        assertThat(pause.exit()).isZero();
        assertThat(pause.err()).isEmpty();

        for (String node : nodes) {
            Run skipped = tool().args(line(node, options, "echo >>ran")).run();
            assertThat(skipped.exit()).isEqualTo(1);
            assertThat(skipped.err()).contains("the job is paused");
        }
        assertThat(lines("ran")).isEmpty();
        assertThat(state()).isEqualTo("paused");
        assertThat(control("jobs").exit()).isZero();

        assertThat(control("resume", "report").out()).isEqualTo("resumed report\n");
        assertThat(job(options, "echo >>ran").run().exit()).isZero();
        assertThat(control("resume", "report").out()).isEqualTo("report is not paused\n");
    }

    @Test
    void forgetRemovesOneJobAndKeepsItsSlot() {
        job("--job a --slot 438000h", "true").run();
        job("--job a/b", "true").run();

        assertThat(control("forget", "a").exit()).isZero();

        assertThat(onlyJob().get("job").getAsString()).isEqualTo("a/b");
        assertThat(etcd.all("/clustercron/.history/")).hasSize(1);
        assertThat(job("--job a --slot 438000h", "true").run().exit()).isEqualTo(1);
        for (String command : List.of("forget", "history", "resume")) {
            Run unknown = control(command, "a");
            assertThat(unknown.exit()).isEqualTo(78);
            assertThat(unknown.err()).contains("there is no job 'a'");
        }
    }

    @Test
    void aRunThatEndsDoesNotBringAForgottenJobBack() throws IOException {
        Run run = startRecordedJob();
        control("forget", "report");

        finish(run);

        assertThat(etcd.all("/clustercron/")).isEmpty();
    }

    @Test
    void aMalformedStatusHidesNoOtherJobAndStopsNoRun() {
        job("--job good", "true").run();
        etcd.put("/clustercron/.jobs/bad/status", "[".repeat(100_000));

        Run jobs = control("jobs");
        assertThat(jobs.exit()).isEqualTo(65);
        assertThat(jobs.out()).contains("good");
        assertThat(jobs.err()).contains("/clustercron/.jobs/bad/status").hasLineCount(1);

        assertThat(job("--job bad", "true").run().exit()).isZero();
        assertThat(control("jobs").exit()).isZero();
    }

    @Test
    void theNamesOfSubcommandsAreOrdinaryWordsInAJob() {
        Run run = tool().args(
                        "--instance-id", master, "--endpoint-url", moto.url().toString(), "--aws-timeout=30s")
                .args("--job", "history", "--spread", "jobs", "--explain", "elb", web, "pause")
                .run();
        assertThat(run.out()).as("%s", run).contains("the hash of 'jobs'");

        assertThat(control("-q", "--endpoints", etcd.url().toString(), "pause", "--new", "elb")
                        .out())
                .isEqualTo("paused elb\n");
        assertThat(control("pause", "--new", "history").out()).isEqualTo("paused history\n");
    }

    @Test
    void withoutEtcdNothingIsPrintedAsIfThereWereNoJobs() {
        etcd.kill();

        Run run = control("jobs", "--prometheus");

        assertThat(run.exit()).isEqualTo(69);
        assertThat(run.out()).isEmpty();
    }

    @Test
    void theMetricsPassPromtoolAndCoverTheAlertRules() throws Exception {
        job("--job a\"b\\c --expect-every 1h", "true").run();
        job("--job report", "exit 3").run();

        Run run = control("jobs", "--prometheus");

        assertThat(run.exit()).isEqualTo(2);
        assertThat(run.out())
                .contains("rollcall_cron_state{cron_job=\"report\",state=\"failed\"} 1\n")
                .contains("rollcall_cron_state{cron_job=\"report\",state=\"ok\"} 0\n")
                .contains("rollcall_cron_last_exit_code{cron_job=\"report\"} 3\n")
                .contains("rollcall_cron_expected_interval_seconds{cron_job=\"a\\\"b\\\\c\"} 3600.000\n");
        String rules = Files.readString(ToolRunner.root().resolve("examples/prometheus/clustercron.rules.yml"));
        assertThat(Pattern.compile("rollcall_\\w+").matcher(rules).results())
                .isNotEmpty()
                .allSatisfy(name -> assertThat(run.out()).contains("# TYPE " + name.group() + " "));
        assumeTrue(PrometheusServer.whyNot() == null, PrometheusServer.whyNot());
        ToolRunner.Run check = ToolRunner.command(PrometheusServer.promtool(), "check", "metrics")
                .start(folder, run.out());
        assertThat(check.exit()).as("%s", check).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jobs", "history", "pause", "resume", "forget"})
    void eachCommandHasItsOwnHelp(String command) {
        String help = control(command, "--help").out();

        assertThat(help)
                .contains(
                        "Usage: clustercron " + command, "--endpoints", "--store", "Example:\n  clustercron " + command)
                .doesNotContain("--slot");
        assertThat(help.lines()).allMatch(line -> line.length() <= 80);
    }

    /** The command also starts if the first attempt to record the start has timed out. */
    private Run startRecordedJob() {
        Run run = startLongJob("--job report");
        Awaitility.await()
                .until(() -> !etcd.all("/clustercron/.jobs/report/status").isEmpty());
        return run;
    }
}
