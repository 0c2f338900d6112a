package io.github.rollcall.clustercron.command;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * How the command of a job is run.
 *
 * @param words the command and its arguments, or an empty list if there is nothing to run
 * @param timeout the limit for all attempts together
 * @param timeoutExitCode replaces the exit code of a run that timed out
 */
@NullMarked
public record CommandSettings(
        List<String> words,
        Set<Feature> features,
        Optional<Duration> timeout,
        int timeoutExitCode,
        int retries,
        Duration retryDelay) {
    /** An option that is either on or off. */
    public enum Feature {
        KEEP_OUTPUT,
        /** The run holds a lock, which none of its processes may outlive if the run is stopped. */
        EXCLUSIVE
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }
}
