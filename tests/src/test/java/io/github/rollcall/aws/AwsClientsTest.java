package io.github.rollcall.aws;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static io.github.rollcall.harness.AwsProxy.ANY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.elasticloadbalancing.ElasticLoadBalancingClient;
import software.amazon.awssdk.services.elasticloadbalancing.model.Instance;
import software.amazon.awssdk.services.route53.Route53Client;

/**
 * Clients of AWS: what counts as an answer, where calls go, and what is checked before any call. One test at a time.
 */
@Isolated(
        "some set properties of the JVM, such as a token that cannot be sent, which every tool in this process would take")
@Execution(ExecutionMode.SAME_THREAD)
class AwsClientsTest {
    private static final String READ = "DescribeLoadBalancers";
    private static final String WRITE = "RegisterInstancesWithLoadBalancer";

    private final Moto moto = Moto.shared();
    private final AwsProxy aws = AwsProxy.before(moto);

    @BeforeEach
    void credentials() {
        System.setProperty("aws.accessKeyId", "AKIAROLLCALLTEST");
        System.setProperty("aws.secretAccessKey", "test");
    }

    @AfterEach
    void close() {
        aws.close();
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
        // What a variable that is set to nothing leads to.
        System.clearProperty("aws.ignoreConfiguredEndpointUrls");
        System.clearProperty("aws.profile");
        System.clearProperty("aws.configFile");
        System.clearProperty("aws.sessionToken");
    }

    private AwsClients clients(int retries, Map<String, String> environment) {
        return clients(Moto.REGION, aws.url(), retries, environment);
    }

    private static AwsClients clients(String region, URI endpoint, int retries, Map<String, String> environment) {
        return new AwsClients(
                // As long as an operator may say.
                new AwsClients.Settings(region, endpoint, Duration.ofDays(365), retries),
                new InstanceMetadataClient(Map.of("AWS_EC2_METADATA_DISABLED", "true")),
                environment);
    }

    private ElasticLoadBalancingClient elb(int retries) {
        return clients(retries, Map.of()).client(ElasticLoadBalancingClient.builder());
    }

    private static RollcallException failure(Runnable call) {
        return catchThrowableOfType(
                RollcallException.class,
                () -> AwsErrors.translate(() -> {
                    call.run();
                    return null;
                }));
    }

    /** The SDK's quota of retries lasts for about 35 failed calls. */
    @Test
    void everyCallOfALongOutageIsRetried() {
        aws.unavailable("DescribeLoadBalancers", AwsProxy.ALWAYS);
        ElasticLoadBalancingClient elb = elb(1);

        for (int call = 0; call < 50; call++) {
            assertThat(failure(elb::describeLoadBalancers).isTransient()).isTrue();
        }

        assertThat(aws.calls("DescribeLoadBalancers")).isEqualTo(100);
    }

    /** What making a client ends with. */
    private RollcallException failure(Map<String, String> environment) {
        return failure(() -> clients(0, environment).client(ElasticLoadBalancingClient.builder()));
    }

    private static Map<String, String> variables(String words) {
        return Stream.of(words.split(" "))
                .map(variable -> variable.split("=", 2))
                .collect(Collectors.toMap(both -> both[0], both -> both[1]));
    }

