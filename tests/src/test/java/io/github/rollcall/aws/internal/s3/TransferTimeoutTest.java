package io.github.rollcall.aws.internal.s3;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** The SDK ends an attempt by interrupting its thread, and an interrupt closes a file that the thread then uses. */
class TransferTimeoutTest {
    private final byte[] object = new byte[3 * FileRange.BUFFER_BYTES];
    private final AtomicInteger attempts = new AtomicInteger();
    private final Timers timers = new Timers();

    @TempDir
    Path folder;

    private HttpServer server;
    private FileChannel file;

    /** Keeps the SDK's timeout of the current attempt, so that a test decides when it expires. */
    private static final class Timers extends ScheduledThreadPoolExecutor {
        volatile Runnable timeout;

        Timers() {
            super(1);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            timeout = task;
            return super.schedule(() -> {}, delay, unit);
        }
    }

    @BeforeEach
    void start() throws IOException {
        new Random(1).nextBytes(object);
        file = FileChannel.open(folder.resolve("object"), CREATE, READ, WRITE);
        server = HttpServer.create(Ports.loopback(), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    @AfterEach
    void stop() throws IOException {
        server.stop(0);
        timers.shutdownNow();
        file.close();
    }

    @Test
    void aDownloadThatTimesOutIsRepeated() throws IOException {
        assertThat(download(attempt -> attempt == 1, bytes -> {})).isEmpty();

        assertThat(attempts).hasValue(2);
        assertThat(Files.readAllBytes(folder.resolve("object"))).isEqualTo(object);
    }

    @Test
    void aDownloadThatAlwaysTimesOutIsATemporaryFailure() {
        assertThatThrownBy(() -> download(attempt -> true, bytes -> {}))
                .isInstanceOfSatisfying(
                        RollcallException.class,
                        e -> assertThat(e.isTransient()).isTrue());
    }

    /** This is the result of a timeout that expires during a write. */
    @Test
    void aFileThatWasClosedDuringTheDownloadIsATemporaryFailure() {
        LongConsumer closing = bytes -> {
            Thread.currentThread().interrupt();
            assertThatThrownBy(file::size).isInstanceOf(IOException.class);
            assertThat(Thread.interrupted()).isTrue();
        };

        assertThatThrownBy(() -> download(attempt -> false, closing))
                .isInstanceOfSatisfying(
                        RollcallException.class,
                        e -> assertThat(e.isTransient()).isTrue());
    }

    @Test
    void anUploadThatTimesOutLeavesItsFileOpenForTheNextAttempt() throws IOException {
        Files.write(folder.resolve("object"), object);
        FileRange content = new FileRange(file, 0, object.length);

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(content.open(new PartProgress(bytes -> {}))::read)
                    .isInstanceOf(InterruptedIOException.class);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(content.open(new PartProgress(bytes -> {})).readAllBytes()).isEqualTo(object);
    }

    private Optional<IOException> download(IntPredicate timesOut, LongConsumer counter) {
        ExecutionInterceptor expiry = new ExecutionInterceptor() {
            @Override
            public Optional<InputStream> modifyHttpResponseContent(
                    Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
                return timesOut.test(attempts.get())
                        ? context.responseBody().map(body -> expiringAfterOneBlock(body))
                        : context.responseBody();
            }
        };
        try (S3Client s3 = S3Client.builder()
                .endpointOverride(
                        URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
                .region(Region.US_EAST_1)
                .credentialsProvider(AnonymousCredentialsProvider.create())
                .httpClient(UrlConnectionHttpClient.create())
                .overrideConfiguration(c -> c.scheduledExecutorService(timers).addExecutionInterceptor(expiry))
                .build()) {
            return S3Errors.translate(
                    () -> new S3Download(s3, "backups", "object").into(new FileRange(file, 0, object.length), counter));
        }
    }

    /** Lets the timeout expire while the last bytes of a block arrive, so that the thread's next step is to write the file. */
    private InputStream expiringAfterOneBlock(InputStream body) {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                return body.read();
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int count = body.readNBytes(bytes, offset, length);
                timers.timeout.run();
                return count;
            }
        };
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            attempts.incrementAndGet();
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            exchange.sendResponseHeaders(200, object.length);
            exchange.getResponseBody().write(object);
        }
    }
}
