package io.github.rollcall.process;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Tool;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * What a daemon serves over HTTP: the page at {@code /}, what renews it at {@code /events} (server-sent events), {@code
 * /status.json}, {@code /metrics}, {@code /healthz} and {@code /readyz}. It changes nothing, and asks the daemon only while it
 * is looked at. Thread-safe.
 */
final class StatusServer implements AutoCloseable {
    private static final String HTML = "text/html; charset=utf-8";
    private static final String TEXT = "text/plain; charset=utf-8";

    /** The fields are those of the records, in their order; documented, they stay. */
    private static final Gson JSON = new GsonBuilder()
            .setPrettyPrinting()
            .serializeNulls()
            .disableHtmlEscaping()
            .registerTypeAdapter(
                    Instant.class, (JsonSerializer<Instant>) (time, type, c) -> new JsonPrimitive(time.toString()))
            .registerTypeAdapter(Status.Level.class, (JsonSerializer<Status.Level>)
                    (level, type, c) -> new JsonPrimitive(level.name().toLowerCase(Locale.ROOT)))
            .create();

    private final Log log = Log.of("http");
    private final String tool;
    private final Monitored daemon;
    private final Metrics metrics;
    private final StatusPage page = new StatusPage();
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool(new DaemonThreads("http"));

    // What events show; guarded by this.

    private Status status;
    private List<Status.Fact> summary = List.of();
    private String content;
    private long readAt;

    /** Serves from now on. @throws IOException when the address cannot be listened on */
    StatusServer(InetSocketAddress address, String tool, Monitored daemon) throws IOException {
        this.tool = tool;
        this.daemon = daemon;
        metrics = new Metrics(tool, daemon);
        // A client that connects and sends nothing is not to hold a thread for good. Seconds; read at the first use.
        System.setProperty("sun.net.httpserver.maxReqTime", "10");
        server = HttpServer.create(address, 0);
        server.setExecutor(threads);
        serve("/", this::page);
        serve("/events", x -> send(x, 200, "text/event-stream", event(x)));
        serve("/status.json", x -> send(x, 200, "application/json", json() + "\n"));
        serve("/metrics", x -> send(x, 200, PrometheusTextFormatWriter.CONTENT_TYPE, metrics.text()));
        serve("/healthz", x -> send(x, 200, TEXT, "ok\n"));
        serve("/readyz", this::readiness);
        server.start();
        log.info("listening", "address", address());
    }

    /** The port is the real one also where 0 was asked for. */
    InetSocketAddress address() {
        return server.getAddress();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private void serve(String path, HttpHandler handler) {
        server.createContext(path, x -> {
            try (x) {
                if (!x.getRequestMethod().matches("GET|HEAD")) {
                    x.getResponseHeaders().set("Allow", "GET, HEAD");
                    send(x, 405, TEXT, "this page changes nothing: only GET\n");
                } else if (!List.of(path, path + "/").contains(x.getRequestURI().getPath())) {
                    // The server gives a path all that begin with it.
                    send(x, 404, TEXT, "not found\n");
                } else {
                    handler.handle(x);
                }
            } catch (RuntimeException | Error e) {
                // Also memory that a page is too large for: a question ends no tool.
                log.warn("internal error: " + e, "path", path);
                log.trace(e);
            }
        });
    }

    private void page(HttpExchange x) throws IOException {
        String nonce = UUID.randomUUID().toString();
        x.getResponseHeaders().set("Content-Security-Policy", StatusPage.contentSecurityPolicy(nonce));
        Status now = daemon.status();
        send(x, 200, HTML, page.page(tool, now, daemon.summary(now), nonce));
    }

    private String json() {
        JsonObject all = new JsonObject();
        all.addProperty("tool", tool);
        all.addProperty("version", Tool.version());
        all.addProperty("time", Instant.now().toString());
        all.asMap().putAll(JSON.toJsonTree(daemon.status()).getAsJsonObject().asMap());
        return JSON.toJson(all);
    }

    private void readiness(HttpExchange x) throws IOException {
        String why = daemon.notReadyBecause();
        send(x, why == null ? 200 : 503, TEXT, (why == null ? "ok" : why) + "\n");
    }

    /**
     * One event, with the page's content unless the browser has it: it names the id of its last event, and asks again after a second.
     * The daemon is asked at most once a second, however many have the page open.
     */
    private synchronized String event(HttpExchange x) {
        if (status == null || System.nanoTime() - readAt > TimeUnit.SECONDS.toNanos(1)) {
            status = daemon.status();
            summary = daemon.summary(status);
            content = null;
            readAt = System.nanoTime();
        }
        String id = Integer.toHexString(Objects.hash(status, summary));
        boolean isNews = !id.equals(x.getRequestHeaders().getFirst("Last-Event-ID"));
        if (isNews && content == null) {
            content = page.content(status, summary).replaceAll("\\R", "\ndata: ");
        }
        return "retry: 1000\nid: " + id + "\ndata: " + (isNews ? content : "") + "\n\n";
    }

    private static void send(HttpExchange x, int code, String type, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        x.getResponseHeaders().set("Content-Type", type);
        x.getResponseHeaders().set("Cache-Control", "no-store");
        x.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
        boolean isHead = x.getRequestMethod().equals("HEAD");
        x.sendResponseHeaders(code, isHead ? -1 : body.length);
        if (!isHead) {
            x.getResponseBody().write(body);
        }
    }
}
