package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.MemberListing;
import io.github.rollcall.loadbalancer.internal.PollLoop;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.loadbalancer.internal.cordon.RegionCordons;
import io.github.rollcall.maintenance.balancer.Place;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.maintenance.cordon.PutBackAdvice;
import io.github.rollcall.maintenance.turn.LastMemberRule.Verdict;
import io.github.rollcall.maintenance.turn.Terms.LastMember;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Reads every load balancer of one call just before the deregistration. It applies {@link LastMemberRule}, and updates the members to
 * their present state. Not thread-safe.
 */
@NullMarked
final class LastMemberGuard {
    /** Another member of the load balancer that a cordon keeps out, or whose return is not confirmed yet. */
    private record Away(Member member, Cordon cordon, Run run, String remedy) {}

    /**
     * One load balancer at one moment.
     *
     * @param hadTraffic true if a target got traffic before its deregistration, so that a zonal shift counts
     */
    private record View(List<ChangedMember> targets, MemberListing listing, List<Away> away, boolean hadTraffic) {
        Place place() {
            return targets.getFirst().place();
        }

        Set<Member> leaving() {
            return members(targets);
        }

        Set<Member> shifted() {
            return hadTraffic ? listing.shifted() : Set.of();
        }

        View readAgain() {
            return new View(targets, MemberListing.read(place().balancer()), List.of(), hadTraffic);
        }

        Verdict verdict() {
            return LastMemberRule.judge(
                    listing.members(),
                    shifted(),
                    leaving(),
                    away.stream().map(Away::member).collect(Collectors.toSet()));
        }

        boolean isEmptied() {
            return verdict() != Verdict.COVERED && verdict() != Verdict.NOT_SERVING;
        }

        Stream<Member> partners() {
            return listing.members().stream()
                    .filter(one -> one.state() == State.IN_SERVICE && !leaving().contains(one.member()))
                    .map(MemberHealth::member);
        }

        RollcallException failure(String problem) {
            return new RollcallException(ExitCode.TEMPORARY, place().name() + ": " + problem + others());
        }

        String names() {
            return targets.stream().map(one -> one.member().toString()).collect(Collectors.joining(", "));
        }

        /** Describes the other members, each with a leading semicolon. */
        String others() {
            Stream<String> listed = listing.members().stream()
                    .filter(one -> !leaving().contains(one.member()))
                    .map(one -> "; " + one.member() + " is " + one.state().words()
                            + (listing.shifted().contains(one.member())
                                    ? ", but a zonal shift keeps traffic from it"
                                    : ""));
            Stream<String> cordoned = away.stream()
                    .map(one -> "; " + one.member() + " is " + one.cordon().describe()
                            + (one.run() == Run.ABANDONED ? "; " + one.remedy() : ""));
            return Stream.concat(listed.limit(5), cordoned.limit(5)).collect(Collectors.joining());
        }
    }

    private final Call call;
    private final LastMember policy;
    private final String ownCordon;
    private final List<View> covered = new ArrayList<>();
    private final Set<Placement> otherPorts = new HashSet<>();

    LastMemberGuard(Call call, LastMember policy, String ownCordon) {
        this.call = call;
        this.policy = policy;
        this.ownCordon = ownCordon;
    }

