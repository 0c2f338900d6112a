package io.github.rollcall.etcdcluster.observe;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Prevents a process that was paused from acting on an old observation. Not thread-safe. */
@NullMarked
public final class ObservationAge {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final LongSupplier nanoTime;
    private long begunAt;

    /** Starts the first observation. */
    public ObservationAge(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        begunAt = nanoTime.getAsLong();
    }

    /** Starts the next observation. */
    public void reset() {
        begunAt = nanoTime.getAsLong();
    }

    /** Throws a transient failure if the current observation is too old to act on. */
    public void check() {
        if (nanoTime.getAsLong() - begunAt > LIMIT.toNanos()) {
            throw new RollcallException(
                    ExitCode.TEMPORARY, "the observation is out of date because this process was paused or delayed");
        }
    }
}
