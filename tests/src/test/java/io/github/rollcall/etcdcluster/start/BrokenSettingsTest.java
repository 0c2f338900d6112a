package io.github.rollcall.etcdcluster.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.restore.RestoreStaging;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.MetadataServer.Mood;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

/** Breaks each setting of the etcd guide's file in turn, and each other dependency of a start. */
class BrokenSettingsTest {
    /** Unlike the lab's other addresses, this address belongs to a network interface. */
    private static final String HERE = "127.0.0.1";

    private static final String ONE_SLASH = "ROLLCALL_BACKUP_URL=s3:/bucket";
    private static final String NO_METADATA = "AWS_EC2_METADATA_DISABLED=true";
    private static final String OPTIONS = "ROLLCALL_START_OPTIONS";

    /**
     * The columns are the mistake, the exit code with data, the exit code without data, and a text in the member's log. The tool
     * leaves etcd's own variables to etcd, which can still refuse them.
     */
    private static final String TABLE = """
            ETCD_CLIENT_SCHEME=htps                           | 64 | 64 | --client-scheme
            ETCD_CLIENT_CERT_AUTH=ture                        | 0  | 0  |
            ETCD_TRUSTED_CA_FILE=/missing                     | 0  | 0  |
            ETCD_CERT_FILE=/missing                           | 0  | 0  |
            ETCD_KEY_FILE=/missing                            | 0  | 0  |
            ETCD_PEER_SCHEME=htps                             | 64 | 64 | --peer-scheme
            ETCD_PEER_CLIENT_CERT_AUTH=ture                   | 0  | 0  |
            ETCD_PEER_TRUSTED_CA_FILE=/missing                | 0  | 0  |
            ETCD_PEER_CERT_FILE=/missing                      | 0  | 0  |
            ETCD_PEER_KEY_FILE=/missing                       | 0  | 0  |
            ETCDCTL_ENDPOINTS=https:/127.0.0.1                | 0  | 0  |
            ETCDCTL_CACERT=/missing                           | 0  | 0  |
            ETCDCTL_CERT=/missing                             | 0  | 0  |
            ETCDCTL_KEY=/missing                              | 0  | 0  |
            ETCDCTL_KEY=                                      | 64 | 64 | --cert and --key
            ROLLCALL_BACKUP_URL=s3:/bucket                    | 0  | 64 | ROLLCALL_BACKUP_URL
            ROLLCALL_BACKUP_URL=                              | 0  | 64 | ROLLCALL_BACKUP_URL
            ROLLCALL_BACKUP_URL=s3://BUCKET/backups # nightly | 0  | 64 | ROLLCALL_BACKUP_URL
            ROLLCALL_BACKUP_URL=s3://no-such-bucket/backups   | 0  | 78 |
            ROLLCALL_START_OPTIONS=--restore lates            | 0  | 78 |
            ROLLCALL_START_OPTIONS=--restor latest            | 64 | 64 | --restor
            ROLLCALL_START_OPTIONS=--keep-last 0              | 0  | 64 | --keep-last
            ROLLCALL_START_OPTIONS=--sse --no-sse             | 0  | 64 | --no-sse
            ROLLCALL_START_OPTIONS=--max-members -1           | 0  | 64 | --max-members
            ROLLCALL_START_OPTIONS=--token 'etcd'             | 0  | 78 | --token
            ROLLCALL_START_OPTIONS=--asg no-such-group        | 0  | 78 | --asg
            ROLLCALL_WATCH_OPTIONS=--lanch-hook join          | 0  | 0  |
            AWS_REGION=us east                                | 0  | 78 | AWS_REGION
            ROLLCALL_START_OPTIONS=--profile missing          | 0  | 78 | profile
            AWS_SECRET_ACCESS_KEY=                            | 0  | 78 | AWS_SECRET_ACCESS_KEY
            AWS_EC2_METADATA_DISABLED=true                    | 0  | 78 | AWS_EC2_METADATA_DISABLED
            """;

    private record Row(String mistake, int withData, int withoutData, String logged) {}

    private final SoftAssertions softly = new SoftAssertions();
    private final Map<String, String> settings = new HashMap<>();
    private EtcdLab lab;
    private Node node;
    private MetadataServer metadata;

