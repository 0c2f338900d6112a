package io.github.rollcall.etcdcluster.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.tool.ExitCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** Rollcall checks the digest of a backup, because it tells etcd's restore command to skip that check. Only the digest reveals the damage in these tests. */
@Tag("servers")
class HashCheckTest {
    private static final String VALUE = "a value that is damaged later";

    private final S3Client s3 = Moto.shared().client(S3Client.builder());
    private final String bucket = Moto.name("hash");

    @TempDir
    private Path folder;

    private String key;
    private byte[] sound;

    @BeforeEach
    void backUp() {
        s3.createBucket(request -> request.bucket(bucket));
        try (EtcdServer etcd = EtcdServer.start()) {
            etcd.put("a", VALUE);
            key = tool("--backup", "--endpoints=" + etcd.url()).out().strip();
        }
        sound = s3.getObjectAsBytes(request -> request.bucket(bucket).key(key)).asByteArray();
    }

    /** The name of a backup has only the first digits of the digest, so the last byte is tested too. */
    @Test
    void aDamagedValueOrDigestInS3IsRefused() {
        for (int position : List.of(positionOfValue(), sound.length - 1)) {
            s3.putObject(request -> request.bucket(bucket).key(key), RequestBody.fromBytes(damagedAt(position)));

            InProcess.Run run = tool("--verify-backup", key);

            assertThat(run.exit()).as("%s", run).isEqualTo(ExitCode.DATA);
            assertThat(run.err()).contains("its content does not match its digest");
        }
    }

    private int positionOfValue() {
        return new String(sound, StandardCharsets.ISO_8859_1).indexOf(VALUE);
    }

    private byte[] damagedAt(int position) {
        byte[] bytes = sound.clone();
        bytes[position] ^= 1;
        return bytes;
    }

    private InProcess.Run tool(String... arguments) {
        return InProcess.script("EtcdAwsCluster")
                .aws(Moto.shared().url())
                .env("PATH", EtcdLab.pathWithEtcd())
                .args("--backup-url=s3://" + bucket + "/etcd", "--backup-temp-dir=" + folder)
                .args(arguments)
                .run();
    }
}
