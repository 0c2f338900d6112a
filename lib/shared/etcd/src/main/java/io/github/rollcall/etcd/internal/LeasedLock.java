package io.github.rollcall.etcd.internal;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.ThreadLimit;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A lock that is one key in etcd, whose value names the holder. The key is attached to a lease, so it is deleted one TTL after the
 * last renewal. Methods that send a request throw a {@link RollcallException} if etcd does not respond, and are safe to repeat
 * afterwards. Thread-safe.
 */
@NullMarked
public final class LeasedLock {
    private static final int RENEWALS_PER_TTL = 6;

    /** The result of an attempt to acquire or renew the lock. */
    public sealed interface Outcome {}

    /** This process holds the lock. */
    public record Acquired() implements Outcome {}

    /** Another process holds the lock. */
    public record HeldBy(String holder) implements Outcome {}

    /** A renewal failed, so the lock may expire. Only the listener of {@link #keepRenewed} receives this outcome. */
    public record Unknown(RollcallException failure) implements Outcome {}

    private final EtcdConnection etcd;
    private final String key;
    private final String holder;
    private final Duration ttl;
    private final Timeline timeline;
    private @Nullable Lease lease;
    /** Completing this stops the renewals. */
    private @Nullable CompletableFuture<Boolean> renewals;

    /** The lease under which the lock was last acquired, or null if it is not held. */
    private volatile @Nullable Lease hold;

    /**
     * Creates the lock without sending a request.
     *
     * @param holder the key's value. A key with the same value counts as this process's own, so the value must be unique.
     */
    public LeasedLock(EtcdConnection etcd, String key, String holder, Duration ttl) {
        this(etcd, key, holder, ttl, Timeline.system());
    }

    /** Creates a lock whose background renewals run on the given timeline. */
    public LeasedLock(EtcdConnection etcd, String key, String holder, Duration ttl, Timeline timeline) {
        this.timeline = timeline;
        this.etcd = etcd;
        this.key = key;
        this.holder = holder;
        this.ttl = ttl;
    }

    /** Acquires the lock, or renews it if this process holds it already. It does not wait for another holder. */
    public Outcome tryAcquire() {
        return tryAcquire(other -> false);
    }

    /**
     * Acquires the lock as {@link #tryAcquire()} does, and also takes it from a holder that can no longer release it.
     *
     * @param isAbandoned receives the value of another holder
     */
    public synchronized Outcome tryAcquire(Predicate<String> isAbandoned) {
        Lease current = renewedLease();
        while (true) {
            EtcdTransaction.Result created = etcd.transaction()
                    .ifAbsent(key)
                    .put(key, holder, current.id())
                    .elseGet(key)
                    .commit();
            if (created.succeeded()) {
                return acquired(current);
            }
            EtcdEntry entry = created.found().orElseThrow();
            if (!entry.value().equals(holder)) {
                hold = null;
                if (!isAbandoned.test(entry.value())) {
                    return new HeldBy(entry.value());
                }
                unchanged(entry).delete(key).commit();
            } else if (entry.lease() == current.id()
                    // After an outage, the key may still be attached to a lease that is no longer renewed.
                    || unchanged(entry).put(key, holder, current.id()).commit().succeeded()) {
                return acquired(current);
            }
        }
    }

    /** Returns true if the lock was acquired or renewed so recently that it cannot have expired. It sends no request. */
    public boolean isHeld() {
        Lease current = hold;
        return current != null && current.isValid();
    }

    /**
     * Renews the lock in the background until {@link #stopRenewing} or {@link #release}. A lock that has expired is acquired again
     * as soon as it is free.
     *
     * @param listener receives the outcome of each renewal, on the background thread
     */
    public synchronized void keepRenewed(Consumer<Outcome> listener) {
        stopRenewing();
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        renewals = stopped;
        timeline.start("renewal", () -> {
            while (!stopped.isDone()) {
                timeline.await(ttl.dividedBy(RENEWALS_PER_TTL), stopped);
                renewUnless(stopped, listener);
            }
        });
    }

    /** Stops the renewals, and waits for a renewal that is in progress. The key remains until its lease expires. */
    public synchronized void stopRenewing() {
        if (renewals != null) {
            renewals.complete(true);
            renewals = null;
        }
    }

    /** Stops the renewals, and deletes the key if this process holds it. The lock can be acquired again afterwards. */
    public synchronized void release() {
        stopRenewing();
        hold = null;
        if (lease != null) {
            lease.revoke();
            lease = null;
        }
    }

    private synchronized void renewUnless(CompletableFuture<Boolean> stopped, Consumer<Outcome> listener) {
        if (stopped.isDone()) {
            return;
        }
        Outcome outcome;
        try {
            outcome = tryAcquire();
        } catch (RollcallException e) {
            outcome = new Unknown(e);
        } catch (OutOfMemoryError e) {
            outcome = new Unknown(ThreadLimit.failure(e));
        }
        listener.accept(outcome);
    }

    private Outcome acquired(Lease current) {
        hold = current;
        return new Acquired();
    }

    private EtcdTransaction unchanged(EtcdEntry entry) {
        return etcd.transaction().ifPutAt(key, entry.modRevision());
    }

    private Lease renewedLease() {
        Lease current = lease;
        if (current != null) {
            try {
                current.renew();
                return current;
            } catch (RollcallException e) {
                if (current.isValid()) {
                    throw e;
                }
            }
        }
        current = Lease.grant(etcd, ttl);
        lease = current;
        return current;
    }
}
