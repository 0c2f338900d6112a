package io.github.rollcall.etcdcluster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.s3.Encryption;
import io.github.rollcall.aws.internal.s3.PrefixGuard;
import io.github.rollcall.aws.internal.s3.S3Location;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.history.Provenance;
import io.github.rollcall.etcdcluster.snapshot.BackupProgress;
import io.github.rollcall.etcdcluster.snapshot.Snapshot;
import io.github.rollcall.etcdcluster.snapshot.TestDatabase;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.S3Proxy;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/** Tests the store against moto, and against responses that S3 would not send. */
class S3BackupStoreTest {
    private static final Instant NOON = Instant.parse("2026-03-02T12:00:00Z");
    private static final String NAME = "20260302T120000.000Z_abc_r7_v3.5.16_0123456789abcdef.db";

    private final Moto moto = Moto.shared();
    private final S3Client s3 = moto.client(S3Client.builder());
    private final String bucket = Moto.name("backups");
    private final BackupStore store = store(moto.url(), null);

    @TempDir
    private Path folder;

    @BeforeEach
    void createBucket() {
        s3.createBucket(request -> request.bucket(bucket));
    }

    @ParameterizedTest
    @ValueSource(ints = {4096, 33 << 20})
    void aBackupIsEncryptedAndDownloadsUnchanged(int size) throws Exception {
        byte[] bytes = snapshotBytes(size);
        Backup backup = upload(store, bytes);
        Path file = folder.resolve("copy");

        download(store, backup, file);

        assertThat(Arrays.equals(Files.readAllBytes(file), bytes)).isTrue();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(store.list()).containsExactly(backup);
        assertThat(s3.headObject(r -> r.bucket(bucket).key(backup.key())).serverSideEncryption())
                .isEqualTo(ServerSideEncryption.AES256);
        assertThat(store.delete(backup)).isTrue();
        assertThat(store.list()).isEmpty();
        assertThat(store.delete(backup)).as("a second node deletes it too").isTrue();
    }

    @Test
    void aLifecycleRuleThatIsAddedLaterCausesOneWarning() throws Exception {
        try (S3Proxy proxy = S3Proxy.before(moto);
                InProcess.Recording log = new InProcess.Recording()) {
            BackupStore expiring = store(proxy.url(), null);
            upload(expiring, snapshotBytes(4096));
            assertThat(log.err()).doesNotContain("warning");

            proxy.expire(".*", "daily");
            upload(expiring, snapshotBytes(4096));
            Backup last = upload(expiring, snapshotBytes(4096));

            assertThat(log.err()).containsOnlyOnce("warning").contains("lifecycle rule 'daily'", "empty cluster");
            assertThat(store.list()).contains(last);
        }
    }

    @Test
    void anUnusualPrefixIsUsedOnlyIfItHoldsBackups() throws Exception {
        BackupStore unusual = store(moto.url(), null, "etcd  # prod");

        assertThatThrownBy(unusual::list).hasMessageContaining("--backup-url is not valid");
        assertThatThrownBy(() -> upload(unusual, snapshotBytes(512))).hasMessageContaining("--backup-url is not valid");
        assertThat(s3.listObjectsV2(request -> request.bucket(bucket)).contents())
                .isEmpty();

        put("etcd  # prod/" + NAME, new byte[3]);
        Backup backup = upload(unusual, snapshotBytes(512));
        assertThat(unusual.list()).hasSize(2).contains(backup);
    }

    @Test
    void theKmsKeyIsUsed() throws Exception {
        Backup backup = upload(store(moto.url(), "alias/etcd"), snapshotBytes(512));

        var head = s3.headObject(r -> r.bucket(bucket).key(backup.key()));
        assertThat(head.serverSideEncryption()).isEqualTo(ServerSideEncryption.AWS_KMS);
        assertThat(head.ssekmsKeyId()).isEqualTo("alias/etcd");
    }

