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
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.NullMarked;

/**
 * Passes a snapshot from the network thread to the thread that writes it, in a few blocks that are reused.
 *
 * <p>If the writer is slow, the network thread waits, and the unread bytes stay in the kernel. gRPC's own flow control would keep up to
 * 8 MiB of them in buffers of several times that size.
 */
@NullMarked
final class SnapshotPipe extends ClientCall.Listener<SnapshotResponse> {
    private static final int BLOCKS = 4;
    private static final int BLOCK_BYTES = 256 * 1024;

    /** In both queues, a block without capacity means that the other thread has finished. */
    private final BlockingQueue<ByteBuffer> filled = new LinkedBlockingQueue<>();

    private final BlockingQueue<ByteBuffer> free = new LinkedBlockingQueue<>();

    /** Only the listener's methods use this block. */
    private ByteBuffer filling = ByteBuffer.allocate(BLOCK_BYTES);

    private volatile Status status = Status.UNKNOWN;

    private SnapshotPipe() {
        for (int i = 1; i < BLOCKS; i++) {
            free.add(ByteBuffer.allocate(BLOCK_BYTES));
        }
    }

    /**
     * Makes the call, and writes the snapshot on this thread.
     *
     * @param call a new call with a direct executor
     * @throws io.grpc.StatusRuntimeException if the call fails or the thread is interrupted
     */
    static void transfer(ClientCall<SnapshotRequest, SnapshotResponse> call, OutputStream out) throws IOException {
        SnapshotPipe pipe = new SnapshotPipe();
        try {
            call.start(pipe, new Metadata());
            call.request(Integer.MAX_VALUE);
            call.sendMessage(SnapshotRequest.getDefaultInstance());
            call.halfClose();
            pipe.drainTo(out);
        } finally {
            pipe.free.add(ByteBuffer.allocate(0));
            cancel(call);
        }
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
        for (ByteBuffer block = take(filled); block.capacity() > 0; block = take(filled)) {
            out.write(block.array(), 0, block.position());
            free.add(block.clear());
        }
        if (!status.isOk()) {
            throw status.asRuntimeException();
        }
    }

    @Override
    public void onMessage(SnapshotResponse chunk) {
        ByteString rest = chunk.getBlob();
        while (!rest.isEmpty() && filling.capacity() > 0) {
            int count = Math.min(rest.size(), filling.remaining());
            rest.substring(0, count).copyTo(filling);
            rest = rest.substring(count);
            if (!filling.hasRemaining()) {
                ByteBuffer next = take(free);
                filled.add(filling);
                filling = next;
            }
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

    private static ByteBuffer take(BlockingQueue<ByteBuffer> blocks) {
        try {
            return blocks.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withDescription("interrupted").withCause(e).asRuntimeException();
        }
    }
}
