package io.github.rollcall.harness;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/** A real Prometheus that scrapes every second, until it is closed. */
public final class PrometheusServer implements AutoCloseable {
    private static final String PACKAGE = "prometheus-whole";

    private final int port;
    private final Path folder;
    private final Process process;

    private PrometheusServer(int port, Path folder, Process process) {
        this.port = port;
        this.folder = folder;
        this.process = process;
    }

    /** Why there is none here, or null. */
    public static String whyNot() {
        return List.of("prometheus", "promtool").stream()
                        .allMatch(name -> Files.isExecutable(Path.of(Servers.program(PACKAGE, name))) || onPath(name))
                ? null
                : "no Prometheus here: tests/servers prometheus_tools fetches it on Debian";
    }

    private static boolean onPath(String program) {
        return List.of(System.getenv("PATH").split(":")).stream()
                .anyMatch(path -> Files.isExecutable(Path.of(path, program)));
    }

    /** Prometheus' own tool. */
    public static String promtool() {
        return Servers.program(PACKAGE, "promtool");
    }

    /** Starts it. @param targets what it scrapes, as {@code HOST:PORT} */
    public static PrometheusServer start(Collection<String> targets) {
        try {
            int port = Ports.next();
            Path folder = Servers.newFolder("prometheus");
            String quoted = targets.stream().map(t -> "'" + t + "'").collect(Collectors.joining(", "));
            Path configuration = Files.writeString(folder.resolve("prometheus.yml"), """
                            global: {scrape_interval: 1s}
                            scrape_configs:
                              - job_name: rollcall
                                static_configs: [{targets: [%s]}]
                            """.formatted(quoted));
            Process process = Servers.start(
                    new ProcessBuilder(
                            Servers.program(PACKAGE, "prometheus"),
                            "--config.file=" + configuration,
                            "--storage.tsdb.path=" + folder.resolve("data"),
                            "--web.listen-address=127.0.0.1:" + port),
                    port);
            PrometheusServer server = new PrometheusServer(port, folder, process);
            // It listens before it can answer.
            Awaitility.await().until(() -> server.get("/-/ready").statusCode() == 200);
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What it answers to a query, just now. @throws IllegalStateException when it is none */
    public JsonArray query(String expression) {
        String body = get("/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
                .body();
        JsonObject answer = JsonParser.parseString(body).getAsJsonObject();
        if (!answer.get("status").getAsString().equals("success")) {
            throw new IllegalStateException(expression + ": " + body);
        }
        return answer.getAsJsonObject("data").getAsJsonArray("result");
    }

    /** Its targets and why it cannot scrape them, as it says itself. */
    public String targets() {
        return get("/api/v1/targets").body();
    }

    private HttpResponse<String> get(String path) {
        try {
            return HttpClient.newHttpClient()
                    .send(
                            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                    .build(),
                            BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        Servers.stop(process);
        Servers.delete(folder);
    }
}
