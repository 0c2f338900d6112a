package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.GitHubStandIn;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Follows the upgrade guide on two serving hosts that take turns, and have a backend behind nginx. No request may fail. */
class PairUpgradeBootTest extends UpgradeScene {
    /** Has the commands that install the release at {@code $url}, and names the guide's blocks. */
    enum Method {
        INSTALLER("curl -fsSLO $url/install.sh; sh install.sh elb-presence", "sh /run/new.sh", "sh /run/old.sh"),
        PACKAGE(
                "curl -fsSL -o first.deb $url/elb-presence_${version}_$(dpkg --print-architecture).deb; dpkg -i first.deb",
                "$dir/new.deb",
                "$dir/old.deb");

        private final String install;
        private final String upgrade;
        private final String rollback;

        Method(String install, String upgrade, String rollback) {
            this.install = install;
            this.upgrade = upgrade;
            this.rollback = rollback;
        }
    }

    private List<Guest> pair;

    @ParameterizedTest
    @EnumSource
    void aServingPairIsUpgradedAndRolledBack(Method method) throws Exception {
        bootThePair(method);
        List<String> before = backendsAndUnits();
        List<Integer> statuses = sendRequests();

        upgrade(pair.get(0), method);
        restartNginxOnBoth();
        assertVersion(pair.get(1), LAST);
        upgrade(pair.get(1), method);
        for (Guest guest : pair) {
            guide.run(guest, method.rollback);
            assertVersion(guest, LAST);
        }
        restartNginxOnBoth();

        System.out.println(method + ": " + statuses.size() + " requests");
        assertThat(List.copyOf(statuses)).containsOnly(200);
        assertThat(fleet.balancer().registered()).hasSize(2);
        assertThat(backendsAndUnits()).isEqualTo(before);
    }

    private void bootThePair(Method method) throws Exception {
        open("upgrade.md", "web", guest -> {});
        guide.with("OLD_VERSION", LAST).with("NEW_VERSION", ToolRunner.version());
        provideTheLastReleaseOnGitHub(publishTheLastRelease());
        release("elb-presence");
        releaseThePackage();
        guide("fleet.md").run(workstation, "put-role-policy");
        fleet.balancer().deregistrationDelay(Duration.ofSeconds(3));
        pair = fleet.resize(2).instances().stream().map(Fleet.Instance::guest).toList();
        for (Guest guest : pair) {
            guest.sh("apt-get update; apt-get install -y nginx");
            guest.sh("echo '" + BackendRestartBootTest.APP + "' >/etc/systemd/system/app.service");
            guest.sh(BackendRestartBootTest.WORKING
                    + "echo backend >/srv/index.html; systemctl enable --now app; systemctl restart nginx");
            guest.eventually(
                    "the backend responds",
                    () -> guest.run("curl -fs http://127.0.0.1/").out().equals("backend\n"));
            guest.sh("cd /root; version=%s; url=https://github.com/%s/releases/download/v$version; %s"
                    .formatted(LAST, GitHubStandIn.REPOSITORY, method.install));
            guest.sh("printf 'TARGET_GROUP=web\\nOPTIONS=--take-turns\\n' >/etc/default/elb-presence-nginx");
            guest.sh("systemctl enable --now " + WebScene.UNIT);
            assertVersion(guest, LAST);
        }
    }

    private void upgrade(Guest guest, Method method) {
        guide.run(guest, method.upgrade);
        assertThat(guide.run(guest, "--check-unit")).doesNotContain("held services");
        guest.sh("systemctl restart " + WebScene.UNIT);
        assertVersion(guest, ToolRunner.version());
    }

    private void restartNginxOnBoth() {
        String process = "systemctl show --value -p MainPID nginx";
        List<String> before = pair.stream().map(guest -> guest.sh(process)).toList();
        pair.forEach(guest -> guest.sh("systemctl --no-block restart nginx"));
        for (Guest guest : pair) {
            guest.eventually("nginx has restarted", () -> !guest.sh(process).equals(before.get(pair.indexOf(guest))));
            guest.awaitActive(WebScene.UNIT);
        }
    }

    private List<String> backendsAndUnits() {
        return pair.stream()
                .map(guest -> guest.sh("systemctl show -p InvocationID app; systemctl cat " + WebScene.UNIT))
                .toList();
    }

    private static void assertVersion(Guest guest, String version) {
        assertThat(commandLine(guest))
                .containsPattern("/rollcall-(elb-presence-)?" + version + "\\.jar")
                .contains("--take-turns");
    }
}
