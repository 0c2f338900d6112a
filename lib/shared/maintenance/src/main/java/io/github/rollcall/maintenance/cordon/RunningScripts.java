package io.github.rollcall.maintenance.cordon;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Finds out whether the script of a cordon is alive. One that was killed looks the same until its cordon has gone unrenewed for a while. */
@NullMarked
public record RunningScripts(CordonStore store, ScriptClock clock) {
    /** The time between two reads of a cordon. */
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    /**
     * Waits until no cordon is in the way, which takes at most {@link Cordon#DEAD_AFTER}.
     *
     * @param subject the host or fleet, for the messages
     * @param inTheWay reads the cordons of running scripts for which the caller must wait
     * @throws RollcallException with 75 as soon as one of them is renewed
     */
    public void awaitNone(String subject, Supplier<List<Cordon>> inTheWay) {
        List<Cordon> running = inTheWay.get();
        if (running.isEmpty()) {
            return;
        }
        Instant since = store.now();
        Log.of(subject)
                .info("checking whether another script or roll is still running ("
                        + running.getFirst().describe() + ")");
        clock.waitFor("the earlier run");
        for (; !running.isEmpty(); running = inTheWay.get()) {
            for (Cordon cordon : running) {
                if (cordon.renewed().filter(since::isBefore).isPresent()) {
                    throw refusal(subject, cordon);
                }
            }
            clock.pauseOrFail(INTERVAL);
        }
    }

    /** Returns the failure for a cordon whose script is alive. */
    public static RollcallException refusal(String subject, Cordon cordon) {
        return new RollcallException(
                ExitCode.TEMPORARY,
                subject + " is in use by a script or roll that is still running (" + cordon.describe() + ")");
    }
}
