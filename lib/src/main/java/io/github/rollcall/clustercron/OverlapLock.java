package io.github.rollcall.clustercron;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The lock of {@code --no-overlap}. At most one run of a job holds it, on any node. Thread-safe. */
@NullMarked
final class OverlapLock {
    private final String job;
    private final HeldKey key;
    private final Log log = Log.of("clustercron");
    private final OutageLog outage = new OutageLog(log);
    private volatile boolean isLost;

    OverlapLock(EtcdConnection etcd, RunIdentity run, Duration ttl) {
        this.job = run.job();
        this.key = new HeldKey(etcd, JobKeys.of(job).lock(), run.toJson(), ttl);
    }

    /**
     * Takes the lock and keeps it until {@link #release}.
     *
     * @return false if another run holds the lock
     * @throws RollcallException if etcd does not respond
     */
    boolean acquire(EtcdRetry retry) {
        if (!tryAcquire(retry)) {
            return false;
        }
        key.renewInBackground(this::renew);
        return true;
    }

    /**
     * Returns true if this run still holds the lock. It contacts etcd only if the lock may have expired.
     *
     * @throws RollcallException if etcd does not respond
     */
    boolean isHeld(EtcdRetry retry) {
        return (!isLost && key.isFresh()) || tryAcquire(retry);
    }

    private boolean tryAcquire(EtcdRetry retry) {
        Optional<String> holder = retry.get(key::acquire);
        holder.ifPresent(other -> log.info("not run: an earlier run is still going", "job", job, "by", other));
        return holder.isEmpty();
    }

    private void renew() {
        try {
            Optional<String> holder = key.acquire();
            outage.recovered();
            if (holder.isPresent() && !isLost) {
                log.error("the lock expired and another run has started", "job", job, "by", holder.get());
            }
            isLost = holder.isPresent();
        } catch (RollcallException e) {
            outage.failed(e, "retrying; another run can start if the lock expires");
        }
    }

    void release(EtcdRetry retry) {
        key.release(retry);
    }
}
