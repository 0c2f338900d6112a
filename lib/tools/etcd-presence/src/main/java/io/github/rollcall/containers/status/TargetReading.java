package io.github.rollcall.containers.status;

import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.BalancerType;
import io.github.rollcall.membership.internal.MemberReading;
import io.github.rollcall.membership.internal.MemberSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** What AWS says about one container in one load balancer. */
@NullMarked
record TargetReading(ContainerTargets container, Announcement announcement, MemberReading reading) {
    /** Reads each load balancer of these containers once. */
    static List<TargetReading> readAll(MemberSource aws, List<ContainerTargets> containers) {
        record Query(ContainerTargets container, Announcement announcement, List<Member> candidates) {}
        Map<BalancerKey, List<Query>> byBalancer = new LinkedHashMap<>();
        for (ContainerTargets container : containers) {
            for (Announcement announcement : container.publication().announcements()) {
                byBalancer
                        .computeIfAbsent(announcement.member().balancer(), key -> new ArrayList<>())
                        .add(new Query(container, announcement, container.candidates(announcement)));
            }
        }
        List<TargetReading> results = new ArrayList<>();
        byBalancer.forEach((key, queries) -> {
            List<Member> members = queries.stream()
                    .flatMap(query -> query.candidates().stream())
                    .distinct()
                    .toList();
            List<MemberReading> readings = MemberReading.of(aws, key, members);
            for (Query query : queries) {
                List<MemberReading> candidates = query.candidates().stream()
                        .map(member -> readings.get(members.indexOf(member)))
                        .toList();
                results.add(new TargetReading(query.container(), query.announcement(), registeredOrFirst(candidates)));
            }
        });
        return results;
    }

    private static MemberReading registeredOrFirst(List<MemberReading> candidates) {
        return candidates.stream()
                .filter(one -> one instanceof MemberReading.Known known
                        && known.health().mayBeRegistered())
                .findFirst()
                .orElse(candidates.get(0));
    }

    private boolean isRecord() {
        return announcement.member().balancer().type() == BalancerType.ROUTE53;
    }

    String balancer() {
        return announcement.balancerName();
    }

    Member member() {
        return reading instanceof MemberReading.Known known
                ? known.health().member()
                : announcement.member().member();
    }

    /** Returns the state in words. A record in Route 53 is only "listed", because the name servers may not have it yet. */
    String health() {
        MemberHealth.State state =
                reading instanceof MemberReading.Known known ? known.health().state() : MemberHealth.State.UNKNOWN;
        return isRecord() && state == MemberHealth.State.IN_SERVICE ? "listed" : state.words();
    }

    /** Returns AWS's reason for the state, or the failure of the request. */
    String description() {
        return switch (reading) {
            case MemberReading.Known(MemberHealth health) -> health.description();
            case MemberReading.Unknown unknown ->
                String.valueOf(unknown.failure().getMessage());
        };
    }
}
