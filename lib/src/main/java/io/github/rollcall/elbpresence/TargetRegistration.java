package io.github.rollcall.elbpresence;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.HealthWaiter;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.StartupPatience;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** This instance in one load balancer or target group. One thread at a time may act; any may read. */
final class TargetRegistration {
    /** How long a registration or deregistration may take to be seen. */
    private static final Duration VISIBLE_WITHIN = Duration.ofSeconds(10);

    /** How often the health is asked for that a policy does not let a registered instance see. */
    private static final Duration DENIED_POLL = Duration.ofMinutes(5);

    private static final Duration FIRST_POLL = Duration.ofMillis(500);
    private static final Duration UNUSED_POLL = Duration.ofSeconds(30);
    /** With less left than this a deregistration is not tried again. */
    private static final Duration LAST_CHANCE = Duration.ofMillis(500);

    private static final RetryPolicies STOPPING = new RetryPolicies(Duration.ofMillis(500), Duration.ofSeconds(5));

    /** How far this has got. */
    private enum Stage {
        /** Nothing there is of our doing, as far as is known. */
        UNTOUCHED,
        /** It read as registered at the start, maybe from before a deregistration; or a registration's answer was lost. */
        UNCERTAIN,
        /** AWS has accepted a registration. */
        ACCEPTED,
        /** AWS has shown it as registered: from then on it is for the reassert interval to put it back. */
        SEEN
    }

    /**
     * What fails at the moment.
     *
     * @param isRefusal whether the target is missing or refuses, and was never registered with
     * @param isPermanent the same, and it has had its time after the start @param retryAt null where it is not tried again
     */
    record Failure(RollcallException why, boolean isRefusal, boolean isPermanent, Instant retryAt) {
        static final Failure NONE = new Failure(null, false, false, null);
    }

    /** As in the log: {@code elb/NAME} or {@code tg/NAME:PORT}. */
    final String label;

    final Log log;
    private final OutageLog outage;
    private final Supplier<LoadBalancer> finder;
    private final Supplier<InstanceIdentity> identity;
    private final TimingOptions timing;
    private final Shutdown shutdown;
    private final ChangeHistory changes;
    private final long startedAt;

    private LoadBalancer loadBalancer;
    /** When it was last registered, or seen to be. */
    private long registeredAt;

    volatile Failure failure = Failure.NONE;

    private volatile Stage stage = Stage.UNTOUCHED;
    /** The form in which this instance is a member, or null while that is not known. */
    volatile Member member;
    /** As last seen. */
    volatile MemberHealth health = new MemberHealth(null, State.UNKNOWN, "not asked yet", "");
    /** When AWS last answered. */
    volatile Instant lastSeen = Instant.EPOCH;
    /** Whether AWS has accepted a deregistration. */
    volatile boolean isDeregistered;

    /** @param finder looks the load balancer up; may throw, as may identity */
    TargetRegistration(
            String label,
            Supplier<LoadBalancer> finder,
            Supplier<InstanceIdentity> identity,
            TimingOptions timing,
            Shutdown shutdown,
            ChangeHistory changes) {
        this.label = label;
        this.log = Log.of(label);
        this.outage = new OutageLog(log);
        this.finder = finder;
        this.identity = identity;
        this.timing = timing;
        this.shutdown = shutdown;
        this.changes = changes;
        this.startedAt = shutdown.nanoTime();
        this.registeredAt = startedAt;
    }

    /** Asks AWS, finding out first what has to be known for that, again where the load balancer was made again under its name. */
    private void ask(Consumer<LoadBalancer> question) {
        boolean isNew = loadBalancer == null;
        if (isNew) {
            LoadBalancer found = finder.get();
            member = found.member(identity.get());
            loadBalancer = found;
        }
        try {
            question.accept(loadBalancer);
        } catch (RollcallException f) {
            if (!AwsErrors.isNotFound(f)) {
                throw f;
            }
            loadBalancer = null;
            if (isNew) {
                throw f;
            }
            ask(question);
        }
    }

    /** Asks for the health. */
    MemberHealth refreshHealth() {
        ask(found -> health = found.health(member));
        lastSeen = Instant.now();
        if (health.isRegistered()) {
            boolean isEarly = since(startedAt).compareTo(VISIBLE_WITHIN) < 0;
            stage = isEarly && !isAccepted() ? Stage.UNCERTAIN : Stage.SEEN;
            registeredAt = shutdown.nanoTime();
        }
        return health;
    }

