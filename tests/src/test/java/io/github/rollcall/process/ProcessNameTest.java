package io.github.rollcall.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessNameTest {
    @ParameterizedTest
    @CsvSource({
        "elb-presence, SYSTEMD_EXEC_PID, 42, elb-presence",
        "lbmanager, NOTIFY_SOCKET, /run/systemd/notify, lbmanager",
        "etcd-presence, SYSTEMD_EXEC_PID, 42, EtcdPresence",
        "etcd-aws-cluster, SYSTEMD_EXEC_PID, 42, EtcdAwsCluster",
        "elb-presence, SYSTEMD_EXEC_PID, 41, java",
        "elb-presence, INVOCATION_ID, a1, java",
        "elb-presence, NOTIFY_SOCKET, '', java",
        "own-daemon, SYSTEMD_EXEC_PID, 42, java"
    })
    void onlyOurDaemonsUnderSystemdAreRenamed(String tool, String variable, String value, String expected) {
        assertThat(ProcessName.of(tool, Map.of(variable, value), 42).orElse("java"))
                .isEqualTo(expected);
    }
}
