package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.github.rollcall.lbmanager.ChangePlan;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.internal.Propagation;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Chooses which of the members that a plan removes leave now, and what the others wait for. Pure. */
@NullMarked
final class RemovalPlanner {
    private static final Duration FIRST_HEALTH_POLL = Duration.ofMillis(250);
    private static final Duration USUAL_HEALTH_POLL = Duration.ofSeconds(15);
    private static final Duration LONGEST_HEALTH_POLL = Duration.ofMinutes(1);

    private final ChangeRules rules;

    RemovalPlanner(ChangeRules rules) {
        this.rules = rules;
    }

    /** Route 53 has no health checks, and an added address is served no later than a removal takes effect. */
    boolean waitsForNewMembers(Situation situation) {
        return rules.switchTimeout() != null && !situation.isDomainName();
    }

    /** Returns true if all old members wait for the one member of class {@code single}. */
    boolean switchesOver(Situation situation) {
        return rules.switchTimeout() != null && situation.desired().isExclusive();
    }

    Step next(Situation situation, ChangePlan plan) {
        Set<Member> old = plan.deregister();
        boolean lacksRoom = situation.state().refusals().lackRoom();
        if (switchesOver(situation)) {
            // The successor needs only one free place. The other members, at least one, serve until it is in service.
            return lacksRoom && old.size() > 1 ? freeOnePlace(situation, old) : awaitSuccessors(situation, plan);
        }
        if (lacksRoom || (situation.state().roomWait().hasBegun() && situation.hasKeys())) {
            return makeRoom(situation, old);
        }
        if (!waitsForNewMembers(situation) || !situation.hasKeys()) {
            return new Step.Deregister(old);
        }
        Set<Member> stopping =
                Set.copyOf(Sets.intersection(old, situation.actual().complete(situation.stopping())));
        return stopping.isEmpty() ? awaitSuccessors(situation, plan) : new Step.Deregister(stopping);
    }

    private static Step freeOnePlace(Situation situation, Set<Member> old) {
        return situation.health() instanceof Health.Unread
                ? new Step.ReadHealth(Step.Purpose.ROOM)
                : new Step.Deregister(
                        RoomRule.unhealthyFirst(old, situation.health().inService(), 1));
    }

    private static Step makeRoom(Situation situation, Set<Member> old) {
        if (situation.health() instanceof Health.Unread) {
            return new Step.ReadHealth(Step.Purpose.ROOM);
        }
        RoomRule.Decision decision = RoomRule.decide(
                old,
                Sets.difference(
                        situation.actual().members(),
                        Sets.difference(situation.cordons().covered(situation.desired()), old)),
                situation.health(),
                situation.state().roomWait(),
                situation.nanoTime());
        if (!decision.leaving().isEmpty()) {
            return new Step.MakeRoom(decision);
        }
        Duration waited = decision.next().elapsed(situation.nanoTime());
        return new Step.AwaitRoom(
                decision.next(),
                poll(
                        pause(waited),
                        waited,
                        RoomRule.FAILS_AFTER,
                        "AWS shows no result of the members' health checks after "
                                + Durations.format(RoomRule.FAILS_AFTER) + ": the old members stay registered"));
    }

    private Step awaitSuccessors(Situation situation, ChangePlan plan) {
        return switch (situation.health()) {
            case Health.Unread _ -> new Step.ReadHealth(Step.Purpose.SUCCESSORS);
            case Health.Failed failed ->
                failed.isDenied() ? new Step.Deregister(plan.deregister()) : new Step.Fail(failed.failure());
            case Health.Reported reported -> {
                Set<Member> staying = staying(situation, plan.deregister(), reported);
                yield switchesOver(situation)
                        ? switchOver(situation, plan, staying)
                        : replace(situation, plan, staying);
            }
        };
    }

    /** Returns the old members that wait for a new member. */
    Set<Member> staying(Situation situation, Set<Member> old, Health.Reported health) {
        if (switchesOver(situation)) {
            return health.ready().containsAll(situation.eligible()) ? Set.of() : old;
        }
        return new SuccessorRule(rules.switchTimeout())
                .staying(old, successors(situation), situation.record(), health, situation.now());
    }

