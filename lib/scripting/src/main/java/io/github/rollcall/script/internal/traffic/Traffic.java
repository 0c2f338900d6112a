package io.github.rollcall.script.internal.traffic;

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
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Makes the requests and waits of one call. Each step returns the members for which it succeeded and collects the failures,
 * so that a load balancer that fails does not stop the others. The timeout applies to each step. Not thread-safe.
 */
@NullMarked
final class Traffic {
    /** A throttled request is retried this long even if the timeout is shorter. elb-presence uses the same time. */
    static final Duration WHILE_THROTTLED = Duration.ofSeconds(90);

    private static final String REGISTERED_AGAIN =
            "if lbmanager or elb-presence manages it, see docs/library-reference.md#an-instance-that-a-tool-manages";

    private final ScriptClock clock;
    private final Terminations terminations;
    private final Duration timeout;
    private final List<RollcallException> failures = new ArrayList<>();

    /** Holds the keys of the members whose drain is known to be over. AWS does not ignore their registration. */
    private final Set<String> pastTheirDrain = new HashSet<>();

    /** Holds the keys of the members that were last seen deregistered, although this call had registered them. */
    private final Set<String> removedAgain = new HashSet<>();

    Traffic(ScriptClock clock, Hosts hosts, Duration timeout) {
        this.clock = clock;
        this.terminations = new Terminations(hosts);
        this.timeout = timeout;
    }

    /** Returns the retries of one step, which last until the timeout. */
    Retry retry() {
        return clock.retry()
                .within(failure -> failure.exit() == ExitCode.TEMPORARY
                        ? Collections.max(List.of(timeout, WHILE_THROTTLED))
                        : timeout)
                .logging(new OutageLog(Log.of("aws")));
    }

    /** Makes a request for every item, and repeats those that fail temporarily. */
    <T> List<T> forEach(List<T> items, Function<T, String> problem, Consumer<T> request) {
        List<T> pending = new ArrayList<>(items);
        Map<T, RollcallException> failed = new LinkedHashMap<>();
        try {
            retry().run(() -> {
                pending.removeIf(item -> isSettled(item, request, failed));
                if (!pending.isEmpty()) {
                    throw failed.get(pending.get(0));
                }
            });
        } catch (RollcallException givenUp) {
            Log.of("aws").trace(givenUp);
        }
        failed.forEach((item, e) -> fail(e.exit(), problem.apply(item) + ": " + e.getMessage()));
        return items.stream().filter(item -> !failed.containsKey(item)).toList();
    }

    private static <T> boolean isSettled(T item, Consumer<T> request, Map<T, RollcallException> failed) {
        try {
            request.accept(item);
            failed.remove(item);
            return true;
        } catch (RollcallException e) {
            failed.put(item, e);
            return !e.isTransient();
        }
    }

    /** Deregisters all members before any wait, so that they drain at the same time. */
    List<ChangedMember> deregister(List<ChangedMember> targets) {
        return forEach(targets, one -> one + " was not deregistered", one -> {
            one.place().balancer().deregister(List.of(one.member()));
            one.log().info("deregistered", "member", one.member());
        });
    }

