package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The shortest command lines, as a new user types them. */
class SafeDefaultsTest extends StoreScene {
    private ToolRunner tool(Store store) {
        return current(store);
    }

    private ToolRunner onMaster(Store store, String options, String... command) {
        return job(tool(store), group.master(), options, command);
    }

    private static ToolRunner redirected(ToolRunner tool, String redirection) {
        return tool.under("sh", "-c", "exec \"$@\" " + redirection, "sh");
    }

    @Test
    void theOutputPassesThrough() {
        Run run =
                onMaster(Store.ETCD, "", "sh", "-c", "echo rows; echo note >&2").run();

        assertThat(run.exit()).isZero();
        assertThat(run.out()).isEqualTo("rows\n");
        assertThat(run.err()).isEqualTo("note\n");
    }

    @Test
    void aWarningIsShown() {
        assertThat(onMaster(Store.ETCD, "--retries 1 --retry-delay 0", "false")
                        .run()
                        .err())
                .contains("warning: failed; retrying");
    }

    @ParameterizedTest
    @EnumSource
    void anOrdinaryRunPrintsNothingOnAnyNode(Store store) {
        Run standby = started(job(tool(store), group.other(), ONCE + " --no-overlap", "true"));
        Run master = onMaster(store, ONCE + " --no-overlap", "true").run();

        assertThat(master.exit()).as("%s", master).isZero();
        assertThat(standby.exit()).as("%s", standby).isOne();
        assertThat(master.out() + master.err() + standby.out() + standby.err()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void outputThatCannotBeWrittenFailsTheRunWithoutARetry(Store store) throws IOException {
        String script = "seq 100000; echo done >>ran";
        Run run = redirected(
                        onMaster(store, "--job report --keep-output --retries 1", "sh", "-c", script), ">/dev/full")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err())
                .contains("cannot write the job's output to standard output")
                .hasLineCount(1);
        assertThat(lines("ran")).hasSize(1);
        assertThat(tool(store).args("history", "report").run().out())
                .containsPattern("78 +failed")
                .contains("[earlier output was cut]", "cannot write the job's output");
    }

    @Test
    void keptOutputHasTheOrderOfTheJobIfBothStreamsAreOneFile() {
        String script = "for n in $(seq 200); do echo step $n; echo error $n >&2; done";
        String expected = Stream.iterate(1, n -> n <= 200, n -> n + 1)
                .map(n -> "step " + n + "\nerror " + n + "\n")
                .collect(Collectors.joining());

        Run run = redirected(onMaster(Store.S3, "--job report --keep-output", "sh", "-c", script), "2>&1")
                .run();

        assertThat(run.out()).isEqualTo(expected);
        assertThat(tool(Store.S3).args("history", "report").run().out()).endsWith(":\n" + expected.indent(2));
    }

    @ParameterizedTest
    @EnumSource
    void aJobThatExitsWithZeroAfterItsTimeoutHasFailed(Store store) {
        Run run = onMaster(store, "--job report --timeout 2s", "sh", "-c", "trap 'exit 0' TERM; sleep 600 & wait")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(124);
        assertThat(tool(store).args("history", "report").run().out()).containsPattern("124 +failed");
    }

    @Test
    void aSlotNeedsAName() {
        Run run = onMaster(Store.ETCD, "--slot 1d", "touch", "ran").run();

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains("--slot requires --job", "clustercron jobs");
        assertThat(folder.resolve("ran")).doesNotExist();
    }

    @ParameterizedTest
    @EnumSource
    void anotherNodeRunsTheJobIfTheMasterHasNoCrontab(Store store) {
        String slot = "--job report --slot 20s";

        assertThat(job(tool(store), group.other(), slot, "true").run().exit()).isZero();
        assertThat(job(tool(store), group.other(), "--job other --slot 20s --grace none", "true")
                        .run()
                        .exit())
                .isOne();
    }

    @ParameterizedTest
    @EnumSource
    void aStandbyTakesNoSlotWhileAnEarlierRunIsGoing(Store store) throws IOException {
        Run earlier = startLongJob(tool(store), "--job report --slot 20s");
        ToolRunner standby = job(tool(store), group.other(), "-v " + ONCE + " --grace 1s", "true");

        Run skipped = standby.run();

        assertThat(skipped.exit()).as("%s", skipped).isOne();
        assertThat(skipped.err()).contains("an earlier run is still going", "by=" + group.master());
        Files.createFile(folder.resolve("finish"));
        assertThat(earlier.exit()).isZero();
        assertThat(standby.run().exit()).as("the slot is free").isZero();
    }

    @ParameterizedTest
    @EnumSource
    void noOverlapWorksInEitherStore(Store store) throws IOException {
        ToolRunner next = onMaster(store, "--job report --no-overlap", "true");
        assertThat(next.run().exit()).isZero();
        Run earlier = startLongJob(tool(store), "--job report --no-overlap");

        Run skipped = next.run();

        assertThat(skipped.exit()).as("%s", skipped).isOne();
        assertThat(skipped.err()).isEmpty();
        Files.createFile(folder.resolve("finish"));
        assertThat(earlier.exit()).isZero();
        assertThat(next.run().exit()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void aMisspelledJobIsNotPaused(Store store) {
        Run pause = tool(store).args("pause", "reprot").run();
        Run jobs = tool(store).args("jobs").run();

        assertThat(pause.exit()).isEqualTo(78);
        assertThat(pause.err()).contains("there is no job 'reprot'", "--new");
        assertThat(pause.out() + jobs.out()).doesNotContain("reprot");
        assertThat(jobs.err()).contains("only runs with --job are recorded");
    }

    @Test
    void theHistoryNamesTheOptionForOutput() {
        onMaster(Store.ETCD, "--job report", "echo", "rows").run();

        assertThat(tool(Store.ETCD).args("history", "--output", "report").run().err())
                .contains("--keep-output");
    }

    @Test
    void aPersonIsToldWhyTheJobDidNotRun() {
        onMaster(Store.ETCD, ONCE, "true").run();

        assertThat(onTerminal(job(tool(Store.ETCD), group.other(), "", "true")))
                .hasLineCount(1)
                .contains("not run: this node is not the master");
        assertThat(onTerminal(onMaster(Store.ETCD, ONCE, "true")))
                .hasLineCount(1)
                .contains("the slot is taken");
        tool(Store.ETCD).args("pause", "report").run();
        assertThat(onTerminal(onMaster(Store.ETCD, "--job report", "true")))
                .hasLineCount(1)
                .contains("is paused");
    }

    private static String onTerminal(ToolRunner tool) {
        Run run = tool.under("bash", "-c", "script -qec \"${*@Q}\" /dev/null", "bash")
                .env("SHELL", "/bin/sh")
                .run();
        assertThat(run.exit()).as("%s", run).isOne();
        return run.out();
    }

    @Test
    void aLineMeansWhatItMeansInACrontab() throws IOException {
        Files.createFile(Files.createDirectory(folder.resolve("x")).resolve("old"));

        assertThat(onMaster(Store.ETCD, "", "rm -f x/*").run().exit()).isZero();
        assertThat(folder.resolve("x")).isEmptyDirectory();
        assertThat(onMaster(Store.ETCD, "", "false | gzip > db.gz").run().exit())
                .isOne();
    }

    @ParameterizedTest
    @EnumSource
    void aLineThatCannotStartLeavesTheSlotFree(Store store) {
        Run withoutBash = onMaster(store, ONCE + " --on-error run", "true | true")
                .env("PATH", "/nonexistent")
                .run();

        assertThat(withoutBash.exit()).as("%s", withoutBash).isEqualTo(78);
        assertThat(onMaster(store, ONCE, "no-such-program --all").run().exit()).isEqualTo(127);
        assertThat(onMaster(store, ONCE, "true --all").run().exit()).isZero();
    }

    @Test
    void aUnitThatSplitsTheLineDeletesNothing() throws IOException {
        Files.createFile(folder.resolve("A"));
        Files.createFile(folder.resolve("B"));

        Run run = onMaster(Store.ETCD, "", "rm", "-r", "A", ";", "ls", "B")
                .env("CLUSTERCRON_COMMAND", "rm -r A ; ls B")
                .run();

        assertThat(run.exit()).isEqualTo(78);
        assertThat(run.err()).contains("${CLUSTERCRON_COMMAND}");
        assertThat(folder.resolve("B")).exists();
    }
}
