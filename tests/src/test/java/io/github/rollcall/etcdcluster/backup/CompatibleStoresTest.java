package io.github.rollcall.etcdcluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Tier;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectLockEnabled;
import software.amazon.awssdk.services.s3.model.ObjectLockRetentionMode;

/** Runs backup, retention and restore against other stores than a plain bucket of moto. */
class CompatibleStoresTest {
    private final EtcdServer etcd = EtcdServer.start();

    @TempDir
    private Path folder;

    @AfterEach
    void stopEtcd() {
        etcd.close();
    }

    @Test
    void rclone() throws IOException {
        try (CompatibleStore store = CompatibleStore.rclone(folder)) {
            backUpPruneAndRestore(store.url(), CompatibleStore.BUCKET);
        }
    }

    @Test
    void seaweedFs() throws IOException {
        try (CompatibleStore store = CompatibleStore.seaweedFs(folder)) {
            backUpPruneAndRestore(store.url(), CompatibleStore.BUCKET, "--no-sse");
        }
    }

    @Test
    void aBucketWithObjectLock() {
        String bucket = Moto.name("locked");
        S3Client s3 = Moto.shared().client(S3Client.builder());
        s3.createBucket(request -> request.bucket(bucket).objectLockEnabledForBucket(true));
        s3.putObjectLockConfiguration(request -> request.bucket(bucket)
                .objectLockConfiguration(lock -> lock.objectLockEnabled(ObjectLockEnabled.ENABLED)
                        .rule(rule -> rule.defaultRetention(retention -> retention
                                .mode(ObjectLockRetentionMode.COMPLIANCE)
                                .days(1)))));

        backUpPruneAndRestore(Moto.shared().url(), bucket);
    }

    private void backUpPruneAndRestore(URI store, String bucket, String... options) {
        String newest = "";
        for (int round = 0; round < 2; round++) {
            // In the long form, the second backup is uploaded in parts.
            for (int i = 0; i < (round == 0 ? 1 : Tier.size(2, 40)); i++) {
                etcd.put("key" + i, "x".repeat(Tier.size(10, 1_000_000)));
            }
            Run backup = tool(store, bucket, "--backup", "--endpoints=" + etcd.url())
                    .args("--keep-last=1", "--keep-hourly=0", "--keep-daily=0", "--keep-weekly=0")
                    .args(options)
                    .run();
            assertThat(backup.exit()).as("%s", backup).isZero();
            newest = backup.out().strip();
        }

        assertThat(tool(store, bucket, "--list-backups").run().out().lines().skip(1))
                .singleElement()
                .asString()
                .contains(newest);
        Run drill = tool(store, bucket, "--verify-backup=latest", "--backup-temp-dir=" + folder)
                .env("PATH", EtcdLab.pathWithEtcd())
                .run();
        assertThat(drill.exit()).as("%s", drill).isZero();
        assertThat(drill.out()).containsPattern(etcd.revision() + " +" + Tier.size(2, 40) + " +" + newest);
    }

    private InProcess tool(URI store, String bucket, String... arguments) {
        return InProcess.script("EtcdAwsCluster")
                .aws(store)
                .env("ROLLCALL_BACKUP_URL", "s3://" + bucket + "/etcd")
                .args(arguments);
    }
}
