package io.github.rollcall.elbpresence.registration;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.elbpresence.registration.EmptyTargetProbe.Verdict;
import io.github.rollcall.elbpresence.targets.Failure;
import io.github.rollcall.elbpresence.targets.Failure.Contact;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.lifecycle.internal.LeaveOutcome;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Drained;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Misconfigured;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.NeverRegistered;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Presumed;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.RegisteredAgain;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.StillDraining;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.TimedOut;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Unknown;
import io.github.rollcall.lifecycle.internal.LeaveOutcome.Withdrawn;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.lifecycle.internal.Route;
import io.github.rollcall.lifecycle.internal.TargetKind;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.HealthSource;
import io.github.rollcall.loadbalancer.internal.PollLoop;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.TrafficRule.Premise;
import io.github.rollcall.loadbalancer.internal.TrafficState;
import io.github.rollcall.loadbalancer.internal.TrafficWatch;
import io.github.rollcall.loadbalancer.internal.TrafficWatch.Cause;
import io.github.rollcall.loadbalancer.internal.TrafficWatch.Fallback;
import io.github.rollcall.loadbalancer.internal.UnsuitableGroup;
import io.github.rollcall.loadbalancer.internal.WaitResult;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One target during one departure. It makes the calls, and the sequence decides which call is due. Any thread may read it.
 *
 * <p>Another client can cause these results:
 *
 * <ul>
 *   <li>Without a hook, elb-presence can report a drain although another process has registered the instance in the last 10
 *       seconds. The instance then stays registered. The check before a hook is completed can also miss a registration from the
 *       last 10 seconds, because AWS shows it late.
 *   <li>A {@code --register-only} that waits for a draining address registers it afterwards, even if another command has
 *       deregistered it meanwhile.
 * </ul>
 */
@NullMarked
public final class TargetRoute implements Route, Activity {
    /** The mode of elb-presence that leaves the target. */
    public enum UsedBy {
        DAEMON,
        /** The departure from a Network Load Balancer lasts until new connections no longer arrive. */
        DAEMON_WITH_DEFAULT_LINGER,
        /** One call looks for registrations on other ports, and a missing target is reported as an error. */
        DEREGISTER_ONLY
    }

    private final Target target;
    private final OtherPorts otherPorts;
    private final UsedBy usedBy;

    /** The value is empty until AWS has accepted a deregistration. */
    private volatile Optional<Deregistration> accepted = Optional.empty();

    private volatile @Nullable Failure failure;

    private final AtomicBoolean isRequestSent = new AtomicBoolean();

    /** This is true if no other member can receive requests, so that a linger would prolong an outage. */
    private volatile boolean isTargetEmpty;

    private volatile boolean hasEnded;

    private record Deregistration(TrafficWatch watch, long firstAt, long lastAt) {}

    public TargetRoute(Target target, OtherPorts otherPorts, UsedBy usedBy) {
        this.target = target;
        this.otherPorts = otherPorts;
        this.usedBy = usedBy;
    }

    /** Records that AWS has just accepted a deregistration, which the first withdrawal then does not repeat. */
    public void noteDeregistration() {
        isRequestSent.set(true);
    }

    /** Does not read the health first: AWS throttles a fleet that stops, and may not show a new registration yet. */
    @Override
    public LeaveOutcome withdraw(Period period, Trigger trigger) {
        Failure before = failure;
        try {
            if (!isRequestSent.getAndSet(false) && !target.deregister(period)) {
                return new Unknown(new RollcallException(ExitCode.TEMPORARY, "the notice has ended"));
            }
        } catch (RollcallException e) {
            failure = Failure.of(e);
            return withoutDeregistration(e).orElseThrow(() -> e);
        }
        failure = null;
        TrafficWatch watch = new TrafficWatch(
                new Health(period, trigger, accepted.isPresent()),
                Cause.DEREGISTRATION,
                Fallback.IF_UNREADABLE,
                log(),
                period::nanoTime);
        if (before != null && AwsErrors.isThrottling(before.why())) {
            watch.noteThrottling();
        }
        long now = period.nanoTime();
        accepted = Optional.of(
                new Deregistration(watch, accepted.map(Deregistration::firstAt).orElse(now), now));
        return new Withdrawn();
    }