    /** All members of a terminated instance fail without a retry, including its addresses, which AWS would accept. */
    List<ChangedMember> register(List<ChangedMember> targets) {
        List<ChangedMember> settled =
                forEach(targets, one -> one + " was not registered", this::registerUnlessTerminated);
        settled.stream()
                .filter(this::isTerminated)
                .forEach(one -> fail(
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
            String instance = target.deregistration().owner().id();
            if (!AwsErrors.isAboutMembers(e) || !terminations.lookUp(instance)) {
                throw e;
            }
        }
    }

    /** Returns true if {@link #register} has found that the member's instance is terminated. */
    boolean isTerminated(ChangedMember target) {
        return terminations.contains(target.deregistration().owner().id());
    }

    List<ChangedMember> awaitDrained(List<ChangedMember> targets, PollLoop polls) {
        Map<ChangedMember, TrafficState> reached =
                await(polls, targets, Cause.DEREGISTRATION, "drained", state -> state == TrafficState.DRAINED, timeout);
        reached.keySet().forEach(one -> one.log().info("drained", "member", one.member()));
        return List.copyOf(reached.keySet());
    }

    /** Looks again at members that were drained, and waits if one has been registered since. */
    void confirmDrained(List<ChangedMember> targets) {
        await(targets, Cause.DEREGISTRATION, "drained", state -> state == TrafficState.DRAINED, timeout);
    }

    /** Reads a member before its registration. A failed request is not repeated, because that would delay the return. */
    TrafficState stateOf(ChangedMember target) {
        try {
            MemberHealth health = target.place().balancer().health(target.member());
            noteIfPastItsDrain(target, health);
            return TrafficRule.judge(new TrafficRule.Reading.Listed(health), Set.of(TrafficRule.Premise.DEREGISTERED));
        } catch (RollcallException e) {
            target.log().trace(e);
            return TrafficState.UNKNOWN;
        }
    }

    /** Other states prove nothing, because a lagging response can show them during a drain. */
    private void noteIfPastItsDrain(ChangedMember target, MemberHealth health) {
        if ((health.state() == State.ABSENT || health.state() == State.INITIAL) && !isJustDeregistered(target)) {
            pastTheirDrain.add(target.deregistration().key());
        }
    }

    /** Right after an unfinished drain, AWS can still report the health from before the deregistration. */
    private boolean isJustDeregistered(ChangedMember target) {
        Deregistration record = target.deregistration();
        Duration age = Duration.between(record.since(), clock.time().instant());
        return !record.isDrained() && age.abs().compareTo(TrafficRule.VISIBLE_WITHIN) < 0;
    }

    /** Returns true if somebody else deregistered the member while {@link #awaitBack} waited for it. */
    boolean wasRemovedAgain(ChangedMember target) {
        return removedAgain.contains(target.deregistration().key());
    }

    /**
     * Waits until the members that were healthy are in service, and the others are registered.
     *
     * @param isExiting returns true if the process is exiting, in which case no health check is awaited
     * @return the members that are registered, with false for those whose health was not awaited
     */
    Map<ChangedMember, Boolean> awaitBack(List<ChangedMember> targets, BooleanSupplier isExiting) {
        long start = clock.time().nanoTime();
        Map<Boolean, List<ChangedMember>> byHealth = targets.stream()
                .collect(Collectors.partitioningBy(one -> one.deregistration().wasHealthy()));
        Map<ChangedMember, Boolean> back = new LinkedHashMap<>();
        await(
                        byHealth.getOrDefault(false, List.of()),
                        Cause.REGISTRATION,
                        "listed",
                        TrafficState::isRegistered,
                        timeout)
                .forEach((one, state) -> {
                    one.log().info("listed", "member", one.member());
                    back.put(one, true);
                });
        await(
                        byHealth.getOrDefault(true, List.of()),
                        Cause.REGISTRATION,
                        "in service",
                        state -> state == TrafficState.IN_SERVICE || (state.isRegistered() && isExiting.getAsBoolean()),
                        timeout.minus(clock.time().since(start)))
                .forEach((one, state) -> {
                    boolean isInService = state == TrafficState.IN_SERVICE;
                    one.log().info(isInService ? "in service" : "listed", "member", one.member());
                    back.put(one, isInService);
                });
        return back;
    }

    private Map<ChangedMember, TrafficState> await(
            List<ChangedMember> targets, Cause cause, String goal, Predicate<TrafficState> isWanted, Duration limit) {
        return await(clock.polls(), targets, cause, goal, isWanted, limit);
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
                        cause == Cause.REGISTRATION ? new Returning(one) : new Leaving(one),
                        cause,
                        TrafficWatch.Fallback.FAIL,
                        one.log(),
                        clock.time()::nanoTime))
                .toList();
        List<WaitResult> results = polls.until(isWanted, watches, limit);
        Map<ChangedMember, TrafficState> reached = new LinkedHashMap<>();
        for (int i = 0; i < targets.size(); i++) {
            ChangedMember one = targets.get(i);
            switch (results.get(i)) {
                case WaitResult.Reached result -> reached.put(one, result.state());
                case WaitResult.TimedOut late -> {
                    boolean isRegisteredAgain =
                            cause == Cause.DEREGISTRATION && late.state().isRegistered();
                    fail(
                            ExitCode.TEMPORARY,
                            one + " is not " + goal + " in time ("
                                    + late.reason().replace(one.member() + " is ", "") + ")"
                                    + (isRegisteredAgain ? "; " + REGISTERED_AGAIN : "")
                                    + (wasRemovedAgain(one)
                                            ? "; another client has deregistered it, so it stays out"
                                            : ""));
                }
                case WaitResult.Failed failed ->
                    fail(
                            failed.cause().exit(),
                            one + " is not known to be " + goal + ": "
                                    + failed.cause().getMessage());
                case WaitResult.Presumed _, WaitResult.Cancelled _ ->
                    fail(ExitCode.TEMPORARY, one + " is not known to be " + goal + ": interrupted");
            }
        }
        return reached;
    }

    void fail(int exit, String problem) {
        failures.add(new RollcallException(exit, problem));
    }

    /** Throws the failures so far as one exception, and forgets them. */
    void throwFailures() {
        if (!failures.isEmpty()) {
            RollcallException all = new RollcallException(
                    failures.stream().mapToInt(RollcallException::exit).max().orElseThrow(),
                    failures.stream().map(RollcallException::getMessage).collect(Collectors.joining("; ")));
            failures.clear();
            throw all;
        }
    }

    /** Reads a member after its deregistration. */
    private final class Leaving implements HealthSource {
        private final ChangedMember target;
        private final long start = clock.time().nanoTime();

        Leaving(ChangedMember target) {
            this.target = target;
        }

        @Override
        public Optional<List<MemberHealth>> read() {
            return Optional.of(List.of(target.place().balancer().health(target.member())));
        }

        /** If an earlier run was interrupted while it registered the member, AWS can still report it as absent. */
        @Override
        public Set<TrafficRule.Premise> premises() {
            return target.deregistration().isReturning()
                            && clock.time().since(start).compareTo(TrafficRule.VISIBLE_WITHIN) < 0
                    ? Set.of(TrafficRule.Premise.RECENT_REGISTRATION)
                    : Set.of();
        }
    }

    /**
     * Reads a member after its registration. AWS ignores the registration of a draining address, so it is repeated after the drain. A
     * later removal is somebody else's, and is not undone.
     */
    private final class Returning implements HealthSource {
        private final ChangedMember target;
        private long registeredAt = clock.time().nanoTime();

        /** A member that stays absent proves no removal, because its registration may still be waiting in AWS. */
        private boolean wasListed;

        Returning(ChangedMember target) {
            this.target = target;
        }

        @Override
        public Optional<List<MemberHealth>> read() {
            String key = target.deregistration().key();
            boolean mayBeIgnored = target.isOurs() && !pastTheirDrain.contains(key);
            boolean isVisible = clock.time().since(registeredAt).compareTo(TrafficRule.VISIBLE_WITHIN) >= 0;
            MemberHealth health = target.place().balancer().health(target.member());
            if (mayBeIgnored && health.state() == State.ABSENT) {
                target.place().balancer().register(List.of(target.member()));
                registeredAt = clock.time().nanoTime();
            }
            wasListed |= mayBeIgnored ? health.state() == State.INITIAL : health.state() != State.ABSENT;
            if (!mayBeIgnored && wasListed && isVisible && ChangedMember.isOut(health.state())) {
                removedAgain.add(key);
            } else {
                removedAgain.remove(key);
            }
            noteIfPastItsDrain(target, health);
            return Optional.of(List.of(health));
        }

        @Override
        public Set<TrafficRule.Premise> premises() {
            return isJustDeregistered(target) ? Set.of(TrafficRule.Premise.RECENT_DEREGISTRATION) : Set.of();
        }
    }
}
