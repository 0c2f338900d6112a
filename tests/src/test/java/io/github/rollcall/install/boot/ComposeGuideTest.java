package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows the guide for Compose with a new service and with a live service. */
class ComposeGuideTest extends ComposeScene {
    @Test
    void anUnhealthyReplicaAndADeploymentLoseNoRequest() throws Exception {
        open("compose.md", "api", ComposeScene::prepareImage);
        Guest host = bootHosts(1).get(0);

        setUp(guide, host);
        awaitMembers(host, 2);
        guide.run(host, "--check-unit");
        guide.run(host, "lbmanager status");

        List<Integer> statuses = sendRequests();
        guide.run(host, "mv /usr/bin/wget");
        awaitMembers(host, 1);
        guide.await(host, "journalctl");
        guide.run(host, "mv /wget");
        awaitMembers(host, 2);

        List<String> old = fleet.balancer().registered();
        guide.run(host, "deploy api --check");
        assertThat(guide.run(host, "api: starting the new replicas")).doesNotContain("warning");
        assertThat(fleet.balancer().registered()).hasSize(2).doesNotContainAnyElementsOf(old);
        assertThat(statuses).containsOnly(200);
        guide.assertFollowedBefore("etcdctl txn");

        // A user without root can deploy, although root has created the lock's file.
        old = fleet.balancer().registered();
        host.sh("""
                useradd --create-home --groups docker deployer; cp compose.yaml ~deployer
                su deployer -c "cd && etcd-presence deploy api --overlap 5s"
                """);
        assertThat(fleet.balancer().registered()).hasSize(2).doesNotContainAnyElementsOf(old);

        aws.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS);
        String replicas = host.sh("docker ps --quiet");
        assertThat(host.run("etcd-presence deploy api").exit()).isEqualTo(78);
        assertThat(host.sh("docker ps --quiet")).isEqualTo(replicas);
        assertThat(statuses).containsOnly(200);
    }

    @Test
    void aLiveServiceOnTwoHostsMovesToRollcallAndBackWithoutLosingARequest() throws Exception {
        open("compose.md", "api", ComposeScene::prepareImage);
        List<Guest> hosts = bootHosts(2);
        List<String> ids = fleet.instances().stream().map(Fleet.Instance::id).toList();
        guide.with("FIRST_ID", ids.get(0))
                .with("SECOND_ID", ids.get(1))
                .with("etcdctl", Servers.program("etcd-client", "etcdctl") + " --endpoints " + etcd.url());
        startWithoutRollcall(hosts, ids);

        try (ShopTraffic traffic = new ShopTraffic(fleet, fleet.balancer()::registered)) {
            hosts.forEach(host -> guide.run(host, "/etc/default/lbmanager"));
            guide.run(workstation, "etcdctl txn");
            for (int i = 0; i < 2; i++) {
                Guest host = hosts.get(i);
                host.sh("cp compose.yaml compose.before");
                guide.save(host, "name: shop", "compose.yaml");
                var adoption = closedAfterwards(host.enter()
                        .args("sh", "-ec", guide.block("--adopt").commands())
                        .start());
                host.eventually(
                        "the command asks for the deletion",
                        () -> adoption.err().contains("delete its key now") || !adoption.isAlive());
                guide.with("INSTANCE_ID", ids.get(i)).run(workstation, "etcdctl del");
                assertThat(adoption.exit(ToolRunner.LONG_PATIENCE))
                        .as("%s", adoption)
                        .isZero();
            }
            assertThat(fleet.balancer().registered()).hasSize(4).allMatch(member -> member.contains(":212"));

            keepOutThroughARestartAndAReboot(
                    fleet.instances().getFirst(),
                    "systemctl restart lbmanager etcd-presence; docker compose restart",
                    "systemctl is-active lbmanager && systemctl is-active etcd-presence"
                            + " && [ $(docker ps --quiet --filter health=healthy | wc -l) = 2 ]"
                            + " && lbmanager status --endpoints http://etcd.example.com:2379");

            for (int i = 0; i < 2; i++) {
                guide.run(hosts.get(i), "compose.before");
                guide.with("INSTANCE_ID", ids.get(i)).run(workstation, "etcdctl put");
                awaitMembers(hosts.get(i), 3 - i);
            }
            assertThat(fleet.balancer().registered()).allMatch(member -> member.endsWith(":3000"));
            assertThat(traffic.afterRecovery()).as(hosts.get(0)::logs).containsOnly(ShopTraffic.Result.SERVED);
        }
        guide.assertFollowedAfter("api: starting the new replicas");
    }

    private void startWithoutRollcall(List<Guest> hosts, List<String> ids) {
        hosts.forEach(host -> guide.save(host, "name: shop", "compose.yaml"));
        onAll(hosts, """
                sed -i -E 's/[0-9]+-[0-9]+:80/3000:80/; /deploy:|replicas:|labels:|announce/d' compose.yaml
                docker compose up --detach --wait
                """);
        onWorkstation("""
                arn=$(aws elbv2 describe-target-groups --names api --query 'TargetGroups[0].TargetGroupArn' --output text)
                aws elbv2 register-targets --target-group-arn "$arn" --targets Id=%s,Port=3000 Id=%s,Port=3000
                """.formatted(ids.get(0), ids.get(1)));
    }
}
