package io.github.rollcall.maintenance.roll;

import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.turn.TurnPhase;
import io.github.rollcall.tool.RollcallException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** What a roll has done and decided. The planner changes only its own copy. Everything else is concluded from the latest read. */
@NullMarked
final class RollMemory {
    /** The state of the whole roll. */
    sealed interface Stage {
        /** Nothing has been changed. */
        record Starting() implements Stage {}

        record Rolling(int parallel, Set<String> outages) implements Stage {}

        /**
         * Running commands finish, and the other turns are undone.
         *
         * @param host the host whose turn has failed, if that is the cause
         */
        record Stopping(RollcallException cause, Optional<String> host) implements Stage {}

        /** The roll has succeeded, and deletes its last cordon. */
        record Ending() implements Stage {}
    }

    /**
     * A host that has had the command and has returned.
     *
     * @param instance an address can move to another instance, which has not had the command
     * @param served the members that were seen in service
     */
    record Finish(String instance, Set<Placement> served, long at) {}

    final String cordonId;
    final String owner;
    Stage stage = new Stage.Starting();

    /** The hosts of the current pass. Hosts that join get their turns in the next pass. */
    final Set<String> batch = new HashSet<>();

    int pass;
    boolean hasDeregistered;
    final Map<String, Finish> finished = new LinkedHashMap<>();
    final Map<String, TurnPhase.Failed> failed = new LinkedHashMap<>();

    /** Holds the finished hosts that have failed their health checks, and have not been fine since. */
    final Set<String> failing = new HashSet<>();

    /** Holds the hosts that served in standby. They keep their turns when they are drained. */
    final Set<String> standbys = new HashSet<>();

    /** Holds the start of each wait that is going on. */
    final Map<String, Long> waits = new HashMap<>();

    /** Holds the runs that were going when a wait for jobs began, by that wait. */
    final Map<String, List<RollWork.JobRun>> awaitedJobs = new HashMap<>();

    /** Holds the number of turns on each instance. Each needs a cordon of its own. */
    final Map<String, Integer> turnsOn = new HashMap<>();

    /** Holds the cordons in which this roll has been recorded as missed. */
    final Set<String> missedBy = new HashSet<>();

    RollMemory(String cordonId, String owner) {
        this.cordonId = cordonId;
        this.owner = owner;
    }

    RollMemory copy() {
        RollMemory copy = new RollMemory(cordonId, owner);
        copy.stage = stage;
        copy.batch.addAll(batch);
        copy.pass = pass;
        copy.hasDeregistered = hasDeregistered;
        copy.finished.putAll(finished);
        copy.failed.putAll(failed);
        copy.failing.addAll(failing);
        copy.standbys.addAll(standbys);
        copy.waits.putAll(waits);
        copy.awaitedJobs.putAll(awaitedJobs);
        copy.turnsOn.putAll(turnsOn);
        copy.missedBy.addAll(missedBy);
        return copy;
    }

    boolean isOwn(Cordon cordon) {
        return cordon.id().startsWith(cordonId);
    }

    boolean isFinished(FleetHost host) {
        Finish finish = finished.get(host.id());
        return finish != null && finish.instance().equals(host.host().id());
    }

    /** Stops the roll. The first cause counts. */
    void stop(RollcallException cause, Optional<String> host) {
        if (!(stage instanceof Stage.Stopping earlier)
                || (host.isPresent() && earlier.host().equals(host))) {
            stage = new Stage.Stopping(cause, host);
        }
    }
}
