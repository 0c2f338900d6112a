package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.compatibility.Release;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.TrafficBalancer;
import io.github.rollcall.install.UnitFile;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Runs the shipped units with {@code --take-turns} under systemd, behind a load balancer that forwards real requests. */
@Order(1)
class TakeTurnsBootTest extends BootScene {
    private static final String WAITING = "waiting for its turn";
    private static final String SERVER_UNIT = "server-with-presence";
    private static final String KILL_SERVER = "kill -KILL $(systemd-cgls -l -u " + SERVER_UNIT
            + ".service | sed -n 's|^[^0-9]*\\([0-9]*\\) /usr/bin/python3.*|\\1|p')";

    private final List<Integer> statuses = new CopyOnWriteArrayList<>();
    private TrafficBalancer balancer;
    private String group;

    /**
     * One instance.
     *
     * @param unit runs elb-presence
     * @param service is the unit that the operator restarts
     */
    private record Host(Guest guest, MetadataServer metadata, String unit, String service) {
        String show(String name, String property) {
            return guest.sh("systemctl show --value -p " + property + " " + name)
                    .strip();
        }

        void start() {
            guest.sh("systemctl start " + service + " " + unit);
        }

        /** Returns what elb-presence and systemd have logged for the unit while the commands ran and the unit stopped. */
        String stopBy(String commands) {
            int before = journal().length();
            String process = show(unit, "MainPID");
            guest.sh(commands);
            guest.eventually(
                    unit + " has stopped",
                    () -> !show(unit, "MainPID").equals(process)
                            && !show(unit, "ActiveState").equals("deactivating"));
            return journal().substring(before);
        }

        long waits() {
            return journal().lines().filter(line -> line.contains(WAITING)).count();
        }

        String journal() {
            return guest.sh("journalctl --sync; journalctl -o cat -u " + unit);
        }
    }

    @BeforeEach
    void createTheLoadBalancer() {
        balancer = closedAfterwards(new TrafficBalancer(aws)).deregistrationDelay(Duration.ofSeconds(3));
        group = moto.targetGroup(TargetTypeEnum.INSTANCE);
    }

    @Test
    void nginxRestartsOnBothHostsAtOnce() throws IOException {
        Host first = boot("192.0.2.10", WebScene.UNIT, "nginx");
        Host second = boot("192.0.2.11", WebScene.UNIT, "nginx");

        restartTogether(first, second);
        assertOnlyARestartWaits(first, second);
    }

    @Test
    @Tag(Tier.LONG)
    void serverWithPresenceRestartsOnBothHostsAtOnce() throws IOException {
        Host first = boot("192.0.2.10", SERVER_UNIT, SERVER_UNIT);
        Host second = boot("192.0.2.11", SERVER_UNIT, SERVER_UNIT);

        restartTogether(first, second);
        assertOnlyARestartWaits(first, second);
    }

    @Test
    @Tag(Tier.LONG)
    void theCheckWarnsAboutAUnitOfTheLastRelease() throws IOException {
        Guest guest = boot("192.0.2.10", WebScene.UNIT, "nginx").guest;
        String check = "elb-presence --check-unit " + WebScene.UNIT + " || true";
        assertThat(guest.sh(check)).contains("only a restart waits for its turn");

        String old =
                Release.V0_10_0.file("lib/src/main/resources/io/github/rollcall/install/systemd/elb-presence@.service");
        guest.sh("cat >/etc/systemd/system/elb-presence@.service <<'UNIT'\n" + old + "UNIT\nsystemctl daemon-reload");

        assertThat(guest.sh(check)).contains("cannot tell a restart from a stop");
    }

    @Test
    @Tag(Tier.LONG)
    void theRecipeKeepsAFailedDeploymentOutOfService() throws IOException {
        Host host = boot("192.0.2.10", WebScene.UNIT, "nginx");
        Guide recipe = new Guide("../elb-presence-runbook.md");

        recipe.run(host.guest, "systemctl disable --now");
        host.guest.sh("systemctl restart nginx");
        host.guest.powerOff().boot().awaitActive("nginx");

        assertThat(host.show(host.unit, "ActiveState")).isEqualTo("inactive");
        assertThat(balancer.registered()).isEmpty();

        // The next deployment repeats the first step, and passes its validation.
        recipe.run(host.guest, "systemctl disable --now");
        recipe.run(host.guest, "# After the validation");

        assertThat(balancer.registered()).hasSize(1);
        assertThat(status()).isEqualTo(200);
    }

