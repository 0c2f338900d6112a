package io.github.rollcall.clustercron.store;

import io.github.rollcall.clustercron.coordination.Holder;
import io.github.rollcall.clustercron.coordination.Skip;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Logs the events of one run's lock, in either store. Thread-safe. */
@NullMarked
final class LockLog {
    private final String job;
    private final Log log = Log.of("clustercron");
    private final OutageLog outage = new OutageLog(log);
    private volatile boolean isLost;

    LockLog(String job) {
        this.job = job;
    }

    /** Logs that another run holds the lock before this run's command has started. */
    void heldBy(String holder) {
        log.info(Skip.EARLIER_RUN.message(), Holder.details(holder, "job", job));
    }

    void renewalFailed(RollcallException failure) {
        outage.failed(failure, "retrying; another run can start if the lock expires");
    }

    /** Logs the response to a renewal, which names the other run if one has taken the lock. */
    void renewed(Optional<String> otherHolder) {
        outage.recovered();
        if (otherHolder.isPresent() && !isLost) {
            log.error("the lock expired and another run has started", Holder.details(otherHolder.get(), "job", job));
        }
        isLost = otherHolder.isPresent();
    }
}
