package io.github.rollcall.lifecycle;

import org.jspecify.annotations.NullMarked;

/** How far a tool has got with joining or leaving. This decides when its lifecycle hooks are completed. */
@NullMarked
public enum Progress {
    /** The instance is joining, unhealthy or leaving, and may receive traffic. No hook is completed. */
    IN_TRANSITION,
    /** The instance is in service, so the launch hook is completed. */
    IN_SERVICE,
    /** The instance is deregistered, and the drain and the linger are over. The termination hook is completed. */
    OUT
}
