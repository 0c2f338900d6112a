package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.AwsProxy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows the guide for Compose on one host. */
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
        guide.run(host, "shop-api-1 touch");
        awaitMembers(host, 1);
        guide.await(host, "journalctl");
        guide.run(host, "shop-api-1 rm");
        awaitMembers(host, 2);

        List<String> old = fleet.balancer().registered();
        assertThat(guide.run(host, "deploy.sh")).doesNotContain("not verified");
        assertThat(fleet.balancer().registered()).hasSize(2).doesNotContainAnyElementsOf(old);
        assertThat(statuses).containsOnly(200);
        guide.assertFollowed();

        // While AWS is down, a deployment is rolled back. The script's clock runs 100 times as fast.
        aws.unavailable(AwsProxy.ANY, AwsProxy.ALWAYS);
        String replicas = host.sh("docker ps --quiet");
        var run = host.run(
                """
                mkdir /fast; echo 'echo $(/bin/date +%s)00' > /fast/date; chmod +x /fast/date
                PATH=/fast:$PATH JOIN_SECONDS=1 DRAIN_SECONDS=1 sh deploy.sh api
                """);

        assertThat(run.exit()).as("%s", run).isEqualTo(75);
        assertThat(host.sh("docker ps --quiet")).isEqualTo(replicas);
        assertThat(statuses).containsOnly(200);
    }
}
