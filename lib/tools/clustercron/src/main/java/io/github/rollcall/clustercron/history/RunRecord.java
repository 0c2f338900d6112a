package io.github.rollcall.clustercron.history;

import io.github.rollcall.clustercron.command.RunResult;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One run in the history of a job, as it is stored.
 *
 * @param started by the clock of the node
 * @param end null while the run is going, and if its node died
 * @param manual true if the run has {@code --now}
 */
@NullMarked
public record RunRecord(
        String run,
        String instance,
        Instant started,
        @Nullable End end,
        boolean manual) {
    /**
     * How the run ended.
     *
     * @param output null if no output was kept
     * @param timedOut true if {@code --timeout} stopped the run. Versions before 0.5.0 do not record it.
     */
    public record End(
            int exit,
            int attempts,
            long durationMillis,
            @Nullable String output,
            boolean timedOut) {}

    public RunRecord {
        Objects.requireNonNull(run);
        Objects.requireNonNull(instance);
        Objects.requireNonNull(started);
    }

    public RunRecord ended(RunResult result) {
        String output = result.output().isEmpty() ? null : result.output();
        End how = new End(result.exit(), result.attempts(), result.duration().toMillis(), output, result.hasTimedOut());
        return new RunRecord(run, instance, started, how, manual);
    }

    public RunRecord withoutOutput() {
        return withOutput(null);
    }

    /** Replaces the output. A run that has not ended has none. */
    public RunRecord withOutput(@Nullable String output) {
        return end == null
                ? this
                : new RunRecord(
                        run,
                        instance,
                        started,
                        new End(end.exit(), end.attempts(), end.durationMillis(), output, end.timedOut()),
                        manual);
    }
}
