package io.github.rollcall.containers.deploy;

import io.github.rollcall.containers.deploy.Clearance.Kind;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Backoff;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Polls for one step of a deployment, and logs each reason for the wait once. */
@NullMarked
public record StepWait(Duration timeout, Shutdown shutdown, DoubleSupplier random, Log log) {
    private static final Backoff USUAL = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(4), 0.25);
    private static final Backoff WHILE_UNKNOWN = new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(30), 0.25);

    /**
     * Returns when two readings that are {@code hold} apart are clear, and no reading between them contradicts that.
     *
     * @param confirmation is logged when a hold begins
     * @throws RollcallException after a failure, a timeout or a signal
     */
    void until(Supplier<Clearance> condition, Duration hold, String confirmation) {
        long start = shutdown.nanoTime();
        Optional<Duration> holdEnd = Optional.empty();
        Set<String> logged = new HashSet<>();
        int unknowns = 0;
        for (int round = 1; ; round++) {
            requireNoSignal();
            Clearance now = read(condition);
            Duration elapsed = Duration.ofNanos(shutdown.nanoTime() - start);
            unknowns = now.kind() == Kind.UNKNOWN ? unknowns + 1 : 0;
            if (now.kind() == Kind.FAILED) {
                throw new RollcallException(ExitCode.TEMPORARY, now.reason());
            } else if (now.kind() == Kind.PENDING) {
                holdEnd = Optional.empty();
            } else if (now.isClear() && holdEnd.isEmpty()) {
                holdEnd = Optional.of(elapsed.plus(hold));
                if (!hold.isZero()) {
                    log.info(confirmation + "; waiting " + Durations.format(hold));
                }
            }
            Duration limit = holdEnd.isPresent() ? timeout.plus(hold) : timeout;
            Duration left = (now.isClear() ? holdEnd.orElseThrow() : limit).minus(elapsed);
            if (left.compareTo(Duration.ZERO) <= 0) {
                if (now.isClear()) {
                    return;
                }
                throw RollcallException.withRemedy(
                        ExitCode.TEMPORARY, "timed out: " + now.reason(), now.advice(), null);
            }
            if (!now.isClear() && logged.add(now.reason())) {
                log.info("waiting: " + now.reason());
            }
            Duration pause = unknowns > 0
                    ? WHILE_UNKNOWN.delay(unknowns, random.getAsDouble())
                    : USUAL.delay(round, random.getAsDouble());
            shutdown.sleepUnlessStopped(Collections.min(List.of(pause, left)));
        }
    }

    /** Returns at the first clear reading. */
    void until(Supplier<Clearance> condition) {
        until(condition, Duration.ZERO, "");
    }

    public void requireNoSignal() {
        if (shutdown.isRequested()) {
            throw new RollcallException(ExitCode.TEMPORARY, "interrupted");
        }
    }

    private static Clearance read(Supplier<Clearance> condition) {
        try {
            return condition.get();
        } catch (RollcallException e) {
            if (!e.isTransient()) {
                throw e;
            }
            return new Clearance(Kind.UNKNOWN, e.problem());
        }
    }
}