    @TempDir
    private Path empty;

    @AfterEach
    void close() {
        metadata.close();
        lab.close();
        softly.assertAll();
    }

    @Test
    void aNodeWithoutDataFoundsNoClusterWithBrokenBackups() throws IOException {
        openGroup(1);
        assertThat(rows().map(row -> row.mistake().replaceFirst("=.*", ""))).containsAll(settings.keySet());

        rows().forEach(row -> expect(start(empty, row.mistake()), row.withoutData(), "", row.mistake()));
    }

    @Test
    @Tag("etcd-files")
    void aMemberRestartsWithoutWhatOnlyOtherTasksNeed() throws IOException {
        stopOneOfThreeMembers();

        rows().forEach(row -> expect(start(node.dataDir, row.mistake()), row.withData(), row.logged(), row.mistake()));
        for (String mode : List.of("--check", "--dry-run", "--backup", "--watch")) {
            expect(start(node.dataDir, ONE_SLASH).args(mode), 64, "ROLLCALL_BACKUP_URL", mode);
        }
        for (String mode : List.of("--dry-run", "--watch", "--leave", "--promote")) {
            expect(start(node.dataDir, NO_METADATA).args(mode), 78, "metadata service", mode);
        }
        expect(withoutAws(node.dataDir).args("--instance-id", node.id), 0, "verdict restart", "--instance-id");

        metadata.is(Mood.SILENT_ON_TOKENS);
        InProcess.Run run = withoutAws(node.dataDir)
                .env("AWS_EC2_METADATA_DISABLED", null)
                .env("AWS_METADATA_SERVICE_TIMEOUT", "1")
                .args("--output", node.parameters.toString())
                .run();
        lab.startWhenDone(List.of(node), List.of(run));
        assertThat(run.err()).contains("ROLLCALL_BACKUP_URL", "continuing without the metadata service");
        // The quorum now needs the restarted member.
        lab.nodes().get(1).kill();
        lab.awaitQuorum();
    }

    @Test
    @Tag("etcd-files")
    void theChecksThatProtectDataStillRefuse() throws IOException {
        stopOneOfThreeMembers();
        Node other = lab.nodes().get(1);

        expect(withoutAws(empty), 64, "ROLLCALL_BACKUP_URL", "an empty disk");
        expect(start(other.dataDir, ONE_SLASH), 64, "ROLLCALL_BACKUP_URL", "a copy");
        expect(start(other.dataDir, NO_METADATA), 78, "metadata service", "a copy");
        expect(withoutAws(other.dataDir), 64, "ROLLCALL_BACKUP_URL", "a copy");
        expect(withoutAws(node.dataDir).env("ETCD_FORCE_NEW_CLUSTER", "true"), 64, "would remove them", "forced");

        long id = DataDirectory.read(node.dataDir, null).memberId();
        Awaitility.await()
                .ignoreExceptions()
                .untilAsserted(() -> other.etcd().cluster().remove(id));
        lab.awaitQuorum();
        expect(start(node.dataDir, ONE_SLASH), 78, "was removed", "a removed member");
        expect(withoutAws(node.dataDir), 78, "was removed", "a removed member");

        Path attempt = Files.createDirectories(empty.resolve(RestoreStaging.FOLDER + "/attempt-1"));
        Path staged = Files.move(node.dataDir, attempt.resolve("data"));
        expect(withoutAws(empty), 64, "ROLLCALL_BACKUP_URL", "an unfinished restore");
        Files.writeString(staged.resolve(DataDirectory.DATABASE), "damaged");
        expect(withoutAws(staged), 64, "ROLLCALL_BACKUP_URL", "a damaged database");
        Files.writeString(staged.resolve("member/wal/0.wal"), "damaged");
        expect(withoutAws(staged), 64, "ROLLCALL_BACKUP_URL", "a damaged log");
    }

    @Test
    void aDiskThatIsEmptiedDuringTheStartLeadsToNoEmptyCluster() throws IOException {
        openGroup(1);
        lab.moveInEc2(node, node.address);
        node.start();
        lab.awaitMembers(List.of(node));
        node.stop();
        lab.moveInEc2(node, HERE);

        try (InProcess.Run run =
                start(node.dataDir, ONE_SLASH, OPTIONS + "=--wait 5m").start()) {
            run.says("verdict wait");
            Files.move(node.dataDir, empty.resolve("aside"));

            assertThat(run.exit()).as("%s", run).isNotZero();
            assertThat(run.out()).isEmpty();
        }
    }

