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
        return switch (key.tryAcquire()) {
            case LeasedLock.Acquired _ -> true;
            case LeasedLock.HeldBy(String holder) -> {
                log.heldBy(holder);
                yield false;
            }
            // Only a renewal has this outcome.
            case LeasedLock.Unknown(var failure) -> throw failure;
        };
    }

    private void renewed(LeasedLock.Outcome outcome) {
        switch (outcome) {
            case LeasedLock.Acquired _ -> log.renewed(Optional.empty());
            case LeasedLock.HeldBy(String holder) -> log.renewed(Optional.of(holder));
            case LeasedLock.Unknown(var failure) -> log.renewalFailed(failure);
        }
    }

    @Override
    public void release() {
        key.release();
    }
}
