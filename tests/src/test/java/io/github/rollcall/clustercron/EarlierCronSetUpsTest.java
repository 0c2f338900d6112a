package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.Release;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs set-ups on version 0.4.0 and on this version. */
class EarlierCronSetUpsTest extends JobScene {
    private ToolRunner earlier() {
        return Release.V0_4_0
                .tool("ClusterCron")
                .env("ETCDCTL_ENDPOINTS", etcd.url().toString());
    }

    @Test
    void theHistoryOfARunThatTimedOutHasOnlyRowsOnStdout() {
        job("--job report --timeout 100ms", "sleep 600").run();

        ToolRun now = control("history", "report");

        assertThat(now.out())
                .hasLineCount(2)
                .isEqualTo(earlier().args("history", "report").run().out());
        assertThat(now.err()).contains("timed out");
    }

    @Test
    void theCheckWarnsAboutARedirectionThatKeepsTheJobFromStarting() {
        Path ran = folder.resolve("ran");
        String command = "sh -c 'touch " + ran + "' >> " + folder + "/missing/job.log";
        String[] line = Stream.concat(
                        Stream.of(line(master, "", "")).takeWhile(word -> !word.equals("-c")),
                        Stream.of("-c", "touch " + ran, ">>", folder + "/missing/job.log"))
                .toArray(String[]::new);
        InProcess tool = tool().env("CLUSTERCRON_COMMAND", command);

        ToolRun check = tool.args("--check").args(line).run();

        assertThat(check.exit()).as("%s", check).isZero();
        assertThat(check.out()).containsPattern("command line +warning +" + folder + "/missing does not exist");
        assertThat(tool.args(line).run().exit()).isNotZero();
        assertThat(ran).doesNotExist();
        assertThat(earlier()
                        .env("CLUSTERCRON_COMMAND", command)
                        .args(line)
                        .run()
                        .exit())
                .isZero();
        assertThat(ran).as("0.4.0 passed the redirection as arguments").exists();
    }
}
