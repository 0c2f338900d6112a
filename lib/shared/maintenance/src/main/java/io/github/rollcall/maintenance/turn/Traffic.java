package io.github.rollcall.maintenance.turn;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.HealthSource;
import io.github.rollcall.loadbalancer.internal.PollLoop;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.TrafficState;
import io.github.rollcall.loadbalancer.internal.TrafficWatch;
import io.github.rollcall.loadbalancer.internal.TrafficWatch.Cause;
import io.github.rollcall.loadbalancer.internal.WaitResult;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Was;
import io.github.rollcall.loadbalancer.internal.cordon.InstanceCordons;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Changes the members of one call in their load balancers, and waits for the result. Each step returns the members for which it succeeded,
 * and notes the failures in the call. Not thread-safe.
 */
@NullMarked
final class Traffic {
    /** A member that is registered this long after its deregistration has been registered again. */
    private static final Duration SETTLED = TrafficRule.VISIBLE_WITHIN.multipliedBy(2);

    private final Call call;
    private final Timeline time;

    /** Holds the time of each deregistration whose drain was not seen to end. */
    private final Map<Placement, Long> deregisteredAt = new HashMap<>();

    /** Holds the members whose drain is known to be over. AWS does not ignore their registration. */
    private final Set<Placement> pastTheirDrain = new HashSet<>();

    /** Holds the members that were last seen deregistered, although this call had registered them. */
    private final Set<Placement> removedAgain = new HashSet<>();

    /** Holds the ports that cannot stand for a member that has returned on a new port. */
    private final Set<Placement> knownPorts = new HashSet<>();

    private final Set<String> listedBeforeReturn = new HashSet<>();
    private final Set<String> withUnknownPorts = new HashSet<>();
    private boolean knowsOtherPorts;
    private final Set<String> ending = new HashSet<>();
    private final Set<String> terminated = new HashSet<>();
    private boolean isEc2Usable = true;

    Traffic(Call call) {
        this.call = call;
        time = call.clock.time();
    }

    /** Deregisters all members before any wait, so that they drain at the same time. */
    List<ChangedMember> deregister(List<ChangedMember> targets) {
        return call.forEach(targets, one -> one + " was not deregistered", one -> {
            pastTheirDrain.remove(one.placement());
            deregisteredAt.put(one.placement(), time.nanoTime());
            one.place().balancer().deregister(List.of(one.member()));
            deregisteredAt.put(one.placement(), time.nanoTime());
            one.log().info("deregistered", "member", one.member());
        });
    }

    /** Waits until each member is drained or has been registered again. */
    void awaitDrained(List<ChangedMember> targets, PollLoop polls) {
        long start = time.nanoTime();
        call.clock.waitFor("the drain");
        Predicate<TrafficState> isWanted = state -> state == TrafficState.DRAINED
                || (state.isRegistered() && time.since(start).compareTo(SETTLED) >= 0);
        await(polls, targets, Cause.DEREGISTRATION, "drained", isWanted, call.timeout)
                .forEach((one, state) -> {
                    if (state == TrafficState.DRAINED) {
                        deregisteredAt.remove(one.placement());
                        one.log().info("drained", "member", one.member());
                    }
                });
    }

    /** Returns true if the last wait has seen the end of a member's drain. */
    boolean isDrained(Placement placement) {
        return !deregisteredAt.containsKey(placement);
    }

    /** Declares a cordon that this call ends, although a lagging response can still show it in force. */
    void noteEnding(Cordon cordon) {
        ending.add(cordon.id());
    }

    /** Declares the ports that kept serving when the members were taken out. */
    void noteOtherPorts(Collection<Placement> ports) {
        knownPorts.addAll(ports);
        knowsOtherPorts = true;
    }

    /** If this call has not seen the removal, any port that no cordon covers may have served all along. */
    void noteUncoveredPorts(ChangedMember target) {
        if (!knowsOtherPorts
                && target.member().port() != null
                && listedBeforeReturn.add(target.place().key())) {
            try {
                target.place()
                        .balancer()
                        .health()
                        .forEach(row -> knownPorts.add(target.place().placement(row.member())));
            } catch (RollcallException e) {
                // The registration must not wait for a read.
                target.log().trace(e);
                withUnknownPorts.add(target.place().key());
            }
        }
    }

    /** Reads a member before its registration. A failed request is not repeated, because that would delay the return. */
    TrafficState stateOf(ChangedMember target) {
        try {
            MemberHealth health = target.place().balancer().health(target.member());
            noteIfPastItsDrain(target, health);
            if (health.state() == State.IN_SERVICE) {
                // An earlier run may have deregistered it too recently for AWS to show that.
                deregisteredAt.putIfAbsent(target.placement(), time.nanoTime());
            }
            return TrafficRule.judge(new TrafficRule.Reading.Listed(health), Set.of(TrafficRule.Premise.DEREGISTERED));
        } catch (RollcallException e) {
            target.log().trace(e);
            return TrafficState.UNKNOWN;
        }
    }

