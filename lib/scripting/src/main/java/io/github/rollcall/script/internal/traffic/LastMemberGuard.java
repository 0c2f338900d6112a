package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.MemberListing;
import io.github.rollcall.loadbalancer.internal.PollLoop;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.script.internal.traffic.LastMemberRule.Verdict;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Reads every load balancer of one call just before the deregistration. It applies {@link LastMemberRule}, and updates the members
 * to their present state. Not thread-safe.
 */
@NullMarked
final class LastMemberGuard {
    /** Scripts hold this claim from their check to their record, so that two of them cannot rely on each other. */
    private static final String CHECKING = "checking";

    /**
     * One load balancer at one moment.
     *
     * @param hadTraffic true if a target got traffic before its deregistration, so that a zonal shift counts
     */
    private record View(
            List<ChangedMember> targets, MemberListing listing, List<Deregistration> away, boolean hadTraffic) {
        View(List<ChangedMember> targets, MemberListing listing, List<Deregistration> away) {
            this(targets, listing, away, LastMemberRule.getsTraffic(listing, members(targets)));
        }

        private static Set<Member> members(List<ChangedMember> targets) {
            return targets.stream().map(ChangedMember::member).collect(Collectors.toSet());
        }

        Place place() {
            return targets.get(0).place();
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
                    away.stream().map(Deregistration::member).collect(Collectors.toSet()));
        }

        boolean isEmptied() {
            return verdict() != Verdict.COVERED && verdict() != Verdict.NOT_SERVING;
        }

        RollcallException refusal(String remedy) {
            return new RollcallException(
                    ExitCode.TEMPORARY,
                    place().name() + ": " + names() + " is the last healthy member, so it was not taken out" + others()
                            + "; " + remedy);
        }

        RollcallException uncovered(String when) {
            return new RollcallException(
                    ExitCode.TEMPORARY,
                    place().name() + ": no other member is healthy " + when + " the drain of " + names() + others());
        }

        String names() {
            return targets.stream().map(one -> one.member().toString()).collect(Collectors.joining(", "));
        }

