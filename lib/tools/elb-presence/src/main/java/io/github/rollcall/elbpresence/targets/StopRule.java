package io.github.rollcall.elbpresence.targets;

import io.github.rollcall.elbpresence.targets.StopWaits.SoftDrain;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Chooses the waits of a stop from the options, and from where the tool runs. Pure. */
@NullMarked
final class StopRule {
    /** Docker and supervisord kill a process after 10 seconds, and the command needs a part of that time. */
    private static final Duration SHORT_DRAIN = Duration.ofSeconds(5);

    private static final Duration FULL_DRAIN = Duration.ofSeconds(30);

    /** This is systemd's default for {@code TimeoutStopSec=}. */
    private static final Duration USUAL_STOP_TIMEOUT = Duration.ofSeconds(90);

    /** What the command line says about a feature. */
    enum Choice {
        DEFAULT,
        ON,
        OFF
    }

    /** What waits for the tool's stop. */
    enum Role {
        /** The tool cannot know of anything that waits. */
        ALONE,
        RUNS_COMMAND,
        /** The unit is {@code elb-presence@}, which can tell a restart from a stop. */
        FOLLOWS_SERVICE
    }

    /** The options of the command line. A duration is empty unless it is given. */
    record Given(
            Choice softDrain,
            Choice takeTurns,
            Optional<Duration> drainTimeout,
            Optional<Duration> linger,
            Optional<Duration> stopTimeout) {}

    private StopRule() {}

    static StopWaits choose(Given given, Role role, ServiceManager manager) {
        boolean takesTurns = given.takeTurns == Choice.ON
                || (role == Role.FOLLOWS_SERVICE && given.takeTurns == Choice.DEFAULT && given.softDrain != Choice.OFF);
        Optional<SoftDrain> softDrain = softDrain(given, role, manager);
        Optional<Duration> afterExtension = isSoft(given, role) ? afterExtension(manager) : Optional.empty();
        return new StopWaits(
                given.drainTimeout.orElse(Duration.ZERO),
                softDrain,
                given.linger.orElse(Duration.ZERO),
                given.linger.isEmpty() && role != Role.ALONE && afterExtension.isPresent(),
                takesTurns,
                afterExtension,
                commandDeadline(given, role, manager));
    }

    private static Optional<Duration> afterExtension(ServiceManager manager) {
        return switch (manager) {
            case ServiceManager.Other() -> Optional.empty();
            case ServiceManager.Systemd(boolean canExtend, Optional<Duration> stopTimeout) ->
                canExtend ? Optional.of(stopTimeout.orElse(USUAL_STOP_TIMEOUT)) : Optional.empty();
        };
    }

    /** By default, a slow AWS must not use up the time that the command needs before the manager kills it. */
    private static Optional<Duration> commandDeadline(Given given, Role role, ServiceManager manager) {
        boolean isDefault = given.softDrain == Choice.DEFAULT
                && !isRequested(given)
                && given.drainTimeout.isEmpty()
                && given.stopTimeout.isEmpty();
        return role == Role.RUNS_COMMAND && isDefault
                ? timeToLeave(manager).map(given.linger.orElse(Duration.ZERO)::plus)
                : Optional.empty();
    }

    private static boolean isRequested(Given given) {
        return given.softDrain == Choice.ON || given.takeTurns == Choice.ON;
    }

    private static boolean isSoft(Given given, Role role) {
        return isRequested(given) || (given.softDrain == Choice.DEFAULT && role != Role.ALONE);
    }

    private static Optional<SoftDrain> softDrain(Given given, Role role, ServiceManager manager) {
        Optional<Duration> timeout = given.drainTimeout.filter(time -> !time.isZero());
        if (isRequested(given)) {
            return Optional.of(new SoftDrain(timeout.orElse(FULL_DRAIN), true));
        }
        if (!isSoft(given, role)) {
            return Optional.empty();
        }
        if (given.drainTimeout.isPresent()) {
            return timeout.map(time -> new SoftDrain(time, true));
        }
        return Optional.of(new SoftDrain(role == Role.RUNS_COMMAND ? defaultDrain(manager) : FULL_DRAIN, false));
    }

    private static Duration defaultDrain(ServiceManager manager) {
        return timeToLeave(manager)
                .filter(time -> time.compareTo(FULL_DRAIN) < 0)
                .orElse(FULL_DRAIN);
    }

    /** Returns the departure's share of the manager's timeout, or nothing if that timeout is extended. */
    private static Optional<Duration> timeToLeave(ServiceManager manager) {
        return switch (manager) {
            case ServiceManager.Other() -> Optional.of(SHORT_DRAIN);
            case ServiceManager.Systemd(boolean canExtend, Optional<Duration> stopTimeout) ->
                canExtend
                        ? Optional.empty()
                        : Optional.of(stopTimeout
                                .map(limit -> Duration.ofMillis(limit.toMillis() / 2))
                                .orElse(SHORT_DRAIN));
        };
    }
}
