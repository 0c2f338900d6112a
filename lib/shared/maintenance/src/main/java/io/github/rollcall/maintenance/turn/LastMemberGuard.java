package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Kind;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Removed;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Run;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.cordon.PutBackAdvice;
import io.github.rollcall.maintenance.cordon.TakeoverRule;
import io.github.rollcall.maintenance.turn.LastMemberRule.Verdict;
import io.github.rollcall.maintenance.turn.Terms.LastMember;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Applies {@link LastMemberRule} to each load balancer of a turn, before, during and after its drain. It makes no request. */
@NullMarked
public final class LastMemberGuard {
    private static final String REMEDY = "see docs/rollcall.md#the-last-healthy-member";
    private static final int MOST_NAMED = 5;

    /**
     * Why members may not leave now.
     *
     * @param isFinal false if another member may be in service soon
     * @param hasOlderCordon true if a member that could serve is about to leave under an older cordon
     */
    record Objection(RollcallException failure, boolean isFinal, boolean hasOlderCordon) {}

    /**
     * A load balancer as it was when a turn relied on its other members.
     *
     * @param leftAt the first of the latest reads that showed none of these members
     */
    public record Partners(BalancerView.Listed before, boolean hadTraffic, OptionalLong leftAt) {}

    /** A member that another cordon keeps out, or whose return is not confirmed yet. */
    private record Away(Placement placement, InstanceCordons host, Cordon cordon, Run run) {}

    /**
     * One load balancer with the members that leave it.
     *
     * @param hadTraffic true if one of them got traffic before its deregistration, so that a zonal shift counts
     */
    private record Case(
            BalancerView.Listed listed, Set<Member> leaving, List<Away> away, Set<Member> claimed, boolean hadTraffic) {
        Set<Member> shifted() {
            return hadTraffic ? listed.shifted() : Set.of();
        }

        Verdict verdict() {
            Set<Member> unavailable = new HashSet<>(claimed);
            away.forEach(one -> unavailable.add(one.placement().member()));
            return LastMemberRule.judge(listed.members(), shifted(), leaving, unavailable);
        }

        boolean isEmptied() {
            Verdict verdict = verdict();
            return verdict != Verdict.COVERED && verdict != Verdict.NOT_SERVING;
        }

        boolean isLeftOutBy(Run run) {
            return away.stream()
                    .filter(one -> one.run() == run)
                    .flatMap(one -> one.cordon().recorded(one.placement()).stream())
                    .anyMatch(Removed::wasHealthy);
        }

        String names() {
            return leaving.stream().map(Member::toString).collect(Collectors.joining(", "));
        }

        RollcallException failure(String problem) {
            return MoveDraft.temporary(listed.key() + ": " + problem + others());
        }

        RollcallException refusal() {
            String problem = failure(names()
                            + (leaving.size() == 1
                                    ? " is the last healthy member, so it was not taken out"
                                    : " are the last healthy members, so they were not taken out"))
                    .problem();
            return RollcallException.withRemedy(ExitCode.TEMPORARY, problem, REMEDY, null);
        }

        /** Describes the other members, each with a leading semicolon. */
        String others() {
            Stream<String> rows = listed.members().stream()
                    .filter(one -> !leaving.contains(one.member()))
                    .map(one -> "; " + one.member() + " is " + one.state().words()
                            + (listed.shifted().contains(one.member())
                                    ? ", but a zonal shift keeps traffic from it"
                                    : ""));
            Stream<String> cordoned = away.stream()
                    .map(one -> "; " + one.placement().member() + " is "
                            + one.cordon().describe()
                            + (one.run() == Run.ABANDONED
                                    ? "; " + PutBackAdvice.putBack(one.host(), one.placement())
                                    : ""));
            return Stream.concat(rows.limit(MOST_NAMED), cordoned.limit(MOST_NAMED))
                    .collect(Collectors.joining());
        }
    }

    private final MoveDraft draft;
    private final RegionSnapshot view;

    LastMemberGuard(MoveDraft draft) {
        this.draft = draft;
        view = draft.view;
    }

