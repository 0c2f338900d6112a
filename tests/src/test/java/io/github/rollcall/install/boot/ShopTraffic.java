package io.github.rollcall.install.boot;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Sends 10 requests per second to the members of a target group, as a load balancer would. It follows a change of the members after
 * 3 seconds. Two failed health checks, 5 seconds apart, remove a member, unless no member is healthy.
 */
final class ShopTraffic implements AutoCloseable {
    enum Result {
        SERVED,
        FAILED,
        MISROUTED
    }

    private static final int PER_SECOND = 10;
    private static final int MOST = 20 * 60 * PER_SECOND;

    private final Fleet fleet;
    private final Supplier<List<String>> members;
    private final Deque<List<String>> recentMembers = new ArrayDeque<>();
    private final Map<String, Integer> failedChecks = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Result>> sent = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Starts to send. Each member has the form {@code ID:PORT}. */
    ShopTraffic(Fleet fleet, Supplier<List<String>> members) {
        this.fleet = fleet;
        this.members = members;
        var _ = timer.scheduleAtFixedRate(this::sendNext, 0, 1_000 / PER_SECOND, TimeUnit.MILLISECONDS);
    }

    private void sendNext() {
        int number = sent.size();
        if (number == MOST) {
            timer.shutdown();
            return;
        }
        recentMembers.add(members.get());
        List<String> known = recentMembers.size() > 3 * PER_SECOND ? recentMembers.remove() : recentMembers.element();
        failedChecks.keySet().retainAll(known);
        if (number % (5 * PER_SECOND) == 0) {
            known.forEach(member -> threads.execute(() -> check(member)));
        }
        List<String> healthy = known.stream()
                .filter(member -> failedChecks.getOrDefault(member, 0) < 2)
                .toList();
        List<String> used = healthy.isEmpty() ? known : healthy;
        sent.add(CompletableFuture.supplyAsync(
                () -> used.isEmpty() ? Result.FAILED : request(used.get(number % used.size()), Duration.ofSeconds(10)),
                threads));
    }

    private void check(String member) {
        if (request(member, Duration.ofSeconds(3)) == Result.FAILED) {
            failedChecks.merge(member, 1, Integer::sum);
        } else {
            failedChecks.remove(member);
        }
    }

    private Result request(String member, Duration timeout) {
        String[] parts = member.split(":", 2);
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), fleet.forwardedPort(parts[0], Integer.parseInt(parts[1])))) {
            socket.setSoTimeout((int) timeout.toMillis());
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (response.endsWith("admin\n")) {
                return Result.MISROUTED;
            }
            return response.endsWith("shop\n") ? Result.SERVED : Result.FAILED;
        } catch (IOException e) {
            return Result.FAILED;
        }
    }

    /** Waits until all requests of 10 further seconds in a row have got a response, and returns the results so far. */
    List<Result> afterRecovery() {
        int row = 10 * PER_SECOND;
        int least = sent.size() + row;
        return await("responses to all requests")
                .atMost(Duration.ofMinutes(5))
                .until(
                        () -> sent.stream().map(CompletableFuture::join).toList(),
                        results -> results.size() >= least
                                && !results.subList(results.size() - row, results.size())
                                        .contains(Result.FAILED));
    }

    @Override
    public void close() {
        timer.shutdownNow();
        threads.shutdownNow();
    }
}
