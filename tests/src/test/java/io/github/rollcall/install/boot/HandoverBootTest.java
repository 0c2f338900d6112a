package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.CheckReport;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.EtcdWatcher;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Tier;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the handover of keys with the announcer's unit. {@code ContainerEventsBootTest} has etcd-presence and traffic. */
class HandoverBootTest extends BootScene {
    private static final String UNIT = "lbmanager-announce@app";
    private static final String KEYS = "/lbManager/elb/";
    private static final String MARK = "/run/rollcall-handover-" + UNIT + ".service";
    private static final String LET_THE_KEYS_EXPIRE = "touch " + MARK;

    /** The file /run/hold delays the start. A failure of the unit creates /run/failed. */
    private static final String DROP_IN = """
            [Unit]
            OnFailure=alert.service
            Wants=backend.service
            After=backend.service
            [Service]
            TimeoutStopSec=1h
            ExecStartPre=/bin/sh -c 'while [ -e /run/hold ]; do sleep 0.1; done'
            """;

    private EtcdServer etcd;
    private EtcdWatcher watcher;
    private MetadataServer metadata;
    private Guest guest;

    @Test
    void onlyARestartOfTheUnitAloneKeepsTheKey() throws IOException {
        boot();

        guest.sh("systemctl restart " + UNIT);
        guest.eventually("the key is written again", () -> watcher.events().size() >= 2);
        assertThat(watcher.deleted()).as(guest::logs).isEmpty();
        assertThat(guest.sh("ls /run")).doesNotContain("failed", "rollcall-handover");

        guest.sh("systemctl restart app");
        guest.awaitActive(UNIT);
        guest.eventually("the deletion is reported", () -> deletions() == 1);
        assertThat(journal()).containsOnlyOnce("lingering");

        aSecondRestartWhileJavaStartsIsNoFailure();
        aRestartWithdrawsTheKey("ExecStop=/bin/sh -c \"kill -0 $MAINPID\"", "a drop-in has added ExecStop=");
        aRestartWithdrawsTheKey("Type=simple", "a drop-in has changed Type=");
        aRestartWithdrawsTheKey("TimeoutStopSec=30min", "TimeoutStopSec= does not exceed 1803 seconds");
        aStopDuringTheHandoverWaitsForTheLease();
        afterAFailedStartTheServiceOutlivesTheOldKey();
        aNoticeDuringTheHandoverWithdrawsTheKey();
    }

    @Test
    @Tag(Tier.LONG)
    void theKeyReturnsAfterQuickRestartsAndTheCheckComparesIt() throws IOException {
        boot();

        guest.sh("systemctl stop app; for i in $(seq 10); do systemctl restart app; sleep 0.2; done");

        assertThat(journal()).doesNotContain("start-limit-hit");
        guest.awaitActive(UNIT);
        assertThat(etcd.all(KEYS)).hasSize(1);
        assertThat(checkUnit().row("current keys").result()).isEqualTo("ok");

        guest.sh("echo ETCDCTL_ENDPOINTS="
                + vpc.expose(closedAfterwards(EtcdServer.start()).url()) + " >> /etc/default/lbmanager-announce-app");
        assertThat(checkUnit().row("current keys").result()).isEqualTo("warning");

        guest.sh("systemctl stop " + UNIT);
        assertThat(checkUnit().checks()).extracting(CheckReport.Row::check).doesNotContain("current keys");
    }

    @Test
    void withoutOptionsAnInterruptedHandoverAllowsForTheTarget() throws IOException {
        boot("KEY=route53/us-east-1/Z1/app.example.com/multiple\n");
        beginHandover();

        guest.sh("systemctl --no-block stop app");

        guest.eventually("the unit waits", () -> journal().contains("the restart was interrupted"));
        assertThat(secondsOfTheDrain())
                .as("the default TTL, the linger of Route 53, and the margin")
                .isBetween(136L, 138L);
        assertThat(guest.sh("systemctl is-active app")).isEqualTo("active\n");
        guest.sh(LET_THE_KEYS_EXPIRE + "; systemctl stop app");
    }

    private long secondsOfTheDrain() {
        return Long.parseLong(
                guest.sh("echo $(($(stat -c '%Y - %Z' " + MARK + ")))").strip());
    }

    private CheckReport checkUnit() {
        return CheckReport.of(guest.run("lbmanager --json --check-unit " + UNIT));
    }

    /** A shell stands in for a JVM in which the tool has not yet installed its signal handlers. */
    private void aSecondRestartWhileJavaStartsIsNoFailure() {
        String slowStart = "trap \"exit 143\" TERM; [ ! -e /run/slow ] || while echo loading Java; do sleep 1; done";
        guest.sh("sed -i '1a " + slowStart + "' /usr/local/bin/lbmanager; touch /run/slow");
        guest.sh("systemctl --no-block restart " + UNIT);
        guest.eventually("the next process is starting", () -> journal().contains("loading Java"));

        guest.sh("rm /run/slow; systemctl restart " + UNIT);

        assertThat(journal()).doesNotContain("Failed");
        assertThat(deletions()).isOne();
    }

