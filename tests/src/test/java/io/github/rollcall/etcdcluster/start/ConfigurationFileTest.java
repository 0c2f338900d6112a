package io.github.rollcall.etcdcluster.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.ToolRun;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** With {@code ETCD_CONFIG_FILE}, etcd ignores the tool's output. */
class ConfigurationFileTest {
    private static final String VARIABLE = "ETCD_CONFIG_FILE";

    private final EtcdLab lab = EtcdLab.of(1);
    private final Node first = lab.nodes().getFirst();

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    void aNodeWithoutDataFoundsNoCluster() {
        assertRefused(first);
        assertThat(first.tool("--check").env(VARIABLE, "etcd.yml").run().exit()).isEqualTo(78);

        ToolRun withoutFile = first.tool().env(VARIABLE, "").run();
        assertThat(withoutFile.out()).as("%s", withoutFile).contains("ETCD_INITIAL_CLUSTER_STATE=new");
    }

    @Test
    void aNodeWithoutDataIsNotAddedAndAMemberStillRestarts() {
        lab.startAll(List.of(first));
        Node joiner = lab.scale(2).getFirst();

        assertRefused(joiner);
        lab.write("/has/a/quorum");

        first.kill();
        ToolRun restart = first.tool().env(VARIABLE, "etcd.yml").run();
        assertThat(restart.exit()).as("%s", restart).isZero();
        assertThat(restart.out()).doesNotContain(joiner.address);
    }

    private static void assertRefused(Node node) {
        ToolRun run = node.tool().env(VARIABLE, "etcd.yml").run();
        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).contains(VARIABLE);
        assertThat(run.out()).isEmpty();
    }
}
