package io.github.rollcall.lbmanager.replica;

import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.DurationMath;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import org.jspecify.annotations.NullMarked;

/**
 * Decides when a leader that cannot read AWS steps down. A replica in another zone may reach AWS. It is thread-safe.
 *
 * <p>If no replica can reach AWS, leadership rotates, and each replica keeps it twice as long each time.
 */
@NullMarked
public final class StepDownPolicy {
    private static final int RESYNCS_WITHOUT_READ = 3;

    private final Duration initialPatience;
    private Duration patience;

    public StepDownPolicy(Duration resync) {
        initialPatience = DurationMath.times(resync, RESYNCS_WITHOUT_READ);
        patience = initialPatience;
    }

    /**
     * Returns true if the leader is to step down now. The patience doubles each time until a read succeeds, because no replica may
     * be able to reach AWS.
     */
    public synchronized boolean isDue(
            Instant activeSince, Instant lastRead, Collection<RollcallException> readProblems, Instant now) {
        boolean hasRead = lastRead.isAfter(activeSince);
        if (hasRead) {
            patience = initialPatience;
        }
        if (readProblems.isEmpty()
                || !(hasRead ? lastRead : activeSince).plus(patience).isBefore(now)) {
            return false;
        }
        patience = patience.multipliedBy(2);
        return true;
    }
}
