package io.github.rollcall.harness;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The instance metadata service, version 2 only: a token by PUT with a time to live, then GETs with the token, 401
 * without. It can be told to misbehave. Thread-safe.
 */
public final class MetadataServer implements AutoCloseable {
    /** What can be wrong with it. */
    public enum Mood {
        /** As on EC2. */
        WELL,
        /** Never answers a token request, as behind one network hop too many. */
        SILENT_ON_TOKENS,
        /** Gives tokens and answers nothing else. */
        SILENT_ON_DATA,
        /** Says 401 whatever the token. */
        UNAUTHORIZED,
        /** Says 403, as when it is turned off for the instance. */
        TURNED_OFF,
        /** Responds with 429, as when it throttles. */
        THROTTLED,
        /** Answers 500. */
        BROKEN,
        /** Answers everything with a page of HTML. */
        GARBAGE
    }

    /** The path of the Spot interruption notice. */
    public static final String SPOT = "/latest/meta-data/spot/instance-action";

    /** The path of the target lifecycle state. */
    public static final String TARGET_STATE = "/latest/meta-data/autoscaling/target-lifecycle-state";

    /** The path of the rebalance recommendation. */
    public static final String REBALANCE = "/latest/meta-data/events/recommendations/rebalance";

    /** The path of the scheduled events. */
    public static final String MAINTENANCE = "/latest/meta-data/events/maintenance/scheduled";

    private final Map<String, AtomicInteger> requests = new ConcurrentHashMap<>();
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, String> data = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> failures = new ConcurrentHashMap<>();
    private final Set<String> tokens = ConcurrentHashMap.newKeySet();
    private final Set<String> denied = ConcurrentHashMap.newKeySet();
    private final AtomicInteger withoutToken = new AtomicInteger();
    private volatile Mood mood = Mood.WELL;
    private volatile boolean closesConnections;

