package io.github.rollcall.lbmanager.keys;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.etcd.WatchGap;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.Log;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Gives the keys that vanished in a gap of the watch 30 seconds to return. Their hosts may have been cut off from etcd too, and
 * may still serve. The wait only delays a removal, and never causes a registration. It is thread-safe.
 *
 * <p>No lease expires while etcd restarts or has no leader, so a key that is missing afterwards was probably deleted on purpose.
 * An election can also coincide with a lost route. After a long gap, a load balancer that has lost all keys therefore still waits.
 */
@NullMarked
public final class VanishedKeys {
    /** The writers of keys retry at least every 15 seconds. */
    private static final Duration RETURN_WITHIN = Duration.ofSeconds(30);

    /** A lease of {@code announce} with the default TTL can expire after this time. */
    private static final Duration SHORTEST_GAP = Duration.ofSeconds(10);

    /** This is longer than an ordinary restart of etcd. */
    private static final Duration LONG_GAP = Duration.ofSeconds(30);

    private final KeyIndex index;
    private final LongSupplier nanoTime;

    private final SetMultimap<LoadBalancerId, Member> awaited = HashMultimap.create();
    private long deadline;

    public VanishedKeys(KeyIndex index, LongSupplier nanoTime) {
        this.index = index;
        this.nanoTime = nanoTime;
    }

    /** Applies a watcher's changes to the index, and returns the load balancers whose keys have changed. */
    public synchronized Set<LoadBalancerId> apply(Map<String, Long> revisions, WatchGap gap) {
        Set<LoadBalancerId> touched = index.apply(revisions);
        boolean followsGap = gap.length().compareTo(gap.hadElection() ? LONG_GAP : SHORTEST_GAP) >= 0;
        forgetIfExpired();
        if (!followsGap && awaited.isEmpty()) {
            return touched;
        }
        revisions.forEach((text, revision) -> index.parse(text).ifPresent(key -> {
            LoadBalancerId balancer = LoadBalancerId.of(key.balancer());
            if (revision != PrefixWatcher.DELETED) {
                awaited.remove(balancer, key.member());
            } else if (followsGap && !(gap.hadElection() && index.hasKeys(balancer))) {
                awaited.put(balancer, key.member());
            }
        }));
        if (followsGap && !awaited.isEmpty()) {
            deadline = nanoTime.getAsLong() + RETURN_WITHIN.toNanos();
            Log.of("lbmanager")
                    .info(
                            "waiting for keys that vanished while etcd was unreachable",
                            "keys",
                            awaited.size(),
                            "timeout",
                            RETURN_WITHIN);
        }
        return touched;
    }

    /** Returns the members of a load balancer whose keys may still return. A key of class single replaces them all. */
    public synchronized Set<Member> awaitedIn(LoadBalancerId balancer) {
        forgetIfExpired();
        return index.members(balancer).isExclusive() ? Set.of() : Set.copyOf(awaited.get(balancer));
    }

    private void forgetIfExpired() {
        if (nanoTime.getAsLong() - deadline >= 0) {
            awaited.clear();
        }
    }
}
