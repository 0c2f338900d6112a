package io.github.rollcall.etcdcluster.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.rollcall.tool.Log;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * An HTTP request over a Unix socket, which the JDK's HTTP clients do not support. With HTTP/1.0, the body of the response is not
 * encoded, and ends when the server closes the connection.
 */
@NullMarked
record SocketRequest(String method, String path, String body) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_BYTES = 4 << 20;

    record Response(boolean isOk, String body) {}

    Response send(Path socket) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            // A channel has no timeout, but closing it ends a blocked read.
            CompletableFuture.delayedExecutor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .execute(() -> close(channel));
            String request = method + " " + path + " HTTP/1.0\r\nHost: localhost\r\nContent-Length: "
                    + body.getBytes(UTF_8).length + "\r\n\r\n" + body;
            Channels.newOutputStream(channel).write(request.getBytes(UTF_8));
            String[] parts =
                    new String(Channels.newInputStream(channel).readNBytes(MAX_BYTES), UTF_8).split("\r\n\r\n", 2);
            if (parts.length < 2) {
                throw new IOException("the response is incomplete");
            }
            return new Response(parts[0].startsWith("HTTP/1.0 200 "), parts[1]);
        }
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            Log.of("verify").trace(e);
        }
    }
}
