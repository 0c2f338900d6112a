package io.github.rollcall.etcd.internal;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the responses of a streaming call, and requests them in batches. gRPC's blocking iterator requests one response at a time,
 * which wakes the network thread for each and leaves it idle while the reader works. One thread calls {@link #next}.
 */
@NullMarked
public final class ReadAhead<A> {
    /** At most two batches are in memory. etcd sends a snapshot in chunks of 32 KiB. */
    private static final int BATCH = 32;

    private final ClientCall<?, A> call;

    /** An empty element marks the end of the stream. */
    private final BlockingQueue<Optional<A>> responses = new LinkedBlockingQueue<>();

    private volatile Status status = Status.UNKNOWN;
    private long taken;

    /** Starts the call. Its listener never blocks, so the call can use a direct executor. */
    public <Q> ReadAhead(ClientCall<Q, A> call, Q request) {
        this.call = call;
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(A response) {
                        responses.add(Optional.of(response));
                    }

                    @Override
                    public void onClose(Status outcome, Metadata trailers) {
                        status = outcome;
                        responses.add(Optional.empty());
                    }
                },
                new Metadata());
        call.sendMessage(request);
        call.halfClose();
        call.request(2 * BATCH);
    }

    /**
     * Waits for the next response, and returns empty once at the end of a successful call.
     *
     * @throws io.grpc.StatusRuntimeException if the call fails or the thread is interrupted
     */
    public Optional<A> next() {
        Optional<A> response;
        try {
            response = responses.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withDescription("interrupted").withCause(e).asRuntimeException();
        }
        if (response.isEmpty() && !status.isOk()) {
            throw status.asRuntimeException();
        }
        if (response.isPresent() && ++taken % BATCH == 0) {
            call.request(BATCH);
        }
        return response;
    }
}
