package io.github.rollcall.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.tool.internal.HeapLimit;
import io.netty.buffer.ByteBuf;
import org.junit.jupiter.api.Test;

/** Tests when the bytes of a snapshot are kept off the heap. */
class SnapshotBuffersTest {
    @Test
    void aSmallHeapHoldsOnlySmallBlocks() {
        SnapshotBuffers buffers = new SnapshotBuffers(new HeapLimit(12L << 20));

        assertThat(isDirect(buffers)).isTrue();
        assertThat(buffers.blockBytes()).isLessThanOrEqualTo(32 * 1024);
    }

    @Test
    void theDefaultHeapIsUsedUntilTheWriterStalls() {
        SnapshotBuffers buffers = new SnapshotBuffers(new HeapLimit(64L << 20));
        assertThat(isDirect(buffers)).isFalse();

        buffers.leaveHeap();

        assertThat(isDirect(buffers)).isTrue();
    }

    private static boolean isDirect(SnapshotBuffers buffers) {
        ByteBuf buffer = buffers.ioBuffer(1);
        try {
            return buffer.isDirect();
        } finally {
            buffer.release();
        }
    }
}
