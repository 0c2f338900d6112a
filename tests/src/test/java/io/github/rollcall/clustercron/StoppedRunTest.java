package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.InProcess.Run;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code --no-overlap}, no process of a run that was stopped outlives the lock. */
class StoppedRunTest extends JobScene {
    private static final String OPTIONS = "-v --job import --no-overlap";
    private static final String LOCK = "/clustercron/.jobs/import/lock";

    /** After TERM it finishes only on request. It also ends when the folder is deleted. */
    private static final String SLOW_TO_FINISH = """
            trap 'touch term' TERM
            echo $$ >pid
            while [ -e work ] && [ ! -e finish ]; do sleep 0.1; done
            """;

    private ProcessHandle work() throws IOException {
        await().atMost(LONG).until(() -> !lines("pid").isEmpty());
        return ProcessHandle.of(Long.parseLong(lines("pid").get(0))).orElseThrow();
    }

    /** A process that has exited, but that nobody has reaped, has no command line. */
    private static boolean isRunning(ProcessHandle process) {
        return process.info().command().isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh work", "timeout 1h sh work", "setsid -w sh work"})
    void theLockIsKeptUntilTheWorkHasFinished(String command) throws IOException {
        Files.writeString(folder.resolve("work"), SLOW_TO_FINISH);
        Run run = closedAfterwards(job(OPTIONS, command + "; echo done").start());
        ProcessHandle work = work();

        run.signal("TERM").says("keeping the lock");

        await().atMost(LONG).until(() -> Files.exists(folder.resolve("term")));
        assertThat(etcd.all(LOCK)).hasSize(1);
        Files.createFile(folder.resolve("finish"));
        assertThat(run.exit()).isEqualTo(143);
        assertThat(isRunning(work)).isFalse();
        assertThat(etcd.all(LOCK)).isEmpty();
    }

    @Test
    void aTimeoutKillsWorkInAnotherProcessGroup() throws IOException {
        Files.writeString(folder.resolve("work"), SLOW_TO_FINISH);
        Run run = closedAfterwards(
                job(OPTIONS + " --timeout 10s", "timeout 1h sh work; echo done").start());
        ProcessHandle work = work();

        assertThat(run.exit()).isEqualTo(124);

        assertThat(isRunning(work)).isFalse();
        assertThat(folder.resolve("term")).exists();
    }

    @Test
    void aDaemonThatASuccessfulRunStartsIsLeftAlone() throws IOException {
        Files.writeString(folder.resolve("work"), SLOW_TO_FINISH);

        assertThat(job(OPTIONS, "sh work &").run().exit()).isZero();

        assertThat(isRunning(work())).isTrue();
        assertThat(folder.resolve("term")).doesNotExist();
        assertThat(etcd.all(LOCK)).isEmpty();
    }
}