    /** Returns the outcome of a failed deregistration, or nothing if it must be repeated. */
    private Optional<LeaveOutcome> withoutDeregistration(RollcallException error) {
        if (AwsErrors.isNotFound(error)
                && TrafficRule.judge(new TrafficRule.Reading.Missing(), target.premises()) == TrafficState.DRAINED) {
            return Optional.of(new Drained());
        }
        if (cannotHaveInstance(error)) {
            // A daemon has been logging this error since its start. In a command, the name is probably mistyped.
            return Optional.of(usedBy == UsedBy.DEREGISTER_ONLY ? new Misconfigured(error) : new NeverRegistered());
        }
        if (error.isTransient() || target.contact() == Contact.MAY_BE_REGISTERED) {
            return Optional.empty();
        }
        if (target.health().state() == MemberHealth.State.ABSENT) {
            return Optional.of(new NeverRegistered());
        }
        return error.exit() == ExitCode.CONFIG ? Optional.of(new Misconfigured(error)) : Optional.empty();
    }

    private static boolean cannotHaveInstance(RollcallException error) {
        return AwsErrors.isNotFound(error) || UnsuitableGroup.isCauseOf(error);
    }

    @Override
    public State recheck(Period period) {
        // A stopped instance that has counted as drained is not registered again merely because its state is unchanged.
        Set<Premise> premises = target.health().state() == MemberHealth.State.OUT_OF_SERVICE
                ? Set.of(Premise.DEREGISTERED, Premise.LAST_DEREGISTRATION)
                : Set.of(Premise.DEREGISTERED);
        TrafficState state;
        try {
            state = TrafficRule.judge(new TrafficRule.Reading.Listed(target.refreshHealth()), premises);
        } catch (RollcallException e) {
            if (cannotHaveInstance(e)) {
                return State.ABSENT;
            }
            throw e;
        }
        if (state == TrafficState.DRAINED) {
            return State.ABSENT;
        }
        return state == TrafficState.DRAINING && accepted.isPresent() ? State.DRAINING : State.REGISTERED;
    }

    @Override
    public void repeatWithdrawal(Period period) {
        target.deregister(period);
    }

    @Override
    public LeaveOutcome observe(Period period, Duration timeout, Trigger trigger) {
        return outcomeOf(awaitDrain(period, timeout, trigger), period);
    }

    @Override
    public LeaveOutcome observeSoftly(Period period, Duration timeout, Trigger trigger) {
        long start = period.nanoTime();
        Verdict others = new EmptyTargetProbe(target, accepted.orElseThrow().watch).run(period, timeout);
        isTargetEmpty = others == Verdict.EMPTY_AND_DRAINED;
        if (others == Verdict.EMPTY) {
            log().warn(
                            "no other member can receive requests; ending the wait to shorten the outage",
                            "member",
                            target.member(),
                            "after",
                            period.since(start));
            return StillDraining.TARGET_EMPTY;
        }
        if (period.isOver()) {
            return new Withdrawn();
        }
        WaitResult result = awaitDrain(period, timeout.minus(period.since(start)), trigger);
        if (result instanceof WaitResult.TimedOut late && late.state() == TrafficState.DRAINING) {
            otherPorts.warnIfRegistered(target);
            log().info(
                            "the wait has ended; the instance is deregistered and still draining",
                            "member",
                            target.member(),
                            "after",
                            period.since(start));
            return StillDraining.AT_TIMEOUT;
        }
        return outcomeOf(result, period);
    }

    private WaitResult awaitDrain(Period period, Duration timeout, Trigger trigger) {
        Deregistration deregistration = accepted.orElseThrow();
        Predicate<TrafficState> isEnd =
                state -> state == TrafficState.DRAINED || (state.isRegistered() && trigger.isUnderNotice());
        WaitResult result = loop(period).until(isEnd, deregistration.watch, timeout);
        if (result instanceof WaitResult.TimedOut
                && trigger.isForHook()
                && target.health().state() == MemberHealth.State.ABSENT) {
            // The timeout was too short to trust the absence, and the hook leaves time to confirm it.
            result = loop(period).until(isEnd, deregistration.watch, TrafficRule.VISIBLE_WITHIN);
        }
        return result;
    }

    private LeaveOutcome outcomeOf(WaitResult result, Period period) {
        return switch (result) {
            case WaitResult.Reached(TrafficState state) ->
                state == TrafficState.DRAINED
                        ? drained(period.since(accepted.orElseThrow().firstAt))
                        : new RegisteredAgain();
            case WaitResult.TimedOut(TrafficState state, String reason) ->
                state.isRegistered() ? new RegisteredAgain() : new TimedOut(reason);
            case WaitResult.Presumed(String reason) -> new Presumed(reason);
            case WaitResult.Failed(RollcallException cause) -> new Unknown(cause);
            case WaitResult.Cancelled() -> new Withdrawn();
        };
    }

