package io.github.rollcall.maintenance.turn;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.lifecycle.internal.TargetKind;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.TrafficState;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.CordonTimes;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.TakeoverRule;
import io.github.rollcall.maintenance.turn.TurnMember.Deregistered;
import io.github.rollcall.maintenance.turn.TurnMove.Wait;
import io.github.rollcall.maintenance.turn.TurnPhase.Drain;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Decides when members are deregistered, when they count as drained, and when their work may start. It makes no request. */
@NullMarked
public final class DrainPlanner {
    /** A member that is registered this long after its deregistration has been registered again. */
    private static final Duration SETTLED = TrafficRule.VISIBLE_WITHIN.multipliedBy(2);

    private static final int MOST_DEREGISTRATIONS = 3;

    /** An lbmanager that ignores cordons registers a member again within its default resync interval. */
    private static final Duration AFTER_A_RETURN = Duration.ofSeconds(65);

    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);
    private static final Duration NETWORK_LINGER = TargetKind.NETWORK_LOAD_BALANCER.linger();

    private final MoveDraft draft;
    private final RegionSnapshot view;
    private final CordonPlanner cordons;
    private final LastMemberGuard guard;
    private final List<Wait> waits = new ArrayList<>();
    private final List<Wait> retries = new ArrayList<>();
    private final List<RollcallException> problems = new ArrayList<>();
    private final List<TurnMember> due = new ArrayList<>();

    DrainPlanner(MoveDraft draft) {
        this.draft = draft;
        view = draft.view;
        cordons = new CordonPlanner(draft);
        guard = new LastMemberGuard(draft);
    }

    /**
     * Returns how long a member of a roll stays out because of its drain, if the deregistration delay is known. An address can run its
     * command after a shortened drain, but AWS accepts it again only after the whole delay.
     */
    public static Optional<Duration> expectedTime(RegionSnapshot view, Placement placement, Optional<Duration> limit) {
        return view.listed(placement.balancer())
                .map(BalancerView.Listed::traits)
                .flatMap(traits -> traits.delay()
                        .map(delay -> limit.filter(_ -> !RegionSnapshot.isAddress(
                                        placement.member().id()))
                                .map(shortened -> MoveDraft.shorter(delay, shortened))
                                .orElse(delay))
                        .map(time -> traits.isNetwork() ? Collections.max(List.of(time, NETWORK_LINGER)) : time));
    }

    /** Returns why a turn with this member would be refused although its load balancer has other members. */
    public static Optional<RollcallException> cannotReturn(RegionSnapshot view, TurnMember member) {
        return CordonPlanner.quicRefusal(view, member);
    }

    /** Returns whether a member that the turn has deregistered can get traffic. */
    static TrafficState traffic(RegionSnapshot view, TurnMember member) {
        Set<TrafficRule.Premise> premises =
                EnumSet.of(TrafficRule.Premise.FOUND_EARLIER, TrafficRule.Premise.DEREGISTERED);
        if (view.host(member.host()).instance().state() != Ec2Instance.State.RUNNING
                && CordonStore.isInEc2(view.host(member.host()))) {
            premises.add(TrafficRule.Premise.LAST_DEREGISTRATION);
        }
        TrafficRule.Reading reading = switch (view.balancer(member.placement().balancer())
                .orElse(null)) {
            case BalancerView.Listed listed ->
                new TrafficRule.Reading.Listed(listed.health(member.placement().member()));
            case BalancerView.Missing _ -> new TrafficRule.Reading.Missing();
            case BalancerView.Unreadable _ -> new TrafficRule.Reading.Failed();
            case null -> new TrafficRule.Reading.Failed();
        };
        if (member.progress() instanceof Deregistered last
                && last.times() == 1
                && view.since(last.at()).compareTo(TrafficRule.VISIBLE_WITHIN) < 0) {
            premises.add(TrafficRule.Premise.RECENT_DEREGISTRATION);
        }
        return TrafficRule.judge(reading, premises);
    }

    TurnMove draining(Drain before) {
        cordons.gather();
        Drain drain = new Drain(before.cordonedAt(), guard.watch(before.partners()));
        Optional<RollcallException> deserted = guard.desertion(drain.partners());
        if (deserted.isPresent()) {
            return draft.fail(deserted.get());
        }
        draft.turn.all().forEach(this::follow);
        draft.turn.setback().filter(draft::isFinal).ifPresent(setback -> problems.add(setback.error()));
        // Without an undo, one load balancer that refuses does not keep the member in the others.
        if (!problems.isEmpty() && (draft.turn.terms().undoesDrain() || (waits.isEmpty() && due.isEmpty()))) {
            return draft.fail(Setback.combined(problems));
        }
        Duration unseen = CordonTimes.SEEN_BY_ALL.minus(view.since(drain.cordonedAt()));
        if (cordons.isInEc2() && unseen.isPositive()) {
            waits.add(new Wait("the drain", "", unseen));
        }
        if (waits.isEmpty() && due.isEmpty()) {
            return drained(drain);
        }
        LastMemberGuard.untilConfirmed(view, drain.partners())
                .ifPresent(left -> waits.add(new Wait("the drain", "", left)));
        // A failed read does not undo a finished drain. The search would start over, and might never end.
        boolean isStillDrained =
                draft.turn.phase() instanceof TurnPhase.Drained && due.isEmpty() && waits.equals(retries);
        keep(isStillDrained ? new TurnPhase.Drained(drain) : new TurnPhase.Draining(drain));
        return due.isEmpty() ? draft.waitFor(nextWait()) : deregister(drain);
    }

    /** Changes the phase, and keeps the time of its start if only its details change. */
    private void keep(TurnPhase phase) {
        boolean isSame = phase.getClass() == draft.turn.phase().getClass();
        draft.turn = draft.turn.enter(phase, isSame ? draft.turn.since() : view.at());
    }

    private Wait nextWait() {
        return new Wait(
                waits.getFirst().subject(),
                waits.getFirst().detail(),
                Collections.min(waits.stream().map(Wait::pause).toList()));
    }

    /** The guard judges each member by the snapshot of the round in which it leaves. */
    private TurnMove deregister(Drain drain) {
        List<TurnMember> first = due.stream()
                .filter(member -> member.progress() instanceof TurnMember.Untouched)
                .toList();
        if (!first.isEmpty() && !view.hasAllCordons()) {
            return draft.waitFor(Wait.NONE);
        }
        Optional<TurnMove> obstacle =
                draft.unlessOwner().or(() -> guard.objection(first).map(cordons::awaitPartner));
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        Map<String, LastMemberGuard.Partners> partners = new TreeMap<>(drain.partners());
        guard.accept(first.stream().filter(member -> member.setback().isEmpty()).toList())
                .forEach(partners::putIfAbsent);
        keep(new TurnPhase.Draining(new Drain(drain.cordonedAt(), partners)));
        cordons.writeCordons();
        due.forEach(member -> draft.add(new TurnStep.Deregister(member.placement())));
        return draft.waitFor("the drain", MoveDraft.RETRY.dividedBy(2));
    }

    private void follow(TurnMember member) {
        Optional<Setback> refused = member.setback().filter(draft::isFinal);
        Optional<BalancerView> balancer = view.balancer(member.placement().balancer());
        if (balancer.orElse(null) instanceof BalancerView.Missing) {
            return;
        }
        if (refused.isPresent()) {
            problems.add(MoveDraft.because(member + " was not deregistered", refused.get()));
        } else if (balancer.isEmpty()) {
            waits.add(Wait.NONE);
        } else if (balancer.get() instanceof BalancerView.Unreadable(Setback setback)) {
            if (draft.isFinal(setback)) {
                problems.add(MoveDraft.because(member + " is not known to be drained", setback));
            } else {
                retries.add(MoveDraft.retrying(setback));
                waits.add(retries.getLast());
            }
        } else if (member.progress() instanceof Deregistered last) {
            follow(member, last, view.listed(member.placement().balancer()).orElseThrow());
        } else {
            due.add(member);
        }
    }

    private void follow(TurnMember member, Deregistered last, BalancerView.Listed listed) {
        Duration age = view.since(last.at());
        TrafficState traffic = traffic(view, member);
        Optional<Duration> limit = draft.turn.terms().roll().flatMap(Terms.Roll::drain);
        String words = listed.health(member.placement().member()).words();
        if (traffic == TrafficState.DRAINED
                || (traffic == TrafficState.DRAINING
                        && limit.filter(time -> age.compareTo(time) >= 0).isPresent())) {
            if (last.sighting() == TurnMember.Sighting.NOTHING) {
                draft.info(
                        member.placement(),
                        traffic == TrafficState.DRAINED ? "drained" : "drained for the time of --drain");
                draft.set(member.with(new Deregistered(last.at(), last.times(), TurnMember.Sighting.DRAINED)));
            }
            // A linger would prolong an outage if no other member serves.
            if (listed.traits().isNetwork() && member.seen() != Was.ABSENT && listed.hasMemberInService()) {
                waitUntil(NETWORK_LINGER.minus(age), "the Network Load Balancer");
            }
            if (last.times() > 1) {
                waitUntil(AFTER_A_RETURN.minus(age), "another registration");
            }
        } else if (traffic.isRegistered() && age.compareTo(SETTLED) >= 0) {
            if (last.times() < MOST_DEREGISTRATIONS) {
                // Somebody wants this member registered, so it returns even if it was out before.
                draft.set(
                        member.seenAs(listed.health(member.placement().member()).state()));
                due.add(member);
            } else {
                problems.add(MoveDraft.temporary(member + " is not out, because it was registered again after each of "
                        + last.times() + " deregistrations; an elb-presence or lbmanager before 0.21.0, or one without"
                        + " ec2:DescribeInstances, ignores cordons"));
            }
        } else if (age.compareTo(draft.timeout()) >= 0
                && limit.filter(time -> age.compareTo(time) < 0).isEmpty()) {
            problems.add(MoveDraft.temporary(member + " is not drained in time (" + words + ")"));
        } else {
            waits.add(new Wait(
                    "the drain",
                    words,
                    nextPoll(age, Stream.of(listed.traits().delay(), limit, Optional.of(draft.timeout())))));
        }
    }

    private void waitUntil(Duration left, String subject) {
        if (left.isPositive()) {
            waits.add(new Wait(subject, "", MoveDraft.shorter(left, LONGEST_PAUSE)));
        }
    }

    /** Polls grow further apart, but one is due at each time at which the wait can end. AWS shows the end late, so short pauses follow. */
    private static Duration nextPoll(Duration age, Stream<Optional<Duration>> ends) {
        Duration usual = age.compareTo(MoveDraft.INTERVAL.minus(MoveDraft.RETRY)) < 0
                ? MoveDraft.INTERVAL.minus(age)
                : Collections.max(List.of(MoveDraft.pause(age, 4, LONGEST_PAUSE), MoveDraft.INTERVAL));
        return ends.flatMap(Optional::stream)
                .map(end -> end.compareTo(age) > 0 ? end.minus(age) : MoveDraft.pause(age.minus(end), 2, LONGEST_PAUSE))
                .reduce(usual, MoveDraft::shorter);
    }

    /** Searches the region for the last time, lets the rivals sort themselves out, and confirms that other members serve. */
    private TurnMove drained(Drain drain) {
        keep(new TurnPhase.Drained(drain));
        return cordons.unlessSearched()
                .or(draft::unlessOwner)
                .or(() -> cordons.awaitRivals((own, rival) -> TakeoverRule.isOlder(rival, own)))
                .or(this::awaitYoungerRivals)
                .or(() -> guard.lossAfterDrain(drain.partners()).map(draft::fail))
                .orElseGet(() -> draft.order instanceof TurnOrder.Hold hold
                        ? draft.waitFor(hold.cause())
                        : draft.enter(new TurnPhase.TakingOver()));
    }

    /** A younger rival gives way if it is alive. If it was killed, it must be taken over, or it would keep the members out. */
    private Optional<TurnMove> awaitYoungerRivals() {
        return draft.turn.hosts().stream()
                .flatMap(cordons::rivals)
                .filter(_ -> draft.age().compareTo(Cordon.DEAD_AFTER) <= 0)
                .findFirst()
                .map(rival -> draft.waitFor(new Wait(TurnProgress.OTHER_RUN, rival.describe(), MoveDraft.INTERVAL)));
    }
}
