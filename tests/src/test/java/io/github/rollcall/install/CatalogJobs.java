package io.github.rollcall.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/**
 * Runs the main job of each tool through the catalog with the name {@code catalog}.
 *
 * @param user the environment of a user who has added that catalog to JBang
 * @param home the user's folder
 */
record CatalogJobs(ToolRunner user, Path home) {
    /** Runs a command line that keeps this instance in the target group {@code web} while {@code ./server} runs. */
    void elbPresence(String commands) throws IOException {
        Moto moto = Moto.shared();
        String id = moto.instance().instanceId();
        String group = moto.targetGroup(TargetTypeEnum.INSTANCE);
        Programs.write(home.resolve("server"), "#!/bin/sh\nuntil [ -e stop ]; do sleep 0.2; done\n");
        try (MetadataServer metadata = MetadataServer.of(id, moto.privateIp(id));
                Run run = user.args("sh", "-ec", commands.replace("--target-group web", "--target-group " + group))
                        .aws(moto.url())
                        .on(metadata)
                        .start(home, "")) {
            // A server that exits before this line counts as one that went into the background.
            awaitResult(run, () -> run.err().contains("elb-presence: ready"));
            assertThat(moto.targets(group)).singleElement().asString().startsWith(id);

            Files.createFile(home.resolve("stop"));

            assertSucceeds(run);
            assertThat(moto.targets(group)).isEmpty();
        }
    }

    void clustercron() {
        Moto moto = Moto.shared();
        String web = moto.classic();
        String id = moto.instance().instanceId();
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));

        Run run = tool("clustercron")
                .args("--instance-id", id, "--output", "elb", web, "echo", "report sent")
                .start(home, "");

        assertSucceeds(run);
        assertThat(run.out()).isEqualTo("report sent\n");
    }

    /** Starts four jobs at once with an installed command, as cron does. */
    void cronJobs(Path command) {
        Moto moto = Moto.shared();
        String web = moto.classic();
        String id = moto.instance().instanceId();
        moto.elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName(web).instances(i -> i.instanceId(id)));
        ToolRunner cron = user.env("PATH", "/usr/bin:/bin")
                .aws(moto.url())
                .args(command.toString(), "--aws-timeout=60s", "--instance-id", id, "--output", "elb", web, "echo");

        List<Run> runs = Stream.of("a", "b", "c", "d")
                .map(job -> cron.args(job).start(home, ""))
                .toList();

        runs.forEach(CatalogJobs::assertSucceeds);
        assertThat(runs).map(Run::out).containsExactly("a\n", "b\n", "c\n", "d\n");
    }

    void lbmanager() {
        Moto moto = Moto.shared();
        String group = moto.targetGroup(TargetTypeEnum.IP);
        try (EtcdServer etcd = EtcdServer.start()) {
            etcd.put("/lbManager/alb/us-east-1/" + group + "/multiple/10.0.0.1:80", "");
            try (Run run = tool("lbmanager").args("--endpoints=" + etcd.url()).start(home, "")) {
                awaitResult(run, () -> moto.targets(group).equals(List.of("10.0.0.1:80")));
                assertSucceeds(run.signal("TERM"));
            }
        }
    }

    void etcdAwsCluster() {
        try (EtcdLab lab = EtcdLab.of(1)) {
            EtcdLab.Node node = lab.nodes().get(0);

            assertSucceeds(node.own(tool("etcd-aws-cluster"))
                    .args("--output", node.parameters.toString())
                    .start(home, ""));

            node.startEtcd(EtcdLab.Way.ENVIRONMENT_FILE);
            lab.awaitMembers(List.of(node));
        }
    }

    void etcdPresence() {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());
        DockerServer docker = DockerServer.shared();
        String container = Moto.name("app");
        docker.runContainer(container, "-p", "127.0.0.1::80");
        try (EtcdServer etcd = EtcdServer.start();
                Run run = tool("etcd-presence")
                        .args("--endpoints=" + etcd.url(), "--container", container)
                        .env("DOCKER_HOST", docker.host())
                        .start(home, "")) {
            awaitResult(run, () -> !etcd.all("/").isEmpty());
            Map<String, String> keys = etcd.all("/");
            String prefix = "/containers/" + container + "/80/";
            assertThat(keys.get(prefix + "host") + ":" + keys.get(prefix + "port"))
                    .isEqualTo(docker.port(container, "80"));

            assertSucceeds(run.signal("TERM"));
            assertThat(etcd.all("/")).isEmpty();
        } finally {
            docker.docker("rm", "-f", container);
        }
    }

    private ToolRunner tool(String name) {
        return user.args(home.resolve("bin/jbang").toString(), name + "@catalog")
                .aws(Moto.shared().url());
    }

    /** The wait includes the first download and build of the tool. */
    private static void awaitResult(Run run, Callable<Boolean> done) {
        await().atMost(ToolRunner.LONG_PATIENCE).until(() -> !run.isAlive() || done.call());
        assertThat(run.isAlive()).as("%s", run).isTrue();
    }

    private static void assertSucceeds(Run run) {
        assertThat(run.exit(ToolRunner.LONG_PATIENCE)).as("%s", run).isZero();
    }
}
