package io.github.rollcall.etcdcluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.EtcdLab.Way;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What etcd-aws-cluster prints, and what it does when AWS, etcd or what it is told is not in order. */
@Order(2)
class EtcdAwsClusterFaultsTest {
    private final EtcdLab lab = EtcdLab.of(1);
    private final Node node = lab.nodes().get(0);

    @TempDir
    private Path folder;

    @AfterEach
    void close() {
        lab.close();
    }

    // --- the output

    @Test
    void stdoutHoldsTheParametersAndNothingElseEvenWithVv() {
        ToolRunner.Run good =
                node.own(ToolRunner.tool("etcd-aws-cluster")).args("-vv").run();
        assertThat(good.exit()).as("%s", good).isZero();
        assertThat(good.out()).isEqualTo("""
                        ETCD_NAME=%1$s
                        ETCD_LISTEN_CLIENT_URLS=%2$s
                        ETCD_LISTEN_PEER_URLS=%3$s
                        ETCD_ADVERTISE_CLIENT_URLS=%2$s
                        ETCD_INITIAL_ADVERTISE_PEER_URLS=%3$s
                        ETCD_INITIAL_CLUSTER_STATE=new
                        ETCD_INITIAL_CLUSTER=%1$s=%3$s
                        ETCD_INITIAL_CLUSTER_TOKEN=%4$s
                        """.formatted(node.id, node.clientUrl(), node.peerUrl(), lab.group));
    }

