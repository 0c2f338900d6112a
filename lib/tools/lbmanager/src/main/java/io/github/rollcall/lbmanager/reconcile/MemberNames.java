package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.loadbalancer.Member;
import java.util.Collection;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Formats members for messages. */
@NullMarked
public final class MemberNames {
    private MemberNames() {}

    /** Returns the members in alphabetical order, separated by spaces. */
    public static String of(Collection<Member> members) {
        return members.stream().map(Member::toString).sorted().collect(Collectors.joining(" "));
    }
}
