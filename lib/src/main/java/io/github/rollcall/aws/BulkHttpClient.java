package io.github.rollcall.aws;

import io.github.rollcall.tool.internal.HeapLimit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * The SDK's HTTP client, except that a large request body is sent in large blocks. The SDK copies 4 KiB at a time, and each of those
 * blocks costs one read of the file, one TLS record and one write to the socket. Thread-safe.
 */
@NullMarked
final class BulkHttpClient implements SdkHttpClient {
    private static final int BLOCK_BYTES = 128 * 1024;

    private final UrlConnectionFactory connections;
    private final SdkHttpClient standard;

    private BulkHttpClient(UrlConnectionFactory connections) {
        this.connections = connections;
        this.standard = UrlConnectionHttpClient.create(connections);
    }

    static SdkHttpClient create(UrlConnectionFactory connections) {
        return HeapLimit.OWN.isSmall() ? UrlConnectionHttpClient.create(connections) : new BulkHttpClient(connections);
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        if (request.contentStreamProvider().isEmpty()
                || Long.parseLong(request.httpRequest()
                                .firstMatchingHeader("Content-Length")
                                .orElse("0"))
                        <= BLOCK_BYTES) {
            return standard.prepareRequest(request);
        }
        ContentStreamProvider body = request.contentStreamProvider().get();
        HttpURLConnection connection =
                connections.createConnection(request.httpRequest().getUri());
        return UrlConnectionHttpClient.create(url -> connection)
                .prepareRequest(HttpExecuteRequest.builder()
                        .request(request.httpRequest())
                        .contentStreamProvider(() -> sending(body.newStream(), connection))
                        .build());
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
