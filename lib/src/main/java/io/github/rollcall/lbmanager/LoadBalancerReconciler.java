package io.github.rollcall.lbmanager;

import io.github.rollcall.lbmanager.MembershipKey.MemberClass;
import io.github.rollcall.lbmanager.api.BatchSplitter;
import io.github.rollcall.lbmanager.api.LoadBalancerApi;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.api.MemberSnapshot;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.ReconcileQueue;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Makes one load balancer as its keys want it. Thread-safe, but not for two at once on one load balancer.
 *
 * @param restored why removals are suspended in every load balancer, or null
 */
record LoadBalancerReconciler(
        ChangeRules rules,
        ManagerStateStore store,
        Supplier<String> restored,
        Function<LoadBalancerId, LoadBalancerApi> apis,
        ChangeHistory history,
        ReconcileQueue.Scheduler scheduler) {
    /**
     * One reconciliation; blocks. @param keys who is to be in it, asked again before any leave
     * @return when to do it again, zero for at once; empty for when something has changed
     * @throws RollcallException when it could not be done; what is known of AWS may be wrong
     */
    Optional<Duration> reconcile(LoadBalancerState state, Supplier<DesiredMembers> keys) {
        DesiredMembers desired = keys.get();
        MemberSnapshot actual = state.known();
        if (actual == null || !state.isManaged && desired.isEmpty()) {
            return Optional.empty();
        }
        if (actual.problem() != null) {
            if (state.isMissing && desired.isEmpty()) {
                return unmanage(state, "does not exist any more");
            }
            throw actual.problem();
        }
        if (!state.isManaged) {
            // Not before it was read: a mistaken key is to leave nothing behind.
            store.saveOwned(state.id, Set.of());
            state.isManaged = true;
            state.owned = Set.of();
        }
        state.needsLastReading |= !desired.isEmpty();
        if (register(state, desired, actual)
                || !desired.members().equals(keys.get().members())) {
            // That takes a while: who is to leave is asked of the keys as they are then.
            return Optional.of(Duration.ZERO);
        }
        Set<Member> leaving = plan(state, desired, actual).deregister();
        return leaving.isEmpty() ? settle(state, desired, actual) : deregister(state, desired, leaving, actual);
    }

    /** Registers who is missing, unless AWS has refused the same a short while ago. @return whether it has taken any */
    private boolean register(LoadBalancerState state, DesiredMembers desired, MemberSnapshot actual) {
        Refusals before = state.refusals;
        Set<Member> missing = without(actual.complete(desired.members()), actual.members());
        boolean areDue = before.areDue(missing, desired.revision(), scheduler.nanoTime());
        Set<Member> due = areDue ? missing : Set.of();
        // A member that has gone and comes back was added by another client.
        Set<Member> ours = new HashSet<>(state.owned);
        ours.retainAll(actual.members());
        // Before it is done: what is added and not remembered would never be removed.
        own(state, with(ours, due));
        Map<Member, RollcallException> refused = change(state, "register", due, LoadBalancer::register);
        if (areDue) {
            state.refusals = before.after(refused, desired.revision(), scheduler.nanoTime());
        }
        before.news(refused).forEach((why, members) -> {
            members.forEach(member -> state.log.error(why + "; retrying", "member", member));
            history.add(state.id.toString(), "register " + ChangePlan.words(members), why);
        });
        own(state, without(state.owned, refused.keySet()));
        Set<Member> taken = without(due, refused.keySet());
        if (!taken.isEmpty()) {
            state.assume(MemberSnapshot.of(with(actual.members(), taken), actual.port()));
        }
        return !taken.isEmpty();
    }

    private ChangePlan plan(LoadBalancerState state, DesiredMembers desired, MemberSnapshot actual) {
        Set<Member> wanted = actual.complete(desired.members());
        String hold = restored.get();
        if (hold == null && state.refusals.leaveTooFew(wanted.size(), scheduler.nanoTime())) {
            hold = "AWS refuses new members, and too few would be left";
        }
        Set<Member> taken = without(wanted, state.refusals.reasons().keySet());
        ChangePlan plan = ChangePlan.of(taken, actual.members(), state.owned, rules, hold);
        if (plan.holdReason() != null && !plan.holdReason().equals(state.plan.holdReason())) {
            state.log.warn("held back: " + plan.holdReason(), "members", ChangePlan.words(plan.heldBack()));
        }
        state.plan = plan;
        return plan;
    }

    private Optional<Duration> settle(LoadBalancerState state, DesiredMembers desired, MemberSnapshot actual) {
        state.switchOver = null;
        state.outage.recovered();
        if (!state.refusals.reasons().isEmpty()) {
            return Optional.of(Duration.ofNanos(Math.max(1, state.refusals.retryAt() - scheduler.nanoTime())));
        }
        boolean isHeldBack = !state.plan.heldBack().isEmpty();
        if (!isHeldBack) {
            state.lastSuccess = Instant.now();
        }
        // While members are held back their keys stay as well: a key by mistake may be taken back.
        if (!desired.stale().isEmpty() && !isHeldBack && restored.get() == null) {
            store.deleteUnchanged(desired.stale());
        }
        return desired.isEmpty() && !isHeldBack && !state.needsLastReading
                ? unmanage(state, actual.members().isEmpty() ? "empty" : "no keys")
                : Optional.empty();
    }

    private Optional<Duration> unmanage(LoadBalancerState state, String why) {
        store.removeManaged(state.id);
        state.isManaged = false;
        state.log.info("no longer managed: " + why);
        return Optional.of(Duration.ZERO);
    }

    /** With {@code --policy owned} it is remembered that lbmanager itself has added these, and no others. */
    private void own(LoadBalancerState state, Set<Member> members) {
        if (rules.policy() == ChangeRules.Policy.OWNED && !members.equals(state.owned)) {
            store.saveOwned(state.id, members);
            state.owned = Set.copyOf(members);
        }
    }

    private Optional<Duration> deregister(
            LoadBalancerState state, DesiredMembers desired, Set<Member> leaving, MemberSnapshot actual) {
        if (desired.isEmpty() && !store.isManaged(state.id)) {
            state.isManaged = false;
            state.log.info("no longer managed: its state was deleted from etcd");
            return Optional.empty();
        }
        if (desired.memberClass() == MemberClass.SINGLE && rules.switchTimeout() != null) {
            Member member = actual.complete(desired.members().iterator().next());
            LoadBalancer balancer = apis.apply(state.id).one(state.id, actual.members());
            if (!isInService(member, balancer.health())) {
                return Optional.of(awaitInService(state, member));
            }
            state.switchOver = null;
        }
        Map<Member, RollcallException> refused = change(state, "deregister", leaving, LoadBalancer::deregister);
        if (!refused.isEmpty()) {
            throw refused.values().iterator().next();
        }
        state.refusals = state.refusals.afterDeparture(scheduler.nanoTime());
        state.assume(MemberSnapshot.of(without(actual.members(), leaving), actual.port()));
        return Optional.of(Duration.ZERO);
    }

    /** The new member of class single is not in service yet. @return when to poll again: ever more rarely, up to 5 s */
    private Duration awaitInService(LoadBalancerState state, Member member) {
        LoadBalancerState.Wait wait = state.switchOver;
        if (wait == null || !wait.member().equals(member)) {
            wait = new LoadBalancerState.Wait(member, scheduler.nanoTime());
            state.switchOver = wait;
        }
        Duration waited = Duration.ofNanos(scheduler.nanoTime() - wait.since());
        if (waited.compareTo(rules.switchTimeout()) >= 0) {
            String late = member + " is not in service after " + Durations.format(rules.switchTimeout())
                    + " (--switch-timeout): the old member stays until it is";
            state.outage.failed(new RollcallException(ExitCode.TEMPORARY, late), null);
        }
        return Duration.ofMillis(Math.min(5_000, 250 + waited.toMillis() / 2));
    }

    /** Where no member gets traffic, as in a target group without a listener, the new one is as good as in service. */
    private static boolean isInService(Member member, List<MemberHealth> all) {
        boolean isUnused = all.stream().allMatch(h -> h.state() == MemberHealth.State.UNUSED);
        return all.stream()
                .anyMatch(h -> h.member().equals(member) && (isUnused || h.state() == MemberHealth.State.IN_SERVICE));
    }

    /** @param what {@code register} or {@code deregister} @return the members that AWS refuses, and why */
    private Map<Member, RollcallException> change(
            LoadBalancerState state, String what, Set<Member> members, BiConsumer<LoadBalancer, List<Member>> call) {
        if (members.isEmpty()) {
            return Map.of();
        }
        LoadBalancer balancer = apis.apply(state.id).one(state.id, members);
        state.changes.incrementAndGet();
        Map<Member, RollcallException> refused = BatchSplitter.send(members, batch -> call.accept(balancer, batch));
        state.failures.addAndGet(refused.size());
        String done = ChangePlan.words(without(members, refused.keySet()));
        if (done != null) {
            state.outage.recovered();
            state.lastSuccess = Instant.now();
            state.log.info("changed", what + "ed", done);
            history.add(state.id.toString(), what + " " + done, "done");
        }
        return refused;
    }

    private static Set<Member> without(Set<Member> members, Set<Member> others) {
        return members.stream().filter(m -> !others.contains(m)).collect(Collectors.toSet());
    }

    private static Set<Member> with(Set<Member> members, Set<Member> others) {
        Set<Member> all = new HashSet<>(members);
        all.addAll(others);
        return all;
    }
}
