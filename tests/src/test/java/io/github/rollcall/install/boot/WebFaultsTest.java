package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import io.github.rollcall.tests.Packed;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Injects faults into an instance that was booted with the recipe for a web server. */
@Tag(Tier.LONG)
class WebFaultsTest extends WebScene {
    /** Replaces a library that nginx and the JVM have loaded, as an upgrade of its package does. */
    private static final String UPDATE_LIBRARY =
            "library=$(readlink -f /lib/*/libc.so.6); cp -p $library $library.new; mv $library.new $library";

    private void bootTheRecipe() throws Exception {
        publish("elb-presence");
        guest.bootWith(userData("elb-presence.yaml"));
        awaitInService();
    }

    private void restartNginxAfter(String delay) {
        guest.sh("mkdir -p /etc/systemd/system/nginx.service.d; printf '[Service]\\nRestart=on-failure\\nRestartSec="
                + delay + "\\n' >/etc/systemd/system/nginx.service.d/restart.conf; systemctl daemon-reload");
    }

    /** By default, the only host stays registered in a restart. The kill applies the change without a drain. */
    private void stopTakingTurns() {
        String tool = mainPid(UNIT);
        guest.sh("echo OPTIONS=--no-take-turns >>/etc/default/elb-presence-nginx; kill -KILL " + tool);
        awaitRestartOfTheTool(tool);
    }

    private void awaitRestartOfTheTool(String earlierPid) {
        guest.eventually("elb-presence has been restarted", () -> !mainPid(UNIT).matches("0|" + earlierPid));
        awaitInService();
    }

    @Test
    void aLibraryUpdateRestartsNginxUnlessTheOperatorExcludesIt() throws Exception {
        bootTheRecipe();
        stopTakingTurns();
        guest.sh("sh /run/rollcall.sh --package needrestart; " + UPDATE_LIBRARY);
        String tool = mainPid(UNIT);
        String nginx = mainPid("nginx");
        guest.sh(Files.readAllLines(ToolRunner.root().resolve("docs/install-reference.md")).stream()
                .filter(line -> line.startsWith("echo '$nrconf"))
                .findFirst()
                .orElseThrow());

        String report = guest.sh("needrestart -r a -l 2>&1");

        assertThat(report).containsPattern("(?s)deferred.*elb-presence@nginx").containsPattern("(?s)deferred.* nginx");
        assertThat(mainPid(UNIT)).isEqualTo(tool);
        assertThat(mainPid("nginx")).isEqualTo(nginx);
        assertThat(deregistrations()).isZero();

        report = guest.sh("rm /etc/needrestart/conf.d/nginx.conf; needrestart -r a -l 2>&1");

        assertThat(report).containsPattern("(?s)deferred.*elb-presence@nginx");
        assertThat(mainPid("nginx")).as(report).isNotEqualTo(nginx);
        awaitRestartOfTheTool(tool);
        assertThat(deregistrations()).isOne();
    }

    @Test
    void theInstallerCleansUpAFullDiskAndKeepsAMask() throws Exception {
        publish("elb-presence");
        long roomForTheArchiveOnly = Files.size(Packed.bundle("elb-presence", ".tar.gz")) + 1_000_000;
        guest.boot()
                .sh("curl -fsSO " + url + "/install.sh; mount -t tmpfs -o size=" + roomForTheArchiveOnly
                        + " none /opt");

        Run full = guest.run("sh install.sh elb-presence");

        assertThat(full.exit()).as("%s", full).isEqualTo(69);
        assertThat(guest.sh("ls -A /opt")).isEmpty();

        guest.sh("umount /opt; systemctl mask server-with-presence; sh install.sh elb-presence");

        assertThat(guest.run("systemctl is-enabled server-with-presence").out()).isEqualTo("masked\n");

        Run withoutSettings = guest.run(
                "systemctl unmask server-with-presence; sh install.sh elb-presence --start server-with-presence");

        assertThat(withoutSettings.exit()).as("%s", withoutSettings).isEqualTo(78);
        assertThat(withoutSettings.err()).contains("/etc/default/server-with-presence does not exist");
    }

