package io.github.rollcall.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessNameTest {
    @ParameterizedTest
    @CsvSource({
        "elb-presence, SYSTEMD_EXEC_PID, 42, true",
        "lbmanager, NOTIFY_SOCKET, /run/systemd/notify, true",
        "etcd-presence, SYSTEMD_EXEC_PID, 42, true",
        "etcd-aws-cluster, SYSTEMD_EXEC_PID, 42, true",
        "elb-presence, SYSTEMD_EXEC_PID, 41, false",
        "elb-presence, INVOCATION_ID, a1, false",
        "elb-presence, NOTIFY_SOCKET, '', false",
        "own-daemon, SYSTEMD_EXEC_PID, 42, false"
    })
    void onlyOurDaemonsUnderSystemdAreRenamed(String tool, String variable, String value, boolean expected) {
        assertThat(ProcessName.applies(tool, Map.of(variable, value), 42)).isEqualTo(expected);
    }
}
