package io.github.rollcall.clustercron;

import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One run in the history of a job, as stored in etcd.
 *
 * @param started by the clock of the node
 * @param end null while the run is going, and if its node died
 */
@NullMarked
record RunRecord(String run, String instance, Instant started, @Nullable End end) {
    /**
     * How the run ended.
     *
     * @param output null if no output was kept
     */
    record End(int exit, int attempts, long durationMillis, @Nullable String output) {}

    RunRecord {
        Objects.requireNonNull(run);
        Objects.requireNonNull(instance);
        Objects.requireNonNull(started);
    }

    RunRecord ended(RunResult result) {
        String output = result.output().isEmpty() ? null : result.output();
        End how = new End(result.exit(), result.attempts(), result.duration().toMillis(), output);
        return new RunRecord(run, instance, started, how);
    }

    RunRecord withoutOutput() {
        return end == null
                ? this
                : new RunRecord(
                        run, instance, started, new End(end.exit(), end.attempts(), end.durationMillis(), null));
    }
}
