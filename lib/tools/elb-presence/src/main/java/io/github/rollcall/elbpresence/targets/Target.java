package io.github.rollcall.elbpresence.targets;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.elbpresence.targets.Failure.Contact;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.PortHealth;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.loadbalancer.internal.MemberListing;
import io.github.rollcall.loadbalancer.internal.NetworkGroups;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.TrafficRule.Premise;
import io.github.rollcall.loadbalancer.internal.TrafficState;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * This instance in one load balancer or target group. It makes single calls and remembers their results.
 *
 * <p>Thread-safe. Changes are sent one at a time, so a deregistration cannot overtake a registration. A slow health
 * request does not delay a change.
 */
@NullMarked
public final class Target {
    /** The load balancer as it was looked up, and the form in which this instance is its member. */
    private record Resolved(LoadBalancer loadBalancer, Member member) {}

    /** The sequence number orders the requests, so that a late response does not replace a newer one. */
    private record Observation(long sequence, MemberHealth health, Instant time) {}

    private final String label;
    private final Log log;
    private final Supplier<LoadBalancer> finder;
    private final Supplier<InstanceIdentity> identity;
    private final ChangeHistory changes;
    private final DepartureMark departure;
    private final BiFunction<Placement, Period, Optional<Cordon>> cordons;
    private final Timeline timeline;
    private final AtomicReference<CompletableFuture<Boolean>> lastChange =
            new AtomicReference<>(CompletableFuture.completedFuture(true));
    private final AtomicLong requests = new AtomicLong();
    private final AtomicReference<Observation> observation = new AtomicReference<>(
            new Observation(0, new MemberHealth(null, State.UNKNOWN, "not checked yet", ""), Instant.EPOCH));

    private volatile @Nullable Resolved resolved;
    private volatile @Nullable Member member;
    private volatile @Nullable Placement placement;
    private volatile Optional<Cordon> cordon = Optional.empty();
    private volatile boolean wasFound;
    private volatile Contact contact = Contact.NEVER_REGISTERED;
    private volatile Optional<Duration> knownDrainTime = Optional.empty();

    /** This is when a registration was sent that has not been seen in service since. */
    private volatile OptionalLong registeredAt = OptionalLong.empty();

    private volatile OptionalLong throttledAt = OptionalLong.empty();

    /**
     * Creates a target without making a call.
     *
     * @param label the name in logs and metrics: {@code elb/NAME} or {@code tg/NAME:PORT}
     * @param finder looks up the load balancer
     * @param cordons reads the cordon that covers a member, as {@link OwnCordons#covering} does
     * @param environment names the unit's state folder
     */
    public Target(
            String label,
            Supplier<LoadBalancer> finder,
            Supplier<InstanceIdentity> identity,
            BiFunction<Placement, Period, Optional<Cordon>> cordons,
            ChangeHistory changes,
            Map<String, String> environment,
            Timeline timeline) {
        this.label = label;
        this.log = Log.of(label);
        this.finder = finder;
        this.identity = identity;
        this.cordons = cordons;
        this.changes = changes;
        this.departure = new DepartureMark(environment, label);
        this.timeline = timeline;
    }

    public static String labelOf(String classicLoadBalancer) {
        return "elb/" + classicLoadBalancer;
    }

    public static String labelOf(TargetGroupClient.Ref group) {
        return "tg/" + group + (group.region() == null ? "" : "@" + group.region());
    }

    /** Makes a call. If the load balancer is not found, looks it up once more, because it may have been recreated. */
    private <T> T call(Function<Resolved, T> request) {
        Resolved cached = resolved;
        try {
            return request.apply(cached == null ? resolve() : cached);
        } catch (RollcallException e) {
            if (AwsErrors.isThrottling(e)) {
                throttledAt = OptionalLong.of(timeline.nanoTime());
            }
            if (!AwsErrors.isNotFound(e)) {
                throw e;
            }
            resolved = null;
            noteDeleted();
            if (cached == null) {
                throw wasFound ? e : OtherOption.suggest(e);
            }
            return call(request);
        }
    }

    /** Returns true if AWS has throttled a call for this target within that time. */
    public boolean wasThrottledWithin(Duration time) {
        OptionalLong last = throttledAt;
        return last.isPresent() && timeline.since(last.getAsLong()).compareTo(time) < 0;
    }

