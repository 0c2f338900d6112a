package io.github.rollcall.etcdcluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the backup options that are rejected before any server is contacted. */
class BackupUsageTest {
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
                "--backup --watch | mutually exclusive"
            })
    void badOptionsAreUsageErrors(String arguments, String message) {
        Run run = InProcess.script("EtcdAwsCluster").args(arguments.split(" ")).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err()).contains(message).doesNotContain("secret");
    }
}
