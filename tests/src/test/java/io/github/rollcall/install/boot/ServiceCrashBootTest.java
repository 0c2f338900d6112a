package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests {@code wait-after-crash.sh} in the two units that follow a service. {@code WebFaultsTest} has the long form. */
class ServiceCrashBootTest extends WebScene {
    private static final List<String> UNITS = List.of("elb-presence@app", "lbmanager-announce@app");

    private EtcdServer etcd;

    @Test
    void theToolsAreKilledOnlyIfSystemdRepairsACrash() throws IOException {
        boot();
        start();
        List<String> earlier = UNITS.stream().map(this::mainPid).toList();

        guest.sh("kill -KILL " + mainPid("app"));

        for (String unit : UNITS) {
            guest.eventually(
                    unit + " has been restarted", () -> !mainPid(unit).matches("0|" + String.join("|", earlier)));
        }
        awaitBothInService();
        assertEachToolWasKilledOnce();
        assertThat(deregistrations()).as(guest::logs).isZero();

        guest.sh("systemctl stop app");

        awaitOrderlyDeparture();

        guest.sh("echo RestartSec=1h >> /etc/systemd/system/app.service; systemctl daemon-reload");
        start();

        guest.sh("kill -KILL " + mainPid("app"));

        awaitOrderlyDeparture();
        assertThat(guest.sh("journalctl -q -t elb-presence"))
                .as("the log has the name of the tool")
                .contains(balancer);
    }

    private void boot() throws IOException {
        etcd = closedAfterwards(EtcdServer.start());
        vpc.expose(etcd.url(), 2379);
        provideCommands(guest, Map.of("elb-presence", "ElbPresence", "lbmanager", "LbManager"));
        provideUnits(guest);
        guest.env("AWS_METADATA_SERVICE_TIMEOUT", "20")
                .write(
                        "/etc/systemd/system/app.service",
                        "[Service]\nExecStart=sleep infinity\nRestart=always\nRestartSec=2s\n")
                .write("/etc/default/elb-presence-app", "ELB_NAME=" + balancer + "\n")
                .write(
                        "/etc/default/lbmanager-announce-app",
                        "ETCDCTL_ENDPOINTS=http://etcd.example.com:2379\nLINGER=0\nOPTIONS=--ttl 30m\nKEY=elb/"
                                + Moto.REGION + "/web/multiple\n")
                .boot()
                .sh("chmod 755 /usr/local/bin/*; systemctl enable " + String.join(" ", UNITS));
    }

    private void start() {
        guest.sh("systemctl start app");
        awaitBothInService();
    }

    private void awaitBothInService() {
        UNITS.forEach(guest::awaitActive);
        assertThat(moto.members(balancer)).as(guest::logs).containsExactly(id);
        assertThat(etcd.all("/lbManager/elb/")).as(guest::logs).hasSize(1);
    }

    private void awaitOrderlyDeparture() {
        UNITS.forEach(unit ->
                guest.eventually(unit + " has stopped", () -> mainPid(unit).equals("0")));
        assertThat(moto.members(balancer)).as(guest::logs).isEmpty();
        assertThat(etcd.all("/lbManager/elb/")).as(guest::logs).isEmpty();
        assertEachToolWasKilledOnce();
    }

    private void assertEachToolWasKilledOnce() {
        for (String unit : UNITS) {
            assertThat(guest.sh("journalctl --sync; journalctl -o cat -u " + unit))
                    .containsOnlyOnce("status=9/KILL");
        }
    }
}