    /** A load balancer that does not exist has no members, whatever it reported earlier. */
    private void noteDeleted() {
        if (wasFound) {
            MemberHealth none = new MemberHealth(member, State.ABSENT, "not found", "");
            long sequence = requests.incrementAndGet();
            observation.updateAndGet(
                    last -> last.sequence > sequence ? last : new Observation(sequence, none, last.time));
        }
    }

    private Resolved resolve() {
        LoadBalancer loadBalancer = finder.get();
        Resolved found = new Resolved(loadBalancer, loadBalancer.member(identity.get()));
        member = found.member;
        placement = loadBalancer instanceof TargetGroupClient group
                ? Placement.inGroup(group.arn(), found.member.id(), Objects.requireNonNullElse(group.port(), 0))
                : new Placement(label, found.member);
        resolved = found;
        return found;
    }

    /** Looks the load balancer up if necessary, and returns a text that is equal for all names of this load balancer and port. */
    public String registration() {
        return call(found ->
                found.loadBalancer instanceof TargetGroupClient group ? group.arn() + ":" + group.port() : label);
    }

    /** Looks the load balancer up if necessary, and returns true if its members are IP addresses. */
    public boolean hasAddresses() {
        return call(found -> IpAddress.canonical(found.member.id()) != null);
    }

    public MemberHealth refreshHealth() {
        long sequence = requests.incrementAndGet();
        return observe(sequence, call(found -> found.loadBalancer.health(found.member)));
    }

    /** Refreshes the health with one call that also lists the other ports on which the instance is registered. */
    public PortHealth refreshHealthOnAllPorts() {
        long sequence = requests.incrementAndGet();
        PortHealth ports = call(found -> found.loadBalancer.healthOnAllPorts(found.member));
        observe(sequence, ports.own());
        return ports;
    }

    /** Reads the health of every member, on any port. */
    public MemberListing listing() {
        return call(found -> MemberListing.readAllPorts(found.loadBalancer));
    }

    private MemberHealth observe(long sequence, MemberHealth health) {
        Observation next = new Observation(sequence, health, timeline.instant());
        noteFound();
        observation.updateAndGet(last -> last.sequence > sequence ? last : next);
        if (health.isRegistered()) {
            contact = Contact.MAY_BE_REGISTERED;
        }
        if (health.state() == State.IN_SERVICE) {
            registeredAt = OptionalLong.empty();
        }
        return health;
    }

    /** Looks the load balancer up if it was never found, and reads the cordon that covers the member. */
    public Optional<Cordon> refreshCordon(Period period) {
        Placement own = placement;
        cordon = cordons.apply(own == null ? call(_ -> Objects.requireNonNull(placement)) : own, period);
        return cordon;
    }

    /** Returns the cordon that covered the member when it was last read. */
    public Optional<Cordon> cordon() {
        return cordon;
    }

    /**
     * Registers the instance unless the period is over or a cordon covers the member. Returns whether AWS has accepted a registration.
     */
    public boolean register(Period period) {
        // A deregistration waits for the previous change, so the cordon is read before this change begins.
        if (period.isOver() || refreshCordon(period).isPresent()) {
            return false;
        }
        return afterPreviousChange(() -> {
            try {
                if (!change(period, found -> found.loadBalancer.register(List.of(found.member)))) {
                    return false;
                }
            } catch (RollcallException e) {
                // AWS may have processed a request whose response was lost.
                contact = e.isTransient() ? Contact.MAY_BE_REGISTERED : contact;
                throw e;
            }
            contact = Contact.MAY_BE_REGISTERED;
            registeredAt = OptionalLong.of(period.nanoTime());
            // AWS ignores the registration of a draining address.
            if (IpAddress.canonical(Objects.requireNonNull(member).id()) == null || health().state() == State.ABSENT) {
                departure.clear();
            }
            logChange("registered");
            return true;
        });
    }

    /** Deregisters the instance unless the period is over, and returns whether AWS has accepted a deregistration. */
    public boolean deregister(Period period) {
        return afterPreviousChange(() -> {
            if (!change(period, this::markAndDeregister)) {
                return false;
            }
            if (health().isRegistered()) {
                observe(requests.incrementAndGet(), new MemberHealth(member, State.DRAINING, "deregistered", ""));
            }
            logChange("deregistered");
            return true;
        });
    }

