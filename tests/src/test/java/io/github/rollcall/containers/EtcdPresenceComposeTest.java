package io.github.rollcall.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.ContainerTargetGroup;
import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Compose example with the real Compose, dockerd, etcd, lbmanager and CoreDNS. */
class EtcdPresenceComposeTest extends EtcdPresenceScene {
    private final String path = "/lb-" + own;
    private final String domain = own + ".example.com";

    private final ContainerTargetGroup group = closed(new ContainerTargetGroup());

    /** Each test has its own daemon, because it replaces the example's image. */
    private DockerServer daemon;

    @BeforeEach
    void startDocker() throws IOException {
        ComposeProject.mustBeThere();
        daemon = closed(DockerServer.start());
        ComposeProject.buildImage(daemon, folder, "first");
    }

    @Override
    protected DockerServer docker() {
        return daemon;
    }

    private ComposeProject project(String name) throws IOException {
        return new ComposeProject(daemon, name, folder);
    }

    private Run presence(String... more) {
        return closed(etcdPresence(
                                "--all",
                                "--announce",
                                "--config-path",
                                path,
                                "--dns",
                                domain,
                                "--withdraw-on-stop-signal")
                        .args(more)
                        .on(closed(MetadataServer.of("i-1", "10.0.1.7")))
                        .start())
                .says("ready");
    }

    /** Starts two replicas, and returns the traffic to their target group. */
    private Traffic serving(ComposeProject shop) throws IOException {
        closed(InProcess.script("LbManager")
                        .env("ETCDCTL_ENDPOINTS", etcd().url().toString())
                        .args("--endpoint-url", group.url().toString(), "--config-path", path)
                        .start())
                .says("lbmanager: ready");
        shop.compose("up", "-d", "--scale", "api=2");
        await().until(() -> group.targets().size() == 2);
        Traffic traffic = closed(new Traffic(daemon, group::targets));
        await().until(() -> traffic.responses().contains("first"));
        return traffic;
    }

    private Run deploy(ComposeProject project) {
        InProcess command = InProcess.script("EtcdPresence")
                .aws(group.url())
                .args("deploy", "api", "--instance-id", "i-1", "--config-path", path)
                .args("--replicas", "2", "--overlap", "2s", "--linger", "8s");
        for (var variable : project.variables().entrySet()) {
            command = command.env(variable.getKey(), variable.getValue());
        }
        Run run = closed(command.start());
        // A deployment waits for health checks, which can take minutes beside other tests.
        run.exit(ToolRunner.LONG_PATIENCE);
        return run;
    }

    @Test
    @Tag("servers")
    void noRequestFailsDuringAOneOffContainerAndADeploymentToARangeOfPorts() throws IOException {
        ComposeProject shop = project("shop");
        shop.override("ports: !override ['80']");
        Run run = presence();
        Traffic traffic = serving(shop);

        shop.compose("run", "-d", "--service-ports", "--name", "migration", "api");
        run.says("migration: published");
        assertThat(etcd().all(path + "/")).hasSize(2);
        assertThat(etcd().all("/skydns/com/example/" + own + "/api/")).hasSize(2);

        ComposeProject.buildImage(daemon, folder, "second");
        shop.override("ports: !override ['21200-21299:80']");
        Run deployment = deploy(shop);
        int count = traffic.responses().size();
        await().until(() -> traffic.responses().size() > count + 4);

        assertThat(deployment.exit()).as("%s", deployment).isZero();
        assertThat(deployment.err()).doesNotContain("warning");
        assertThat(etcd().all(path + "/").keySet()).hasSize(2).allMatch(key -> key.matches(".*:212\\d\\d"));
        assertThat(traffic.responses()).doesNotContain(Traffic.FAILED).endsWith("second", "second", "second");
        assertThat(daemon.docker("ps", "-a", "--format", "{{.Names}}", "--filter", "label=com.docker.compose.project")
                        .lines())
                .containsExactlyInAnyOrder("shop-api-3", "shop-api-4", "migration");
        assertThat(run.err()).doesNotContain("warning", "error");
    }

    @Test
    @Tag(Tier.LONG)
    void aRangeIsReusedAndAFullRangeKeepsTheOldReplicas() throws IOException {
        ComposeProject shop = project("shop");
        shop.override("ports: !override ['21200-21202:80']");
        presence();
        Traffic traffic = serving(shop);

        assertThat(deploy(shop).exit()).isEqualTo(75);
        assertThat(shop.compose("ps", "--all", "--format", "{{.Name}}").lines())
                .containsExactly("shop-api-1", "shop-api-2");

        shop.override("ports: !override ['21200-21203:80']");
        for (String release : List.of("second", "third")) {
            ComposeProject.buildImage(daemon, folder, release);
            Run deployment = deploy(shop);
            assertThat(deployment.exit()).as("%s", deployment).isZero();
            await().until(() -> traffic.responses().contains(release));
        }
        assertThat(traffic.responses()).doesNotContain(Traffic.FAILED);
    }

    @Test
    @Tag(Tier.LONG)
    void aBrokenImageIsNotDeployedAndPlainRecreationLosesRequests() throws IOException {
        ComposeProject shop = project("shop");
        presence();
        Traffic traffic = serving(shop);

        ComposeProject.buildImage(daemon, folder, "");
        assertThat(deploy(shop).exit()).isEqualTo(75);
        assertThat(traffic.responses()).containsOnly("first");

        ComposeProject.buildImage(daemon, folder, "second");
        shop.compose("up", "-d", "--scale", "api=2", "--force-recreate");
        await().until(() -> traffic.responses().contains("second"));
        assertThat(traffic.responses()).contains(Traffic.FAILED);
    }

    @Test
    void twoProjectsWithOneServiceNameAreReportedAndCanBeToldApart() throws Exception {
        CoreDns.mustBeThere();
        CoreDns dns = closed(new CoreDns(etcd(), domain, folder));
        ComposeProject blog = project("blog");
        project("shop").compose("up", "-d");
        blog.compose("up", "-d");
        // Each process sees one project, as on two hosts.
        Run run = presence(
                "--label",
                "com.docker.compose.project=shop",
                "--network",
                "default",
                "--interval",
                "1s",
                "--http",
                Ports.hostAndPort());
        presence("--label", "com.docker.compose.project=blog", "--host-ip", "10.0.1.8");

        run.says("shop-api-1: error: the DNS name api." + domain + " also resolves to project 'blog'");
        assertThat(http(run, "/metrics").body()).contains("rollcall_container_problems{container=\"shop-api-1\"} 1.0");
        assertThat(dns.resolve("api." + domain, "A")).containsExactlyInAnyOrder("10.0.1.7", "10.0.1.8");
        assertThat(dns.resolve("api.shop.compose." + domain, "A")).containsExactly("10.0.1.7");
        String target =
                dns.resolve("80.api.blog.compose." + domain, "SRV").get(0).split(" ", -1)[3];
        assertThat(dns.resolve(target, "A")).containsExactly("10.0.1.8");
        assertThat(run.count("its networks are blog_default, bridge, host, none, shop_default"))
                .isEqualTo(1);
        assertThat(http(run, "/status.json").body()).contains("Docker has no such network");

        blog.down();
        run.says("the problem no longer applies");
    }
}
