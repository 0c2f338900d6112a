package io.github.rollcall.clustercron.ping;

import io.github.rollcall.aws.ProxyVariables;
import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.command.Waits;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Tool;
import io.github.rollcall.tool.internal.HttpCall;
import io.github.rollcall.tool.internal.HttpReply;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.ThreadLimit;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.NullMarked;

/**
 * Reports the start and the exit code of a run to a monitoring service. Requests are sent in the background: the command does not
 * wait for them, and {@link #close} waits for at most {@link #LONGEST_DELAY}. Not thread-safe; for one run.
 */
@NullMarked
public final class Ping implements RunListener {
    /** How long after the end of the command clustercron may still wait for the service. */
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(5);
    /** How long the report of the end waits for the report of the start, so that they arrive in order. */
    private static final Duration WAIT_FOR_START = Duration.ofSeconds(2);
    /** How long the report of the end waits for a response before it is sent again. */
    private static final Duration WAIT_FOR_RESPONSE = Duration.ofSeconds(2);

    /** This is shorter than {@link #WAIT_FOR_RESPONSE}, so a body that never ends causes no second report. */
    private static final Duration WAIT_FOR_BODY = Duration.ofMillis(500);

    private static final Duration FIRST_RETRY_DELAY = Duration.ofMillis(300);
    private static final Duration LONGEST_RETRY_DELAY = Duration.ofMillis(800);

    private final PingUrl url;
    private final ProxyVariables proxies;
    private final UUID run = UUID.randomUUID();
    private final Log log = Log.of("ping");
    private CompletableFuture<?> start = CompletableFuture.completedFuture(true);
    private CompletableFuture<?> end = CompletableFuture.completedFuture(true);
    /** Why the exit code has not been reported, in words that contain no part of the URL. */
    private volatile Optional<String> endFailure = Optional.of("no response within " + Durations.format(LONGEST_DELAY));

    private volatile long finishedAt;
    /** A start that arrived after the end would make the service wait for a second end, so it is not retried then. */
    private volatile boolean isFinished;

    public Ping(PingUrl url, Map<String, String> environment) {
        this.url = url;
        this.proxies = new ProxyVariables(environment);
    }

    @Override
    public void starting() {
        start = inBackground(() -> {
            try {
                retryWhile(() -> !isFinished).run(() -> post("start", ""));
            } catch (RollcallException e) {
                log.warn("could not report the start: " + e.getMessage());
            }
        });
    }

    @Override
    public void finished(RunResult result) {
        isFinished = true;
        finishedAt = System.nanoTime();
        CompletableFuture<?> earlier = start;
        end = inBackground(() -> {
            Waits.completes(earlier, WAIT_FOR_START);
            retryWhile(() -> !timeLeft().isNegative()).run(() -> reportEnd(result));
        });
    }

    private void reportEnd(RunResult result) {
        try {
            postUntilResponse(String.valueOf(result.exit()), result.output());
            endFailure = Optional.empty();
        } catch (RollcallException e) {
            endFailure = Optional.of(String.valueOf(e.getMessage()));
            throw e;
        }
    }

    /** Repeats a request that gets no response. The earlier requests stay open, because the service may only be slow. */
    private void postUntilResponse(String signal, String body) {
        CompletableFuture<Optional<RollcallException>> outcome = new CompletableFuture<>();
        do {
            var _ = inBackground(() -> {
                try {
                    post(signal, body);
                    outcome.complete(Optional.empty());
                } catch (RollcallException e) {
                    outcome.complete(Optional.of(e));
                }
            });
        } while (!Waits.completes(outcome, WAIT_FOR_RESPONSE) && !timeLeft().isNegative());
        Optional<RollcallException> failure = outcome.join();
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    @Override
    public void close() {
        if (isFinished) {
            Waits.completes(end, timeLeft());
            endFailure.ifPresent(reason -> log.error("could not report the exit code: " + reason));
        }
    }

    private Duration timeLeft() {
        return LONGEST_DELAY.minusNanos(System.nanoTime() - finishedAt);
    }

    /** If the job has used up the limit on threads, the request runs on the calling thread. */
    private static CompletableFuture<?> inBackground(Runnable request) {
        try {
            return CompletableFuture.runAsync(
                    request, task -> new DaemonThreads("ping").newThread(task).start());
        } catch (OutOfMemoryError e) {
            Log.of("ping").debug(ThreadLimit.failure(e).getMessage());
            return CompletableFuture.runAsync(request, Runnable::run);
        }
    }

    /** Spreads the attempts over the whole time that is allowed. */
    private static Retry retryWhile(BooleanSupplier isWanted) {
        return Retry.withBackoff(FIRST_RETRY_DELAY, LONGEST_RETRY_DELAY)
                .within(LONGEST_DELAY)
                .clock(System::nanoTime, delay -> {
                    Shutdown.byCode().sleep(delay);
                    return isWanted.getAsBoolean();
                });
    }

    /** Throws every failure as a {@link RollcallException}, because the background threads report no other exception. */
    private void post(String signal, String body) {
        try {
            checkAccepted(send(signal, body));
        } catch (IOException e) {
            throw new RollcallException(ExitCode.UNAVAILABLE, reason(e));
        } catch (OutOfMemoryError e) {
            // The JDK starts a thread for a connection that the server keeps open.
            throw ThreadLimit.failure(e);
        } catch (RollcallException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new RollcallException(ExitCode.SOFTWARE, "internal error: " + typeAndPlace(e));
        }
    }

    private HttpReply send(String signal, String body) throws IOException {
        HttpCall request = HttpCall.post(url.of(signal, run), LONGEST_DELAY, body.getBytes(StandardCharsets.UTF_8))
                .via(proxies::open)
                .header("Content-Type", "text/plain; charset=utf-8")
                .header("User-Agent", "clustercron/" + Tool.version());
        url.authorization().ifPresent(login -> request.header("Authorization", login));
        return request.sendForStatus(WAIT_FOR_BODY);
    }

    /** The hosted healthchecks.io also responds with status 200 to a ping that it ignores, and gives the reason in the body. */
    private static void checkAccepted(HttpReply reply) {
        int status = reply.status();
        if (status / 100 != 2) {
            boolean isTransient = status == 408 || status == 429 || status >= 500;
            throw new RollcallException(isTransient ? ExitCode.UNAVAILABLE : ExitCode.CONFIG, "HTTP status " + status);
        }
        String body = reply.text().strip();
        if (body.equals("OK (not found)")) {
            throw new RollcallException(
                    ExitCode.CONFIG, "the service responded with '" + body + "'; check the UUID in the URL");
        }
        if (body.equals("OK (rate limited)")) {
            throw new RollcallException(ExitCode.UNAVAILABLE, "the service responded with '" + body + "'");
        }
    }

    /** Describes an exception without its message, which can contain the URL. */
    private static String typeAndPlace(RuntimeException e) {
        StackTraceElement[] stack = e.getStackTrace();
        return e.getClass().getName() + (stack.length == 0 ? "" : " at " + stack[0]);
    }

    /** The JDK's messages can contain the URL, so only the type of the exception is used. */
    private static String reason(IOException e) {
        return switch (e) {
            case UnknownHostException _ -> "the host name cannot be resolved";
            case SocketTimeoutException _ -> "the request timed out";
            case SSLException _ -> "the TLS handshake failed; check the server's certificate";
            case ConnectException _ -> "the server is unreachable";
            case IOException _ -> "the connection failed";
        };
    }
}
