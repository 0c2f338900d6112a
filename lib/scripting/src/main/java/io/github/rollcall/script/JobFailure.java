package io.github.rollcall.script;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A clustercron job that needs attention.
 *
 * @param name the job's name
 * @param state {@code failed}, {@code lost} or {@code overdue}
 * @param lastRun when the last run started
 * @param node the instance of the last run
 * @param exit the exit code of the last run; empty if its end was not recorded
 */
@NullMarked
public record JobFailure(String name, String state, Instant lastRun, String node, Optional<Integer> exit) {
    @Override
    public String toString() {
        return name + " " + state + ", last run at " + lastRun.truncatedTo(ChronoUnit.SECONDS) + " on " + node
                + exit.map(code -> ", exit code " + code).orElse("");
    }
}
