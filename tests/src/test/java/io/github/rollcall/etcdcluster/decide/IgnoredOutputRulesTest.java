package io.github.rollcall.etcdcluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcdcluster.ClusterScene;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IgnoredOutputRulesTest extends ClusterScene {
    @Test
    void aNodeWithoutDataIsRefusedOnlyIfEtcdHasAConfigurationFile() {
        group(A, B, C);
        assertThat(StartRules.ignoredOutput(view(A))).isEmpty();

        options.readEnvironment(Map.of("ETCD_CONFIG_FILE", "etcd.yml"));

        assertThat(StartRules.ignoredOutput(view(A))).isPresent();
    }
}
