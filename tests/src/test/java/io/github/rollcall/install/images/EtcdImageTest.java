package io.github.rollcall.install.images;

import static io.github.rollcall.install.images.Images.succeeds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.install.images.DockerHost.Container;
import io.github.rollcall.install.images.DockerHost.User;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.services.s3.S3Client;

/** Takes a cluster through its creation, backups, a total loss and a restore, with etcd-aws-cluster in its image. */
@Order(3)
@Tag(Tier.SLOW)
class EtcdImageTest {
    private static final String PUBLISHED = "etcd-aws-cluster";
    private static final String WITH_ETCD = "my-etcd-aws-cluster";
    private static final String MISSING = "a restore needs etcdutl (or etcdctl for etcd 3.4) on the PATH";

    private final DockerHost host = DockerHost.shared();
    private final String bucket = Moto.name("images");
    private final S3Client s3 = Moto.shared().client(S3Client.builder().forcePathStyle(true));

    @ParameterizedTest
    @EnumSource
    void aClusterIsCreatedBackedUpLostAndRestored(User user) throws IOException {
        String etcd = host.images.importPrograms(
                "etcd", Servers.program("etcd-server", "etcd"), Servers.program("etcd-client", "etcdctl"));
        host.images.build(WITH_ETCD, Images.block("FROM ghcr.io/").replace("ETCD_IMAGE", etcd));
        s3.createBucket(r -> r.bucket(bucket));
        try (EtcdLab lab = EtcdLab.of(1)) {
            Node first = lab.nodes().get(0);
            Run created = succeeds(start(lab, first, PUBLISHED, user));
            assertThat(created.err()).contains("warning: --restore would fail after a total loss", MISSING);
            startEtcd(lab, first, created);

            takeBackups(lab, first, user);
            verifyTheLatestBackup(first, user);

            Node second = lab.replace(first);
            Run refused = start(lab, second, PUBLISHED, user);
            assertThat(refused.exit()).as("%s", refused).isEqualTo(78);
            assertThat(refused.err()).contains(MISSING);
            assertThat(refused.out()).isEmpty();

            Run restored = succeeds(start(lab, second, WITH_ETCD, user));
            assertThat(restored.err()).contains("restore done").doesNotContain(MISSING);
            startEtcd(lab, second, restored);
            try (EtcdConnection client = lab.client()) {
                assertThat(client.get("/after-the-first-backup")).isPresent();
            }
        }
    }

    private void takeBackups(EtcdLab lab, Node node, User user) {
        lab.write("/before-the-first-backup");
        ToolRunner watch = withBackups(node, PUBLISHED, user, "-d")
                .args("--watch", "--backup-every", "1h")
                .args(lab.plainOptions(Path.of("/var/lib/etcd")).toArray(String[]::new));
        try (Container watcher = host.start(watch)) {
            watcher.awaitLog("stored");
            watcher.stopsWith(0);
        }

        lab.write("/after-the-first-backup");
        succeeds(withBackups(node, PUBLISHED, user, "--rm")
                .args("--backup", "--endpoints", node.clientUrl())
                .start());
    }

    private void verifyTheLatestBackup(Node node, User user) {
        Run drill = succeeds(withBackups(node, WITH_ETCD, user, "--rm")
                .args("--verify-backup", "latest")
                .start());
        assertThat(drill.err()).as("the copy of the data is deleted").doesNotContain("cannot delete");
    }

    private ToolRunner withBackups(Node node, String image, User user, String mode) {
        String volume = user == User.DEFAULT ? "" : Images.inline("-v /var/tmp");
        return node.withAws(host.command("docker run --network host " + image, mode, user.options, volume))
                .args("--backup-url", "s3://" + bucket + "/etcd");
    }

    /** Runs the manual's command for the start of a member. The data directory belongs to the container's user. */
    private Run start(EtcdLab lab, Node node, String image, User user) throws IOException {
        Files.setAttribute(Files.createDirectories(node.dataDir), "unix:uid", user == User.DEFAULT ? 65534 : 4242);
        String line = Images.block("docker run --rm --user UID")
                .replace("--user UID", user.options)
                .replace("-v /var/lib/etcd:", "-v " + node.dataDir + ":")
                .replace("BUCKET", bucket)
                .replace(WITH_ETCD, image);
        List<String> options = lab.plainOptions(node.dataDir);
        // The manual's command sets the data directory, which is the first option.
        return node.withAws(host.command(line))
                .args(options.subList(2, options.size()).toArray(String[]::new))
                .start();
    }

    private static void startEtcd(EtcdLab lab, Node node, Run tool) throws IOException {
        Files.writeString(node.parameters, tool.out());
        node.startEtcd(EtcdLab.Way.ENV_FILE, Map.of("ETCD_DATA_DIR", node.dataDir.toString()));
        lab.awaitMembers(List.of(node));
    }
}
