package io.github.rollcall.etcd.secured;

import static io.github.rollcall.etcd.secured.SecuredCluster.succeeded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.github.rollcall.etcd.EtcdMaintenance;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.secured.SetUp.Identity;
import io.github.rollcall.etcd.secured.SetUp.Role;
import io.github.rollcall.etcd.secured.SetUp.Route;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdLab.Node;
import io.github.rollcall.harness.EtcdProxy;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.tool.ExitCode;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

/** A tool logs in only after etcd has refused it, and reports a refusal that a login cannot repair. */
@Tag("servers")
class LoginRuleTest {
    private static final String KEY = "/lbManager/elb/us-east-1/web/multiple/i-0123456789abcdef0";

    @TempDir
    private Path folder;

    private SecuredCluster cluster;

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private void start(Identity identity, Role role) {
        cluster = new SecuredCluster(new SetUp(identity, role, SetUp.runningVersion(), Route.DIRECT), folder);
        cluster.start();
    }

    private InProcess backup(String command) {
        String bucket = Moto.name("login");
        try (S3Client s3 = Moto.shared().client(S3Client.builder())) {
            s3.createBucket(request -> request.bucket(bucket));
        }
        return cluster.onNode(cluster.first, command).args("--backup", "--backup-url", "s3://" + bucket + "/etcd");
    }

    private InProcess client() {
        return cluster.onNode(cluster.first, "etcd-aws-cluster --client")
                .args("--client", "--asg", cluster.lab.group, "--wait", "0s");
    }

    private static void assertExit(ToolRun run, int exit, String message) {
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        assertThat(run.err()).contains(message);
    }

    /** Any login would fail with this password. */
    @Test
    void aStalePasswordBesideASufficientCertificateIsNotUsed() {
        start(Identity.BOTH, Role.LIMITED);

        succeeded(backup("--backup").env("ETCDCTL_PASSWORD", "stale").run());
        try (ToolRun announce = cluster.client("lbmanager announce")
                .env("ETCDCTL_PASSWORD", "stale")
                .args("announce", KEY)
                .start()) {
            await().until(() -> cluster.etcdctl("get", KEY).contains(KEY));
            succeeded(announce.signal("TERM"));
        }
    }

    @Test
    void aSnapshotWithoutAQuorumNeedsNoLogin() throws IOException {
        start(Identity.BOTH, Role.ROOT);
        Node second = cluster.lab.scale(2).get(0);
        cluster.join(second);
        second.kill();
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();

        try (EtcdMaintenance member = maintenance(cluster.options("--watch"))) {
            await().until(() -> member.report().leaderId() == 0);
            member.snapshot(snapshot);
        }

        assertThat(snapshot.size() % 512).as("whole pages and a digest").isEqualTo(32);
    }

    /** A login would fail only after its timeout, and would delay the final backup from the database file. */
    @Test
    void aRefusedSnapshotWithoutAQuorumTriesNoLogin() {
        Assumptions.assumeFalse(Servers.areNewest(), "newer versions already refuse the status");
        start(Identity.PASSWORD_AND_OTHER_CERTIFICATE, Role.ROOT);
        Node second = cluster.lab.scale(2).get(0);
        cluster.join(second);
        second.kill();

        try (EtcdMaintenance member = maintenance(cluster.options("--watch"))) {
            await().until(() -> member.report().leaderId() == 0);

            assertThatThrownBy(() -> member.snapshot(new ByteArrayOutputStream()))
                    .hasMessageEndingWith("auth: user not found");
        }
    }

    /**
     * The final backup starts after this request, which uses a new connection. etcd 3.5.30 refuses the status if the certificate names
     * no user, and 3.4 and 3.5.32 do not. A proxy therefore sends that refusal.
     */
    @Test
    void anUnknownCertificateDoesNotWaitForALeader() {
        startWithoutALeader(Identity.PASSWORD);

        try (EtcdProxy proxy = refusingTheStatus(Status.Code.FAILED_PRECONDITION, "etcdserver: user name not found");
                EtcdMaintenance member =
                        new EtcdMaintenance(cluster.options("--watch"), proxy.url(), Duration.ofSeconds(30))) {
            assertThatThrownBy(member::report).hasMessageEndingWith("etcdserver: no leader");
        }
    }

    @Test
    void aClientWithAnUnknownCertificateReportsAMemberWithoutALeader() {
        startWithoutALeader(Identity.PASSWORD_AND_OTHER_CERTIFICATE);

        ToolRun probe = client().run();

        assertExit(probe, ExitCode.TEMPORARY, "(leaderless");
        assertThat(probe.out()).isEmpty();
    }

    private void startWithoutALeader(Identity identity) {
        start(identity, Role.ROOT);
        Node second = cluster.lab.scale(2).get(0);
        cluster.join(second);
        try (EtcdMaintenance loggedIn = maintenance(cluster.options("--watch"))) {
            await().ignoreExceptions().until(() -> loggedIn.report().leaderId() != 0);
            second.kill();
            await().until(() -> loggedIn.report().leaderId() == 0);
        }
    }

    /** Returns a proxy that refuses the next two requests for the status. */
    private EtcdProxy refusingTheStatus(Status.Code code, String words) {
        return EtcdProxy.before(cluster.endpoint())
                .refuse("maintenance/status", code, words)
                .refuse("maintenance/status", code, words);
    }

