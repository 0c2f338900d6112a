package io.github.rollcall.etcdcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.etcd.EtcdUrls;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.observe.SchemeRules;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Checks what {@code docs/migrating.md} tells the users of the original images. The tool runs without a container here. */
class ImageUserTest {
    @Test
    void anUnreadableDataDirectoryNamesTheCauseUserAndRemedy() throws IOException {
        try (EtcdLab lab = EtcdLab.of(1)) {
            EtcdLab.Node node = lab.nodes().get(0);
            Files.createDirectories(node.dataDir.resolve("member/wal"));
            Files.setPosixFilePermissions(node.dataDir, Set.of());
            Object user = Files.getAttribute(node.dataDir, "unix:uid");
            ToolRunner tool = user.equals(0)
                    ? node.process().under("setpriv", "--bounding-set=-dac_override,-dac_read_search")
                    : node.process();

            ToolRunner.Run run = tool.run();

            Files.setPosixFilePermissions(node.dataDir, PosixFilePermissions.fromString("rwx------"));
            assertThat(run.exit()).as("%s", run).isEqualTo(78);
            assertThat(run.err())
                    .contains("cannot read the data directory: " + node.dataDir + "/member/wal: permission denied")
                    .containsSubsequence("UID " + user, "etcd's user", "owns " + node.dataDir, "docker run --user");
        }
    }

    /** Without its capabilities, root is an ordinary user who cannot read another user's data. */
    @Test
    void aMemberKeepsDataThatHadTheWrongOwner() throws IOException {
        try (EtcdLab lab = EtcdLab.cluster(1)) {
            EtcdLab.Node node = lab.nodes().get(0);
            assumeTrue(Files.getAttribute(node.dataDir, "unix:uid").equals(0), "only root can change an owner");
            lab.write("/data/a");
            node.stop();
            String directory = node.dataDir.toString();
            ToolRunner.command("chown", "-R", "65534", directory).run();
            ToolRunner tool = node.process("--output", node.parameters.toString())
                    .under("setpriv", "--bounding-set=-dac_override,-dac_read_search");

            assertThat(tool.run().err()).contains("this user owns " + directory);
            ToolRunner.command("chown", "-R", "0", directory).run();

            assertThat(tool.run().exit()).isZero();
            node.startEtcd(EtcdLab.Way.ENVIRONMENT_FILE);
            lab.awaitQuorum();
            assertThat(node.etcd().get("/data/a")).isPresent();
        }
    }

    /** This needs a process, because picocli reads the real environment. {@code ETCD_PEER_SCHEME} shows that it does. */
    @ParameterizedTest
    @CsvSource({"--listen=any, 2379, 2380, null", "--client-port=4002 --peer-port=7002 --asg=etcd, 4002, 7002, etcd"})
    void monsantosVariablesAreIgnoredAndOptionsReplaceThem(String options, int client, int peer, String group) {
        ToolRunner.Run run = ToolRunner.command(System.getProperty("java.home") + "/bin/java")
                .args("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"))
                .args(OptionsPrinter.class.getName())
                .args(options.split(" "))
                .env("ETCD_CLIENT_PORT", "4001")
                .env("ETCD_SERVER_PORT", "7001")
                .env("ASG_BY_TAG", "1")
                .env("ETCD_PEER_SCHEME", "https")
                .run();

        assertThat(run.out().lines())
                .as("%s", run)
                .containsExactly(new EtcdUrls("http", client, "https", peer).toString(), group);
    }

    /** Prints the effective settings. The real tool would use etcd's default ports, which may be taken. */
    @Command(name = "options-printer")
    static final class OptionsPrinter extends Tool {
        @Mixin
        private final ClusterOptions options = new ClusterOptions();

        public static void main(String... args) {
            Tool.main(new OptionsPrinter(), args);
        }

        @Override
        public Integer call() {
            System.out.println(new SchemeRules(options, DataDirectory.NO_DATA, List.of()).urls());
            System.out.println(options.group());
            return 0;
        }
    }

    @Test
    void theArgumentsOfTheManualWriteTheFileWithTheListenUrls() throws IOException {
        String command = Files.readString(ToolRunner.root().resolve("docs/migrating.md"))
                .replaceFirst("(?s).*```sh\n(docker run .*?)\n```.*", "$1");
        assertThat(command).contains("--user 0", "--network host", "-v /var/lib/etcd:/var/lib/etcd");
        try (EtcdLab lab = EtcdLab.of(1)) {
            EtcdLab.Node node = lab.nodes().get(0);
            String arguments = command.replaceFirst("(?s).*:VERSION ", "")
                    .replace("/etc/sysconfig/etcd-peers", node.parameters.toString());

            InProcess.Run run = node.tool(arguments.split(" ")).run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(node.printed())
                    .containsEntry("ETCD_INITIAL_ADVERTISE_PEER_URLS", node.peerUrl())
                    .containsKeys("ETCD_LISTEN_CLIENT_URLS", "ETCD_LISTEN_PEER_URLS");
        }
    }
}
