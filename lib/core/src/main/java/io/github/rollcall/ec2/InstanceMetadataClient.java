package io.github.rollcall.ec2;

import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.HostNetwork;
import io.github.rollcall.tool.internal.HttpCall;
import io.github.rollcall.tool.internal.HttpReply;
import io.github.rollcall.tool.internal.HttpUrls;
import io.github.rollcall.tool.internal.ResponseTooLargeException;
import io.github.rollcall.tool.internal.Retry;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A client for version 2 of the EC2 instance metadata service (IMDSv2). It is thread-safe.
 *
 * <p>The SDK's client is not used, because it does not report whether the token request or another request timed out.
 * A token request that times out is the symptom of a hop limit that is too low for a container.
 */
@NullMarked
public final class InstanceMetadataClient {
    private static final String ENDPOINT = "AWS_EC2_METADATA_SERVICE_ENDPOINT";
    private static final String TIMEOUT = "AWS_METADATA_SERVICE_TIMEOUT";
    private static final String ATTEMPTS = "AWS_METADATA_SERVICE_NUM_ATTEMPTS";
    private static final String USE_OPTIONS = "specify --instance-id and --region";
    private static final String TOKEN_PATH = "api/token";

    private static final Duration TOKEN_LIFETIME = Duration.ofMinutes(5);
    private static final Duration TOKEN_REUSE = Duration.ofMinutes(4);

    private static final int FEWEST_ATTEMPTS = 3;
    private static final Duration FIRST_DELAY = Duration.ofMillis(100);
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(1);

    /** A service that throttles or returns errors exists, so it is retried for this long. */
    private static final Duration RETRY_ERRORS = Duration.ofSeconds(6);

    /** A service that does not respond may not exist, as on a host outside EC2, so it is retried only this long. */
    private static final Duration RETRY_UNREACHABLE = Duration.ofSeconds(2);

    private record Token(String value, long obtainedNanos) {}

    private record Response(int status, String body) {}

    private final Map<String, String> environment;
    private volatile @Nullable Token token;
    private volatile @Nullable InstanceIdentity identity;

