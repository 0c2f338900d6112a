package io.github.rollcall.tool.internal;

import org.jspecify.annotations.NullMarked;

/** The maximum size of a heap. */
@NullMarked
public record HeapLimit(long bytes) {
    /** The limit of this process. */
    public static final HeapLimit OWN = new HeapLimit(Runtime.getRuntime().maxMemory());

    private static final long SMALL_BYTES = 24L << 20;

    /** Returns true if the heap has no room for the buffers that make large transfers faster. */
    public boolean isSmall() {
        return bytes < SMALL_BYTES;
    }
}
