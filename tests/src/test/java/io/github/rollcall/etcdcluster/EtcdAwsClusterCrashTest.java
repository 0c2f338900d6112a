package io.github.rollcall.etcdcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.SmallDisk;
import io.github.rollcall.harness.ToolRunner.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tool as a process that is killed, paused or asked to end at any moment. */
class EtcdAwsClusterCrashTest {
    @TempDir
    private Path folder;

    private EtcdLab lab;

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void killedAtAnyMomentTheNextStartComesToTheSameEnd() throws Exception {
        lab = EtcdLab.cluster(3);
        Node dead = lab.nodes().get(0);
        Node newcomer = lab.replace(dead);

        for (int millis : new int[] {0, 100, 300}) {
            Run run = newcomer.process("--output", newcomer.parameters.toString())
                    .start()
                    .says("verdict ");
            Thread.sleep(millis);
            run.signal("KILL");
            run.exit();
            if (Files.exists(newcomer.parameters)) {
                assertThat(newcomer.printed()).hasSize(8);
            }
            // Not while the others elect a leader.
            await().ignoreExceptions().untilAsserted(() -> {
                assertThat(lab.members()).hasSizeBetween(2, 3);
                lab.write("/still");
            });
        }
        // After the add, before anything was written.
        try (SmallDisk full = new SmallDisk(folder.resolve("full"), "4k")) {
            Path output = folder.resolve("full/cluster");
            Files.write(folder.resolve("full/all"), new byte[4096]);
            InProcess.Run added = newcomer.tool("--output", output.toString()).run();
            assertThat(added.exit()).as("%s", added).isEqualTo(75);
        }
        assertThat(lab.members()).hasSize(3);
        InProcess.Run run = newcomer.start("--wait", "60s");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).contains("verdict rejoin");
        lab.awaitMembers(lab.nodes());
        assertThat(lab.members()).extracting(EtcdMember::name).doesNotContain(dead.id);
    }

    @Test
    void aToolThatIsPausedForLongDecidesByWhatItSeesThen() throws Exception {
        lab = EtcdLab.of(2);
        List<Node> nodes = lab.nodes();
        Run paused = nodes.get(0).process("--wait", "60s").start().says("has not reported that it has no data");
        paused.signal("STOP");
        lab.retire(nodes.get(1));
        Node other = lab.scale(2).stream().findFirst().orElseThrow();
        Thread.sleep(1_000);
        paused.signal("CONT");

        InProcess.Run run = other.begin("--wait", "60s");

        assertThat(paused.exit()).as("%s", paused).isZero();
        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(paused.out()).contains(other.id + "=").doesNotContain(nodes.get(1).id);
        assertThat(other.printed().get("ETCD_INITIAL_CLUSTER")).isEqualTo(list(paused));
    }

    @Test
    void asSignalsAskItToEndItPrintsNothing() {
        lab = EtcdLab.of(2);
        for (String signal : List.of("TERM", "INT", "HUP")) {
            InProcess.Run run =
                    lab.nodes().get(0).tool("--wait", "60s").start().says("has not reported that it has no data");

            run.signal(signal);

            assertThat(run.exit()).isEqualTo(75);
            assertThat(run.out()).isEmpty();
            assertThat(run.err()).contains("stopped by SIG" + signal + ": nothing is printed");
        }
    }

    private static String list(Run run) {
        return run.out()
                .lines()
                .filter(line -> line.startsWith("ETCD_INITIAL_CLUSTER="))
                .map(line -> line.substring("ETCD_INITIAL_CLUSTER=".length()))
                .findFirst()
                .orElseThrow();
    }
}
