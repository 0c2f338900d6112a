package io.github.rollcall.etcdcluster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdPathsTest {
    @TempDir
    private Path folder;

    /** A drop-in that replaces the command keeps the unit's other settings. */
    @Test
    void onlyTheShippedCommandIsRecognized() throws IOException {
        String unit = Files.readString(ToolRunner.root().resolve("examples/systemd/etcd-in-group.service"));

        assertThat(EtcdPaths.isSandboxOfEtcd(variables(unit, "ExecStart=/bin/sh -c 'type etcd && export ")))
                .isTrue();
        assertThat(EtcdPaths.isSandboxOfEtcd(variables(unit, "Environment="))).isFalse();
    }

    private static Map<String, String> variables(String unit, String lineStart) {
        return unit.lines()
                .filter(line -> line.startsWith(lineStart))
                .map(line -> line.substring(lineStart.length()).split("[= ]", -1))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    }

    @Test
    void onlyAMountPointPreventsTheFirstWriteAheadLog() throws IOException {
        Path mount = Path.of("/proc");
        Path link = Files.createSymbolicLink(folder.resolve("link"), mount);
        DataDirectory member = new DataDirectory(true, 1, 1, DataDirectory.NO_DATA.membersOnDisk(), false);

        assertThatThrownBy(() -> EtcdPaths.refuseAny(EtcdPaths.walProblems(mount, DataDirectory.NO_DATA)))
                .hasMessageContaining("/proc is a mount point");
        assertThat(EtcdPaths.walProblems(mount, member)).isEmpty();
        assertThat(EtcdPaths.walProblems(link, DataDirectory.NO_DATA)).isEmpty();
        assertThat(EtcdPaths.walProblems(folder, DataDirectory.NO_DATA)).isEmpty();
        assertThat(EtcdPaths.walProblems(null, DataDirectory.NO_DATA)).isEmpty();
    }

    /** Not even root can write to {@code /proc/sys}. */
    @ParameterizedTest
    @CsvSource({
        "/proc/sys/lib/wal,  false, /proc/sys/lib/wal, set ETCD_WAL_DIR=/proc/sys/lib/wal/wal",
        "/proc/sys/etcd/wal, false, /proc/sys/etcd,    to etcd's unit",
        "/proc/sys/etcd/wal, true,  /proc/sys/etcd,    must also own /proc/sys/etcd/wal"
    })
    void theRemedyForAWriteAheadLogGivesEtcdNoSharedDirectory(Path wal, boolean isMember, String owned, String end) {
        DataDirectory data = isMember
                ? new DataDirectory(true, 1, 1, DataDirectory.NO_DATA.membersOnDisk(), false)
                : DataDirectory.NO_DATA;

        assertThat(EtcdPaths.dataProblems(folder, wal, data))
                .singleElement()
                .satisfies(problem -> assertThat(problem.remedy())
                        .contains(owned + " exists and belongs to etcd's user")
                        .endsWith(end));
    }

    @ParameterizedTest
    @CsvSource({
        "/proc/sys/log/a.log,  /proc/sys/log/etcd, change the file to /proc/sys/log/etcd/a.log",
        "/proc/sys/etcd/a.log, /proc/sys/etcd,     to etcd's unit"
    })
    void theRemedyForALogGivesEtcdNoSharedDirectory(String log, String owned, String end) {
        Map<String, String> variables = Map.of("ETCD_LOG_OUTPUTS", log, "ETCD_ENABLE_LOG_ROTATION", "true");

        assertThat(EtcdPaths.logWarnings(variables, new EtcdVersion(3, 5, 0)))
                .singleElement()
                .satisfies(problem -> assertThat(problem.remedy())
                        .contains(owned + " exists and belongs to etcd's user")
                        .endsWith(end));
    }

    @Test
    void aSocketIsNoLogFile() throws IOException {
        Path socket = folder.resolve("journal");
        try (ServerSocketChannel journal = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            journal.bind(UnixDomainSocketAddress.of(socket));

            assertThat(EtcdPaths.logProblems(Map.of("ETCD_LOG_OUTPUTS", socket.toString()), new EtcdVersion(3, 5, 0)))
                    .singleElement()
                    .satisfies(problem -> assertThat(problem.detail()).contains("is a socket"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            4 | ''                         | OTHER=1                       | 0 | 0
            4 | default                    | OTHER=1                       | 0 | 0
            5 | stdout,systemd/journal     | OTHER=1                       | 0 | 0
            5 | default,DIR/log            | OTHER=1                       | 1 | 0
            4 | stderr,default             | ETCD_LOGGER=zap               | 1 | 0
            5 | /dev/null                  | OTHER=1                       | 0 | 0
            5 | DIR/log                    | OTHER=1                       | 0 | 0
            4 | DIR/log                    | OTHER=1                       | 0 | 1
            4 | DIR/log                    | ETCD_LOGGER=zap               | 0 | 0
            5 | DIR                        | OTHER=1                       | 1 | 0
            5 | DIR/a/log,stderr,DIR/b/log | OTHER=1                       | 0 | 2
            5 | DIR/a/b/log                | OTHER=1                       | 0 | 1
            5 | /dev/null/a,/dev/null/b    | OTHER=1                       | 2 | 0
            5 | /dev/null/a/log            | OTHER=1                       | 1 | 0
            5 | file://DIR/log             | OTHER=1                       | 0 | 0
            5 | file://DIR/my log          | OTHER=1                       | 0 | 0
            5 | file://DIR/a/log           | OTHER=1                       | 0 | 1
            5 | DIR/a/log                  | ETCD_CONFIG_FILE=etcd.yml     | 0 | 0
            5 | DIR/a/log                  | ETCD_ENABLE_LOG_ROTATION=true | 0 | 0
            4 | DIR/a/log                  | ETCD_ENABLE_LOG_ROTATION=true | 0 | 2
            """)
    void onlyALogThatPreventsTheStartIsAProblem(int minor, String outputs, String setting, int problems, int warnings) {
        String[] other = setting.split("=", 2);
        Map<String, String> variables =
                Map.of("ETCD_LOG_OUTPUTS", outputs.replace("DIR", folder.toString()), other[0], other[1]);
        EtcdVersion version = new EtcdVersion(3, minor, 0);

        assertThat(EtcdPaths.logProblems(variables, version)).hasSize(problems);
        assertThat(EtcdPaths.logWarnings(variables, version)).hasSize(warnings);
    }
}
