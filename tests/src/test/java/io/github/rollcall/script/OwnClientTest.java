package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Tier;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Tests that {@code rc.client} fills in only the settings that a builder lacks. */
class OwnClientTest {
    private final Map<String, String> variables = new HashMap<>(Map.of(
            "AWS_REGION", "eu-west-3",
            "AWS_ACCESS_KEY_ID", "AKIASCRIPT",
            "AWS_SECRET_ACCESS_KEY", "test",
            "AWS_SESSION_TOKEN", "token"));
    private final List<Headers> requests = new CopyOnWriteArrayList<>();
    private final S3ClientBuilder builder = S3Client.builder();
    private volatile int status = 204;
    private volatile Duration latency = Duration.ZERO;
    private HttpServer server;
    private String url;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(Ports.loopback(), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                requests.add(exchange.getRequestHeaders());
                Thread.sleep(latency.toMillis());
                exchange.sendResponseHeaders(status, -1);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        server.start();
        url = "http://127.0.0.1:" + server.getAddress().getPort();
        variables.put("AWS_ENDPOINT_URL", url);
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void call(String... options) {
        try (Rollcall rc = Rollcall.open(variables, options)) {
            rc.client(builder).deleteBucket(r -> r.bucket("old"));
        }
    }

    @Test
    @Tag(Tier.SLOW)
    void aCallThatExceedsTheDefaultTimeoutOfTheToolsIsMadeOnce() {
        latency = Duration.ofSeconds(6);

        call();

        assertThat(requests).hasSize(1);
    }

    @Test
    @Tag(Tier.SLOW)
    void anExplicitTimeoutAppliesUnlessTheBuilderHasAnHttpClient() {
        latency = Duration.ofSeconds(2);
        assertThatThrownBy(() -> call("--aws-timeout=100ms", "--aws-retries=0")).hasMessageContaining("timed out");

        builder.httpClient(UrlConnectionHttpClient.create());
        call("--aws-timeout=100ms", "--aws-retries=0");
    }

    @ParameterizedTest
    @CsvSource({"--aws-retries=0, , 1", "--aws-timeout=60s, , 3", "--aws-retries=5, 1, 1", "--region=eu-west-3, 1, 1"})
    void theRetriesOfTheBuilderRankAboveTheOptions(String option, Integer ofBuilder, int attempts) {
        status = 500;
        if (ofBuilder != null) {
            builder.overrideConfiguration(c -> c.retryStrategy(retries -> retries.maxAttempts(ofBuilder)));
        }

        assertThatThrownBy(() -> call(option)).isInstanceOf(S3Exception.class);

        assertThat(requests).hasSize(attempts);
    }

    @Test
    void aServerWithItsOwnKeyGetsNoCredentialsOfTheScript() {
        variables.put("AWS_ENDPOINT_URL", url + "/of-the-script");
        builder.endpointOverride(URI.create(url))
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("OWN", "secret")))
                .overrideConfiguration(c -> c.putHeader("Tenant", "shop"));
        server.createContext("/of-the-script", exchange -> exchange.close());

        call();

        assertThat(requests).singleElement().satisfies(headers -> {
            assertThat(headers.getFirst("Authorization")).contains("Credential=OWN/");
            assertThat(headers.getFirst("X-Amz-Security-Token")).isNull();
            assertThat(headers.getFirst("Tenant")).isEqualTo("shop");
        });
    }

    @Test
    void aBuilderCarriesNothingFromOneEntryPointToTheNext() {
        try (Rollcall first = Rollcall.open(variables, "--aws-timeout=5s")) {
            S3Client earlier = first.client(builder);
            variables.put("AWS_ACCESS_KEY_ID", "AKIASECOND");
            try (Rollcall second = Rollcall.open(variables, "--endpoint-url=" + url + "/second")) {
                List<S3Client> clients = List.of(earlier, second.client(builder));
                clients.forEach(client -> client.deleteBucket(r -> r.bucket("old")));

                assertThat(clients.get(1).serviceClientConfiguration().endpointOverride())
                        .contains(URI.create(url + "/second"));
                assertThat(clients)
                        .map(client -> client.serviceClientConfiguration().overrideConfiguration())
                        .map(overrides -> overrides.apiCallAttemptTimeout().isPresent())
                        .containsExactly(true, false);
            }
        }
        assertThat(requests.get(0).getFirst("Authorization")).contains("AKIASCRIPT");
        assertThat(requests.get(1).getFirst("Authorization")).contains("AKIASECOND");
    }

    @ParameterizedTest
    @CsvSource({
        "chain, , false, AKIASCRIPT",
        "chain, , true, AKIASCRIPT",
        "chain, storage, true, AKIAROLLCALLTEST",
        "profile, , false, AKIASCRIPT",
        "profile, , true, AKIASCRIPT",
        "profile, storage, false, NAMED"
    })
    void aProviderOfTheSdkReplacesTheIdentityOfTheScriptOnlyIfItNamesAProfile(
            String provider, String name, boolean hasEndpoint, String key) {
        // The chain finds the key in this JVM's variables before it would read a profile or ask the metadata service.
        ProfileFile file = ProfileFile.builder()
                .type(ProfileFile.Type.CREDENTIALS)
                .content("""
                        [default]
                        aws_access_key_id=OTHER
                        aws_secret_access_key=test
                        [storage]
                        aws_access_key_id=NAMED
                        aws_secret_access_key=test
                        """)
                .build();
        builder.credentialsProvider(
                provider.equals("chain")
                        ? DefaultCredentialsProvider.builder()
                                .profileFile(file)
                                .profileName(name)
                                .build()
                        : ProfileCredentialsProvider.builder()
                                .profileFile(file)
                                .profileName(name)
                                .build());
        if (hasEndpoint) {
            builder.endpointOverride(URI.create(url));
        }

        call();

        assertThat(requests.get(0).getFirst("Authorization")).contains("Credential=" + key + "/");
    }

    @Test
    void theCredentialsOfTheScriptGoOnlyToItsOwnEndpoint() {
        builder.endpointOverride(URI.create(url + "/of-the-builder"));
        server.createContext("/of-the-builder", exchange -> exchange.close());

        call();

        assertThat(requests).hasSize(1);
    }
}
