package io.github.rollcall.membership.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.CordonRead;
import io.github.rollcall.loadbalancer.internal.cordon.CordonReader;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the cordon because of which lbmanager does not register the member of a key, and logs it once. It reads a region at most every 15
 * seconds. {@link CordonRead} decides what a failure means. Thread-safe.
 */
@NullMarked
public final class KeyCordons {
    private static final Duration VALIDITY = Duration.ofSeconds(15);

    /** A private subnet may never reach EC2, and each request then delays the wait. */
    private static final Duration AFTER_FAILURE = Duration.ofMinutes(1);

    private static final Duration AFTER_DENIAL = Duration.ofMinutes(5);

    private record Reading(RegionCordons cordons, Instant expiry) {}

    private final AwsClients aws;
    private final Function<BalancerKey, Optional<LoadBalancer>> finder;
    private final Map<String, Reading> regions = new ConcurrentHashMap<>();
    private final Map<BalancerKey, TargetGroupClient> groups = new ConcurrentHashMap<>();
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    /**
     * Creates the object without making a request.
     *
     * @param finder looks up a target group, whose VPC and port identify a member
     */
    public KeyCordons(AwsClients aws, Function<BalancerKey, Optional<LoadBalancer>> finder) {
        this.aws = aws;
        this.finder = finder;
    }

    /** Returns the oldest cordon that is known to cover the member. It does not throw if a request fails. */
    public Optional<Cordon> covering(MemberKey key) {
        RegionCordons cordons = read(key);
        Member member = key.member();
        if (cordons.owning(member.id(), Optional.empty()).findAny().isEmpty()) {
            return Optional.empty();
        }
        String name = key.balancer().name();
        Optional<Cordon> cordon = switch (key.balancer().type()) {
            case ELB -> cordons.covering(Placement.inClassic(name, member.id()), Optional.empty());
            case ALB ->
                group(key)
                        .flatMap(group -> cordons.covering(
                                Placement.inGroup(
                                        name, member.id(), Objects.requireNonNullElse(member.port(), group.port())),
                                group.vpc()));
            case ROUTE53 ->
                cordons.owning(member.id(), Optional.empty())
                        .flatMap(instance -> instance.coveringInstance().stream())
                        .findFirst();
        };
        cordon.map(found -> "lbmanager does not register the member, because it is " + found.describe())
                .filter(message -> logged.add(key + message))
                .ifPresent(Log.of(key.toString())::info);
        return cordon;
    }

    private RegionCordons read(MemberKey key) {
        String region = key.balancer().region();
        CordonReader reader = new CordonReader(aws, region);
        Reading last = regions.getOrDefault(region, new Reading(RegionCordons.NONE, Instant.MIN));
        if (reader.now().isBefore(last.expiry())) {
            return last.cordons();
        }
        CordonRead<RegionCordons> read =
                CordonRead.of(() -> SingleAttempt.of(reader::ofRegion), RegionCordons.NONE, last::cordons);
        read.problem().ifPresent(failure -> logFailure(key, failure));
        Duration validity = switch (read) {
            case CordonRead.Read<?> _ -> VALIDITY;
            case CordonRead.Denied<?> _ -> AFTER_DENIAL;
            case CordonRead.Failed<?> _ -> AFTER_FAILURE;
        };
        regions.put(region, new Reading(read.cordons(), reader.now().plus(validity)));
        return read.cordons();
    }

    private Optional<TargetGroupClient> group(MemberKey key) {
        try {
            if (!groups.containsKey(key.balancer())
                    && finder.apply(key.balancer()).orElse(null) instanceof TargetGroupClient group) {
                groups.put(key.balancer(), group);
            }
        } catch (RollcallException e) {
            logFailure(key, e);
        }
        return Optional.ofNullable(groups.get(key.balancer()));
    }

    private void logFailure(MemberKey key, RollcallException failure) {
        if (logged.add("failure")) {
            Log.of(key.toString()).info("cannot check whether a cordon keeps the member out: " + failure.problem());
        }
    }
}
