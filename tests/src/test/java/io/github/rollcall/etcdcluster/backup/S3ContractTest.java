package io.github.rollcall.etcdcluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.internal.s3.Encryption;
import io.github.rollcall.aws.internal.s3.PrefixGuard;
import io.github.rollcall.aws.internal.s3.S3Bucket;
import io.github.rollcall.aws.internal.s3.S3Bucket.Outcome;
import io.github.rollcall.aws.internal.s3.S3Location;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.history.GroupId;
import io.github.rollcall.etcdcluster.history.Provenance;
import io.github.rollcall.etcdcluster.snapshot.Snapshot;
import io.github.rollcall.etcdcluster.snapshot.TestDatabase;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.S3Proxy;
import io.github.rollcall.harness.aws.ContractRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/** What slots and backups assume about S3. The tests run against {@link S3Proxy}, or with {@code tests/run --aws} in the caller's account. */
@Tag("aws")
@Execution(ExecutionMode.SAME_THREAD)
class S3ContractTest {
    private static final int WRITERS = 6;
    private static final int ROUNDS = 5;

    private static final int PART_BYTES = 32 << 20;

    private static S3Proxy standIn;
    private static ContractRun run;
    private static S3Bucket bucket;

    @BeforeAll
    static void createBucket() {
        if (ContractRun.usesCallersAccount()) {
            run = ContractRun.inCallersAccount();
        } else {
            standIn = S3Proxy.before(Moto.shared());
            run = ContractRun.inStandIn(standIn.url(), Moto.shared().url());
        }
        bucket = new S3Bucket(run.clients(), run.createBucket(), new Encryption.BucketDefault());
    }

    @AfterAll
    static void removeBucket() {
        try (S3Proxy _ = standIn) {
            run.close();
        }
    }

    @Test
    void aRacedCreationHasOneWinner() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            String key = "created/" + round;

            assertOneWinner(key, text -> bucket.create(key, text));
        }
    }

    @Test
    void aRacedReplacementHasOneWinner() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            String key = "replaced/" + round;
            String etag = bucket.write(key, "old");

            assertOneWinner(key, text -> bucket.replace(key, text, etag));
        }
    }

    /** Lets all writers start at the same moment. A writer repeats its request after a conflict, as clustercron does. */
    private static void assertOneWinner(String key, Function<String, Outcome> write) throws Exception {
        CyclicBarrier start = new CyclicBarrier(WRITERS);
        List<Callable<Outcome>> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
            String text = "writer " + i;
            writers.add(() -> {
                start.await();
                Outcome outcome = write.apply(text);
                for (int repeats = 0; outcome instanceof Outcome.Conflict && repeats < 20; repeats++) {
                    outcome = write.apply(text);
                }
                return outcome;
            });
        }
        List<S3Bucket.Text> winners = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
        try {
            List<Future<Outcome>> outcomes = threads.invokeAll(writers);
            for (int i = 0; i < WRITERS; i++) {
                if (outcomes.get(i).get() instanceof Outcome.Applied applied) {
                    winners.add(new S3Bucket.Text("writer " + i, applied.etag()));
                }
            }
        } finally {
            threads.shutdownNow();
        }

        assertThat(winners)
                .as("the winners of %s", key)
                .containsExactly(bucket.read(key).orElseThrow());
    }

    @Test
    void aMultipartBackupKeepsItsContentItsMetadataAndItsChecksum(@TempDir Path folder) throws IOException {
        // Some compatible stores have no server-side encryption. A tool needs --no-sse there.
        Encryption encryption =
                Boolean.getBoolean("rollcall.aws.no-sse") ? new Encryption.BucketDefault() : new Encryption.S3Managed();
        BackupStore store = (BackupStore) S3BackupStore.open(
                run.clients(), new S3Location(bucket.name(), "etcd/"), encryption, PrefixGuard.none());
        byte[] bytes = TestDatabase.withDigest(TestDatabase.of(7, PART_BYTES + (1 << 20)));
        Provenance provenance = Provenance.unnumbered(
                GroupId.named("etcd für Tests"), List.of(BackupScene.member(1), BackupScene.member(2)), false);
        Snapshot.Origin origin = new Snapshot.Origin(
                Instant.parse("2026-03-02T12:00:00Z"), 1, 7, "3.5.30", Snapshot.Quorum.CONFIRMED, 0, List.of());
        Backup backup;
        try (Snapshot snapshot = Snapshot.receive(origin, folder, out -> out.write(bytes))) {
            backup = store.upload(snapshot, provenance);
        }

        assertThat(store.list()).containsExactly(backup);
        assertThat(store.describe(backup).orElseThrow().provenance()).isEqualTo(provenance);
        HeadObjectResponse head = run.clients()
                .client(S3Client.builder())
                .headObject(r -> r.bucket(bucket.name()).key(backup.key()).checksumMode(ChecksumMode.ENABLED));
        assertThat(head.eTag())
                .as("the ETag, which ends with the number of parts")
                .endsWith("-2\"");
        // A compatible store such as SeaweedFS does not return this checksum. A restore does not need it.
        if (head.checksumCRC32() != null || System.getenv("AWS_ENDPOINT_URL_S3") == null) {
            assertThat(head.checksumCRC32()).as("S3's checksum").startsWith(checksumOfParts(bytes));
        }

        // The download fails unless the SHA-256 digest matches both the content and the key.
        S3BackupStoreTest.download(store, backup, folder.resolve("copy"));
        assertThat(Arrays.mismatch(Files.readAllBytes(folder.resolve("copy")), bytes))
                .as("the first byte that differs")
                .isEqualTo(-1);
        assertThat(store.delete(backup))
                .as("retention recognizes the backup by its metadata")
                .isTrue();
    }

    /** Returns S3's checksum of an object with two parts, which is the checksum of the checksums of the parts. */
    private static String checksumOfParts(byte[] bytes) {
        byte[] ofParts = ByteBuffer.allocate(2 * Integer.BYTES)
                .put(crc32(bytes, 0, PART_BYTES))
                .put(crc32(bytes, PART_BYTES, bytes.length))
                .array();
        return Base64.getEncoder().encodeToString(crc32(ofParts, 0, ofParts.length));
    }

    private static byte[] crc32(byte[] bytes, int from, int to) {
        CRC32 crc = new CRC32();
        crc.update(bytes, from, to - from);
        return ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array();
    }
}
