package io.github.rollcall.lbmanager.keys;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.loadbalancer.Member;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Remembers the keys whose deletion the watch has reported, until the members have left. A step of the reconciliation sees only
 * the current keys, so it would miss a key that came and went during a request. It is thread-safe.
 */
@NullMarked
public final class DeletedKeys {
    /**
     * The deleted keys of one load balancer.
     *
     * @param members the members of these keys
     * @param leased the members whose keys are known to have had a lease
     * @param count the value of {@link #count()} at that time
     */
    public record Seen(Set<Member> members, Set<Member> leased, long count) {
        public static final Seen NONE = new Seen(Set.of(), Set.of(), 0);
    }

    private record Deletion(long number, boolean hadLease) {}

    private final Map<LoadBalancerId, Map<Member, Deletion>> balancers = new HashMap<>();
    private long count;

    DeletedKeys() {}

    synchronized void add(LoadBalancerId balancer, Member member, boolean hadLease) {
        balancers.computeIfAbsent(balancer, _ -> new HashMap<>()).put(member, new Deletion(++count, hadLease));
    }

    synchronized boolean hasAny(LoadBalancerId balancer) {
        return balancers.containsKey(balancer);
    }

    /** The member has a key again. */
    synchronized void remove(LoadBalancerId balancer, Member member) {
        balancers.computeIfPresent(balancer, (_, deletions) -> {
            deletions.remove(member);
            return deletions.isEmpty() ? null : deletions;
        });
    }

    synchronized Seen of(LoadBalancerId balancer) {
        Map<Member, Deletion> deletions = balancers.get(balancer);
        if (deletions == null) {
            return Seen.NONE;
        }
        Set<Member> leased = deletions.entrySet().stream()
                .filter(entry -> entry.getValue().hadLease())
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
        return new Seen(Set.copyOf(deletions.keySet()), leased, count);
    }

    /** Returns the number of deletions that have ever been reported. */
    public synchronized long count() {
        return count;
    }

    /** Returns the load balancers that have deleted keys. */
    public synchronized Set<LoadBalancerId> balancers() {
        return Set.copyOf(balancers.keySet());
    }

    /**
     * Forgets the deleted keys of the selected members.
     *
     * @param upTo a value of {@link #count()}. Later deletions are kept.
     */
    public synchronized void forget(LoadBalancerId balancer, long upTo, Predicate<Member> selects) {
        balancers.computeIfPresent(balancer, (_, deletions) -> {
            deletions.entrySet().removeIf(entry -> entry.getValue().number() <= upTo && selects.test(entry.getKey()));
            return deletions.isEmpty() ? null : deletions;
        });
    }
}
