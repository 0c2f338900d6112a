package io.github.rollcall.script.internal.access;

import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.retry.Retry;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** How a script waits and retries. Every wait ends when its thread is interrupted, which is what Ctrl-C does in the shell. */
@NullMarked
final class Patience {
    /** This is the time for which elb-presence retries a deregistration. */
    private static final Duration RETRIES = Duration.ofSeconds(90);

    private Patience() {}

    /** Returns the retries of a change, or of a search that needs many requests. Only throttling and timeouts are retried. */
    static Retry forRequest() {
        return Retry.withBackoff(Duration.ofSeconds(1), Duration.ofSeconds(20))
                .when(failure -> failure.exit() == ExitCode.TEMPORARY)
                .within(RETRIES);
    }

    static void sleep(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    static RollcallException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new RollcallException(ExitCode.TEMPORARY, "interrupted", cause);
    }
}
