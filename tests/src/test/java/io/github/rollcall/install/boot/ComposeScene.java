package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A reader of the guide for Compose, with the real Docker and Compose. BusyBox's web server stands in for the image of nginx. */
abstract class ComposeScene extends UpgradeScene {
    private static final Path COMPOSE = Servers.cache().resolve("conda/docker-compose");

    /** The package provides the units. Its programs are replaced with those that the other tests use, which can be newer. */
    private static final String INSTALL_DOCKER = """
            apt-get update; apt-get install -y docker.io
            systemctl stop docker.socket docker
            for programs in /docker/*/usr/*bin; do cp -r "$programs" /usr; done
            systemctl start docker
            mkdir -p /image/bin /image/usr/bin /usr/local/lib/docker/cli-plugins
            ln -s /compose/bin/docker-compose /usr/local/lib/docker/cli-plugins/
            cp "$(find /busybox -name busybox -type f -path '*/bin/*')" /image/bin
            for command in sh httpd mv touch rm; do ln -s busybox /image/bin/$command; done
            ln -s /bin/busybox /image/usr/bin/wget
            image() { echo $1 > /image/index.html; tar -cC /image . | docker import --change 'CMD trap exit TERM; httpd -f & wait' - $2; }
            image shop nginx:stable-alpine
            image admin admin
            """;

    EtcdServer etcd;

    /** Releases the tools, grants the guide's policy, and boots hosts that have only Docker. */
    List<Guest> bootHosts(int count) throws Exception {
        assumeTrue(Files.isDirectory(COMPOSE), "no Compose: run tests/servers docker-compose");
        etcd = closedAfterwards(EtcdServer.start());
        vpc.expose(etcd.url(), 2379);
        release("lbmanager", "etcd-presence");
        List<Guest> hosts = fleet.resize(count).instances().stream()
                .map(Fleet.Instance::guest)
                .toList();
        hosts.forEach(host -> host.sh(INSTALL_DOCKER));
        grantThePolicy();
        return hosts;
    }

    static void prepareImage(Guest guest) throws IOException {
        // Docker's default storage driver does not work on an overlay, and a firewall needs kernel modules.
        guest.write(
                        "/etc/docker/daemon.json",
                        "{\"storage-driver\": \"vfs\", \"iptables\": false, \"ip6tables\": false}")
                .write("/etc/hostname", "ip-" + guest.address().replace('.', '-') + "\n")
                .bind(Servers.unpacked("busybox-static"), "/busybox")
                .bind(COMPOSE, "/compose");
        for (String name : List.of("docker.io", "docker-cli")) {
            if (Files.isDirectory(Servers.unpacked(name))) {
                guest.bind(Servers.unpacked(name), "/docker/" + name);
            }
        }
    }

    /** Installs the tools and starts the service. */
    static void setUp(Guide page, Guest host) {
        page.run(host, "/etc/default/lbmanager");
        page.save(host, "name: shop", "compose.yaml");
        page.run(host, "docker compose up --detach --wait\n");
    }

    void awaitMembers(Guest host, int count) {
        host.eventually(
                count + " replicas are registered",
                () -> fleet.balancer().registered().size() == count);
    }

    /** Runs the same commands on all hosts at once. */
    static void onAll(List<Guest> hosts, String commands) {
        hosts.stream()
                .map(host -> host.enter().args("sh", "-ec", commands).start())
                .toList()
                .forEach(run -> assertThat(run.exit(ToolRunner.LONG_PATIENCE))
                        .as("%s", run)
                        .isZero());
    }
}
