package io.github.rollcall.harness.traffic;

import io.github.rollcall.harness.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Lets a program deploy to a {@link WebServer}. The server refuses connections for as long as the program runs. */
final class Deployments implements AutoCloseable {
    private final ServerSocket control = new ServerSocket();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<String> finished = new ConcurrentLinkedQueue<>();
    private final Map<String, WebServer> servers;
    private final Queue<Duration> durations;

    /** Accepts one deployment for each duration. The keys of the servers are their hosts' IDs. */
    Deployments(Map<String, WebServer> servers, List<Duration> durations) throws IOException {
        this.servers = servers;
        this.durations = new ConcurrentLinkedQueue<>(durations);
        control.bind(Ports.loopback());
        var _ = threads.submit(() -> {
            while (true) {
                Socket program = control.accept();
                var _ = threads.submit(() -> {
                    deploy(program);
                    return null;
                });
            }
        });
    }

    /** Returns the text of the program. Its argument is the host's ID, and it fails if the deployment throws. */
    String program() {
        return """
                #!/bin/bash -e
                exec 3<>/dev/tcp/127.0.0.1/%d
                echo "$1" >&3
                read -r <&3
                """.formatted(control.getLocalPort());
    }

    private void deploy(Socket program) throws IOException, InterruptedException {
        try (program) {
            String id = new BufferedReader(new InputStreamReader(program.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
            WebServer server = Objects.requireNonNull(servers.get(id), id);
            server.stop();
            Thread.sleep(durations.remove());
            server.startAgain();
            finished.add(id);
            program.getOutputStream().write('\n');
        }
    }

    /** Returns the host of each finished deployment, sorted. */
    List<String> finished() {
        return finished.stream().sorted().toList();
    }

    @Override
    public void close() throws IOException {
        control.close();
        threads.shutdownNow();
    }
}
