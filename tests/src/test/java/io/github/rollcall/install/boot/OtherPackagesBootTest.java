package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Bundles;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.Packages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Installs the Debian packages of the tools other than elb-presence, and runs each tool's main job from its package. */
@Tag(Tier.LONG)
class OtherPackagesBootTest extends BootScene {
    private static final String ENDPOINTS = "ETCDCTL_ENDPOINTS=http://etcd.example.com:2379\n";

    @Override
    Moto account() {
        return closedAfterwards(Moto.start());
    }

    private Path packages(String... tools) throws IOException, InterruptedException {
        Path packages = Files.createDirectory(folder.resolve("packages"));
        for (String tool : tools) {
            Packages.make(tool, packages);
        }
        return packages;
    }

    private static String install(String tool) {
        return "cd /packages; apt-get install -y ./" + Bundles.fileName(tool, ".deb") + "; ";
    }

    @Test
    void cronRunsTheExampleCrontab() throws Exception {
        vpc.expose(closedAfterwards(EtcdServer.start()).url(), 2379);
        String id = moto.instance().instanceId();
        moto.classic("web");
        moto.targetGroup("api", TargetTypeEnum.INSTANCE);
        moto.elbv2.registerTargets(r -> r.targetGroupArn(moto.arn("api")).targets(target -> target.id(id)));
        Guest guest = guest(id)
                .program("/usr/local/bin/work-off-queue", "#!/bin/sh\ntouch /run/queue\n")
                .program("/usr/local/bin/send-mail", "#!/bin/sh\ntouch /run/mail\n")
                .bind(packages("clustercron"), "/packages")
                .bind(ToolRunner.root().resolve("examples/cron"), "/examples/cron")
                .boot();

        guest.sh("apt-get update; apt-get install -y cron; " + install("clustercron")
                + "cd /; cp examples/cron/clustercron /etc/cron.d/");

        // cron ignores the whole file if one line is malformed. ExamplesTest runs the lines that are not due now.
        guest.eventually(
                "both jobs have run", () -> guest.run("ls /run/queue /run/mail").exit() == 0);
    }

    @Test
    void lbmanagerRegistersAContainerThatEtcdPresenceAnnounces() throws Exception {
        vpc.expose(closedAfterwards(EtcdServer.start()).url(), 2379);
        String id = moto.instance().instanceId();
        moto.targetGroup("api", TargetTypeEnum.INSTANCE);
        Guest guest = guest(id)
                // Docker's default storage driver does not work on an overlay, and a firewall needs kernel modules.
                .write("/etc/docker/daemon.json", "{\"storage-driver\": \"vfs\", \"iptables\": false}")
                .write("/etc/default/lbmanager", ENDPOINTS)
                .write("/etc/default/etcd-presence", ENDPOINTS + "PRESENCE=--all --announce --prefix guest\n")
                .bind(Servers.unpacked("busybox-static"), "/busybox")
                .bind(packages("lbmanager", "etcd-presence"), "/packages")
                .boot();

        guest.sh("apt-get update; apt-get install -y docker.io; " + install("lbmanager") + install("etcd-presence")
                + "systemctl enable --now lbmanager etcd-presence; tar -cC /busybox . | docker import - busybox;"
                + " docker run -d -p 8080:80 -l rollcall.80.announce=alb/" + Moto.REGION
                + "/api/multiple busybox busybox sleep 3600");

        guest.eventually(
                "the container is registered", () -> moto.targets("api").contains(id + ":8080"));
    }

    @Test
    void twoInstancesFormAnEtcdClusterAndEtcdLeaveRemovesOne() throws Exception {
        Path packages = packages("etcd-aws-cluster");
        instanceInGroup();
        String group = moto.scaling
                .describeAutoScalingGroups()
                .autoScalingGroups()
                .get(0)
                .autoScalingGroupName();
        moto.scaling.updateAutoScalingGroup(
                r -> r.autoScalingGroupName(group).maxSize(2).desiredCapacity(2));
        List<String> ids = moto.group(group);
        List<Guest> guests = new ArrayList<>();
        for (String id : ids) {
            Guest guest =
                    guest(id, moto.privateIp(id)).bind(packages, "/packages").boot();
            guest.sh("systemctl mask etcd; apt-get update; apt-get install -y etcd-server etcd-client;"
                    + " systemctl unmask etcd; " + install("etcd-aws-cluster")
                    + "systemctl enable --now --no-block etcd-in-group");
            guests.add(guest);
        }
        guests.forEach(guest -> guest.awaitActive("etcd-in-group"));
        Guest staying = guests.get(0);
        Guest leaving = guests.get(1);
        assertThat(leaving.sh("etcdctl put key kept >&2; etcdctl member list")).contains(ids);

        leaving.sh("systemctl start etcd-leave");

        assertThat(leaving.run("systemctl is-active etcd-in-group").out()).matches("(inactive|failed)\n");
        assertThat(staying.sh("etcdctl member list; etcdctl get key"))
                .contains(ids.get(0), "kept")
                .doesNotContain(ids.get(1));
    }
}
