package io.github.rollcall.maintenance.roll;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.maintenance.turn.TurnProgress;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Receives what a roll does. */
@NullMarked
public interface RollProgress extends TurnProgress {
    /** Is called once, before the first change. */
    void started(RollOutline outline);

    /** Is called in each round. */
    void update(RollReport report);

    /** Is called when a host's turn begins. */
    void turnBegins(String id, Ec2Instance instance);

    /**
     * Is called once, also if the process is exiting.
     *
     * @param commands the hosts whose command was started
     */
    void ended(RollReport report, Set<String> commands, boolean wasInterrupted);
}
