package io.github.rollcall.containers.deploy;

import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.lifecycle.internal.TargetKind;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.membership.internal.MemberSource;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the linger for the members that go away, and compares it with their targets. A failed read never stops a deployment.
 *
 * @param departing the members whose targets the deployment has read, unless they are unverified
 */
@NullMarked
record LingerRule(MemberSource aws, DeployRequest request, List<Announcement> departing) {
    /** Returns {@code --linger}, or the default of the slowest target. A replica without a target can still have DNS records. */
    Duration linger() {
        return request.linger()
                .of(Stream.concat(
                        Stream.of(TargetKind.ORDINARY), departing.stream().map(this::kindOf)));
    }

    /** Returns a warning if {@code --linger} is so short that new requests can arrive after it. */
    Optional<Objection> lateRequests(Announcement member) {
        TargetKind kind = kindOf(member);
        if (kind == TargetKind.ORDINARY || linger().compareTo(kind.linger()) >= 0) {
            return Optional.empty();
        }
        return Optional.of(Objection.warning(
                "linger",
                member.balancerName()
                        + (kind == TargetKind.ROUTE53
                                ? " can be cached by clients"
                                : " can send new connections to an old replica")
                        + " for longer than " + describeLinger(),
                "give --linger " + kind.linger().toSeconds() + "s"));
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
        return delay.compareTo(linger()) <= 0
                ? Finding.ok(subject + ", which fits into " + describeLinger())
                : Finding.warning(
                        subject + ", but requests that take longer than " + describeLinger() + " are cut off",
                        "if the service has such requests, raise --linger");
    }

    private TargetKind kindOf(Announcement member) {
        return request.linger().kindOf(member.member().balancer());
    }

    private Optional<LoadBalancer> find(Announcement member) {
        return request.unverified().contains(member.balancerName())
                ? Optional.empty()
                : aws.find(member.member().balancer());
    }

    private String describeLinger() {
        return "--linger " + Durations.format(linger());
    }
}