    /**
     * Waits while another member is about to serve, and refuses to take out the last healthy one. Otherwise it has the cordon written,
     * and returns the updated members.
     *
     * <p>No member leaves before its cordon is visible, so that a run that follows a killed one finds the record. Two scripts that check at
     * the same moment would rely on each other. Each therefore checks again then, and starts over if the other's cordon has appeared.
     *
     * @param cordon writes the cordon, and returns true if colleagues can see it
     * @param withdraw deletes what was written
     */
    List<ChangedMember> admit(List<ChangedMember> targets, Predicate<List<ChangedMember>> cordon, Runnable withdraw) {
        List<View> views = call.retry()
                .logging(new OutageLog(Log.of("rollcall")))
                .get(() -> {
                    List<View> first = views(targets);
                    if (refusals(first).findAny().isPresent()) {
                        return first;
                    }
                    requireConfirmedPartners(first);
                    try {
                        if (cordon.test(targets(first))) {
                            call.clock.waitFor("the cordon");
                            call.clock.pauseOrFail(TrafficRule.VISIBLE_WITHIN);
                            List<View> second = views(targets(first));
                            if (refusals(second).findAny().isPresent()) {
                                withdraw.run();
                                return second;
                            }
                            requireConfirmedPartners(second);
                            var _ = cordon.test(targets(second));
                            return second;
                        }
                        return first;
                    } catch (RollcallException e) {
                        withdraw.run();
                        throw e;
                    }
                });
        refusals(views).findFirst().ifPresent(refusal -> {
            throw refusal;
        });
        views.forEach(this::accept);
        return targets(views);
    }

    /** Returns why {@link #admit} would refuse the members now. It only reads. */
    List<RollcallException> refusalsOf(List<ChangedMember> targets) {
        return refusals(call.retry().get(() -> views(targets))).toList();
    }

    private Stream<RollcallException> refusals(List<View> views) {
        return views.stream()
                .filter(view -> mustKeep(view)
                        && (view.verdict() == Verdict.LAST
                                || (policy == LastMember.WARN && isLeftOutBy(view, Run.ABANDONED))))
                .map(view -> RollcallException.withRemedy(
                        ExitCode.TEMPORARY,
                        view.failure(view.names() + " is the last healthy member, so it was not taken out")
                                .problem(),
                        "see docs/rollcall.md#the-last-healthy-member",
                        null));
    }

    private boolean mustKeep(View view) {
        return view.isEmptied()
                && switch (policy) {
                    case KEEP -> true;
                    case WARN -> isLeftOutBy(view, Run.RUNNING) || isLeftOutBy(view, Run.ABANDONED);
                    case ACCEPT -> false;
                };
    }

    private static boolean isLeftOutBy(View view, Run run) {
        return view.away().stream()
                .filter(one -> one.run() == run)
                .flatMap(one -> one.cordon().recorded(view.place().placement(one.member())).stream())
                .anyMatch(Cordon.Removed::wasHealthy);
    }

    private void requireConfirmedPartners(List<View> views) {
        for (View view : views) {
            if (mustKeep(view)) {
                call.clock.waitFor("another member");
                throw view.failure("no other member than " + view.names() + " is confirmed in service yet");
            }
        }
    }

    private void accept(View view) {
        Log log = Log.of(view.place().name());
        Set<String> ids = view.leaving().stream().map(Member::id).collect(Collectors.toSet());
        view.partners().filter(member -> ids.contains(member.id())).forEach(member -> {
            otherPorts.add(view.place().placement(member));
            if (policy == LastMember.KEEP) {
                log.warn("another port of the instance keeps serving during the block", "member", member);
            }
        });
        if (view.isEmptied()) {
            log.warn("no healthy member remains while this one is out" + view.others(), "member", view.names());
        }
        if (policy == LastMember.KEEP
                && view.verdict() == Verdict.COVERED
                && view.targets().stream().anyMatch(one -> one.state() == State.IN_SERVICE)) {
            covered.add(view);
        }
    }

    /** Returns the ports on which the hosts keep serving. */
    Set<Placement> otherPorts() {
        return otherPorts;
    }

    /** Returns a loop for the drain that fails if the other members leave too, for example because of a scale-in. */
    PollLoop watchingPartners() {
        List<PartnerWatch.Check> checks = covered.stream()
                .<PartnerWatch.Check>map(before -> () -> checkPartners(before))
                .toList();
        return new ScriptClock(call.clock.time(), new PartnerWatch(call.clock, checks)::pause).polls();
    }

