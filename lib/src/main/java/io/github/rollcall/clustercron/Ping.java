package io.github.rollcall.clustercron;

import io.github.rollcall.aws.ProxyVariables;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.NullMarked;

/**
 * Reports the start and the exit code of a run to a monitoring service. Requests are sent in the background: the command does not
 * wait for them, and {@link #close} waits for at most {@link #LONGEST_DELAY}. Not thread-safe; for one run.
 */
@NullMarked
final class Ping implements RunListener {
    /** How long after the end of the command clustercron may still wait for the service. */
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(5);
    /** How long the report of the end waits for the report of the start, so that they arrive in order. */
    private static final Duration WAIT_FOR_START = Duration.ofSeconds(2);

    private static final Duration RETRY_DELAY = Duration.ofMillis(300);
    private static final int ATTEMPTS = 3;

    /** Why a request failed, in words that contain no part of the URL. */
    private record Failure(String reason, boolean isTransient) {}

    private final PingUrl url;
    private final ProxyVariables proxies;
    private final UUID run = UUID.randomUUID();
    private final Log log = Log.of("ping");
    private CompletableFuture<Optional<Failure>> start = CompletableFuture.completedFuture(Optional.empty());
    private CompletableFuture<Optional<Failure>> end = CompletableFuture.completedFuture(Optional.empty());
    private long finishedAt;
    /** A start that arrived after the end would make the service wait for a second end, so it is not retried then. */
    private volatile boolean isFinished;

    Ping(PingUrl url, Map<String, String> environment) {
        this.url = url;
        this.proxies = new ProxyVariables(environment);
    }

    @Override
    public void starting() {
        start = inBackground(() -> {
            Optional<Failure> failure = send("start", "", () -> !isFinished);
            failure.ifPresent(f -> log.warn("could not report the start: " + f.reason()));
            return failure;
        });
    }

    @Override
    public void finished(RunResult result) {
        isFinished = true;
        finishedAt = System.nanoTime();
        CompletableFuture<?> earlier = start;
        end = inBackground(() -> {
            Waits.completes(earlier, WAIT_FOR_START);
            return send(String.valueOf(result.exit()), result.output(), () -> true);
        });
    }

    @Override
    public void close() {
        if (isFinished) {
            Waits.completes(end, LONGEST_DELAY.minusNanos(System.nanoTime() - finishedAt));
            end.exceptionally(e -> Optional.of(new Failure("internal error", false)))
                    .getNow(Optional.of(new Failure("no response within " + Durations.format(LONGEST_DELAY), true)))
                    .ifPresent(failure -> log.error("could not report the exit code: " + failure.reason()));
        }
    }

    private static CompletableFuture<Optional<Failure>> inBackground(Supplier<Optional<Failure>> request) {
        return CompletableFuture.supplyAsync(
                request, task -> new DaemonThreads("ping").newThread(task).start());
    }

    private Optional<Failure> send(String signal, String body, BooleanSupplier mayRetry) {
        Optional<Failure> failure = post(signal, body);
        for (int i = 1; i < ATTEMPTS && failure.filter(Failure::isTransient).isPresent(); i++) {
            LockSupport.parkNanos(RETRY_DELAY.toNanos());
            if (!mayRetry.getAsBoolean()) {
                break;
            }
            failure = post(signal, body);
        }
        return failure;
    }

    private Optional<Failure> post(String signal, String body) {
        try {
            HttpURLConnection request = proxies.open(url.of(signal, run));
            try {
                int status = exchange(request, body.getBytes(StandardCharsets.UTF_8));
                return status / 100 == 2
                        ? Optional.empty()
                        : Optional.of(new Failure("HTTP status " + status, status == 429 || status >= 500));
            } finally {
                request.disconnect();
            }
        } catch (IOException e) {
            return Optional.of(new Failure(reason(e), true));
        } catch (RollcallException invalidProxy) {
            return Optional.of(new Failure(String.valueOf(invalidProxy.getMessage()), false));
        }
    }

    private int exchange(HttpURLConnection request, byte[] body) throws IOException {
        request.setConnectTimeout((int) LONGEST_DELAY.toMillis());
        request.setReadTimeout((int) LONGEST_DELAY.toMillis());
        // A redirect could send the job's output to another host.
        request.setInstanceFollowRedirects(false);
        request.setRequestMethod("POST");
        request.setRequestProperty("Content-Type", "text/plain; charset=utf-8");
        request.setRequestProperty("User-Agent", "clustercron/" + Tool.version());
        url.authorization().ifPresent(login -> request.setRequestProperty("Authorization", login));
        request.setDoOutput(true);
        try (OutputStream out = request.getOutputStream()) {
            out.write(body);
        }
        return request.getResponseCode();
    }

    /** The JDK's messages can contain the URL, so only the type of the exception is used. */
    private static String reason(IOException e) {
        if (e instanceof UnknownHostException) {
            return "the host name cannot be resolved";
        }
        if (e instanceof SocketTimeoutException) {
            return "the request timed out";
        }
        if (e instanceof SSLException) {
            return "the TLS handshake failed; check the server's certificate";
        }
        return e instanceof ConnectException ? "the server is unreachable" : "the connection failed";
    }
}
