package io.github.rollcall.maintenance.roll;

import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.turn.BalancerView;
import io.github.rollcall.maintenance.turn.RegionSnapshot;
import io.github.rollcall.maintenance.turn.TurnMember;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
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
        /** It fails in a load balancer in which it did not serve before the command either. */
        UNREPAIRED,
        /** It has stopped, or was deregistered without a cordon, as elb-presence does after a crash. */
        WITHDRAWN,
        /** Its health is not known yet. */
        UNCONFIRMED,
        FAILING,
        /** It fails in a load balancer that has no healthy member left. */
        EMPTIED,
        /** It has failed, and is now terminating. Auto Scaling does this if the group has ELB health checks. */
        REPLACED
    }

    /** The condition of one host, with the reason in words. */
    record Finding(String host, Condition condition, String detail) {}

    private HarmRule() {}

    static Finding judge(
            RollTerms terms, RegionSnapshot view, FleetHost host, RollMemory.Finish finish, boolean wasFailing) {
        Finding fine = new Finding(host.id(), Condition.FINE, "");
        if (host.standing() == FleetHost.Standing.TERMINATING) {
            return wasFailing ? new Finding(host.id(), Condition.REPLACED, host.reason()) : fine;
        }
        if (host.standing() == FleetHost.Standing.INACTIVE) {
            boolean hasStopped = FleetSurvey.isStopped(host.host())
                    && host.host().cordons().stream().noneMatch(Cordon::coversInstance);
            return hasStopped ? new Finding(host.id(), Condition.WITHDRAWN, host.reason()) : fine;
        }
        return Stream.concat(finish.served().stream(), host.members().stream().map(TurnMember::placement))
                .distinct()
                .filter(placement -> host.host().cordons().stream().noneMatch(cordon -> cordon.covers(placement)))
                .flatMap(placement -> view
                        .listed(placement.balancer())
                        .map(listed -> finish.served().contains(placement)
                                ? judge(view, host.id(), finish, listed, placement)
                                : judgeUnproven(terms, host.id(), listed, placement))
                        .stream())
                .filter(finding -> finding.condition() != Condition.FINE)
                .max(Comparator.comparing(Finding::condition))
                .orElse(fine);
    }

    /** A member that did not serve before may still fail. But a group is not healthy while one of its load balancers is down. */
    private static Finding judgeUnproven(
            RollTerms terms, String host, BalancerView.Listed listed, Placement placement) {
        MemberHealth health = listed.health(placement.member());
        boolean isDown = !terms.isBalancer() && !listed.hasMemberInService();
        Condition condition = switch (health.state()) {
            case OUT_OF_SERVICE -> isDown ? Condition.UNCONFIRMED : Condition.UNREPAIRED;
            case INITIAL -> isDown ? Condition.UNCONFIRMED : Condition.FINE;
            case IN_SERVICE, UNUSED, DRAINING, ABSENT, UNKNOWN -> Condition.FINE;
        };
        return finding(host, condition, listed, health);
    }

    private static Finding finding(String host, Condition condition, BalancerView.Listed listed, MemberHealth health) {
        return new Finding(host, condition, listed.key() + ": " + health.member() + " is " + health.words());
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
        return finding(host, condition, listed, health);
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
                    case FAILING, EMPTIED, REPLACED -> true;
                    case WITHDRAWN -> areSeveralWithdrawn;
                    case FINE, UNREPAIRED, UNCONFIRMED -> false;
                })
                .toList();
    }
}
