package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Servers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows the guide for Compose with the real Docker and Compose. BusyBox's web server stands in for the image of nginx. */
class ComposeGuideTest extends GuideScene {
    private static final Path COMPOSE = Servers.cache().resolve("conda/docker-compose");
    private static final String INSTALL_DOCKER =
            """
            apt-get update; apt-get install -y docker.io
            mkdir -p /image/bin /usr/local/lib/docker/cli-plugins
            ln -s /compose/bin/docker-compose /usr/local/lib/docker/cli-plugins/
            cp "$(find /busybox -name busybox -type f -path '*/bin/*')" /image/bin
            for command in sh httpd wget touch rm; do ln -s busybox /image/bin/$command; done
            echo shop > /image/index.html
            tar -cC /image . | docker import --change 'CMD trap exit TERM; httpd -f & wait' - nginx:stable-alpine
            """;

    @Test
    void anUnhealthyReplicaAndADeploymentLoseNoRequest() throws Exception {
        assumeTrue(Files.isDirectory(COMPOSE), "no Compose: run tests/servers docker-compose");
        vpc.expose(closedAfterwards(EtcdServer.start()).url(), 2379);
        open("compose.md", "api", guest -> guest
                // Docker's default storage driver does not work on an overlay, and a firewall needs kernel modules.
                .write("/etc/docker/daemon.json", "{\"storage-driver\": \"vfs\", \"iptables\": false}")
                .bind(Servers.unpacked("busybox-static"), "/busybox")
                .bind(COMPOSE, "/compose"));
        release("lbmanager", "etcd-presence");
        Guest host = fleet.resize(1).instances().get(0).guest();
        host.sh(INSTALL_DOCKER);

        grantThePolicy();
        guide.run(host, "/etc/default/lbmanager");
        guide.save(host, "name: shop", "compose.yaml");
        guide.run(host, "docker compose up");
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

    private void awaitMembers(Guest host, int count) {
        host.eventually(
                count + " replicas are registered",
                () -> fleet.balancer().registered().size() == count);
    }
}
