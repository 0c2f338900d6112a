package io.github.rollcall.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.harness.EtcdLab;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.NotifySocket;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.ToolRunner.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;
import software.amazon.awssdk.services.s3.S3Client;

/** Uses each part of the merged jar {@code rollcall} with exactly the dependencies that it needs. */
@Order(3)
class MergedJarDependenciesTest {
    private static final String ANY_AWS_CALL = "Any AWS call";

    private static final Map<String, List<String>> DEPENDENCIES = Map.of(
            ANY_AWS_CALL,
            List.of("software.amazon.awssdk:url-connection-client", "software.amazon.awssdk:sts"),
            "Classic load balancers",
            List.of("software.amazon.awssdk:elasticloadbalancing"),
            "Target groups",
            List.of("software.amazon.awssdk:elasticloadbalancingv2"),
            "Route 53",
            List.of("software.amazon.awssdk:route53"),
            "Lifecycle hooks",
            List.of("software.amazon.awssdk:autoscaling"),
            "etcd clusters in a group",
            List.of("software.amazon.awssdk:autoscaling", "io.etcd:jetcd-core", "software.amazon.awssdk:s3"),
            "etcd",
            List.of("io.etcd:jetcd-core"),
            "Docker",
            List.of(
                    "com.github.docker-java:docker-java-core",
                    "com.github.docker-java:docker-java-transport-httpclient5"),
            "Status page and metrics",
            List.of("io.prometheus:prometheus-metrics-core", "io.prometheus:prometheus-metrics-exposition-textformats"),
            "Notifying systemd",
            List.of());

    private final Moto moto = Moto.shared();

    @TempDir
    private Path folder;

    /** Returns the probe, with the jars that JBang resolves for a part. A part that uses the SDK also needs those of any AWS call. */
    private ToolRunner probe(String part) throws IOException {
        List<String> own = DEPENDENCIES.get(part);
        boolean usesAws = own.stream().anyMatch(artifact -> artifact.startsWith("software.amazon"));
        Stream<String> library = Stream.of(
                "io.github.rollcall:rollcall-parent:" + ToolRunner.version() + "@pom",
                "io.github.rollcall:rollcall:" + ToolRunner.version());
        Path script = Files.writeString(
                folder.resolve("Empty.java"),
                Stream.of(
                                library,
                                own.stream(),
                                usesAws ? DEPENDENCIES.get(ANY_AWS_CALL).stream() : Stream.<String>of())
                        .flatMap(artifacts -> artifacts)
                        .distinct()
                        .collect(Collectors.joining("\n//DEPS ", "//DEPS ", "\nclass Empty {}\n")));
        Run jars = ToolRunner.tool("info")
                .args("classpath", "--deps-only", script.toString())
                .withOwnJbangCache(folder)
                .run();
        assertThat(jars.exit()).as("%s", jars).isZero();
        String classes = DependencyProbe.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath();
        return ToolRunner.command(System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1")
                .args(ToolRunner.QUICK_START.toArray(String[]::new))
                .args("-XX:+UseSerialGC", "-cp", jars.out().strip() + ":" + classes, DependencyProbe.class.getName())
                .args("--aws-timeout=60s")
                .aws(moto.url());
    }

    private static void assertPrints(String text, ToolRunner probe) {
        Run run = probe.run();
        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out()).as("%s", run).contains(text);
        assertThat(run.err()).doesNotContain("//DEPS");
    }

    @Test
    void anyAwsCall() throws IOException {
        assertPrints("arn:aws:", probe(ANY_AWS_CALL).args("account"));
    }

    @Test
    void loadBalancersAndNames() throws IOException {
        Map<String, String> keys = Map.of(
                "Classic load balancers", "elb/us-east-1/" + moto.classic(),
                "Target groups", "alb/us-east-1/" + moto.targetGroup(TargetTypeEnum.IP),
                "Route 53", "route53/us-east-1/" + moto.zone("example.com") + "/www.example.com");
        for (Map.Entry<String, String> row : keys.entrySet()) {
            assertPrints("problem=null", probe(row.getKey()).args("members", row.getValue() + "/multiple"));
        }
    }

    @Test
    void hooksAndClusters() throws IOException {
        String bucket = Moto.name("backups");
        try (EtcdLab lab = EtcdLab.cluster(1);
                S3Client s3 = moto.client(S3Client.builder())) {
            s3.createBucket(request -> request.bucket(bucket));
            EtcdLab.Node node = lab.nodes().get(0);

            assertPrints(
                    node.clientUrl(),
                    node.own(probe("etcd clusters in a group"))
                            .args("cluster", "--asg", lab.group, "--backup-url", "s3://" + bucket + "/etcd"));

            // Only Auto Scaling can have told the probe that the group lacks the hook.
            Run hooks = node.withAws(probe("Lifecycle hooks"))
                    .args("hooks", "--termination-hook", "leave")
                    .run();
            assertThat(hooks.err()).contains(lab.group).doesNotContain("//DEPS", "internal error");
        }
    }

    @Test
    void etcd() throws IOException {
        try (EtcdServer etcd = EtcdServer.start()) {
            etcd.put("/lbManager/elb/us-east-1/web/multiple/i-0123456789abcdef0", "");

            assertPrints("elb/us-east-1/web", probe("etcd").args("etcd", "--endpoints=" + etcd.url()));
        }
    }

    @Test
    void docker() throws IOException {
        assumeTrue(DockerServer.whyNot() == null, DockerServer.whyNot());

        assertPrints(
                ".",
                probe("Docker").env("DOCKER_HOST", DockerServer.shared().host()).args("docker"));
    }

    @Test
    void statusPageAndSystemd() throws Exception {
        assertPrints("", probe("Status page and metrics").args("monitoring", "--http=" + Ports.hostAndPort()));
        try (NotifySocket systemd = new NotifySocket(folder)) {
            assertPrints(
                    "",
                    probe("Notifying systemd")
                            .env("NOTIFY_SOCKET", systemd.path().toString())
                            .args("monitoring"));
            await().untilAsserted(() -> assertThat(systemd.said()).anyMatch(message -> message.contains("READY=1")));
        }
    }
}
