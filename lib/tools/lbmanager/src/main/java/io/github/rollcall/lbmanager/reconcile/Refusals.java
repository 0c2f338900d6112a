package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.lbmanager.api.Capacity;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * The members of one load balancer that AWS refuses to register. AWS may never accept them, so they are retried together with a
 * growing delay. Times are values of {@link System#nanoTime()}. It is immutable.
 *
 * <p>lbmanager splits the batch until the refused member is alone, and retries it at least every 5 minutes, or immediately when
 * its key is written again. If fewer than half of the desired members would be left, the old members stay for about 4 minutes
 * (with {@code --once}, for the whole run). After that, they stay only if no member would be left.
 *
 * @param since when AWS began to refuse the newest of these members
 * @param revision the revision of the newest key at the last attempt
 */
@NullMarked
public record Refusals(Map<Member, RollcallException> reasons, long since, long retryAt, long revision) {
    public static final Refusals NONE = new Refusals(Map.of(), 0, 0, 0);

    private static final Duration FIRST_DELAY = Duration.ofMillis(250);
    private static final Duration LONGEST_DELAY = Duration.ofMinutes(5);

    /**
     * Old members stay this long if fewer than half of the desired members would be left. AWS accepts an instance once it is
     * running. The time is shorter than the five minutes after which an alert reports held-back removals.
     */
    private static final Duration GRACE = Duration.ofMinutes(3);

    /** Returns true if the missing members are to be tried now: they have changed, a key was written, or the delay is over. */
    boolean areDue(Set<Member> missing, long newestRevision, long now) {
        return !missing.equals(reasons.keySet())
                || (!missing.isEmpty() && (retryAt - now <= 0 || newestRevision > revision));
    }

    /** Groups the members whose refusal is new, or has a new reason, by that reason. */
    public Map<String, Set<Member>> news(Map<Member, RollcallException> refused) {
        return refused.keySet().stream()
                .filter(member -> !message(reasons, member).equals(message(refused, member)))
                .collect(Collectors.groupingBy(member -> message(refused, member), Collectors.toSet()));
    }

    private static String message(Map<Member, RollcallException> refused, Member member) {
        RollcallException reason = refused.get(member);
        return reason == null ? "" : String.valueOf(reason.getMessage());
    }

    /** Returns the refusals after all missing members have been tried. */
    public Refusals after(Map<Member, RollcallException> refused, long newestRevision, long now) {
        if (refused.isEmpty()) {
            return NONE;
        }
        long start = reasons.keySet().containsAll(refused.keySet()) ? since : now;
        long delay = FIRST_DELAY.toNanos() + (now - start) / 2;
        return new Refusals(refused, start, now + Math.min(delay, LONGEST_DELAY.toNanos()), newestRevision);
    }

    /** Returns the refusals after members have left. Those that lacked room are due immediately. */
    Refusals afterDeparture(long now) {
        return lackRoom() ? new Refusals(reasons, since, now, revision) : this;
    }

    boolean lackRoom() {
        return reasons.values().stream().anyMatch(Capacity::isNoRoom);
    }

    /** Returns true if old members have to stay. A lack of room does not count, because then they have to leave first. */
    public boolean leaveTooFew(int desired, long now) {
        long refused = reasons.values().stream()
                .filter(reason -> !Capacity.isNoRoom(reason))
                .count();
        boolean isRecent = now - since < GRACE.toNanos();
        return refused > 0 && (isRecent ? (desired - refused) * 2 < desired : refused == desired);
    }
}
