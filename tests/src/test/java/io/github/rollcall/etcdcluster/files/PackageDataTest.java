package io.github.rollcall.etcdcluster.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.EtcdLab.Way;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a node whose data directory has a real member in the folder of Debian's package. */
@Order(3)
class PackageDataTest {
    @Test
    @Tag("servers")
    void keysAreRefusedUntilTheirFolderIsTheDataDirectory() throws IOException {
        try (EtcdLab lab = EtcdLab.cluster(1)) {
            Node node = lab.nodes().get(0);
            lab.write("/kept");
            Path folder = moveIntoPackageFolder(node);

            for (List<String> mode : List.of(List.<String>of(), List.of("--dry-run"), List.of("--check"))) {
                Run refused = node.tool(mode.toArray(String[]::new)).run();
                assertThat(refused.exit()).as("%s", refused).isEqualTo(78);
                assertThat(refused.out() + refused.err())
                        .contains("ETCD_DATA_DIR=" + folder)
                        .doesNotContain("ETCD_NAME");
            }

            Run restart = lab.bare(node)
                    .args(lab.options(folder).toArray(String[]::new))
                    .args("--output", node.parameters.toString())
                    .run();
            assertThat(restart.err()).as("%s", restart).contains("verdict restart");
            node.startEtcd(Way.ENVIRONMENT_FILE, Map.of("ETCD_DATA_DIR", folder.toString()));
            await().until(node::serves);
            assertThat(node.etcd().get("/kept")).isPresent();
        }
    }

    @Test
    void theOtherNodesFoundNoClusterUntilTheFolderIsMovedAway(@TempDir Path elsewhere) throws IOException {
        try (EtcdLab lab = EtcdLab.cluster(1)) {
            Node node = lab.nodes().get(0);
            lab.write("/kept");
            Path folder = moveIntoPackageFolder(node);
            Node other = lab.scale(2).get(0);

            try (Run waiting = other.begin("--wait", "2m").says("has not reported that it has no data")) {
                assertThat(node.tool().run().exit()).isEqualTo(78);
                assertThat(other.parameters).doesNotExist();

                Files.move(folder, elsewhere.resolve("default"));
                assertThat(node.tool().run().out()).contains("ETCD_INITIAL_CLUSTER_STATE=new");
                assertThat(waiting.exit(ToolRunner.LONG_PATIENCE))
                        .as("%s", waiting)
                        .isZero();
            }
        }
    }

    @Test
    @Tag("servers")
    void aMemberThatNeverHadAKeyIsNoObstacle() throws IOException {
        try (EtcdLab lab = EtcdLab.of(1)) {
            Node node = lab.nodes().get(0);
            node.start();
            await().until(node::serves);
            moveIntoPackageFolder(node);

            Run run = node.tool().run();

            assertThat(run.out()).as("%s", run).contains("ETCD_INITIAL_CLUSTER_STATE=new");
        }
    }

    @Test
    void aDamagedDatabaseMayHaveKeys(@TempDir Path dataDir) throws IOException {
        Files.write(
                Files.createDirectories(dataDir.resolve("default/member/snap")).resolve("db"), new byte[8192]);

        assertThatThrownBy(() -> PackageData.requireUnused(dataDir)).hasMessageContaining("cannot be read");
    }

    private static Path moveIntoPackageFolder(Node node) throws IOException {
        node.stop();
        Path folder = Files.createDirectory(node.dataDir.resolve("default"));
        Files.move(node.dataDir.resolve("member"), folder.resolve("member"));
        return folder;
    }
}
