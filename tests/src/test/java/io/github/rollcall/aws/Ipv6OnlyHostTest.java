package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.aws.internal.credentials.AwsConfiguration;
import io.github.rollcall.aws.internal.credentials.AwsEnvironment;
import io.github.rollcall.aws.internal.credentials.BotoFiles;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.install.boot.Runbook;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;

/** Runs a tool in a network namespace that has one IPv6 address, no IPv4 route, and its own {@code /etc/hosts}. */
class Ipv6OnlyHostTest {
    private static final String SET_UP = "ip link set lo up && ip -6 address add 2001:db8::1/128 dev lo nodad"
            + " && mount --bind \"$0\" /etc/hosts && exec \"$@\"";

    /** Adds a default route for IPv4 that drops every packet, as in a dual-stack subnet without a NAT gateway. */
    private static final String DEAD_IPV4 =
            "ip route add default dev lo && ip address add 10.0.1.7/32 dev lo && exec \"$@\"";

    /** The names of AWS are only resolved. The one request goes to {@code aws.test}, which the tool serves itself. */
    private static final String HOSTS = """
            127.0.0.1 localhost
            192.0.2.1 aws.test
            2001:db8::1 aws.test
            192.0.2.2 elasticloadbalancing.us-east-1.amazonaws.com
            192.0.2.3 autoscaling.us-east-1.amazonaws.com
            2001:db8::1 autoscaling.us-east-1.amazonaws.com
            """;

    @TempDir
    Path folder;

    @Command(name = "host")
    static final class Host extends Tool {
        @Mixin
        AwsOptions aws;

        public static void main(String... args) {
            Tool.main(new Host(), args);
        }

        @Override
        public Integer call() throws IOException {
            HttpServer server = HttpServer.create(new InetSocketAddress(8000), 0);
            server.createContext("/", exchange -> {
                try (exchange) {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody()
                            .write(
                                    ("<DescribeLoadBalancersResponse><DescribeLoadBalancersResult><LoadBalancerDescriptions/>"
                                                    + "</DescribeLoadBalancersResult></DescribeLoadBalancersResponse>")
                                            .getBytes(StandardCharsets.UTF_8));
                }
            });
            server.start();
            AwsErrors.translate(aws.clients().client(ElasticLoadBalancingClient.builder())::describeLoadBalancers);
            System.out.println("metadata " + new InstanceMetadataClient(Map.of()).endpoint());
            System.out.println("without AAAA " + needsDualStack("ElasticLoadBalancingV2", "AWS_REGION", "us-east-1"));
            System.out.println("with AAAA " + needsDualStack("AutoScaling", "AWS_REGION", "us-east-1"));
            System.out.println(
                    "turned off " + needsDualStack("ElasticLoadBalancing", "AWS_USE_DUALSTACK_ENDPOINT", "false"));
            System.out.println(
                    "with a proxy " + needsDualStack("ElasticLoadBalancing", "HTTPS_PROXY", "http://aws.test"));
            return ExitCode.OK;
        }

        private static boolean needsDualStack(String service, String variable, String value) {
            AwsEnvironment environment = new AwsEnvironment(Map.of(variable, value, "HOME", "/nonexistent"));
            return new AwsConfiguration(environment, BotoFiles.NONE).needsDualStack(service, "us-east-1");
        }
    }

    private ToolRunner inNamespace(String... command) throws IOException {
        Path hosts = Files.writeString(folder.resolve("hosts"), HOSTS);
        return ToolRunner.command(
                        "unshare",
                        "--user",
                        "--map-root-user",
                        "--net",
                        "--mount",
                        "sh",
                        "-c",
                        SET_UP,
                        hosts.toString())
                .env("PATH", System.getenv("PATH") + ":/usr/sbin:/sbin")
                .args(command);
    }

    private ToolRunner.Run host(String property) throws IOException {
        return host("exec \"$@\"", property, "60s");
    }

    private ToolRunner.Run host(String setUp, String property, String timeout) throws IOException {
        return inNamespace(
                        "sh",
                        "-c",
                        setUp,
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        property)
                .args("-cp", System.getProperty("java.class.path"), Host.class.getName())
                .args("--endpoint-url", "http://aws.test:8000", "--aws-retries", "0", "--aws-timeout", timeout)
                .run();
    }

    @Test
    void reachesAwsWithoutSettings() throws IOException {
        assumeTrue(inNamespace("true").run().exit() == 0, "needs user namespaces, IPv6 and the ip command");

        ToolRunner.Run run = host("-Dunrelated=true");

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(run.out().lines())
                .containsExactly(
                        "metadata http://[fd00:ec2::254]",
                        "without AAAA true",
                        "with AAAA false",
                        "turned off false",
                        "with a proxy false");
        assertThat(host("-Djava.net.preferIPv6Addresses=false").exit())
                .as("with Java's default, which a user may select")
                .isEqualTo(ExitCode.UNAVAILABLE);
    }

    @Test
    void inADualStackSubnetTheErrorLeadsToAnOptionThatWorks() throws IOException {
        assumeTrue(inNamespace("true").run().exit() == 0, "needs user namespaces, IPv6 and the ip command");
        String option = "-Djava.net.preferIPv6Addresses=system";
        String section = "docs/operating-reference.md#hosts-with-only-ipv6";
        new Runbook("operating-reference.md", "Hosts with only IPv6").says(option);

        ToolRunner.Run run = host(DEAD_IPV4, "-Dunrelated=true", "1s");

        assertThat(run.exit()).as("%s", run).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(run.err()).contains("AWS cannot be reached at http://aws.test:8000", section);
        assertThat(host(DEAD_IPV4, option, "60s").exit()).isZero();
        assertThat(host("ip -6 address del 2001:db8::1/128 dev lo && " + DEAD_IPV4, "-Dunrelated=true", "1s")
                        .err())
                .as("without an IPv6 address")
                .contains("AWS cannot be reached")
                .doesNotContain(section);
    }
}