    private static Optional<RollcallException> checkPartners(View before) {
        View now = before.readAgain();
        // A member whose zone was already shifted has never been a partner.
        List<MemberHealth> reachable = now.listing().members().stream()
                .filter(one -> !before.shifted().contains(one.member())
                        || !now.shifted().contains(one.member()))
                .toList();
        return LastMemberRule.havePartnersLeft(before.listing().members(), reachable, now.leaving())
                ? Optional.of(now.failure("no other member is healthy during the drain of " + now.names()))
                : Optional.empty();
    }

    /** Fails if the other members have stopped serving during the drain, for any reason. */
    void confirm() {
        for (View before : covered) {
            View view = call.retry().get(before::readAgain);
            if (view.verdict() != Verdict.COVERED) {
                throw view.failure("no other member is healthy after the drain of " + view.names());
            }
        }
    }

    /** A response that contradicts the script's list may lag behind that list, so the load balancers are then read again later. */
    private List<View> views(List<ChangedMember> targets) {
        List<View> views = read(targets);
        if (ours(targets(views)).equals(ours(targets))) {
            return views;
        }
        call.clock.pauseOrFail(TrafficRule.VISIBLE_WITHIN);
        return read(targets);
    }

    private List<View> read(List<ChangedMember> targets) {
        RegionCordons cordons = targets.isEmpty() ? RegionCordons.NONE : call.store.region();
        return targets.stream()
                .collect(Collectors.groupingBy(one -> one.place().key(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(ofPlace -> read(ofPlace, cordons))
                .toList();
    }

    private View read(List<ChangedMember> targets, RegionCordons cordons) {
        Place place = targets.getFirst().place();
        MemberListing listing = MemberListing.read(place.balancer());
        Map<Member, State> states = new LinkedHashMap<>();
        listing.members().forEach(one -> states.put(one.member(), one.state()));
        List<Away> away = new ArrayList<>();
        for (InstanceCordons host : cordons.instances()) {
            for (Cordon cordon : host.cordons()) {
                Run run = call.store.run(cordon);
                boolean mayServe = mayServe(cordon, run);
                if (!cordon.id().equals(ownCordon)) {
                    Stream<Placement> listed = states.keySet().stream()
                            .filter(member -> host.owns(member.id(), place.vpc()))
                            .map(place::placement);
                    Stream.concat(listed, cordon.members().stream().map(Cordon.Removed::placement))
                            .distinct()
                            .filter(one -> one.balancer().equals(place.key()) && cordon.concerns(one))
                            .filter(one -> !members(targets).contains(one.member()))
                            .filter(one -> !mayServe || states.get(one.member()) != State.IN_SERVICE)
                            .forEach(one ->
                                    away.add(new Away(one.member(), cordon, run, PutBackAdvice.putBack(host, one))));
                }
            }
        }
        return new View(
                targets.stream()
                        .map(one -> one.seenAs(states.getOrDefault(one.member(), State.ABSENT)))
                        .toList(),
                listing,
                away,
                LastMemberRule.getsTraffic(listing, members(targets)));
    }

    /**
     * Returns true if a cordon's member counts as a partner while it is in service. Its return was not seen to end, or its script was
     * killed before the deregistration. Nobody is about to take such a member out.
     */
    private static boolean mayServe(Cordon cordon, Run run) {
        return run == Run.ABANDONED
                && switch (cordon.state()) {
                    case RETURNING -> true;
                    case IN_FORCE -> cordon.kind() == Cordon.Kind.TEMPORARY || !cordon.coversInstance();
                    case FAILED -> false;
                };
    }

    private static List<ChangedMember> targets(List<View> views) {
        return views.stream().flatMap(view -> view.targets().stream()).toList();
    }

    private static Set<Member> members(List<ChangedMember> targets) {
        return targets.stream().map(ChangedMember::member).collect(Collectors.toSet());
    }

    private static Set<Placement> ours(List<ChangedMember> targets) {
        return targets.stream()
                .filter(ChangedMember::isOurs)
                .map(ChangedMember::placement)
                .collect(Collectors.toSet());
    }
}
