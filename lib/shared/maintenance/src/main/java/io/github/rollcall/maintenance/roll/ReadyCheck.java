package io.github.rollcall.maintenance.roll;

import io.github.rollcall.maintenance.turn.RunningWork;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Repeats {@code --ready} until it has passed for 10 seconds in a row, because a service that crashes after its start passes once. */
@NullMarked
final class ReadyCheck implements RunningWork {
    private static final Duration STABLE = Duration.ofSeconds(10);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** An attempt that takes longer is ended. The next one gets twice the time, in case the check is only slow. */
    private static final Duration FIRST_LIMIT = Duration.ofSeconds(60);

    private final CompletableFuture<Optional<RollcallException>> ended = new CompletableFuture<>();
    private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();

    private ReadyCheck() {}

    /** Starts the attempts. The first of the passing attempts must end within the timeout. */
    static ReadyCheck start(String host, Supplier<RunningWork> attempt, Timeline time, Duration timeout) {
        ReadyCheck check = new ReadyCheck();
        time.start("ready", () -> {
            Optional<RollcallException> result =
                    Optional.of(new RollcallException(ExitCode.SOFTWARE, "--ready could not be run"));
            try {
                result = check.repeat(attempt, time, timeout)
                        .map(problem -> new RollcallException(
                                ExitCode.TEMPORARY,
                                "--ready did not pass for " + host + " in " + Durations.format(timeout) + ": "
                                        + problem));
            } catch (RollcallException e) {
                result = Optional.of(e);
            } finally {
                check.ended.complete(result);
            }
        });
        return check;
    }

    private Optional<String> repeat(Supplier<RunningWork> attempts, Timeline time, Duration timeout) {
        long start = time.nanoTime();
        OptionalLong passingSince = OptionalLong.empty();
        Duration limit = FIRST_LIMIT;
        while (!cancelled.isDone()) {
            long sent = time.nanoTime();
            RunningWork attempt = attempts.get();
            Duration left = timeout.plus(STABLE.multipliedBy(2)).minus(time.since(start));
            time.await(Collections.min(List.of(limit, left)), attempt.ended(), cancelled);
            Optional<RollcallException> failure = attempt.ended()
                    .getNow(Optional.of(new RollcallException(ExitCode.TEMPORARY, "the last attempt did not end")));
            if (!attempt.ended().isDone()) {
                attempt.cancel();
                limit = limit.multipliedBy(2);
            }
            if (failure.isPresent()) {
                passingSince = OptionalLong.empty();
                if (time.since(start).compareTo(timeout) >= 0) {
                    return failure.map(RollcallException::problem);
                }
            } else if (passingSince.isEmpty()) {
                passingSince = OptionalLong.of(time.nanoTime());
            } else if (sent - passingSince.getAsLong() >= STABLE.toNanos()) {
                return Optional.empty();
            }
            time.await(INTERVAL, cancelled);
        }
        return Optional.of("it was cancelled");
    }

    @Override
    public CompletableFuture<Optional<RollcallException>> ended() {
        return ended;
    }

    @Override
    public void cancel() {
        cancelled.complete(true);
    }
}