    private MetadataServer() {
        try {
            server = HttpServer.create(Ports.loopback(), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    /** The service of one instance. */
    public static MetadataServer of(String instanceId, String privateIp) {
        MetadataServer server = new MetadataServer();
        server.data.put("/latest/meta-data/instance-id", instanceId);
        server.data.put("/latest/meta-data/local-ipv4", privateIp);
        server.data.put("/latest/meta-data/placement/region", Moto.REGION);
        return server;
    }

    /** Gives the instance a role with these credentials. */
    public MetadataServer withRole(String accessKey, String secretKey, String sessionToken) {
        String list = "/latest/meta-data/iam/security-credentials/";
        data.put(list, "role");
        data.put(list + "role", """
                {"Code": "Success", "Type": "AWS-HMAC", "AccessKeyId": "%s", "SecretAccessKey": "%s", "Token": "%s",
                 "LastUpdated": "2026-01-01T00:00:00Z", "Expiration": "2126-01-01T00:00:00Z"}
                """.formatted(accessKey, secretKey, sessionToken));
        return this;
    }

    /** Answers a path with this text. */
    public MetadataServer with(String path, String text) {
        data.put(path, text);
        return this;
    }

    /** Responds to a path with 404 again, which ends a notice. */
    public MetadataServer without(String path) {
        data.remove(path);
        return this;
    }

    /** Announces a Spot interruption. The action is {@code terminate}, {@code stop} or {@code hibernate}. */
    public MetadataServer spotNotice(String action, Instant time) {
        return with(
                SPOT, "{\"action\": \"%s\", \"time\": \"%s\"}".formatted(action, time.truncatedTo(ChronoUnit.SECONDS)));
    }

    /** Sets the target lifecycle state, such as {@code InService}, {@code Terminated} or {@code Warmed:Stopped}. */
    public MetadataServer targetState(String state) {
        return with(TARGET_STATE, state);
    }

    /** Recommends a rebalance that was issued at the given time. */
    public MetadataServer rebalanceNotice(Instant issued) {
        return with(REBALANCE, "{\"noticeTime\": \"%s\"}".formatted(issued.truncatedTo(ChronoUnit.SECONDS)));
    }

    /** Lists one scheduled event, such as {@code system-reboot}, in a state such as {@code active} or {@code canceled}. */
    public MetadataServer scheduledEvent(String code, String state, Instant notBefore) {
        String start = DateTimeFormatter.RFC_1123_DATE_TIME
                .format(notBefore.atOffset(ZoneOffset.UTC))
                .substring("Mon, ".length());
        return with(MAINTENANCE, """
                [{"NotBefore": "%s", "Code": "%s", "Description": "scheduled event",
                  "EventId": "instance-event-0123456789abcdef0", "State": "%s"}]
                """.formatted(start, code, state));
    }

    /** Invalidates every token, as a stop and start of the instance does. */
    public MetadataServer forgetTokens() {
        tokens.clear();
        return this;
    }

    /** Closes the connection after each response, as EC2 does. */
    public MetadataServer closingConnections() {
        closesConnections = true;
        return this;
    }

    /** Returns the number of requests for a path so far. A test can wait for further polls with it. */
    public int requests(String path) {
        return requests.getOrDefault(path, new AtomicInteger()).get();
    }

    /** Answers a path with 503 that often. */
    public MetadataServer failing(String path, int times) {
        failures.put(path, new AtomicInteger(times));
        return this;
    }

    /** Responds with 403 to every path that starts with this text, as a filtering proxy does. */
    public MetadataServer denying(String prefix) {
        denied.add(prefix);
        return this;
    }

    /** From now on it behaves like this. */
    public MetadataServer is(Mood next) {
        mood = next;
        return this;
    }

    /** Where it listens; for {@code AWS_EC2_METADATA_SERVICE_ENDPOINT}. */
    public URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /** How many GETs for metadata came without a token, as IMDSv1 would send them. */
    public int requestsWithoutToken() {
        return withoutToken.get();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private void handle(HttpExchange exchange) throws IOException {
        if (closesConnections) {
            exchange.getResponseHeaders().set("Connection", "close");
        }
        requests.computeIfAbsent(exchange.getRequestURI().getPath(), path -> new AtomicInteger())
                .incrementAndGet();
        boolean forToken = exchange.getRequestMethod().equals("PUT")
                && exchange.getRequestURI().getPath().equals("/latest/api/token");
        switch (mood) {
            case SILENT_ON_TOKENS -> silence();
            case SILENT_ON_DATA -> {
                if (!forToken) {
                    silence();
                }
            }
            case TURNED_OFF -> {
                answer(exchange, 403, "Forbidden");
                return;
            }
            case THROTTLED -> {
                answer(exchange, 429, "Too Many Requests");
                return;
            }
            case BROKEN -> {
                answer(exchange, 500, "Internal Server Error");
                return;
            }
            default -> {}
        }
        if (forToken) {
            giveToken(exchange);
        } else {
            giveData(exchange);
        }
    }

    private void giveToken(HttpExchange exchange) throws IOException {
        if (exchange.getRequestHeaders().getFirst("X-aws-ec2-metadata-token-ttl-seconds") == null) {
            answer(exchange, 400, "Bad Request");
            return;
        }
        String token = UUID.randomUUID().toString();
        tokens.add(token);
        answer(exchange, 200, token);
    }

    private void giveData(HttpExchange exchange) throws IOException {
        String token = exchange.getRequestHeaders().getFirst("X-aws-ec2-metadata-token");
        if (token == null || !tokens.contains(token)) {
            // A client of a closed server can reach this one if the port is reused.
            // It sends another path or an unknown token.
            if (token == null && exchange.getRequestURI().getPath().startsWith("/latest/")) {
                withoutToken.incrementAndGet();
            }
            answer(exchange, 401, "Unauthorized");
        } else if (mood == Mood.UNAUTHORIZED) {
            answer(exchange, 401, "Unauthorized");
        } else if (denied.stream().anyMatch(exchange.getRequestURI().getPath()::startsWith)) {
            answer(exchange, 403, "Forbidden");
        } else if (mood == Mood.GARBAGE) {
            answer(exchange, 200, "<html>please log in</html>");
        } else if (failures.getOrDefault(exchange.getRequestURI().getPath(), new AtomicInteger())
                        .getAndDecrement()
                > 0) {
            answer(exchange, 503, "Service Unavailable");
        } else {
            String text = data.get(exchange.getRequestURI().getPath());
            answer(exchange, text == null ? 404 : 200, text == null ? "Not Found" : text);
        }
    }

    private static void silence() {
        try {
            Thread.sleep(Long.MAX_VALUE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        try (exchange) {
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
