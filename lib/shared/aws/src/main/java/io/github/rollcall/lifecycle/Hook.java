package io.github.rollcall.lifecycle;

import org.jspecify.annotations.NullMarked;

/** A lifecycle hook of the instance's Auto Scaling group that this process completes. */
@NullMarked
record Hook(Hook.Kind kind, String name) {
    /** The transition for which a hook makes the instance wait. */
    enum Kind {
        LAUNCH("--launch-hook", "autoscaling:EC2_INSTANCE_LAUNCHING"),
        TERMINATION("--termination-hook", "autoscaling:EC2_INSTANCE_TERMINATING");

        final String option;
        final String transition;

        Kind(String option, String transition) {
            this.option = option;
            this.transition = transition;
        }
    }
}
