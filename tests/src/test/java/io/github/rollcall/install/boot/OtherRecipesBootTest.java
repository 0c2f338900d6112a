package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.install.boot.FaultyServer.Fault;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.S3Client;

/** Boots the recipes of the tools other than elb-presence. */
@Tag(Tier.LONG)
class OtherRecipesBootTest extends BootScene {
    /** Starts the etcd that guests know as etcd.example.com. */
    private EtcdServer etcd() throws IOException {
        EtcdServer etcd = closedAfterwards(EtcdServer.start());
        vpc.expose(etcd.url(), 2379);
        return etcd;
    }

    @Test
    void etcdIsInstalledAfterAnOutageOfTheMirrorAndKeepsItsData() throws Exception {
        publish("etcd-aws-cluster");
        String id = instanceInGroup();
        Guest guest = guest(id, moto.privateIp(id)).env("ROLLCALL_RETRY_SECONDS", "0");
        mirror.inject(Fault.UNAVAILABLE);

        guest.userData(userData("etcd-in-group.yaml")).boot();

        assertThat(guest.cloudInitStatus()).as(guest::logs).isEqualTo("error");
        guest.sh("grep 'error: cannot install etcd-server' /var/log/cloud-init-output.log");

        guest.powerOff().unsetEnv("ROLLCALL_RETRY_SECONDS").boot();
        guest.eventually(
                "the installer retries",
                () -> guest.run("grep retrying /var/log/cloud-init-output.log").exit() == 0);
        // Another program holds dpkg's lock when the mirror recovers.
        guest.sh("systemd-run python3 -c \"import fcntl, time; lock = open('/var/lib/dpkg/lock-frontend', 'w');"
                + " fcntl.lockf(lock, fcntl.LOCK_EX); open('/run/locked', 'w'); time.sleep(15)\";"
                + " until [ -e /run/locked ]; do sleep 0.2; done");
        mirror.inject(Fault.NONE);

        assertThat(guest.cloudInitStatus()).as(guest::logs).isEqualTo("done");
        guest.awaitActive("etcd-in-group");
        guest.awaitActive("etcd-watch");
        assertThat(guest.sh("etcdctl put key kept >&2; etcdctl member list; ls /var/lib/etcd"))
                .contains(id)
                .doesNotContain("default");

        guest.powerOff().boot().awaitActive("etcd-in-group");
        assertThat(guest.sh("etcdctl get key --print-value-only")).isEqualTo("kept\n");
    }

    @Test
    void lbmanagerRegistersAnAnnouncedServiceThatSurvivesACrash() throws Exception {
        publish("lbmanager");
        EtcdServer etcd = etcd();
        String id = moto.instance().instanceId();
        String balancer = moto.classic();
        Guest guest = guest(id)
                .write(
                        "/etc/default/lbmanager-announce-nginx",
                        "ETCDCTL_ENDPOINTS=http://etcd.example.com:2379\nLINGER=1s\nKEY=elb/" + Moto.REGION + "/"
                                + balancer + "/multiple\n")
                .write("/etc/systemd/system/nginx.service.d/restart.conf", "[Service]\nRestart=always\nRestartSec=5s\n")
                .bootWith(userData("lbmanager.yaml"));
        String unit = "lbmanager-announce@nginx";
        guest.sh("sh /run/rollcall.sh --package nginx --start " + unit);
        guest.eventually(
                "the instance is registered", () -> moto.members(balancer).contains(id));
        guest.awaitActive(unit);
        String pid = "systemctl show --value -p MainPID ";
        String announcer = guest.sh(pid + unit);

        guest.sh("kill -KILL $(" + pid + "nginx)");

        guest.eventually(
                "the announcer has been restarted", () -> !guest.sh(pid + unit).matches("0\n|" + announcer));
        guest.awaitActive(unit);
        assertThat(aws.calls("DeregisterInstancesFromLoadBalancer"))
                .as(guest::logs)
                .isZero();

        guest.powerOff();
        assertThat(etcd.all("/lbManager/elb/")).isEmpty();
    }

