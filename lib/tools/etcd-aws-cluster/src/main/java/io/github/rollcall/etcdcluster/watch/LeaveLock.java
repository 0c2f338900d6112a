package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.internal.LeasedLock;
import io.github.rollcall.etcdcluster.watch.LocalMember.Serving;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Makes members leave one at a time. Otherwise the last two members could each count on the other one to stay. A member that has
 * left cannot release the lock, so the lock is free as soon as its holder is no longer a member. Not thread-safe.
 */
@NullMarked
public final class LeaveLock {
    static final String KEY = "/etcd-aws-cluster/leaving";

    private static final Duration TTL = Duration.ofSeconds(30);

    private final EtcdConnection etcd;
    private final Log log = Log.of("leave");
    private Optional<LeasedLock> held = Optional.empty();

    public LeaveLock(EtcdConnection etcd) {
        this.etcd = etcd;
    }

    /** Returns true if this member may try to leave now. During an alarm etcd rejects the lock, so leaving goes ahead without it. */
    boolean tryAcquire(Serving local) {
        if (!local.alarms().isEmpty()) {
            return true;
        }
        String me = Long.toHexString(local.report().memberId());
        LeasedLock lock = held.orElseGet(() -> new LeasedLock(etcd, KEY, me, TTL));
        held = Optional.of(lock);
        return lock.tryAcquire(holder -> !isMember(holder)) instanceof LeasedLock.Acquired;
    }

    /** Releases the lock after an attempt that did not remove this member. */
    void release() {
        try {
            held.ifPresent(LeasedLock::release);
        } catch (RollcallException e) {
            // The lease expires by itself.
            log.trace(e);
        }
        abandon();
    }

    /** Forgets the lock without a request. If this node joins again, its member has another ID. */
    void abandon() {
        held = Optional.empty();
    }

    private boolean isMember(String hexId) {
        return etcd.cluster().members().members().stream()
                .anyMatch(member -> member.hexId().equals(hexId));
    }
}
