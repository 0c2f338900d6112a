package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.DockerProxy;
import io.github.rollcall.harness.EtcdWatcher;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.NotifySocket;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.TrainingProcessTest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is promised of etcd-presence, where nothing breaks. */
@Order(2)
class EtcdPresenceTest extends EtcdPresenceScene {
    private static final Map<String, String> NOTHING = Map.of();

    // --- what is published

    @Test
    @Tag("servers")
    void eachPublishedPortHasItsHostAndItsPort() {
        container(web, "-p", "80", "-p", "127.0.0.1::53/udp", "-p", "127.0.0.1::53/tcp", "--expose", "99");

        Run run = started("--container", web).says("ready");

        awaitKeys(Map.of(
                root + "/" + web + "/80/host",
                BRIDGE,
                root + "/" + web + "/80/port",
                published(web, "80"),
                root + "/" + web + "/53/host",
                "127.0.0.1",
                root + "/" + web + "/53/port",
                published(web, "53/tcp"),
                root + "/" + web + "/53-udp/host",
                "127.0.0.1",
                root + "/" + web + "/53-udp/port",
                published(web, "53/udp")));
        assertThat(run.out()).isEmpty();
        assertThat(run.err())
                .contains(web + ": published ports=")
                .contains("80=" + BRIDGE + ":" + published(web, "80"));
    }

    // --- which containers

    @Test
    void waitsForAMissingOrStoppedContainerAndLogsItOnce() {
        container(db, "-p", "80");
        docker().docker("stop", db);
        Run run = started("--container", web, "--container", db, "--interval", "1s")
                .says(web + ": not running, waiting")
                .says(db + ": not running, waiting")
                .says("ready");
        await().during(Duration.ofSeconds(2)).until(run::isAlive);
        assertThat(run.count("waiting")).isEqualTo(2);

        docker().docker("start", db);

        awaitKeys(() -> keys(db, "80"));
    }

    @Test
    void ofAllContainersOnlyThoseWithTheLabelsBelowRootAndPrefix() {
        container(web, "-p", "80", "--label", own + "=yes", "--label", "tier=front");
        container(db, "-p", "80", "--label", own + "=yes");
        container(own + "-other", "-p", "80", "--label", own + "=no", "--label", "tier=front");

        started("--all", "--label", own + "=yes", "--label", "tier", "--prefix", "eu/one", "--host-ip", "10.1.2.3");

        awaitKeys(Map.of(
                root + "/eu/one/" + web + "/80/host",
                "10.1.2.3",
                root + "/eu/one/" + web + "/80/port",
                published(web, "80")));
    }

    @Test
    void manyContainersAtOnceAreAllThere() {
        int many = Integer.getInteger("rollcall.containers", 20);
        EtcdWatcher watcher = watcher();
        Run run = started("--all", "--label", own, "--interval", "1h").says("ready");

        List<String> names =
                IntStream.range(0, many).mapToObj(n -> own + "-" + n).toList();
        names.parallelStream().forEach(name -> docker().runContainer(name, "-p", "80", "--label", own));
        closed(() -> docker().docker(
                        Stream.concat(Stream.of("rm", "-f"), names.stream()).toArray(String[]::new)));

        await().until(() -> watcher.now().size() == 2 * many);
        names.forEach(name -> assertThat(watcher.now()).containsAllEntriesOf(keys(name, "80")));
        assertThat(watcher.events()).hasSize(2 * many);
        assertThat(run.signal("TERM").exit()).isZero();
        awaitKeys(NOTHING);
    }

    // --- what happens to them, at once

    @Test
    @Tag("servers")
    void whateverHappensToAContainerShowsAtOnce() {
        // Docker's events name what they are about, and have the labels, side by side.
        container(web, "-p", "80", "--label", "container=other");
        started("--container", web, "--interval", "1h");
        awaitKeys(keys(web, "80"));

        // As process 1 it ignores the signal.
        docker().docker("kill", "--signal", "TERM", web);
        keysStay(Duration.ofSeconds(1), keys(web, "80"));
        docker().docker("stop", "-t", "0", web);
        awaitKeys(NOTHING);
        docker().docker("start", web);
        awaitKeys(() -> keys(web, "80"));
        docker().docker("pause", web);
        awaitKeys(NOTHING);
        docker().docker("unpause", web);
        awaitKeys(() -> keys(web, "80"));
        docker().docker("kill", web);
        awaitKeys(NOTHING);
        docker().docker("restart", "-t", "0", web);
        awaitKeys(() -> keys(web, "80"));
        docker().docker("rename", web, db);
        awaitKeys(NOTHING);
        docker().docker("rename", db, web);
        awaitKeys(() -> keys(web, "80"));
        docker().docker("network", "disconnect", "bridge", web);
        awaitKeys(NOTHING);
        docker().docker("rm", "-f", web);
        container(web, "-p", "81");
        awaitKeys(() -> keys(web, "81"));
    }