    @Test
    void aSnapshotLogsInIfItIsTheFirstCall() throws IOException {
        start(Identity.PASSWORD_AND_OTHER_CERTIFICATE, Role.ROOT);
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();

        try (EtcdMaintenance member = maintenance(cluster.options("--backup"))) {
            member.snapshot(snapshot);
        }

        assertThat(snapshot.size() % 512).as("whole pages and a digest").isEqualTo(32);
    }

    private EtcdMaintenance maintenance(EtcdOptions options) {
        return new EtcdMaintenance(options, cluster.endpoint(), Duration.ofSeconds(30));
    }

    @Test
    void aCallerThatEtcdDoesNotAcceptExitsWith77() {
        start(Identity.PASSWORD_AND_OTHER_CERTIFICATE, Role.LIMITED);

        assertExit(backup("--backup").env("ETCDCTL_USER", null).run(), ExitCode.REFUSED, "etcd");
        assertExit(
                backup("--backup").env("ETCDCTL_PASSWORD", "wrong").run(), ExitCode.REFUSED, "authentication failed");
        assertExit(backup("clustercron").run(), ExitCode.REFUSED, "permission denied");
    }

    /** etcd 3.4 reports its status to any caller, and 3.5.32 to any certificate. A proxy therefore sends the refusal. */
    @Test
    void aClientThatEtcdDoesNotAcceptExitsWith77() {
        start(Identity.PASSWORD, Role.ROOT);
        String refusal = "etcdserver: user name not found";

        try (EtcdLab otherGroup = EtcdLab.of(1);
                EtcdProxy proxy = refusingTheStatus(Status.Code.FAILED_PRECONDITION, refusal)) {
            InProcess client = through(proxy, otherGroup).args("--client", "--asg", otherGroup.group, "--wait", "0s");

            assertExit(client.run(), ExitCode.REFUSED, refusal);
            assertExit(
                    client.env("ETCDCTL_USER", "root")
                            .env("ETCDCTL_PASSWORD", "wrong")
                            .run(),
                    ExitCode.REFUSED,
                    "authentication failed");
        }
    }

    /** etcd 3.5.30 reports its status only to the root role, unlike 3.4 and 3.5.32. A proxy therefore sends the refusal. */
    @Test
    void aStartDoesNotDoWithoutTheStatusOfTheMembers() {
        start(Identity.PASSWORD, Role.ROOT);

        try (EtcdLab otherGroup = EtcdLab.of(1);
                EtcdProxy proxy = refusingTheStatus(Status.Code.PERMISSION_DENIED, "etcdserver: permission denied")) {
            ToolRun start = through(proxy, otherGroup).args("--dry-run").run();

            assertExit(start, ExitCode.REFUSED, "permission denied");
            assertThat(start.out()).isEmpty();
        }
    }

    /** Returns the tool on a node that knows the member only by the proxy's URL. */
    private static InProcess through(EtcdProxy proxy, EtcdLab otherGroup) {
        return otherGroup.nodes().get(0).tool("--endpoints", proxy.url().toString());
    }

    /** A certificate needs no login, so only the read can show that the quorum is lost. */
    @Test
    void aClientWithoutTheRootRolePrintsOnlyVotersAndOnlyWithAQuorum() {
        start(Identity.CERTIFICATE, Role.LIMITED);
        Node second = cluster.lab.scale(2).get(0);
        cluster.join(second, "--learner");
        InProcess client = client();
        assertThat(succeeded(client.run())).isEqualTo("ETCDCTL_ENDPOINTS=" + cluster.clientUrl(cluster.first) + "\n");
        succeeded(cluster.onNode(second, "--promote")
                .args("--promote", "--wait", "80s")
                .run());

        second.kill();

        ToolRun withoutQuorum = client.run();
        assertExit(withoutQuorum, ExitCode.TEMPORARY, "quorum");
        assertThat(withoutQuorum.out()).isEmpty();
    }

    @Test
    void aDaemonThatLosesItsRightsResumesWhenTheyReturn() {
        start(Identity.PASSWORD_AND_OTHER_CERTIFICATE, Role.LIMITED);
        InProcess lbmanager = cluster.client("lbmanager run").args("run", "--resync", "5s");

        try (ToolRun daemon = lbmanager.start()) {
            daemon.awaitSaid("ready", 1);
            cluster.etcdctl("user", "revoke-role", "user0", "user0");
            daemon.awaitSaid("permission denied", 1);
            cluster.etcdctl("user", "grant-role", "user0", "user0");
            daemon.awaitSaid("recovered", 1);
        }
    }

    @Test
    @Tag(Tier.LONG)
    void theWatchDefragmentsIfItsCertificateNamesNoUser() {
        Assumptions.assumeTrue(Servers.areNewest(), "Debian 12's etcd is too old to be defragmented");
        start(Identity.PASSWORD_AND_OTHER_CERTIFICATE, Role.ROOT);
        cluster.lab.scale(3).forEach(cluster::join);
        for (int i = 0; i < 40; i++) {
            cluster.etcdctl("put", "big", "x".repeat(120_000));
        }
        String put = cluster.etcdctl("put", "big", "small", "--write-out=json");
        cluster.etcdctl(
                "compact",
                "--physical",
                JsonParser.parseString(put)
                        .getAsJsonObject()
                        .getAsJsonObject("header")
                        .get("revision")
                        .getAsString());
        // etcd counts pages as free only after later commits.
        List.of("1", "2", "3", "4", "5").forEach(value -> cluster.etcdctl("put", "tick", value));

        try (ToolRun watch = cluster.onNode(cluster.first, "--watch")
                .args("--watch", "--defrag-threshold", "1")
                .start()) {
            watch.awaitSaid("defragment: defragmented", 1);
        }
    }
}
