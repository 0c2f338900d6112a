package io.github.rollcall.lbmanager.internal.reconcile;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.lbmanager.api.DnsApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Tracks whether an added address has reached Route 53's name servers. Route 53 lists a change immediately, but reports its
 * propagation only to a caller that knows the change's ID. The leader therefore records the ID in etcd, where {@code announce}
 * and the next leader find it. It is thread-safe.
 */
@NullMarked
public final class DnsChanges {
    /** AWS documents that changes generally propagate within this time. It is used if the status cannot be requested. */
    public static final Duration USUAL_PROPAGATION = Duration.ofSeconds(60);

    /** The progress of one wait. Times are values of {@link System#nanoTime()} and tell when the address was first listed. */
    public sealed interface Propagation {
        /** The ID of the change is not known yet. */
        record Unidentified(long since) implements Propagation {}

        /** Route 53 has not reported the change as {@code INSYNC} yet. */
        record Pending(long since, String changeId) implements Propagation {}

        /** IAM does not allow {@code GetChange}, so only time can tell. */
        record Unobservable(long since) implements Propagation {}

        /** All name servers return the address. */
        record Complete() implements Propagation {}
    }

    private final ManagerRecords store;
    private final LongSupplier nanoTime;

    public DnsChanges(ManagerRecords store, LongSupplier nanoTime) {
        this.store = store;
        this.nanoTime = nanoTime;
    }

    /** Adds and removes addresses in one change, and records the ID of the change. */
    public void replace(DnsApi dns, LoadBalancerId name, Set<Member> add, Set<Member> remove) {
        // The previous ID is deleted first. Whoever sees the new address then cannot mistake an older change for this
        // one.
        update(name, () -> store.removeDnsChange(name));
        dns.replace(name, add, remove).ifPresent(id -> update(name, () -> store.saveDnsChange(name, id)));
    }

    /** An unreachable etcd must not prevent the change. Without the ID, a waiter falls back to the usual time. */
    private static void update(LoadBalancerId name, Runnable write) {
        try {
            write.run();
        } catch (RollcallException e) {
            Log.of(name.toString()).debug("cannot record the Route 53 change in etcd: " + e.getMessage());
        }
    }

    /**
     * Advances a wait. The address must already be listed. The first ID that is found is kept, so later changes to the same name
     * do not prolong the wait.
     *
     * @throws RollcallException if etcd or Route 53 is temporarily unavailable
     */
    public Propagation poll(DnsApi dns, LoadBalancerId name, Propagation progress) {
        if (progress instanceof Propagation.Unidentified unidentified) {
            long since = unidentified.since();
            return changeId(name)
                    .map(id -> requestStatus(dns, name, new Propagation.Pending(since, id)))
                    .orElseGet(() -> completeIfOld(since, progress));
        }
        if (progress instanceof Propagation.Pending pending) {
            return requestStatus(dns, name, pending);
        }
        return progress instanceof Propagation.Unobservable blind ? completeIfOld(blind.since(), progress) : progress;
    }

    private Optional<String> changeId(LoadBalancerId name) {
        try {
            return store.dnsChange(name);
        } catch (RollcallException e) {
            // The etcd user of an announcing host may have access to its own keys only.
            if (e.exit() == ExitCode.REFUSED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Propagation requestStatus(DnsApi dns, LoadBalancerId name, Propagation.Pending pending) {
        try {
            return dns.isInSync(pending.changeId()) ? new Propagation.Complete() : pending;
        } catch (RollcallException e) {
            if (!AwsErrors.isDenied(e)) {
                throw e;
            }
            Log.of(name.toString())
                    .warn(
                            "the IAM policy does not allow route53:GetChange; waiting a fixed time instead",
                            "for",
                            USUAL_PROPAGATION);
            return completeIfOld(pending.since(), new Propagation.Unobservable(pending.since()));
        }
    }

    private Propagation completeIfOld(long since, Propagation otherwise) {
        return nanoTime.getAsLong() - since >= USUAL_PROPAGATION.toNanos() ? new Propagation.Complete() : otherwise;
    }
}
