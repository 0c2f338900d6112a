package io.github.rollcall.containers.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.hc.client5.http.classic.HttpClient;
import org.apache.hc.core5.http.HttpResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the HTTP client that calls Docker. */
class DockerTransportTest {
    /** Older releases of HttpCore accept any number of headers (CVE-2026-54399). */
    @Test
    void theTransportLimitsTheHeadersOfAResponse() throws IOException {
        assertThat(listWithHeaders(20)).isEmpty();
        assertThatThrownBy(() -> listWithHeaders(2_000))
                .isInstanceOf(RollcallException.class)
                .hasStackTraceContaining("header count");
    }

    /** The shell depends on {@code rollcall-all}, like a user's script. */
    @ParameterizedTest
    @ValueSource(strings = {"EtcdPresence", "Shell"})
    void etcdPresenceGetsTheTestedVersionsAndNoEmbeddedCopy(String script) {
        String core = HttpResponse.class.getPackage().getImplementationVersion();
        List<String> jars = jars(script);

        assertThat(jars)
                .filteredOn(jar -> jar.startsWith("httpc") || jar.contains("zerodep"))
                .containsExactlyInAnyOrder(
                        "httpclient5-" + HttpClient.class.getPackage().getImplementationVersion() + ".jar",
                        "httpcore5-" + core + ".jar",
                        "httpcore5-h2-" + core + ".jar");
        assertThat(jars.stream()
                        .filter(jar -> jar.startsWith("docker-java-"))
                        .map(jar -> jar.substring(jar.lastIndexOf('-')))
                        .distinct())
                .as("the versions of docker-java's modules")
                .hasSize(1);
    }

    private static List<String> jars(String script) {
        return ToolRunner.classPath(script).stream()
                .map(jar -> jar.getFileName().toString())
                .toList();
    }

    private static List<PublishedPorts> listWithHeaders(int count) throws IOException {
        HttpServer docker = HttpServer.create(Ports.loopback(), 0);
        docker.createContext("/", exchange -> {
            try (exchange) {
                for (int i = 0; i < count; i++) {
                    exchange.getResponseHeaders().add("X-" + i, "value");
                }
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write("[]".getBytes(UTF_8));
            }
        });
        docker.start();
        try {
            String address = "tcp://127.0.0.1:" + docker.getAddress().getPort();
            DockerContainers client = new DockerContainers(address, Map.of(), Duration.ofMinutes(1));
            return client.containers(List.of(), List.of()).stream()
                    .map(ListedContainer::published)
                    .toList();
        } finally {
            docker.stop(0);
        }
    }
}
