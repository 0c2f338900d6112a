package io.github.rollcall.etcdcluster.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the check with etcd's own command, on a snapshot of a real etcd. */
@Tag("servers")
@Tag("etcd-files")
class DatabaseCheckTest {
    private static final int PAGE = 4096;

    private static byte[] snapshot;
    private static long revision;
    private static Set<String> liveAlarms;

    @TempDir
    private Path folder;

    @BeforeAll
    static void takeSnapshot(@TempDir Path folder) throws IOException {
        try (EtcdServer etcd = EtcdServer.start();
                EtcdConnection client = etcd.connect()) {
            for (int i = 0; i < 60; i++) {
                etcd.put("key" + i, "x".repeat(i % 30 == 0 ? 10_000 : 500));
            }
            client.deleteAll("key1");
            etcd.compact();
            revision = etcd.revision();
            etcd.ask(
                    "maintenance/alarm",
                    JsonParser.parseString(
                                    "{'action': 'ACTIVATE', 'alarm': 'CORRUPT', 'memberID': '18446744073709551614'}")
                            .getAsJsonObject());
            try (EtcdMaintenance member = new EtcdMaintenance(new EtcdOptions(), etcd.url(), Duration.ofMinutes(1))) {
                liveAlarms = member.alarms();
            }
            Path file = folder.resolve("snapshot.db");
            ToolRunner.Run save = ToolRunner.command(Servers.program("etcd-client", "etcdctl"))
                    .args("--endpoints=" + etcd.url(), "snapshot", "save", file.toString())
                    .run();
            assertThat(save.exit()).as("%s", save).isZero();
            snapshot = Files.readAllBytes(file);
        }
    }

    @Test
    void anIntactSnapshotHasItsRevisionAndAlarms() throws Exception {
        DatabaseSummary summary = DatabaseCheck.check(file(snapshot));

        assertThat(summary.revision()).isEqualTo(revision);
        assertThat(summary.alarms()).containsExactly(new DatabaseSummary.Alarm(-2, "CORRUPT"));
        assertThat(liveAlarms).containsExactly("CORRUPT");
    }

    @Test
    void everyZeroedPageThatEtcdRejectsIsRejected() throws Exception {
        int rejected = 0;
        for (int page = 2; page < snapshot.length / PAGE; page++) {
            byte[] bytes = snapshot.clone();
            Arrays.fill(bytes, page * PAGE, (page + 1) * PAGE, (byte) 0);
            Path file = file(bytes);
            if (isAccepted(file)) {
                assertThat(statusOf(file)).as("page %d", page).isZero();
            } else {
                rejected++;
            }
        }
        assertThat(rejected).isGreaterThan(5);
    }

    @Test
    void randomDamageCausesNoOtherException() throws Exception {
        Random random = new Random(1);
        int rejected = 0;
        for (int round = 0; round < Tier.size(300, 20_000); round++) {
            byte[] bytes = snapshot.clone();
            for (int i = 0; i < 4; i++) {
                bytes[random.nextInt(bytes.length / PAGE) * PAGE + random.nextInt(96)] = (byte) random.nextInt();
            }
            rejected += isAccepted(file(bytes)) ? 0 : 1;
        }
        assertThat(rejected).isPositive();
    }

    @Test
    void otherFilesAreNotDatabases() {
        assertThatThrownBy(() -> DatabaseCheck.check(file(new byte[0]))).hasMessage("it has no valid meta page");
        assertThatThrownBy(() -> DatabaseCheck.check(file(new byte[1 << 16]))).hasMessage("it has no valid meta page");
        assertThatThrownBy(() -> DatabaseCheck.check(file(Arrays.copyOf(snapshot, 4 * PAGE))))
                .hasMessageStartingWith("it is shorter than");
    }

    private static boolean isAccepted(Path file) throws IOException {
        try {
            return DatabaseCheck.check(file).revision() > 0;
        } catch (DamagedDatabaseException e) {
            return false;
        }
    }

    private static int statusOf(Path file) {
        return ToolRunner.command(EtcdLab.snapshotProgram(), "snapshot", "status", file.toString())
                .run()
                .exit();
    }

    private Path file(byte[] bytes) throws IOException {
        return Files.write(folder.resolve("db"), bytes);
    }
}
