package io.github.rollcall.harness;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.function.ToIntBiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * A load balancer with one target group that forwards real requests. It stands in for the group's registration and
 * health calls, and sends each request to the port of the next member on the loopback address.
 *
 * <p>As in AWS, a deregistered member keeps receiving new requests for a while and is shown as draining meanwhile. A
 * member can be registered on several ports. There are no health checks, because they take longer than the events
 * that tests simulate. Thread-safe.
 */
@NullMarked
public final class TrafficBalancer implements AutoCloseable {
    /** The group's own port, which is also that of {@link Moto#targetGroup}. */
    public static final int GROUP_PORT = 8080;

    /** {@code --check} tests its permissions with this ID, which no instance has. */
    private static final String NO_INSTANCE = "i-00000000000000000";

    private record Member(String id, int port) {}

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Set<Member> members = new LinkedHashSet<>();
    private final Map<Member, Long> deregisteredAt = new HashMap<>();
    private final Map<Member, Long> registeredAt = new HashMap<>();
    private final int groupPort;
    private final ToIntBiFunction<String, Integer> loopbackPort;
    private Duration delay = Duration.ZERO;
    private Optional<Duration> propagation = Optional.empty();
    private int turn;
    private Predicate<Member> isFailing = _ -> false;

    /** Starts it, and makes the proxy send it the registration and health calls of every target group. */
    public TrafficBalancer(AwsProxy aws) {
        this(aws, GROUP_PORT, (id, port) -> port);
    }

    /**
     * Starts it for members that do not listen on the loopback address.
     *
     * @param loopbackPort returns the port on the loopback address that leads to a member's ID and port
     */
    public TrafficBalancer(AwsProxy aws, int groupPort, ToIntBiFunction<String, Integer> loopbackPort) {
        this.groupPort = groupPort;
        this.loopbackPort = loopbackPort;
        try {
            server = HttpServer.create(Ports.loopback(), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.setExecutor(threads);
        server.createContext("/", this::handleApiCall);
        server.createContext("/traffic", this::forward);
        server.start();
        URI api = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        List.of("RegisterTargets", "DeregisterTargets", "DescribeTargetHealth")
                .forEach(operation -> aws.route(operation, api));
    }

    /** Sets how long a deregistration takes to have an effect. This also applies to drains that are in progress. */
    public synchronized TrafficBalancer deregistrationDelay(Duration time) {
        delay = time;
        return this;
    }

    /**
     * Makes each later change take effect after this time. Until then, a new member is shown as initial and gets no requests. After it,
     * a deregistered member gets no requests, but is shown as draining for the rest of the deregistration delay.
     */
    public synchronized TrafficBalancer propagation(Duration time) {
        propagation = Optional.of(time);
        registeredAt.clear();
        return this;
    }

    /** Shows every registered member as unhealthy. They still get requests, because AWS then fails open. */
    public synchronized void failHealthChecks() {
        isFailing = _ -> true;
    }

    /** Like {@link #failHealthChecks}, but only for the members on this port. */
    public synchronized void failHealthChecksOn(int wrongPort) {
        isFailing = member -> member.port == wrongPort;
    }

    /** Like {@link #failHealthChecks}, but only for the instances whose IDs match at the time of a read. */
    public synchronized void failHealthChecksOf(Predicate<String> ids) {
        isFailing = member -> ids.test(member.id);
    }

    /** Undoes {@link #failHealthChecks}. */
    public synchronized void passHealthChecks() {
        isFailing = _ -> false;
    }

    /** Returns the URL for clients. A request gets status 502 if its member does not respond, or 503 without members. */
    public URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/traffic");
    }

    /** Returns the members that are registered and not draining, as {@code ID:PORT}. */
    public synchronized List<String> registered() {
        return members.stream()
                .filter(member -> !deregisteredAt.containsKey(member))
                .map(member -> member.id + ":" + member.port)
                .toList();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private synchronized List<Member> routed() {
        long now = System.nanoTime();
        members.removeIf(member -> deregisteredAt.containsKey(member)
                && now - deregisteredAt.getOrDefault(member, now) >= delay.toNanos());
        return List.copyOf(members);
    }

    private synchronized boolean isPending(Map<Member, Long> changes, Member member) {
        Long changedAt = changes.get(member);
        return changedAt != null
                && propagation
                        .filter(time -> System.nanoTime() - changedAt < time.toNanos())
                        .isPresent();
    }

    private synchronized boolean getsRequests(Member member) {
        return deregisteredAt.containsKey(member)
                ? propagation.isEmpty() || isPending(deregisteredAt, member)
                : !isPending(registeredAt, member);
    }

    private synchronized Optional<Member> next() {
        List<Member> routed = routed().stream().filter(this::getsRequests).toList();
        return routed.isEmpty() ? Optional.empty() : Optional.of(routed.get(turn++ % routed.size()));
    }

    private void forward(HttpExchange exchange) throws IOException {
        Optional<Member> member = next();
        if (member.isEmpty()) {
            respond(exchange, 503, "no member");
            return;
        }
        int port = loopbackPort.applyAsInt(member.get().id, member.get().port);
        HttpURLConnection backend = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port).toURL().openConnection(Proxy.NO_PROXY);
        String body;
        try (InputStream in = backend.getInputStream()) {
            body = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            respond(exchange, 502, "bad gateway");
            return;
        }
        respond(exchange, 200, body);
    }

    private void handleApiCall(HttpExchange exchange) throws IOException {
        Map<String, String> form = new HashMap<>();
        for (String pair :
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8).split("&", -1)) {
            String[] parts = pair.split("=", 2);
            form.put(parts[0], parts.length == 2 ? URLDecoder.decode(parts[1], StandardCharsets.UTF_8) : "");
        }
        String action = form.getOrDefault("Action", "");
        Set<Member> named = new LinkedHashSet<>();
        for (int i = 1; form.containsKey("Targets.member." + i + ".Id"); i++) {
            String prefix = "Targets.member." + i;
            named.add(new Member(
                    form.getOrDefault(prefix + ".Id", ""),
                    Integer.parseInt(form.getOrDefault(prefix + ".Port", String.valueOf(groupPort)))));
        }
        if (named.stream().anyMatch(member -> member.id.equals(NO_INSTANCE))) {
            IamProxy.Response refusal = IamProxy.Response.error(
                    400, "InvalidTarget", "The following targets are not valid instances: '" + NO_INSTANCE + "'");
            respond(exchange, refusal.status(), refusal.xml());
            return;
        }
        respond(
                exchange,
                200,
                "<%1$sResponse><%1$sResult>%2$s</%1$sResult></%1$sResponse>".formatted(action, apply(action, named)));
    }