    private static void register(ElasticLoadBalancingClient elb) {
        elb.registerInstancesWithLoadBalancer(r -> r.loadBalancerName("web")
                .instances(Instance.builder().instanceId("i-1").build()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<html><head><title>Log in</title></head><body>Please <b>log in</b><br/></body></html>",
                "<!DOCTYPE html><html><body><h1>It works!</h1></body></html>",
                "<!DOCTYPE html><p>not even XML",
                "",
                "{}",
                "<DescribeLoadBalancersResponse/>",
                "<DescribeLoadBalancersResponse><ResponseMetadata><RequestId>1</RequestId></ResponseMetadata>"
                        + "</DescribeLoadBalancersResponse>",
                "<DescribeLoadBalancersResponse><DescribeLoadBalancersResult/></DescribeLoadBalancersResponse>",
                "<ErrorResponse><Error/></ErrorResponse>",
                "<DescribeLoadBalancersResponse><DescribeLoadBalancersResult><LoadBalancerDescriptions><mem"
            })
    void aReadWithoutItsListIsNoAnswer(String body) {
        aws.answer(READ, ALWAYS, body);

        RollcallException failure = failure(() -> elb(0).describeLoadBalancers());

        assertThat(failure.exit()).isEqualTo(69);
        assertThat(failure.getMessage())
                .startsWith("unexpected response, not from AWS: ")
                .doesNotContain("<")
                .doesNotContain("arse");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<html><body>Please log in</body></html>",
                "",
                "<RegisterInstancesWithLoadBalancerResponse/>",
                "<RegisterInstancesWithLoadBalancerResponse><ResponseMetadata/></RegisterInstancesWithLoadBalancerResponse>",
                "<RegisterInstancesWithLoadBalancerResponse><RegisterInstancesWithLoadBalancerResult/>"
                        + "</RegisterInstancesWithLoadBalancerResponse>",
                "<DescribeLoadBalancersResponse><DescribeLoadBalancersResult/></DescribeLoadBalancersResponse>"
            })
    void aWriteWithoutItsResultIsNoAnswer(String body) {
        aws.answer(WRITE, ALWAYS, body);

        RollcallException failure = failure(() -> register(elb(0)));

        assertThat(failure.exit()).isEqualTo(69);
        assertThat(failure.getMessage()).startsWith("unexpected response, not from AWS: HTTP 200");
    }

    @Test
    void whatIsNoAnswerIsAskedForAgain() {
        aws.answer(READ, 1, "<html>Please log in</html>");

        assertThat(elb(1).describeLoadBalancers().loadBalancerDescriptions()).isNotNull();
        assertThat(aws.calls(READ)).isEqualTo(2);
    }

    @Test
    void anEmptyListIsAnAnswer() {
        aws.answer(
                READ,
                1,
                "<?xml version=\"1.0\"?><DescribeLoadBalancersResponse><ResponseMetadata><RequestId>1</RequestId>"
                        + "</ResponseMetadata><DescribeLoadBalancersResult><LoadBalancerDescriptions/>"
                        + "</DescribeLoadBalancersResult></DescribeLoadBalancersResponse>");

        assertThat(elb(0).describeLoadBalancers().loadBalancerDescriptions()).isEmpty();
    }

    @Test
    void aCallThatIsNotAnsweredNamesItsEndpoint() {
        ElasticLoadBalancingClient elb = clients(Moto.REGION, URI.create("http://127.0.0.1:1"), 0, Map.of())
                .client(ElasticLoadBalancingClient.builder());

        assertThat(failure(elb::describeLoadBalancers))
                .hasMessage("AWS cannot be reached at http://127.0.0.1:1: Connection refused");
    }

    @Test
    void callsGoThroughTheProxy() {
        URI hidden = URI.create("http://aws.invalid");
        Map<String, String> proxy = Map.of("http_proxy", aws.url().toString(), "no_proxy", "example.com");
        aws.answer(READ, 1, "<html/>");

        RollcallException failure = failure(() -> clients(Moto.REGION, hidden, 0, proxy)
                .client(ElasticLoadBalancingClient.builder())
                .describeLoadBalancers());

        assertThat(failure).hasMessageStartingWith("unexpected response");
        assertThat(aws.calls(ANY)).isOne();
    }

