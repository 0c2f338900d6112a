package io.github.rollcall.etcdcluster.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcdcluster.snapshot.TestDatabase;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/** Tests {@code --verify-backup} with real etcd. */
@Tag("servers")
class RestoreDrillTest {
    private final S3Client s3 = Moto.shared().client(S3Client.builder());
    private final String bucket = Moto.name("drill");

    @TempDir
    private Path folder;

    @TempDir
    private Path programs;

    @BeforeEach
    void createBucket() {
        s3.createBucket(request -> request.bucket(bucket));
    }

    @Test
    void theRevisionAndTheKeysArePrintedWithAndWithoutAuthentication() {
        String open;
        long revision;
        try (EtcdServer etcd = EtcdServer.start();
                EtcdConnection client = etcd.connect()) {
            for (String key : new String[] {"a", "a", "b", "deleted"}) {
                etcd.put(key, "value");
            }
            client.deleteAll("deleted");
            revision = etcd.revision();
            open = tool("--backup", "--endpoints=" + etcd.url()).run().out().strip();
            etcd.put("c", "value");
            etcd.enableAuth("secret");
            tool("--backup", "--endpoints=" + etcd.url())
                    .env("ETCDCTL_USER", "root:secret")
                    .run();
        }

        Run byKey = tool("--verify-backup", open, "--json").run();
        Run latest = tool("--verify-backup", "latest").run();

        assertThat(byKey.out())
                .as("%s", byKey)
                .isEqualTo("{\"revision\":" + revision + ",\"keys\":2,\"key\":\"" + open + "\"}\n");
        assertThat(latest.out())
                .as("%s", latest)
                .matches("REVISION +KEYS +KEY\n" + (revision + 1) + " +3 +etcd/\\S+\n");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aDamagedDatabaseExitsWith65AndAMissingBackupWith78() {
        assertThat(tool("--verify-backup", "latest").run().exit()).isEqualTo(78);
        byte[] database = TestDatabase.of(7, 100);
        Arrays.fill(database, 3 * 4096, 4 * 4096, (byte) 0);
        String key = store(database);

        Run run = tool("--verify-backup", key).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(65);
        assertThat(run.err()).contains(key + " is damaged");
        assertThat(run.out()).isEmpty();
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aCrashOfEtcdIsDamageButAFullDiskIsNot() throws IOException {
        String key = store(TestDatabase.of(7, 100));

        Run crash = tool("--verify-backup", key)
                .env("PATH", pathWithEtcdThat("echo 'panic: bad lease'; exit 2"))
                .run();
        Run full = tool("--verify-backup", key)
                .env("PATH", pathWithEtcdThat("echo 'no space left on device'; exit 1"))
                .run();

        assertThat(crash.exit()).as("%s", crash).isEqualTo(65);
        assertThat(crash.err()).contains("etcd cannot start from it", "bad lease");
        assertThat(full.exit()).as("%s", full).isEqualTo(75);
        assertThat(full.err()).contains("was not verified");
    }

    @Test
    void etcdListensOnlyOnSocketsInAPrivateFolder() throws IOException {
        String key = store(TestDatabase.of(7, 100));
        Path seen = programs.resolve("seen");
        program(
                "etcd",
                "PATH=${PATH#*:}; [ \"$1\" = --version ] || { stat -c %%a .; printf '%%s\\n' \"$@\"; } >'%s'; exec etcd \"$@\""
                        .formatted(seen));

        Run run = tool("--verify-backup", key)
                .env("PATH", programs + ":" + EtcdLab.pathWithEtcd())
                .run();

        assertThat(Files.readAllLines(seen))
                .as("%s", run)
                .startsWith("700")
                .filteredOn(argument -> argument.startsWith("--listen"))
                .containsExactly("--listen-peer-urls=unix://peer:0", "--listen-client-urls=unix://client:0");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aFolderThatIsTooDeepForASocketNeedsALink() throws IOException {
        try (EtcdServer etcd = EtcdServer.start()) {
            assertThat(tool("--backup", "--endpoints=" + etcd.url()).run().exit())
                    .isZero();
        }
        folder = Files.createDirectory(folder.resolve("d".repeat(100)));

        Run refused = tool("--verify-backup", "latest").run();
        folder = Files.createSymbolicLink(programs.resolve("link"), folder);
        Run linked = tool("--verify-backup", "latest").run();

        assertThat(refused.exit()).as("%s", refused).isEqualTo(78);
        assertThat(refused.err()).contains("--backup-temp-dir");
        assertThat(linked.exit()).as("%s", linked).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "exit 1,                                           75, was not verified",
        "echo Error: file too large; exit 1,               75, was not verified",
        "echo Error: snapshot file is corrupt; exit 1,     65, is damaged",
        "exit 0,                                           78, 'etcd serves revision 1, but the backup has revision 7'"
    })
    void aFailedRestoreIsDamageOnlyIfTheCommandSaysSo(String action, int exit, String message) throws IOException {
        String key = store(TestDatabase.of(7, 100));
        for (String name : List.of("etcdutl", "etcdctl")) {
            program(name, "[ \"$1\" != version ] || exec etcd --version\n" + action);
        }

        Run run = tool("--verify-backup", key)
                .env("PATH", programs + ":" + EtcdLab.pathWithEtcd())
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.err()).contains(message);
        assertThat(run.out()).isEmpty();
    }

    @Test
    void aRestoreCommandThatHangsIsReportedAndCanBeStopped() throws IOException {
        String key = store(TestDatabase.of(7, 100));
        Path started = programs.resolve("started");
        for (String name : List.of("etcdutl", "etcdctl")) {
            program(name, "[ \"$1\" != version ] || exec etcd --version\ntouch " + started + "; exec sleep 600");
        }
        try (Run run = tool("--verify-backup", key)
                .env("PATH", programs + ":" + EtcdLab.pathWithEtcd())
                .start()) {
            await().until(() -> Files.exists(started));
            run.says("verify: progress phase=restoring elapsed=");

            assertThat(run.signal("TERM").exit()).as("%s", run).isEqualTo(75);
            assertThat(run.out()).isEmpty();
            assertThat(folder).isEmptyDirectory();
        }
    }

    /** From 3.5.10 on, a restore raises the revision with an entry that etcd's metric counts as a key. */
    @Test
    void theKeysOfARestoredClusterAreCountedWithAuthentication() {
        try (RestoreLab lab = new RestoreLab(EtcdLab.cluster(1))) {
            EtcdLab.Node node = lab.group.nodes().get(0);
            String key = lab.writeAndBackUp("/data/a");
            node.loseDisk();
            lab.start(List.of(node), "--restore", key);
            int keys = node.etcd().all("/").size();
            for (String command :
                    List.of("user add root:secret", "role add root", "user grant-role root root", "auth enable")) {
                ToolRunner.Run step = ToolRunner.command(
                                Servers.program("etcd-client", "etcdctl"), "--endpoints", node.clientUrl())
                        .args(command.split(" ", -1))
                        .args("--dial-timeout=1m", "--command-timeout=1m")
                        .run();
                assertThat(step.exit()).as("%s", step).isZero();
            }
            Run backup = lab.tool(node, "--backup", "--endpoints", node.clientUrl())
                    .env("ETCDCTL_USER", "root:secret")
                    .run();

            Run drill = lab.tool(node, "--verify-backup", backup.out().strip(), "--json")
                    .run();

            assertThat(drill.out()).as("%s%s", backup, drill).contains("\"keys\":" + keys + ",");
        }
    }

    @Test
    void aKilledDrillLeavesNeitherEtcdNorData() throws IOException {
        String key = store(TestDatabase.of(7, 100));
        Path pid = programs.resolve("pid");
        try (ToolRunner.Run run = ToolRunner.withoutJbang("EtcdAwsCluster")
                .aws(Moto.shared().url())
                .env("PATH", pathWithEtcdThat("echo $$ >" + pid + "; exec sleep 600"))
                .args("--verify-backup", key, "--backup-url=s3://" + bucket + "/etcd", "--backup-temp-dir=" + folder)
                .start()) {
            await().until(() -> Files.exists(pid) && Files.size(pid) > 0);
            long id = Long.parseLong(Files.readString(pid).strip());

            run.handle().destroyForcibly();

            await().untilAsserted(() -> assertThat(folder).isEmptyDirectory());
            // A process that nobody has reaped yet has no command.
            await().until(() ->
                    ProcessHandle.of(id).flatMap(etcd -> etcd.info().command()).isEmpty());
        }
    }

    @Test
    void aTerminalShowsTheProgressInPlace() throws IOException {
        String key = store(TestDatabase.of(7, 100));
        try (ToolRunner.Run run = ToolRunner.withoutJbang("EtcdAwsCluster")
                .under("python3", "-c", "import pty, sys; pty.spawn(sys.argv[1:])")
                .aws(Moto.shared().url())
                .env("PATH", pathWithEtcdThat("exec sleep 600"))
                .args("--verify-backup", key, "--backup-url=s3://" + bucket + "/etcd", "--backup-temp-dir=" + folder)
                .startWithOpenInput()) {
            await().atMost(run.patience())
                    .untilAsserted(() -> assertThat(run.out()).contains("\rrestoring, "));

            run.handle().children().forEach(ProcessHandle::destroy);
            run.exit();

            assertThat(run.out()).containsPattern("\r +\r[^\r]*error: ").doesNotContain("phase=");
        }
    }

    private String pathWithEtcdThat(String action) throws IOException {
        program("etcd", "[ \"$1\" != --version ] || exec echo 'etcd Version: 3.5.16'\n" + action);
        program("etcdutl", "echo 'etcdutl version: 3.5.16'");
        return programs + ":" + System.getenv("PATH");
    }

    private void program(String name, String script) throws IOException {
        Programs.write(programs.resolve(name), "#!/bin/sh\n" + script + "\n");
    }

    private String store(byte[] database) {
        byte[] bytes = TestDatabase.withDigest(database);
        String digest = HexFormat.of().formatHex(bytes, database.length, database.length + 8);
        String key = "etcd/20260302T120000.000Z_abc_r7_v3.4.23_" + digest + ".db";
        s3.putObject(request -> request.bucket(bucket).key(key), RequestBody.fromBytes(bytes));
        return key;
    }

    private InProcess tool(String... arguments) {
        return InProcess.script("EtcdAwsCluster")
                .aws(Moto.shared().url())
                .env("PATH", EtcdLab.pathWithEtcd())
                .args("--backup-url=s3://" + bucket + "/etcd", "--backup-temp-dir=" + folder)
                .args(arguments);
    }
}
