package io.github.rollcall.script;

import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.tool.internal.Timeline;

/** Runs a script on simulated time. */
public final class SimulatedClock {
    private SimulatedClock() {}

    /** Returns a clock that notices an interrupt at the end of each pause. */
    public static ScriptClock of(Timeline time) {
        return new ScriptClock(time, length -> {
            time.await(length);
            return !Thread.currentThread().isInterrupted();
        });
    }
}