    /** The name is the stored format. Later versions must keep reading it. */
    @Test
    void onlyBackupsDirectlyBelowThePrefixAreListed() {
        for (String key : new String[] {
            "etcd/" + NAME,
            "etcd/nested/" + NAME,
            "etcd2/" + NAME,
            "etcd/notes.txt",
            "etcd/" + NAME.replace("0302", "0231")
        }) {
            put(key, new byte[3]);
        }

        Backup backup = new Backup("etcd/" + NAME, NOON, 0xabc, 7, "3.5.16", "0123456789abcdef", 3);
        assertThat(store.list()).containsExactly(backup);
        assertThat(store.find(NAME)).contains(backup);
        assertThat(store.find("etcd/" + NAME)).contains(backup);
        assertThat(store.find("s3://" + bucket + "/etcd/" + NAME)).contains(backup);
        assertThat(store.find("etcd2/" + NAME)).isEmpty();
    }

    @Test
    void anObjectThatRollcallDidNotWriteIsNotDeleted() {
        put("etcd/" + NAME, new byte[3]);

        assertThat(store.delete(store.list().get(0))).isFalse();
        assertThat(store.list()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"flipped", "truncated", "empty", "replaced"})
    void aDamagedBackupIsRefusedAndNamed(String damage) throws Exception {
        byte[] bytes = snapshotBytes(4096);
        Backup backup = upload(store, bytes);
        bytes[100] ^= 1;
        put(
                backup.key(),
                switch (damage) {
                    case "truncated" -> Arrays.copyOf(bytes, 544);
                    case "empty" -> new byte[0];
                    case "replaced" -> snapshotBytes(8192);
                    default -> bytes;
                });
        Path file = folder.resolve("copy");

        RollcallException failure = catchThrowableOfType(
                RollcallException.class, () -> download(store, store.list().get(0), file));

        assertThat(failure.exit()).isEqualTo(ExitCode.DATA);
        assertThat(failure).hasMessageContaining(backup.key() + " is damaged");
        assertThat(file).doesNotExist();
    }

    @Test
    void aDamagedSnapshotIsRefusedAndLeavesNoFile() throws Exception {
        byte[] bytes = snapshotBytes(4096);
        bytes[4000] ^= 1;

        assertThatThrownBy(() -> upload(store, bytes)).hasMessageContaining("does not match its digest");
        assertThat(store.list()).isEmpty();
        assertThat(folder).isEmptyDirectory();
    }