    /**
     * Creates a client without sending a request.
     *
     * @param environment the variables that locate and configure the service
     */
    public InstanceMetadataClient(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Returns a client that takes each variable that is not set in the environment from these defaults. */
    public InstanceMetadataClient withDefaults(Map<String, String> defaults) {
        Map<String, String> merged = new HashMap<>(environment);
        defaults.forEach((name, value) -> merged.merge(name, value, (set, other) -> set.isBlank() ? other : set));
        return merged.equals(environment) ? this : new InstanceMetadataClient(merged);
    }

    /**
     * Returns this instance's identity, which is cached after the first success. Transient failures are retried with
     * backoff for a few seconds.
     *
     * @throws RollcallException if the service is unreachable, is disabled or refuses the request
     */
    public InstanceIdentity identity() {
        InstanceIdentity known = identity;
        if (known == null) {
            known = retrying(this::readIdentity);
            identity = known;
        }
        return known;
    }

    /**
     * Reads one item, with a single attempt. The token is cached, and is renewed once if the service rejects it.
     *
     * @param path the path below {@code /latest/meta-data/}, such as {@code spot/instance-action}
     * @return the item without surrounding white space, or empty if the service reports that it does not exist
     * @throws RollcallException if the request failed, so that it is unknown whether the item exists
     */
    public Optional<String> read(String path) {
        String item = "meta-data/" + path;
        Token cached = token;
        boolean isReusable = cached != null && System.nanoTime() - cached.obtainedNanos() < TOKEN_REUSE.toNanos();
        Response response = get(item, cached != null && isReusable ? cached : newToken());
        if (response.status() == 401 && isReusable) {
            response = get(item, newToken());
        }
        return response.status() == 404 ? Optional.empty() : Optional.of(body(response, item));
    }

    /**
     * Reads one item as {@link #read} does, and retries transient failures with backoff for a few seconds.
     *
     * @throws RollcallException if the last attempt failed
     */
    public Optional<String> readWithRetries(String path) {
        return retrying(() -> read(path));
    }

    /** Returns true if {@code AWS_EC2_METADATA_DISABLED} forbids the use of the service. */
    public boolean isDisabled() {
        return variable("AWS_EC2_METADATA_DISABLED").equalsIgnoreCase("true");
    }

    /** Returns the base URL of the service without a trailing slash. */
    public String endpoint() {
        String url = variable(ENDPOINT);
        if (url.isEmpty()) {
            String mode = variable(ENDPOINT + "_MODE");
            boolean isIpv6 = mode.isEmpty()
                    ? !HostNetwork.current().mayReach(new byte[] {(byte) 169, (byte) 254, (byte) 169, (byte) 254})
                    : mode.equalsIgnoreCase("IPv6");
            return isIpv6 ? "http://[fd00:ec2::254]" : "http://169.254.169.254";
        }
        int end = url.length();
        while (end > 0 && url.charAt(end - 1) == '/') {
            end--;
        }
        return url.substring(0, end);
    }

    private InstanceIdentity readIdentity() {
        String id = read("instance-id")
                .filter(text -> text.matches("[a-zA-Z0-9-]{1,64}"))
                .orElseThrow(() -> failure(ExitCode.UNAVAILABLE, "returned no instance id"));
        // Most instances have no IPv6 address. An emulator may return something else, which is ignored.
        String ipv6 = read("ipv6")
                .map(IpAddress::canonical)
                .filter(address -> address.contains(":"))
                .orElse(null);
        return new InstanceIdentity(
                id, read("local-ipv4").orElse(null), read("placement/region").orElse(null), ipv6);
    }

    private <T> T retrying(Supplier<T> attempt) {
        return Retry.withBackoff(FIRST_DELAY, LONGEST_DELAY)
                .atLeast(Math.max(FEWEST_ATTEMPTS, positiveNumber(ATTEMPTS)))
                .within(e -> e.getCause() instanceof IOException ? RETRY_UNREACHABLE : RETRY_ERRORS)
                .get(attempt);
    }

    private Token newToken() {
        token = null;
        long now = System.nanoTime();
        String seconds = Long.toString(TOKEN_LIFETIME.toSeconds());
        Response response = request(TOKEN_PATH, "X-aws-ec2-metadata-token-ttl-seconds", seconds);
        String value = body(response, TOKEN_PATH);
        if (value.isEmpty() || !value.chars().allMatch(c -> c > ' ' && c < 0x7F)) {
            throw failure(ExitCode.UNAVAILABLE, "returned a malformed token");
        }
        Token fresh = new Token(value, now);
        token = fresh;
        return fresh;
    }

    private Response get(String path, Token with) {
        return request(path, "X-aws-ec2-metadata-token", with.value());
    }

    private Response request(String path, String header, String value) {
        Duration timeout = Duration.ofSeconds(Math.max(1, positiveNumber(TIMEOUT)));
        try {
            HttpCall call =
                    path.equals(TOKEN_PATH) ? HttpCall.put(url(path), timeout) : HttpCall.get(url(path), timeout);
            HttpReply reply = call.header(header, value).send();
            return new Response(reply.status(), reply.text().strip());
        } catch (ResponseTooLargeException e) {
            throw failure(ExitCode.UNAVAILABLE, "returned more than 64 KiB for /latest/" + path);
        } catch (IOException e) {
            Log.of("metadata").debug("request failed", "path", path, "error", RollcallException.reason(e));
            throw unreachable(e, path, timeout);
        }
    }

    private URI url(String path) {
        if (isDisabled()) {
            throw RollcallException.withRemedy(
                    ExitCode.CONFIG,
                    "the metadata service is turned off by AWS_EC2_METADATA_DISABLED",
                    USE_OPTIONS,
                    null);
        }
        if (HttpUrls.parse(endpoint()).isEmpty()) {
            throw new RollcallException(
                    ExitCode.CONFIG, ENDPOINT + " is " + Printable.quote(endpoint()) + ": expected an http URL");
        }
        try {
            return URI.create(endpoint() + "/latest/" + path);
        } catch (IllegalArgumentException e) {
            // A path may contain a name from an earlier response.
            throw failure(ExitCode.UNAVAILABLE, "cannot be queried for " + Printable.quote(path));
        }
    }

    private String body(Response response, String path) {
        int status = response.status();
        if (status == 200) {
            return response.body();
        }
        String what = "returned HTTP " + status + " for /latest/" + path;
        if (status == 401 || status == 403) {
            String remedy = "check whether it is turned off, or specify --instance-id";
            throw RollcallException.withRemedy(ExitCode.REFUSED, subject() + what, remedy, null);
        }
        throw failure(ExitCode.UNAVAILABLE, what);
    }

    /** The advice about the hop limit is part of the problem, because it also applies to callers without these options. */
    private RollcallException unreachable(IOException e, String path, Duration timeout) {
        String what;
        String remedy = "if this host is not an EC2 instance, " + USE_OPTIONS;
        if (!(e instanceof SocketTimeoutException)) {
            what = "is unreachable (" + e.getMessage() + ")";
        } else if (path.equals(TOKEN_PATH)) {
            what = "did not respond to the token request within " + Durations.format(timeout)
                    + "; in a bridged container, the likely cause is the hop limit;"
                    + " see docs/operating-reference.md#this-instance";
            remedy = "alternatively, " + USE_OPTIONS;
        } else {
            what = "did not respond within " + Durations.format(timeout);
        }
        return RollcallException.withRemedy(ExitCode.UNAVAILABLE, subject() + what, remedy, e);
    }

    /** Returns the variable's value, or 0 if it is not a whole number of at most three digits. */
    private int positiveNumber(String name) {
        String text = variable(name);
        return text.matches("\\d{1,3}") ? Integer.parseInt(text) : 0;
    }

    private String variable(String name) {
        return environment.getOrDefault(name, "").strip();
    }

    private RollcallException failure(int exit, String what) {
        return new RollcallException(exit, subject() + what);
    }

    private String subject() {
        return "the metadata service at " + endpoint() + " ";
    }
}
