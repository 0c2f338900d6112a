package io.github.rollcall.harness.traffic;

import io.github.rollcall.harness.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A web server on loopback that responds to {@code GET /N} after N milliseconds. It stops gracefully, as nginx does: it refuses
 * new connections, and finishes the requests in progress.
 */
final class WebServer implements AutoCloseable {
    static final String BODY = "done";

    private static final String RESPONSE = "HTTP/1.0 200 OK\r\nContent-Length: " + BODY.length() + "\r\n\r\n" + BODY;

    private final int port = Ports.next();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger slowRequests = new AtomicInteger();
    private final Deque<Long> recentRequests = new ArrayDeque<>();
    private volatile int capacity = Integer.MAX_VALUE;
    private volatile ServerSocket listener;

    WebServer() throws IOException {
        listener = listen();
    }

    int port() {
        return port;
    }

    /** Returns the number of slow requests that have arrived. Health checks are not slow. */
    int slowRequests() {
        return slowRequests.get();
    }

    /** Makes the server drop the requests that exceed this number in one second. */
    void limitTo(int requestsPerSecond) {
        capacity = requestsPerSecond;
    }

    private synchronized boolean admits() {
        long now = System.nanoTime();
        recentRequests.removeIf(time -> now - time > TimeUnit.SECONDS.toNanos(1));
        return recentRequests.size() < capacity && recentRequests.add(now);
    }

    void stop() throws IOException {
        listener.close();
    }

    void startAgain() throws IOException {
        listener = listen();
    }

    private ServerSocket listen() throws IOException {
        ServerSocket socket = new ServerSocket();
        socket.bind(Ports.own("127.0.0.1", port), 1_000);
        threads.execute(() -> accept(socket));
        return socket;
    }

    private void accept(ServerSocket socket) {
        try {
            while (true) {
                Socket connection = socket.accept();
                threads.execute(() -> respond(connection));
            }
        } catch (IOException e) {
            if (!socket.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void respond(Socket connection) {
        try (connection) {
            List<String> head = new BufferedReader(
                            new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .toList();
            if (head.isEmpty() || !admits()) {
                return;
            }
            long millis = Long.parseLong(head.get(0).split(" ", -1)[1].substring(1));
            if (millis > 0) {
                slowRequests.incrementAndGet();
                Thread.sleep(millis);
            }
            connection.getOutputStream().write(RESPONSE.getBytes(StandardCharsets.UTF_8));
        } catch (IOException | UncheckedIOException e) {
            // The load balancer has cut the request, and the client counts the failure.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws IOException {
        stop();
        threads.shutdownNow();
    }
}
