package io.github.rollcall.harness.traffic;

import io.github.rollcall.harness.ToolRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/** Sends requests to a loopback port at a constant rate, without waiting for responses. A tenth of them take 2 seconds. */
final class Requests implements AutoCloseable {
    static final int PER_SECOND = 30;

    private static final Duration SLOW = Duration.ofSeconds(2);

    /** This is enough for 15 minutes at the usual rate. A scene that needs more requests has hung. */
    private static final int MOST = 15 * 60 * PER_SECOND;

    private final int port;
    private final int perSecond;
    private final Random random = new Random(1);
    private final List<Future<Boolean>> sent = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final long start = System.nanoTime();
    private final AtomicLong longestLagNanos = new AtomicLong();

    Requests(int port) {
        this(port, PER_SECOND);
    }

    Requests(int port, int perSecond) {
        this.port = port;
        this.perSecond = perSecond;
        var _ = timer.scheduleAtFixedRate(this::sendNext, 0, 1_000_000 / perSecond, TimeUnit.MICROSECONDS);
    }

    private synchronized void sendNext() {
        if (sent.size() < MOST) {
            // If exactly every tenth request were slow, round robin would send all slow requests to one host.
            Duration work = random.nextInt(10) == 0 ? SLOW : Duration.ZERO;
            long due = start + TimeUnit.SECONDS.toNanos(sent.size()) / perSecond;
            sent.add(threads.submit(() -> {
                longestLagNanos.accumulateAndGet(System.nanoTime() - due, Math::max);
                return succeeds(port, work);
            }));
        }
    }

    /** Returns the longest time by which a request was sent late. */
    Duration longestLag() {
        return Duration.ofNanos(longestLagNanos.get());
    }

    /** Waits for this time. On a busy machine, it waits longer if necessary, until 20 new requests have ended. */
    void continueFor(Duration time) throws InterruptedException {
        int first = snapshot().size();
        Thread.sleep(time.toMillis());
        Awaitility.await("new requests").pollDelay(Duration.ZERO).until(() -> endedSince(first) >= 20);
    }

    private long endedSince(int first) {
        return snapshot().stream().skip(first).filter(Future::isDone).count();
    }

    private synchronized List<Future<Boolean>> snapshot() {
        return List.copyOf(sent);
    }

    /**
     * Sends one request, and returns true if the response is complete and has status 200. It uses a plain socket, because the JDK's
     * HTTP clients silently repeat some failed requests.
     */
    static boolean succeeds(int port, Duration work) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) ToolRun.PATIENCE.toMillis());
            socket.getOutputStream()
                    .write(("GET /" + work.toMillis() + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return response.startsWith("HTTP/1.0 200 ") && response.endsWith(WebServer.BODY);
        } catch (SocketTimeoutException e) {
            throw new UncheckedIOException("the load balancer does not respond", e);
        } catch (IOException e) {
            return false;
        }
    }

    /** Stops sending, waits for the outstanding responses, and counts the failures. */
    synchronized Losses finish() throws InterruptedException, ExecutionException {
        timer.shutdown();
        if (sent.size() == MOST) {
            throw new IllegalStateException("the scene did not end within " + MOST + " requests");
        }
        List<Boolean> successes = new ArrayList<>();
        for (Future<Boolean> request : sent) {
            successes.add(request.get());
        }
        return Losses.of(successes, perSecond);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        threads.shutdownNow();
    }
}