    @Test
    void cronRunsTheJob() throws Exception {
        publish("clustercron");
        etcd();
        String id = moto.instance().instanceId();
        String balancer = moto.classic();
        moto.elb.registerInstancesWithLoadBalancer(
                r -> r.loadBalancerName(balancer).instances(i -> i.instanceId(id)));
        Guest guest = guest(id)
                .write("/usr/local/bin/digest", "#!/bin/sh\ntouch /run/digest\n")
                .bootWith(userData("clustercron.yaml").replace("elb web", "elb " + balancer));

        guest.sh("chmod 755 /usr/local/bin/digest; sed -i 's/^0 /* /; s/--slot 1h/--slot 1m/' /etc/cron.d/digest");

        guest.eventually(
                "the job has run", () -> guest.run("test -e /run/digest").exit() == 0);
    }

    @Test
    void aTimerRunsTheJobWithoutCron() throws Exception {
        publish("clustercron");
        String bucket = Moto.name("jobs");
        moto.client(S3Client.builder()).createBucket(r -> r.bucket(bucket));

        String instance = instanceInGroup();
        Guest guest = guest(instance)
                .write("/usr/local/bin/digest", "#!/bin/sh\ntouch /run/digest\n")
                .bootWith(userData("clustercron-timer.yaml").replace("BUCKET/PREFIX", bucket + "/jobs"));

        guest.sh("! command -v cron || exit 1; systemctl is-active clustercron@digest.timer;"
                + " chmod 755 /usr/local/bin/digest; sed -i 's/--slot 1h/--slot 1m/' /etc/default/clustercron-digest;"
                + " sed -i 's/^OnCalendar=.*/OnCalendar=minutely/' /etc/systemd/system/clustercron@.timer;"
                + " systemctl daemon-reload; systemctl restart clustercron@digest.timer");
        guest.eventually(
                "the job has run", () -> guest.run("test -e /run/digest").exit() == 0);

        guest.sh(
                "systemctl stop clustercron@digest.timer; sed -e 's/--slot 1m/--slot 1h --grace 10m/' -e '/_COMMAND=/d'"
                        + " /etc/default/clustercron-digest > /etc/default/clustercron-report");
        guest.sh("cat >> /etc/default/clustercron-report <<'EOF'\n"
                + "CLUSTERCRON_COMMAND=echo 'a  b' > /run/dump && cp /run/dump /run/upload\nEOF");
        assertThat(guest.sh("clustercron --check-unit clustercron@report --json"))
                .contains("bash runs the line");
        assertThat(guest.sh("systemctl start clustercron@report; cat /run/upload"))
                .contains("a  b");

        // Without a healthy master, the node stands by.
        moto.scaling.setInstanceHealth(r -> r.instanceId(instance).healthStatus("Unhealthy"));
        guest.sh(
                "cp /etc/default/clustercron-report /etc/default/clustercron-standby; systemctl start --no-block clustercron@standby");
        guest.eventually(
                "the node stands by",
                () -> guest.run("journalctl -u clustercron@standby | grep 'no master'")
                                .exit()
                        == 0);
        String state = "systemctl show -P ActiveState clustercron@standby";
        assertThat(guest.sh(state)).contains("activating");
        assertThat(guest.sh("systemctl stop clustercron@standby; " + state)).contains("inactive");
    }

    @Test
    void etcdPresencePublishesAContainer() throws Exception {
        publish("etcd-presence");
        EtcdServer etcd = etcd();
        Guest guest = guest(moto.instance().instanceId())
                // Docker's default storage driver does not work on an overlay, and a firewall needs kernel modules.
                .write("/etc/docker/daemon.json", "{\"storage-driver\": \"vfs\", \"iptables\": false}")
                .bind(Servers.unpacked("busybox-static"), "/busybox")
                .bootWith(userData("etcd-presence.yaml"));
        guest.awaitActive("etcd-presence");

        guest.sh("tar -cC /busybox . | docker import - busybox;"
                + " docker run -d --name shop -p 8080:80 busybox busybox sleep 3600");

        guest.eventually(
                "the container is published", () -> etcd.all("/").toString().contains("shop"));
        assertThat(etcd.all("/").toString()).contains("guest", guest.address());
        guest.powerOff();
        assertThat(etcd.all("/").toString()).doesNotContain("shop");
    }
}