    /** 0.3.0 stored such snapshots, whose digest is valid. */
    @Test
    void aDamagedDatabaseIsNeitherStoredNorDownloaded() {
        byte[] database = TestDatabase.of(7, 100);
        Arrays.fill(database, 3 * 4096, 4 * 4096, (byte) 0);
        byte[] bytes = TestDatabase.withDigest(database);

        assertThatThrownBy(() -> upload(store, bytes)).hasMessageContaining("is damaged and was not uploaded: page 3");
        assertThat(store.list()).isEmpty();

        String digest = HexFormat.of().formatHex(bytes, database.length, database.length + 8);
        put("etcd/" + NAME.replace("0123456789abcdef", digest), bytes);
        RollcallException failure = catchThrowableOfType(
                RollcallException.class, () -> download(store, store.list().get(0), folder.resolve("copy")));
        assertThat(failure.exit()).isEqualTo(ExitCode.DATA);
        assertThat(failure).hasMessageContaining("is damaged: page 3");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void everyPageOfTheListingIsRead() {
        try (AwsProxy proxy = AwsProxy.before(moto)) {
            String newer = NAME.replace("T12", "T13");
            proxy.answer(AwsProxy.ANY, 1, page(NAME, true)).answer(AwsProxy.ANY, 1, page(newer, false));

            assertThat(store(proxy.url(), null).list()).extracting(Backup::name).containsExactly(newer, NAME);
        }
    }

    @Test
    void aBackupWithoutAQuorumIsListedAndCanBeFound() {
        String name = NAME.replace(".db", "_noquorum.db");
        put("etcd/" + name, new byte[1]);

        assertThat(store.list()).extracting(Backup::name).containsExactly(name);
        assertThat(store.find(name).map(Backup::revision)).contains(7L);
    }

    @Test
    void aFailedListingIsNeverAnEmptyOne() {
        try (AwsProxy proxy = AwsProxy.before(moto)) {
            BackupStore proxied = store(proxy.url(), null);
            for (Runnable fault : new Runnable[] {
                () -> proxy.answer(AwsProxy.ANY, AwsProxy.ALWAYS, "<html><body>Please log in</body></html>"),
                () -> proxy.answer(AwsProxy.ANY, AwsProxy.ALWAYS, ""),
                () -> proxy.answer(AwsProxy.ANY, AwsProxy.ALWAYS, page(NAME, true)),
                () -> proxy.answer(AwsProxy.ANY, 1, page(NAME, true)).unavailable(AwsProxy.ANY, AwsProxy.ALWAYS),
                () -> proxy.garble(AwsProxy.ANY, AwsProxy.ALWAYS),
                () -> proxy.refuse(AwsProxy.ANY, AwsProxy.ALWAYS),
                () -> proxy.cut(AwsProxy.ANY, AwsProxy.ALWAYS)
            }) {
                proxy.heal();
                fault.run();
                assertThatThrownBy(proxied::list)
                        .isInstanceOf(RollcallException.class)
                        .hasMessageStartingWith("cannot list the backups in s3://" + bucket + "/etcd: ");
            }
        }
        s3.deleteBucket(request -> request.bucket(bucket));
        assertThatThrownBy(store::list).hasMessageContaining("NoSuchBucket");
    }

    @Test
    void aProxysPageIsNeitherAnUploadNorADamagedBackup() throws Exception {
        Backup backup = upload(store, snapshotBytes(512));
        try (AwsProxy proxy = AwsProxy.before(moto)) {
            proxy.answer(AwsProxy.ANY, AwsProxy.ALWAYS, "<html>" + "x".repeat(1000) + "</html>");
            BackupStore proxied = store(proxy.url(), null);

            assertThat(catchThrowableOfType(
                                    RollcallException.class, () -> download(proxied, backup, folder.resolve("copy")))
                            .exit())
                    .isEqualTo(ExitCode.UNAVAILABLE);
            assertThatThrownBy(() -> upload(proxied, snapshotBytes(512))).hasMessageContaining("not from AWS");
        }
    }

    private BackupStore store(URI endpoint, String kmsKey) {
        return store(endpoint, kmsKey, "etcd");
    }

    private BackupStore store(URI endpoint, String kmsKey, String prefix) {
        AwsClients.Settings settings = new AwsClients.Settings(Moto.REGION, endpoint, Duration.ofSeconds(60), 0);
        Map<String, String> environment = Map.of("AWS_EC2_METADATA_DISABLED", "true");
        AwsClients clients = new AwsClients(settings, new InstanceMetadataClient(environment), environment);
        Encryption encryption = kmsKey == null ? new Encryption.S3Managed() : new Encryption.Kms(kmsKey);
        S3Location location = S3Location.parse("s3://" + bucket + "/" + prefix, "--backup-url");
        return S3BackupStore.open(
                clients, location, encryption, PrefixGuard.of(location, "--backup-url", PrefixGuard.Content.BACKUPS));
    }

    private Backup upload(BackupStore to, byte[] bytes) throws IOException {
        Snapshot.Origin origin =
                new Snapshot.Origin(NOON, -2, 7, "3.6.0-rc.1", Snapshot.Quorum.CONFIRMED, 0, List.of());
        try (Snapshot snapshot = Snapshot.receive(origin, folder, out -> {
            // Uneven writes split the digest between two calls.
            for (int from = 0; from < bytes.length; from += 4099) {
                out.write(bytes, from, Math.min(4099, bytes.length - from));
            }
        })) {
            assertThat(folder.toFile().list())
                    .as("the temporary file is unlinked")
                    .isEmpty();
            return to.upload(snapshot, Provenance.NONE);
        }
    }

    private void put(String key, byte[] bytes) {
        s3.putObject(request -> request.bucket(bucket).key(key), RequestBody.fromBytes(bytes));
    }

    private String page(String name, boolean truncated) {
        return """
                <ListBucketResult><Name>%s</Name><IsTruncated>%s</IsTruncated><NextContinuationToken>next</NextContinuationToken>
                <Contents><Key>etcd/%s</Key><Size>3</Size></Contents></ListBucketResult>""".formatted(bucket, truncated, name);
    }

    private static byte[] snapshotBytes(int size) {
        return TestDatabase.withDigest(TestDatabase.of(7, size));
    }

    static void download(BackupStore from, Backup backup, Path file) {
        try (BackupProgress progress = BackupProgress.onTerminal()) {
            from.download(backup, file, progress);
        }
    }
}
