package io.github.rollcall.lifecycle;

import io.github.rollcall.lifecycle.internal.Route;

/** The occasions on which a route is left. */
public enum SampleOccasion implements Route.Occasion {
    STOP,
    NOTICE,
    HOOK,
    STOP_WITH_HOOK;

    @Override
    public boolean isStopping() {
        return this == STOP || this == STOP_WITH_HOOK;
    }

    @Override
    public boolean isUnderNotice() {
        return this != STOP;
    }

    @Override
    public boolean isForHook() {
        return this == HOOK || this == STOP_WITH_HOOK;
    }
}
