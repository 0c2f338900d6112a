package io.github.rollcall.clustercron.store;

import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.internal.LeasedLock;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The lock of {@code --no-overlap}, as a leased key in etcd. Thread-safe. */
@NullMarked
final class OverlapLock implements JobStore.Lock {
    private final LeasedLock key;
    private final LockLog log;

    OverlapLock(EtcdConnection etcd, RunIdentity run, Duration ttl, Timeline timeline) {
        this.log = new LockLog(run.job());
        this.key = new LeasedLock(etcd, JobKeys.of(run.job()).lock(), run.toJson(), ttl, timeline);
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
            log.heldBy(other.holder());
            return false;
        }
        return true;
    }

    private void renewed(LeasedLock.Outcome outcome) {
        if (outcome instanceof LeasedLock.Unknown unknown) {
            log.renewalFailed(unknown.failure());
        } else {
            log.renewed(outcome instanceof LeasedLock.HeldBy other ? Optional.of(other.holder()) : Optional.empty());
        }
    }

    @Override
    public void release() {
        key.release();
    }
}