    private synchronized String apply(String action, Set<Member> named) {
        List<Member> routed = routed();
        if (action.equals("RegisterTargets")) {
            named.stream()
                    .filter(member -> !members.contains(member) || deregisteredAt.containsKey(member))
                    .forEach(member -> registeredAt.put(member, System.nanoTime()));
            members.addAll(named);
            deregisteredAt.keySet().removeAll(named);
            return "";
        }
        if (action.equals("DeregisterTargets")) {
            named.forEach(member -> deregisteredAt.putIfAbsent(member, System.nanoTime()));
            return "";
        }
        return (named.isEmpty() ? routed : named)
                .stream()
                        .map(this::describe)
                        .collect(Collectors.joining("", "<TargetHealthDescriptions>", "</TargetHealthDescriptions>"));
    }

    private synchronized String describe(Member member) {
        String health = "<State>healthy</State>";
        if (!members.contains(member)) {
            health = "<State>unused</State><Reason>Target.NotRegistered</Reason>";
        } else if (deregisteredAt.containsKey(member)) {
            health = "<State>draining</State><Reason>Target.DeregistrationInProgress</Reason>";
        } else if (isPending(registeredAt, member)) {
            health = "<State>initial</State><Reason>Elb.RegistrationInProgress</Reason>";
        } else if (isFailing.test(member)) {
            health = "<State>unhealthy</State><Reason>Target.FailedHealthChecks</Reason>";
        }
        return "<member><Target><Id>%s</Id><Port>%d</Port></Target><TargetHealth>%s</TargetHealth></member>"
                .formatted(member.id, member.port, health);
    }

    private static void respond(HttpExchange exchange, int status, String text) throws IOException {
        try (exchange) {
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