    /** Registers and keeps registered, for this time at most. @param idlePoll the longest pause between two looks */
    void keepRegistered(Duration idlePoll, Duration within, BooleanSupplier isEnough) {
        Duration idle = min(timing.reassertInterval, idlePoll);
        for (Duration poll = FIRST_POLL; !shutdown.isRequested(); poll = HealthWaiter.longer(poll)) {
            Duration pause = registerIfNeeded(poll, idle);
            Duration left = within.minus(since(startedAt));
            if (isEnough.getAsBoolean() || left.isNegative() || left.isZero()) {
                return;
            }
            shutdown.sleepUnlessStopped(min(pause, left));
        }
    }

    /** As {@link #keepRegistered}, until it is in service or never will be. A listener may be made after its target group. */
    void keepUntilInService(Duration within) {
        keepRegistered(within, within, () -> isSettled() && health.state() != State.UNUSED);
    }

    /** @return how long to wait before the next round */
    private Duration registerIfNeeded(Duration poll, Duration idle) {
        try {
            State before = health.member() == null ? null : health.state();
            if (isDue(before) && !shutdown.isRequested()) {
                register();
                refreshHealth();
            }
            outage.recovered();
            failure = Failure.NONE;
            logChange(before);
            Duration known = stage == Stage.UNCERTAIN ? min(idle, VISIBLE_WITHIN) : idle;
            return switch (health.state()) {
                case IN_SERVICE -> known;
                case UNUSED -> min(known, UNUSED_POLL);
                // Where another client removed it, it stays so until one puts it back.
                case ABSENT -> stage == Stage.SEEN ? min(idle, UNUSED_POLL) : poll;
                default -> poll;
            };
        } catch (RollcallException f) {
            return failed(f);
        }
    }

    /** @return as {@link #registerIfNeeded} */
    private Duration failed(RollcallException f) {
        if (shutdown.isRequested()) {
            // What fails then is no reason to leave the instance registered.
            return Duration.ZERO;
        }
        StartupPatience patience = timing.startupPatience;
        boolean isCovered = patience.covers(f, AwsErrors.isNotFound(f), since(startedAt));
        outage.failed(f, isCovered ? patience.outlook() : f.isTransient() ? "retrying" : null);
        boolean isUntouched = stage == Stage.UNTOUCHED;
        boolean isRefusal = isUntouched && !f.isTransient();
        // The next attempt has the credentials that are there by then.
        boolean mayBeRenewed = !failure.isRefusal && AwsErrors.isAboutCredentials(f);
        boolean isPermanent = isRefusal && !isCovered && !mayBeRenewed;
        if (isPermanent && failure.isRefusal && !failure.isPermanent) {
            log.error(f.getMessage());
        }
        boolean isSeldom = !isUntouched && !isCovered && AwsErrors.isDenied(f);
        Duration pause = isSeldom ? DENIED_POLL : RetryPolicies.SERVICE.delay(outage.failures());
        failure = new Failure(f, isRefusal, isPermanent, Instant.now().plus(pause));
        return pause;
    }

    /** Looks whether to register. A removal stands, except where it is to be put back; what was never seen was no removal. */
    private boolean isDue(State before) {
        try {
            refreshHealth();
        } catch (RollcallException f) {
            // A policy may allow to register and not to look, as the original's does.
            if (loadBalancer == null || !AwsErrors.isDenied(f) || isAccepted()) {
                throw f;
            }
            return true;
        }
        if (!isAccepted()) {
            return !health.isRegistered();
        }
        // Until its drain is over AWS takes no address again (Elastic Load Balancing, "Register targets").
        // While another client drains it, that may wait for the end.
        boolean wasDrained = before == State.DRAINING && stage == Stage.ACCEPTED;
        Duration wait = stage == Stage.SEEN ? timing.reassertInterval : UNUSED_POLL;
        return health.state() == State.ABSENT
                && (wasDrained || since(registeredAt).compareTo(wait) >= 0);
    }