    @Test
    void theInstanceStaysRegisteredOnlyWhileSystemdRepairsACrash() throws Exception {
        bootTheRecipe();
        for (String delay : new String[] {"100ms", "5s", "20s"}) {
            restartNginxAfter(delay);
            String tool = mainPid(UNIT);

            guest.sh("kill -KILL " + mainPid("nginx"));

            awaitRestartOfTheTool(tool);
            assertThat(deregistrations()).as(() -> delay + guest.logs()).isZero();
        }

        stopTakingTurns();
        guest.sh("systemctl restart nginx");
        assertThat(deregistrations()).as("an orderly restart").isOne();
        awaitInService();

        restartNginxAfter("55s");
        guest.sh("kill -KILL " + mainPid("nginx"));
        guest.eventually(
                "nginx waits for its restart",
                () -> guest.sh("systemctl show -p SubState nginx").contains("auto-restart"));
        guest.sh("systemctl stop nginx");
        guest.eventually(
                "a stop during the delay deregisters",
                () -> moto.members(balancer).isEmpty());

        guest.sh("systemctl start nginx " + UNIT);
        awaitInService();
        restartNginxAfter("1h");
        guest.sh("kill -KILL " + mainPid("nginx"));
        guest.eventually(
                "a long delay deregisters", () -> moto.members(balancer).isEmpty());
    }

    @Test
    void stoppingNginxAfterTheToolWasKilledDeregisters() throws Exception {
        bootTheRecipe();
        String tool = mainPid(UNIT);
        guest.sh("kill -KILL " + tool);
        awaitRestartOfTheTool(tool);
        assertThat(deregistrations()).as("the kill alone").isZero();

        guest.sh("kill -KILL " + mainPid(UNIT) + "; sleep 1; systemctl stop nginx");

        assertThat(moto.members(balancer)).as(guest::logs).isEmpty();

        guest.sh("systemctl start nginx " + UNIT);
        awaitInService();
        // This stop arrives while the new JVM is starting.
        guest.sh("kill -KILL " + mainPid(UNIT) + "; until systemctl show -p SubState " + UNIT
                + " | grep -Eq '=(start|running)$'; do sleep 0.1; done; systemctl stop nginx");

        assertThat(moto.members(balancer)).as(guest::logs).isEmpty();
    }

    @Test
    void aServerCanUsePort80AndIsDeregisteredAfterAKill() throws Exception {
        publish("elb-presence");
        guest.write(
                        "/etc/default/server-with-presence",
                        "ROLLCALL_DRAIN_TIMEOUT=30s\nROLLCALL_OPTIONS=--http 127.0.0.1:9101 --elb " + balancer
                                + "\nSERVER=/usr/bin/python3 -m http.server --directory /srv 80\n")
                .write(
                        "/etc/systemd/system/server-with-presence.service.d/state.conf",
                        "[Service]\nStateDirectory=shop\n")
                .boot();
        guest.sh("curl -fsSO " + url + "/install.sh; sh install.sh elb-presence --start server-with-presence");
        guest.awaitActive("server-with-presence");
        guest.eventually(
                "the server responds", () -> guest.run("curl -f localhost").exit() == 0);
        assertThat(moto.members(balancer)).containsExactly(id);
        assertThat(guest.sh("for pid in $(cat /proc/" + mainPid("server-with-presence")
                        + "/task/*/children); do tr '\\0' '\\n' </proc/$pid/environ; done | grep STATE_DIRECTORY"))
                .isEqualTo("STATE_DIRECTORY=/var/lib/shop\n");

        guest.sh("kill -KILL " + mainPid("server-with-presence") + "; sleep 1; systemctl stop server-with-presence");

        assertThat(moto.members(balancer)).as(guest::logs).isEmpty();
    }

    @Test
    void aReplacedFileIsRefusedAndTheNextBootTriesAgain() throws Exception {
        publish("elb-presence");
        String userData = userData("elb-presence.yaml");
        Path installer = site.resolve("sha256/" + userData.replaceFirst("(?s).*digest=(\\w+).*", "$1"));
        Path bundle = site.resolve("sha256/"
                + Files.readString(Packed.bundle("elb-presence", ".tar.gz.sha256"))
                        .substring(0, 64));
        guest.env("ROLLCALL_RETRY_SECONDS", "0").userData(userData);

        Files.writeString(installer, "touch /replaced\n");
        assertThat(guest.boot().cloudInitStatus()).isEqualTo("error");
        guest.sh("test ! -e /replaced; grep 'did NOT match' /var/log/cloud-init-output.log");

        publish();
        Files.writeString(bundle, "another bundle");
        assertThat(guest.powerOff().boot().cloudInitStatus()).isEqualTo("error");
        guest.sh("test ! -e /usr/local/bin/elb-presence; grep 'expected digest' /var/log/cloud-init-output.log");

        publish();
        assertThat(guest.powerOff().boot().cloudInitStatus()).as(guest::logs).isEqualTo("done");
        assertStoppingNginxDeregisters();
    }
}
