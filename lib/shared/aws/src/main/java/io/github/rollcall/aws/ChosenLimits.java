package io.github.rollcall.aws;

import org.jspecify.annotations.NullMarked;

/**
 * Which limits of {@link AwsClients.Settings} also apply to a script's own clients. The defaults do not, because they suit only the
 * tools' calls, which are short and safe to repeat.
 */
@NullMarked
enum ChosenLimits {
    /** The user has chosen no limit. */
    NONE,
    /** The user has chosen only the number of retries. */
    RETRIES,
    /** The user has chosen a timeout. The number of retries applies too, because both together bound a call. */
    TIMEOUT_AND_RETRIES
}