    private LeaveOutcome drained(Duration after) {
        if (!otherPorts.warnIfRegistered(target)) {
            log().info("drained", "member", target.member(), "after", after);
            target.addToHistory("drained", "done");
        }
        return new Drained();
    }

    @Override
    public void ended(LeaveOutcome outcome, Period period, Trigger trigger) {
        hasEnded = true;
        Failure last = failure;
        switch (outcome) {
            case Unknown(RollcallException cause) -> {
                log().error("deregistration failed; the instance may still be registered: " + cause.getMessage());
                target.addToHistory("deregister", String.valueOf(cause.getMessage()));
            }
            case RegisteredAgain _ ->
                log().warn(
                                "not drained: AWS still shows the instance as registered, because of a new registration or a delay in AWS");
            case Misconfigured _
            when last != null && (usedBy == UsedBy.DEREGISTER_ONLY || trigger.isForHook()) -> {
                log().trace(last.why());
                log().error(last.message());
            }
            case NeverRegistered _
            when last != null && trigger.isUnderNotice() -> log().warn("nothing to deregister: " + last.message());
            case Drained _,
                    NeverRegistered _,
                    Misconfigured _,
                    Withdrawn _,
                    StillDraining _,
                    Presumed _,
                    TimedOut _ -> {
                if (last != null) {
                    log().info("nothing to deregister: " + last.message());
                } else if (usedBy == UsedBy.DEREGISTER_ONLY && !(outcome instanceof Drained)) {
                    otherPorts.check(target);
                }
            }
        }
    }

    /** Returns true if AWS has accepted a deregistration, and the first wait for the drain is over. */
    boolean hasLeft() {
        return hasEnded && accepted.isPresent();
    }

    /** Returns the time since AWS has last accepted a deregistration from this route, or nothing if it has accepted none. */
    Optional<Duration> sinceDeregistration() {
        return accepted.map(last -> target.timeline().since(last.lastAt));
    }

    /** New connections arrive for a time that begins with the deregistration, so the drain counts towards that time. */
    @Override
    public Duration linger() {
        return sinceDeregistration()
                .filter(any -> usedBy == UsedBy.DAEMON_WITH_DEFAULT_LINGER && target.isNetworkGroup() && !isTargetEmpty)
                .map(TargetKind.NETWORK_LOAD_BALANCER.linger()::minus)
                .filter(left -> !left.isNegative())
                .orElse(Duration.ZERO);
    }

    private static PollLoop loop(Period period) {
        return new PollLoop(period::nanoTime, period.timeline()::random, period::sleep);
    }

    @Override
    public boolean hadTraffic() {
        return accepted.isPresent();
    }

    @Override
    public Log log() {
        return target.log();
    }

    @Override
    public Target target() {
        return target;
    }

    @Override
    public @Nullable Failure failure() {
        return failure;
    }

    /** Reads the health after one deregistration. */
    private final class Health implements HealthSource {
        private final Period period;
        private final Trigger trigger;
        private final boolean isRepeated;
        private final long deregisteredAt;

        Health(Period period, Trigger trigger, boolean isRepeated) {
            this.period = period;
            this.trigger = trigger;
            this.isRepeated = isRepeated;
            this.deregisteredAt = period.nanoTime();
        }

        @Override
        public Optional<List<MemberHealth>> read() {
            try {
                return Optional.of(List.of(otherPorts.refreshHealth(target)));
            } catch (RollcallException e) {
                // The lookup that follows a deletion can fail for another reason, such as throttling.
                if (target.exists()) {
                    throw e;
                }
                return Optional.empty();
            }
        }

        @Override
        public Optional<Duration> readDrainTime() {
            return target.refreshDrainTime();
        }

        @Override
        public Optional<Duration> knownDrainTime() {
            return target.knownDrainTime();
        }

        @Override
        public Set<Premise> premises() {
            Set<Premise> premises = new HashSet<>(target.premises());
            if (isRepeated || !trigger.isUnderNotice()) {
                premises.add(Premise.LAST_DEREGISTRATION);
            }
            // Another process may have registered the instance a moment ago, which this process has not seen.
            MemberHealth last = target.health();
            boolean wasSeen = last.isRegistered() || last.state() == MemberHealth.State.DRAINING;
            if (trigger.isForHook()
                    && !wasSeen
                    && period.since(deregisteredAt).compareTo(TrafficRule.VISIBLE_WITHIN) < 0) {
                premises.add(Premise.RECENT_REGISTRATION);
            }
            return premises;
        }
    }
}
