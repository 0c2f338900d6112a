package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Decides whether a load balancer keeps a healthy member if some members leave. It is a pure function. */
@NullMarked
final class LastMemberRule {
    enum Verdict {
        /** Another member is in service. */
        COVERED,
        /** None of the leaving members is in service, so the load balancer loses nothing. */
        NOT_SERVING,
        /** No other member is in service, but one may be soon. */
        NOT_YET,
        /** There is no other member that could serve. */
        LAST
    }

    private LastMemberRule() {}

    /** Returns true if a zonal shift can matter. If the leaving members get no traffic anyway, only the health counts. */
    static boolean getsTraffic(BalancerView.Listed listing, Set<Member> leaving) {
        return listing.members().stream()
                .anyMatch(one -> one.state() == State.IN_SERVICE
                        && leaving.contains(one.member())
                        && !listing.shifted().contains(one.member()));
    }

    /**
     * Returns true if every other member that was in service before the drain has been deregistered or stopped, and no member
     * replaces them. A partner that only fails its health checks has not left, because it can recover before the drain ends.
     */
    static boolean havePartnersLeft(List<MemberHealth> before, List<MemberHealth> now, Set<Member> leaving) {
        Set<Member> partners = before.stream()
                .filter(one -> one.state() == State.IN_SERVICE)
                .map(MemberHealth::member)
                .collect(Collectors.toSet());
        return now.stream().filter(one -> !leaving.contains(one.member())).noneMatch(one -> switch (one.state()) {
            case IN_SERVICE, INITIAL -> true;
            case OUT_OF_SERVICE, UNKNOWN -> partners.contains(one.member());
            case DRAINING, ABSENT, UNUSED -> false;
        });
    }

    /**
     * Returns the verdict for one load balancer.
     *
     * @param shifted the members that cannot take over because of a zonal shift
     * @param away the members that a script has recorded as temporarily out, whatever AWS reports about them
     */
    static Verdict judge(List<MemberHealth> listed, Set<Member> shifted, Set<Member> leaving, Set<Member> away) {
        List<MemberHealth> reachable = listed.stream()
                .filter(one -> !leaving.contains(one.member()))
                .filter(one -> one.state() == State.INITIAL || one.state() == State.IN_SERVICE)
                .filter(one -> !shifted.contains(one.member()))
                .toList();
        if (reachable.stream().anyMatch(one -> one.state() == State.IN_SERVICE && !away.contains(one.member()))) {
            return Verdict.COVERED;
        }
        if (listed.stream().noneMatch(one -> one.state() == State.IN_SERVICE && leaving.contains(one.member()))) {
            return Verdict.NOT_SERVING;
        }
        return reachable.isEmpty() ? Verdict.LAST : Verdict.NOT_YET;
    }
}
