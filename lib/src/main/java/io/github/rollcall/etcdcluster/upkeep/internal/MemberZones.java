package io.github.rollcall.etcdcluster.upkeep.internal;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;

/**
 * Looks up the Availability Zones of the members that are named after instances. An instance never changes its zone, so AWS is
 * called only for a new member. One thread calls {@link #update}.
 */
@NullMarked
final class MemberZones {
    private static final Duration RETRY = Duration.ofMinutes(5);

    /** The limit of {@code DescribeAutoScalingInstances}. */
    private static final int MAX_IDS = 50;

    private final AwsClients aws;
    private final OutageLog outage = new OutageLog(Log.of("zones"));
    private volatile Map<String, String> known = Map.of();
    private List<String> requested = List.of();
    private long retryAt;

    MemberZones(AwsClients aws) {
        this.aws = aws;
    }

    Map<String, String> known() {
        return known;
    }

    void update(List<EtcdMember> members) {
        List<String> ids = members.stream()
                .map(EtcdMember::name)
                .filter(name -> name.matches("i-[0-9a-f]{8,17}"))
                .sorted()
                .limit(MAX_IDS)
                .toList();
        if (known.keySet().containsAll(ids) || (ids.equals(requested) && System.nanoTime() - retryAt < 0)) {
            return;
        }
        requested = ids;
        retryAt = System.nanoTime() + ThreadLocalRandom.current().nextLong(RETRY.toNanos(), 2 * RETRY.toNanos());
        try {
            Map<String, String> zones = new HashMap<>(known);
            AwsErrors.translate(() -> aws.client(AutoScalingClient.builder())
                            .describeAutoScalingInstances(request -> request.instanceIds(ids)))
                    .autoScalingInstances()
                    .stream()
                    .filter(instance -> instance.availabilityZone() != null)
                    .forEach(instance -> zones.put(instance.instanceId(), instance.availabilityZone()));
            zones.keySet().retainAll(ids);
            known = Map.copyOf(zones);
            outage.recovered();
        } catch (RollcallException e) {
            outage.failed(e, "the zones of the members are unknown; retrying");
        }
    }
}
