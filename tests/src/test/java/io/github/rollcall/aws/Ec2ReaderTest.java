package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.aws.internal.Ec2Reader;
import io.github.rollcall.aws.internal.Ec2Reader.Filter;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads instances from a server that sends prepared responses in order. */
class Ec2ReaderTest {
    private static final Filter ANY = new Filter("tag-key", List.of("*"));

    private record Response(int status, String body) {}

    private final Queue<Response> responses = new ConcurrentLinkedQueue<>();
    private final List<Map<String, String>> requests = new CopyOnWriteArrayList<>();
    private final List<String> signatures = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private AwsClients aws;
    private Ec2Reader reader;

    @TempDir
    private Path folder;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.next()), 0);
        server.createContext("/", this::respond);
        server.start();
        Map<String, String> environment = Map.of(
                "AWS_EC2_METADATA_DISABLED", "true",
                "AWS_PROFILE", "test",
                "AWS_SHARED_CREDENTIALS_FILE", writeKey("AKIAFIRST").toString());
        URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
        aws = new AwsClients(
                new AwsClients.Settings("us-east-1", url, Duration.ofSeconds(30), 1),
                new InstanceMetadataClient(environment),
                environment);
        reader = Ec2Reader.of(aws);
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void anInstanceHasItsStateTagsAndAllAddressesInOrder() {
        respondWithPage("", instance("i-1", "stopped", """
                <privateIpAddress>10.0.0.1</privateIpAddress><ipAddress>192.0.2.1</ipAddress><vpcId>vpc-1</vpcId>
                <tagSet><item><key>reason</key><value> a &lt; b </value></item><item><key>bare</key><value/></item></tagSet>
                <networkInterfaceSet>
                  <item><attachment><deviceIndex>1</deviceIndex></attachment><vpcId>vpc-2</vpcId>
                    <privateIpAddressesSet><item><privateIpAddress>10.1.0.1</privateIpAddress></item></privateIpAddressesSet>
                  </item>
                  <item><attachment><deviceIndex>0</deviceIndex></attachment>
                    <ipv6AddressesSet><item><ipv6Address>fd00::1</ipv6Address></item></ipv6AddressesSet>
                    <privateIpAddressesSet>
                      <item><privateIpAddress>10.0.0.2</privateIpAddress></item>
                      <item><privateIpAddress>10.0.0.1</privateIpAddress></item>
                    </privateIpAddressesSet>
                  </item>
                </networkInterfaceSet>"""));

        Ec2Instance found = reader.instance("i-1").orElseThrow();

        assertThat(found.state()).isEqualTo(Ec2Instance.State.STOPPED);
        assertThat(found.vpc()).contains("vpc-1");
        assertThat(found.tags()).isEqualTo(Map.of("reason", " a < b ", "bare", ""));
        assertThat(found.ips()).containsExactly("10.0.0.1", "10.0.0.2", "fd00::1", "10.1.0.1");
        assertThat(found.addresses())
                .extracting(address -> address.vpc().orElseThrow())
                .containsExactly("vpc-1", "vpc-1", "vpc-1", "vpc-2");
    }

    @ParameterizedTest
    @CsvSource({"terminated, true", "shutting-down, true", "stopped, false", "running, false", "frozen, false"})
    void onlyATerminationMeansThatAnInstanceIsGone(String state, boolean isGone) {
        respondWithPage("", instance("i-1", state, ""));

        assertThat(reader.instance("i-1").orElseThrow().state().isGone()).isEqualTo(isGone);
    }

    @Test
    void everyPageIsReadWithTheSameFilters() {
        respondWithPage("a+b/=", instance("i-1", "running", ""));
        respondWithPage("second", "");
        respondWithPage("", instance("i-2", "running", ""));

        assertThat(reader.instances(new Filter("tag:Name", List.of("a&b c"))))
                .extracting(Ec2Instance::id)
                .containsExactly("i-1", "i-2");
        assertThat(requests).extracting(request -> request.get("NextToken")).containsExactly(null, "a+b/=", "second");
        assertThat(requests).allMatch(request -> request.get("Filter.1.Value.1").equals("a&b c"));
        assertThat(aws.calls().get("DescribeInstances 200").sum()).isEqualTo(3);
    }

    @Test
    void aRequestHasAtMost200FilterValues() {
        List<String> ids = IntStream.range(0, 200).mapToObj(n -> "i-" + n).toList();
        respondWithPage("", instance("i-0", "running", ""));
        respondWithPage("", instance("i-199", "running", ""));

        assertThat(reader.instances(new Filter("instance-id", ids), ANY)).hasSize(2);
        assertThat(requests.getFirst()).containsKey("Filter.1.Value.199").doesNotContainKey("Filter.1.Value.200");
        assertThat(requests.getLast())
                .containsEntry("Filter.1.Value.1", "i-199")
                .containsEntry("Filter.2.Name", "tag-key");
    }

    @Test
    void aFilterWithoutValuesMatchesNothing() {
        Filter none = new Filter("instance-id", List.of());

        assertThat(reader.instances(none)).isEmpty();
        assertThat(reader.instances(ANY, none)).isEmpty();
        assertThat(requests).isEmpty();
    }

    @Test
    void aThrottledPageIsRetriedUnlessTheCallerRepeatsIt() {
        respondWithError(503, "RequestLimitExceeded");
        respondWithError(503, "RequestLimitExceeded");
        respondWithPage("", "");

        assertThatThrownBy(() -> SingleAttempt.of(() -> reader.instances(ANY))).matches(AwsErrors::isThrottling);
        assertThat(reader.instance("i-1")).isEqualTo(Optional.empty());
        assertThat(requests).hasSize(3);
    }

    @Test
    void aFailedPageFailsTheWholeList() {
        respondWithPage("next", instance("i-1", "running", ""));
        respondWithError(500, "InternalError");
        respondWithError(500, "InternalError");

        assertFails(69, "(InternalError)");
        assertThat(requests).hasSize(3);
    }

    @Test
    void aDenialIsNotRetriedAndNamesTheCredentials() {
        respondWithError(403, "UnauthorizedOperation");

        assertFails(77, "the reason (UnauthorizedOperation); the credentials came from");
        assertThat(requests).hasSize(1);
    }

    @Test
    void rejectedCredentialsAreReadAgain() throws IOException {
        respondWithError(401, "AuthFailure");
        respondWithPage("", "");
        assertFails(77, "AuthFailure");
        writeKey("AKIASECOND");

        assertThat(reader.instances(ANY)).isEmpty();
        assertThat(signatures.getLast()).contains("AKIASECOND");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "<html>Please sign in</html>",
                "<DescribeInstancesResponse><reservationSet>",
                "<DescribeInstancesResponse><requestId>1</requestId></DescribeInstancesResponse>",
                "<DescribeInstancesResponse><reservationSet/><nextToken>same</nextToken></DescribeInstancesResponse>",
                "<!DOCTYPE a [<!ENTITY b 'c'>]><DescribeInstancesResponse><reservationSet/></DescribeInstancesResponse>",
                "<DescribeInstancesResponse><reservationSet><item><instancesSet><item><instanceId>i-1</instanceId>"
                        + "</item></instancesSet></item></reservationSet></DescribeInstancesResponse>"
            })
    void aForeignResponseIsNotAnEmptyList(String body) {
        responses.addAll(List.of(new Response(200, body), new Response(200, body)));

        assertFails(69, "not from AWS");
    }

    @Test
    void anInstanceTypeHasItsCapacity() {
        responses.add(new Response(200, """
                <DescribeInstanceTypesResponse><instanceTypeSet><item>
                  <vCpuInfo><defaultVCpus>2</defaultVCpus></vCpuInfo><memoryInfo><sizeInMiB>4096</sizeInMiB></memoryInfo>
                </item></instanceTypeSet></DescribeInstanceTypesResponse>"""));

        assertThat(reader.instanceType("t3.medium")).isEqualTo(new Ec2Reader.InstanceType(2, 4096));
        assertThat(requests.getFirst()).containsEntry("InstanceType.1", "t3.medium");
    }

    private void assertFails(int exit, String message) {
        assertThatThrownBy(() -> reader.instances(ANY))
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        RollcallException.class, e -> assertThat(e.exit()).isEqualTo(exit));
    }

    private Path writeKey(String id) throws IOException {
        return Files.writeString(
                folder.resolve("credentials"),
                "[test]\naws_access_key_id = " + id + "\naws_secret_access_key = secret\n");
    }

    private static String instance(String id, String state, String details) {
        return "<item><instanceId>%s</instanceId><instanceState><name>%s</name></instanceState>%s</item>"
                .formatted(id, state, details);
    }

    private void respondWithPage(String nextToken, String instances) {
        responses.add(new Response(200, """
                <DescribeInstancesResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/">
                  <reservationSet><item><instancesSet>%s</instancesSet></item></reservationSet><nextToken>%s</nextToken>
                </DescribeInstancesResponse>""".formatted(instances, nextToken)));
    }

    private void respondWithError(int status, String code) {
        responses.add(new Response(
                status,
                "<Response><Errors><Error><Code>" + code
                        + "</Code><Message>the reason</Message></Error></Errors></Response>"));
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            Map<String, String> parameters = new HashMap<>();
            for (String pair :
                    new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8).split("&", -1)) {
                String[] parts = pair.split("=", 2);
                parameters.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
            }
            requests.add(parameters);
            signatures.add(exchange.getRequestHeaders().getFirst("Authorization"));
            Response response = responses.remove();
            exchange.sendResponseHeaders(response.status(), 0);
            exchange.getResponseBody().write(response.body().getBytes(StandardCharsets.UTF_8));
        }
    }
}
