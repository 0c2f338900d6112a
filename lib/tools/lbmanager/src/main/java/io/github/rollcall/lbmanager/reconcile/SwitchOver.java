package io.github.rollcall.lbmanager.reconcile;

import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.internal.Propagation;
import org.jspecify.annotations.NullMarked;

/**
 * The wait for a new member to be in service.
 *
 * @param since when the wait began, as {@link System#nanoTime()}
 * @param propagation how far the member's address has spread. It is used only for Route 53.
 */
@NullMarked
public record SwitchOver(Member member, long since, Propagation propagation) {
    static SwitchOver begin(Member member, long now) {
        return new SwitchOver(member, now, new Propagation.Unidentified(now));
    }

    public SwitchOver with(Propagation next) {
        return new SwitchOver(member, since, next);
    }
}
