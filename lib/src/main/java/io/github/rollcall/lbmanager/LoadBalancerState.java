package io.github.rollcall.lbmanager;

import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.api.MemberSnapshot;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What is remembered of one load balancer. Its reconciliations never overlap: only what others write too is locked. */
final class LoadBalancerState {
    /** A new member of class {@code single} that is not in service yet. @param since as {@link System#nanoTime()} */
    record Wait(Member member, long since) {}

    final LoadBalancerId id;
    final Log log;
    final OutageLog outage;
    final AtomicLong changes = new AtomicLong();
    final AtomicLong failures = new AtomicLong();
    /** Whether etcd remembers that it is managed. */
    volatile boolean isManaged;
    /** Those that lbmanager itself has added; kept with {@code --policy owned} only. */
    volatile Set<Member> owned = Set.of();

    volatile ChangePlan plan = ChangePlan.NOTHING;
    /** When it was last as it is to be, or changed. */
    volatile Instant lastSuccess = Instant.EPOCH;
    /** When it is reconciled again after a failure, or null. */
    volatile Instant retryAt;

    volatile Refusals refusals = Refusals.NONE;
    /** Its members', as last read for people; none where it could not be read, or nobody has looked. */
    volatile Map<Member, MemberHealth> health = Map.of();

    volatile Instant healthAsOf = Instant.EPOCH;
    volatile Wait switchOver;
    /** Whether AWS has no such load balancer; then what is known has a problem that says so. */
    volatile boolean isMissing;
    /** Whether it has to be read once more before it is let go: any reading so far may have begun while it had keys. */
    volatile boolean needsLastReading = true;

    private MemberSnapshot known;
    /** When that was changed by us, or began to be read, as {@link System#nanoTime()}: a reading that began before is older. */
    private long asOf = System.nanoTime();

    LoadBalancerState(LoadBalancerId id) {
        this.id = id;
        log = Log.of(id.toString());
        outage = new OutageLog(log);
    }

    /** What AWS was last known to have, which may be that it could not be read; or null when it has to be read. */
    synchronized MemberSnapshot known() {
        return known;
    }

    /** What AWS was last known to have, or null when that is not known or could not be read. */
    MemberSnapshot readable() {
        MemberSnapshot now = known();
        return now == null || now.problem() != null ? null : now;
    }

    /** Reads {@link #health}. Blocks. @throws RollcallException as AWS says */
    void readHealth(LoadBalancerApi api) {
        healthAsOf = Instant.now();
        MemberSnapshot actual = readable();
        health = actual == null
                ? Map.of()
                : api.one(id, actual.members()).health().stream()
                        .collect(Collectors.toMap(MemberHealth::member, now -> now, (a, b) -> b));
    }

    /** Reads its members alone. Blocks. @throws RollcallException as AWS says */
    void read(Function<LoadBalancerId, LoadBalancerApi> apis) {
        read(List.of(this), apis, same -> {});
    }

    /**
     * Reads the members of some, all of one lane. Blocks.
     *
     * @param each is told of each as soon as it is known, on any thread @throws RollcallException as AWS says, for those that are left
     */
    static void read(
            List<LoadBalancerState> some,
            Function<LoadBalancerId, LoadBalancerApi> apis,
            Consumer<LoadBalancerId> each) {
        long start = System.nanoTime();
        Map<LoadBalancerId, LoadBalancerState> left = new ConcurrentHashMap<>();
        some.forEach(state -> left.put(state.id, state));
        BiConsumer<LoadBalancerId, MemberSnapshot> known = (id, reading) -> {
            left.remove(id).offer(reading, start);
            each.accept(id);
        };
        apis.apply(some.get(0).id).members(Set.copyOf(left.keySet()), known);
        left.keySet().forEach(missing -> known.accept(missing, null));
    }

    /** What was read, unless something newer is known. @param reading null where there is none @param start when it began */
    synchronized void offer(MemberSnapshot reading, long start) {
        if (start - asOf >= 0) {
            asOf = start;
            isMissing = reading == null;
            String missing = "AWS has no " + id + ": check the region and the name (Route 53: the zone) in its keys";
            known = isMissing ? MemberSnapshot.failed(new RollcallException(ExitCode.CONFIG, missing)) : reading;
        }
    }

    /** Its members are these by what we have changed, or it has to be read if null: what was read until now is older. */
    synchronized void assume(MemberSnapshot members) {
        known = members;
        asOf = System.nanoTime();
    }

    RollcallException problem() {
        MemberSnapshot read = known();
        RollcallException now = outage.current();
        if (now == null && read != null) {
            now = read.problem();
        }
        return now != null
                ? now
                : refusals.reasons().values().stream().findFirst().orElse(null);
    }

    /** Whether no new member of class {@code single} is waited for, or in vain. */
    boolean isSettled() {
        return switchOver == null || outage.current() != null;
    }
}
