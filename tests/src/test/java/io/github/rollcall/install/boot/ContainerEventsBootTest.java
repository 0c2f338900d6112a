package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdWatcher;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.boot.ShopTraffic.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Sends traffic to two hosts of the guide for Compose, which start with the last release. */
class ContainerEventsBootTest extends ComposeScene {
    private static final String RESTART = "systemctl restart lbmanager etcd-presence";

    private List<Guest> hosts;
    private Guest first;

    @Test
    void aContainerThatCanServeKeepsItsOwnTraffic() throws Exception {
        open("compose.md", "api", ComposeScene::prepareImage);
        hosts = bootHosts(2);
        first = hosts.get(0);
        provideTheLastReleaseOnGitHub(publishTheLastRelease(List.of("lbmanager", "etcd-presence")));
        Guide lastRelease = guide("compose.md").with("download/v" + ToolRunner.version(), "download/v" + LAST);
        hosts.forEach(host -> setUp(lastRelease, host));
        awaitMembers(first, 4);

        try (ShopTraffic traffic = new ShopTraffic(fleet, fleet.balancer()::registered)) {
            upgradeAndRestartTheTools();
            rebootDuringARestart();
            assertThat(traffic.afterRecovery()).as(first::logs).containsOnly(Result.SERVED);
        }
        restartDockerWhileEtcdIsDown();
    }

    private void upgradeAndRestartTheTools() throws Exception {
        EtcdWatcher keys = closedAfterwards(EtcdWatcher.of(etcd, "/lbManager/alb/"));
        assertThat(daemon()).contains("/opt/etcd-presence-" + LAST + "/");
        String upgrade = guide("upgrade.md").block("sh /run/new.sh").commands();

        onAll(hosts, upgrade.replace("elb-presence", "lbmanager etcd-presence") + "\n" + RESTART);
        assertThat(daemon()).contains("/opt/etcd-presence-" + ToolRunner.version() + "/");
        onAll(hosts, "sed -i 's|--prefix |&new/|' /etc/default/etcd-presence; " + RESTART);

        first.eventually(
                "the keys with the old prefix have expired",
                () -> etcd.all("/containers/ip-").isEmpty());
        assertThat(etcd.all("/containers/new/")).hasSize(8);
        assertThat(keys.deleted()).isEmpty();
        assertThat(aws.calls("DeregisterTargets")).isZero();
        assertThat(first.sh("journalctl -o cat -u etcd-presence")).doesNotContain("Failed", "lingering");
    }

    private String daemon() {
        return first.sh("xargs -0 < /proc/$(systemctl show --value -p MainPID etcd-presence)/cmdline");
    }

    /** The shutdown begins after the old process has exited, and before the new one has started. */
    private void rebootDuringARestart() throws Exception {
        first.sh("""
                mkdir /run/systemd/system/etcd-presence.service.d
                printf '[Service]\\nExecStartPre=sleep 1h\\n' > /run/systemd/system/etcd-presence.service.d/slow.conf
                systemctl daemon-reload; systemctl --no-block restart etcd-presence
                until systemctl show -p SubState etcd-presence | grep -q start-pre; do sleep 0.2; done
                """);
        first.powerOff();
        assertThat(fleet.balancer().registered()).hasSize(2);
        first.boot();
        awaitMembers(first, 4);
    }

    private void restartDockerWhileEtcdIsDown() {
        onAll(hosts, "for replica in 1 2 3 4; do docker run --detach --restart always -p 80 admin; done");
        assertThat(first.sh("etcd-presence --check-unit etcd-presence")).contains("no announced port can pass");
        try (ShopTraffic traffic = new ShopTraffic(fleet, fleet.balancer()::registered)) {
            etcd.kill();
            onAll(hosts, "systemctl restart docker");
            assertThat(traffic.afterRecovery()).doesNotContain(Result.MISROUTED);

            etcd.startAgain();
            assertThat(traffic.afterRecovery()).doesNotContain(Result.MISROUTED);
            awaitMembers(first, 4);
        }
    }
}
