package io.github.rollcall.maintenance.roll;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * A read on which a roll does not depend. A failure is a warning, and the next attempt comes later, because each timeout would delay every
 * turn. Not thread-safe.
 */
@NullMarked
final class OptionalRead {
    private static final Duration AFTER_FAILURE = Duration.ofMinutes(1);

    private final Timeline time;
    private final Duration interval;
    private final Consumer<RollcallException> warning;
    private long next;
    private boolean isFailing;

    OptionalRead(Timeline time, Duration interval, Consumer<RollcallException> warning) {
        this.time = time;
        this.interval = interval;
        this.warning = warning;
        next = time.nanoTime();
    }

    /**
     * Makes the read unless the last one is too recent.
     *
     * @throws RollcallException if it is throttled, because a later round can then make it
     */
    void run(Runnable read) {
        if (time.nanoTime() - next < 0) {
            return;
        }
        Duration pause = interval;
        try {
            read.run();
            isFailing = false;
        } catch (RollcallException e) {
            if (AwsErrors.isThrottling(e)) {
                throw e;
            }
            if (!isFailing) {
                warning.accept(e);
            }
            isFailing = true;
            // A server error has cost no timeout, and the next round must not decide by the old result.
            pause = e.isTransient() && !AwsErrors.code(e).isEmpty() ? interval : AFTER_FAILURE;
        }
        next = time.nanoTime() + pause.toNanos();
    }
}
