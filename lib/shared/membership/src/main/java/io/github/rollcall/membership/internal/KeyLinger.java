package io.github.rollcall.membership.internal;

import io.github.rollcall.lifecycle.internal.TargetKind;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.NetworkGroups;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.BalancerType;
import io.github.rollcall.membership.MemberKey;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Decides how long a member keeps serving after its key is deleted. A fixed value wins, and otherwise the slowest target decides. This
 * class makes no request, so it recognizes a Network Load Balancer only after the tool has read the target group. Thread-safe.
 */
@NullMarked
public final class KeyLinger {
    private final Optional<Duration> fixed;
    private final Set<BalancerKey> networkGroups = ConcurrentHashMap.newKeySet();
    private volatile Runnable listener = () -> {};

    private KeyLinger(Optional<Duration> fixed) {
        this.fixed = fixed;
    }

    /** Returns a linger that does not depend on the targets. */
    public static KeyLinger fixed(Duration linger) {
        return new KeyLinger(Optional.of(linger));
    }

    /** Returns a linger that the targets decide. */
    public static KeyLinger byTarget() {
        return new KeyLinger(Optional.empty());
    }

    /**
     * Returns the linger of a daemon. Without {@code --linger}, it lingers only in a shipped unit, because only there is the service known
     * to wait for it.
     */
    public static KeyLinger ofDaemon(Optional<Duration> option, Map<String, String> environment) {
        return option.isEmpty() && KeyHandover.isInShippedUnit(environment)
                ? byTarget()
                : fixed(option.orElse(Duration.ZERO));
    }

    /** Returns the linger for targets of these kinds. Without a target or a fixed value, it is zero. */
    public Duration of(Stream<TargetKind> targets) {
        return fixed.or(() -> targets.map(TargetKind::linger).max(Duration::compareTo))
                .orElse(Duration.ZERO);
    }

    /** Returns the linger for one target. */
    public Duration of(BalancerKey target) {
        return of(Stream.of(kindOf(target)));
    }

    /** Returns the kind of a target, as far as it is known. */
    public TargetKind kindOf(BalancerKey target) {
        if (target.type() == BalancerType.ROUTE53) {
            return TargetKind.ROUTE53;
        }
        return networkGroups.contains(target) ? TargetKind.NETWORK_LOAD_BALANCER : TargetKind.ORDINARY;
    }

    /** Sets the listener that runs when a target group is recognized as that of a Network Load Balancer. */
    public void onChange(Runnable listener) {
        this.listener = listener;
    }

    /** Returns a source that makes the same requests, and tells this object the kind of each target group that it finds. */
    public MemberSource learningFrom(MemberSource source) {
        return new Learning(source);
    }

    private final class Learning implements MemberSource {
        private final MemberSource source;

        Learning(MemberSource source) {
            this.source = source;
        }

        @Override
        public Optional<LoadBalancer> find(BalancerKey key) {
            Optional<LoadBalancer> found = source.find(key);
            if (found.filter(NetworkGroups::includes).isPresent() && networkGroups.add(key)) {
                listener.run();
            }
            return found;
        }

        @Override
        public Optional<Set<Member>> addresses(BalancerKey name) {
            return source.addresses(name);
        }

        @Override
        public Optional<Cordon> cordon(MemberKey key) {
            return source.cordon(key);
        }

        @Override
        public boolean isInSync(BalancerKey name, String changeId) {
            return source.isInSync(name, changeId);
        }
    }
}
