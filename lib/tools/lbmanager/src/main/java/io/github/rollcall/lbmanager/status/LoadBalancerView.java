package io.github.rollcall.lbmanager.status;

import io.github.rollcall.lbmanager.keys.DesiredMembers;
import io.github.rollcall.lbmanager.reconcile.CordonRule;
import io.github.rollcall.lbmanager.reconcile.LoadBalancerSnapshot;
import io.github.rollcall.lbmanager.reconcile.Observation;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.RollcallException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Describes one load balancer and its members for the status page and for {@code lbmanager status}. */
@NullMarked
public final class LoadBalancerView {
    /** A summary begins with the class of the keys, or with these words. */
    static final String NO_KEYS = "no keys";

    /** A summary ends with these words if the load balancer has not been read. */
    static final String MEMBERS_UNKNOWN = "registered members unknown";

    /** This is the reason of a member that stays without a key. */
    static final String EXISTING = "registered before the first key";

    private LoadBalancerView() {}

    public static Status.Subject of(
            LoadBalancerSnapshot state, DesiredMembers written, Map<Member, MemberHealth> health) {
        CordonRule cordons = new CordonRule(state);
        DesiredMembers keys = cordons.effective(written);
        Set<Member> covered = cordons.covered(keys);
        Optional<Observation.Members> actual = state.observation().known();
        Set<Member> desired =
                actual.map(known -> known.complete(keys.members())).orElse(keys.members());
        Set<Member> registered = actual.map(Observation.Members::members).orElse(Set.of());
        Set<Member> existing = keys.isExclusive() ? Set.of() : state.record().existing();
        List<Status.Member> members = Stream.of(desired, registered, covered, health.keySet())
                .flatMap(Set::stream)
                .distinct()
                .sorted(Comparator.comparing(Member::toString))
                .map(member -> member(state, member, desired, existing, health.get(member)))
                .toList();
        String summary =
                (keys.members().isEmpty() ? NO_KEYS : keys.memberClass().word()) + ", " + desired.size() + " desired, "
                        + (actual.isPresent() ? registered.size() + " registered" : MEMBERS_UNKNOWN)
                        + (covered.isEmpty() ? "" : ", " + covered.size() + " " + CordonRule.CORDONED);
        Optional<RollcallException> problem = state.problem();
        return new Status.Subject(
                state.id().toString(),
                problem.isEmpty() && state.plan().heldBack().isEmpty() ? Status.Level.OK : Status.Level.ERROR,
                summary,
                members,
                problem.map(Throwable::getMessage).orElse(""),
                problem.flatMap(any -> state.retryAt()).orElse(null));
    }

    private static Status.Member member(
            LoadBalancerSnapshot state,
            Member member,
            Set<Member> desired,
            Set<Member> existing,
            @Nullable MemberHealth health) {
        boolean isDesired = desired.contains(member);
        boolean isExisting = !isDesired && existing.contains(member);
        Optional<Boolean> isRegistered =
                state.observation().known().map(known -> known.members().contains(member));
        RollcallException refusal = state.refusals().reasons().get(member);
        String reason = health == null ? "" : health.description();
        Optional<String> cordon = new CordonRule(state).describe(member);
        if (state.plan().heldBack().contains(member)) {
            reason = "held back: " + state.plan().holdReason();
        } else if (cordon.isPresent()) {
            reason = cordon.get();
        } else if (refusal != null && !isRegistered.orElse(false)) {
            reason = refusal.getMessage();
        } else if (isExisting) {
            reason = EXISTING;
        } else if (!isDesired && state.record().retiring().contains(member)) {
            reason = "stays until a new member is in service";
        }
        boolean isHealthy = !isDesired || health == null || health.state() == MemberHealth.State.IN_SERVICE;
        boolean isOk = (cordon.isPresent() && (isDesired || isExisting))
                || ((isExisting || isRegistered.orElse(isDesired) == isDesired) && isHealthy);
        return new Status.Member(
                member.toString(),
                isDesired,
                isRegistered.orElse(null),
                isOk ? Status.Level.OK : Status.Level.WARNING,
                health == null ? "" : health.state().words(),
                reason);
    }
}
