package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how {@code --everywhere} finds an instance's addresses, and the manual's command for completing another instance's hook. */
class RemoteHookTest {
    private static final String ADDRESS = "10.0.0.1";
    private static final String SECOND_ADDRESS = "10.0.0.3";
    private static final String VPC = "vpc-0123456789abcdef0";

    @ParameterizedTest
    @CsvSource({
        "--everywhere,                       78, 0",
        "--target-group api,                 78, 0",
        "--everywhere --private-ip 10.0.0.1, 0,  1"
    })
    void theHookOfAnAddressIsCompletedOnlyIfTheAddressIsKnown(String targets, int exit, int completions) {
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits();
                MetadataServer otherHost = MetadataServer.of("i-2", "10.0.0.2")) {
            Balancer api = aws.ipTargetGroup("api")
                    .deregistrationDelay(Duration.ofSeconds(2))
                    .with(ADDRESS);
            ScalingInstance instance = aws.group("web")
                    .terminationHook("leave", Duration.ofHours(1))
                    .instance("i-1")
                    .terminate();

            var run = InProcess.script("ElbPresence")
                    .aws(aws.url())
                    .on(otherHost)
                    .args("--deregister-only", "--instance-id", "i-1", "--termination-hook", "leave")
                    .args(targets.split(" "))
                    .run();

            assertThat(instance.completions()).as("%s", run).hasSize(completions);
            assertThat(run.exit()).as("%s", run).isEqualTo(exit);
            assertThat(api.state(ADDRESS).isRegistered()).isEqualTo(completions == 0);
            assertThat(run.err().contains("--private-ip")).as("%s", run).isEqualTo(exit != 0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "only unrelated members,  0,  true,  true",
        "two own addresses,       0,  false, false",
        "throttled at first,      0,  false, false",
        "garbled at first,        0,  false, false",
        "an address in other VPC, 0,  false, true",
        "terminated,              0,  true,  true",
        "no addresses,            78, true,  true",
        "unknown instance,        78, true,  true",
        "denied,                  78, true,  true"
    })
    void theSearchLooksUpTheAddresses(String scene, int exit, boolean firstStays, boolean secondStays)
            throws IOException {
        HttpServer ec2 = ec2(scene);
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits();
                MetadataServer otherHost = MetadataServer.of("i-2", "10.0.0.2")) {
            Balancer byId = aws.targetGroup("web")
                    .deregistrationDelay(Duration.ofSeconds(2))
                    .with("i-1");
            Balancer byAddress = aws.ipTargetGroup("api")
                    .deregistrationDelay(Duration.ofSeconds(2))
                    .with(ADDRESS)
                    .with(SECOND_ADDRESS)
                    .with("10.0.9.9");
            ScalingInstance instance = aws.group("web")
                    .terminationHook("leave", Duration.ofHours(1))
                    .instance("i-1")
                    .terminate();

            var run = InProcess.script("ElbPresence")
                    .aws(aws.url())
                    .env(
                            "AWS_ENDPOINT_URL_EC2",
                            "http://127.0.0.1:" + ec2.getAddress().getPort())
                    .on(otherHost)
                    .args("--deregister-only", "--everywhere", "--instance-id", "i-1", "--termination-hook", "leave")
                    .run();

            assertThat(run.exit()).as("%s", run).isEqualTo(exit);
            assertThat(instance.completions()).as("%s", run).hasSize(exit == 0 ? 1 : 0);
            assertThat(byId.state("i-1")).isEqualTo(Balancer.State.ABSENT);
            assertThat(byAddress.state(ADDRESS) != Balancer.State.ABSENT).isEqualTo(firstStays);
            assertThat(byAddress.state(SECOND_ADDRESS) != Balancer.State.ABSENT).isEqualTo(secondStays);
            assertThat(byAddress.state("10.0.9.9").isRegistered()).isTrue();
            if (exit != 0) {
                assertThat(run.err()).contains("ec2:DescribeInstances", "--private-ip");
            }
        } finally {
            ec2.stop(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--dry-run", "--check"})
    void anInstanceThatEc2NoLongerListsIsOnlyAWarning(String mode) throws IOException {
        leaveAsUnknownInstance(InProcess.script("ElbPresence"), mode, "warning: EC2 has no instance i-1");
    }

    @Test
    @Tag(Tier.LONG)
    void anUnreachableEc2EndsTheCommandWithinAboutTwoMinutes() throws IOException {
        HttpServer ec2 = ec2("unreachable");
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits();
                MetadataServer otherHost = MetadataServer.of("i-2", "10.0.0.2")) {
            aws.ipTargetGroup("api").with(ADDRESS);
            ScalingInstance instance = aws.group("web")
                    .terminationHook("leave", Duration.ofHours(1))
                    .instance("i-1")
                    .terminate();

            try (var run = InProcess.script("ElbPresence")
                    .aws(aws.url())
                    .env(
                            "AWS_ENDPOINT_URL_EC2",
                            "http://127.0.0.1:" + ec2.getAddress().getPort())
                    .on(otherHost)
                    .args("--deregister-only", "--everywhere", "--instance-id", "i-1", "--termination-hook", "leave")
                    .start()) {
                assertThat(run.exit(Duration.ofMinutes(3))).as("%s", run).isEqualTo(75);
                assertThat(run.err()).containsPattern("the search is incomplete.*--private-ip");
            }
            assertThat(instance.completions()).isEmpty();
        } finally {
            ec2.stop(0);
        }
    }

    private static void leaveAsUnknownInstance(ToolCommand tool, String mode, String warning) throws IOException {
        HttpServer ec2 = ec2("unknown instance");
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits();
                MetadataServer otherHost = MetadataServer.of("i-2", "10.0.0.2")) {
            Balancer byId = aws.targetGroup("web").with("i-1");
            Balancer byAddress = aws.ipTargetGroup("api").with("10.0.9.9");

            ToolRun run = tool.aws(aws.url())
                    .env(
                            "AWS_ENDPOINT_URL_EC2",
                            "http://127.0.0.1:" + ec2.getAddress().getPort())
                    .on(otherHost)
                    .args(("--deregister-only --everywhere --instance-id i-1 " + mode).split(" "))
                    .run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.err()).contains(warning);
            assertThat(byId.state("i-1").isRegistered()).isEqualTo(!mode.isEmpty());
            assertThat(byAddress.state("10.0.9.9").isRegistered()).isTrue();
        } finally {
            ec2.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--deregister-only,                       " + VPC + ", true,  false",
        "--deregister-only,                       vpc-2,       false, true",
        "--deregister-only --private-ip 10.0.0.1, " + VPC + ", false, true",
        "--status,                                " + VPC + ", true,  true"
    })
    void theInstanceFindsItsOwnAddressesWithoutEc2(String mode, String secondVpc, boolean isFound, boolean stays) {
        String macs = "/latest/meta-data/network/interfaces/macs/";
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits();
                MetadataServer metadata = MetadataServer.of("i-1", ADDRESS)) {
            metadata.with(macs, "02:00:00:00:00:01/\n02:00:00:00:00:02/")
                    .with(macs + "02:00:00:00:00:01/vpc-id", VPC)
                    .with(macs + "02:00:00:00:00:01/local-ipv4s", ADDRESS)
                    .with(macs + "02:00:00:00:00:02/vpc-id", secondVpc)
                    .with(macs + "02:00:00:00:00:02/local-ipv4s", "10.0.0.4\n" + SECOND_ADDRESS);
            Balancer api = aws.ipTargetGroup("api").with(ADDRESS, SECOND_ADDRESS, "10.0.9.9");

            var run = InProcess.script("ElbPresence")
                    .aws(aws.url())
                    .on(metadata)
                    .args(("--everywhere " + mode).split(" "))
                    .run();

            assertThat(run.exit()).as("%s", run).isZero();
            assertThat(run.out() + run.err()).contains(ADDRESS);
            assertThat((run.out() + run.err()).contains(SECOND_ADDRESS))
                    .as("%s", run)
                    .isEqualTo(isFound);
            assertThat(api.state(SECOND_ADDRESS).isRegistered()).isEqualTo(stays);
            assertThat(api.state("10.0.9.9").isRegistered()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "two own addresses,      0,  true,  false",
        "only unrelated members, 0,  false, true",
        "unknown instance,       0,  false, false",
        "terminated,             0,  false, false",
        "denied,                 78, false, false"
    })
    void theStatusLooksUpTheAddresses(String scene, int exit, boolean isFound, boolean isInNone) throws IOException {
        HttpServer ec2 = ec2(scene);
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits();
                MetadataServer otherHost = MetadataServer.of("i-2", "10.0.0.2")) {
            aws.ipTargetGroup("api").with(ADDRESS);

            var run = InProcess.script("ElbPresence")
                    .aws(aws.url())
                    .env(
                            "AWS_ENDPOINT_URL_EC2",
                            "http://127.0.0.1:" + ec2.getAddress().getPort())
                    .on(otherHost)
                    .args("--status", "--everywhere", "--instance-id", "i-1")
                    .run();

            assertThat(run.exit()).as("%s", run).isEqualTo(exit);
            assertThat(run.out().contains(ADDRESS)).as("%s", run).isEqualTo(isFound);
            assertThat(run.err().contains("is in no load balancer"))
                    .as("%s", run)
                    .isEqualTo(isInNone);
        } finally {
            ec2.stop(0);
        }
    }

    /** The metadata service can show the target state later than Auto Scaling does. */
    @ParameterizedTest
    @CsvSource({
        "drian, i-1, Terminated, 78",
        "drian, i-1, InService,  78",
        "drian, i-1, ,           78",
        "drian, i-2, InService,  78",
        "drain, i-1, Terminated, 0",
        "drain, i-2, InService,  0"
    })
    void aMistypedHookFailsAfterTheDeregistration(String hook, String host, String targetState, int exit) {
        try (StrictAws aws = StrictAws.inRealTime().withoutLimits();
                MetadataServer metadata = MetadataServer.of(host, ADDRESS)) {
            Balancer web = aws.targetGroup("web")
                    .deregistrationDelay(Duration.ofSeconds(2))
                    .with("i-1");
            ScalingInstance instance = aws.group("web")
                    .terminationHook("drain", Duration.ofHours(1))
                    .instance("i-1")
                    .terminate();
            if (targetState != null) {
                metadata.with("/latest/meta-data/autoscaling/target-lifecycle-state", targetState);
            }

            var run = InProcess.script("ElbPresence")
                    .aws(aws.url())
                    .on(metadata)
                    .args("--deregister-only", "--target-group", "web", "--termination-hook", hook)
                    .args(host.equals("i-1") ? new String[0] : new String[] {"--instance-id", "i-1"})
                    .run();

            assertThat(run.exit()).as("%s", run).isEqualTo(exit);
            assertThat(web.state("i-1").isRegistered()).isFalse();
            assertThat(instance.completions()).hasSize(exit == 0 ? 1 : 0);
            if (exit != 0) {
                assertThat(run.err()).containsPattern("error: no termination hook was completed.*'drian'");
            }
        }
    }

    private static HttpServer ec2(String scene) throws IOException {
        AtomicInteger requests = new AtomicInteger();
        HttpServer server = HttpServer.create(Ports.loopback(), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                if (scene.equals("unreachable")) {
                    return;
                }
                boolean isRepeated = requests.getAndIncrement() > 0;
                String xml = response(isRepeated && scene.endsWith("at first") ? "two own addresses" : scene);
                byte[] body = xml.getBytes(StandardCharsets.UTF_8);
                int status = xml.contains("Unauthorized") ? 403 : xml.contains("LimitExceeded") ? 503 : 200;
                exchange.sendResponseHeaders(status, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
        return server;
    }

    private static String response(String scene) {
        return switch (scene) {
            case "only unrelated members" -> instance("running", card(VPC, "10.0.7.7"));
            case "two own addresses" -> instance("running", card(VPC, ADDRESS) + card(VPC, SECOND_ADDRESS));
            case "an address in other VPC" -> instance("running", card(VPC, ADDRESS) + card("vpc-2", SECOND_ADDRESS));
            case "terminated" -> instance("terminated", "");
            case "no addresses" -> instance("running", "");
            case "unknown instance" -> "<DescribeInstancesResponse><reservationSet/></DescribeInstancesResponse>";
            case "garbled at first" -> "<DescribeInstancesResponse><reservationSet>";
            case "throttled at first" ->
                "<Response><Errors><Error><Code>RequestLimitExceeded</Code></Error></Errors></Response>";
            case "denied" -> "<Response><Errors><Error><Code>UnauthorizedOperation</Code></Error></Errors></Response>";
            default -> throw new IllegalArgumentException(scene);
        };
    }

    private static String instance(String state, String cards) {
        return """
                <DescribeInstancesResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/">
                  <reservationSet><item><instancesSet><item>
                    <instanceId>i-1</instanceId>
                    <instanceState><name>%s</name></instanceState>
                    <networkInterfaceSet>%s</networkInterfaceSet>
                  </item></instancesSet></item></reservationSet>
                </DescribeInstancesResponse>
                """.formatted(state, cards);
    }

    private static String card(String vpc, String address) {
        return "<item><vpcId>" + vpc + "</vpcId><privateIpAddressesSet><item><privateIpAddress>" + address
                + "</privateIpAddress></item></privateIpAddressesSet></item>";
    }
}
