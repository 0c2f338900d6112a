package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.tests.Packed;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Follows "Removing Rollcall", and continues to the next reboot. */
@Execution(ExecutionMode.SAME_THREAD)
class RemovalRunbookTest extends RunbookScene {
    private static final String PAGE = "install-reference.md";

    @Test
    void aHostStaysRegisteredAndKeepsNoFileOfTheInstaller() throws Exception {
        GuideScene.assumeAwsCli();
        String id = instanceInGroup();
        String group = moto.scaling
                .describeAutoScalingGroups()
                .autoScalingGroups()
                .get(0)
                .autoScalingGroupName();
        moto.targetGroup("web", TargetTypeEnum.INSTANCE);
        publish("elb-presence");
        Guest guest = guest(id).bootWith(userData("elb-presence.yaml"));
        guest.awaitActive("elb-presence@nginx");
        List<String> before = moto.targets("web");

        String delete = steps().with("GROUP", group).next("aws autoscaling");
        onWorkstation(delete.replace("HOOK", "join") + " && " + delete.replace("HOOK", "leave"));
        blocks().run(guest, "--register-only");
        blocks().with("TOOL", "elb-presence").run(guest, "for unit in /opt");
        guest.powerOff().boot().awaitActive("nginx");

        assertThat(moto.targets("web")).hasSize(1).isEqualTo(before);
        assertThat(moto.scaling
                        .describeLifecycleHooks(r -> r.autoScalingGroupName(group))
                        .lifecycleHooks())
                .isEmpty();
        assertThat(guest.sh("find /etc /opt /usr/local /var/lib/cloud -name '*presence*'"))
                .isEqualTo("/etc/default/elb-presence-nginx\n");
    }

    @Test
    void aNewInstanceKeepsItsServerWithoutTheInstaller() throws Exception {
        String userData = "#cloud-config\nruncmd:\n  - " + steps().next("apt-get") + "\n";

        Guest guest = guest(moto.instance().instanceId()).bootWith(userData);

        guest.awaitActive("nginx");
        assertThat(guest.sh("curl -fs http://127.0.0.1/")).contains("nginx");
    }

    @Test
    void thePackageSaysHowToRegisterTheHostUnlessTheStepsWereFollowed() throws Exception {
        GuideScene.assumeAwsCli();
        String id = moto.instance().instanceId();
        moto.classic("old");
        moto.targetGroup("web", TargetTypeEnum.INSTANCE);
        Guest guest =
                guest(id).bind(Packed.bundles("elb-presence"), "/packages").boot();
        guest.sh("apt-get update; apt-get install -y nginx");
        Guide install = blocks().with(
                        "./elb-presence_VERSION_amd64.deb",
                        "/packages/" + Packed.bundle("elb-presence", ".deb").getFileName());
        String purge = "yes | "
                + new Runbook(PAGE, "Deleting the files")
                        .with("TOOL", "elb-presence")
                        .next("apt-get") + " 2>&1";

        install.run(guest, "apt-get install");
        List<String> before = moto.targets("web");
        blocks().run(guest, "--register-only");
        assertThat(guest.sh(purge)).doesNotContain("warning: stopped");
        assertThat(moto.targets("web")).hasSize(1).isEqualTo(before);

        install.run(guest, "apt-get install");
        String message = guest.sh(purge);
        assertThat(message).contains("warning: stopped elb-presence@nginx.service", "/etc/default/elb-presence-nginx");
        assertThat(moto.targets("web")).isEmpty();
        for (String command :
                message.lines().filter(line -> line.startsWith("  aws ")).toList()) {
            onWorkstation(command.replaceFirst("INSTANCE_ID(_OR_IP)?", id)
                    .replace("PORT", "80")
                    .replace("NAME", "old")
                    .replace("ARN", moto.arn("web")));
        }
        assertThat(moto.targets("web")).containsExactly(id + ":80");
        assertThat(moto.members("old")).containsExactly(id);
    }

    @Test
    void anAnnouncedHostStaysRegistered() throws Exception {
        EtcdServer etcd = closedAfterwards(EtcdServer.start());
        vpc.expose(etcd.url(), 2379);
        String id = moto.instance().instanceId();
        moto.classic("web");
        String endpoint = "ETCDCTL_ENDPOINTS=http://etcd.example.com:2379\n";
        Guest guest = guest(id)
                .write("/etc/default/lbmanager", endpoint)
                .write(
                        "/etc/default/lbmanager-announce-app",
                        endpoint + "LINGER=1s\nKEY=elb/" + Moto.REGION + "/web/multiple\n");
        boot(guest, "lbmanager", "LbManager").sh("systemctl enable --now lbmanager lbmanager-announce@app");
        guest.eventually("the instance is registered", () -> moto.members("web").contains(id));

        steps().says("(lbmanager-runbook.md#stopping-permanently) before you stop any `announce`");
        guest.sh(steps().with("UNIT", "lbmanager").next("systemctl"));
        Runbook stop = new Runbook("lbmanager-runbook.md", "Stopping permanently");
        List<String> prefixes = List.of(stop.next("/lbManager"), stop.next("/rollcall"));
        String delete = stop.next("etcdctl");
        for (String prefix : prefixes) {
            onWorkstation("ETCDCTL_ENDPOINTS=" + etcd.url() + " " + delete + " " + prefix);
        }
        guest.sh(steps().with("UNIT", "lbmanager-announce@app").next("systemctl"));
        guest.powerOff().boot().awaitActive("app");

        assertThat(guest.sh("systemctl list-units --no-legend 'lbmanager*'")).isEmpty();
        assertThat(etcd.all("/")).isEmpty();
        assertThat(moto.members("web")).containsExactly(id);
    }

    @Test
    void etcdKeepsItsMemberAndItsDataWithoutTheTool() throws Exception {
        String id = instanceInGroup();
        Guest guest = boot(guest(id, moto.privateIp(id)), "etcd-aws-cluster", "EtcdAwsCluster");
        guest.sh(
                "systemctl mask etcd; apt-get update; apt-get install -y etcd-server etcd-client; systemctl unmask etcd;"
                        + " systemctl enable --now etcd-in-group; etcdctl put key kept;"
                        + " systemctl restart etcd-in-group; systemctl enable --now --no-block etcd-watch");
        String read =
                "export ETCDCTL_ENDPOINTS=http://" + guest.address() + ":2379; etcdctl member list; etcdctl get key";
        String before = guest.sh(read);

        blocks().run(guest, "cp /run/etcd/cluster");
        assertThat(guest.sh(read)).contains(id, "kept").isEqualTo(before);
        // A second run must not damage the new unit.
        blocks().run(guest, "cp /run/etcd/cluster", 1);
        guest.sh("rm /usr/local/bin/etcd-aws-cluster /etc/systemd/system/etcd-*.service");
        guest.powerOff().boot().awaitActive("etcd");

        assertThat(guest.sh(read)).isEqualTo(before);
    }

    private static Runbook steps() throws IOException {
        return new Runbook(PAGE, "Removing Rollcall");
    }

    private static Guide blocks() throws IOException {
        return new Guide("../" + PAGE);
    }
}