    private void aNoticeDuringTheHandoverWithdrawsTheKey() {
        beginHandover();
        int before = journal().length();
        assertThat(etcd.all(KEYS)).hasSize(1);
        metadata.spotNotice("terminate", Instant.now().plus(Duration.ofMinutes(2)));

        guest.sh("rm /run/hold");

        guest.eventually(
                "the member has left", () -> journal().substring(before).contains("out of service"));
        assertThat(etcd.all(KEYS)).isEmpty();
        assertThat(journal().substring(before)).contains("lingering");

        guest.awaitActive(UNIT);
        guest.sh("systemctl restart " + UNIT);
        assertThat(journal()).contains("because the instance has a notice");
    }

    private void aStopDuringTheHandoverWaitsForTheLease() {
        guest.awaitActive(UNIT);
        beginHandover();

        guest.sh("systemctl --no-block stop " + UNIT);

        guest.eventually("the unit waits", () -> journal().contains("the restart was interrupted"));
        assertThat(guest.run("systemctl is-active " + UNIT).out()).isEqualTo("deactivating\n");
        guest.sh(LET_THE_KEYS_EXPIRE + "; systemctl stop " + UNIT + "; rm /run/hold; systemctl start " + UNIT);
    }

    private void afterAFailedStartTheServiceOutlivesTheOldKey() {
        // The temporary unit is ordered after lbmanager, and must not wait for its start.
        guest.sh("systemctl --no-block start lbmanager");
        guest.sh("echo OPTIONS=--wiat >> /etc/default/lbmanager-announce-app");
        assertThat(guest.run("systemctl restart " + UNIT).exit()).isNotZero();
        assertThat(secondsOfTheDrain())
                .as("the seconds of --ttl and --linger, and the margin")
                .isBetween(1802L, 1804L);

        guest.sh("systemctl --no-block stop app backend");

        guest.eventually(
                "the stop is delayed",
                () -> guest.sh("systemctl list-units --state deactivating").contains("Drain of the old keys"));
        assertThat(guest.sh("systemctl is-active app backend")).isEqualTo("active\nactive\n");
        guest.sh(LET_THE_KEYS_EXPIRE + "; systemctl stop app backend");
        guest.sh("sed -i /wiat/d /etc/default/lbmanager-announce-app; systemctl start " + UNIT);
    }

    private void aRestartWithdrawsTheKey(String setting, String reason) {
        String dropIn = "/etc/systemd/system/" + UNIT + ".service.d/user.conf";
        long deleted = deletions();
        guest.sh("printf '[Service]\\n" + setting + "\\n' > " + dropIn + "; systemctl daemon-reload");
        guest.sh("systemctl restart " + UNIT + "; rm " + dropIn + "; systemctl daemon-reload");

        guest.eventually(
                "the key is deleted and written again",
                () -> deletions() > deleted && !etcd.all(KEYS).isEmpty());
        assertThat(journal())
                .contains("withdrawing the keys, because " + reason)
                .doesNotContain("Failed");
    }

    private void beginHandover() {
        guest.sh("touch /run/hold; systemctl --no-block restart " + UNIT);
        guest.eventually(
                "the old process has exited",
                () -> guest.sh("systemctl show --value -p SubState " + UNIT).equals("start-pre\n"));
    }

    private long deletions() {
        return watcher.events().stream().filter(event -> event.value() == null).count();
    }

    private String journal() {
        return guest.sh("journalctl --sync; journalctl -o cat -u " + UNIT);
    }

    private void boot() throws IOException {
        boot("LINGER=1s\nOPTIONS=--ttl 30m\nKEY=elb/us-east-1/web/multiple\n");
    }

    private void boot(String settings) throws IOException {
        etcd = closedAfterwards(EtcdServer.start());
        watcher = closedAfterwards(EtcdWatcher.of(etcd, KEYS));
        vpc.expose(etcd.url(), 2379);
        metadata = metadata("i-0123456789abcdef0", "192.0.2.10");
        guest = guest(metadata, "192.0.2.10");
        provideCommands(guest, Map.of("lbmanager", "LbManager"));
        provideUnits(guest);
        guest.env("AWS_METADATA_SERVICE_TIMEOUT", "20")
                .write(
                        "/etc/systemd/system/app.service",
                        "[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart=sleep infinity\nRestart=always\n")
                .write("/etc/systemd/system/backend.service", "[Service]\nExecStart=sleep infinity\n")
                .write("/etc/systemd/system/lbmanager.service", "[Service]\nType=oneshot\nExecStart=sleep infinity\n")
                .write("/etc/systemd/system/alert.service", "[Service]\nExecStart=touch /run/failed\n")
                .write("/etc/systemd/system/" + UNIT + ".service.d/test.conf", DROP_IN)
                .write(
                        "/etc/default/lbmanager-announce-app",
                        "ETCDCTL_ENDPOINTS=http://etcd.example.com:2379\n" + settings)
                .boot()
                .sh("chmod 755 /usr/local/bin/*; systemctl enable --now " + UNIT);
    }
}
