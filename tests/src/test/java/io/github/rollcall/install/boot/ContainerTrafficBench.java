package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Measurements;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.boot.ShopTraffic.Result;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * Counts the requests that two container hosts lose, first with fixed ports and without Rollcall, and then as the guide for Compose
 * sets them up. It is not part of the suite. {@code tests/bench traffic} runs it, and prints its table.
 */
class ContainerTrafficBench extends ComposeScene {
    private final Measurements measured = new Measurements();
    private List<Guest> hosts;

    /** A way to run the service, with the members of its target group and its command for a deployment. */
    private record SetUp(String name, Supplier<List<String>> members, String deployment) {}

    @Test
    void measure() throws Throwable {
        open("compose.md", "api", ComposeScene::prepareImage);
        hosts = bootHosts(2);
        List<String> fixed = fleet.instances().stream()
                .map(instance -> instance.id() + ":8080")
                .toList();
        hosts.forEach(host -> guide.save(host, "name: shop", "compose.yaml"));
        onAll(
                hosts,
                "sed -i 's/21200-21299/8080/; s/replicas: 2/replicas: 1/' compose.yaml; docker compose up --detach --wait");
        playEvents(new SetUp("fixed ports", () -> fixed, "docker compose up --detach --wait --force-recreate"));
        onAll(hosts, "docker compose down");

        hosts.forEach(host -> setUp(guide, host));
        awaitMembers(hosts.get(0), 4);
        SetUp rollcall = new SetUp(
                "Rollcall",
                fleet.balancer()::registered,
                guide.block("$ etcd-presence deploy").commands());
        play(
                rollcall,
                "restart of the tools on both hosts",
                () -> onAll(hosts, "systemctl restart lbmanager etcd-presence"));
        playEvents(rollcall);

        Files.writeString(
                ToolRunner.root().resolve("tests/target/container-traffic.txt"),
                "Failed requests to containers, " + hosts.get(0).sh("dockerd --version") + measured);
    }

    private void playEvents(SetUp setUp) throws Throwable {
        play(setUp, "deployment on both hosts", () -> onAll(hosts, setUp.deployment()));
        play(setUp, "reboot of one host", () -> hosts.get(0).powerOff().boot().awaitActive("docker"));
        play(
                setUp,
                "restart of Docker on one host",
                () -> onAll(hosts.subList(0, 1), "systemctl reset-failed; systemctl restart docker"));
        play(
                setUp,
                "restart of Docker on both hosts",
                () -> onAll(hosts, "systemctl reset-failed; systemctl restart docker"));
    }

    private void play(SetUp setUp, String name, Executable event) throws Throwable {
        int members = setUp.members().get().size();
        for (int run = 0; run < Integer.getInteger("rollcall.runs", 1); run++) {
            try (ShopTraffic traffic = new ShopTraffic(fleet, setUp.members())) {
                event.execute();
                hosts.get(0)
                        .eventually(
                                "all members have returned",
                                () -> setUp.members().get().size() == members);
                List<Result> results = traffic.afterRecovery();
                assertThat(setUp.members().get()).hasSize(members);
                measured.add(name, setUp.name(), (double) results.stream()
                        .filter(result -> result != Result.SERVED)
                        .count());
            }
        }
    }
}
