package io.github.rollcall.install.boot;

import static io.github.rollcall.install.boot.ComposeScene.onAll;

import io.github.rollcall.harness.Measurements;
import io.github.rollcall.harness.MetadataServer.Mood;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.boot.Fleet.Instance;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Measures how long a client cannot write during restarts of etcd. Three nodes first run as the etcd guide sets them up. They then
 * run a static cluster with Debian's unit and the same certificates. This class is not part of the suite. {@code tests/bench
 * etcd-restarts} runs it, and prints its table.
 */
class EtcdRestartBench extends GuideScene {
    private static final String VARIABLES = "set -a; . /etc/default/etcd-in-group; ";

    /** Appends the time of each acknowledged write to a file. */
    private static final String WRITER = """
            #!/bin/sh
            export ETCDCTL_ENDPOINTS=$1
            while sleep 0.1; do
              etcdctl --dial-timeout 1s --command-timeout 1s put bench 1 >/dev/null 2>&1 && cut -d' ' -f1 /proc/uptime >> /run/writes
            done
            """;

    private final Measurements measured = new Measurements();
    private List<Instance> instances;
    private List<Guest> nodes;
    private Guest client;

    @Test
    void measure() throws Exception {
        followTheGuide();
        client.sh("systemd-run -p EnvironmentFile=/etc/default/etcd-in-group /usr/local/bin/writer "
                + joined(address -> "https://" + address + ":2379"));
        playEvents("Rollcall", "etcd-in-group");

        onAll(nodes, "systemctl stop lbmanager lbmanager-announce@etcd-in-group etcd-watch");
        onAll(nodes, "systemctl stop etcd-in-group");
        String members = joined(address -> address + "=https://" + address + ":2380");
        nodes.forEach(node -> node.sh(staticSettings(node.address(), members)));
        onAll(nodes, "systemctl start static");
        playEvents("static cluster", "static");

        Files.writeString(
                ToolRunner.root().resolve("tests/target/etcd-restarts.txt"),
                "Longest time between two writes in seconds, " + client.sh("etcd --version | head -n 1") + measured);
    }

    private void followTheGuide() throws Exception {
        open(
                "etcd-cluster.md",
                "etcd",
                guest -> guest.program("/usr/local/bin/aws", EtcdClusterGuideTest.S3_DOWNLOAD)
                        .program("/usr/local/bin/writer", WRITER)
                        .unsetEnv("AWS_METADATA_SERVICE_TIMEOUT"));
        release("etcd-aws-cluster", "lbmanager");
        guide.with("ZONE_ID", moto.zone("etcd.example.com"));
        grantThePolicy();
        guide.run(workstation, "/CN=etcd-ca");
        guide.save(workstation, "#!/bin/sh", "setup.sh");
        guide.run(workstation, "set-desired-capacity");
        instances = fleet.inService();
        nodes = instances.stream().map(Instance::guest).toList();
        nodes.forEach(node -> node.awaitActive("lbmanager-announce@etcd-in-group"));
        client = nodes.get(0);
    }

    private void playEvents(String setUp, String unit) {
        String restart = "systemctl reset-failed; systemctl restart " + unit;
        for (int run = 0; run < Integer.getInteger("rollcall.runs", 1); run++) {
            play(setUp, "no restart", () -> client.sh("sleep 10"));
            play(
                    setUp,
                    "restart in turn",
                    () -> nodes.forEach(node -> {
                        node.sh(restart);
                        awaitHealth();
                    }));
            play(setUp, "restart of all nodes", () -> onAll(nodes, restart));
            play(setUp, "the same without the metadata service", () -> {
                instances.forEach(instance -> instance.metadata().is(Mood.SILENT_ON_TOKENS));
                onAll(nodes, restart);
                awaitWrite();
                instances.forEach(instance -> instance.metadata().is(Mood.WELL));
            });
        }
    }

    private void play(String setUp, String name, Runnable event) {
        awaitHealth();
        if (setUp.equals("Rollcall")) {
            nodes.forEach(node -> node.awaitActive("lbmanager-announce@etcd-in-group"));
        }
        client.sh(": > /run/writes");
        awaitWrite();
        event.run();
        awaitWrite();
        double[] times = writes();
        double longest = IntStream.range(1, times.length)
                .mapToDouble(i -> times[i] - times[i - 1])
                .max()
                .orElseThrow();
        System.out.printf("%s, %s: %.1f s%n", setUp, name, longest);
        measured.add(name, setUp, longest);
    }

    private void awaitHealth() {
        client.eventually(
                "all members are healthy",
                () -> client.run(VARIABLES + "etcdctl endpoint health --cluster")
                                .exit()
                        == 0);
    }

    private void awaitWrite() {
        int before = writes().length;
        client.eventually("a write is acknowledged", () -> writes().length > before);
    }

    private double[] writes() {
        return client.sh("cat /run/writes")
                .lines()
                .mapToDouble(Double::parseDouble)
                .toArray();
    }

    private String joined(Function<String, String> entry) {
        return nodes.stream().map(Guest::address).map(entry).collect(Collectors.joining(","));
    }

    private static String staticSettings(String address, String members) {
        return """
                grep -E '^ETCD_.*(FILE|AUTH)=' /etc/default/etcd-in-group > /etc/default/static
                cat >> /etc/default/static <<EOF
                ETCD_NAME=%1$s
                ETCD_DATA_DIR=/var/lib/etcd/static
                ETCD_LISTEN_CLIENT_URLS=https://0.0.0.0:2379
                ETCD_LISTEN_PEER_URLS=https://0.0.0.0:2380
                ETCD_ADVERTISE_CLIENT_URLS=https://%1$s:2379
                ETCD_INITIAL_ADVERTISE_PEER_URLS=https://%1$s:2380
                ETCD_INITIAL_CLUSTER=%2$s
                EOF
                cp /lib/systemd/system/etcd.service /etc/systemd/system/static.service
                systemctl daemon-reload
                """.formatted(address, members);
    }
}