    /**
     * Returns why the guard would refuse some members, even if every running script had put its members back.
     *
     * @param returned members that count as in service
     * @return the refusals by load balancer
     */
    public static Map<String, RollcallException> refusals(
            RegionSnapshot view, List<TurnMember> leaving, Set<Placement> returned) {
        Map<String, RollcallException> refusals = new TreeMap<>();
        byBalancer(leaving)
                .forEach((key, members) -> view.listed(key).ifPresent(listed -> {
                    List<Away> away = away(view, listed, members, (_, _) -> false);
                    Case one = new Case(listed, members, away, Set.of(), LastMemberRule.getsTraffic(listed, members));
                    Set<Member> keptOut = away.stream()
                            .filter(other -> other.run() != Run.RUNNING)
                            .map(other -> other.placement().member())
                            .collect(Collectors.toSet());
                    Stream<Member> possible = Stream.of(
                                    listed.members().stream()
                                            .filter(row ->
                                                    row.state() == State.IN_SERVICE || row.state() == State.INITIAL)
                                            .map(MemberHealth::member)
                                            .filter(member -> !keptOut.contains(member)),
                                    away.stream()
                                            .map(other -> other.placement().member())
                                            .filter(member -> !keptOut.contains(member)),
                                    returned.stream()
                                            .filter(other -> other.balancer().equals(key))
                                            .map(Placement::member))
                            .flatMap(Function.identity());
                    boolean isServing = members.stream()
                            .map(member -> listed.health(member).state())
                            .anyMatch(state -> state == State.IN_SERVICE || state == State.INITIAL);
                    if (isServing
                            && possible.allMatch(member ->
                                    members.contains(member) || one.shifted().contains(member))) {
                        refusals.put(key, one.refusal());
                    }
                }));
        return refusals;
    }

    /** Returns why the members may not be deregistered now. */
    Optional<Objection> objection(List<TurnMember> members) {
        return cases(members).filter(this::mustKeep).map(this::objection).max(Comparator.comparing(Objection::isFinal));
    }

    private boolean mustKeep(Case one) {
        return one.isEmptied()
                && switch (policy(one)) {
                    case KEEP -> true;
                    case WARN -> one.isLeftOutBy(Run.RUNNING) || one.isLeftOutBy(Run.ABANDONED);
                    case ACCEPT -> false;
                };
    }

    private LastMember policy(Case one) {
        return draft.turn.terms().lastMember(one.listed().key());
    }

    private Objection objection(Case one) {
        if (one.verdict() == Verdict.LAST || (policy(one) == LastMember.WARN && one.isLeftOutBy(Run.ABANDONED))) {
            return new Objection(one.refusal(), true, false);
        }
        boolean hasOlderCordon = draft.turn.written().entrySet().stream()
                .anyMatch(own -> one.away().stream()
                        .filter(other ->
                                one.listed().health(other.placement().member()).state() == State.IN_SERVICE)
                        .anyMatch(other ->
                                other.cordon().id().equals(own.getValue().id())
                                        ? other.host().id().compareTo(own.getKey()) < 0
                                        : TakeoverRule.isOlder(other.cordon(), own.getValue())));
        return new Objection(
                one.failure("no other member than " + one.names() + " is confirmed in service yet"),
                false,
                hasOlderCordon);
    }

    /** Warns about what the deregistration of the members costs, and returns the load balancers whose other members must stay. */
    Map<String, Partners> accept(List<TurnMember> members) {
        Map<String, Partners> partners = new TreeMap<>();
        cases(members).forEach(one -> {
            String key = one.listed().key();
            Set<String> ids = one.leaving().stream().map(Member::id).collect(Collectors.toSet());
            for (MemberHealth row : one.listed().members()) {
                if (row.state() == State.IN_SERVICE
                        && ids.contains(row.member().id())
                        && !one.leaving().contains(row.member())) {
                    draft.turn = draft.turn.withOtherPort(new Placement(key, row.member()));
                    if (policy(one) == LastMember.KEEP) {
                        draft.warn(
                                new Placement(key, row.member()),
                                "another port of the instance keeps serving during the "
                                        + draft.turn.terms().work());
                    }
                }
            }
            if (one.isEmptied()) {
                one.leaving()
                        .forEach(member -> draft.warn(
                                new Placement(key, member),
                                "no healthy member remains while this one is out" + one.others()));
            }
            boolean isServing = draft.turn.all().stream()
                    .anyMatch(member -> member.placement().balancer().equals(key) && member.seen() == Was.HEALTHY);
            if (policy(one) == LastMember.KEEP && one.verdict() == Verdict.COVERED && isServing) {
                partners.put(key, new Partners(one.listed(), one.hadTraffic(), OptionalLong.empty()));
            }
        });
        return partners;
    }

    /** Notes in which load balancers the other members have left too, for example because of a scale-in. */
    Map<String, Partners> watch(Map<String, Partners> known) {
        Map<String, Partners> updated = new TreeMap<>(known);
        updated.replaceAll((key, partners) -> view.listed(key)
                .map(listed -> {
                    Case now = duringDrain(listed, partners);
                    // A member whose zone was already shifted has never been a partner.
                    List<MemberHealth> reachable = listed.members().stream()
                            .filter(row -> !partners.before().shifted().contains(row.member())
                                    || !now.shifted().contains(row.member()))
                            .toList();
                    boolean haveLeft =
                            LastMemberRule.havePartnersLeft(partners.before().members(), reachable, now.leaving());
                    return new Partners(
                            partners.before(),
                            partners.hadTraffic(),
                            haveLeft ? OptionalLong.of(partners.leftAt().orElse(view.at())) : OptionalLong.empty());
                })
                .orElse(partners));
        return updated;
    }

