package io.github.rollcall.membership.internal;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.HealthSource;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.TrafficState;
import io.github.rollcall.loadbalancer.internal.WaitResult;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.BalancerType;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Reads the members of some keys of one load balancer for one wait, and logs what changes. Not thread-safe. */
@NullMarked
final class KeyHealth implements HealthSource {
    /** lbmanager deregisters a member within seconds. After this time, the operator is told that it has not. */
    private static final Duration DEREGISTRATION_PATIENCE = Duration.ofSeconds(30);

    /** lbmanager registers a member within seconds, and AWS shows that late. After this time, a cordon may be the cause. */
    private static final Duration REGISTRATION_PATIENCE = TrafficRule.VISIBLE_WITHIN;

    private final DnsChangeLog.Kind change;
    private final BalancerKey key;
    private final MemberReader reader;
    private final MemberSource source;
    private final DnsChangeLog dnsChanges;
    private final Timeline timeline;
    private final long start;
    private final Log log;
    private final Map<Member, MemberHealth.State> states = new HashMap<>();
    private final Set<String> warnings = new HashSet<>();
    private Optional<List<MemberHealth>> last = Optional.empty();

    /** The value is empty until Route 53 lists the change. */
    private Optional<Propagation> propagation = Optional.empty();

    KeyHealth(
            DnsChangeLog.Kind change,
            List<MemberKey> keys,
            MemberSource source,
            Set<BalancerKey> found,
            DnsChangeLog dnsChanges,
            Timeline timeline) {
        this.change = change;
        this.source = source;
        this.dnsChanges = dnsChanges;
        this.timeline = timeline;
        key = keys.get(0).balancer();
        reader = new MemberReader(
                source, key, keys.stream().map(MemberKey::member).distinct().toList(), found);
        start = timeline.nanoTime();
        log = Log.of(keys.size() == 1 ? keys.get(0).toString() : key.toString());
    }

    Log log() {
        return log;
    }

    @Override
    public Optional<List<MemberHealth>> read() {
        // Route 53 allows few requests, and the list does not change while the change propagates.
        if (propagation.filter(Propagation.Pending.class::isInstance).isPresent()) {
            return last;
        }
        Optional<List<MemberHealth>> read = reader.read();
        if (!read.equals(last)) {
            propagation = Optional.empty();
        }
        last = read;
        read.ifPresentOrElse(members -> members.forEach(this::note), () -> warnOnce(MemberReader.MISSING));
        return read.map(members -> members.stream().map(this::withCordon).toList());
    }

    /** A cordoned member counts as unused, because it gets no traffic until an operator changes something. */
    private MemberHealth withCordon(MemberHealth health) {
        boolean isOverdue = change == DnsChangeLog.Kind.ADDITION
                && (health.state() == MemberHealth.State.ABSENT || health.state() == MemberHealth.State.DRAINING)
                && timeline.since(start).compareTo(REGISTRATION_PATIENCE) >= 0;
        return !isOverdue
                ? health
                : source.cordon(new MemberKey(key, health.member()))
                        .map(cordon ->
                                new MemberHealth(health.member(), MemberHealth.State.UNUSED, cordon.describe(), ""))
                        .orElse(health);
    }

    private void note(MemberHealth health) {
        MemberHealth.State state = health.state();
        boolean isRemoval = change == DnsChangeLog.Kind.REMOVAL;
        if (states.put(health.member(), state) != state) {
            if (state == MemberHealth.State.UNUSED && !isRemoval) {
                log.warn(
                        "the member is registered but receives no traffic; check that a listener uses it and that its zone"
                                + " is enabled",
                        "health",
                        health.words());
            } else {
                log.info("health", "state", state.words(), "member", health.member());
            }
        }
        if (isRemoval && health.mayBeRegistered() && timeline.since(start).compareTo(DEREGISTRATION_PATIENCE) >= 0) {
            warnOnce(health.member() + " is still registered; check that lbmanager is running, that no guard holds the"
                    + " removal back, and that the member has no other key");
        }
    }

    @Override
    public Optional<Duration> readDrainTime() {
        return reader.drainTime();
    }

    @Override
    public Optional<WaitResult> confirm(WaitResult.Reached shown) {
        if (key.type() != BalancerType.ROUTE53 || shown.state() == TrafficState.UNUSED) {
            return Optional.of(shown);
        }
        if (propagation.isEmpty()) {
            log.info("waiting until the change has reached the name servers");
        }
        long now = timeline.nanoTime();
        Propagation before = propagation.orElse(new Propagation.Unidentified(now));
        propagation = Optional.of(before);
        String name = "route53/" + DnsChangeLog.homeRegion(key.region()) + "/" + key.name();
        Propagation after = before.next(() -> dnsChanges.last(change, name), id -> source.isInSync(key, id), now, log);
        propagation = Optional.of(after);
        if (after instanceof Propagation.Presumed) {
            return Optional.of(new WaitResult.Presumed(
                    "Route 53 has listed the change for 60s, but its status could not be requested"));
        }
        return after.isOver() ? Optional.of(shown) : Optional.empty();
    }

    private void warnOnce(String message) {
        if (warnings.add(message)) {
            log.warn(message);
        }
    }
}
