package io.github.rollcall.lbmanager.reconcile;

import com.google.common.collect.Sets;
import io.github.rollcall.lbmanager.api.Capacity;
import io.github.rollcall.loadbalancer.Member;
import java.util.Comparator;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * A change to the addresses of a domain name that respects the size limit of its A and AAAA record sets.
 *
 * @param remove the addresses that are removed in the same change to make room
 * @param overflow the desired addresses that do not fit
 */
@NullMarked
public record RecordSetUpdate(Set<Member> add, Set<Member> remove, Set<Member> overflow) {
    /** Adds as many missing addresses as fit after the given removals. */
    public static RecordSetUpdate fitting(Set<Member> missing, Set<Member> actual, Set<Member> remove) {
        Set<Member> remaining = Sets.difference(actual, remove);
        long roomForIpv6 = Capacity.RECORD_SET
                - remaining.stream().filter(RecordSetUpdate::isIpv6).count();
        long roomForIpv4 =
                Capacity.RECORD_SET - remaining.stream().filter(m -> !isIpv6(m)).count();
        Set<Member> add = Set.copyOf(Sets.union(
                first(missing, RecordSetUpdate::isIpv6, roomForIpv6), first(missing, m -> !isIpv6(m), roomForIpv4)));
        return new RecordSetUpdate(add, remove, Set.copyOf(Sets.difference(missing, add)));
    }

    private static Set<Member> first(Set<Member> members, Predicate<Member> isOfType, long count) {
        return members.stream()
                .filter(isOfType)
                .sorted(Comparator.comparing(Member::id))
                .limit(Math.max(0, count))
                .collect(Collectors.toSet());
    }

    static boolean isIpv6(Member member) {
        return member.id().contains(":");
    }
}
