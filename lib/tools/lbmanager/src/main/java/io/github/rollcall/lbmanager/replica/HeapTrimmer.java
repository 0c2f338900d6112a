package io.github.rollcall.lbmanager.replica;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Requests a full garbage collection when the heap has grown well beyond its size after the previous one. On JDK 25, the serial
 * collector enlarges the old generation instead of collecting it, so a daemon would grow to its maximum heap. It is not
 * thread-safe.
 */
@NullMarked
public final class HeapTrimmer {
    /** The young generation never holds this much, so short-lived garbage alone causes no collection. */
    static final long SLACK = 24L << 20;

    private final LongSupplier used;
    private final Runnable collect;
    private long live;

    HeapTrimmer(LongSupplier used, Runnable collect) {
        this.used = used;
        this.collect = collect;
    }

    public static HeapTrimmer ofThisProcess() {
        Runtime runtime = Runtime.getRuntime();
        return new HeapTrimmer(() -> runtime.totalMemory() - runtime.freeMemory(), runtime::gc);
    }

    public void trimIfGrown() {
        if (used.getAsLong() > live + live / 4 + SLACK) {
            collect.run();
            live = used.getAsLong();
        }
    }
}
