package io.github.rollcall.clustercron;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.tool.Digests;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.IpAddress;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Which of a load balancer's members is the one that runs a job: the master. A pure function of what the load balancer
 * says, so that every node that hears the same chooses the same. Immutable.
 *
 * <p>Only members in service count, with one port at least. Of those it is the first in alphabetic order, or with a name to
 * spread by the one that a rendezvous hash of the name prefers: then a member that goes takes no other member's jobs along.
 *
 * @param members what the load balancer says of each port of each member, in alphabetic order
 * @param master the id of the chosen one, whose health may be in doubt, or null when no member is in service
 * @param self this instance's id among the members, or null when it is not one of them
 * @param rule why the master is the one, in words
 */
public record MasterElection(List<MemberHealth> members, String master, String self, String rule) {
    private static final Predicate<MemberHealth> IN_SERVICE = h -> h.state() == State.IN_SERVICE;

    /** A transient error of AWS hides the health. A state that this version does not know could last, so it is no doubt. */
    private static final Predicate<MemberHealth> IN_DOUBT =
            h -> h.isTemporarilyUnknown() && ("Unknown".equals(h.word()) || "unavailable".equals(h.word()));

    /**
     * Chooses the master of members in any order.
     *
     * @param instance this instance, by its id or its address; null where only the choice is of interest
     * @param spread a name to spread by, or null
     * @throws RollcallException configuration when the members cannot be compared with this instance
     */
    public static MasterElection of(List<MemberHealth> members, InstanceIdentity instance, String spread) {
        return new MasterElection(
                members.stream()
                        .sorted(Comparator.comparing(h -> h.member().toString()))
                        .toList(),
                first(members, spread),
                instance == null ? null : self(members, instance),
                spread == null ? "the first in alphabetic order" : "the one that the hash of '" + spread + "' prefers");
    }

    private static String id(MemberHealth health) {
        return health.member().id();
    }

    /** With a name to spread by, highest random weight: Thaler and Ravishankar, "Using Name-Based Mappings to Increase Hit Rates", 1998. */
    private static String first(List<MemberHealth> members, String spread) {
        Comparator<String> order = spread == null
                ? Comparator.reverseOrder()
                : (a, b) -> Long.compareUnsigned(weight(spread, a), weight(spread, b));
        return members.stream()
                .filter(IN_SERVICE.or(IN_DOUBT))
                .map(MasterElection::id)
                .max(order)
                .orElse(null);
    }

    /** The same on every host and in every version, or two nodes of one fleet would choose differently. */
    private static long weight(String name, String id) {
        return Long.parseUnsignedLong(Digests.of(name + '\0' + id, 16), 16);
    }

    private static String self(List<MemberHealth> members, InstanceIdentity instance) {
        String ip = instance.privateIp();
        for (MemberHealth health : members) {
            String address = IpAddress.canonical(id(health));
            if (id(health).equals(instance.id())
                    || address != null && (address.equals(ip) || address.equals(instance.ipv6()))) {
                return id(health);
            }
        }
        boolean isSixKnown = instance.ipv6() != null || ip != null && ip.contains(":");
        boolean isComparable = members.stream()
                .map(MasterElection::id)
                .allMatch(id -> id.startsWith("i-") || isSixKnown || ip != null && !id.contains(":"));
        if (!isComparable) {
            throw Diagnosis.withRemedyAfterColon(
                    ExitCode.CONFIG,
                    "cannot find this instance among the targets",
                    "set --private-ip to its address in their IP version",
                    null);
        }
        return null;
    }

    /**
     * This one, if its master is known to be healthy: two nodes that each take the other for the master would both not run.
     *
     * @throws RollcallException temporary while the load balancer cannot tell whether the chosen one is healthy
     */
    public MasterElection certain() {
        Optional<RollcallException> doubt = doubt();
        if (doubt.isPresent()) {
            throw doubt.get();
        }
        return this;
    }

    /** Returns a temporary failure if AWS cannot determine the health of the chosen member. */
    Optional<RollcallException> doubt() {
        return master == null || has(master, IN_SERVICE)
                ? Optional.empty()
                : Optional.of(new RollcallException(
                        ExitCode.TEMPORARY, master + " may be master, but AWS cannot determine its health right now"));
    }

    /** Whether this instance is the chosen one, and in service. */
    public boolean isMaster() {
        return isEligible() && self.equals(master);
    }

    /** Whether this instance may be master: it is in service. */
    public boolean isEligible() {
        return has(self, IN_SERVICE);
    }

    /** Whether it is in service, or its health is in doubt. */
    boolean mayBeInService() {
        return has(self, IN_SERVICE.or(IN_DOUBT));
    }

    private boolean has(String id, Predicate<MemberHealth> health) {
        return members.stream().anyMatch(h -> id(h).equals(id) && health.test(h));
    }

    /** Who is master and why, in words. */
    public String summary() {
        return master == null ? "no master: 0 members in service" : master + " is master: " + rule;
    }
}
