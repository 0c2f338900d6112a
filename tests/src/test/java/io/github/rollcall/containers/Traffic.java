package io.github.rollcall.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.DockerServer;
import io.github.rollcall.tool.DaemonThreads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Sends requests to the targets of a target group, as a load balancer does. It follows a change of the targets with a delay. The
 * client is a container, because the published ports exist only in the network namespace of the test's dockerd.
 */
final class Traffic implements AutoCloseable {
    static final String FAILED = "failed";

    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int DELAY_IN_REQUESTS = 3;

    private final Process client;
    private final Thread thread;
    private final List<String> responses = new CopyOnWriteArrayList<>();
    private volatile boolean isClosed;

    Traffic(DockerServer docker, Supplier<List<String>> group) throws IOException {
        String script =
                "while read port; do /bin/busybox wget -q -O - http://127.0.0.1:$port/ || echo " + FAILED + "; done";
        ProcessBuilder builder = new ProcessBuilder(
                        "sh",
                        "-c",
                        "exec docker -H \"$0\" run --rm -i --network host \"$1\" /bin/sh -c \"$2\"",
                        docker.host(),
                        DockerServer.IMAGE,
                        script)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("PATH", DockerServer.path());
        client = builder.start();
        thread = new DaemonThreads("traffic").newThread(() -> send(group));
        thread.start();
    }

    private void send(Supplier<List<String>> group) {
        Deque<List<String>> views = new ArrayDeque<>();
        try (PrintStream requests = new PrintStream(client.getOutputStream(), true, UTF_8)) {
            BufferedReader replies = client.inputReader(UTF_8);
            while (!isClosed) {
                views.add(group.get());
                List<String> targets = views.size() > DELAY_IN_REQUESTS ? views.remove() : views.element();
                if (targets.isEmpty()) {
                    responses.add(FAILED);
                } else {
                    requests.println(
                            targets.get(responses.size() % targets.size()).split(":", 2)[1]);
                    responses.add(Objects.requireNonNullElse(replies.readLine(), FAILED));
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        } catch (IOException e) {
            responses.add(FAILED);
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the body of each response so far, or {@link #FAILED}. */
    List<String> responses() {
        return List.copyOf(responses);
    }

    @Override
    public void close() {
        isClosed = true;
        // The client exits when the thread closes its input.
        await().until(() -> !thread.isAlive() && !client.isAlive());
    }
}
