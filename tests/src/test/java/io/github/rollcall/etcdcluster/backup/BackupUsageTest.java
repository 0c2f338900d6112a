package io.github.rollcall.etcdcluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.internal.s3.S3Location;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** Tests the backup options that are rejected before etcd is contacted. */
class BackupUsageTest {
    private static final String NAME = "20260302T120000.000Z_abc_r7_v3.5.16_0123456789abcdef.db";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--backup | --backup requires --backup-url",
                "--list-backups --backup-url https://user:secret@host/ | expected s3://BUCKET/PREFIX",
                "--list-backups --backup-url s3:///etcd | a bucket name has",
                "--list-backups --backup-url s3://bucket/a/../b | must not contain an empty part",
                "--list-backups --backup-url s3://bucket// | must not contain an empty part",
                "--backup --backup-url s3://bucket --keep-last 0 | --keep-last is 0",
                "--backup --backup-url s3://bucket --keep-daily -1 | --keep-daily is -1",
                "--backup --backup-url s3://bucket --kms-key a=b | --kms-key is not valid",
                "--kms-key alias/a | --kms-key requires --backup-url",
                "--json | --json requires --list-backups",
                "--termination-hook leave | --termination-hook requires --watch",
                "--backup --backup-every 5m | --backup-every requires --watch",
                "--backup --watch | cannot be used together"
            })
    void badOptionsAreUsageErrors(String arguments, String message) {
        Run run = InProcess.script("EtcdAwsCluster").args(arguments.split(" ")).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err()).contains(message).doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ring  # prod",
                "ring#prod",
                "ring ; prod",
                "ring ",
                " ring",
                "ring /a",
                "ring\"",
                "ring\u201d",
                "${ENV}/",
                "$ENV",
                "{{ env }}",
                "PREFIX",
                "%i",
                "ring?signature=secret",
                "ring/*",
                "ring\u00a0a",
                "ri\u200bng",
                "ring,",
                "ring --restore latest",
                "ring/snapshot.db",
                "ring\tprod"
            })
    void aPrefixThatLooksLikeAMistakeNamesTheVariable(String prefix) {
        Run run = InProcess.script("EtcdAwsCluster")
                .aws(Moto.shared().url())
                .env("ROLLCALL_BACKUP_URL", "s3://" + bucketWith() + "/" + prefix)
                .args("--restore", "latest")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err()).contains("ROLLCALL_BACKUP_URL is not valid").doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "etcd", "etcd/prod/", "my backups/env=prod", "sauvegardé/v3.5_a+b@c", "a:b/(c)"})
    void anOrdinaryPrefixIsAccepted(String prefix) {
        S3Location location = S3Location.parse("s3://vault/" + prefix, "--backup-url");

        assertThat(location.mistake()).isEmpty();
    }

    @Test
    void anUnusualPrefixCanBeUsedOnPurpose() {
        Run run = InProcess.script("EtcdAwsCluster")
                .aws(Moto.shared().url())
                .args("--list-backups", "--backup-url", "s3://no-such-vault/ring  # prod", "--literal-prefix")
                .run();

        assertThat(run.err()).contains("cannot list the backups in s3://no-such-vault/ring  # prod");
    }

    @Test
    void anUnusualPrefixThatHoldsBackupsIsUsedWithAWarning() {
        String key = "ring  # prod/" + NAME;
        Run run = InProcess.script("EtcdAwsCluster")
                .aws(Moto.shared().url())
                .env("ROLLCALL_BACKUP_URL", "s3://" + bucketWith(key) + "/ring  # prod")
                .args("--list-backups")
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).contains(key);
        assertThat(run.err()).containsOnlyOnce("ROLLCALL_BACKUP_URL looks like a mistake");
    }

    @Test
    void otherObjectsDoNotMakeAnUnusualPrefixValid() {
        String bucket = bucketWith("ring/" + NAME, "ring  # prod/notes.txt", "ring  # prod/nested/" + NAME);
        Run run = InProcess.script("EtcdAwsCluster")
                .aws(Moto.shared().url())
                .args("--backup", "--backup-url", "s3://" + bucket + "/ring  # prod")
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err()).contains("--backup-url is not valid", "no backups below this prefix", "--literal-prefix");
    }

    @Test
    void aFailedListingNeitherAcceptsNorRefusesAnUnusualPrefix() {
        try (AwsProxy proxy = AwsProxy.before(Moto.shared())) {
            proxy.error(AwsProxy.ANY, AwsProxy.ALWAYS, 403, "AccessDenied", "Access Denied");
            Run run = InProcess.script("EtcdAwsCluster")
                    .aws(proxy.url())
                    .args("--list-backups", "--backup-url", "s3://vault/ring?signature=secret")
                    .run();

            assertThat(run.exit()).as("%s", run).isEqualTo(77);
            assertThat(run.err()).contains("not used until a listing shows").doesNotContain("secret");
        }
    }

    private static String bucketWith(String... keys) {
        String bucket = Moto.name("vault");
        S3Client s3 = Moto.shared().client(S3Client.builder());
        s3.createBucket(request -> request.bucket(bucket));
        for (String key : keys) {
            s3.putObject(request -> request.bucket(bucket).key(key), RequestBody.fromString("data"));
        }
        return bucket;
    }

    @Test
    void anOptionThatNeedsAStoreSaysSo() {
        Run run = InProcess.script("EtcdAwsCluster")
                .args("--backup", "--keep-all")
                .run();

        assertThat(run.err()).contains("--keep-all has no effect", "ROLLCALL_BACKUP_URL");
    }
}
