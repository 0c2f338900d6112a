package io.github.rollcall.lbmanager.keys;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.MemberClass;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Who is to be in one load balancer, by its keys.
 *
 * <pre>
 * keys                                   members            stale
 * none                                   none
 * multiple only                          all
 * single only                            that put last      the other single ones
 * both, one of multiple put last         all of multiple    all of single
 * both, one of single put last           that one           all others
 * </pre>
 *
 * <p>"Put last" is by etcd's modification revision; of keys put in one transaction, the last by name.
 *
 * @param memberClass the class that counts, or null when there is no key
 * @param stale keys that do not count any more and are to be deleted, unless they are put again
 * @param revision of the key that was put last, or 0
 */
public record DesiredMembers(MemberClass memberClass, Set<Member> members, List<Key> stale, long revision) {
    /** A key and when it was put. @param text the key below the configuration's path */
    public record Key(String text, MemberClass memberClass, Member member, long revision) {}

    /** Returns true if there is a key, and it replaces every other member. */
    public boolean isExclusive() {
        return memberClass != null && memberClass.isExclusive();
    }

    /** Pure. @param keys those of one load balancer */
    public static DesiredMembers of(Collection<Key> keys) {
        if (keys.isEmpty()) {
            return new DesiredMembers(null, Set.of(), List.of(), 0);
        }
        Key last = keys.stream()
                .max(Comparator.comparingLong(Key::revision).thenComparing(Key::text))
                .get();
        MemberClass counts = last.memberClass();
        Map<Boolean, List<Key>> byCounting = keys.stream()
                .collect(Collectors.partitioningBy(k -> counts.isExclusive() ? k == last : k.memberClass() == counts));
        Set<Member> members = byCounting.get(true).stream().map(Key::member).collect(Collectors.toUnmodifiableSet());
        return new DesiredMembers(counts, members, byCounting.get(false), last.revision());
    }
}
