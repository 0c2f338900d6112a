package io.github.rollcall.lbmanager.cordon;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.loadbalancer.internal.HostAddresses;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTimes;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The cordons that the reads of one region have shown. A read can be older than the previous read, so a cordon that has just begun
 * does not end until every read must show it. Pure.
 *
 * @param byKey has one entry for each cordon of each instance
 */
@NullMarked
record CordonSightings(Map<String, Sighting> byKey) {
    static final CordonSightings NONE = new CordonSightings(Map.of());

    /** One cordon, and the value of {@link System#nanoTime()} at which a read first showed it in force or returning. */
    record Sighting(Ec2Instance instance, Cordon cordon, long since) {
        boolean isInForce() {
            return cordon.state() != Cordon.State.RETURNING;
        }

        boolean isLike(@Nullable Sighting other) {
            return other != null
                    && cordon.equals(other.cordon)
                    && instance.addresses().equals(other.instance.addresses())
                    && instance.prefixes().equals(other.instance.prefixes());
        }

        InstanceCordons asInstance() {
            return new InstanceCordons(instance, List.of(cordon));
        }
    }

    /** Returns the sightings after a read that began and ended at these times. */
    CordonSightings after(RegionCordons read, long startedAt, long now) {
        Map<String, Sighting> next = new LinkedHashMap<>();
        for (InstanceCordons one : read.instances()) {
            for (Cordon cordon : one.cordons()) {
                String key = one.id() + " " + cordon.id();
                Sighting seen = new Sighting(one.instance(), cordon.with(cordon.state(), Optional.empty()), now);
                Sighting earlier = byKey.get(key);
                next.put(
                        key,
                        earlier != null && earlier.isInForce() == seen.isInForce()
                                ? new Sighting(seen.instance(), seen.cordon(), earlier.since())
                                : seen);
            }
        }
        byKey.forEach((key, earlier) -> {
            if (earlier.isInForce() && startedAt - earlier.since() < CordonTimes.READ_LAG.toNanos()) {
                next.merge(key, earlier, (seen, _) -> seen.isInForce() ? seen : earlier);
            }
        });
        return new CordonSightings(next);
    }

    Stream<InstanceCordons> instances() {
        return byKey.values().stream().map(Sighting::asInstance);
    }

    /** Returns the instances whose cordons or addresses differ. A renewal is no difference. */
    List<HostAddresses> changedSince(CordonSightings earlier) {
        return Stream.concat(missingFrom(earlier), earlier.missingFrom(this))
                .map(sighting -> HostAddresses.of(sighting.instance()))
                .toList();
    }

    private Stream<Sighting> missingFrom(CordonSightings other) {
        return byKey.entrySet().stream()
                .filter(entry -> !entry.getValue().isLike(other.byKey.get(entry.getKey())))
                .map(Map.Entry::getValue);
    }
}
