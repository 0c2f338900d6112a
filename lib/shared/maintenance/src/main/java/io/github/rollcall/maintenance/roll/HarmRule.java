package io.github.rollcall.maintenance.roll;

import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.turn.BalancerView;
import io.github.rollcall.maintenance.turn.RegionSnapshot;
import io.github.rollcall.maintenance.turn.TurnMember;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Decides whether the hosts that have had the command are still healthy. It is a pure function. */
@NullMarked
final class HarmRule {
    /** A roll stops if a finished host fails for this long. */
    static final Duration TOLERANCE = Duration.ofSeconds(60);

    /** What a finished host is now, from the best to the worst. */
    enum Condition {
        /** It is in service, or somebody has taken it out. */
        FINE,
        /** It was deregistered without a cordon, as elb-presence does after a crash. */
        WITHDRAWN,
        /** Its health is not known yet. */
        UNCONFIRMED,
        FAILING,
        /** It fails in a load balancer that has no healthy member left. */
        EMPTIED
    }

    /** The condition of one host, with the reason in words. */
    record Finding(String host, Condition condition, String detail) {}

    private HarmRule() {}

    static Finding judge(RegionSnapshot view, FleetHost host, RollMemory.Finish finish) {
        boolean isExcused =
                host.standing() == FleetHost.Standing.TERMINATING || host.standing() == FleetHost.Standing.INACTIVE;
        return finish.served().stream()
                .filter(placement ->
                        !isExcused && host.host().cordons().stream().noneMatch(cordon -> cordon.covers(placement)))
                .flatMap(
                        placement -> view
                                .listed(placement.balancer())
                                .map(listed -> judge(view, host.id(), finish, listed, placement))
                                .stream())
                .max(Comparator.comparing(Finding::condition))
                .orElse(new Finding(host.id(), Condition.FINE, ""));
    }

    /** A container that has moved to another port is judged by the best of its host's ports. */
    private static Finding judge(
            RegionSnapshot view,
            String host,
            RollMemory.Finish finish,
            BalancerView.Listed listed,
            Placement placement) {
        MemberHealth own = listed.health(placement.member());
        MemberHealth health = TurnMember.isOut(own.state())
                ? listed.rows().values().stream()
                        .filter(row ->
                                row.member().id().equals(placement.member().id()) && !TurnMember.isOut(row.state()))
                        .min(Comparator.comparing(MemberHealth::state))
                        .orElse(own)
                : own;
        // A read can still show the health from before the host's return.
        boolean isSettled = view.since(finish.at()).compareTo(TrafficRule.VISIBLE_WITHIN) >= 0;
        Condition condition = switch (health.state()) {
            case IN_SERVICE, UNUSED -> Condition.FINE;
            case DRAINING, ABSENT -> Condition.WITHDRAWN;
            case INITIAL -> Condition.UNCONFIRMED;
            case UNKNOWN -> health.isTemporarilyUnknown() ? Condition.UNCONFIRMED : Condition.FINE;
            case OUT_OF_SERVICE -> isSettled && !listed.hasMemberInService() ? Condition.EMPTIED : Condition.FAILING;
        };
        return new Finding(host, condition, listed.key() + ": " + health.member() + " is " + health.words());
    }

    /**
     * Returns the findings that must hold up further commands. One withdrawn host can be an operator's doing. Several are taken for a release
     * that crashes.
     */
    static List<Finding> harm(List<Finding> findings) {
        boolean areSeveralWithdrawn = findings.stream()
                        .filter(one -> one.condition() == Condition.WITHDRAWN)
                        .count()
                > 1;
        return findings.stream()
                .filter(one -> switch (one.condition()) {
                    case FAILING, EMPTIED -> true;
                    case WITHDRAWN -> areSeveralWithdrawn;
                    case FINE, UNCONFIRMED -> false;
                })
                .toList();
    }
}
