package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.Tier;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Lets the shipped units take turns under systemd, behind a load balancer that forwards real requests. */
@Order(1)
class TakeTurnsBootTest extends TurnScene {
    private static final String KILL_SERVER = "kill -KILL $(systemd-cgls -l -u " + SERVER_UNIT
            + ".service | sed -n 's|^[^0-9]*\\([0-9]*\\) /usr/bin/python3.*|\\1|p')";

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
    void theOnlyHostLeavesATargetThatItsSettingsNoLongerName() throws IOException {
        Host host = boot("192.0.2.10", WebScene.UNIT, "nginx");
        String restart = "systemctl --no-block restart nginx";
        String green = moto.targetGroup(TargetTypeEnum.INSTANCE);
        host.guest().sh("sed -i 's/^TARGET_GROUP=.*/TARGET_GROUP=" + green + "/' /etc/default/elb-presence-nginx");

        assertThat(host.stopBy(restart)).contains(WAITING).doesNotContain("stays registered");

        assertThat(balancer.registered()).isEmpty();
    }

    @Test
    @Tag(Tier.LONG)
    void theCheckWarnsAboutAUnitWithoutItsStopCommands() throws IOException {
        Guest guest = boot("192.0.2.10", WebScene.UNIT, "nginx").guest();
        String check = "elb-presence --check-unit " + WebScene.UNIT + " || true";
        assertThat(guest.sh(check)).contains("only a restart waits for its turn");

        guest.sh("printf '[Service]\\nExecStop=\\n' >/etc/systemd/system/" + WebScene.UNIT
                + ".service.d/stop.conf; systemctl daemon-reload");

        assertThat(guest.sh(check)).contains("cannot tell a restart from a stop");
    }

    @Test
    @Tag(Tier.LONG)
    void theRecipeKeepsAFailedDeploymentOutOfService() throws IOException {
        Host host = boot("192.0.2.10", WebScene.UNIT, "nginx");
        Guide recipe = new Guide("../elb-presence-runbook.md");

        recipe.run(host.guest(), "systemctl disable --now");
        host.guest().sh("systemctl restart nginx");
        host.guest().powerOff().boot().awaitActive("nginx");

        assertThat(host.show(host.unit(), "ActiveState")).isEqualTo("inactive");
        assertThat(balancer.registered()).isEmpty();

        // The next deployment repeats the first step, and passes its validation.
        recipe.run(host.guest(), "systemctl disable --now");
        recipe.run(host.guest(), "# After the validation");

        assertThat(balancer.registered()).hasSize(1);
        assertThat(status()).isEqualTo(200);
    }

    /** Only the reads fail, so any deregistration would take effect. */
    @ParameterizedTest
    @CsvSource({WebScene.UNIT + ", nginx", SERVER_UNIT + ", " + SERVER_UNIT})
    @Tag(Tier.LONG)
    void whileAwsFailsARestartStaysRegisteredAndAStopDeregisters(String unit, String service) throws IOException {
        Host host = boot("192.0.2.10", unit, service);
        String restart = "systemctl --no-block restart " + service;
        aws.unavailable("DescribeTargetHealth", AwsProxy.ALWAYS);

        for (int round = 0; round < 2; round++) {
            assertThat(host.stopBy(restart)).contains("no longer waits for its turn");
            host.guest()
                    .eventually(
                            "the new daemon has failed to read",
                            () -> host.guest()
                                    .sh("journalctl -o cat _SYSTEMD_INVOCATION_ID=" + host.show(unit, "InvocationID"))
                                    .contains("server error"));
            assertThat(host.show(unit, "ActiveState"))
                    .as("a roll must not continue with a release whose health is unknown")
                    .isEqualTo("activating");
        }
        assertThat(aws.calls("DeregisterTargets")).isZero();
        assertThat(status()).isEqualTo(200);

        host.guest().sh(restart);
        host.awaitWaiting();
        assertThat(host.stopBy("systemctl stop " + service)).contains("no longer waiting");
        assertThat(balancer.registered()).isEmpty();
        host.guest()
                .eventually(
                        "the temporary unit has ended",
                        () -> !host.guest().sh("systemctl list-units --all").contains("Watch for a restart"));

        host.guest().sh("systemctl --no-block start " + service);
        host.guest()
                .eventually(
                        "the host has registered without a read",
                        () -> !balancer.registered().isEmpty());
        assertThat(host.show(unit, "ActiveState")).isEqualTo("activating");
    }

