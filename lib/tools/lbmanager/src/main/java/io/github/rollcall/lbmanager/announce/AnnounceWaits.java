package io.github.rollcall.lbmanager.announce;

import io.github.rollcall.membership.internal.KeyLinger;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** The options of {@code announce} that decide what is waited for, and for how long. */
@NullMarked
public record AnnounceWaits(
        ReadyWhen readiness, LaunchHook launchHook, Duration ttl, Duration drainTimeout, KeyLinger linger) {
    /** When the daemon reports that it is ready. */
    public enum ReadyWhen {
        KEY_WRITTEN,
        IN_SERVICE
    }

    /** Whether a launch hook waits for the member to be in service. */
    public enum LaunchHook {
        NONE,
        WAITING
    }
}
