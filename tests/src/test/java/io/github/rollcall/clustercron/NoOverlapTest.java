package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code --no-overlap}. */
class NoOverlapTest extends JobScene {
    private static final String OPTIONS = "-v --job import --no-overlap";
    private static final String KEY = "/clustercron/.jobs/import/lock";

    @Test
    void aNewMasterDoesNotStartWhileTheOldOneStillRuns() throws IOException {
        Run earlier = startLongJob(OPTIONS);
        moto.ec2.stopInstances(r -> r.instanceIds(master));
        InProcess next = tool().args(line(other, OPTIONS + " --slot 438000h", "echo >>ran"));

        Run skipped = next.run();
        assertThat(skipped.exit()).isEqualTo(1);
        assertThat(skipped.err()).contains("an earlier run is still going", " by=" + master + " pid=");
        assertThat(lines("ran")).isEmpty();
        assertThat(history("import")).hasSize(1);

        finish(earlier);
        assertThat(next.run().exit()).as("the lock and the slot are free").isZero();
        assertThat(next.run().exit()).as("the slot is taken").isEqualTo(1);
        assertThat(etcd.all(KEY)).isEmpty();
    }

    @Test
    void ofManyRunsThatStartTogetherOneRuns() throws IOException {
        String script = "echo >>ran; until [ -e finish ]; do sleep 0.1; done";
        List<Run> runs = Stream.generate(
                        () -> closedAfterwards(job(OPTIONS, script).start()))
                .limit(4)
                .toList();

        await().atMost(LONG).until(() -> runs.stream().filter(Run::isAlive).count() == 1);
        Files.createFile(folder.resolve("finish"));

        assertThat(runs.stream().map(Run::exit)).containsExactlyInAnyOrder(0, 1, 1, 1);
        assertThat(lines("ran")).hasSize(1);
    }

    @Test
    void aRunTakesItsLockAgainAfterEtcdHasLostIt() throws IOException {
        Run run = startLongJob(OPTIONS);

        etcd.kill();
        etcd.loseData();
        etcd.startAgain();

        await().atMost(LONG).until(() -> !etcd.all(KEY).isEmpty());
        assertThat(job(OPTIONS, "true").run().exit()).isEqualTo(1);
        finish(run);
    }

    @Test
    void aLockThatAnotherRunTookIsReportedAndLeftAlone() throws IOException {
        Run run = startLongJob(OPTIONS);

        etcd.put(KEY, "another run");

        run.says("the lock expired and another run has started");
        finish(run);
        assertThat(etcd.all(KEY)).containsValue("another run");
    }

    @Test
    void withoutEtcdOnErrorDecides() throws IOException {
        etcd.kill();

        assertThat(job(OPTIONS, "echo >>ran").run().exit()).isEqualTo(69);
        assertThat(lines("ran")).isEmpty();
        assertThat(job(OPTIONS + " --on-error run", "true").run().exit()).isZero();
    }
}
