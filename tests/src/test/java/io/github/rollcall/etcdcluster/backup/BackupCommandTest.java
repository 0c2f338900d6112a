package io.github.rollcall.etcdcluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.ToolRunner;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Tests {@code --backup} and {@code --list-backups} with real etcd and moto. */
class BackupCommandTest {
    /** Each test has its own server, because a backup contains the writes of every client. */
    private final EtcdServer etcd = EtcdServer.start();

    private final Moto moto = Moto.shared();
    private final S3Client s3 = moto.client(S3Client.builder());
    private final String bucket = Moto.name("backups");

    @TempDir
    private Path folder;

    @AfterEach
    void stopEtcd() {
        etcd.close();
    }

    @BeforeEach
    void createBucket() {
        s3.createBucket(request -> request.bucket(bucket));
    }

    @Test
    void etcdsOwnToolRestoresTheBackup() throws Exception {
        etcd.put("greeting", "a value to find again");

        Run run = backup(etcd).run();

        assertThat(run.exit()).as("%s", run).isZero();
        String key = run.out().strip();
        assertThat(keys()).containsExactly(key);
        Path file = folder.resolve("snapshot.db");
        s3.getObject(request -> request.bucket(bucket).key(key), file);
        // The restore command verifies the digest itself.
        var restore = ToolRunner.command(EtcdLab.snapshotProgram(), "snapshot", "restore")
                .args(file.toString(), "--data-dir", folder.resolve("restored").toString())
                .run();
        assertThat(restore.exit()).as("%s", restore).isZero();
        assertThat(Files.readAllBytes(folder.resolve("restored/member/snap/db")))
                .asString(StandardCharsets.ISO_8859_1)
                .contains("a value to find again");
    }

    @Test
    void theListShowsTheNewestFirstAsTableAndJson() {
        assertThat(tool("--list-backups", "--json").run().out()).isEqualTo("[]\n");
        String first = backup(etcd).run().out().strip();
        etcd.put("key", "value");
        String second = backup(etcd).run().out().strip();

        List<String> table = tool("--list-backups").run().out().lines().toList();
        JsonObject newest = JsonParser.parseString(
                        tool("--list-backups", "--json").run().out())
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject();

        assertThat(table).hasSize(3);
        assertThat(table.get(0)).matches("TIME +REVISION +SIZE +CLUSTER +ETCD +KEY");
        assertThat(table.get(1)).matches("\\S+Z +" + etcd.revision() + " +\\S+iB +\\p{XDigit}+ +3\\.\\S+ +" + second);
        assertThat(table.get(2)).endsWith(first);
        assertThat(newest.keySet())
                .containsExactly("time", "revision", "size", "cluster", "etcdVersion", "key", "group");
        assertThat(newest.get("key").getAsString()).isEqualTo(second);
    }

    @Test
    void expiredBackupsGoOnlyAfterASuccessfulBackup() {
        String[] keepOne = {"--keep-last=1", "--keep-hourly=0", "--keep-daily=0", "--keep-weekly=0"};
        backup(etcd).run().exit();
        backup(etcd).args(keepOne).args("--keep-all").run().exit();
        Run failed = backup(etcd)
                .args(keepOne)
                .args("--backup-temp-dir", "/nonexistent")
                .run();
        assertThat(failed.exit()).isEqualTo(78);
        assertThat(failed.err()).contains("--backup-temp-dir /nonexistent is not a directory");
        assertThat(backup(etcd).args(keepOne).args("--dry-run").run().err()).contains("would store");
        assertThat(keys()).hasSize(2);

        String newest = backup(etcd).args(keepOne).run().out().strip();

        assertThat(keys()).containsExactly(newest);
    }

    @Test
    void aMemberWithoutAQuorumIsNotBackedUp() {
        List<EtcdServer> cluster = EtcdServer.startCluster(2);
        try {
            cluster.get(1).kill();

            Run refused = backup(cluster.get(0)).args("--wait", "0").run();
            assertThat(refused.exit()).as("%s", refused).isIn(69, 75);
            assertThat(keys()).isEmpty();

            Run next = backup(cluster.get(0))
                    .args("--endpoints", etcd.url().toString())
                    .run();
            assertThat(next.exit()).as("%s", next).isZero();
            assertThat(next.err()).contains("trying the next member");
        } finally {
            cluster.forEach(EtcdServer::close);
        }
    }

    @Test
    void tlsAndAuthenticationAreUsed() {
        try (EtcdServer secure = EtcdServer.startWithTls();
                EtcdServer guarded = EtcdServer.start()) {
            guarded.enableAuth("secret");

            assertThat(backup(secure).args(secure.tlsOptions()).run().exit()).isZero();
            assertThat(backup(guarded).run().exit()).isEqualTo(77);
            Run run = backup(guarded).env("ETCDCTL_USER", "root:secret").run();
            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(keys()).hasSize(2);
        }
    }

    @Test
    void anOutageOfS3IsRetriedAndASignalStopsIt() {
        try (AwsProxy proxy = AwsProxy.before(moto)) {
            InProcess backup = InProcess.script("EtcdAwsCluster")
                    .aws(proxy.url())
                    .args(
                            "--backup",
                            "--backup-url",
                            "s3://" + bucket,
                            "--endpoints",
                            etcd.url().toString());
            proxy.delay(AwsProxy.ANY, 1, Duration.ofMinutes(1));
            Run stopped = backup.start();
            Awaitility.await().atMost(Run.PATIENCE).until(() -> proxy.calls(AwsProxy.ANY) > 0);
            assertThat(stopped.signal("TERM").exit()).isEqualTo(75);
            assertThat(stopped.out()).isEmpty();

            proxy.heal();
            proxy.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS);
            Run retried = backup.start().says("cannot upload the backup");
            proxy.heal();
            assertThat(retried.exit()).as("%s", retried).isZero();
            assertThat(keys()).contains(retried.out().strip());
        }
    }

    private InProcess backup(EtcdServer source) {
        return tool("--backup", "--endpoints", source.url().toString());
    }

    private InProcess tool(String... arguments) {
        return InProcess.script("EtcdAwsCluster")
                .aws(moto.url())
                .env("ROLLCALL_BACKUP_URL", "s3://" + bucket + "/etcd/")
                .args(arguments);
    }

    private List<String> keys() {
        return s3.listObjectsV2(request -> request.bucket(bucket)).contents().stream()
                .map(S3Object::key)
                .toList();
    }
}