    @Test
    void listensOnEveryAddressOfTheUsualPortsUnlessTold() {
        Run run = lab.bare(node).args("--data-dir", folder.toString()).run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out())
                .contains("ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379\n")
                .contains("ETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380\n")
                .contains("ETCD_ADVERTISE_CLIENT_URLS=http://" + node.address + ":2379\n");
    }

    @Test
    void theFileIsReadableByAllAndNotTouchedWhenNothingChanges() throws IOException {
        assertThat(node.tool("--output", node.parameters.toString()).run().exit())
                .isZero();
        assertThat(Files.readString(node.parameters)).startsWith("ETCD_NAME=");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(node.parameters)))
                .isEqualTo("rw-r--r--");
        try (Stream<Path> files = Files.list(node.parameters.getParent())) {
            assertThat(files).noneMatch(file -> file.toString().endsWith(".new"));
        }

        Object inode = Files.getAttribute(node.parameters, "unix:ino");
        Object written = Files.getLastModifiedTime(node.parameters);
        assertThat(node.tool("--output", node.parameters.toString()).run().exit())
                .isZero();
        assertThat(Files.getAttribute(node.parameters, "unix:ino")).isEqualTo(inode);
        assertThat(Files.getLastModifiedTime(node.parameters)).isEqualTo(written);
    }

    @Test
    void anOutputThatCannotBeWrittenIsNamedBeforeAnythingIsChanged() throws Exception {
        startFirst();
        Node second = lab.scale(2).get(0);

        for (String[] mode : new String[][] {{}, {"--client", "--asg", lab.group}}) {
            Run run = second.tool("--output", folder.resolve("none/file").toString())
                    .args(mode)
                    .run();

            assertThat(run.exit()).isEqualTo(78);
            assertThat(run.err()).contains("--output").contains("does not exist");
            Run directory =
                    second.tool("--output", folder.toString()).args(mode).run();
            assertThat(directory.exit()).isEqualTo(78);
            assertThat(directory.err()).contains("--output " + folder + " cannot be written: it is a directory");
        }
        assertThat(lab.members()).hasSize(1);
    }

    @Test
    void aNodeWhoseEtcdCouldNotStartIsNotAdded() throws Exception {
        startFirst();
        Node second = lab.scale(2).get(0);
        Programs.write(folder.resolve("etcd"), "#!/bin/sh\necho etcd Version: 3.3.25\n");

        ToolRunner.Run older = second.process()
                .env("PATH", folder + ":" + System.getenv("PATH"))
                .run();

        assertThat(older.exit()).as("%s", older).isEqualTo(78);
        assertThat(older.err()).contains("the etcd on the PATH is 3.3.25").contains("; install etcd 3.");
        assertThat(lab.members()).hasSize(1);
    }

    @Test
    void anEtcdThatSkipsAVersionIsNeitherAddedNorStarted() throws Exception {
        Programs.write(folder.resolve("etcd"), "#!/bin/sh\necho etcd Version: 3.99.0\n");
        try (EtcdLab three = EtcdLab.cluster(3)) {
            for (Node node : List.of(three.scale(4).get(0), three.serving().get(0))) {
                node.kill();
                ToolRunner.Run later = node.process()
                        .env("PATH", folder + ":" + System.getenv("PATH"))
                        .run();

                assertThat(later.exit()).as("%s", later).isEqualTo(78);
                assertThat(later.out()).isEmpty();
                assertThat(later.err())
                        .contains("the etcd on the PATH is 3.99.0")
                        .contains("; install etcd 3.");
            }
            assertThat(three.members()).hasSize(3);
        }
    }

    @Test
    void valuesThatWouldNeedQuotesAreRefused() {
        Run run = node.tool("--token", "my group").run();

        assertThat(run.exit()).isEqualTo(78);
        assertThat(run.err())
                .contains("ETCD_INITIAL_CLUSTER_TOKEN=my group cannot be written without quotes")
                .contains("--token");
        assertThat(run.out()).isEmpty();
    }

    @Test
    void aDryRunSaysTheVerdictAndItsReasonsAndChangesNothing() throws Exception {
        startFirst();
        Node second = lab.scale(2).get(0);

        Run run = second.tool("--dry-run", "--output", second.parameters.toString())
                .run();

        assertThat(run.exit()).isZero();
        assertThat(run.out()).isEmpty();
        assertThat(run.err())
                .contains("probed the instances etcds=")
                .contains(node + " (serving, cluster ")
                .contains("verdict join reason=");
        assertThat(second.parameters).doesNotExist();
        assertThat(lab.members()).hasSize(1);
    }

    // --- AWS

    @Test
    void throttledAndBrokenCallsAreTriedAgainUntilWaitIsOver() {
        lab.aws.throttle("DescribeInstances", 4).unavailable("DescribeAutoScalingGroups", 4);

        assertThat(node.tool("--aws-retries", "1").run().exit()).isZero();

        lab.aws.throttle(AwsProxy.ANY, AwsProxy.ALWAYS);
        Run throttled = node.tool("--wait", "1s", "--aws-retries", "0").run();
        assertThat(throttled.exit()).isEqualTo(75);
        assertThat(throttled.out()).isEmpty();
        lab.aws.heal();
        lab.aws.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS);
        Run away = node.tool("--wait", "1s", "--aws-retries", "0").run();
        assertThat(away.exit()).isEqualTo(69);
        lab.aws.heal();
        lab.aws.garble(AwsProxy.ANY, AwsProxy.ALWAYS);
        Run garbled = node.tool("--wait", "1s", "--aws-retries", "0").run();
        assertThat(garbled.exit()).as("%s", garbled).isEqualTo(69);
        lab.aws.heal();
        lab.aws.refuse(AwsProxy.ANY, AwsProxy.ALWAYS);
        assertThat(node.tool("--startup-patience", "0").run().exit()).isEqualTo(77);
    }

    @Test
    void aNodeWithItsDataRestartsWithoutAws() throws Exception {
        startFirst();
        node.kill();
        lab.aws.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS);

        Run run = node.start("--aws-retries", "0", "-q");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).contains("continuing without the Auto Scaling group");
        lab.awaitMembers(lab.nodes());
    }

    @Test
    void anAnswerWithoutItsListIsNone() {
        for (String operation :
                List.of("DescribeAutoScalingInstances", "DescribeAutoScalingGroups", "DescribeInstances")) {
            lab.aws.heal();
            lab.aws.answer(operation, AwsProxy.ALWAYS, "<" + operation + "Response/>");

            Run run = node.tool("--wait", "500ms").run();

            assertThat(run.exit()).as("%s", run).isEqualTo(69);
            assertThat(run.err()).contains("not from AWS");
        }
        lab.aws.heal();
        lab.aws.answer(
                "DescribeInstances",
                AwsProxy.ALWAYS,
                "<DescribeInstancesResponse><reservationSet/></DescribeInstancesResponse>");
        assertThat(node.tool("--dry-run", "--private-ip", node.address).run().err())
                .contains("verdict wait")
                .contains("is not running");
    }

    @Test
    void anInstanceThatIsInNoGroupIsToldSo() {
        Run run = node.tool("--instance-id", "i-0123456789abcdef0", "--wait", "1s")
                .run();

        assertThat(run.exit()).isEqualTo(75);
        assertThat(run.err()).contains("i-0123456789abcdef0 is not in an Auto Scaling group yet");
    }

    @Test
    void aGroupThatDoesNotExistIs78() {
        Run run = node.tool("--asg", "nonesuch", "--startup-patience", "0").run();

        assertThat(run.exit()).isEqualTo(78);
        assertThat(run.err()).contains("there is no Auto Scaling group 'nonesuch'");
    }

    // --- etcd

    @Test
    void withAuthenticationOnTheRefusalIs77AndTheUserGetsIn() throws Exception {
        startFirst();
        node.enableAuth("secret");
        Node second = lab.scale(2).get(0);

        Run refused = second.tool("--startup-patience", "0").run();
        assertThat(refused.exit()).as("%s", refused).isEqualTo(77);
        assertThat(refused.out()).isEmpty();
        Run wrong = second.tool("--startup-patience", "0")
                .env("ETCDCTL_USER", "root")
                .env("ETCDCTL_PASSWORD", "wrong")
                .run();
        assertThat(wrong.exit()).as("%s", wrong).isEqualTo(77);
        assertThat(node.membersByPeerPort().members()).hasSize(1);

        Run joined = asRoot(second.tool("--learner", "--output", second.parameters.toString(), "-vv"));
        assertThat(joined.exit()).as("%s", joined).isZero();
        assertThat(joined.err()).doesNotContain("secret");
        second.startEtcd(Way.ENVIRONMENT_FILE);
        Run promoted = asRoot(second.tool("--promote"));
        assertThat(promoted.exit()).as("%s", promoted).isZero();
        // Where authentication is on, the lab has no user to look with.
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .until(() ->
                        second.membersByPeerPort().members().stream().allMatch(m -> m.hasStarted() && !m.learner()));
    }

    private static Run asRoot(InProcess tool) {
        return tool.env("ETCDCTL_USER", "root")
                .env("ETCDCTL_PASSWORD", "secret")
                .run();
    }

    @Test
    void aUserWithoutAPasswordIsAMistakeOnTheCommandLine() {
        Run run = node.tool("--user", "root").run();

        assertThat(run.exit()).as("%s", run).isEqualTo(64);
        assertThat(run.err()).doesNotContain("picocli");
    }

    @Test
    void somethingElseOnThePortIsNeverNew() throws Exception {
        Node second = lab.scale(2).get(0);
        HttpServer web = HttpServer.create(
                Ports.own(second.address, URI.create(second.clientUrl()).getPort()), 0);
        web.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write("<html>".getBytes());
            }
        });
        web.start();
        try {
            Run run = node.tool("--wait", "1s").run();

            assertThat(run.exit()).as("%s", run).isEqualTo(69);
            assertThat(run.err()).contains("unexpected response from");
            assertThat(run.out()).isEmpty();
        } finally {
            web.stop(0);
        }
    }

    @Test
    void etcdThatRunsHereOnOtherDataIsNotReplaced() throws Exception {
        startFirst();

        Run run = lab.bare(node)
                .args(lab.options(folder.resolve("other")).toArray(String[]::new))
                .run();

        assertThat(run.exit()).isEqualTo(78);
        assertThat(run.err()).contains("the data directory is empty; compare --data-dir");
    }

    @Test
    void aLostLogIs65AndWhatAFailedStartHasLeftIsNoMember() throws IOException {
        startFirst();
        node.kill();
        Path wal = node.dataDir.resolve("member/wal");
        Path elsewhere = folder.resolve("wal");
        Files.move(wal, elsewhere);

        Run lost = node.tool("--startup-patience", "0").run();
        assertThat(lost.exit()).as("%s", lost).isEqualTo(65);
        assertThat(lost.err())
                .contains("member/snap/db belongs to a member")
                .contains("docs/etcd-recovery.md#join-as-a-new-member");
        Run apart = node.tool("--wal-dir", elsewhere.toString()).run();
        assertThat(apart.err()).contains("verdict restart");
        Files.move(elsewhere, wal);
        Run misled = node.tool("--wal-dir", elsewhere.toString(), "--startup-patience", "0")
                .run();
        assertThat(misled.exit()).isEqualTo(65);

        node.loseDisk();
        Files.writeString(node.parameters, Files.readString(printedAnew()).replace("STATE=new", "STATE=existing"));
        node.startEtcd(Way.ENVIRONMENT_FILE);
        Awaitility.await().until(() -> !node.isRunning());
        assertThat(node.dataDir.resolve("member/snap/db")).exists();
        assertThat(node.tool().run().err()).contains("verdict new");
    }

    private Path printedAnew() {
        assertThat(node.tool("--output", node.parameters.toString()).run().exit())
                .isZero();
        return node.parameters;
    }

    private void startFirst() {
        assertThat(node.start().exit()).isZero();
        lab.awaitMembers(lab.nodes());
    }
}
