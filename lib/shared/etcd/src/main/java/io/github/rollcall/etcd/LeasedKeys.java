package io.github.rollcall.etcd;

import static java.util.Collections.max;
import static java.util.Collections.min;

import io.github.rollcall.etcd.internal.EtcdRefusal;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Keys that are in etcd while this process keeps their lease alive. Thread-safe; no call blocks.
 *
 * <p>Every third of the TTL, or every {@code lookEvery} if that is sooner, the lease is kept alive, and etcd is asked for the keys: that
 * writes nothing, and no watcher sees it. Where nothing is wanted there is no lease. When this process has died the keys go
 * within the TTL, or twice that if etcd elects a leader meanwhile.
 *
 * <ul>
 *   <li>Whatever changes, all keys are put under a new lease, up to {@value EtcdTransaction#MOST} in one transaction. Then the one before is
 *       revoked, which removes only what still hangs on it. The same is done after a write without an answer, which may be done at any time.
 *   <li>If etcd refuses the new keys, as it does during a NOSPACE alarm, a lease that holds outdated keys is revoked anyway.
 *   <li>A lease is lost when etcd has ended it: the keys are put again under a new one.
 *   <li>Keys that another client has deleted are back after the next look, unless others are desired by then. One that it has put is
 *       left to it, for two that take turns would never end, and is put again once it is gone.
 * </ul>
 */
public final class LeasedKeys {
    /** The code that wants the keys. Its methods are called on one thread at a time. */
    public interface Owner {
        /**
         * Reports that another client has deleted keys. They are written again, unless this method removes them from the desired
         * keys. In that case the remaining keys are not written again either.
         *
         * @param keysAndValues the deleted keys, with the values that were written
         * @throws RollcallException to have the same deletion reported again later
         */
        void deleted(Map<String, String> keysAndValues);

        /** Reports that etcd has the desired keys, after it had different ones. */
        void changed();

        /**
         * Reports that these keys are about to be written. This method can still remove keys from the desired keys.
         *
         * @param heldSince returns the revision above which a write is known to be newer than a key's last write. It is 0 if the key
         *     is new or was withdrawn or deleted since, but not after the loss of the lease. It makes a request.
         * @throws RollcallException to have the write tried again later
         */
        default void writing(Map<String, String> keysAndValues, ToLongFunction<String> heldSince) {}

        /** Reports that these keys have been written. */
        default void wrote(Map<String, String> keysAndValues) {}

        /** Returns true if a deletion of this key must be reported even when the key is about to be withdrawn or rewritten. */
        default boolean isDeletionSignificant(String key) {
            return false;
        }

        /** Returns true if the other keys are written even when etcd denies this one. See {@link LeasedKeys#denied}. */
        default boolean isOptional(String key) {
            return false;
        }

        /** Returns the name of the key's group. Each group is read as one range, so few foreign keys should lie within it. */
        default String groupOf(String key) {
            return "";
        }
    }

    /** etcd replicates and logs every denied write, and a permission may be missing on purpose. */
    private static final Duration DENIED_RETRY = Duration.ofMinutes(5);

    /** The most groups of keys that are read one by one at each check. */
    private static final int MOST_READS = 10;

    private final EtcdConnection etcd;
    private final Log log;
    private final Duration ttl;
    private final Duration lookEvery;
    private final Owner owner;
    /** There are to be several attempts before a lease is lost. */
    private final Backoff retry;

    private final AtomicLong losses = new AtomicLong();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private volatile boolean closed;
    private volatile Map<String, String> desired = Map.of();

    // What follows is changed by reconcile alone; what is volatile may be looked at by others.

    /** What was put under the lease, with what is left to others; null while that is not all of it. */
    private volatile Map<String, String> held = desired;
    /** Keys that another client has put, and what we would put there. */
    private Map<String, String> left = new TreeMap<>();

    /** The keys that were last written completely, until their lease is revoked. */
    private Map<String, String> written = Map.of();

    private LatestWrite latest = LatestWrite.NONE;

    private volatile Set<String> denied = Set.of();
    /** When the denied keys were last tried, as {@link System#nanoTime()}. */
    private long deniedAt;

    private volatile Lease lease;
    /** Whether anything may hang on the lease. */
    private boolean isUsed;
    /** Leases to be revoked: what still hangs on them is not wanted. */
    private final Queue<Lease> former = new ConcurrentLinkedQueue<>();

    /** Whether {@code changed} was called for what was put last. */
    private boolean isTold = true;

    private int failures;
    private volatile Instant retryAt;
    private volatile RollcallException problem;

    /**
     * Nothing is in etcd until {@link #setDesired}.
     *
     * @param ttl at least two seconds, or etcd makes it so
     * @param lookEvery how often at least it is looked whether the keys are still there
     * @param deleted called when another client has deleted keys, and may have others desired: else all are put again
     * @param changed called when etcd has got what is desired, after it had something else
     */
    public LeasedKeys(
            EtcdConnection etcd, String subject, Duration ttl, Duration lookEvery, Runnable deleted, Runnable changed) {
        this(etcd, subject, ttl, lookEvery, new Owner() {
            @Override
            public void deleted(Map<String, String> keysAndValues) {
                deleted.run();
            }

            @Override
            public void changed() {
                changed.run();
            }
        });
    }

    /**
     * Creates an empty set of keys. Nothing is written until {@link #setDesired} is called.
     *
     * @param subject the subject of log lines
     * @param ttl the TTL of the lease; etcd raises it to at least two seconds
     * @param lookEvery the longest time between two checks that the keys still exist
     */
    public LeasedKeys(EtcdConnection etcd, String subject, Duration ttl, Duration lookEvery, Owner owner) {
        this.etcd = etcd;
        this.log = Log.of(subject);
        this.ttl = ttl;
        this.lookEvery = min(List.of(lookEvery, ttl.dividedBy(3)));
        this.owner = owner;
        this.retry = new Backoff(
                min(List.of(Duration.ofSeconds(1), ttl.dividedBy(20))),
                min(List.of(Duration.ofSeconds(10), ttl.dividedBy(6))),
                1);
    }

    /** These keys, with these values, from now on, and no others. Where they are the same as before nothing is written. */
    public void setDesired(Map<String, String> keysAndValues) {
        if (!closed && !keysAndValues.equals(desired)) {
            desire(keysAndValues);
        }
    }

    private void desire(Map<String, String> keysAndValues) {
        desired = Map.copyOf(keysAndValues);
        etcd.leases.add(this);
    }

    /** Whether etcd has what is desired, as last heard. */
    public boolean isInSync() {
        Lease current = lease;
        return desired.equals(held) && former.isEmpty() && (current == null || current.isValid());
    }

    /** Why etcd does not have what is desired, or null when it has. */
    public String notInSyncBecause() {
        RollcallException failure = problem;
        String why = failure == null ? "not in etcd yet" : failure.getMessage();
        return isInSync() ? null : why;
    }

    /** Returns the optional keys that the etcd user may not write. They are tried again every 5 minutes, and with every change. */
    public Set<String> denied() {
        return denied;
    }

    /** When what failed is tried again; null where nothing has failed. */
    public Instant retryAt() {
        return problem == null ? null : retryAt;
    }

    /** How often the lease was lost. */
    public long losses() {
        return losses.get();
    }

    /** The lease's id, or 0; it changes. */
    public long id() {
        Lease current = lease;
        return current == null ? 0 : current.id();
    }

    /** Removes the keys that are still ours. @return whether etcd has said so in time; else they go when the TTL is over */
    public CompletableFuture<Boolean> close(Duration within) {
        closed = true;
        desire(Map.of());
        return ended.copy().completeOnTimeout(false, within.toMillis(), TimeUnit.MILLISECONDS);
    }

    // --- what is to be done

    /** Does what there is to do, one request after the other; on one thread at a time. @return when to do it again, if ever */
    Optional<Duration> reconcile() {
        try {
            synchronize();
            failures = 0;
            problem = null;
            report();
        } catch (RollcallException e) {
            failed(e);
        } catch (RuntimeException e) {
            failed(new RollcallException(ExitCode.SOFTWARE, "internal error: " + e, e));
        }
        if (lease == null && failures == 0) {
            return Optional.empty();
        }
        // Not exactly: what was begun together is not to be repeated together indefinitely.
        int percent = 80 + (int) (21 * etcd.timeline.random());
        Duration pause = failures > 0
                ? Duration.between(etcd.timeline.instant(), retryAt)
                : lookEvery.multipliedBy(percent).dividedBy(100).minus(lease.sinceRenewal());
        // Never at once again: a condition that was not thought of must not make a busy loop.
        return Optional.of(max(List.of(pause, Duration.ofMillis(1))));
    }

    private void report() {
        if (isInSync() && !isTold) {
            isTold = true;
            owner.changed();
        }
        if (closed && isInSync() && lease == null) {
            ended.complete(true);
        }
    }

    private void failed(RollcallException failure) {
        boolean isLost = lease != null && EtcdErrors.isLeaseNotFound(failure);
        // That is an answer: the keys are not to wait as long as for an etcd that is silent.
        failures = isLost ? 1 : failures + 1;
        // At the end there is little time.
        retryAt = etcd.timeline.instant().plus(retry.delay(closed ? 1 : failures, etcd.timeline.random()));
        if (isLost) {
            losses.incrementAndGet();
            log.info("lease lost, getting a new one", "id", Long.toHexString(id()), "cause", failure.getMessage());
            replaceLease(null);
        } else if (failure.isTransient()) {
            etcd.failed(failure);
        } else if (problem == null || problem.exit() != failure.exit()) {
            log.error(failure.getMessage() + "; retrying");
        }
        problem = failure;
    }

    // --- what is asked of etcd

    /** Writes the desired keys and revokes our old leases. */
    private void synchronize() {
        if (lease != null && !desired.isEmpty()) {
            lease.renew();
        }
        if (lease != null && held != null && (desired.equals(held) || mustReportDeletions())) {
            look();
        }
        Map<String, String> all = desired;
        if (!all.equals(held)) {
            try {
                all = desiredAfterReview();
                put(all);
                owner.wrote(all);
            } catch (RollcallException e) {
                withdrawOutdated(all, e);
                throw e;
            }
        }
        // Not before the desired keys hang on the new lease: no reader is to see them absent.
        revokeFormer();
        if (!denied.isEmpty() && etcd.timeline.nanoTime() - deniedAt >= DENIED_RETRY.toNanos()) {
            Set<String> before = denied;
            denied = writeWhatIsAllowed(List.copyOf(before), all);
            isTold = isTold && denied.equals(before);
        }
    }

    /** Returns desired keys that the owner has seen and left unchanged. */
    private Map<String, String> desiredAfterReview() {
        while (true) {
            Map<String, String> all = desired;
            owner.writing(all, key -> written.containsKey(key) ? latest.revisionIn(etcd.clusterId(key)) : 0);
            if (all.equals(desired)) {
                return all;
            }
        }
    }

    private boolean mustReportDeletions() {
        return !closed && held.keySet().stream().anyMatch(owner::isDeletionSignificant);
    }

    /** Revokes outdated keys that cannot be replaced. etcd still accepts a revocation when it has no space for a write. */
    private void withdrawOutdated(Map<String, String> all, RollcallException failure) {
        boolean hasResponded = failure.exit() != ExitCode.UNAVAILABLE && !EtcdErrors.isLeaseNotFound(failure);
        if (hasResponded && !all.entrySet().containsAll(written.entrySet())) {
            replaceLease(null);
            revokeFormer();
            written = Map.of();
            log.warn("withdrew the outdated keys, because etcd does not accept the new ones");
        }
    }

    private void revokeFormer() {
        while (!former.isEmpty()) {
            former.peek().revoke();
            former.remove();
        }
    }

    /**
     * Returns the keys that need not be read, because one request shows that they are attached to the lease. A transaction of reads is
     * no alternative, because early releases of etcd 3.5 can crash if it is cancelled.
     */
    private Set<String> confirmedByLease(Set<String> keys) {
        if (keys.stream().map(owner::groupOf).distinct().count() <= MOST_READS) {
            return Set.of();
        }
        try {
            // The lease's list can lag, and a significant deletion must not be missed.
            return lease.keys().stream()
                    .filter(key -> !owner.isDeletionSignificant(key))
                    .collect(Collectors.toSet());
        } catch (RollcallException e) {
            log.debug("cannot list the keys of the lease: " + e.getMessage());
            return Set.of();
        }
    }

    /** Reads keys with one request per group. */
    private List<EtcdEntry> read(Set<String> keys) {
        return keys.stream()
                .collect(Collectors.groupingBy(owner::groupOf, Collectors.toCollection(TreeSet::new)))
                .values()
                .stream()
                .flatMap(group -> etcd.range(group.first(), group.last()).stream())
                .toList();
    }

    /** Looks whether what was put still hangs on the lease. */
    private void look() {
        TreeMap<String, String> missing = new TreeMap<>(held);
        missing.keySet().removeAll(denied);
        missing.keySet().removeAll(confirmedByLease(missing.keySet()));
        Map<String, String> others = new TreeMap<>();
        for (EtcdEntry there : read(missing.keySet())) {
            String value = missing.remove(there.key());
            if (value != null && there.lease() != id()) {
                others.put(there.key(), value);
            }
        }
        if (!left.keySet().containsAll(others.keySet())) {
            log.warn("keys were overwritten by another client; leaving them", "keys", others.keySet());
        }
        left = others;
        if (!missing.isEmpty()) {
            // This fails where they went with the lease: no client has deleted them then.
            lease.renew();
            log.info("keys were deleted by another client", "keys", missing.keySet());
            Map<String, String> remaining = new TreeMap<>(held);
            remaining.keySet().removeAll(missing.keySet());
            owner.deleted(missing);
            written = remaining;
            // Without keys the lease must be revoked, which only a write does.
            held = remaining.isEmpty() ? null : remaining;
        }
    }

    /** Has all keys hang on a lease, put as many at a time as a transaction takes, and nothing else. */
    private void put(Map<String, String> all) {
        isTold = false;
        if (all.isEmpty()) {
            replaceLease(null);
        } else if (lease == null || isUsed) {
            replaceLease(Lease.grant(etcd, ttl));
        }
        // What was not desired meanwhile, as of a container that had stopped, is ours again.
        left.entrySet().retainAll(all.entrySet());
        List<String> keys =
                all.keySet().stream().filter(key -> !left.containsKey(key)).toList();
        try {
            write(keys, all);
            denied = Set.of();
        } catch (RollcallException e) {
            if (!EtcdRefusal.PERMISSION_DENIED.caused(e) || keys.stream().noneMatch(owner::isOptional)) {
                throw e;
            }
            denied = writeWhatIsAllowed(keys, all);
        }
        held = all;
        written = all;
    }

    /** Writes the required keys together and each optional key on its own. Returns the optional keys that etcd denied. */
    private Set<String> writeWhatIsAllowed(List<String> keys, Map<String, String> values) {
        write(keys.stream().filter(key -> !owner.isOptional(key)).toList(), values);
        deniedAt = etcd.timeline.nanoTime();
        Set<String> refused = new TreeSet<>();
        for (String key : keys.stream().filter(owner::isOptional).toList()) {
            try {
                write(List.of(key), values);
            } catch (RollcallException e) {
                if (!EtcdRefusal.PERMISSION_DENIED.caused(e)) {
                    throw e;
                }
                refused.add(key);
            }
        }
        return Set.copyOf(refused);
    }

    private void write(List<String> keys, Map<String, String> all) {
        for (int from = 0; from < keys.size(); from += EtcdTransaction.MOST) {
            if (from > 0) {
                lease.renew();
            }
            EtcdTransaction puts = etcd.transaction();
            keys.subList(from, Math.min(keys.size(), from + EtcdTransaction.MOST))
                    .forEach(key -> puts.put(key, all.get(key), id()));
            try {
                latest = latest.after(puts.send().getHeader());
                isUsed = true;
                etcd.wrote();
            } catch (RollcallException e) {
                isUsed = isUsed || e.isTransient();
                throw e;
            }
        }
    }

    /** The one before is not renewed any more, and revoked once the desired keys hang on another. */
    private void replaceLease(Lease next) {
        if (lease != null) {
            former.add(lease);
        }
        lease = next;
        isUsed = false;
        held = null;
    }
}
