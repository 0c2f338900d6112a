package io.github.rollcall.lifecycle;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The Auto Scaling calls for this instance's hooks. Every method throws a RollcallException if its call fails. */
@NullMarked
interface HookApi {
    /** The response to a heartbeat or a completion. */
    enum Outcome {
        ACCEPTED,
        /** The instance is not waiting for this hook, either not yet or no longer. */
        NO_ACTIVE_ACTION
    }

    /** Checks that the hook exists for the right transition and may be used, and returns its heartbeat timeout. */
    Duration check(Hook hook);

    /** Returns the hook's heartbeat timeout, without testing permissions. */
    Duration heartbeatTimeout(Hook hook);

    /** Returns the instance's actual lifecycle state, such as {@code Terminating:Wait}. */
    String lifecycleState();

    /** Returns the actual lifecycle state, or nothing if the instance is in no group. */
    Optional<String> findLifecycleState();

    /** Returns the group in which the instance was last seen, without making a call. */
    Optional<String> knownGroup();

    /** Restarts the hook's timeout. */
    Outcome heartbeat(Hook hook);

    /** Completes the hook with {@code CONTINUE}. {@code ABANDON} would cancel the other hooks of the group. */
    Outcome complete(Hook hook);
}