    @Test
    void twoContainersThatChangeNamesChangeTheirPorts() {
        container(web, "-p", "80");
        container(db, "-p", "80");
        // Named twice it is one all the same.
        Run run = started("--container", web, "--container", db, "--container", web, "--interval", "1h")
                .says("published", 2);
        String port = published(web, "80");

        docker().docker("rename", web, own + "-aside");
        docker().docker("rename", db, web);
        docker().docker("rename", own + "-aside", db);

        assertThat(published(db, "80")).isEqualTo(port);
        Map<String, String> both = new HashMap<>(keys(web, "80"));
        both.putAll(keys(db, "80"));
        awaitKeys(both);
        assertThat(run.signal("TERM").exit()).isZero();
        awaitKeys(NOTHING);
    }

    @Test
    @Tag("servers")
    void isPublishedWhileHealthy() {
        container(
                web, "-p", "80", "--health-cmd", "test -e /ok", "--health-interval", "100ms", "--health-retries", "1");
        Run run = started("--container", web, "--interval", "1h").says("healthy");
        assertThat(etcd().all(root + "/")).isEmpty();
        Run ignoring = started("--container", web, "--interval", "1h", "--ignore-health");
        awaitKeys(keys(web, "80"));
        ignoring.signal("TERM").exit();

        docker().docker("exec", web, "/bin/busybox", "touch", "/ok");
        awaitKeys(keys(web, "80"));
        docker().docker("exec", web, "/bin/busybox", "rm", "/ok");
        awaitKeys(NOTHING);
        run.says(web + ": withdrawn reason=unhealthy");
    }

    @Test
    void whatEventsMissedIsCaughtByTheInterval() {
        DockerProxy proxy = closed(DockerProxy.before(docker()));
        proxy.swallowEvents();
        closed(etcdPresence("--container", web, "--interval", "1s")
                        .env("DOCKER_HOST", proxy.host())
                        .start())
                .says("not running");

        container(web, "-p", "80");
        awaitKeys(() -> keys(web, "80"));
        docker().docker("stop", web);
        awaitKeys(NOTHING);
    }

    // --- stop signals

    @Test
    @Tag("servers")
    void isWithdrawnAtItsStopSignalAndBackAfterARestart() {
        // As process 1 it ignores signals for which it has no handler.
        container(web, "-p", "80");
        Run run = started("--container", web, "--withdraw-on-stop-signal", "--interval", "1h");
        awaitKeys(keys(web, "80"));

        docker().docker("kill", "--signal", "HUP", web);
        keysStay(Duration.ofSeconds(1), keys(web, "80"));
        docker().docker("kill", "--signal", "TERM", web);
        run.says(web + ": withdrawn reason=stopping");
        awaitKeys(NOTHING);

        assertThat(docker().docker("inspect", "--format", "{{.State.Running}}", web))
                .startsWith("true");
        docker().docker("restart", "-t", "0", web);
        awaitKeys(() -> keys(web, "80"));
    }

    // --- the lease

    @Test
    void itsKeysGoWithItAfterTheTtlAndComeBackWhenItWakes() {
        container(web, "-p", "80");
        ToolRunner.Run run = closed(process("--container", web, "--ttl", "3s", "--interval", "1s")
                        .env("JDK_JAVA_OPTIONS", TrainingProcessTest.MODULES)
                        .start())
                .says("published");

        run.signal("STOP");
        awaitKeys(NOTHING);
        run.signal("CONT");
        run.says("published again");
        try (EtcdConnection other = etcd().connect()) {
            other.deleteAll(root + "/");
        }
        run.says("restoring the deleted keys");
        awaitKeys(keys(web, "80"));
        run.signal("KILL").exit();

        awaitKeys(NOTHING);
    }

    @Test
    void aSignalWithdrawsEverythingAndIs0() {
        container(web, "-p", "80");
        container(db, "-p", "80");
        Run run = started("--container", web, "--container", db).says("published", 2);

        assertThat(run.signal("TERM").exit()).as("%s", run).isZero();

        assertThat(etcd().all(root + "/")).isEmpty();
        assertThat(run.err()).contains("stopping reason=SIGTERM").contains("withdrawn containers=2");
    }

    // --- what others see

    @Test
    void systemdAndHttpAreToldOnceAllIsPublished() throws Exception {
        container(web, "-p", "80");
        try (NotifySocket systemd = new NotifySocket(folder)) {
            Run run = closed(etcdPresence("--container", web, "--http", Ports.hostAndPort())
                    .env("NOTIFY_SOCKET", systemd.path().toString())
                    .start());
            await().until(() -> systemd.said().contains("READY=1"));
            assertThat(etcd().all(root + "/")).isEqualTo(keys(web, "80"));
            assertThat(systemd.said()).contains("STATUS=published: " + web + "; ttl=60s linger=0s");
            assertThat(http(run, "/readyz").statusCode()).isEqualTo(200);
            assertThat(http(run, "/metrics").body())
                    .contains("rollcall_container_published{container=\"" + web + "\"} 1.0")
                    .contains("rollcall_docker_last_seen_timestamp_seconds")
                    .contains("rollcall_lease_losses_total{container=\"" + web + "\"} 0.0");

            run.signal("TERM").exit();

            await().until(() -> systemd.said().contains("STOPPING=1"));
        }
    }
}
