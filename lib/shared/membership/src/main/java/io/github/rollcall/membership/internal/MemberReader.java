package io.github.rollcall.membership.internal;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.BalancerType;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Reads the health of some members of one load balancer, with one request if possible. It is not thread-safe. */
@NullMarked
final class MemberReader {
    static final String MISSING =
            "the load balancer or hosted zone does not exist; check the region and the name in the key";

    private final MemberSource source;
    private final BalancerKey key;
    private final List<Member> members;
    private final Set<BalancerKey> found;
    private Optional<LoadBalancer> balancer = Optional.empty();

    /** Creates a reader that adds its load balancer to {@code found} as soon as AWS shows that it exists. */
    MemberReader(MemberSource source, BalancerKey key, List<Member> members, Set<BalancerKey> found) {
        this.found = found;
        this.source = source;
        this.key = key;
        this.members = members;
    }

    /**
     * Returns the health of each member, or empty if the load balancer does not exist.
     *
     * @throws RollcallException if a request fails
     */
    Optional<List<MemberHealth>> read() {
        Optional<List<MemberHealth>> health = request();
        if (health.isPresent()) {
            found.add(key);
        }
        return health;
    }

    /** Returns true if this process has seen that the load balancer exists. */
    boolean wasFound() {
        return found.contains(key);
    }

    private Optional<List<MemberHealth>> request() {
        if (key.type() == BalancerType.ROUTE53) {
            return source.addresses(key)
                    .map(listed -> members.stream()
                            .map(member -> listed.contains(member)
                                    ? new MemberHealth(member, MemberHealth.State.IN_SERVICE, "listed", "")
                                    : absent(member))
                            .toList());
        }
        try {
            return balancer().map(this::health);
        } catch (RollcallException e) {
            if (!AwsErrors.isNotFound(e)) {
                throw e;
            }
            // A target group that is created again has another ARN.
            balancer = Optional.empty();
            return Optional.empty();
        }
    }

    /**
     * Returns the longest time for which a removed member receives traffic, if it is known.
     *
     * @throws RollcallException if a request fails
     */
    Optional<Duration> drainTime() {
        return key.type() == BalancerType.ROUTE53
                ? Optional.of(Propagation.USUAL_TIME)
                : balancer().flatMap(LoadBalancer::drainTime);
    }

    private Optional<LoadBalancer> balancer() {
        balancer = balancer.or(() -> source.find(key));
        // Only a target group is looked up with a request of its own.
        if (balancer.isPresent() && key.type() == BalancerType.ALB) {
            found.add(key);
        }
        return balancer;
    }

    private List<MemberHealth> health(LoadBalancer from) {
        // The list of all members has explicit ports, and a classic load balancer leaves draining instances out of it.
        if (members.size() == 1 || members.stream().anyMatch(member -> member.port() == null)) {
            return members.stream().map(from::health).toList();
        }
        Map<Member, MemberHealth> all = new HashMap<>();
        from.health().forEach(health -> all.put(health.member(), health));
        return members.stream()
                .map(member -> all.getOrDefault(member, absent(member)))
                .toList();
    }

    private static MemberHealth absent(Member member) {
        return new MemberHealth(member, MemberHealth.State.ABSENT, "not registered", "");
    }
}
