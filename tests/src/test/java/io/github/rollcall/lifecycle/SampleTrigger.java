package io.github.rollcall.lifecycle;

import io.github.rollcall.lifecycle.internal.Route;

/** The reasons for which a route is left. */
public enum SampleTrigger implements Route.Trigger {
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
