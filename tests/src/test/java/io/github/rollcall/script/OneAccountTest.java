package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.script.internal.ScriptOptions;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sso.SsoClient;
import software.amazon.awssdk.services.sso.SsoClientBuilder;

/** Tests the SDK clients of a script, and the variables of its commands. */
class OneAccountTest {
    private static final Map<String, String> VARIABLES =
            Map.of("AWS_REGION", "eu-west-3", "AWS_ACCESS_KEY_ID", "AKIASCRIPT", "AWS_SECRET_ACCESS_KEY", "test");

    /** This process has {@code AWS_REGION=us-east-1}, so that value is an inherited one. */
    @ParameterizedTest
    @CsvSource({
        "--profile=prod,     '',                AWS_PROFILE=prod AWS_DEFAULT_PROFILE=prod AWS_REGION=us-west-2",
        "--aws-retries=1,    AWS_PROFILE=prod,  AWS_PROFILE=prod AWS_REGION=us-west-2",
        "--aws-retries=1,    AWS_ACCESS_KEY_ID=AKIAOWN, AWS_ACCESS_KEY_ID=AKIAOWN AWS_REGION=us-west-2",
        "--region=eu-west-1, '',                AWS_PROFILE=old AWS_ACCESS_KEY_ID=AKIAOLD AWS_REGION=eu-west-1 AWS_DEFAULT_REGION=eu-west-1",
        "--aws-retries=1,    AWS_REGION=eu-west-1, AWS_PROFILE=old AWS_ACCESS_KEY_ID=AKIAOLD AWS_REGION=eu-west-1 AWS_DEFAULT_REGION=eu-west-1",
        "--aws-retries=1,    AWS_REGION=us-east-1, AWS_PROFILE=old AWS_ACCESS_KEY_ID=AKIAOLD AWS_REGION=us-east-1 AWS_DEFAULT_REGION=us-east-1",
        "--endpoint-url=http://127.0.0.1:5, '', AWS_PROFILE=old AWS_ACCESS_KEY_ID=AKIAOLD AWS_REGION=us-west-2 AWS_ENDPOINT_URL=http://127.0.0.1:5",
        "--aws-retries=1,    AWS_ENDPOINT_URL=http://127.0.0.1:5, AWS_PROFILE=old AWS_ACCESS_KEY_ID=AKIAOLD AWS_REGION=us-west-2 AWS_ENDPOINT_URL=http://127.0.0.1:5",
        "--aws-retries=1,    '',                AWS_PROFILE=old AWS_ACCESS_KEY_ID=AKIAOLD AWS_REGION=us-west-2"
    })
    void aCommandGetsWhatTheScriptHasSelected(String option, String own, String expected) {
        Map<String, String> command = variables("AWS_PROFILE=old AWS_ACCESS_KEY_ID=AKIAOLD AWS_REGION=us-west-2");

        ScriptOptions.parse(variables(own), option).passOn(command);

        assertThat(command).isEqualTo(variables(expected));
    }

    private static Map<String, String> variables(String assignments) {
        return Stream.of(assignments.split(" ", -1))
                .filter(word -> !word.isEmpty())
                .map(word -> word.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    @Test
    void aServiceThatRespondsWithJsonIsCalledOnceAlsoAfterAnotherClientWasClosed() throws IOException {
        List<String> requests = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(Ports.loopback(), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                requests.add(exchange.getRequestURI().getPath());
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write("{\"accountList\": [{}]}".getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
        String endpoint =
                "--endpoint-url=http://127.0.0.1:" + server.getAddress().getPort();
        try (Rollcall rc = Rollcall.open(VARIABLES, endpoint, "--aws-timeout=60s")) {
            rc.client(SsoClient.builder()).close();

            assertThat(rc.client(SsoClient.builder())
                            .listAccounts(r -> r.accessToken("token"))
                            .accountList())
                    .hasSize(1);
            assertThat(requests).hasSize(1);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void aClientHasTheRegionOfItsBuilderOrElseOfItsEntryPoint() {
        SsoClientBuilder builder = SsoClient.builder();
        try (Rollcall paris = Rollcall.open(VARIABLES);
                Rollcall ohio = Rollcall.open(VARIABLES, "--region=us-east-2")) {
            assertThat(List.of(
                            paris.client(builder), ohio.client(builder), ohio.client(builder.region(Region.US_WEST_2))))
                    .map(client -> client.serviceClientConfiguration().region())
                    .containsExactly(Region.EU_WEST_3, Region.US_EAST_2, Region.US_WEST_2);
        }
    }

    @Test
    void aClientIsClosedWithTheEntryPoint() {
        List<String> calls = new ArrayList<>();
        ClassLoader loader = getClass().getClassLoader();
        Object client = Proxy.newProxyInstance(
                loader, new Class<?>[] {SsoClient.class}, (self, method, args) -> calls.add(method.getName()));
        SsoClientBuilder builder = (SsoClientBuilder) Proxy.newProxyInstance(
                loader,
                new Class<?>[] {SsoClientBuilder.class},
                (self, method, args) -> method.getName().equals("build") ? client : self);

        try (Rollcall rc = Rollcall.open(VARIABLES, "--endpoint-url=http://127.0.0.1:9")) {
            rc.client(builder);
            assertThat(calls).isEmpty();
        }

        assertThat(calls).containsExactly("close");
    }
}
