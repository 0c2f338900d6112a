package io.github.rollcall.clustercron;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.Ports;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.s3.S3Client;

/** {@code --ping} against a server that records its requests. */
class PingTest extends JobScene {
    private static final String SECRET = "5c1f0b7e-secret";

    /** The start is reported in the background, so a script that ends at once could overtake that report. */
    private static final String AFTER_START = "until [ -e pinged ]; do sleep 0.1; done; ";

    private static final int NO_RESPONSE = 0;

    private record Request(String uri, String body, String authorization) {}

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final Queue<Integer> statuses = new ConcurrentLinkedQueue<>();
    private HttpServer server;

    @BeforeEach
    void startServer() throws IOException {
        server = HttpServer.create(Ports.loopback(), 0);
        server.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            String login = exchange.getRequestHeaders().getFirst("Authorization");
            requests.add(new Request(exchange.getRequestURI().toString(), body, login));
            int status = Objects.requireNonNullElse(statuses.poll(), 200);
            if (status == NO_RESPONSE) {
                return;
            }
            try (exchange) {
                exchange.sendResponseHeaders(status, -1);
                Files.writeString(folder.resolve("pinged"), "");
            }
        });
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    private String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/" + SECRET;
    }

    private List<String> signals() {
        return requests.stream().map(r -> r.uri().replaceAll(".*/|\\?.*", "")).toList();
    }

    @Test
    void theStartAndTheExitCodeAreReportedOnceWithOneRunId() {
        Run run = job("-vv --retries 1 --retry-delay 0 --ping " + url(), AFTER_START + "echo private >&2; exit 3")
                .run();

        assertThat(run.exit()).isEqualTo(3);
        assertThat(run.err()).doesNotContain(SECRET);
        UUID id = UUID.fromString(requests.get(0).uri().replaceFirst(".*rid=", ""));
        assertThat(requests)
                .containsExactly(
                        new Request("/" + SECRET + "/start?rid=" + id, "", null),
                        new Request("/" + SECRET + "/3?rid=" + id, "", null));
    }

    @Test
    void theVariableWorksWithALoginAQueryAndTheOutput() {
        String url = url().replace("://", "://me:p%40ss@") + "/?create=1\r";

        job("--keep-output", AFTER_START + "echo über")
                .env("CLUSTERCRON_PING_URL", url)
                .run();

        assertThat(requests).hasSize(2);
        assertThat(requests.get(1).uri()).startsWith("/" + SECRET + "/0?create=1&rid=");
        assertThat(requests.get(1).body()).isEqualTo("über\n");
        assertThat(requests.get(1).authorization()).isEqualTo("Basic bWU6cEBzcw==");
    }

    @Test
    void theOutputOfAMissingCommandIsTheReason() {
        Run run = tool().args("--endpoint-url", moto.url().toString(), "--aws-timeout=30s", "--instance-id", master)
                .args("--keep-output", "--ping", url(), "elb", web, "/no/such/job")
                .run();

        assertThat(run.exit()).isEqualTo(127);
        assertThat(requests)
                .filteredOn(request -> request.uri().contains("/127?"))
                .isNotEmpty()
                .allMatch(request -> request.body().contains("/no/such/job"));
    }

    @Test
    void aHostNameMayContainAnUnderscore() {
        job("--ping http://me:a+b@health_checks:8000/check", AFTER_START + "true")
                .env("http_proxy", "http://127.0.0.1:" + server.getAddress().getPort())
                .env("no_proxy", "127.0.0.1")
                .run();

        assertThat(requests).hasSize(2);
        assertThat(requests.get(1).uri()).startsWith("http://health_checks:8000/check/0?rid=");
        assertThat(requests.get(1).authorization()).isEqualTo("Basic bWU6YSti");
    }

    @Test
    void aMalformedVariableDoesNotStopTheJob() {
        var run = job("--output", "exit 7")
                .env("CLUSTERCRON_PING_URL", "localhost/" + SECRET)
                .run();

        assertThat(run.exit()).as("%s", run).isEqualTo(7);
        assertThat(run.err())
                .contains("CLUSTERCRON_PING_URL", "no ping is sent")
                .doesNotContain(SECRET);
    }

    @Test
    void aNodeThatDoesNotRunTheJobSendsNothing() {
        job("--job a --slot 438000h", "true").run();
        control("pause", "--new", "b");

        assertThat(tool().args(line(other, "--ping " + url(), "true")).run().exit())
                .isEqualTo(1);
        assertThat(job("--job a --slot 438000h --ping " + url(), "true").run().exit())
                .isEqualTo(1);
        assertThat(job("--job b --ping " + url(), "true").run().exit()).isEqualTo(1);
        assertThat(job("--explain --ping " + url(), "true").run().exit()).isZero();
        assertThat(requests).isEmpty();
    }

    @Test
    void aTransientFailureIsRetried() {
        statuses.addAll(List.of(200, 503, 429, 502));

        Run run = job("--ping " + url(), AFTER_START + "true").run();

        assertThat(run.err()).isEmpty();
        assertThat(signals()).containsExactly("start", "0", "0", "0", "0");
    }

    @Test
    void anExitCodeWithoutAResponseIsSentAgain() {
        statuses.addAll(List.of(200, NO_RESPONSE));

        Run run = job("--ping " + url(), AFTER_START + "true").run();

        assertThat(run.err()).isEmpty();
        assertThat(signals()).containsExactly("start", "0", "0");
    }

    @Test
    void aRejectedPingIsLoggedWithoutTheUrl() {
        statuses.addAll(List.of(404, 404));

        Run run = job("-vv --ping " + url(), AFTER_START + "true").run();

        assertThat(run.exit()).isZero();
        assertThat(run.err())
                .contains("could not report the exit code: HTTP status 404")
                .doesNotContain(SECRET);
        assertThat(signals()).containsExactly("start", "0");
    }

    @Test
    void aServerThatNeverRespondsDoesNotChangeTheResult() throws IOException {
        try (ServerSocket silent = Ports.listen(10)) {
            Run run = job("--ping http://127.0.0.1:" + silent.getLocalPort() + "/" + SECRET, "exit 3")
                    .run();

            assertThat(run.exit()).isEqualTo(3);
            assertThat(run.err())
                    .hasLineCount(2)
                    .endsWith("ping: error: could not report the exit code: no response within 5s\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ftp://127.0.0.1/", "http:///", "http://127.0.0.1:99999/", "http://127.0.0.1/^"})
    void anInvalidUrlIsRejectedWithoutBeingShown(String start) {
        Run run = job("-vv --ping " + start + SECRET, "true").run();

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains("--ping is not valid").doesNotContain(SECRET);
    }

    /** The timer of the guide for a nightly job starts it several times per slot. */
    @Test
    void ofSeveralStartsInASlotOnlyTheRunIsReportedAndRecorded() {
        String store = "--store=s3://" + web + "/cron";
        moto.client(S3Client.builder()).createBucket(r -> r.bucket(web));
        String options = store + " --job report --slot 438000h --grace 1s --skip-exit-code 0 --ping " + url();
        String script = AFTER_START + "exit 3";
        try (AwsProxy down = AwsProxy.before(moto).unavailable(AwsProxy.ANY, AwsProxy.ALWAYS)) {
            String[] inOutage = line(master, options, script);
            inOutage[List.of(inOutage).indexOf("--endpoint-url") + 1] =
                    down.url().toString();

            assertThat(tool().args(inOutage).run().exit()).isEqualTo(69);
            assertThat(job(options, script).run().exit()).isEqualTo(3);
            for (String node : nodes) {
                assertThat(tool().args(line(node, options, script)).run().exit())
                        .isZero();
            }
            assertThat(tool().args(inOutage).run().exit()).isEqualTo(69);
        }

        assertThat(signals()).containsExactly("start", "3");
        assertThat(control(
                                "history",
                                "report",
                                store,
                                "--endpoint-url",
                                moto.url().toString())
                        .out())
                .hasLineCount(2)
                .contains("failed");
    }
}
