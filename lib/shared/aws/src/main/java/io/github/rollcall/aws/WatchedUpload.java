package io.github.rollcall.aws;

import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.internal.TlsSockets;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;

/**
 * One attempt to send a request with a body. A write to a socket has no timeout, so a thread aborts the attempt if the HTTP client
 * stops reading the body. The thread runs from the opening of the body to its end. Socket timeouts cover the time before and after.
 *
 * <p>Linux wakes a blocked writer only after about a third of the send buffer has drained. With the default maximum of 4 MiB, a
 * link that carries 25 KiB per second causes a read every minute. The timeout of a part already demands a higher rate.
 */
@NullMarked
final class WatchedUpload implements ExecutableHttpRequest {
    private final Duration stallLimit;
    private final ExecutableHttpRequest request;
    private final CountDownLatch bodyEnded = new CountDownLatch(1);
    private volatile long lastReadNanos;
    private volatile boolean hasStalled;

    /**
     * Prepares the attempt.
     *
     * @param stallLimit the longest time between two reads of the body
     * @param prepare creates the request that sends the given body
     */
    WatchedUpload(
            ContentStreamProvider body,
            Duration stallLimit,
            Function<ContentStreamProvider, ExecutableHttpRequest> prepare) {
        this.stallLimit = stallLimit;
        this.request = prepare.apply(() -> watched(body.newStream()));
    }

    @Override
    public HttpExecuteResponse call() throws IOException {
        try {
            return request.call();
        } catch (IOException | RuntimeException e) {
            // The abort makes the write fail like a broken connection, which callers handle differently.
            checkNotStalled();
            throw e;
        } finally {
            bodyEnded.countDown();
        }
    }

    @Override
    public void abort() {
        TlsSockets.limitClosingTime();
        request.abort();
    }

    private InputStream watched(InputStream body) {
        lastReadNanos = System.nanoTime();
        new DaemonThreads("upload-watch").newThread(this::abortIfStalled).start();
        return new FilterInputStream(body) {
            @Override
            public int read() throws IOException {
                return recorded(in.read());
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return recorded(in.read(bytes, offset, length));
            }
        };
    }

    private int recorded(int resultOfRead) throws SocketTimeoutException {
        checkNotStalled();
        lastReadNanos = System.nanoTime();
        if (resultOfRead < 0) {
            bodyEnded.countDown();
        }
        return resultOfRead;
    }

    private void abortIfStalled() {
        try {
            while (!bodyEnded.await(nanosLeft(), TimeUnit.NANOSECONDS)) {
                if (nanosLeft() <= 0) {
                    hasStalled = true;
                    abort();
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private long nanosLeft() {
        return TimeUnit.NANOSECONDS.convert(stallLimit) - (System.nanoTime() - lastReadNanos);
    }

    private void checkNotStalled() throws SocketTimeoutException {
        if (hasStalled) {
            throw new SocketTimeoutException("the upload made no progress for " + Durations.format(stallLimit));
        }
    }
}