    private void restartTogether(Host... hosts) {
        ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();
        closedAfterwards(client::shutdownNow);
        Future<?> unused = client.scheduleWithFixedDelay(() -> statuses.add(status()), 0, 100, TimeUnit.MILLISECONDS);
        List<String> before = List.of(hosts).stream()
                .map(host -> host.show(host.service, "InvocationID"))
                .toList();

        for (Host host : hosts) {
            host.guest.sh("systemctl --no-block restart " + host.service);
        }
        for (Host host : hosts) {
            host.guest.eventually(
                    "the service has restarted", () -> !before.contains(host.show(host.service, "InvocationID")));
            host.guest.awaitActive(host.unit);
        }
        client.shutdown();

        assertThat(statuses).containsOnly(200);
        for (Host host : hosts) {
            assertThat(host.journal())
                    .containsSubsequence(WAITING, "deregistered", "ready")
                    .doesNotContain("timed out", "Failed with result", "left-over")
                    .doesNotContainPattern("Killing process \\d+ \\((java|python)");
        }
    }

    /** The other host is draining for an hour, so each wait would last until it expires. */
    private void assertOnlyARestartWaits(Host host, Host other) throws IOException {
        balancer.deregistrationDelay(Duration.ofHours(1));
        assertThat(other.stopBy("systemctl stop " + other.service)).doesNotContain(WAITING);

        host.guest.sh("systemctl --no-block restart " + host.service);
        host.guest.eventually("the status names the peer", () -> host.show(host.unit, "StatusText")
                .matches(WAITING + ".* until .*must keep 1 of 2.*"));
        host.guest.sh(
                "sleep 21; touch /run/slow; systemctl daemon-reload; systemctl daemon-reexec; rm /run/slow; sleep 3");
        assertThat(host.show(host.unit, "ActiveState") + " " + host.show(host.unit, "StatusText"))
                .as(host.guest::logs)
                .startsWith("deactivating " + WAITING);
        assertThat(host.stopBy("systemctl stop " + host.service))
                .as("a stop replaces the restart")
                .containsSubsequence("no longer waiting", "deregistered")
                .doesNotContain("timed out");

        host.start();
        assertThat(host.stopBy(host.service.equals("nginx") ? "systemctl kill --signal KILL nginx" : KILL_SERVER))
                .contains("deregistered")
                .doesNotContain(WAITING);

        host.start();
        host.guest.sh("systemctl --no-block restart " + host.service);
        host.guest.eventually(
                "the host waits", () -> host.show(host.unit, "StatusText").startsWith(WAITING));
        host.metadata.spotNotice("terminate", Instant.now().plusSeconds(120));
        host.guest.eventually(
                "the host is deregistered", () -> balancer.registered().isEmpty());
        assertThat(host.journal()).doesNotContain("has expired");

        other.start();
        assertThat(other.guest.sh("ls /run")).doesNotContain("rollcall-stop");
        long waits = other.waits();
        other.guest.powerOff();
        assertThat(balancer.registered()).isEmpty();
        other.guest.boot();
        assertThat(other.waits()).as("a shutdown does not wait").isEqualTo(waits);
    }

    private Host boot(String address, String unit, String service) throws IOException {
        MetadataServer metadata = metadata(moto.instance().instanceId(), address);
        Guest guest = guest(metadata, address);
        provideCommands(guest, Map.of("elb-presence", "ElbPresence"));
        provideUnits(guest);
        String settings = "TARGET_GROUP=" + group + ":" + vpc.forward(guest, 80) + "\nROLLCALL_DRAIN_TIMEOUT=8s\n";
        guest.env("AWS_METADATA_SERVICE_TIMEOUT", "20")
                .write("/var/log/journal/.keep", "")
                // With this delay, a reload always lasts longer than the pause between two notifications.
                .program("/etc/systemd/system-generators/slow", "#!/bin/sh\n[ ! -e /run/slow ] || sleep 2\n")
                .write("/etc/systemd/system/" + unit + ".service.d/short.conf", "[Service]\nTimeoutStopSec=20s\n")
                .write(
                        "/etc/systemd/system/" + SERVER_UNIT + ".service.d/server-take-turns.conf",
                        UnitFile.serverTakeTurns().text())
                .write("/etc/default/elb-presence-nginx", settings + "OPTIONS=--take-turns\n")
                .write(
                        "/etc/default/" + SERVER_UNIT,
                        settings
                                + "ROLLCALL_OPTIONS=--take-turns\nSERVER=/usr/bin/python3 -m http.server --directory /srv 80\n")
                .boot()
                .sh(service.equals("nginx") ? "apt-get update; apt-get install -y nginx" : "true");
        guest.sh("chmod 755 /usr/local/bin/*; systemctl enable --now " + unit);
        guest.eventually(
                "the server responds",
                () -> guest.run("curl -fs http://127.0.0.1/").exit() == 0);
        return new Host(guest, metadata, unit, service);
    }

    private int status() {
        try {
            return ((HttpURLConnection) balancer.url().toURL().openConnection(Proxy.NO_PROXY)).getResponseCode();
        } catch (IOException e) {
            return -1;
        }
    }
}
