package io.github.rollcall.clustercron.election;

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
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides which member of a fleet runs a job. It is a pure function of the members' health, so all nodes that get the same response
 * choose the same master.
 *
 * <p>Only members that are in service on at least one port count. The master is the first of them in alphabetical order. With a name
 * to spread by, it is chosen by a rendezvous hash, so a member that leaves moves no other member's jobs.
 *
 * @param members the health of each port of each member, in alphabetical order
 * @param master the ID of the chosen member, whose health may be in doubt, or null if no member is in service
 * @param self this instance's ID among the members, or null if it is not a member
 * @param rule describes how the master was chosen
 */
@NullMarked
public record Election(
        List<MemberHealth> members,
        @Nullable String master,
        @Nullable String self,
        String rule) {
    private static final Predicate<MemberHealth> IN_SERVICE = h -> h.state() == State.IN_SERVICE;

    /**
     * Chooses the master of members in any order.
     *
     * @param instance this instance, by its id or its address; null where only the choice is of interest
     * @param spread a name to spread by, or null
     * @throws RollcallException with {@link ExitCode#CONFIG} if the members cannot be compared with this instance
     */
    public static Election of(
            List<MemberHealth> members, @Nullable InstanceIdentity instance, @Nullable String spread) {
        return new Election(
                members.stream()
                        .sorted(Comparator.comparing(h -> h.member().toString()))
                        .toList(),
                first(members, spread),
                instance == null ? null : self(members, instance),
                spread == null ? "the first in alphabetic order" : "the one that the hash of '" + spread + "' prefers");
    }

    /** A transient error of AWS hides the health. A state that this version does not know could last, so it is no doubt. */
    private static boolean isInDoubt(MemberHealth health) {
        return health.isTemporarilyUnknown()
                && ("Unknown".equals(health.word()) || "unavailable".equals(health.word()));
    }

    private static String id(MemberHealth health) {
        return health.member().id();
    }

    /** With a name to spread by, highest random weight: Thaler and Ravishankar, "Using Name-Based Mappings to Increase Hit Rates", 1998. */
    private static @Nullable String first(List<MemberHealth> members, @Nullable String spread) {
        Comparator<String> order = spread == null
                ? Comparator.reverseOrder()
                : (a, b) -> Long.compareUnsigned(weight(spread, a), weight(spread, b));
        return members.stream()
                .filter(IN_SERVICE.or(Election::isInDoubt))
                .map(Election::id)
                .max(order)
                .orElse(null);
    }

    /** The weight must be the same in every version, or two nodes of one fleet would choose differently. */
    private static long weight(String name, String id) {
        return Long.parseUnsignedLong(Digests.of(name + '\0' + id, 16), 16);
    }

    private static @Nullable String self(List<MemberHealth> members, InstanceIdentity instance) {
        String ip = instance.privateIp();
        for (MemberHealth health : members) {
            String address = IpAddress.canonical(id(health));
            if (id(health).equals(instance.id())
                    || (address != null && (address.equals(ip) || address.equals(instance.ipv6())))) {
                return id(health);
            }
        }
        boolean isSixKnown = instance.ipv6() != null || (ip != null && ip.contains(":"));
        boolean isComparable = members.stream()
                .map(Election::id)
                .allMatch(id -> id.startsWith("i-") || isSixKnown || (ip != null && !id.contains(":")));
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
     * Returns this election if its master is known to be healthy. Otherwise two nodes could each leave the job to the other.
     *
     * @throws RollcallException with {@link ExitCode#TEMPORARY} while the load balancer cannot tell whether the chosen one is healthy
     */
    public Election certain() {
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

    /** Returns true if this instance is the master, and is in service. */
    public boolean isMaster() {
        return isEligible() && Objects.equals(self, master);
    }

    /** Returns true if this instance is in service. */
    public boolean isEligible() {
        return has(self, IN_SERVICE);
    }

    /** Returns true if this instance is in service, or its health is in doubt. */
    public boolean mayBeInService() {
        return has(self, IN_SERVICE.or(Election::isInDoubt));
    }

    private boolean has(@Nullable String id, Predicate<MemberHealth> health) {
        return members.stream().anyMatch(h -> id(h).equals(id) && health.test(h));
    }

    /** Describes which member is the master, and why. */
    public String summary() {
        return master == null ? "no master: 0 members in service" : master + " is master: " + rule;
    }
}