    /** Registers, and returns when that is accepted. */
    void register() {
        if (isAccepted()) {
            String why = stage == Stage.SEEN ? "was removed by another client" : "registration not visible yet";
            log.warn(why + "; registering again", "member", member);
        }
        try {
            ask(found -> found.register(List.of(member)));
        } catch (RollcallException f) {
            // If the answer is lost it may have been done anyway; a plain no is no.
            stage = f.isTransient() && !isAccepted() ? Stage.UNCERTAIN : stage;
            throw f;
        }
        stage = stage == Stage.SEEN ? stage : Stage.ACCEPTED;
        registeredAt = shutdown.nanoTime();
        log.info("registered", "member", member);
        changes.add(label, "registered " + member, "done");
    }

    private void logChange(State before) {
        if (health.state() == before) {
            return;
        }
        String description = health.description().isEmpty() ? null : health.description();
        if (health.state() == State.UNUSED) {
            log.warn("registered, and will get no traffic", "state", health.word(), "description", description);
        } else {
            Duration after = isInService() ? since(startedAt) : null;
            log.info("health", "state", health.word(), "description", description, "after", after);
        }
        changes.add(label, "health of " + member, health.words());
    }

    /**
     * Deregisters until that is accepted, then waits until it is drained, while there is something to be waited for.
     *
     * @param deadline of retries, by {@link Shutdown#nanoTime()} @return the exit code: 0, a refusal's own, or 75
     * @throws RollcallException when the load balancer is missing or can never have been registered with
     */
    int leave(long deadline, BooleanSupplier isToDrain) {
        try {
            STOPPING.retry(
                    f -> !hasNothingToLeave(f),
                    pause -> {
                        // More often towards the end, so that what is over by then is noticed.
                        Duration left = Duration.ofNanos(deadline - shutdown.nanoTime());
                        shutdown.sleep(min(pause, left.dividedBy(2)));
                        return left.compareTo(LAST_CHANCE) >= 0;
                    },
                    new OutageLog(log),
                    this::deregister);
        } catch (RollcallException f) {
            if (hasNothingToLeave(f)) {
                throw f;
            }
            log.error("not deregistered, and it may still be registered: " + f.getMessage());
            changes.add(label, "deregister " + member, f.getMessage());
            return f.isTransient() ? ExitCode.TEMPORARY : f.exit();
        }
        return !timing.drainTimeout.isZero() && isToDrain.getAsBoolean() ? drain(isToDrain) : ExitCode.OK;
    }

    private boolean hasNothingToLeave(RollcallException f) {
        boolean isFinal = f.exit() == ExitCode.CONFIG || !f.isTransient() && health.state() == State.ABSENT;
        return AwsErrors.isNotFound(f) || isFinal && stage == Stage.UNTOUCHED;
    }

    /** Without a look: AWS throttles many that stop together, and may not show yet what was just registered. */
    private boolean deregister() {
        ask(found -> found.deregister(List.of(member)));
        log.info("deregistered", "member", member);
        changes.add(label, "deregistered " + member, "done");
        isDeregistered = true;
        return true;
    }

    private int drain(BooleanSupplier isToDrain) {
        HealthWaiter.Result drained = new HealthWaiter(
                        this::refreshHealth,
                        pause -> {
                            shutdown.sleep(pause);
                            return loadBalancer != null && isToDrain.getAsBoolean();
                        },
                        shutdown::nanoTime)
                .until(MemberHealth::isDrained, timing.drainTimeout);
        // Without a load balancer: it was deleted meanwhile.
        if (drained.isReached() || loadBalancer == null) {
            log.info("drained", "member", member, "after", drained.after());
            changes.add(label, "drained " + member, "done");
        } else if (isToDrain.getAsBoolean()) {
            log.error("not drained in " + Durations.format(timing.drainTimeout), "last", drained.lastWords());
            return ExitCode.TEMPORARY;
        } else {
            log.info("the drain is not waited for any more: the command has ended");
        }
        return ExitCode.OK;
    }

    boolean isInService() {
        return health.state() == State.IN_SERVICE;
    }

    /** Nothing more is to be expected of it for now, and what was found at the start has been checked once more. */
    boolean isSettled() {
        return failure.isPermanent || stage != Stage.UNCERTAIN && (isInService() || health.state() == State.UNUSED);
    }

    private boolean isAccepted() {
        return stage.compareTo(Stage.ACCEPTED) >= 0;
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(shutdown.nanoTime() - nanos);
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }
}
