package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.containers.docker.DockerContainers;
import io.github.rollcall.harness.DockerProxy;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.ToolRunner;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.net.http.HttpResponse;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is promised of etcd-presence, where Docker, etcd or the way to them breaks. */
@Order(2)
class EtcdPresenceFaultsTest extends EtcdPresenceScene {
    private static final Map<String, String> NOTHING = Map.of();

    private final EtcdServer etcd = closed(EtcdServer.start());

    @Override
    protected EtcdServer etcd() {
        return etcd;
    }

    // --- Docker

    @Test
    @Tag("servers")
    void dockerMayBeAwayAtTheStartAndRestartedLater() throws Exception {
        DockerServer docker = closed(DockerServer.start());
        docker.runContainer("always", "-p", "80", "--restart", "always");
        docker.runContainer("once", "-p", "80");
        docker.kill();
        Run run = closed(etcdPresence("--all", "--interval", "1h", "--http", Ports.hostAndPort())
                .env("DOCKER_HOST", docker.host())
                .start());
        run.says("docker: warning: Docker at " + docker.host() + " cannot be reached");
        assertThat(http(run, "/readyz").statusCode()).isEqualTo(503);
        docker.startAgain();
        run.says("docker: recovered").says("always: published");

        docker.kill();
        run.says("docker: warning: ", 2);
        assertThat(etcd.all(root + "/"))
                .as("nothing is known of the containers")
                .hasSize(2);
        docker.startAgain();
        docker.docker("start", "once");

        run.says("docker: recovered", 2);
        await().untilAsserted(() -> assertThat(etcd.all(root + "/"))
                .hasSize(4)
                .containsEntry(
                        root + "/always/80/port", docker.port("always", "80").replaceFirst(".*:", ""))
                .containsEntry(root + "/once/80/port", docker.port("once", "80").replaceFirst(".*:", "")));
        assertThat(run.count("docker: warning: ")).isEqualTo(2);
        docker.docker("rm", "-f", "always", "once");
        awaitKeys(NOTHING);
    }

    @Test
    void whatDockerStopsWithItselfIsWithdrawnAtOnce() {
        DockerServer docker = closed(DockerServer.start());
        docker.runContainer("quick", "-p", "80");
        docker.runContainer("slow", "-p", "80", "--stop-timeout", "4");
        closed(etcdPresence("--all", "--interval", "1h")
                        .env("DOCKER_HOST", docker.host())
                        .start())
                .says("ready");
        assertThat(etcd.all(root + "/")).hasSize(4);

        docker.stop();

        awaitKeys(NOTHING);
    }

    @Test
    void aStreamOfEventsThatIsCutLosesNothing() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        Run run = closed(etcdPresence("--container", web, "--interval", "1h")
                .env("DOCKER_HOST", proxy.host())
                .start());
        run.says("ready");

        proxy.cut();
        container(web, "-p", "80");

