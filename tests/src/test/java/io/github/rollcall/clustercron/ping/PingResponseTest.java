package io.github.rollcall.clustercron.ping;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Ports;
import java.io.IOException;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which responses with status 200 count as a delivered ping, and how other failures are logged. */
class PingResponseTest {
    enum Framing {
        LENGTH,
        CHUNKS,
        HUGE,
        UNFINISHED
    }

    /** Every response after the first one is {@code OK}. */
    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource({
        "OK,                LENGTH,     1,",
        "OK (not found),    LENGTH,     1, OK (not found)",
        "OK (not found),    CHUNKS,     1, OK (not found)",
        "OK (rate limited), LENGTH,     2,",
        "{not found: 0},    CHUNKS,     1,",
        "<html>,            HUGE,       1,",
        "<html>,            UNFINISHED, 1,",
    })
    void onlyAnIgnoredPingIsAFailure(String body, Framing framing, int expectedRequests, String error)
            throws IOException {
        AtomicInteger requests = new AtomicInteger();
        HttpServer server = HttpServer.create(Ports.loopback(), 0);
        server.createContext("/", exchange -> {
            byte[] bytes = (requests.incrementAndGet() == 1 ? body : "OK")
                    .repeat(framing == Framing.HUGE ? 20_000 : 1)
                    .getBytes(UTF_8);
            exchange.sendResponseHeaders(200, framing == Framing.LENGTH ? bytes.length : 0);
            exchange.getResponseBody().write(bytes);
            exchange.getResponseBody().flush();
            if (framing != Framing.UNFINISHED) {
                exchange.close();
            }
        });
        server.start();
        PingUrl url = PingUrl.parse(
                "--ping", "http://127.0.0.1:" + server.getAddress().getPort() + "/uuid");
        try {
            String log = InProcess.logOf(() -> {
                try (Ping ping = new Ping(url, Map.of())) {
                    ping.finished(new RunResult(0, 1, Duration.ZERO, ""));
                }
            });

            if (error == null) {
                assertThat(log).isEmpty();
            } else {
                assertThat(log).contains("error: could not report the exit code", error);
            }
            assertThat(requests).hasValue(expectedRequests);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void anUnexpectedExceptionIsLoggedWithoutItsMessage() {
        Map<String, String> failing = new AbstractMap<>() {
            @Override
            public Set<Entry<String, String>> entrySet() {
                throw new IllegalStateException("http://127.0.0.1:9/secret");
            }
        };

        assertThat(logOfAPing(failing))
                .contains("could not report the exit code: internal error: java.lang.IllegalStateException at ")
                .doesNotContain("secret");
    }

    @Test
    void aProxyWithAnInvalidPortIsNamed() {
        assertThat(logOfAPing(Map.of("HTTP_PROXY", "http://127.0.0.1:80800")))
                .contains("could not report the exit code: HTTP_PROXY is not a proxy");
    }

    /** Both callers make the ping fail before it connects. */
    private static String logOfAPing(Map<String, String> environment) {
        return InProcess.logOf(() -> {
            try (Ping ping = new Ping(PingUrl.parse("--ping", "http://127.0.0.1:9/secret"), environment)) {
                ping.finished(new RunResult(0, 1, Duration.ZERO, ""));
            }
        });
    }
}
