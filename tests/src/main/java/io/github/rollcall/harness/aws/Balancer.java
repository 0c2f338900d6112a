package io.github.rollcall.harness.aws;

import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A classic load balancer or a target group. Its methods show and change the true state, without limits or lag, as
 * another client would. A member without a port stands for the target group's own port. Thread-safe.
 */
public final class Balancer {
    /** The true state of a member. */
    public enum State {
        ABSENT,
        INITIAL,
        HEALTHY,
        UNHEALTHY,
        UNUSED,
        DRAINING;

        /** Returns true if the member is registered and is not being drained. */
        public boolean isRegistered() {
            return this != ABSENT && this != DRAINING;
        }
    }

    /** The last write for a member. It is initial or draining until the given time. */
    private record Write(boolean isRegistered, long sentAt, long settlesAt) {}

    final String name;

    /** The port of a target group, or null for a classic load balancer. */
    final Integer port;

    final boolean ofAddresses;
    private final StrictAws aws;
    private final Map<Member, History<Write>> writes = new LinkedHashMap<>();
    private final Set<String> unhealthy = new HashSet<>();
    private final Map<String, Long> recoveredAt = new HashMap<>();
    private final Map<String, String> unusedBecause = new HashMap<>();
    private final Map<String, String> overrides = new HashMap<>();
    private final Set<String> outside = new HashSet<>();
    private String protocol = "HTTP";
    private Duration healthyAfter = Duration.ofSeconds(10);
    private Duration deregistrationDelay = Duration.ofMinutes(5);
    private boolean hasListener = true;
    private String loadBalancer = "app/web";
    private boolean ignoresDraining;
    private int quota = 1_000;

    Balancer(StrictAws aws, String name, Integer port, boolean ofAddresses) {
        this.aws = aws;
        this.name = name;
        this.port = port;
        this.ofAddresses = ofAddresses;
        this.ignoresDraining = ofAddresses;
    }

    /** Returns the ARN of a target group. */
    public String arn() {
        return aws.balancingArn("targetgroup/" + name);
    }

    /** Sets how long a new member is {@code initial}. The default is 10 seconds. */
    public Balancer healthyAfter(Duration time) {
        return change(() -> healthyAfter = time);
    }

    /** Sets how long a member that is deregistered from now on is {@code draining}. The default is 300 seconds. */
    public Balancer deregistrationDelay(Duration time) {
        return change(() -> deregistrationDelay = time);
    }

    /** Returns the deregistration delay. */
    public Duration deregistrationDelay() {
        return aws.locked(() -> deregistrationDelay);
    }

    /** Sets the largest number of members. The default is 1,000. */
    public Balancer quota(int members) {
        return change(() -> quota = members);
    }

    /** Ignores the registration of a draining instance too. AWS appears to accept it, but does not document that. */
    public Balancer ignoringDrainingInstances() {
        return change(() -> ignoresDraining = true);
    }

    /** Sets the load balancer that uses a target group. The default is {@code app/web}. */
    public Balancer behind(String typeAndName) {
        return change(() -> loadBalancer = typeAndName);
    }

    String loadBalancerArn() {
        return aws.balancingArn("loadbalancer/" + loadBalancer);
    }

    /** Makes every member {@code unused}, as in a target group that no listener uses. */
    public Balancer withoutListener() {
        return change(() -> hasListener = false);
    }

    /** Makes an instance or address {@code unused}, because its zone is not enabled. */
    public Balancer inDisabledZone(String id) {
        return change(() ->
                unusedBecause.put(id, "Target is in an Availability Zone that is not enabled for the load balancer"));
    }

    /** Places addresses outside the group's VPC. AWS lists them in the zone {@code all}, and changes them only with that zone. */
    public Balancer outsideVpc(String... addresses) {
        return change(() -> outside.addAll(List.of(addresses)));
    }

    boolean isOutsideVpc(String address) {
        return outside.contains(address);
    }

    /** Sets the protocol of a target group. With QUIC, a registration needs a server ID. */
    public Balancer protocol(String name) {
        return change(() -> protocol = name);
    }

    String protocol() {
        return protocol;
    }

    /** Sets the {@code AdministrativeOverride} of a target, such as {@code zonal_shift_active}. Its health does not change. */
    public Balancer override(String id, String state) {
        return change(() -> overrides.put(id, state));
    }

