package io.github.rollcall.maintenance.turn;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * A request that keeps failing.
 *
 * @param since the time of the first failure in a row
 */
@NullMarked
public record Setback(RollcallException error, long since) {
    /** A throttled request is retried this long even if the timeout is shorter. elb-presence uses the same time. */
    public static final Duration WHILE_THROTTLED = Duration.ofSeconds(90);

    /** Returns the state after another failure. */
    public static Optional<Setback> after(Optional<Setback> earlier, RollcallException error, long now) {
        return Optional.of(new Setback(error, earlier.map(Setback::since).orElse(now)));
    }

    /** Returns how long a transient failure is retried. */
    public static Duration patience(RollcallException error, Duration timeout) {
        return error.exit() == ExitCode.TEMPORARY ? Collections.max(List.of(timeout, WHILE_THROTTLED)) : timeout;
    }

    /** Returns several failures as one. */
    public static RollcallException combined(List<RollcallException> failures) {
        return failures.size() == 1
                ? failures.getFirst()
                : new RollcallException(
                        failures.stream()
                                .mapToInt(RollcallException::exit)
                                .max()
                                .orElseThrow(),
                        failures.stream()
                                .map(RollcallException::getMessage)
                                .distinct()
                                .collect(Collectors.joining("; ")));
    }

    /** Returns true if the request is not to be repeated. */
    public boolean isFinal(long now, Duration timeout) {
        return !error.isTransient() || now - since >= patience(error, timeout).toNanos();
    }
}
