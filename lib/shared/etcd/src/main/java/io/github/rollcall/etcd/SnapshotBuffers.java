package io.github.rollcall.etcd;

import io.github.rollcall.tool.internal.HeapLimit;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import org.jspecify.annotations.NullMarked;

/**
 * The buffers of a connection that may carry a snapshot. They are on the heap, where allocating and decrypting them takes less
 * CPU time than in direct memory. Thread-safe.
 */
@NullMarked
final class SnapshotBuffers extends AbstractByteBufAllocator {
    /** Netty's decoders replace a buffer that cannot grow. Without a limit, they grow it to several MiB of bytes that were already read. */
    private static final int GROWTH_LIMIT = 128 * 1024;

    private final boolean isHeapSmall;
    private volatile boolean usesHeap;

    SnapshotBuffers(HeapLimit heap) {
        isHeapSmall = heap.isSmall();
        usesHeap = !isHeapSmall;
    }

    /** Returns the size of the blocks that are passed to the writer. */
    int blockBytes() {
        return (isHeapSmall ? 32 : 256) * 1024;
    }

    void useFor(NettyChannelBuilder channel) {
        channel.withOption(ChannelOption.ALLOCATOR, this);
    }

    /** Uses direct memory from now on, because a small heap cannot hold the bytes that arrive while a writer stalls. */
    void leaveHeap() {
        usesHeap = false;
    }

    @Override
    public ByteBuf buffer(int initialCapacity) {
        return usesHeap ? heapBuffer(initialCapacity) : directBuffer(initialCapacity);
    }

    @Override
    public ByteBuf ioBuffer(int initialCapacity) {
        return buffer(initialCapacity);
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        return UnpooledByteBufAllocator.DEFAULT.heapBuffer(
                initialCapacity, Math.max(initialCapacity, Math.min(maxCapacity, GROWTH_LIMIT)));
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        return UnpooledByteBufAllocator.DEFAULT.directBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return false;
    }
}
