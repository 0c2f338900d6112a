package io.github.rollcall.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.tool.internal.HeapLimit;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/**
 * The order in which the SDK uses a connection and a body. {@link BulkHttpClient} writes to the connection while the SDK reads the
 * body, and {@link WatchedUpload} counts from the opening of the body to its end. If an update of the SDK fails here, review both.
 */
class SdkCallOrderTest {
    private static final URI URL = URI.create("http://127.0.0.1:9/backups/object");

    private final byte[] content = new byte[300 * 1024];
    private final List<String> calls = new ArrayList<>();
    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
    private int largestWrite;

    SdkCallOrderTest() {
        new Random(1).nextBytes(content);
    }

    @Test
    void theSdkUsesTheConnectionAndTheBodyInThisOrder() throws IOException {
        ExecutableHttpRequest request = prepare(UrlConnectionHttpClient.create(this::connection));
        assertThat(calls).containsExactly("create the connection", "stream " + content.length + " bytes");
        calls.clear();

        request.call();
        request.abort();

        assertThat(calls)
                .containsExactly(
                        "connect",
                        "open the output",
                        "open the body",
                        "send",
                        "end of the body",
                        "read the status",
                        "disconnect");
    }

    @ParameterizedTest
    @CsvSource({"64,131072", "16,4096"})
    void theBodyIsSentOnceOnOneConnection(long heapMebibytes, int blockBytes) throws IOException {
        prepare(new BulkHttpClient(this::connection, new HeapLimit(heapMebibytes << 20), Duration.ofHours(1)))
                .call();

        assertThat(sent.toByteArray()).isEqualTo(content);
        assertThat(largestWrite).isEqualTo(blockBytes);
        assertThat(calls)
                .containsOnlyOnce("create the connection", "open the body")
                .containsSubsequence("stream " + content.length + " bytes", "connect", "send", "read the status");
    }

    private ExecutableHttpRequest prepare(SdkHttpClient client) {
        ContentStreamProvider body = () -> {
            calls.add("open the body");
            return new ByteArrayInputStream(content) {
                @Override
                public synchronized int read(byte[] bytes, int offset, int length) {
                    int count = super.read(bytes, offset, length);
                    note(count < 0 ? "end of the body" : "send");
                    return count;
                }
            };
        };
        SdkHttpRequest head = SdkHttpRequest.builder()
                .method(SdkHttpMethod.PUT)
                .uri(URL)
                .putHeader("Content-Length", String.valueOf(content.length))
                .build();
        return client.prepareRequest(HttpExecuteRequest.builder()
                .request(head)
                .contentStreamProvider(body)
                .build());
    }

    /** Records a call, unless it repeats the previous one. */
    private void note(String call) {
        if (!calls.get(calls.size() - 1).equals(call)) {
            calls.add(call);
        }
    }

    private HttpURLConnection connection(URI unused) {
        calls.add("create the connection");
        return new HttpURLConnection(null) {
            @Override
            public void setFixedLengthStreamingMode(long length) {
                calls.add("stream " + length + " bytes");
            }

            @Override
            public void connect() {
                calls.add("connect");
            }

            @Override
            public OutputStream getOutputStream() {
                calls.add("open the output");
                return new OutputStream() {
                    @Override
                    public void write(int value) {
                        write(new byte[] {(byte) value}, 0, 1);
                    }

                    @Override
                    public void write(byte[] bytes, int offset, int length) {
                        note("send");
                        largestWrite = Math.max(largestWrite, length);
                        sent.write(bytes, offset, length);
                    }
                };
            }

            @Override
            public int getResponseCode() {
                note("read the status");
                return HTTP_OK;
            }

            @Override
            public InputStream getInputStream() {
                return InputStream.nullInputStream();
            }

            @Override
            public void disconnect() {
                calls.add("disconnect");
            }

            @Override
            public boolean usingProxy() {
                return false;
            }
        };
    }
}
