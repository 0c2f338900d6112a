package io.github.rollcall.maintenance.cordon;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTimes;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Remembers what a run has written and when it last renewed each cordon, and decides whether the cordon is still its own. It makes no
 * request. Thread-safe.
 *
 * <p>A cordon that is renewed in time can only be deleted by hand. After a lapse, such as a suspended laptop, a colleague can take it for
 * dead. That colleague's read can miss the next renewal for 10 seconds, and our read can miss the takeover for 10 more. If only the
 * renewals fail, the reads decide.
 */
@NullMarked
final class CordonLeases {
    private static final Duration LAPSE = Cordon.DEAD_AFTER.minus(CordonTimes.READ_LAG);
    private static final Duration DOUBT = CordonTimes.READ_LAG.multipliedBy(2);

    private enum Sighting {
        NOT_YET,
        SEEN,
        LOST,
        DELETED;

        boolean isLost() {
            return this == LOST || this == DELETED;
        }
    }

    private static final class Lease {
        final InstanceCordons host;

        /** A late response can show any of these. */
        final List<Cordon> versions = new ArrayList<>();

        Stamp renewed;

        /** Holds the first read after a lapse, and then the renewal that ends the lapse. */
        Optional<Stamp> doubted = Optional.empty();

        boolean isLapseNoticed;

        /** Is false while every write has failed. */
        boolean isAccepted;

        Sighting sighting = Sighting.NOT_YET;

        Lease(InstanceCordons host, Stamp renewed) {
            this.host = host;
            this.renewed = renewed;
        }
    }

    private final Timeline time;

    /** Holds the leases by the ID of the cordon, and then by the ID of the host. */
    private final Map<String, Map<String, Lease>> leases = new LinkedHashMap<>();

    CordonLeases(Timeline time) {
        this.time = time;
    }

    /** Records a cordon before it is written, because EC2 can apply a request whose response is lost. */
    synchronized void noteWrite(InstanceCordons host, Cordon cordon) {
        leases.computeIfAbsent(cordon.id(), _ -> new LinkedHashMap<>())
                .computeIfAbsent(host.id(), _ -> new Lease(host, Stamp.of(time)))
                .versions
                .add(cordon);
    }

    /** Records that EC2 has accepted a renewal that was sent at the given time. */
    synchronized void noteRenewal(String host, String id, Stamp sent) {
        find(host, id).ifPresent(lease -> {
            if (hasLapsed(lease)) {
                lease.doubted = Optional.of(Stamp.of(time));
            }
            lease.isLapseNoticed = false;
            lease.isAccepted = true;
            lease.renewed = sent;
        });
    }

    synchronized void end(String host, String id) {
        leases.computeIfPresent(id, (_, ofId) -> {
            ofId.remove(host);
            return ofId.isEmpty() ? null : ofId;
        });
    }

    synchronized boolean has(String host, String id) {
        return find(host, id).isPresent();
    }

    synchronized Set<String> ids() {
        return new LinkedHashSet<>(leases.keySet());
    }

    /** Returns the hosts on which a cordon is still to be renewed. */
    synchronized List<InstanceCordons> hosts(String id) {
        return leases.getOrDefault(id, Map.of()).values().stream()
                .filter(lease -> lease.isAccepted && !lease.sighting.isLost())
                .map(lease -> lease.host)
                .toList();
    }

    synchronized boolean hasLapsed(String host, String id) {
        return find(host, id).filter(this::hasLapsed).isPresent();
    }

    private boolean hasLapsed(Lease lease) {
        return lease.isAccepted && CordonStore.isInEc2(lease.host) && lease.renewed.isOlderThan(LAPSE, time);
    }

    /**
     * Judges the leases on a host by a response of EC2.
     *
     * @param listed the host as EC2 has listed it
     * @param current the same with the run's own recent writes
     */
    synchronized void noteRead(InstanceCordons listed, InstanceCordons current, Instant now) {
        for (String id : leases.keySet()) {
            find(listed.id(), id)
                    .filter(lease -> !lease.sighting.isLost()
                            && !listed.instance().state().isGone())
                    .ifPresent(lease -> {
                        lease.sighting = sighting(lease, listed, current, now);
                        if (hasLapsed(lease) && !lease.isLapseNoticed) {
                            lease.isLapseNoticed = true;
                            lease.doubted = Optional.of(Stamp.of(time));
                        }
                    });
        }
    }

    private Sighting sighting(Lease lease, InstanceCordons listed, InstanceCordons current, Instant now) {
        Cordon own = lease.versions.getLast();
        // After a lapse, no write of ours is recent, even if its response has only just been handled.
        boolean isMissing =
                hasLapsed(lease) ? !shows(listed, lease) : lease.sighting == Sighting.SEEN && !shows(current, lease);
        boolean isReplaced = hasLapsed(lease)
                && current.cordons().stream().anyMatch(other -> TakeoverRule.isRival(own, other, other.run(now)));
        if (isMissing || isReplaced) {
            return hasLapsed(lease) || lease.doubted.isPresent() ? Sighting.LOST : Sighting.DELETED;
        }
        return shows(listed, lease) ? Sighting.SEEN : lease.sighting;
    }

    /** Other runs may add members to a cordon. Any other change is a takeover. */
    private static boolean shows(InstanceCordons host, Lease lease) {
        return host.cordons().stream()
                .anyMatch(shown -> lease.versions.stream()
                        .anyMatch(written -> shown.id().equals(written.id())
                                && shown.state() == written.state()
                                && shown.scope().equals(written.scope())
                                && written.members().stream()
                                        .allMatch(member -> shown.recorded(member.placement())
                                                .isPresent())));
    }

    /** Returns the verdict of the last read. A cordon without a lease has nothing to lose. */
    synchronized CordonHold hold(InstanceCordons current, String id) {
        return find(current.id(), id).map(lease -> hold(lease, current)).orElse(CordonHold.OWN);
    }

    private CordonHold hold(Lease lease, InstanceCordons current) {
        if (lease.sighting.isLost()) {
            return lease.sighting == Sighting.LOST ? CordonHold.LOST : CordonHold.DELETED;
        }
        if ((hasLapsed(lease) && !lease.isLapseNoticed)
                || lease.doubted.filter(at -> !at.isOlderThan(DOUBT, time)).isPresent()) {
            return CordonHold.DOUBTFUL;
        }
        return lease.sighting == Sighting.SEEN || shows(current, lease) ? CordonHold.OWN : CordonHold.UNSEEN;
    }

    private Optional<Lease> find(String host, String id) {
        return Optional.ofNullable(leases.getOrDefault(id, Map.of()).get(host));
    }
}
