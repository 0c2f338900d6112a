package io.github.rollcall.clustercron;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A key in etcd that exists for as long as this process holds it. Its lease is renewed in the background, so the key is deleted
 * one TTL after the process dies. Thread-safe.
 */
@NullMarked
final class HeldKey {
    /** Longer than a restart of etcd, and short enough that a job that runs every minute skips at most one run after a crash. */
    static final Duration TTL = Duration.ofSeconds(30);

    private static final int RENEWALS_PER_TTL = 6;

    private final EtcdConnection etcd;
    private final String key;
    private final String value;
    private final Duration ttl;
    private final Shutdown released = Shutdown.byCode();
    private @Nullable Lease lease;

    /**
     * Creates the handle without sending a request.
     *
     * @param value identifies the holder, and must be unique to this run
     */
    HeldKey(EtcdConnection etcd, String key, String value, Duration ttl) {
        this.etcd = etcd;
        this.key = key;
        this.value = value;
        this.ttl = ttl;
    }

    /**
     * Creates the key, or extends its life if this process holds it already. It is safe to repeat after a lost response.
     *
     * @return the value of another holder, or empty if this process holds the key
     * @throws RollcallException if etcd does not respond
     */
    synchronized Optional<String> acquire() {
        long id = renewedLease().id();
        Optional<EtcdEntry> existing = etcd.transaction()
                .ifAbsent(key)
                .put(key, value, id)
                .elseGet(key)
                .commit()
                .found();
        if (existing.isEmpty()) {
            return Optional.empty();
        }
        EtcdEntry entry = existing.get();
        if (!entry.value().equals(value)) {
            return Optional.of(entry.value());
        }
        if (entry.lease() != id) {
            // The key outlived an outage on a lease that is no longer renewed.
            EtcdTransaction move = etcd.transaction().ifPutAt(key, entry.modRevision());
            return move.put(key, value, id).commit().succeeded() ? Optional.empty() : acquire();
        }
        return Optional.empty();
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

    /** Returns true if the lease was renewed recently enough that it cannot have expired. */
    synchronized boolean isFresh() {
        return lease != null && lease.isValid();
    }

    /**
     * Calls {@code renewal} periodically until {@link #release}.
     *
     * @param renewal calls {@link #acquire} and handles its result and failures
     */
    void renewInBackground(Runnable renewal) {
        Runnable loop = () -> {
            while (released.sleepUnlessStopped(ttl.dividedBy(RENEWALS_PER_TTL))) {
                synchronized (this) {
                    if (!released.isRequested()) {
                        renewal.run();
                    }
                }
            }
        };
        new DaemonThreads("renewal").newThread(loop).start();
    }

    /** Stops the renewals and waits for one that is in progress. */
    synchronized void stopRenewing() {
        released.request("released");
    }

    /** Deletes the key if this process holds it. If that fails, the key expires with its lease. */
    synchronized void release(EtcdRetry retry) {
        stopRenewing();
        if (lease != null) {
            retry.runOrWarn("could not delete " + key + ", which expires in " + Durations.format(ttl), lease::revoke);
            lease = null;
        }
    }
}
