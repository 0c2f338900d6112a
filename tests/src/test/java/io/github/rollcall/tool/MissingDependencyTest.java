package io.github.rollcall.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.history.GroupFinder;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.process.Monitored;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.process.MonitoringOptions;
import io.github.rollcall.process.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;

/** A user's tool, in a process whose class path lacks optional libraries. */
class MissingDependencyTest {
    @Command(name = "mine")
    static final class Mine extends Tool implements Monitored {
        @Mixin
        MonitoringOptions monitoring;

        @Mixin
        EtcdOptions etcd;

        @Mixin
        AwsOptions aws;

        @Option(names = "--use")
        String use = "";

        public static void main(String... args) {
            Tool.main(new Mine(), args);
        }

        @Override
        public Integer call() {
            if (use.equals("etcd")) {
                etcd.connect(Duration.ofSeconds(1)).close();
            } else if (use.equals("aws")) {
                Elb.call(aws);
            } else if (use.equals("backup")) {
                Backups.findGroup(aws);
            }
            try (Monitoring started = monitoring.monitoring()) {
                started.start(this);
                started.ready("");
            }
            return ExitCode.OK;
        }

        @Override
        public String notReadyBecause() {
            return null;
        }

        @Override
        public Status status() {
            return new Status("", List.of(), List.of(), List.of());
        }
    }

    private static final class Elb {
        static void call(AwsOptions aws) {
            AwsErrors.translate(aws.clients().client(ElasticLoadBalancingClient.builder())::describeLoadBalancers);
        }
    }

    private static final class Backups {
        /** Does what a backup does to record its group, for a member that is not named after an instance. */
        static void findGroup(AwsOptions aws) {
            EtcdMember member = new EtcdMember(1, "default", List.of(), List.of(), false);
            new GroupFinder(aws.clients(), Optional.empty()).of(List.of(member));
        }
    }

    /** Runs the tool without the third-party jars whose path matches the expression. */
    private static ToolRunner without(String jars) {
        String all = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        String path = Stream.of(all.split(":", -1))
                .filter(jar -> !jar.matches(".*/(" + jars + ")/.*/(?!rollcall-)[^/]*\\.jar"))
                .collect(Collectors.joining(":"));
        return ToolRunner.command(System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1")
                .args("-cp", path, Mine.class.getName());
    }

    @Test
    void aFeatureThatIsNotUsedNeedsNoLibrary() {
        ToolRun run = without("prometheus|etcd|grpc|netty|awssdk").run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).isEmpty();
    }

    @Test
    void aBackupOutsideAGroupNeedsNoAutoScaling() {
        ToolRun run = without("autoscaling").args("--use=backup").run();

        assertThat(run.exit()).as("%s", run).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "prometheus, --http=127.0.0.1:1, io.prometheus:prometheus-metrics-core",
        "etcd|grpc|netty|vertx, --use=etcd, io.etcd:jetcd-core",
        "url-connection-client, --use=aws, software.amazon.awssdk:url-connection-client"
    })
    void aFeatureNamesTheLineToAdd(String jars, String option, String artifact) {
        ToolRun run = without(jars).args(option).run();

        assertThat(run.exit()).as("%s", run).isEqualTo(ExitCode.CONFIG);
        assertThat(run.err()).contains("'//DEPS " + artifact + "'").hasLineCount(1);
    }

    @Test
    void aRoleNamesSts(@TempDir Path folder) throws IOException {
        // The byte order mark also shows that a file which the SDK cannot parse does no harm in a real process.
        Path config = Files.writeString(
                folder.resolve("config"),
                "\uFEFF[default]\nrole_arn = a\nsource_profile = default\naws_access_key_id = a\naws_secret_access_key = b");

        ToolRun run = without("sts")
                .args("--use=aws")
                .env("AWS_ACCESS_KEY_ID", null)
                .env("AWS_CONFIG_FILE", config.toString())
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(ExitCode.CONFIG);
        assertThat(run.err()).contains("'//DEPS software.amazon.awssdk:sts'");
    }

    @Test
    void systemdNeedsNoLibraryAndAFailedNotificationIsAWarning(@TempDir Path folder) {
        ToolRun run = without("jna")
                .env("NOTIFY_SOCKET", folder.resolve("notify").toString())
                .run();

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.err()).contains("warning", "No such file or directory");
    }

    @Test
    void onlyOptionalLibrariesAreExplained() {
        assertThat(MissingDependency.explain(new NoClassDefFoundError("[Lcom/github/dockerjava/api/DockerClient;")))
                .hasValueSatisfying(
                        message -> assertThat(message).contains("docker-java-core", "transport-httpclient5"));
        assertThat(MissingDependency.explain(
                        new NoClassDefFoundError("Could not initialize class io.etcd.jetcd.Client")))
                .isEmpty();
        assertThat(MissingDependency.explain(new NoClassDefFoundError("org/example/Mine")))
                .isEmpty();
    }
}
