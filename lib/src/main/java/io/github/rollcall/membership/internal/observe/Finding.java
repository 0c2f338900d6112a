package io.github.rollcall.membership.internal.observe;

import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** The result of one poll of a load balancer. */
@NullMarked
sealed interface Finding {
    /** AWS has shown that the goal is reached. */
    record Reached() implements Finding {}

    /** AWS does not show the result, but the time that it needs has passed. */
    record Presumed(String reason) implements Finding {}

    /** The goal is not reached, or the result cannot be trusted yet. */
    record NotYet(String reason) implements Finding {}

    /** Nothing changes until this much time has passed. A poll before then is wasted. */
    record NotBefore(String reason, Duration remaining) implements Finding {}

    /** The state is unknown. */
    record Failed(RollcallException cause) implements Finding {}
}