    @Test
    @Tag(Tier.LONG)
    void aServerOutlivesItsStartTimeoutOnlyWhileAwsFails() throws IOException {
        Host host = boot("192.0.2.10", SERVER_UNIT, SERVER_UNIT);
        host.define(SERVER_UNIT + ".service.d/own.conf", "[Service]\nTimeoutStartSec=30s\nRestart=no");
        host.stopBy("systemctl stop " + SERVER_UNIT);
        aws.unavailable("DescribeTargetHealth", AwsProxy.ALWAYS);

        host.guest().sh("systemctl --no-block start " + SERVER_UNIT + "; sleep 45");
        host.guest().sh("touch /run/slow; systemctl daemon-reload; rm /run/slow; sleep 3");
        assertThat(host.show(SERVER_UNIT, "ActiveState")).as(host.guest()::logs).isEqualTo("activating");
        assertThat(status()).isEqualTo(200);

        aws.heal();
        aws.refuse("DescribeTargetHealth", AwsProxy.ALWAYS);
        host.guest()
                .eventually(
                        "the start has timed out",
                        () -> host.show(SERVER_UNIT, "Result").equals("timeout"));
    }

    private void restartTogether(Host... hosts) {
        Client client = new Client();
        List<String> before = List.of(hosts).stream()
                .map(host -> host.show(host.service(), "InvocationID"))
                .toList();

        for (Host host : hosts) {
            host.guest().sh("systemctl --no-block restart " + host.service());
        }
        for (Host host : hosts) {
            host.guest()
                    .eventually(
                            "the service has restarted",
                            () -> !before.contains(host.show(host.service(), "InvocationID")));
            host.guest().awaitActive(host.unit());
        }

        assertThat(client.finish()).containsOnly(200);
        for (Host host : hosts) {
            assertThat(host.journal())
                    .containsSubsequence(WAITING, "deregistered", "ready")
                    .doesNotContain("timed out", "Failed with result", "left-over")
                    .doesNotContainPattern("Killing process \\d+ \\((java|elb-presence|python)");
            assertThat(host.guest().sh("cat /proc/" + host.show(host.unit(), "MainPID") + "/comm"))
                    .isEqualTo("elb-presence\n");
            assertThat(host.guest().sh("journalctl -o cat -t elb-presence")).contains("ready");
        }
    }

    /** The other host is draining for an hour, so each wait would last until it expires. */
    private void assertOnlyARestartWaits(Host host, Host other) throws IOException {
        balancer.deregistrationDelay(Duration.ofHours(1));
        assertThat(other.stopBy("systemctl stop " + other.service())).doesNotContain(WAITING);

        host.guest().sh("systemctl --no-block restart " + host.service());
        host.guest()
                .eventually(
                        "the status names the peer",
                        () -> host.show(host.unit(), "StatusText").matches(WAITING + ".* until .*must keep 1 of 2.*"));
        host.guest()
                .sh(
                        "sleep 21; touch /run/slow; systemctl daemon-reload; systemctl daemon-reexec; rm /run/slow; sleep 3");
        assertThat(host.show(host.unit(), "ActiveState") + " " + host.show(host.unit(), "StatusText"))
                .as(host.guest()::logs)
                .startsWith("deactivating " + WAITING);
        assertThat(host.stopBy("systemctl stop " + host.service()))
                .as("a stop replaces the restart")
                .containsSubsequence("no longer waiting", "deregistered")
                .doesNotContain("timed out");

        host.start();
        assertThat(host.stopBy(host.service().equals("nginx") ? "systemctl kill --signal KILL nginx" : KILL_SERVER))
                .contains("deregistered")
                .doesNotContain(WAITING);

        host.start();
        host.guest().sh("systemctl --no-block restart " + host.service());
        host.guest()
                .eventually(
                        "the host waits",
                        () -> host.show(host.unit(), "StatusText").startsWith(WAITING));
        host.metadata().spotNotice("terminate", Instant.now().plusSeconds(120));
        host.guest()
                .eventually(
                        "the host is deregistered", () -> balancer.registered().isEmpty());
        assertThat(host.journal()).doesNotContain("has expired");

        other.start();
        assertThat(other.guest().sh("ls /run")).doesNotContain("rollcall-stop", "rollcall-restart");
        long waits = other.waits();
        other.guest().powerOff();
        assertThat(balancer.registered()).isEmpty();
        other.guest().boot();
        assertThat(other.waits()).as("a shutdown does not wait").isEqualTo(waits);
    }
}