    @Test
    void aDiskThatIsEmptiedWhileAwsHangsGetsNoParameters() throws IOException {
        stopOneOfThreeMembers();
        try (ServerSocket aws = Ports.listen(50);
                InProcess.Run run = start(InProcess.script("EtcdAwsCluster"), node.dataDir, NO_METADATA)
                        .args(
                                "--endpoint-url",
                                "http://127.0.0.1:" + aws.getLocalPort(),
                                "--aws-retries",
                                "0",
                                "--wait",
                                "0s")
                        .start()) {
            aws.setSoTimeout(120_000);
            Socket request = aws.accept();
            Files.move(node.dataDir.resolve("member"), empty.resolve("aside"));
            request.close();

            assertThat(run.exit()).as("%s", run).isNotZero();
            assertThat(run.out()).isEmpty();
        }
    }

    private static Stream<Row> rows() {
        return TABLE.lines()
                .map(line -> line.split(" *\\| *", -1))
                .map(cells -> new Row(cells[0], Integer.parseInt(cells[1]), Integer.parseInt(cells[2]), cells[3]));
    }

    private void openGroup(int size) throws IOException {
        lab = EtcdLab.withTls(size);
        node = lab.nodes().get(0);
        metadata = MetadataServer.of(node.id, HERE);
        lab.moveInEc2(node, HERE);
        Moto.shared().client(S3Client.builder()).createBucket(r -> r.bucket(lab.group));
        Map<String, String> tls = lab.newTlsVariables();
        Files.readAllLines(ToolRunner.root().resolve("docs/guides/etcd-cluster.md")).stream()
                .dropWhile(line -> !line.startsWith("cat > /etc/default/etcd-in-group"))
                .skip(1)
                .takeWhile(line -> !line.equals("EOF"))
                .map(line -> line.replace("\"", "")
                        .replaceFirst("/etc/etcd/\\w+\\.pem", tls.get("ETCD_CERT_FILE"))
                        .replace("/etc/etcd/node.key", tls.get("ETCD_KEY_FILE")))
                .forEach(line -> assign(settings, line));
    }

    private void stopOneOfThreeMembers() throws IOException {
        openGroup(3);
        lab.startAll(lab.nodes());
        Awaitility.await().until(() -> node.etcdLog().contains("ready to serve client requests"));
        node.stop();
        lab.awaitQuorum();
    }

    private void assign(Map<String, String> variables, String line) {
        String[] parts = line.replace("BUCKET", lab.group).split("=", 2);
        variables.put(parts[0], parts[1]);
    }

    /** Returns the unit's command with the guide's settings and these changes. */
    private InProcess start(Path dataDir, String... mistakes) {
        return start(lab.bare(node), dataDir, mistakes);
    }

    private InProcess start(InProcess command, Path dataDir, String... mistakes) {
        Map<String, String> variables = new HashMap<>(settings);
        Stream.of(mistakes).forEach(line -> assign(variables, line));
        List<String> options = new ArrayList<>(lab.plainOptions(dataDir));
        options.addAll(List.of(variables.get(OPTIONS).split(" ", -1)));
        InProcess tool = command.on(metadata).args("--startup-patience", "0s");
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            tool = tool.env(variable.getKey(), variable.getValue());
        }
        return tool.args(options.toArray(String[]::new));
    }

    /** As on the guide's nodes, only the metadata service knows the region. The backup URL is wrong too. */
    private InProcess withoutAws(Path dataDir) {
        return start(dataDir, ONE_SLASH, NO_METADATA, "AWS_REGION=");
    }

    private void expect(InProcess tool, int exit, String logged, String what) {
        InProcess.Run run = tool.args("--wait", "0s").run();
        softly.assertThat(run.exit()).as("%s: %s", what, run).isEqualTo(exit);
        softly.assertThat(run.err()).as(what).contains(logged);
        softly.assertThat(run.out().contains("ETCD_NAME=" + node.id))
                .as("%s prints parameters", what)
                .isEqualTo(exit == 0);
    }
}