    /** Other states prove nothing, because a lagging response can show them during a drain. */
    private void noteIfPastItsDrain(ChangedMember target, MemberHealth health) {
        if ((health.state() == State.ABSENT || health.state() == State.INITIAL) && !isJustDeregistered(target)) {
            pastTheirDrain.add(target.placement());
        }
    }

    /** Right after an unfinished drain, AWS can still report the health from before the deregistration. */
    private boolean isJustDeregistered(ChangedMember target) {
        Long since = deregisteredAt.get(target.placement());
        return since != null && time.since(since).compareTo(TrafficRule.VISIBLE_WITHIN) < 0;
    }

    /** All members of a terminated instance fail without a retry, including its addresses, which AWS would accept. */
    List<ChangedMember> register(List<ChangedMember> targets) {
        targets.stream()
                .filter(one -> one.host().instance().state().isGone())
                .forEach(one -> terminated.add(one.host().id()));
        List<ChangedMember> settled =
                call.forEach(targets, one -> one + " was not registered", this::registerUnlessTerminated);
        settled.stream()
                .filter(this::isTerminated)
                .forEach(one -> call.fail(
                        ExitCode.TEMPORARY,
                        one + " cannot return to service, because EC2 reports the instance as terminated"));
        return settled.stream().filter(one -> !isTerminated(one)).toList();
    }

    private void registerUnlessTerminated(ChangedMember target) {
        if (isTerminated(target)) {
            return;
        }
        try {
            target.place().balancer().register(List.of(target.member()));
            target.log().info("registered", "member", target.member());
        } catch (RollcallException e) {
            // AWS rejects an instance that is starting or stopped with the same error.
            if (!AwsErrors.isAboutMembers(e)
                    || lookUp(target)
                            .filter(host -> host.instance().state().isGone())
                            .isEmpty()) {
                throw e;
            }
            terminated.add(target.host().id());
        }
    }

    /** Once EC2 has denied a read or was unreachable, no more are made, because each timeout would delay the return of the members. */
    private Optional<InstanceCordons> lookUp(ChangedMember target) {
        try {
            return isEc2Usable && target.host().id().startsWith("i-")
                    ? call.store.instance(target.host().id())
                    : Optional.empty();
        } catch (RollcallException e) {
            Log.of("ec2").debug("cannot read " + target.host().id() + ": " + e.getMessage());
            isEc2Usable = e.isTransient() && !AwsErrors.code(e).isEmpty();
            return Optional.empty();
        }
    }

    private boolean isTerminated(ChangedMember target) {
        return terminated.contains(target.host().id());
    }

    /** Returns true if no later run may register the member, because it is terminated or somebody else has removed it again. */
    boolean isLost(ChangedMember target) {
        return isTerminated(target) || removedAgain.contains(target.placement());
    }

    /**
     * Waits until the members that were healthy are in service, and the others are registered.
     *
     * @param isExiting returns true if the process is exiting, in which case no health check is awaited
     * @return the members that are confirmed to be back
     */
    List<ChangedMember> awaitBack(List<ChangedMember> targets, BooleanSupplier isExiting) {
        long start = time.nanoTime();
        call.clock.waitFor("the health checks");
        targets.forEach(one -> knownPorts.add(one.placement()));
        List<ChangedMember> healthy =
                targets.stream().filter(one -> one.owed() == Was.HEALTHY).toList();
        List<ChangedMember> others =
                targets.stream().filter(one -> one.owed() != Was.HEALTHY).toList();
        List<ChangedMember> back = new ArrayList<>(await(
                        call.clock.polls(),
                        others,
                        Cause.REGISTRATION,
                        "listed",
                        TrafficState::isRegistered,
                        call.timeout)
                .keySet());
        back.forEach(one -> one.log().info("listed", "member", one.member()));
        Predicate<TrafficState> isWanted =
                state -> state == TrafficState.IN_SERVICE || (state.isRegistered() && isExiting.getAsBoolean());
        await(
                        call.clock.polls(),
                        healthy,
                        Cause.REGISTRATION,
                        "in service",
                        isWanted,
                        call.timeout.minus(time.since(start)))
                .forEach((one, state) -> {
                    one.log().info(state == TrafficState.IN_SERVICE ? "in service" : "listed", "member", one.member());
                    if (state == TrafficState.IN_SERVICE) {
                        back.add(one);
                    }
                });
        return back;
    }

