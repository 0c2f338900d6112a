package io.github.rollcall.containers.deploy;

import io.github.rollcall.containers.deploy.Clearance.Kind;
import io.github.rollcall.containers.discovery.Announcement;
import io.github.rollcall.containers.replica.Replica;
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
    private static final String IF_STARTING = "if the service needs more time to start, raise --timeout";
    private static final String IF_NOT_IN_SERVICE =
            "if the replica is not registered, check that etcd-presence and lbmanager run,"
                    + " and that this command has the daemon's --instance-id, --host-ip and --network";
    private static final String IF_STILL_REGISTERED = "check that etcd-presence is running, and see lbmanager's log:"
            + " AWS may be failing, or --min-members, --max-removals or --policy may hold the removal back";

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
     * Requires that the staying replicas work, and are in service in all their targets. A cordoned member need not be, as long as no
     * going replica is registered in its target.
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
                .filter(member -> !aws.isCordoned(member) || mayBeRegistered(member.balancerName()))
                .map(member -> expect(
                        member, "", aws.is(member, State.INITIAL) ? IF_STARTING : IF_NOT_IN_SERVICE, State.IN_SERVICE));
        return Clearance.ofAll(Stream.concat(staying.stream().map(HandoverRule::health), inAws));
    }

    private boolean mayBeRegistered(String target) {
        return members(going, staying)
                .anyMatch(member ->
                        member.balancerName().equals(target) && !aws.is(member, State.ABSENT, State.DRAINING));
    }

    private static Clearance health(Replica replica) {
        if (replica.hasFailed()) {
            return new Clearance(
                    Kind.FAILED, replica.name() + " " + replica.failure().orElseThrow());
        }
        return switch (replica.state()) {
            case STARTING -> new Clearance(Kind.PENDING, replica.name() + " is not healthy yet", IF_STARTING);
            case FAILING -> new Clearance(Kind.UNKNOWN, replica.name() + " has failed its last health check");
            default -> Clearance.CLEAR;
        };
    }

    /** Returns the members that only the going replicas have. A member that is the whole host remains for the staying replicas. */
    Stream<Announcement> departingMembers() {
        List<MemberKey> kept =
                Replica.members(staying).stream().map(Announcement::member).toList();
        return members(going, staying).filter(member -> !kept.contains(member.member()) && !aws.isMissing(member));
    }

    /** Requires that the going replicas are deregistered. */
    Clearance deregistration() {
        List<Announcement> announced = Replica.members(going);
        return Clearance.ofAll(departingMembers()
                .map(member -> expect(
                        member,
                        announced.contains(member)
                                ? ", and is not deregistered yet"
                                : "; delete its key now: etcdctl del " + member.key(),
                        IF_STILL_REGISTERED,
                        State.DRAINING,
                        State.ABSENT)));
    }

    /** Requires {@link #deregistration} only of the going replicas that have been renamed so far. */
    Clearance deregistrationOfRenamed() {
        List<Replica> renamed = going.stream().filter(Replica::isRenamed).toList();
        List<Replica> others = Stream.concat(staying.stream(), going.stream().filter(one -> !one.isRenamed()))
                .toList();
        return new HandoverRule(renamed, others, aws).deregistration();
    }

    /** Requires that the going replicas are not the only ones that serve, on this host or in a target of the staying replicas. */
    Clearance redundancy() {
        boolean hasFallback = staying.stream().anyMatch(one -> one.isHealthy() && !one.isRenamed());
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

    private Clearance expect(Announcement member, String detail, String advice, State... wanted) {
        if (!aws.covers(member) || aws.is(member, wanted)) {
            return Clearance.CLEAR;
        }
        return aws.is(member, State.UNKNOWN)
                ? new Clearance(Kind.UNKNOWN, aws.describe(member))
                : new Clearance(Kind.PENDING, aws.describe(member) + detail, advice);
    }
}