        awaitKeys(() -> keys(web, "80"));
        docker().docker("stop", web);
        awaitKeys(NOTHING);
    }

    @Test
    void dockerThatDoesNotAnswerIsWaitedFor() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        container(web, "-p", "80");
        Run run = closed(etcdPresence("--container", web, "--interval", "1s")
                .env("DOCKER_HOST", proxy.host())
                .start());
        run.says("published");

        proxy.holdLists();
        run.says("did not respond within 10s; retrying");
        assertThat(etcd.all(root + "/")).hasSize(2);
        proxy.letListsGo();

        run.says("docker: recovered");
        docker().docker("kill", web);
        awaitKeys(NOTHING);
    }

    @Test
    void aSocketWithoutPermissionIs77WithTheWayOut() throws Exception {
        Path socket = folder.resolve("sock");
        try (ServerSocketChannel docker = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            docker.bind(UnixDomainSocketAddress.of(socket));
            Files.setPosixFilePermissions(socket, Set.of());

            // Without this capability root, too, has only the permissions of the file.
            ToolRunner.Run run = process("--all", "--docker-host", "unix://" + socket)
                    .under("setpriv", "--bounding-set=-dac_override")
                    .run();

            assertThat(run.exit()).as("%s", run).isEqualTo(77);
            assertThat(run.err())
                    .contains(": run this as root or in the socket's group")
                    // On a busy machine, the first request to etcd can time out.
                    .doesNotContainPattern("(?m)^(?!etcd: ).*retrying");
        }
    }

    @Test
    void dockerByTlsIsReachedWithTheUsualVariables() {
        DockerProxy proxy = closed(DockerProxy.withTls(docker(), folder));
        container(web, "-p", "80");
        InProcess tool = etcdPresence("--container", web).env("DOCKER_HOST", proxy.host());
        closed(tool.env("DOCKER_TLS_VERIFY", "1")
                        .env("DOCKER_CERT_PATH", proxy.certPath())
                        .start())
                .says("published");

        Run without = closed(tool.start()).says("retrying");
        Run noFiles = tool.env("DOCKER_TLS_VERIFY", "1")
                .env("DOCKER_CERT_PATH", "/nowhere")
                .run();

        assertThat(without.isAlive()).isTrue();
        assertThat(noFiles.exit()).isEqualTo(78);
        assertThat(noFiles.err()).containsPattern("cannot read /nowhere/\\w+.pem: no such file");
    }

    @Test
    void whatIsNotDockerIsSaidToBeNone() {
        Run run =
                etcdPresence("--all").env("DOCKER_HOST", etcd.url().toString()).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err()).contains("returned HTTP 404 to the request for its events");
    }

    @Test
    void whereThereIsNoBridgeTheAddressHasToBeGiven() {
        DockerServer docker = closed(DockerServer.start("--bridge", "none"));

        Run run = etcdPresence("--all").env("DOCKER_HOST", docker.host()).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(78);
        assertThat(run.err())
                .contains("returned HTTP 404 to the request for its default bridge (not needed with --host-ip)");
    }

    @Test
    void aRequestThatAProxyRefusesIsNamedWithTheWayOut() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        proxy.allowOnly("/containers", "/events");
        container(web, "-p", "80");
        InProcess tool = etcdPresence("--container", web).env("DOCKER_HOST", proxy.host());

        Run refused = tool.run();
        closed(tool.args("--host-ip", BRIDGE).start()).says("published");

        assertThat(refused.exit()).isEqualTo(77);
        assertThat(refused.err())
                .contains("returned HTTP 403 to the request for its default bridge")
                .contains("--host-ip")
                .doesNotContain("<");
        awaitKeys(keys(web, "80"));
    }

    @Test
    void anAnswerThatIsNotDockersConcludesNothing() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        container(web, "-p", "80");
        Run run = closed(etcdPresence("--container", web, "--interval", "1s")
                .env("DOCKER_HOST", proxy.host())
                .start());
        run.says("published");
        int times = 0;

        for (String answer :
                List.of("", "null", "{}", "[null]", "[{}]", "[{\"Id\":\"a\"}]", "<html>welcome</html>", "[{\"Id\":")) {
            times++;
            proxy.answerLists(answer);
            run.says("docker: warning: ", times);
            keysStay(Duration.ofMillis(200), keys(web, "80"));
            proxy.answerLists(null);
            run.says("docker: recovered", times);
        }

        assertThat(run.count("the server at " + proxy.host() + " is not Docker's API"))
                .isEqualTo(times);
        assertThat(run.err()).doesNotContain("welcome", "Unexpected", "jackson", "withdrawn");
    }

    // --- etcd

    @Test
    void whatHappensWhileEtcdIsAwayShowsWhenItIsBack() {
        container(web, "-p", "80");
        container(db, "-p", "80");
        docker().docker("stop", db);
        Run run = started("--container", web, "--container", db).says("published");
        etcd.kill();

        docker().docker("rm", "-f", web);
        docker().docker("start", db);
        run.says("etcd: warning: ");
        etcd.startAgain();

        // Before the lease, to which a restart gives its full minute again, ends.
        await().atMost(Duration.ofSeconds(40))
                .untilAsserted(() -> assertThat(etcd.all(root + "/")).isEqualTo(keys(db, "80")));
        run.says("etcd: recovered");
        assertThat(run.count("etcd: warning: ")).isOne();
    }

    @Test
    void etcdMayBeAwayAtTheStart() {
        container(web, "-p", "80");
        etcd.kill();
        Run run = started("--container", web, "--http", Ports.hostAndPort()).says("etcd: warning: ");
        await().untilAsserted(() -> {
            HttpResponse<String> readiness = http(run, "/readyz");
            assertThat(readiness.statusCode()).isEqualTo(503);
            assertThat(readiness.body()).startsWith("etcd at ").contains("cannot be reached");
        });
        assertThat(run.count("ready")).isZero();
        etcd.startAgain();

        run.says("ready published=" + web);

        awaitKeys(keys(web, "80"));
    }

    @Test
    void etcdThatIsAwayIsReportedAlsoWithNothingToPublish() {
        etcd.kill();
        Run run = started("--container", web).says("etcd: warning: ");
        assertThat(run.count("ready")).isZero();
        etcd.startAgain();

        run.says("etcd: recovered").says("ready published=\"nothing yet\"");
    }

    @Test
    void thePageNamesWhenAFailedWriteIsRetried() {
        Run run = started("--container", web, "--http", Ports.hostAndPort()).says("ready");
        etcd.freeze();
        container(web, "-p", "80");

        await().untilAsserted(() -> assertThat(
                        JsonParser.parseString(http(run, "/status.json").body())
                                .getAsJsonObject()
                                .getAsJsonArray("subjects")
                                .get(0)
                                .getAsJsonObject()
                                .get("retryAt")
                                .toString())
                .endsWith("Z\""));
        etcd.thaw();
    }

    @Test
    void aSignalWhileEtcdIsFrozenIsOverInTimeAndIs75() {
        container(web, "-p", "80");
        Run run = started("--container", web, "--ttl", "10s", "--stop-timeout", "2s")
                .says("published");
        etcd.freeze();

        assertThat(run.signal("TERM").exit()).as("%s", run).isEqualTo(75);
        etcd.thaw();

        assertThat(run.err())
                .contains("could not delete the keys (etcd unreachable)")
                .contains(web);
        awaitKeys(NOTHING);
    }

    @Test
    void whatDockerTellsAfterASignalLeavesNothingInEtcd() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        container(web, "-p", "80");
        Run run = closed(etcdPresence("--container", web, "--container", db, "--interval", "1h")
                .env("DOCKER_HOST", proxy.host())
                .start());
        run.says("published");
        proxy.holdLists();
        container(db, "-p", "80");
        await().until(() -> proxy.listsHeld() > 0);
        // So that the end takes longer than Docker's answer.
        etcd.freeze();
        run.signal("TERM").says("stopping");
        proxy.letListsGo();
        await().during(Duration.ofSeconds(1)).until(run::isAlive);
        etcd.thaw();

        assertThat(run.exit()).as("%s", run).isZero();

        assertThat(etcd.all(root + "/")).isEmpty();
        assertThat(etcd.ask("lease/leases", new JsonObject()).has("leases")).isFalse();
    }

    @Test
    void aUserWhomEtcdRefusesIs77AndOneOfTheRootIsEnough() {
        container(web, "-p", "80");
        EtcdServer guarded = closed(EtcdServer.start("--auth-token-ttl", "1"));
        guarded.addUser("presence", "right", root + "/");
        guarded.addUser("stranger", "right", "/elsewhere/");
        guarded.enableAuth("secret");
        InProcess tool = etcdPresence("--container", web, "--ttl", "3s", "--interval", "1s")
                .env("ETCDCTL_ENDPOINTS", guarded.url().toString());

        for (String user : new String[] {null, "stranger:right", "presence:wrong"}) {
            Run refused = tool.env("ETCDCTL_USER", user).run();
            assertThat(refused.exit()).as("%s: %s", user, refused).isEqualTo(77);
        }
        Run run = closed(tool.env("ETCDCTL_USER", "presence:right").start()).says("published");
        // Tokens that nobody uses for a second expire in between, and the lease is kept alive.
        await().during(Duration.ofSeconds(5)).until(run::isAlive);
        docker().docker("kill", web);
        run.says("withdrawn");

        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();
        assertThat(run.err()).doesNotContain("warning", "error", "lease lost");
    }

    @Test
    void aCertificateForAnotherHostIsReportedAsSuch() {
        DockerProxy proxy = closed(DockerProxy.withTls(docker(), folder));
        Map<String, String> tls = Map.of("DOCKER_TLS_VERIFY", "1", "DOCKER_CERT_PATH", proxy.certPath());
        var client = new DockerContainers(proxy.host().replace("127.0.0.1", "localhost"), tls, Duration.ofMinutes(2));

        assertThatThrownBy(() -> client.containers(List.of(), List.of()))
                .hasMessageContaining("certificate")
                .hasMessageContaining("matching localhost");
    }
}
