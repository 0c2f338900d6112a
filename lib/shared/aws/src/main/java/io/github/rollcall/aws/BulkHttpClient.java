package io.github.rollcall.aws;

import io.github.rollcall.tool.internal.HeapLimit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * The SDK's HTTP client, except that a large request body is a {@link WatchedUpload}, and is sent in large blocks if the heap allows.
 * The SDK copies 4 KiB at a time, and each of those blocks costs one read of the file, one TLS record and one write to the socket.
 * Thread-safe.
 *
 * <p>This relies on the order in which the SDK uses the connection and the body. {@code SdkCallOrderTest} checks that order.
 */
@NullMarked
final class BulkHttpClient implements SdkHttpClient {
    private static final int BLOCK_BYTES = 128 * 1024;

    /** A body of this size fits into the send buffer of a socket, so writing it never waits for the peer. */
    private static final int UNWATCHED_BYTES = 8 * 1024;

    private final UrlConnectionFactory connections;
    private final SdkHttpClient standard;
    private final HeapLimit heap;
    private final Duration stallLimit;

    BulkHttpClient(UrlConnectionFactory connections, HeapLimit heap, Duration stallLimit) {
        this.connections = connections;
        this.standard = UrlConnectionHttpClient.create(connections);
        this.heap = heap;
        this.stallLimit = stallLimit;
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        SdkHttpRequest head = request.httpRequest();
        long length = Long.parseLong(head.firstMatchingHeader("Content-Length").orElse("0"));
        if (request.contentStreamProvider().isEmpty() || length <= UNWATCHED_BYTES) {
            return standard.prepareRequest(request);
        }
        return new WatchedUpload(
                request.contentStreamProvider().get(),
                stallLimit,
                body -> heap.isSmall() || length <= BLOCK_BYTES
                        ? standard.prepareRequest(withBody(head, body))
                        : inLargeBlocks(head, body));
    }

    private ExecutableHttpRequest inLargeBlocks(SdkHttpRequest head, ContentStreamProvider body) {
        HttpURLConnection connection = connections.createConnection(head.getUri());
        return UrlConnectionHttpClient.create(url -> connection)
                .prepareRequest(withBody(head, () -> sending(body.newStream(), connection)));
    }

    private static HttpExecuteRequest withBody(SdkHttpRequest head, ContentStreamProvider body) {
        return HttpExecuteRequest.builder()
                .request(head)
                .contentStreamProvider(body)
                .build();
    }

    /** Returns a stream that appears empty. When the SDK reads it, it writes the whole body to the connection itself. */
    private static InputStream sending(InputStream body, HttpURLConnection connection) {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                OutputStream out = connection.getOutputStream();
                byte[] block = new byte[BLOCK_BYTES];
                for (int count = body.read(block); count >= 0; count = body.read(block)) {
                    out.write(block, 0, count);
                }
                return -1;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return read();
            }

            @Override
            public void close() throws IOException {
                body.close();
            }
        };
    }

    @Override
    public String clientName() {
        return standard.clientName();
    }

    @Override
    public void close() {
        standard.close();
    }
}
