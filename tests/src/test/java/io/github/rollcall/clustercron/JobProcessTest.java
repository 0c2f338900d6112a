package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** What needs clustercron as a process of its own: {@code kill -9}, and the limit of its heap. */
@Order(2)
class JobProcessTest extends JobScene {
    private static final String OPTIONS = "--job import --no-overlap";

    @Test
    void afterKill9TheCommandIsGoneBeforeTheLockIs() throws IOException {
        String ignoresTerm = "trap 'echo >>term' TERM; echo $$ >pid; while :; do sleep 0.2; done";
        Files.writeString(folder.resolve("work"), ignoresTerm);
        ToolRunner.Run run = closedAfterwards(process("-v " + OPTIONS, "timeout 1h setsid -w sh work; echo done")
                        .start())
                .says("started");
        await().atMost(LONG).until(() -> !lines("pid").isEmpty());
        ProcessHandle command =
                ProcessHandle.of(Long.parseLong(lines("pid").get(0))).orElseThrow();
        try {
            run.handle().destroyForcibly();

            // A process that has exited, but that nobody has reaped, has no command line.
            await().atMost(LONG).until(() -> command.info().command().isEmpty());
            // The command timeout passes TERM on, so the work can get it more than once.
            assertThat(lines("term")).isNotEmpty();
            assertThat(etcd.all("/clustercron/.jobs/import/lock")).hasSize(1);
        } finally {
            command.destroyForcibly();
        }

        await().atMost(LONG).pollInterval(Duration.ofSeconds(2)).until(() -> state().equals("lost"));
        assertThat(control("jobs").exit()).isEqualTo(2);
        await().atMost(LONG).until(() -> job(OPTIONS, "true").run().exit() == 0);
        assertThat(history("import"))
                .extracting(row -> row.get("state").getAsString())
                .containsExactly("ok", "lost");
    }

    @Test
    void outputOfManyTimesTheHeapLeavesTheLast10Kb() {
        String flood = "head -c 400M /dev/zero >&2; head -c 400M /dev/zero; echo end";

        ToolRunner.Run run = process("--job import --keep-output", flood).run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out() + run.err()).isEmpty();
        assertThat(history("import").get(0).get("output").getAsString())
                .hasSize(10_000)
                .endsWith("\0end\n");
    }

    @Test
    void aBackgroundProcessThatNeverStopsPrintingDoesNoHarm() {
        ToolRunner.Run run =
                process("--job import --keep-output", "yes & sleep 1").run();

        assertThat(run.exit()).as("%s", run).isZero();
        // On a busy machine, etcd can miss clustercron's timeout of 2 seconds.
        assertThat(run.err().lines()).allMatch(line -> line.matches("store: warning: .*did not respond.*; retrying"));
    }

    @Test
    void aSlowReaderReceivesAllOutput() {
        ToolRunner.Run run = process("--job import --keep-output -o", "head -c 100000 /dev/zero; touch done")
                .under(
                        "sh",
                        "-c",
                        "\"$@\" | { until [ -e \"$0\" ]; do sleep 0.1; done; sleep 3; wc -c; }",
                        folder + "/done")
                .run();

        assertThat(run.out()).as("%s", run).isEqualTo("100000\n");
    }
}
