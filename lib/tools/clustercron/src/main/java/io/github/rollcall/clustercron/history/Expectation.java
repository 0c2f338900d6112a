package io.github.rollcall.clustercron.history;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** What a run says about how often its job must succeed. */
@NullMarked
public sealed interface Expectation {
    /** The run has no {@code --expect-every}, as when it is started by hand, so the stored expectation stays. */
    record Unchanged() implements Expectation {}

    /** The stored expectation is removed. */
    record None() implements Expectation {}

    /** The job is overdue if its last success is older than this. */
    record Every(Duration interval) implements Expectation {}
}
