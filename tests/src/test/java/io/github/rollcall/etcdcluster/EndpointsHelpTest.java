package io.github.rollcall.etcdcluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import org.junit.jupiter.api.Test;

class EndpointsHelpTest {
    @Test
    void theHelpNamesNoDefaultThatAStartIgnores() {
        InProcess.Run help = InProcess.script("EtcdAwsCluster").args("--help").run();

        assertThat(help.exit()).isZero();
        assertThat(help.out().replaceAll("\\s+", " "))
                .contains("members outside the group (default: none)", "A start ignores ETCDCTL_ENDPOINTS")
                .doesNotContain("ETCD_HOST");
    }
}