    private static Set<Member> successors(Situation situation) {
        return Sets.difference(
                situation.eligible(), situation.state().refusals().reasons().keySet());
    }

    private Step switchOver(Situation situation, ChangePlan plan, Set<Member> staying) {
        SwitchOver pending = waitFor(situation, situation.eligible().iterator().next());
        if (!staying.isEmpty()) {
            return await(situation, pending, plan, rules.switchTimeout());
        }
        if (!situation.isDomainName()) {
            return new Step.Deregister(plan.deregister());
        }
        return situation
                .polled()
                .map(polled -> afterPropagation(situation, polled, plan))
                .orElse(new Step.ReadPropagation(pending));
    }

    private Step afterPropagation(Situation situation, SwitchOver polled, ChangePlan plan) {
        Propagation propagation = polled.propagation();
        if (propagation.isOver()) {
            return new Step.Deregister(plan.deregister());
        }
        // Without GetChange the wait ends after 60 seconds. A shorter timeout would never let a switch finish.
        return await(situation, polled, plan, propagation.isFixedWait() ? Timeline.FOREVER : rules.switchTimeout());
    }

    private Step replace(Situation situation, ChangePlan plan, Set<Member> staying) {
        Set<Member> leaving = Set.copyOf(Sets.difference(plan.deregister(), staying));
        Step step = leaving.isEmpty()
                ? await(situation, waitFor(situation, newestSuccessor(situation)), plan, rules.switchTimeout())
                : new Step.Deregister(leaving);
        ManagedRecord record = situation.record();
        return record.retiring().containsAll(staying)
                ? step
                : new Step.Save(record.withRetiring(Sets.union(record.retiring(), staying)), step);
    }

    /** The wait is named after the member whose timeout ends last. */
    private static Member newestSuccessor(Situation situation) {
        Map<Member, Instant> awaited =
                Maps.filterKeys(situation.record().newMembers().since(), successors(situation)::contains);
        return Collections.min(
                        awaited.entrySet(),
                        Map.Entry.<Member, Instant>comparingByValue(Comparator.reverseOrder())
                                .thenComparing(entry -> entry.getKey().toString()))
                .getKey();
    }

    private static SwitchOver waitFor(Situation situation, Member successor) {
        return situation
                .state()
                .switchOver()
                .filter(earlier -> earlier.member().equals(successor))
                .orElseGet(() -> SwitchOver.begin(successor, situation.nanoTime()));
    }

    private static Step await(Situation situation, SwitchOver pending, ChangePlan plan, Duration timeout) {
        Duration waited = Duration.ofNanos(situation.nanoTime() - pending.since());
        return new Step.AwaitSuccessor(
                pending,
                plan,
                poll(
                        slowingPause(waited, timeout),
                        waited,
                        timeout,
                        pending.member() + " is not in service after " + Durations.format(timeout)
                                + " (--switch-timeout): the old member stays registered"));
    }

    private static Duration pause(Duration waited) {
        return Collections.min(List.of(USUAL_HEALTH_POLL, FIRST_HEALTH_POLL.plus(waited.dividedBy(2))));
    }

    /** A long wait is polled after a tenth of its length. The timeout is still noticed within the usual interval. */
    private static Duration slowingPause(Duration waited, Duration timeout) {
        Duration limit = waited.compareTo(timeout) < 0 ? timeout.minus(waited) : LONGEST_HEALTH_POLL;
        Duration slow = Collections.min(List.of(waited.dividedBy(10), LONGEST_HEALTH_POLL, limit));
        return Collections.max(List.of(pause(waited), slow));
    }

    private static Step.Poll poll(Duration delay, Duration waited, Duration timeout, String ifOverdue) {
        return new Step.Poll(
                delay,
                waited.compareTo(timeout) < 0
                        ? Optional.empty()
                        : Optional.of(new RollcallException(ExitCode.TEMPORARY, ifOverdue)));
    }
}
