package io.github.rollcall.membership.internal.observe;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.polling.Polling;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.BalancerType;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/** Decides, one poll at a time, whether some members of one load balancer have reached a goal. It is not thread-safe. */
@NullMarked
final class BalancerWatch {
    /** lbmanager deregisters a member within seconds. After this time, the operator is told that it has not. */
    private static final Duration DEREGISTRATION_PATIENCE = Duration.ofSeconds(30);

    private final Goal goal;
    private final BalancerKey key;
    private final MemberSource source;
    private final DnsChangeLog dnsChanges;
    private final MemberReader reader;
    private final LongSupplier nanoTime;
    private final Polling polling;
    private final long start;
    private final Log log;
    private final OutageLog outage;
    private final Map<Member, MemberHealth.State> states = new HashMap<>();
    private final Set<Member> seenPresent = new HashSet<>();
    private final Set<String> warnings = new HashSet<>();

    /** The value is empty until Route 53 lists the change. */
    private Optional<Propagation> propagation = Optional.empty();

    /** The value is empty unless the health may not be read. */
    private Optional<Duration> drainTime = Optional.empty();

    /**
     * The age of the wait from which the deregistration delay counts if the health may not be read. It is set when a drain is
     * first seen or a read is first denied, and is cleared while a member is seen registered.
     */
    private Optional<Duration> delayStart = Optional.empty();

    BalancerWatch(
            Goal goal,
            List<MemberKey> keys,
            MemberSource source,
            DnsChangeLog dnsChanges,
            LongSupplier nanoTime,
            Polling polling) {
        this.polling = polling;
        this.goal = goal;
        this.source = source;
        this.dnsChanges = dnsChanges;
        this.nanoTime = nanoTime;
        key = keys.get(0).balancer();
        reader = new MemberReader(
                source, key, keys.stream().map(MemberKey::member).distinct().toList());
        start = nanoTime.getAsLong();
        log = Log.of(keys.size() == 1 ? keys.get(0).toString() : key.toString());
        outage = new OutageLog(log);
    }

    BalancerKey key() {
        return key;
    }

    Finding poll() {
        try {
            Finding finding = polling.call(this::observe);
            outage.recovered();
            return finding;
        } catch (RollcallException e) {
            outage.failed(e, "retrying");
            return goal == Goal.DRAINED && AwsErrors.isDenied(e) ? withoutHealth(e) : new Finding.Failed(e);
        }
    }

    /** Returns the time between a poll and the next one. */
    Duration pauseAfter(Finding finding) {
        return finding instanceof Finding.NotBefore early ? early.remaining() : polling.nextPause();
    }

    private Finding observe() {
        if (propagation.filter(Propagation.Pending.class::isInstance).isPresent()) {
            return propagate();
        }
        Duration age = age();
        Optional<List<MemberHealth>> read = reader.read();
        if (read.isEmpty()) {
            warnOnce("the load balancer or hosted zone does not exist; check the region and the name in the key");
            return goal == Goal.DRAINED
                    ? new Finding.Reached()
                    : new Finding.NotYet("the load balancer does not exist");
        }
        List<MemberHealth> all = read.get();
        all.forEach(health -> note(health, age));
        if (all.stream().anyMatch(MemberHealth::mayBeRegistered)) {
            delayStart = Optional.empty();
        } else if (all.stream().anyMatch(health -> health.state() == MemberHealth.State.DRAINING)) {
            startDelay();
        }
        Optional<MemberHealth> pending =
                all.stream().filter(health -> !goal.isMetBy(health.state())).findFirst();
        if (pending.isPresent()) {
            propagation = Optional.empty();
            return new Finding.NotYet(
                    pending.get().member() + " is " + pending.get().state().words());
        }
        // The read may predate a recent change: a registration before a drain, or a deregistration before a restart.
        boolean hasSeenDeparture = goal == Goal.DRAINED && seenPresent.size() == all.size();
        if (!hasSeenDeparture && age.compareTo(MemberWait.LISTING_DELAY) < 0) {
            return new Finding.NotBefore("AWS may not show a recent change yet", MemberWait.LISTING_DELAY.minus(age));
        }
        return key.type() == BalancerType.ROUTE53 ? propagate() : new Finding.Reached();
    }

    private void note(MemberHealth health, Duration age) {
        MemberHealth.State state = health.state();
        if (state != MemberHealth.State.ABSENT) {
            seenPresent.add(health.member());
        }
        if (states.put(health.member(), state) != state) {
            if (state == MemberHealth.State.UNUSED && goal != Goal.DRAINED) {
                log.warn(
                        "the member is registered but receives no traffic; check that a listener uses it and that its zone"
                                + " is enabled",
                        "health",
                        health.words());
            } else {
                log.info("health", "state", state.words(), "member", health.member());
            }
        }
        if (goal == Goal.DRAINED && health.mayBeRegistered() && age.compareTo(DEREGISTRATION_PATIENCE) >= 0) {
            warnOnce(health.member() + " is still registered; check that lbmanager is running, that no guard holds the"
                    + " removal back, and that the member has no other key");
        }
    }

    private Finding propagate() {
        if (propagation.isEmpty()) {
            log.info("waiting until the change has reached the name servers");
        }
        long now = nanoTime.getAsLong();
        Propagation before = propagation.orElse(new Propagation.Unidentified(now));
        propagation = Optional.of(before);
        DnsChangeLog.Kind kind = goal == Goal.DRAINED ? DnsChangeLog.Kind.REMOVAL : DnsChangeLog.Kind.ADDITION;
        String name = "route53/" + DnsChangeLog.homeRegion(key.region()) + "/" + key.name();
        Propagation after = before.next(() -> dnsChanges.last(kind, name), id -> source.isInSync(key, id), now, log);
        propagation = Optional.of(after);
        if (after instanceof Propagation.Presumed) {
            return new Finding.Presumed(
                    "Route 53 has listed the change for 60s, but its status could not be requested");
        }
        return after.isOver()
                ? new Finding.Reached()
                : new Finding.NotYet("the change has not reached all name servers");
    }

    /** Falls back to the deregistration delay. If that cannot be read either, the state stays unknown. */
    private Finding withoutHealth(RollcallException denial) {
        Duration since = startDelay();
        try {
            drainTime = drainTime.or(reader::drainTime);
        } catch (RollcallException e) {
            log.debug("cannot read the deregistration delay: " + e.getMessage());
        }
        if (drainTime.isEmpty()) {
            return new Finding.Failed(denial);
        }
        // lbmanager needs some time to deregister the member.
        Duration needed = drainTime.get().plus(MemberWait.LISTING_DELAY);
        warnOnce("the IAM policy does not allow reading the member's health; waiting " + Durations.format(needed)
                + " for the deregistration delay instead");
        Duration remaining = needed.minus(age().minus(since));
        return remaining.compareTo(Duration.ZERO) > 0
                ? new Finding.NotBefore("the health may not be read", remaining)
                : new Finding.Presumed("the deregistration delay has passed, but the health may not be read");
    }

    /** Starts the deregistration delay unless it is already running, and returns its start. */
    private Duration startDelay() {
        delayStart = delayStart.or(() -> Optional.of(age()));
        return delayStart.get();
    }

    private Duration age() {
        return Duration.ofNanos(nanoTime.getAsLong() - start);
    }

    private void warnOnce(String message) {
        if (warnings.add(message)) {
            log.warn(message);
        }
    }
}
