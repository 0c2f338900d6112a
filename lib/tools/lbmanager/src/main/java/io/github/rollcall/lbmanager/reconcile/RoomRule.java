package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Sets;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which old members leave a full load balancer to make room for new ones. Pure.
 *
 * <p>If a member that stays is in service, they all leave at once. Otherwise the unhealthy ones leave. Healthy ones also leave
 * if the remaining old members would be more than half of the load balancer's members, rounded up. The healthy rest stays until
 * a new member is in service, for at most 5 minutes after the last removal. That limit does not apply while a new member is
 * still {@code initial} or AWS fails to report the health; {@code --once} then exits with 75 after 10 minutes. If no old member is in
 * service, or reading the health is denied or throttled when the replacement begins, half leave first and nothing waits. Only the leader
 * remembers the wait, so a new leader waits only if members still lack room.
 */
@NullMarked
final class RoomRule {
    /** After a removal, the last healthy old members wait this long for new members that are unhealthy. */
    static final Duration LONGEST_WAIT = Duration.ofMinutes(5);

    /** A wait without a result of the health checks is a failure after this time. A working NLB can need over 5 minutes. */
    static final Duration FAILS_AFTER = Duration.ofMinutes(10);

    /**
     * What happens now.
     *
     * @param leaving the members that leave, or none if all of them have to wait
     * @param next the wait that applies after these members have left
     * @param isAfterTimeout whether they leave after {@link #LONGEST_WAIT}
     */
    record Decision(Set<Member> leaving, RoomWait next, boolean isAfterTimeout) {
        static Decision keepAll(RoomWait next) {
            return new Decision(Set.of(), next, false);
        }
    }

    private RoomRule() {}

    /**
     * Decides which members leave now, and what the others wait for.
     *
     * @param old the registered members that the plan removes
     * @param registered all registered members
     */
    static Decision decide(Set<Member> old, Set<Member> registered, Health health, RoomWait wait, long now) {
        // A wait for the health has succeeded as soon as AWS reports it, however long that took.
        boolean isFulfilled = wait instanceof RoomWait.ForHealth && health instanceof Health.Reported;
        boolean isTimedOut = !isFulfilled && wait.elapsed(now).compareTo(LONGEST_WAIT) >= 0;
        boolean waits = switch (health) {
            case Health.Unread _ -> throw new IllegalArgumentException("the health has not been read");
            case Health.Failed(RollcallException failure) -> waitsForHealth(failure, wait, isTimedOut);
            case Health.Reported reported -> isTimedOut && isStalled(old, reported);
        };
        if (waits) {
            return Decision.keepAll(wait.hasBegun() ? wait : new RoomWait.ForHealth(now));
        }
        Set<Member> inService = health.inService();
        Set<Member> leaving = leaving(old, registered, inService, wait, isTimedOut);
        if (leaving.isEmpty()) {
            return Decision.keepAll(wait instanceof RoomWait.ForNewMember ? wait : new RoomWait.ForNewMember(now));
        }
        boolean keepsHealthy = !Collections.disjoint(Sets.difference(old, leaving), inService);
        return new Decision(leaving, keepsHealthy ? new RoomWait.ForNewMember(now) : new RoomWait.None(), isTimedOut);
    }

    private static Set<Member> leaving(
            Set<Member> old, Set<Member> registered, Set<Member> inService, RoomWait wait, boolean isTimedOut) {
        Set<Member> staying = Sets.difference(registered, old);
        Set<Member> unhealthy = Set.copyOf(Sets.difference(old, inService));
        int half = Math.max(1, old.size() / 2);
        if (!Collections.disjoint(staying, inService)) {
            return old;
        }
        if (isTimedOut || unhealthy.equals(old)) {
            // A load balancer without a healthy member can still send requests to the unhealthy ones.
            return staying.isEmpty() ? unhealthyFirst(old, inService, half) : old;
        }
        if (wait instanceof RoomWait.ForNewMember) {
            return unhealthy;
        }
        // A member that stays may never become healthy, so new members need room. Half of all members are kept, because
        // a new leader cannot tell such a member from a new one that it should wait for.
        int count = staying.isEmpty() ? half : old.size() - (registered.size() + 1) / 2;
        return unhealthyFirst(old, inService, Math.max(count, unhealthy.size()));
    }

    /** Returns true if no member leaves after this failure to read the health. A role can replace members without that permission. */
    private static boolean waitsForHealth(RollcallException failure, RoomWait wait, boolean isTimedOut) {
        if (isTimedOut) {
            return failure.exit() != ExitCode.REFUSED;
        }
        return wait.hasBegun() || failure.exit() == ExitCode.UNAVAILABLE;
    }

    /** Returns true if only old members are in service, and AWS has not finished the registration of another member. */
    private static boolean isStalled(Set<Member> old, Health.Reported health) {
        Set<Member> inService = health.inService();
        return !inService.isEmpty()
                && old.containsAll(inService)
                && health.states().entrySet().stream()
                        .anyMatch(one -> one.getValue() == MemberHealth.State.INITIAL && !old.contains(one.getKey()));
    }

    /** Chooses this many members. Members with the same health are chosen by name. */
    static Set<Member> unhealthyFirst(Set<Member> members, Set<Member> inService, int count) {
        return Set.copyOf(members.stream()
                .sorted(Comparator.<Member, Boolean>comparing(inService::contains)
                        .thenComparing(Member::toString))
                .limit(count)
                .toList());
    }
}
