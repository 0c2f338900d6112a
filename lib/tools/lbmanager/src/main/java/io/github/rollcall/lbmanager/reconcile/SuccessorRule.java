package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Maps;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which members of class {@code multiple} stay after their keys were deleted. Pure.
 *
 * <ol>
 *   <li>Each new member keeps one of them that may be serving, until the timeout has passed since its registration.
 *   <li>While there is a new member and no member with a key is in service, all that may be serving stay, without a timeout.
 * </ol>
 *
 * @param timeout the value of {@code --switch-timeout}
 */
@NullMarked
record SuccessorRule(Duration timeout) {
    /** A lagging read can show a member that is in service as initial. */
    private static final Set<State> MAY_SERVE = EnumSet.of(State.IN_SERVICE, State.INITIAL, State.UNKNOWN);

    /**
     * Returns the members that stay.
     *
     * @param leaving the members without a key, except those whose keys had a lease
     * @param successors the members that have a key, and that are neither refused by AWS nor cordoned
     * @param record the record, which already reflects this health
     */
    Set<Member> staying(
            Set<Member> leaving, Set<Member> successors, ManagedRecord record, Health.Reported health, Instant now) {
        Map<Member, Instant> awaited = Maps.filterKeys(record.newMembers().since(), successors::contains);
        long places = !awaited.isEmpty() && Collections.disjoint(successors, health.inService())
                ? leaving.size()
                : awaited.values().stream()
                        .filter(since -> Duration.between(since, now).compareTo(timeout) < 0)
                        .count();
        return leaving.stream()
                .filter(member -> MAY_SERVE.contains(health.stateOf(member)))
                .sorted(Comparator.<Member, Boolean>comparing(member -> health.stateOf(member) != State.IN_SERVICE)
                        .thenComparing(member -> !record.retiring().contains(member))
                        .thenComparing(Member::toString))
                .limit(places)
                .collect(Collectors.toUnmodifiableSet());
    }
}
