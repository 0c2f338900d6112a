package io.github.rollcall.harness.traffic;

import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * A real HAProxy on loopback that checks the health of its servers and never retries a request. The checks have the shortest
 * interval and the lowest thresholds that AWS allows. Unlike AWS, it sends no requests if all servers are unhealthy.
 */
final class Haproxy implements AutoCloseable {
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private static final Path UNPACKED = Servers.unpacked("haproxy-whole");

    private static final int NAME_COLUMN = 1;
    private static final int STATUS_COLUMN = 17;

    private final int port = Ports.next();
    private final Path folder = Files.createTempDirectory("rollcall-haproxy");
    private final Path socket = folder.resolve("admin");
    private final ToolRun process;

    /** Starts HAProxy with these server names and their loopback ports. All servers get requests at first. */
    Haproxy(Map<String, Integer> servers) throws IOException {
        StringBuilder text = new StringBuilder(configuration(socket, port));
        servers.forEach((name, target) -> text.append("  server %s 127.0.0.1:%d\n".formatted(name, target)));
        Path file = Files.writeString(folder.resolve("haproxy.cfg"), text);
        Path program = program().orElseThrow(() -> new IOException("HAProxy is missing: run tests/servers haproxy"));
        process = ToolRunner.command(program.toString(), "-db", "-f", file.toString())
                .env("LD_LIBRARY_PATH", libraryPath())
                .start();
        Awaitility.await("HAProxy")
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(() -> {
                    if (!process.isAlive()) {
                        throw new IllegalStateException("HAProxy exited: " + process);
                    }
                    return inService().equals(servers.keySet());
                });
    }

    /** Returns the program that tests/servers has unpacked, or else the program on the PATH. */
    static Optional<Path> program() {
        return Stream.concat(
                        Stream.of(UNPACKED + "/usr/sbin"),
                        Stream.of(System.getenv("PATH").split(":", -1)))
                .map(directory -> Path.of(directory, "haproxy"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    private static String libraryPath() {
        String machine = System.getProperty("os.arch").replace("amd64", "x86_64");
        return "%1$s/usr/lib/%2$s-linux-gnu:%1$s/lib/%2$s-linux-gnu".formatted(UNPACKED, machine);
    }

    int port() {
        return port;
    }

    /** Sends requests to the server while it passes its health checks. */
    void enable(String server) {
        change("set server web/" + server + " state ready");
    }

    /** Sends no new requests to the server. */
    void drain(String server) {
        change("set server web/" + server + " state drain");
    }

    /** Sends no new requests to the server, and cuts the requests in progress. */
    void cut(String server) {
        drain(server);
        change("shutdown sessions server web/" + server);
    }

    /** Returns the servers that get new requests. */
    Set<String> inService() {
        return send("show stat web 4 -1")
                .lines()
                .map(line -> line.split(",", -1))
                .filter(row -> row.length > STATUS_COLUMN && row[STATUS_COLUMN].startsWith("UP"))
                .map(row -> row[NAME_COLUMN])
                .collect(Collectors.toSet());
    }

    private void change(String command) {
        String response = send(command);
        if (!response.isBlank()) {
            throw new IllegalStateException("HAProxy refused '" + command + "': " + response);
        }
    }

    private String send(String command) {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            channel.write(StandardCharsets.UTF_8.encode(command + "\n"));
            return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.close();
        Servers.delete(folder);
    }

    /** The timeouts are long, so that a busy machine causes no failure. */
    private static String configuration(Path socket, int port) {
        return """
                global
                  nbthread 1
                  maxconn 400
                  noreuseport
                  stats socket "%s" level admin
                  stats timeout 5m
                listen web
                  mode http
                  bind 127.0.0.1:%d
                  balance roundrobin
                  retries 0
                  timeout connect 5m
                  timeout client 5m
                  timeout server 5m
                  timeout check 5m
                  option httpchk GET /0
                  default-server check inter %ds fall 2 rise 2
                """.formatted(socket, port, CHECK_INTERVAL.toSeconds());
    }
}
