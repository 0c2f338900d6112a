package io.github.rollcall.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.process.Status.Level;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StatusServerTest {
    private static final String MARKUP = "<script>alert('&\"')</script>";

    private final HttpClient http = HttpClient.newHttpClient();
    private volatile Status status = status(subject("elb/us-east-1/web", "i-1"));
    private StatusServer server;

    @BeforeEach
    void start() throws IOException {
        server = Shown.serve(0, () -> status);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    /** With something in every field. @param text for a field of this name */
    private static Status whole(UnaryOperator<String> text) {
        Instant time = Instant.parse("2026-01-01T00:00:01Z");
        Status.Member member = new Status.Member(
                text.apply("a member"), true, null, Level.OK, text.apply("its health"), text.apply("why"));
        return new Status(
                text.apply("the role"),
                List.of(new Status.Notice(Level.ERROR, text.apply("a notice"), text.apply("the way out"))),
                List.of(new Status.Subject(
                        text.apply("a subject"),
                        Level.ERROR,
                        text.apply("a summary"),
                        List.of(member),
                        text.apply("a failure"),
                        time.plusSeconds(1))),
                List.of(new Status.Change(
                        time.plusSeconds(2), text.apply("of this"), text.apply("a change"), text.apply("an outcome"))));
    }

    @Test
    void pageSaysAllThatTheDataSays() throws Exception {
        status = whole(name -> name);

        assertThat(get("/").body())
                .contains("<h1>lbmanager</h1>", "version " + Tool.version(), "the role")
                .contains("a notice", "the way out", "a subject", "a summary")
                .contains("a member", "<td>unknown", "its health", "why")
                .containsPattern("a failure.*<time[^>]*>2026-01-01 00:00:02 UTC")
                .contains("2026-01-01 00:00:03 UTC", "of this", "a change", "an outcome");
    }

    @Test
    void anErrorEndsItsRequestAndNoThread() throws Exception {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        try (StatusServer broken = Shown.serve(0, () -> {
            thread.complete(Thread.currentThread());
            throw new StackOverflowError("for a test");
        })) {
            URI page = URI.create("http://127.0.0.1:" + broken.address().getPort() + "/");
            HttpRequest request = HttpRequest.newBuilder(page).build();
            assertThatThrownBy(() -> http.send(request, BodyHandlers.ofString()))
                    .isInstanceOf(IOException.class);
            thread.get().join(500);
            assertThat(thread.get().isAlive()).isTrue();
        }
    }

    @Test
    void everyValueIsEscaped() throws Exception {
        status = whole(name -> MARKUP);

        String all = get("/").body();

        assertThat(all).doesNotContain("<script>alert").contains("&lt;script&gt;alert(&#39;&amp;&quot;&#39;)");
        assertThat(json().get("role").getAsString()).isEqualTo(MARKUP);
    }

    @Test
    void nothingComesFromElsewhere() throws Exception {
        HttpResponse<String> page = get("/");

        assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
                .startsWith("default-src 'none'; style-src 'nonce-")
                .contains("script-src 'nonce-", "connect-src 'self'", "frame-ancestors 'none'")
                .doesNotContain("unsafe");
        assertThat(page.body()).doesNotContain("http://", "https://", " src=", " onclick=");
    }

    @Test
    void probesMayHaveATrailingSlash() throws Exception {
        for (String path : List.of("/healthz", "/readyz", "/metrics")) {
            assertThat(get(path + "/").statusCode()).isEqualTo(200);
            assertThat(get(path + "/").body()).isEqualTo(get(path).body());
            assertThat(get(path + "x").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void changesNothing() throws Exception {
        HttpRequest post = HttpRequest.newBuilder(uri("/status.json"))
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();

        assertThat(http.send(post, BodyHandlers.ofString()).statusCode()).isEqualTo(405);
        assertThat(get("/../etc/passwd").statusCode()).isEqualTo(404);
    }

    @Test
    void aNameWithABlankIsOneLabel() {
        Metrics metrics = new Metrics("lbmanager", new Shown(() -> status));
        metrics.gauge(
                "members", "", new Metrics.Each<>("load_balancer", () -> List.of("my web"), name -> name), x -> 1);

        assertThat(metrics.text()).contains("members{load_balancer=\"my web\"} 1");
    }

    @Test
    void everyFieldOfStatusJsonIsDocumented() throws Exception {
        status = whole(name -> name);
        Set<String> fields = new TreeSet<>();
        addFields(json(), fields);

        String page = Files.readString(ToolRunner.root().resolve("docs/operating-reference.md"));
        String table = page.substring(page.indexOf("## `/status.json`"), page.indexOf("## Metrics"));
        assertThat(Pattern.compile("`(\\w+)(\\[\\])?`").matcher(table).results().map(field -> field.group(1)))
                .containsAll(fields);
    }

    private static void addFields(JsonElement json, Set<String> fields) {
        if (json.isJsonArray()) {
            json.getAsJsonArray().forEach(element -> addFields(element, fields));
        } else if (json.isJsonObject()) {
            json.getAsJsonObject().entrySet().forEach(field -> {
                fields.add(field.getKey());
                addFields(field.getValue(), fields);
            });
        }
    }

    @Test
    void theLast200ChangesAreKept() {
        ChangeHistory history = new ChangeHistory();
        for (int i = 1; i <= 201; i++) {
            history.add("web", "change " + i, "done");
        }

        assertThat(history.newestFirst())
                .hasSize(200)
                .first()
                .extracting(Status.Change::what)
                .isEqualTo("change 201");
    }

    @Test
    void theContentIsSentWhereItHasChanged() throws Exception {
        String first = events("none");
        String id = first.replaceAll("(?s).*\nid: (\\w+)\n.*", "$1");
        assertThat(first).startsWith("retry: 1000\n").contains("i-1").endsWith("\n\n");
        assertThat(events(id)).isEqualTo("retry: 1000\nid: " + id + "\ndata: \n\n");

        status = status(subject("elb/us-east-1/web", "i-2"));

        await().untilAsserted(() -> assertThat(events(id)).contains("i-2"));
    }

    @Test
    void howeverManyLookOnTheDaemonIsAskedOnceASecond() throws Exception {
        AtomicInteger times = new AtomicInteger();
        try (StatusServer shared = Shown.serve(0, () -> {
            times.incrementAndGet();
            return status;
        })) {
            URI events = URI.create("http://127.0.0.1:" + shared.address().getPort() + "/events");
            long start = System.nanoTime();
            for (int viewer = 0; viewer < 100; viewer++) {
                HttpRequest request = HttpRequest.newBuilder(events).build();
                // Without reading it, as a browser that waits for more does.
                assertThat(http.send(request, BodyHandlers.ofInputStream()).statusCode())
                        .isEqualTo(200);
            }
            assertThat(times.get()).isLessThanOrEqualTo((int) ((System.nanoTime() - start) / 1_000_000_000L) + 1);
        }
    }

    /** @param last the id of the event that the browser had last */
    private String events(String last) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(uri("/events"))
                .header("Last-Event-ID", last)
                .build();
        return http.send(request, BodyHandlers.ofString()).body();
    }

    private static Status status(Status.Subject... subjects) {
        return new Status("", List.of(), List.of(subjects), List.of());
    }

    private static Status.Subject subject(String name, String member) {
        return new Status.Subject(
                name,
                Level.WARNING,
                "1 of 1 members",
                List.of(new Status.Member(
                        member, true, true, Level.WARNING, "out of service", "ELB: it failed 2 checks")),
                "",
                null);
    }

    private JsonObject json() throws Exception {
        return JsonParser.parseString(get("/status.json").body()).getAsJsonObject();
    }

    private HttpResponse<String> get(String path) throws Exception {
        return http.send(HttpRequest.newBuilder(uri(path)).build(), BodyHandlers.ofString());
    }

    private URI uri(String path) {
        return URI.create("http://127.0.0.1:" + server.address().getPort() + path);
    }
}