    @Test
    void aProxyWithAnInvalidPortFailsOnlyTheCallsThatUseIt() {
        String proxy = "HTTP_PROXY=http://me:secret@127.0.0.1:80800";
        ElasticLoadBalancingClient proxied = clients(0, variables(proxy)).client(ElasticLoadBalancingClient.builder());

        RollcallException failure = failure(proxied::describeLoadBalancers);

        assertThat(failure).hasMessage("HTTP_PROXY is not a proxy: expected http://HOST:PORT");
        assertThat(failure.exit()).isEqualTo(78);
        for (String unused :
                new String[] {proxy + " NO_PROXY=" + aws.url().getHost(), proxy.replace("HTTP", "HTTPS")}) {
            clients(0, variables(unused))
                    .client(ElasticLoadBalancingClient.builder())
                    .describeLoadBalancers();
        }
        assertThat(aws.calls(READ)).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "AWS_ENDPOINT_URL=nonsense|AWS_ENDPOINT_URL is 'nonsense': expected an http or https URL",
                "AWS_ENDPOINT_URL_ELASTIC_LOAD_BALANCING=ftp://a|AWS_ENDPOINT_URL_ELASTIC_LOAD_BALANCING is 'ftp://a': expected an http or https URL",
                "AWS_ENDPOINT_URL=http://local_stack:4566|AWS_ENDPOINT_URL is 'http://local_stack:4566': expected an http or https URL,"
                        + " whose host has no underscore",
                "AWS_ENDPOINT_URL=htp://me:secret@a|AWS_ENDPOINT_URL is not a URL: expected an http or https URL",
                "AWS_PROFILE=missing|AWS_PROFILE is 'missing', and no profile of that name is in ",
                "HTTPS_PROXY=https://proxy|HTTPS_PROXY is not a proxy: expected http://HOST:PORT"
            })
    void nonsenseInAVariableIsFoundBeforeAnyCall(String variable, String message) {
        RollcallException failure = failure(
                () -> clients(Moto.REGION, null, 0, variables(variable)).client(ElasticLoadBalancingClient.builder()));

        assertThat(failure.exit()).isEqualTo(78);
        assertThat(failure.getMessage()).startsWith(message);
        assertThat(aws.calls(ANY)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "source"})
    void aLineBreakInAProfilesTokenIsFoundBeforeAnyCall(String profile, @TempDir Path folder) throws IOException {
        // A line that begins with a blank continues the one before.
        Path config = Files.writeString(
                folder.resolve("config"),
                "[default]\n"
                        + (profile.equals("source") ? "role_arn = a\nsource_profile = source\n[profile source]\n" : "")
                        + "aws_access_key_id = a\naws_secret_access_key = b\naws_session_token = top\n  secret\n");
        System.setProperty("aws.configFile", config.toString());
        RollcallException failure = failure(Map.of("AWS_PROFILE", "default", "AWS_ACCESS_KEY_ID", ""));

        assertThat(failure.exit()).isEqualTo(78);
        assertThat(failure.getMessage())
                .startsWith(config + ", line ")
                .contains("aws_session_token continues on the next line")
                .doesNotContain("secret");
    }

    @Test
    void aTokenThatCannotBeSentIsNotShown() {
        System.setProperty("aws.sessionToken", "top\nsecret");
        RollcallException failure = failure(() -> elb(0).describeLoadBalancers());

        assertThat(failure.exit()).isEqualTo(78);
        assertThat(failure).hasMessageStartingWith("aws.accessKeyId or its session token contains a line break");
        assertThat(Throwables.getStackTrace(failure)).as("with -vv").doesNotContain("secret");
    }

    @Test
    void aKeyThatCannotBeSentIsNotShown() {
        assertThat(failure(Map.of("AWS_ACCESS_KEY", "top\nsecret", "AWS_SECRET_KEY", "b")))
                .hasMessageStartingWith("AWS_ACCESS_KEY or its session token contains a line break")
                .hasMessageNotContaining("secret");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            nullValues = "-",
            value = {
                "AWS_ENDPOINT_URL=http://all|http://all|http://all",
                "AWS_ENDPOINT_URL=http://all AWS_ENDPOINT_URL_ELASTIC_LOAD_BALANCING=http://one|http://one|http://all",
                "AWS_ENDPOINT_URL=http://all AWS_ENDPOINT_URL_ROUTE_53=http://one|http://all|http://one",
                "AWS_ENDPOINT_URL=http://all AWS_ENDPOINT_URL_ROUTE_53=|http://all|http://all",
                "AWS_ENDPOINT_URL=http://all AWS_ENDPOINT_URL_S3=|http://all|http://all",
                "AWS_ENDPOINT_URL= AWS_ENDPOINT_URL_ROUTE_53=http://one|-|http://one",
            })
    void aServicesOwnEndpointGoesBeforeThatOfAll(String variables, String elb, String route53) {
        AwsClients clients = clients(Moto.REGION, null, 0, variables(variables));

        assertThat(clients.client(ElasticLoadBalancingClient.builder())
                        .serviceClientConfiguration()
                        .endpointOverride()
                        .map(URI::toString))
                .isEqualTo(Optional.ofNullable(elb));
        assertThat(clients.client(Route53Client.builder())
                        .serviceClientConfiguration()
                        .endpointOverride()
                        .map(URI::toString))
                .isEqualTo(Optional.ofNullable(route53));
    }

    @ParameterizedTest
    @CsvSource({
        "AWS_REGION=eu-west-1 AWS_DEFAULT_REGION=eu-west-2,eu-west-1",
        "AWS_REGION= AWS_DEFAULT_REGION=eu-west-2,eu-west-2",
        "AWS_REGION= AWS_PROFILE=,eu-west-3",
        "AWS_PROFILE=other,eu-north-1"
    })
    void aVariableGoesBeforeTheProfilesRegion(String variables, String region, @TempDir Path folder)
            throws IOException {
        Path config = Files.writeString(
                folder.resolve("config"), "[default]\nregion = eu-west-3\n[profile other]\nregion = eu-north-1\n");
        System.setProperty("aws.configFile", config.toString());
        assertThat(clients(null, null, 0, variables(variables)).region()).isEqualTo(region);
    }

    @Test
    void aFileThatTheSdkCannotParseBlocksNoCall(@TempDir Path folder) throws IOException {
        Path config = Files.writeString(folder.resolve("config"), "[profile unused]\n  region = eu-west-1\n");
        System.setProperty("aws.configFile", config.toString());

        elb(0).describeLoadBalancers();

        assertThat(aws.calls(READ)).isOne();
        assertThat(System.getProperty("aws.configFile")).isEqualTo(config.toString());
        assertThat(System.getProperty("aws.sharedCredentialsFile")).isNull();
    }

    @Test
    void halfOfTheOriginalsKeysIsNone() {
        clients(0, Map.of("AWS_ACCESS_KEY", "half"))
                .client(ElasticLoadBalancingClient.builder())
                .describeLoadBalancers();

        assertThat(aws.accessKeys()).containsExactly("AKIAROLLCALLTEST");
    }

    /** What this process itself needs does not count: on an instance without CPU credits it starts TLS for seconds. */
    @Test
    void anAttemptTimesOutBySilenceOnly() {
        Duration timeout = Duration.ofSeconds(2);
        String health = AwsProxy.instanceHealth("i-1", "InService", "N/A", "N/A");
        aws.trickle("DescribeInstanceHealth", ALWAYS, health, timeout.plusSeconds(1));
        AwsClients clients = new AwsClients(
                new AwsClients.Settings(Moto.REGION, aws.url(), timeout, 2),
                new InstanceMetadataClient(Map.of()),
                Map.of());

        ElasticLoadBalancingClient elb = clients.client(ElasticLoadBalancingClient.builder());

        assertThat(elb.describeInstanceHealth(r -> r.loadBalancerName("web")).instanceStates())
                .hasSize(1);
        assertThat(elb.serviceClientConfiguration().overrideConfiguration().apiCallAttemptTimeout())
                .as("an answer without an end")
                .contains(timeout.plusSeconds(10));
    }
}
