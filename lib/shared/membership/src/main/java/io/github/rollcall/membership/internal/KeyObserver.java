package io.github.rollcall.membership.internal;

import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.lifecycle.internal.LeaveOutcome;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.PollLoop;
import io.github.rollcall.loadbalancer.internal.TrafficState;
import io.github.rollcall.loadbalancer.internal.TrafficWatch;
import io.github.rollcall.loadbalancer.internal.TrafficWatch.Cause;
import io.github.rollcall.loadbalancer.internal.TrafficWatch.Fallback;
import io.github.rollcall.loadbalancer.internal.WaitResult;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Observes in AWS what lbmanager does for some keys. Call it after the keys have been written or deleted. Thread-safe. */
@NullMarked
public final class KeyObserver {
    /** A load balancer that does not exist is looked up this rarely. */
    private static final Duration LOOKUP_RETRY = Duration.ofMinutes(5);

    private final MemberSource source;
    private final DnsChangeLog dnsChanges;
    private final Set<BalancerKey> found = ConcurrentHashMap.newKeySet();

    /** Creates an object for any number of waits. It makes no request yet. */
    public KeyObserver(MemberSource source, DnsChangeLog dnsChanges) {
        this.source = source;
        this.dnsChanges = dnsChanges;
    }

    /** Waits until every member receives traffic. Returns false if the period is over first. */
    public boolean awaitInService(Collection<MemberKey> keys, Period period) {
        return awaitAddition(state -> state == TrafficState.IN_SERVICE, keys, period);
    }

    /** Waits until every member is in service, cordoned, or registered where no traffic can arrive. This must not complete a hook. */
    public boolean awaitSettled(Collection<MemberKey> keys, Period period) {
        return awaitAddition(state -> state == TrafficState.IN_SERVICE || state == TrafficState.UNUSED, keys, period);
    }

    private boolean awaitAddition(Predicate<TrafficState> isWanted, Collection<MemberKey> keys, Period period) {
        Map<BalancerKey, WaitResult> results =
                await(DnsChangeLog.Kind.ADDITION, isWanted, keys, Timeline.FOREVER, period);
        results.forEach((key, result) -> {
            if (result instanceof WaitResult.Presumed presumed) {
                Log.of(key.toString())
                        .warn(
                                "could not confirm that the member is in service; continuing",
                                "reason",
                                presumed.reason());
            }
        });
        return !period.isOver()
                && results.values().stream().allMatch(result -> switch (result) {
                    case WaitResult.Reached _, WaitResult.Presumed _ -> true;
                    case WaitResult.TimedOut _, WaitResult.Failed _, WaitResult.Cancelled _ -> false;
                });
    }

    /**
     * Waits until every member is drained, and returns the least certain outcome of all load balancers. A load balancer that does not
     * exist has nothing to drain, and causes a warning.
     */
    public LeaveOutcome awaitDrain(Collection<MemberKey> keys, Duration timeout, Period period) {
        Map<BalancerKey, WaitResult> results =
                await(DnsChangeLog.Kind.REMOVAL, state -> state == TrafficState.DRAINED, keys, timeout, period);
        Optional<LeaveOutcome> late = Optional.empty();
        Optional<LeaveOutcome> presumed = Optional.empty();
        for (Map.Entry<BalancerKey, WaitResult> entry : results.entrySet()) {
            String name = entry.getKey() + ": ";
            switch (entry.getValue()) {
                // This wait fails only for a load balancer that does not exist.
                case WaitResult.Reached _, WaitResult.Failed _ -> {}
                case WaitResult.Cancelled _ -> {
                    return new LeaveOutcome.Withdrawn();
                }
                case WaitResult.TimedOut timedOut ->
                    late = Optional.of(new LeaveOutcome.TimedOut(name + timedOut.reason()));
                case WaitResult.Presumed(String reason) ->
                    presumed = presumed.or(() -> Optional.of(new LeaveOutcome.Presumed(name + reason)));
            }
        }
        return late.orElse(presumed.orElse(new LeaveOutcome.Drained()));
    }

    /**
     * Reads each load balancer once, and returns true if none lists a member.
     *
     * @throws RollcallException if a request fails and the other load balancers list no member
     */
    public boolean areAbsent(Collection<MemberKey> keys) {
        Optional<RollcallException> failure = Optional.empty();
        for (List<MemberKey> some : byBalancer(keys)) {
            List<Member> members =
                    some.stream().map(MemberKey::member).distinct().toList();
            try {
                if (new MemberReader(source, some.get(0).balancer(), members, found)
                        .read().orElse(List.of()).stream()
                                .anyMatch(health -> health.state() != MemberHealth.State.ABSENT)) {
                    return false;
                }
            } catch (RollcallException e) {
                failure = Optional.of(e);
            }
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
        return true;
    }

    private Map<BalancerKey, WaitResult> await(
            DnsChangeLog.Kind change,
            Predicate<TrafficState> isWanted,
            Collection<MemberKey> keys,
            Duration timeout,
            Period period) {
        Fallback fallback = change == DnsChangeLog.Kind.REMOVAL ? Fallback.IF_DENIED : Fallback.RETRY;
        List<List<MemberKey>> groups = byBalancer(keys);
        List<TrafficWatch> watches = groups.stream()
                .map(some -> new KeyHealth(change, some, source, found, dnsChanges, period.timeline()))
                .map(health -> new TrafficWatch(health, Cause.KEY, fallback, health.log(), period::nanoTime))
                .toList();
        List<WaitResult> inOrder = loop(period).until(isWanted, watches, timeout);
        Map<BalancerKey, WaitResult> results = new LinkedHashMap<>();
        for (int i = 0; i < groups.size(); i++) {
            results.put(groups.get(i).get(0).balancer(), inOrder.get(i));
        }
        return results;
    }

    /** Looks up each load balancer once, until the period is over, and warns about a key that names none. */
    public void findBalancers(Supplier<Set<MemberKey>> keys, Period period) {
        while (!period.isOver()) {
            Set<MemberKey> current = keys.get();
            Period unchanged = period.orUntil(() -> !keys.get().equals(current));
            loop(unchanged).run(byBalancer(current).stream().map(this::lookUp).toList(), Timeline.FOREVER);
            unchanged.sleep(Timeline.FOREVER);
        }
    }

    private PollLoop.Subject lookUp(List<MemberKey> keys) {
        BalancerKey key = keys.get(0).balancer();
        MemberReader reader = new MemberReader(source, key, List.of(keys.get(0).member()), found);
        Log log = Log.of(key.toString());
        return new PollLoop.Subject() {
            private boolean isMissing;

            @Override
            public boolean poll(Polling polling) {
                try {
                    if (!reader.wasFound() && polling.call(reader::read).isEmpty() && !isMissing) {
                        isMissing = true;
                        log.warn(MemberReader.MISSING);
                    }
                    return reader.wasFound();
                } catch (RollcallException e) {
                    log.debug("cannot look up the load balancer: " + e.getMessage());
                    return reader.wasFound() || !e.isTransient();
                }
            }

            @Override
            public Duration nextPause(Polling polling) {
                return polling.nextPause().plus(isMissing ? LOOKUP_RETRY : Duration.ZERO);
            }
        };
    }

    private static PollLoop loop(Period period) {
        return new PollLoop(period::nanoTime, period.timeline()::random, period::sleep);
    }

    private static List<List<MemberKey>> byBalancer(Collection<MemberKey> keys) {
        return List.copyOf(keys.stream()
                .collect(Collectors.groupingBy(MemberKey::balancer, LinkedHashMap::new, Collectors.toList()))
                .values());
    }
}
