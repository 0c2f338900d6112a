package io.github.rollcall.clustercron.internal.stores;

import io.github.rollcall.clustercron.internal.jobs.Holder;
import io.github.rollcall.clustercron.internal.jobs.JobStore;
import io.github.rollcall.clustercron.internal.jobs.RunIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.internal.LeasedLock;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** The lock of {@code --no-overlap}, as a leased key in etcd. Thread-safe. */
@NullMarked
final class OverlapLock implements JobStore.Lock {
    private final String job;
    private final LeasedLock key;
    private final Log log = Log.of("clustercron");
    private final OutageLog outage = new OutageLog(log);
    private volatile boolean isLost;

    OverlapLock(EtcdConnection etcd, RunIdentity run, Duration ttl, Timeline timeline) {
        this.job = run.job();
        this.key = new LeasedLock(etcd, JobKeys.of(job).lock(), run.toJson(), ttl, timeline);
    }

    @Override
    public boolean acquire() {
        if (!tryAcquire()) {
            return false;
        }
        key.keepRenewed(this::renewed);
        return true;
    }

    @Override
    public boolean isHeld() {
        return key.isHeld() || tryAcquire();
    }

    private boolean tryAcquire() {
        if (key.tryAcquire() instanceof LeasedLock.HeldBy other) {
            log.info("not run: an earlier run is still going", Holder.details(other.holder(), "job", job));
            return false;
        }
        return true;
    }

    private void renewed(LeasedLock.Outcome outcome) {
        if (outcome instanceof LeasedLock.Unknown unknown) {
            outage.failed(unknown.failure(), "retrying; another run can start if the lock expires");
            return;
        }
        outage.recovered();
        if (outcome instanceof LeasedLock.HeldBy other && !isLost) {
            log.error("the lock expired and another run has started", Holder.details(other.holder(), "job", job));
        }
        isLost = outcome instanceof LeasedLock.HeldBy;
    }

    @Override
    public void release() {
        key.release();
    }
}