    String overrideOf(String id) {
        return overrides.getOrDefault(id, "no_override");
    }

    /** Makes the health checks of an instance or address fail. */
    public Balancer failHealthChecks(String id) {
        return change(() -> unhealthy.add(id));
    }

    /** Undoes {@link #failHealthChecks} and {@link #inDisabledZone}. */
    public Balancer passHealthChecks(String id) {
        return change(() -> {
            unhealthy.remove(id);
            unusedBecause.remove(id);
        });
    }

    /** Lets the health checks of an unhealthy member pass from now on. A lagging read still shows it as unhealthy. */
    public Balancer recover(String id) {
        return change(() -> {
            if (unhealthy.remove(id)) {
                recoveredAt.put(id, aws.now());
            }
        });
    }

    /** Adds members that have always been registered, so that even a lagging read shows them. */
    public Balancer with(String... ids) {
        return change(() -> List.of(ids)
                .forEach(id -> history(new Member(id, null))
                        .set(History.ALWAYS, new Write(true, History.ALWAYS, History.ALWAYS))));
    }

    /** Registers a member now. AWS ignores the registration of an address that is being drained. */
    public Balancer register(Member member) {
        return change(() -> {
            State state = state(member);
            if (!state.isRegistered() && !(ignoresDraining && state == State.DRAINING)) {
                history(member).set(aws.now(), new Write(true, aws.now(), aws.now() + healthyAfter.toNanos()));
            }
        });
    }

    /** Deregisters a member now. This has no effect if it is absent or is being drained. */
    public Balancer deregister(Member member) {
        return change(() -> {
            State state = state(member);
            if (state.isRegistered()) {
                long drain = state == State.UNUSED ? 0 : deregistrationDelay.toNanos();
                history(member).set(aws.now(), new Write(false, aws.now(), aws.now() + drain));
            }
        });
    }

    /** Returns the state of an instance or address on the default port. */
    public State state(String id) {
        return state(new Member(id, null));
    }

    /** Returns the state of a member. */
    public State state(Member member) {
        return aws.locked(() -> stateAt(member, aws.now()));
    }

    /** Returns the registered members, without those that are being drained. */
    public Set<Member> registered() {
        return aws.locked(() -> {
            Set<Member> members = new LinkedHashSet<>();
            listAt(aws.now()).forEach((member, state) -> {
                if (state.isRegistered()) {
                    members.add(member);
                }
            });
            return members;
        });
    }

    State stateAt(Member member, long time) {
        History<Write> history = writes.get(withPort(member));
        Write write = history == null ? null : history.at(time);
        if (write == null) {
            return State.ABSENT;
        }
        if (!write.isRegistered) {
            return time < write.settlesAt ? State.DRAINING : State.ABSENT;
        }
        if (!hasListener || unusedBecause.containsKey(member.id())) {
            return State.UNUSED;
        }
        if (time < write.settlesAt + aws.stallOf(write.sentAt)) {
            return State.INITIAL;
        }
        boolean isFailing =
                unhealthy.contains(member.id()) || time < recoveredAt.getOrDefault(member.id(), Long.MIN_VALUE);
        return isFailing ? State.UNHEALTHY : State.HEALTHY;
    }

    /** Returns every member that was not absent at that time. */
    Map<Member, State> listAt(long time) {
        Map<Member, State> states = new LinkedHashMap<>();
        for (Member member : writes.keySet()) {
            State state = stateAt(member, time);
            if (state != State.ABSENT) {
                states.put(member, state);
            }
        }
        return states;
    }

    boolean hasRoomFor(List<Member> members) {
        if (writes.size() + members.size() <= quota) {
            return true;
        }
        Set<Member> after = registered();
        members.forEach(member -> after.add(withPort(member)));
        return after.size() <= quota;
    }

    boolean hasListener() {
        return hasListener;
    }

    String whyUnused(String id) {
        return unusedBecause.getOrDefault(
                id, "Target group is not configured to receive traffic from the load balancer");
    }

    Member withPort(Member member) {
        return member.port() == null && port != null ? new Member(member.id(), port) : member;
    }

    private History<Write> history(Member member) {
        return writes.computeIfAbsent(withPort(member), key -> new History<>());
    }

    private Balancer change(Runnable change) {
        synchronized (aws) {
            aws.scaling.runDueHealthChecks();
            change.run();
        }
        return this;
    }
}
