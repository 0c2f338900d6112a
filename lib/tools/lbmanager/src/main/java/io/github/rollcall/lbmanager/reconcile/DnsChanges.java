package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.lbmanager.api.DnsApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.internal.DnsChangeLog;
import io.github.rollcall.membership.internal.Propagation;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Changes the addresses of domain names, and records each change for those who wait for it. It is thread-safe. */
@NullMarked
public final class DnsChanges {
    private final ManagerRecords store;
    private final LongSupplier nanoTime;

    public DnsChanges(ManagerRecords store, LongSupplier nanoTime) {
        this.store = store;
        this.nanoTime = nanoTime;
    }

    /** Calls {@link DnsApi#replace}, and records the ID of the change. */
    public DnsApi.Result replace(
            DnsApi dns, LoadBalancerId name, Set<Member> add, Set<Member> remove, BooleanSupplier isWanted) {
        List<DnsChangeLog.Kind> kinds = Stream.of(DnsChangeLog.Kind.values())
                .filter(kind -> !(kind == DnsChangeLog.Kind.ADDITION ? add : remove).isEmpty())
                .toList();
        // The previous ID is deleted first, so a client that sees the result cannot mistake an older change for this
        // one.
        kinds.forEach(kind -> update(name, () -> store.removeDnsChange(kind, name)));
        DnsApi.Result result = dns.replace(name, add, remove, isWanted);
        if (result instanceof DnsApi.Result.Applied(Optional<String> changeId)) {
            changeId.ifPresent(id -> kinds.forEach(kind -> update(name, () -> store.saveDnsChange(kind, name, id))));
        }
        return result;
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
     * Advances the wait for an added address, which must already be listed.
     *
     * @throws RollcallException if etcd or Route 53 is temporarily unavailable
     */
    public Propagation poll(DnsApi dns, LoadBalancerId name, Propagation progress) {
        return progress.next(
                () -> store.lastDnsAddition(name), dns::isInSync, nanoTime.getAsLong(), Log.of(name.toString()));
    }
}
