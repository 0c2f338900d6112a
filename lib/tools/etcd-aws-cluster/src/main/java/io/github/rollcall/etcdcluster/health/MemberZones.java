package io.github.rollcall.etcdcluster.health;

import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Looks up the Availability Zones of the members that are named after instances. An instance never changes its zone, so AWS is
 * called only for a new member. One thread calls {@link #update}.
 */
@NullMarked
final class MemberZones {
    private static final Duration RETRY = Duration.ofMinutes(5);

    private final AutoScalingReader scaling;
    private final Timeline time;
    private final OutageLog outage = new OutageLog(Log.of("zones"));
    private volatile Map<String, String> known = Map.of();
    private List<String> requested = List.of();
    private long retryAt;

    MemberZones(AutoScalingReader scaling, Timeline time) {
        this.scaling = scaling;
        this.time = time;
    }

    Map<String, String> known() {
        return known;
    }

    void update(List<EtcdMember> members) {
        List<String> ids = members.stream()
                .map(EtcdMember::name)
                .filter(AutoScalingReader::isInstanceId)
                .sorted()
                .toList();
        if (known.keySet().containsAll(ids) || (ids.equals(requested) && time.nanoTime() - retryAt < 0)) {
            return;
        }
        requested = ids;
        retryAt = time.nanoTime() + (long) (RETRY.toNanos() * (1 + time.random()));
        try {
            Map<String, String> zones = new HashMap<>(known);
            scaling.memberships(ids)
                    .forEach(member -> member.zone().ifPresent(zone -> zones.put(member.instance(), zone)));
            zones.keySet().retainAll(ids);
            known = Map.copyOf(zones);
            outage.recovered();
        } catch (RollcallException e) {
            outage.failed(e, "the zones of the members are unknown; retrying");
        }
    }
}