    /** One response can lag behind a partner's return, so a later response must agree. Returns the time until it is due. */
    static Optional<Duration> untilConfirmed(RegionSnapshot view, Map<String, Partners> known) {
        return known.values().stream()
                .flatMap(partners -> partners.leftAt().stream().mapToObj(view::since))
                .map(TrafficRule.VISIBLE_WITHIN::minus)
                .filter(Duration::isPositive)
                .min(Comparator.naturalOrder());
    }

    /** Returns the failure if the other members of a load balancer have left during the drain. */
    Optional<RollcallException> desertion(Map<String, Partners> known) {
        return known.values().stream()
                .filter(partners -> partners.leftAt().stream()
                        .anyMatch(at -> view.since(at).compareTo(TrafficRule.VISIBLE_WITHIN) >= 0))
                .flatMap(this::duringDrain)
                .map(one -> one.failure("no other member is healthy during the drain of " + one.names()))
                .findFirst();
    }

    /** Returns the failure if the other members of a load balancer have stopped serving, for any reason. */
    Optional<RollcallException> lossAfterDrain(Map<String, Partners> known) {
        return known.values().stream()
                .flatMap(this::duringDrain)
                .filter(one -> one.verdict() != Verdict.COVERED)
                .map(one -> one.failure("no other member is healthy after the drain of " + one.names()))
                .findFirst();
    }

    private Stream<Case> duringDrain(Partners partners) {
        return view.listed(partners.before().key()).map(listed -> duringDrain(listed, partners)).stream();
    }

    private Case duringDrain(BalancerView.Listed listed, Partners partners) {
        return new Case(listed, leaving(listed.key()), List.of(), Set.of(), partners.hadTraffic());
    }

    private Set<Member> leaving(String key) {
        return byBalancer(draft.turn.all()).getOrDefault(key, Set.of());
    }

    private static Map<String, Set<Member>> byBalancer(List<TurnMember> members) {
        return members.stream()
                .map(TurnMember::placement)
                .collect(Collectors.groupingBy(
                        Placement::balancer,
                        TreeMap::new,
                        Collectors.mapping(Placement::member, Collectors.toCollection(LinkedHashSet::new))));
    }

    private Stream<Case> cases(List<TurnMember> members) {
        Set<Placement> claimed = draft.order instanceof TurnOrder.Proceed proceed ? proceed.claimed() : Set.of();
        return byBalancer(members).keySet().stream()
                .flatMap(key -> view.listed(key).stream())
                .map(listed -> {
                    Set<Member> leaving = leaving(listed.key());
                    return new Case(
                            listed,
                            leaving,
                            away(
                                    view,
                                    listed,
                                    leaving,
                                    (host, cordon) -> cordon.id().equals(draft.turn.cordonId())
                                            && draft.turn.hosts().contains(host.id())),
                            claimed.stream()
                                    .filter(one -> one.balancer().equals(listed.key()))
                                    .map(Placement::member)
                                    .collect(Collectors.toSet()),
                            LastMemberRule.getsTraffic(listed, leaving));
                });
    }

    private static List<Away> away(
            RegionSnapshot view,
            BalancerView.Listed listed,
            Set<Member> leaving,
            BiPredicate<InstanceCordons, Cordon> isOwn) {
        List<Away> away = new ArrayList<>();
        view.cordonedHosts()
                .forEach(host -> host.cordons().stream()
                        .filter(cordon -> !isOwn.test(host, cordon))
                        .forEach(cordon -> {
                            Run run = view.run(cordon);
                            Stream.concat(
                                            view.rowsOf(host).stream().map(RegionSnapshot.Row::placement),
                                            cordon.members().stream().map(Removed::placement))
                                    .distinct()
                                    .filter(one -> one.balancer().equals(listed.key())
                                            && cordon.concerns(one)
                                            && !leaving.contains(one.member()))
                                    .filter(one -> !mayServe(cordon, run)
                                            || listed.health(one.member()).state() != State.IN_SERVICE)
                                    .forEach(one -> away.add(new Away(one, host, cordon, run)));
                        }));
        return away;
    }

    /**
     * Returns true if a cordon's member counts as a partner while it is in service. Its return was not seen to end, or its script was
     * killed before the deregistration. Nobody is about to take such a member out.
     */
    private static boolean mayServe(Cordon cordon, Run run) {
        return run == Run.ABANDONED
                && switch (cordon.state()) {
                    case RETURNING -> true;
                    case IN_FORCE -> cordon.kind() == Kind.TEMPORARY || !cordon.coversInstance();
                    case FAILED -> false;
                };
    }
}
