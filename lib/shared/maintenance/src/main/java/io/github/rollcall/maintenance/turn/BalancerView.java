package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** What the last request has shown about one load balancer. */
@NullMarked
public sealed interface BalancerView {
    /** AWS has reported that the load balancer does not exist. */
    record Missing() implements BalancerView {}

    /** The request has failed. */
    record Unreadable(Setback setback) implements BalancerView {}

    /**
     * The settings of a load balancer.
     *
     * @param vpc the VPC in which the addresses of a target group are valid
     * @param quicProblem why no member can be registered
     * @param delay the deregistration delay, if it could be read
     * @param instancePorts the ports to which a classic load balancer forwards, if they were requested
     */
    record Traits(
            Optional<String> vpc,
            boolean isNetwork,
            Optional<String> quicProblem,
            Optional<Duration> delay,
            Set<Integer> instancePorts) {}

    /**
     * The members that AWS has listed.
     *
     * @param key the name that a cordon records, such as {@code tg/web}
     * @param at the time at which the request was sent
     * @param shifted the members that get no traffic because of a zonal shift
     */
    record Listed(String key, long at, Map<Member, MemberHealth> rows, Set<Member> shifted, Traits traits)
            implements BalancerView {
        /** Returns the health of a member, which need not be listed. */
        public MemberHealth health(Member member) {
            return Optional.ofNullable(rows.get(member))
                    .orElseGet(() -> new MemberHealth(member, MemberHealth.State.ABSENT, "not registered", ""));
        }

        public List<MemberHealth> members() {
            return List.copyOf(rows.values());
        }

        public boolean hasMemberInService() {
            return rows.values().stream().anyMatch(row -> row.state() == MemberHealth.State.IN_SERVICE);
        }
    }
}
