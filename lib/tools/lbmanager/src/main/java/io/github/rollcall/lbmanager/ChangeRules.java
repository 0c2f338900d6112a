package io.github.rollcall.lbmanager;

import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import java.util.Set;

/**
 * Which changes may be made, and how. A removal that goes past a limit is held back as a whole, for which members to remove is
 * not for a program to say.
 *
 * @param maxRemovals how many may go at once, such as {@code 3} or {@code 20%}
 * @param switchTimeout when a new member is reported late; null: the members that it replaces do not wait
 */
public record ChangeRules(
        Policy policy, int minMembers, String maxRemovals, Duration switchTimeout, boolean acceptReset) {
    /** Which members may be removed. */
    public enum Policy {
        /** All that are not to be there. */
        SYNC,
        /** None. */
        UPSERT_ONLY,
        /** Those that lbmanager itself has added. */
        OWNED,
        /** All that are not to be there, except those that were registered before the first key and have not had a key. */
        KEEP_EXISTING;

        boolean mayRemove(Member member, Set<Member> owned) {
            return this == SYNC || this == KEEP_EXISTING || this == OWNED && owned.contains(member);
        }
    }

    /** Why removals have to wait, or null when they need not. @param before how many members there are before them */
    String reasonToHold(int removals, int before) {
        int after = before - removals;
        if (after < minMembers) {
            return "would leave " + after + " of at least " + minMembers + " (--min-members)";
        }
        return removals > mostOf(before)
                ? "would remove " + removals + " of " + before + " at once (--max-removals " + maxRemovals + ")"
                : null;
    }

    /** A percentage above 0 allows one removal at least: a small load balancer would never lose a dead member. */
    private long mostOf(int members) {
        long n = Long.parseLong(maxRemovals.replace("%", ""));
        return maxRemovals.endsWith("%") ? Math.max(Math.min(n, 1), n * members / 100) : n;
    }
}