    private void markAndDeregister(Resolved found) {
        departure.set(found.member);
        found.loadBalancer.deregister(List.of(found.member));
        departure.setAccepted(found.member);
    }

    /** Returns true if this process or its predecessor has sent a deregistration that may still be in effect. */
    public boolean mayHaveLeft() {
        Member own = member;
        return own != null && departure.isSetFor(own);
    }

    /** Returns true if {@link #mayHaveLeft} is true, and AWS has accepted that deregistration. */
    public boolean hasLeft() {
        Member own = member;
        return own != null && departure.isAcceptedFor(own);
    }

    /** Does nothing after the end of the period, because a new departure may have begun. */
    public void forgetDeparture(Period period) {
        afterPreviousChange(() -> {
            if (!period.isOver()) {
                departure.clear();
            }
            return true;
        });
    }

    /** Runs a change after the previous one has ended. */
    private boolean afterPreviousChange(BooleanSupplier change) {
        CompletableFuture<Boolean> mine = new CompletableFuture<>();
        try {
            timeline.await(Timeline.FOREVER, Objects.requireNonNull(lastChange.getAndSet(mine)));
            return change.getAsBoolean();
        } finally {
            mine.complete(true);
        }
    }

    /** Records that AWS has shown that the load balancer exists. */
    public void noteFound() {
        wasFound = true;
    }

    /** Returns what this process knows about the target, apart from the current departure. */
    public Set<Premise> premises() {
        Set<Premise> premises = EnumSet.noneOf(Premise.class);
        if (wasFound) {
            premises.add(Premise.FOUND_EARLIER);
        }
        OptionalLong sentAt = registeredAt;
        if (sentAt.isPresent() && timeline.since(sentAt.getAsLong()).compareTo(TrafficRule.VISIBLE_WITHIN) < 0) {
            premises.add(Premise.RECENT_REGISTRATION);
        }
        return premises;
    }

    private boolean change(Period period, Consumer<Resolved> request) {
        return !period.isOver()
                && call(found -> {
                    // The lookup can take long enough for the goal to change.
                    if (period.isOver()) {
                        return false;
                    }
                    request.accept(found);
                    noteFound();
                    return true;
                });
    }

    private void logChange(String event) {
        log.info(event, "member", member);
        addToHistory(event, "done");
    }

    /** Adds a change of this instance's membership to the status page. */
    public void addToHistory(String event, String outcome) {
        changes.add(label, event + " " + member, outcome);
    }

    /** Returns how long the load balancer drains a member, or nothing if that cannot be read. */
    public Optional<Duration> drainTime() {
        try {
            return refreshDrainTime();
        } catch (RollcallException e) {
            log.debug("cannot read the deregistration delay: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Reads the deregistration delay, and throws a RollcallException if that fails. */
    public Optional<Duration> refreshDrainTime() {
        Optional<Duration> time = call(found -> found.loadBalancer.drainTime());
        knownDrainTime = time;
        return time;
    }

    /** Returns the deregistration delay as it was last read. It may have changed since. */
    public Optional<Duration> knownDrainTime() {
        return knownDrainTime;
    }

    /** Returns a number from 0 to below 1, for jitter. */
    public double random() {
        return timeline.random();
    }

    public Timeline timeline() {
        return timeline;
    }

    public String label() {
        return label;
    }

    public Log log() {
        return log;
    }

    /** Returns the form in which this instance is a member, or null if the load balancer was never found. */
    public @Nullable Member member() {
        return member;
    }

    /** Returns true if the load balancer was found and has not been reported as deleted since. */
    public boolean exists() {
        return resolved != null;
    }

    /** Returns true if the last lookup has found a target group of a Network Load Balancer. */
    public boolean isNetworkGroup() {
        Resolved found = resolved;
        return found != null && NetworkGroups.includes(found.loadBalancer);
    }

    public Contact contact() {
        return contact;
    }

    /** Returns the last known health. */
    public MemberHealth health() {
        return latest().health;
    }

    public Instant lastSeen() {
        return latest().time;
    }

    private Observation latest() {
        return Objects.requireNonNull(observation.get());
    }

    public boolean isInService() {
        return TrafficRule.judge(new TrafficRule.Reading.Listed(health()), Set.of()) == TrafficState.IN_SERVICE;
    }
}
