package io.github.rollcall.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.SnapshotRequest;
import io.etcd.jetcd.api.SnapshotResponse;
import io.github.rollcall.tool.Log;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Passes a snapshot from the network thread to the thread that writes it, in a few blocks that are reused.
 *
 * <p>If the writer is slow, the network thread waits, and the unread bytes stay in the kernel. gRPC's own flow control would keep up to
 * 8 MiB of them in buffers of several times that size. A waiting thread cannot respond to etcd's keep-alive pings, however. If the
 * writer stalls, the rest of the transfer therefore uses flow control.
 */
@NullMarked
final class SnapshotPipe extends ClientCall.Listener<SnapshotResponse> {
    private static final int BLOCKS = 4;
    private static final long STALL_MILLIS = 1000;

    private final ClientCall<SnapshotRequest, SnapshotResponse> call;
    private final SnapshotBuffers buffers;

    /**
     * In both queues, a block without capacity means that the other thread has finished. In this queue, any other empty block means that
     * the writer has to request the next chunk.
     */
    private final BlockingQueue<ByteBuffer> filled = new LinkedBlockingQueue<>();

    private final BlockingQueue<ByteBuffer> free = new LinkedBlockingQueue<>();

    /** Only the listener's methods use this block. */
    private ByteBuffer filling;

    private boolean hasStalled;

    private volatile Status status = Status.UNKNOWN;

    private volatile boolean hasReceived;

    /**
     * Prepares one transfer.
     *
     * @param call a new call with a direct executor
     * @param buffers the buffers of the call's connection
     */
    SnapshotPipe(ClientCall<SnapshotRequest, SnapshotResponse> call, SnapshotBuffers buffers) {
        this.call = call;
        this.buffers = buffers;
        filling = ByteBuffer.allocate(buffers.blockBytes());
        for (int i = 1; i < BLOCKS; i++) {
            free.add(ByteBuffer.allocate(buffers.blockBytes()));
        }
    }

    /**
     * Makes the call, and writes the snapshot on this thread.
     *
     * @throws io.grpc.StatusRuntimeException if the call fails or the thread is interrupted
     */
    void transferTo(OutputStream out) throws IOException {
        try {
            call.start(this, new Metadata());
            call.request(1);
            call.sendMessage(SnapshotRequest.getDefaultInstance());
            call.halfClose();
            drainTo(out);
        } catch (RejectedExecutionException e) {
            throw EtcdCalls.closed();
        } finally {
            free.add(ByteBuffer.allocate(0));
            cancel(call);
        }
    }

    /** Returns true if etcd has sent a part of the snapshot, so that the transfer cannot be repeated into the same stream. */
    boolean hasReceived() {
        return hasReceived;
    }

    private static void cancel(ClientCall<?, ?> call) {
        try {
            call.cancel("the snapshot is no longer being read", null);
        } catch (RejectedExecutionException connectionIsClosed) {
            Log.of("etcd").trace(connectionIsClosed);
        }
    }

    /** The digest follows the chunk that reports no remaining bytes, so this reads to the end of the stream. */
    private void drainTo(OutputStream out) throws IOException {
        for (ByteBuffer block = takeFilled(); block.capacity() > 0; block = takeFilled()) {
            if (block.position() == 0) {
                requestChunk();
            } else {
                out.write(block.array(), block.arrayOffset(), block.position());
                if (free.size() < BLOCKS) {
                    free.add(block.clear());
                }
            }
        }
        if (!status.isOk()) {
            throw status.asRuntimeException();
        }
    }

    @Override
    public void onMessage(SnapshotResponse chunk) {
        hasReceived = true;
        ByteString rest = chunk.getBlob();
        boolean isWriterBehind = false;
        while (!rest.isEmpty() && filling.capacity() > 0) {
            int count = Math.min(rest.size(), filling.remaining());
            rest.substring(0, count).copyTo(filling);
            rest = rest.substring(count);
            if (!filling.hasRemaining()) {
                Optional<ByteBuffer> reused = pollFree();
                isWriterBehind |= reused.isEmpty();
                ByteBuffer next = reused.orElseGet(() -> ByteBuffer.allocate(buffers.blockBytes()));
                filled.add(filling);
                filling = next;
            }
        }
        if (isWriterBehind) {
            hasStalled = true;
            buffers.leaveHeap();
            filled.add(ByteBuffer.allocate(1));
        } else {
            requestChunk();
        }
    }

    @Override
    public void onClose(Status outcome, Metadata trailers) {
        status = outcome;
        if (filling.position() > 0) {
            filled.add(filling);
        }
        filled.add(ByteBuffer.allocate(0));
    }

    private void requestChunk() {
        try {
            call.request(1);
        } catch (RejectedExecutionException e) {
            throw EtcdCalls.closed();
        }
    }

    private Optional<ByteBuffer> pollFree() {
        try {
            return Optional.ofNullable(free.poll(hasStalled ? 0 : STALL_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private ByteBuffer takeFilled() {
        try {
            return filled.take();
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static RuntimeException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return Status.CANCELLED.withDescription("interrupted").withCause(cause).asRuntimeException();
    }
}
