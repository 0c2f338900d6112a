package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that no message shows the password in a URL. */
class UrlCredentialsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            at http://root:hunter2@host:1/x failed  | at http://host:1/x failed
            http://root:hun/ter@2,x#@host           | http://host
            https://TOKEN@host/repo                 | https://host/repo
            http://a:1 and mail to a@b              | http://a:1 and mail to a@b
            s3://bucket/a@b                         | s3://bucket/a@b
            install@https://host/catalog            | install@https://host/catalog
            """)
    void aLogLineHasNoCredentials(String text, String shown) {
        assertThat(InProcess.logOf(() -> Log.of("test").info(text))).isEqualTo("test: " + shown + "\n");
    }

    @Test
    void aQuotedValueIsRedactedBeforeItIsCut() {
        assertThat(Printable.quote("http://root:hunter2 " + "x".repeat(300) + "@host"))
                .isEqualTo("'http://host'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://root:hunter2,x@127.0.0.1:9", "root:hunter2,x@127.0.0.1:9"})
    void aCommaInThePasswordDoesNotShowIt(String url) {
        InProcess status = InProcess.script("LbManager").args("status");

        for (InProcess tool : new InProcess[] {status.env("ETCDCTL_ENDPOINTS", url), status.args("--endpoints", url)}) {
            InProcess.Run run = tool.run();
            assertThat(run.exit()).as("%s", run).isEqualTo(64);
            assertThat(run.err()).contains("ETCDCTL_PASSWORD").doesNotContain("hunter2");
        }
    }

    /** The parser writes its own warnings to the process's stderr, so this test needs a process. */
    @ParameterizedTest
    @ValueSource(strings = {"--endpoints=http://root:hunter2\"x@127.0.0.1:9", "http://root:hunter2 x@127.0.0.1:9"})
    void theParserDoesNotRepeatAPassword(String argument) {
        ToolRunner.Run run =
                ToolRunner.withoutJbang("LbManager").args("status", argument).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err()).doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--status -vv", "--status --log-format=json", "--check", "--check --json"})
    void theUrlOfTheMetadataServiceHasNoPassword(String options) {
        InProcess.Run run = InProcess.script("ElbPresence")
                .env("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://root:hunter2@127.0.0.1:9")
                .args("--elb=web")
                .args(options.split(" ", -1))
                .run();

        assertThat(run.out() + run.err()).contains("127.0.0.1:9").doesNotContain("hunter2");
    }
}