        /** Describes the other members, each with a leading semicolon. */
        String others() {
            StringBuilder text = new StringBuilder();
            listing.members().stream()
                    .filter(one -> !leaving().contains(one.member()))
                    .limit(5)
                    .forEach(one -> text.append(
                            "; " + one.member() + " is " + one.state().words()
                                    + (listing.shifted().contains(one.member())
                                            ? ", but a zonal shift keeps traffic from it"
                                            : "")));
            away.stream()
                    .filter(one -> !leaving().contains(one.member()))
                    .forEach(one -> text.append("; a script took " + one.member() + " out; " + one.remedy()));
            return text.toString();
        }
    }

    private final ScriptClock clock;
    private final DeregistrationRecords records;
    private final List<List<ChangedMember>> byPlace;
    private final List<View> covered = new ArrayList<>();

    LastMemberGuard(ScriptClock clock, DeregistrationRecords records, List<ChangedMember> targets) {
        this.clock = clock;
        this.records = records;
        byPlace = List.copyOf(targets.stream()
                .collect(Collectors.groupingBy(one -> one.place().key(), LinkedHashMap::new, Collectors.toList()))
                .values());
    }

    /**
     * Refuses a {@code takeOut} that would empty a load balancer from which an interrupted roll of this script has left another member
     * out. It reads a load balancer only if such a record exists.
     */
    void checkInterruptedRoll(Retry retry) {
        List<Deregistration> interrupted = records.ofInterruptedRoll();
        for (List<ChangedMember> targets : byPlace) {
            Place place = targets.get(0).place();
            List<Deregistration> others = interrupted.stream()
                    .filter(record -> record.place().equals(place.key()))
                    .filter(record ->
                            targets.stream().noneMatch(one -> one.member().equals(record.member())))
                    .toList();
            boolean isRetirement =
                    targets.stream().map(ChangedMember::deregistration).allMatch(records.rolls()::hasHadItsTurn);
            if (!others.isEmpty() && !isRetirement) {
                MemberListing listing = retry.get(() -> MemberListing.read(place.balancer()));
                List<Deregistration> out = others.stream()
                        .filter(record -> records.mayStillBeOut(record, listing.members()))
                        .toList();
                refuseIfEmptied(new View(targets, listing, out));
            }
        }
    }

    private void refuseIfEmptied(View view) {
        if (!view.away.isEmpty() && view.isEmptied()) {
            String files = view.away.stream()
                    .map(record -> records.file(record).toString())
                    .collect(Collectors.joining(" and "));
            throw view.refusal("the interrupted run is recorded in " + files
                    + "; see docs/library-reference.md#an-interrupted-loop");
        }
    }

    /** Only warns, for {@code takeOut}, whose purpose can be to empty a load balancer. Returns the updated members. */
    List<ChangedMember> warn() {
        List<ChangedMember> updated = new ArrayList<>();
        for (List<ChangedMember> targets : byPlace) {
            try {
                View view = view(targets);
                warnIfLast(view);
                updated.addAll(view.targets);
            } catch (RollcallException e) {
                targets.get(0).log().warn("cannot tell whether a healthy member remains: " + e.getMessage());
                updated.addAll(targets);
            }
        }
        return updated;
    }

    /**
     * Waits while another member is about to serve, and refuses to take out the last healthy one or one that cannot return.
     * Otherwise it passes the updated members to the action, and returns them.
     */
    List<ChangedMember> admit(Retry retry, Consumer<List<ChangedMember>> action) {
        List<View> views = retry.get(() -> {
            try (MemberLocks claims = new MemberLocks(records.folder())) {
                if (!claims.take(CHECKING)) {
                    throw new RollcallException(ExitCode.TEMPORARY, "another script is about to take a member out");
                }
                List<View> current = byPlace.stream().map(this::view).toList();
                targets(current).forEach(ChangedMember::checkThatItCanReturn);
                if (refused(current).isEmpty()) {
                    accept(current);
                    action.accept(targets(current));
                }
                return current;
            }
        });
        refused(views).ifPresent(view -> {
            throw view.refusal("see docs/library-reference.md#what-can-go-wrong");
        });
        return targets(views);
    }

    private static Optional<View> refused(List<View> views) {
        return views.stream().filter(view -> view.verdict() == Verdict.LAST).findFirst();
    }

    private static List<ChangedMember> targets(List<View> views) {
        return views.stream().flatMap(view -> view.targets.stream()).toList();
    }

    private void accept(List<View> views) {
        for (View view : views) {
            if (view.verdict() == Verdict.NOT_YET) {
                throw new RollcallException(
                        ExitCode.TEMPORARY,
                        view.place().name() + ": no other member than " + view.names() + " is confirmed in service yet"
                                + view.others());
            }
        }
        for (View view : views) {
            warnOfOtherPorts(view);
            if (view.verdict() == Verdict.COVERED
                    && view.targets.stream()
                            .anyMatch(one -> one.isOurs()
                                    && !one.isRecorded()
                                    && one.deregistration().wasHealthy())) {
                covered.add(view);
            }
        }
    }

    /** Returns a loop for the drain that fails if the other members leave too, for example because of a script on another host. */
    PollLoop watchingPartners() {
        List<PartnerWatch.Check> checks = covered.stream()
                .<PartnerWatch.Check>map(before -> () -> checkPartners(before))
                .toList();
        return new ScriptClock(clock.time(), new PartnerWatch(clock, checks)::pause).polls();
    }

    private static Optional<RollcallException> checkPartners(View before) {
        View now = before.readAgain();
        // A member whose zone was already shifted has never been a partner.
        List<MemberHealth> reachable = now.listing.members().stream()
                .filter(one -> !before.shifted().contains(one.member())
                        || !now.shifted().contains(one.member()))
                .toList();
        return LastMemberRule.havePartnersLeft(before.listing.members(), reachable, now.leaving())
                ? Optional.of(now.uncovered("during"))
                : Optional.empty();
    }

    /** Fails if the other members have stopped serving during the drain, for any reason. */
    void confirm(Retry retry) {
        for (View before : covered) {
            View view = retry.get(before::readAgain);
            if (view.verdict() != Verdict.COVERED) {
                throw view.uncovered("after");
            }
        }
    }

    /** A response that contradicts the script's list may lag behind that list, so the load balancer is then read again later. */
    private View view(List<ChangedMember> targets) {
        View view = read(targets);
        if (ours(view.targets).equals(ours(targets))) {
            return view;
        }
        if (!clock.pause().test(TrafficRule.VISIBLE_WITHIN)) {
            throw new RollcallException(ExitCode.TEMPORARY, "interrupted");
        }
        return read(targets);
    }

    private static List<Member> ours(List<ChangedMember> targets) {
        return targets.stream()
                .filter(ChangedMember::isOurs)
                .map(ChangedMember::member)
                .toList();
    }

    private View read(List<ChangedMember> targets) {
        Place place = targets.get(0).place();
        MemberListing listing = MemberListing.read(place.balancer());
        Map<Member, State> states = new HashMap<>();
        listing.members()
                .forEach(one ->
                        states.put(place.member(one.member().id(), one.member().port()), one.state()));
        return new View(
                targets.stream()
                        .map(one -> one.seenAs(states.getOrDefault(one.member(), State.ABSENT)))
                        .toList(),
                listing,
                records.in(place, listing.members()));
    }

    private static void warnIfLast(View view) {
        if (view.isEmptied()) {
            Log.of(view.place().name())
                    .warn("no healthy member remains while this one is out" + view.others(), "member", view.names());
        }
    }

    private static void warnOfOtherPorts(View view) {
        Set<String> ids = view.leaving().stream().map(Member::id).collect(Collectors.toSet());
        view.listing.members().stream()
                .filter(one -> one.state() == State.IN_SERVICE)
                .map(MemberHealth::member)
                .filter(member -> ids.contains(member.id()) && !view.leaving().contains(member))
                .forEach(member -> Log.of(view.place().name())
                        .warn("another port of the instance keeps serving during the block", "member", member));
    }
}
