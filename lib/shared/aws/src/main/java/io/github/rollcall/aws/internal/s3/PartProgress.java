package io.github.rollcall.aws.internal.s3;

import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/** Adds the bytes of one part to the counter of a transfer. Bytes that a retry repeats are not added again. Thread-safe. */
@NullMarked
final class PartProgress {
    private final LongConsumer counter;
    private long furthest;

    PartProgress(LongConsumer counter) {
        this.counter = counter;
    }

    synchronized void reached(long offset) {
        if (offset > furthest) {
            counter.accept(offset - furthest);
            furthest = offset;
        }
    }
}
