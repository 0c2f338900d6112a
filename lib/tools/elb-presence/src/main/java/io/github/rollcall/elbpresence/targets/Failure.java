package io.github.rollcall.elbpresence.targets;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.StartupPatience;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The error that currently affects one target.
 *
 * @param retryAt when the next attempt is made, or null if that is not known
 */
@NullMarked
public record Failure(
        RollcallException why, Failure.Kind kind, @Nullable Instant retryAt) {
    /** What a failure means for the daemon. */
    public enum Kind {
        /** The error can pass, or the instance may be registered, so the daemon keeps trying. */
        RETRIED,
        /** The target is missing or refuses the calls. It does not delay readiness, and is still retried. */
        REFUSED,
        /** The target still refuses after the startup patience. The daemon exits if all targets do. */
        PERMANENT
    }

    /** Whether this process has registered the instance with a target, or has found it registered. */
    public enum Contact {
        NEVER_REGISTERED,
        MAY_BE_REGISTERED
    }

    /**
     * Classifies an error that occurred while registering.
     *
     * @param previous the failure of the previous attempt, or null if that attempt succeeded
     */
    public static Kind classify(
            RollcallException error,
            Contact contact,
            @Nullable Failure previous,
            StartupPatience patience,
            Duration sinceStart) {
        if (error.isTransient() || contact == Contact.MAY_BE_REGISTERED) {
            return Kind.RETRIED;
        }
        if (patience.covers(error, AwsErrors.isNotFound(error), sinceStart)) {
            return Kind.REFUSED;
        }
        // Rejected credentials are resolved again, so they get one more attempt.
        boolean isFirstRefusal = previous == null || previous.kind == Kind.RETRIED;
        return isFirstRefusal && AwsErrors.isAboutCredentials(error) ? Kind.REFUSED : Kind.PERMANENT;
    }

    /** Returns a failure that has no effect on the daemon's readiness or exit. */
    public static Failure of(RollcallException why) {
        return new Failure(why, Kind.RETRIED, null);
    }

    public String message() {
        return String.valueOf(why.getMessage());
    }
}
