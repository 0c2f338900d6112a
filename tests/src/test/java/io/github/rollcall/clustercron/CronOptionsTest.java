package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What follows from the options of a job, and the mistakes that every node reports before it calls AWS. */
class CronOptionsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "elb web --slot 1h true | '--slot' looks like an option; put all options before 'elb'",
                "asg --job=secret web true | '--job' looks like an option; put all options before 'asg'",
                "alb api -v true | '-v' looks like an option",
                "asg self true --check | '--check' follows the command; put it before 'asg'",
                "asg web true secret --check --json | '--check' follows the command",
                "asg web true --explain | '--explain' follows the command",
                "--skip-exit-code 0 --job a --slot 1h asg self | --skip-exit-code 0 requires a command",
                "--slot 1month elb web true | such as 1mo",
                "--timeout-exit-code 124 elb web true | --timeout-exit-code requires --timeout",
                "--timeout 1m --timeout-exit-code 256 elb web true | expected 0 to 255",
                "--stop-exit-code -1 elb web true | expected 0 to 255",
                "--sse --job a asg self true | --sse requires --store",
                "--store s3://bucket --sse --kms-key a --job a asg self true | cannot be used together",
                "--slot 0mo elb web true | expected 1mo to 99mo",
                "--slot 1mo --grace 28d elb web true | expected less than --slot, 1mo",
                "--skip-exit-code 256 elb web | expected 0 to 255",
                "--slot 1d elb web true | --slot requires --job",
                "--grace none elb web true | --grace requires --slot",
                "--store s3://bucket/cron asg self true | --store requires --job",
                "--store https://me:secret@bucket --job a asg self true | --store is not valid",
                "--store s3://bucket/../a --job a asg self true | --store is not valid",
                "--store= --job a asg self true | --store is not valid",
                "jobs --store bucket | --store is not valid",
            })
    void aMistakeIsReportedBeforeAnyRequest(String line, String message) {
        InProcess.Run run =
                InProcess.script("ClusterCron").args(line.split(" ")).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err()).contains(message).doesNotContain("secret").hasLineCount(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"asg self -- aide --check", "elb web aide --check", "alb api aide --check"})
    void aCommandCanHaveItsOwnCheckOption(String line) {
        CronJob job = job(("-- " + line).split(" "));

        assertThat(job.command().words()).containsExactly("aide", "--check");
    }

    private static CronJob job(String... words) {
        return new CronJob(ThrottledFleetTest.options(words));
    }

    @Tag(Tier.SLOW)
    @ParameterizedTest
    @CsvSource({"jobs, true", "pause report, true", "jobs --store etcd, false"})
    void anUnreachableDefaultStoreNamesTheOption(String line, boolean isDefault) {
        InProcess.Run run = InProcess.script("ClusterCron")
                .env("ETCDCTL_ENDPOINTS", "http://127.0.0.1:1")
                .args(line.split(" "))
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(69);
        assertThat(run.err().contains("--store")).as("%s", run).isEqualTo(isDefault);
    }
}
