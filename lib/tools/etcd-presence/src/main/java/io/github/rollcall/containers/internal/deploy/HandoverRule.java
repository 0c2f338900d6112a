package io.github.rollcall.containers.internal.deploy;

import io.github.rollcall.containers.internal.deploy.Clearance.Kind;
import io.github.rollcall.containers.internal.rules.Announcement;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.membership.MemberKey;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Decides from one reading whether some replicas may go, given the replicas that stay. It is a pure function. In a deployment the
 * old replicas go, and in a rollback the new replicas go.
 */
@NullMarked
record HandoverRule(List<Replica> going, List<Replica> staying, MemberStates aws) {
    /** Returns the members that the rule needs a reading of. */
    static Stream<Announcement> membersToRead(List<Replica> going, List<Replica> staying) {
        return Stream.concat(members(going, staying), members(staying, going));
    }

    private static Stream<Announcement> members(List<Replica> replicas, List<Replica> others) {
        return replicas.stream().flatMap(one -> Stream.concat(one.members().stream(), one.manualMembers(others)));
    }

    /**
     * Returns the targets that need not accept the staying replicas, because they do not use the going replicas either. At least one
     * verified target always remains. An absent member proves nothing, because the daemon may announce another address.
     */
    Set<String> idleTargets() {
        Set<String> idle = Replica.members(going).stream()
                .filter(member -> aws.is(member, State.OUT_OF_SERVICE, State.UNUSED))
                .map(Announcement::balancerName)
                .filter(target -> going.stream().allMatch(one -> one.targets().contains(target)) && !mayServe(target))
                .collect(Collectors.toSet());
        return Replica.members(staying).stream()
                        .filter(aws::covers)
                        .allMatch(member -> idle.contains(member.balancerName()))
                ? Set.of()
                : idle;
    }

    private boolean mayServe(String target) {
        return Replica.members(going).stream()
                .anyMatch(member ->
                        member.balancerName().equals(target) && aws.is(member, State.IN_SERVICE, State.UNKNOWN));
    }

    /**
     * Requires that the staying replicas work, and are in service in all their targets.
     *
     * @param count the number of replicas that must stay
     * @param idle the targets that were idle before the release started. A target counts again if a going replica has recovered.
     */
    Clearance replacement(int count, Set<String> idle) {
        if (staying.size() < count) {
            return new Clearance(Kind.FAILED, "a new replica was removed");
        }
        Stream<Clearance> inAws = Replica.members(staying).stream()
                .filter(member -> !idle.contains(member.balancerName()) || mayServe(member.balancerName()))
                .map(member -> expect(member, "", State.IN_SERVICE));
        return Clearance.ofAll(Stream.concat(staying.stream().map(HandoverRule::health), inAws));
    }

    private static Clearance health(Replica replica) {
        return switch (replica.hasRestarted() ? Replica.State.RESTARTING : replica.state()) {
            case CREATED, STOPPED, RESTARTING -> new Clearance(Kind.FAILED, replica.name() + " has exited");
            case UNHEALTHY -> new Clearance(Kind.FAILED, replica.name() + " is unhealthy");
            case PAUSED -> new Clearance(Kind.FAILED, replica.name() + " is paused");
            case STARTING -> new Clearance(Kind.PENDING, replica.name() + " is not healthy yet");
            case FAILING -> new Clearance(Kind.UNKNOWN, replica.name() + " has failed its last health check");
            case READY -> Clearance.CLEAR;
        };
    }

    /** Requires that the going replicas are deregistered. A member that is the whole host remains for the staying replicas. */
    Clearance deregistration() {
        List<Announcement> announced = Replica.members(going);
        List<MemberKey> kept =
                Replica.members(staying).stream().map(Announcement::member).toList();
        return Clearance.ofAll(members(going, staying)
                .filter(member -> !kept.contains(member.member()) && !aws.isMissing(member))
                .map(member -> expect(
                        member,
                        announced.contains(member)
                                ? ", and is not deregistered yet"
                                : "; delete its key now: etcdctl del " + member.key(),
                        State.DRAINING,
                        State.ABSENT)));
    }

    /** Requires {@link #deregistration} only of the going replicas that have been withdrawn so far. */
    Clearance deregistrationOfWithdrawn() {
        List<Replica> withdrawn = going.stream().filter(Replica::isWithdrawn).toList();
        List<Replica> others = Stream.concat(staying.stream(), going.stream().filter(one -> !one.isWithdrawn()))
                .toList();
        return new HandoverRule(withdrawn, others, aws).deregistration();
    }

    /** Requires that the going replicas are not the only ones that serve, on this host or in a target of the staying replicas. */
    Clearance redundancy() {
        boolean hasFallback = staying.stream().anyMatch(one -> one.isHealthy() && !one.isWithdrawn());
        if (!hasFallback && going.stream().anyMatch(Replica::isHealthy)) {
            return new Clearance(Kind.FAILED, "no other replica is healthy");
        }
        return Clearance.ofAll(Replica.members(going).stream().map(this::redundancy));
    }

    private Clearance redundancy(Announcement member) {
        List<Announcement> others = members(staying, going)
                .filter(other -> other.balancerName().equals(member.balancerName()))
                .toList();
        // A replica that was registered by hand can have lost its registration to the first key.
        boolean isUsed = Replica.targets(staying).contains(member.balancerName())
                || staying.stream()
                        .anyMatch(one ->
                                one.members().isEmpty() || !one.fixedPorts().isEmpty());
        if (!isUsed || others.stream().anyMatch(other -> aws.is(other, State.IN_SERVICE))) {
            return Clearance.CLEAR;
        }
        if (aws.is(member, State.IN_SERVICE)) {
            return new Clearance(Kind.FAILED, "no other replica is in service in " + member.balancerName());
        }
        return aws.is(member, State.UNKNOWN) ? new Clearance(Kind.UNKNOWN, aws.describe(member)) : Clearance.CLEAR;
    }

    private Clearance expect(Announcement member, String advice, State... wanted) {
        if (!aws.covers(member) || aws.is(member, wanted)) {
            return Clearance.CLEAR;
        }
        return aws.is(member, State.UNKNOWN)
                ? new Clearance(Kind.UNKNOWN, aws.describe(member))
                : new Clearance(Kind.PENDING, aws.describe(member) + advice);
    }
}