    private Map<ChangedMember, TrafficState> await(
            PollLoop polls,
            List<ChangedMember> targets,
            Cause cause,
            String goal,
            Predicate<TrafficState> isWanted,
            Duration limit) {
        List<TrafficWatch> watches = targets.stream()
                .map(one -> new TrafficWatch(
                        cause == Cause.REGISTRATION
                                ? new Returning(one)
                                : () -> Optional.of(
                                        List.of(one.place().balancer().health(one.member()))),
                        cause,
                        TrafficWatch.Fallback.FAIL,
                        one.log(),
                        time::nanoTime))
                .toList();
        List<WaitResult> results = polls.until(isWanted, watches, limit);
        Map<ChangedMember, TrafficState> reached = new LinkedHashMap<>();
        for (int i = 0; i < targets.size(); i++) {
            ChangedMember one = targets.get(i);
            boolean isRemoved = removedAgain.contains(one.placement());
            switch (results.get(i)) {
                case WaitResult.Reached result -> reached.put(one, result.state());
                case WaitResult.TimedOut late ->
                    call.fail(
                            ExitCode.TEMPORARY,
                            one + " is not " + goal + " in time ("
                                    + late.reason().replace(one.member() + " is ", "") + ")"
                                    + (isRemoved ? "; another client has deregistered it, so it stays out" : ""));
                case WaitResult.Failed failed ->
                    call.fail(
                            isRemoved ? ExitCode.TEMPORARY : failed.cause().exit(),
                            one + " is not " + (isRemoved ? "" : "known to be ") + goal + ": "
                                    + failed.cause().getMessage());
                case WaitResult.Presumed _, WaitResult.Cancelled _ ->
                    call.fail(ExitCode.TEMPORARY, one + " is not known to be " + goal + ": interrupted");
            }
        }
        return reached;
    }

    /**
     * Reads a member after its registration. AWS ignores the registration of a draining address, so it is repeated after the drain. A
     * later removal is somebody else's, and is not undone.
     */
    private final class Returning implements HealthSource {
        private final ChangedMember target;
        private long registeredAt = time.nanoTime();

        /** A member that stays absent proves no removal, because its registration may still be waiting in AWS. */
        private boolean wasListed;

        Returning(ChangedMember target) {
            this.target = target;
        }

        @Override
        public Optional<List<MemberHealth>> read() {
            Placement placement = target.placement();
            boolean mayBeIgnored = !pastTheirDrain.contains(placement);
            boolean isVisible = time.since(registeredAt).compareTo(TrafficRule.VISIBLE_WITHIN) >= 0;
            MemberHealth health = target.place().balancer().health(target.member());
            if (mayBeIgnored && health.state() == State.ABSENT) {
                target.place().balancer().register(List.of(target.member()));
                registeredAt = time.nanoTime();
            }
            wasListed |= mayBeIgnored ? health.state() == State.INITIAL : health.state() != State.ABSENT;
            removedAgain.remove(placement);
            noteIfPastItsDrain(target, health);
            boolean isDown = isVisible && health.state() != State.IN_SERVICE && health.state() != State.INITIAL;
            Optional<MemberHealth> moved = isDown ? onNewPort() : Optional.empty();
            if (moved.isEmpty() && isDown && !mayBeIgnored && ChangedMember.isOut(health.state())) {
                noteRemoval();
            }
            return Optional.of(List.of(moved.orElse(health)));
        }

        private void noteRemoval() {
            Optional<Cordon> cordon = lookUp(target).stream()
                    .flatMap(host -> host.cordons().stream())
                    .filter(other -> other.covers(target.placement()) && !ending.contains(other.id()))
                    .findFirst();
            if (wasListed || cordon.isPresent()) {
                removedAgain.add(target.placement());
            }
            if (cordon.isPresent()) {
                throw new RollcallException(
                        ExitCode.CONFIG, "it is " + cordon.get().describe());
            }
        }

        /** After a restart, a container can have another port, which lbmanager registers. Each new port stands for one member. */
        private Optional<MemberHealth> onNewPort() {
            if (target.member().port() == null
                    || withUnknownPorts.contains(target.place().key())) {
                return Optional.empty();
            }
            Optional<MemberHealth> moved = target.place().balancer().health().stream()
                    .filter(one -> one.member().id().equals(target.member().id()) && one.state() == State.IN_SERVICE)
                    .filter(one -> !knownPorts.contains(target.place().placement(one.member())))
                    .findFirst();
            moved.ifPresent(one -> {
                knownPorts.add(target.place().placement(one.member()));
                target.log().info("has returned as " + one.member(), "member", target.member());
            });
            return moved;
        }

        @Override
        public Set<TrafficRule.Premise> premises() {
            return isJustDeregistered(target) ? Set.of(TrafficRule.Premise.RECENT_DEREGISTRATION) : Set.of();
        }
    }
}
