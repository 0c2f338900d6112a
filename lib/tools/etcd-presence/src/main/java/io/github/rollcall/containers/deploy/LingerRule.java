package io.github.rollcall.containers.deploy;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.internal.NetworkGroups;
import io.github.rollcall.membership.BalancerType;
import io.github.rollcall.membership.internal.MemberSource;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Compares {@code --linger} with the target of a member that goes away. A failed read never stops a deployment. */
@NullMarked
record LingerRule(MemberSource aws, DeployRequest request) {
    /** These are the values of docs/lifecycle.md. */
    private static final Duration NETWORK_LOAD_BALANCER = Duration.ofSeconds(150);

    private static final Duration ROUTE53 = Duration.ofMinutes(2);

    /** Returns a warning if new requests can arrive after the linger. */
    Optional<Objection> lateRequests(Announcement member) {
        boolean isRecord = member.member().balancer().type() == BalancerType.ROUTE53;
        Duration recommended = isRecord ? ROUTE53 : NETWORK_LOAD_BALANCER;
        if (request.linger().compareTo(recommended) >= 0 || !(isRecord || isNetworkGroup(member))) {
            return Optional.empty();
        }
        return Optional.of(Objection.warning(
                "linger",
                member.balancerName()
                        + (isRecord ? " can be cached by clients" : " can send new connections to an old replica")
                        + " for longer than " + linger(),
                "give --linger " + recommended.toSeconds() + "s"));
    }

    /** Tells whether the linger cuts off requests that the load balancer would let finish. */
    Finding openRequests(Announcement member) {
        String target = member.balancerName();
        try {
            return find(member)
                    .flatMap(LoadBalancer::drainTime)
                    .map(delay -> compare(target, delay))
                    .orElse(Finding.notChecked("the delay of " + target + " was not read"));
        } catch (RollcallException e) {
            return Finding.notChecked(target + ": " + e.getMessage());
        }
    }

    private Finding compare(String target, Duration delay) {
        String subject = "the delay of " + target + " is " + Durations.format(delay);
        return delay.compareTo(request.linger()) <= 0
                ? Finding.ok(subject + ", which fits into " + linger())
                : Finding.warning(
                        subject + ", but requests that take longer than " + linger() + " are cut off",
                        "if the service has such requests, raise --linger");
    }

    private boolean isNetworkGroup(Announcement member) {
        try {
            return find(member).filter(NetworkGroups::includes).isPresent();
        } catch (RollcallException e) {
            return false;
        }
    }

    private Optional<LoadBalancer> find(Announcement member) {
        return request.unverified().contains(member.balancerName())
                ? Optional.empty()
                : aws.find(member.member().balancer());
    }

    private String linger() {
        return "--linger " + Durations.format(request.linger());
    }
}
