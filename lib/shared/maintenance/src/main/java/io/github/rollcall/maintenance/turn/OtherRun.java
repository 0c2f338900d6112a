package io.github.rollcall.maintenance.turn;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A run whose cordon is in the way. One that was killed looks the same as a live one until its cordon has gone unrenewed for a while.
 *
 * @param subject the host or fleet, for the messages
 * @param isAlive true if the cordon has been renewed since the wait began
 */
@NullMarked
public record OtherRun(String subject, Cordon cordon, boolean isAlive) {
    /**
     * Returns the run that decides the wait, which takes at most {@link Cordon#DEAD_AFTER}.
     *
     * @param running the cordons of scripts that do not count as dead yet
     * @param since the start of the wait, by the clock of AWS
     */
    public static Optional<OtherRun> among(String subject, List<Cordon> running, Instant since) {
        return running.stream()
                .map(cordon -> new OtherRun(
                        subject,
                        cordon,
                        cordon.renewed().filter(since::isBefore).isPresent()))
                .max(Comparator.comparing(OtherRun::isAlive));
    }

    public RollcallException refusal() {
        return MoveDraft.temporary(
                subject + " is in use by a script or roll that is still running (" + cordon.describe() + ")");
    }

    public TurnMove.Wait awaited() {
        return new TurnMove.Wait(TurnProgress.OTHER_RUN, cordon.describe(), MoveDraft.INTERVAL, Optional.of(refusal()));
    }
}
