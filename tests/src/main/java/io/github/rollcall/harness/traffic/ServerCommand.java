package io.github.rollcall.harness.traffic;

import io.github.rollcall.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;

/** Lets a process stand for a {@link WebServer}. The process keeps a connection open, and the server listens only during that time. */
final class ServerCommand implements AutoCloseable {
    private final ServerSocket control = new ServerSocket();

    /** Follows the processes of a server that is already listening. Each later process needs the given time to start. */
    ServerCommand(WebServer server, Duration startTime) throws IOException {
        control.bind(Ports.own("127.0.0.1", Ports.next()));
        Thread follower = new Thread(() -> follow(server, startTime), "server command");
        follower.setDaemon(true);
        follower.start();
    }

    /** Returns the end of the tool's command line. The process exits with 0 on SIGTERM. */
    String[] arguments() {
        return new String[] {
            "--", "bash", "-c", "trap 'exit 0' TERM; read </dev/tcp/127.0.0.1/" + control.getLocalPort()
        };
    }

    private void follow(WebServer server, Duration startTime) {
        try {
            for (boolean isFirst = true; ; isFirst = false) {
                try (Socket process = control.accept()) {
                    if (!isFirst) {
                        Thread.sleep(startTime.toMillis());
                        server.startAgain();
                    }
                    process.getInputStream().readAllBytes();
                    server.stop();
                }
            }
        } catch (IOException e) {
            if (!control.isClosed()) {
                throw new UncheckedIOException(e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws IOException {
        control.close();
    }
}
