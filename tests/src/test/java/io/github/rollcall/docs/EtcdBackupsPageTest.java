package io.github.rollcall.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.S3Client;

/** Runs the example in {@code docs/etcd-backups.md} and compares its output with the page. */
class EtcdBackupsPageTest {
    @Test
    void backupAndListPrintWhatThePageShows() throws Exception {
        String block =
                Page.named("etcd-backups.md").block("$ etcd-aws-cluster --backup --backup-url s3://backups/etcd");
        String bucket = Moto.name("backups");
        Moto.shared().client(S3Client.builder()).createBucket(request -> request.bucket(bucket));
        StringBuilder printed = new StringBuilder();

        try (EtcdServer etcd = EtcdServer.start()) {
            for (String line :
                    block.lines().filter(text -> text.startsWith("$ ")).toList()) {
                InProcess.Run run = InProcess.script("EtcdAwsCluster")
                        .aws(Moto.shared().url())
                        .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                        .args(line.replace("$ etcd-aws-cluster ", "")
                                .replace("//backups", "//" + bucket)
                                .split(" "))
                        .run();
                printed.append(line).append('\n').append(run.err()).append(run.out());
            }
        }

        assertThat(shape(printed.toString())).isEqualTo(shape(block));
    }

    private static List<String> shape(String text) {
        return text.replaceAll("[0-9a-f]{12,16}", "ID")
                .replaceAll("\\d+", "N")
                .replaceAll(" +", " ")
                .lines()
                .toList();
    }
}
