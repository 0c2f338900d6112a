package io.github.rollcall.lbmanager;

import io.github.rollcall.loadbalancer.Member;
import java.util.HashSet;
import java.util.Set;

/** What to do in one load balancer. @param heldBack who would leave if nothing held it @param holdReason or null */
public record ChangePlan(Set<Member> register, Set<Member> deregister, Set<Member> heldBack, String holdReason) {
    /** Pure. @param desired without those that AWS refuses @param hold why removals wait in any case, or null */
    public static ChangePlan of(
            Set<Member> desired, Set<Member> actual, Set<Member> owned, ChangeRules rules, String hold) {
        Set<Member> register = new HashSet<>(desired);
        register.removeAll(actual);
        Set<Member> deregister = new HashSet<>(actual);
        deregister.removeAll(desired);
        deregister.removeIf(member -> !rules.policy().mayRemove(member, owned));
        // New ones are registered first.
        String why = hold != null ? hold : rules.reasonToHold(deregister.size(), actual.size() + register.size());
        return why == null || deregister.isEmpty()
                ? new ChangePlan(Set.copyOf(register), Set.copyOf(deregister), Set.of(), null)
                : new ChangePlan(Set.copyOf(register), Set.of(), Set.copyOf(deregister), why);
    }

    /** Whether there is nothing to do. */
    public boolean isEmpty() {
        return register.isEmpty() && deregister.isEmpty();
    }
}
