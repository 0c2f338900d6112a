package io.github.rollcall.etcdcluster.backup;

import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Retry;
import io.github.rollcall.tool.internal.Stoppable;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the work of a backup command, so that a signal does not wait for it.
 *
 * @param patience how long temporary failures are retried
 * @param shutdown ends the wait immediately
 */
@NullMarked
public record BackupWork(Duration patience, Shutdown shutdown) {
    /** Runs the work, and repeats it after a temporary failure. */
    public <T> T retried(Supplier<T> work) {
        return once(() -> Retry.withBackoff(Duration.ofSeconds(1), Duration.ofSeconds(10))
                .within(patience)
                .until(shutdown)
                .logging(new OutageLog(Log.of("backup")))
                .get(work));
    }

    /** Runs the work once. */
    public <T> T once(Supplier<T> work) {
        return Stoppable.get("backup", shutdown, " before completion", work);
    }
}
