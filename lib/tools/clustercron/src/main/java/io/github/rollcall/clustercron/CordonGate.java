package io.github.rollcall.clustercron;

import io.github.rollcall.clustercron.coordination.CoordinatedRun;
import io.github.rollcall.clustercron.coordination.CoordinatedRun.Role;
import io.github.rollcall.clustercron.coordination.CoordinatedRun.Turn;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.CordonRead;
import io.github.rollcall.loadbalancer.internal.cordon.HostCordons;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Makes a node whose whole instance is cordoned leave a slot to the other nodes. The election does not read cordons, so the nodes cannot
 * disagree about the master. For one run.
 */
@NullMarked
final class CordonGate {
    /** After the grace period, a standby reads its health and its own cordon before it claims the slot. */
    private static final Duration TAKEOVER = Duration.ofSeconds(15);

    private final Log log = Log.of("clustercron");
    private final HostCordons source;
    private Optional<Cordon> cordon = Optional.empty();
    private Role role = Role.STANDBY;

    CordonGate(HostCordons source) {
        this.source = source;
    }

    /** Returns the same turn, which also reads the cordon just before a claim. */
    Turn guard(Turn turn) {
        role = turn.role();
        return new Turn(turn.opensAt(), () -> turn.isEligible().getAsBoolean() && isOpen(), turn.role());
    }

    /** A failure is not a warning, because cron would send a mail for each run. */
    private boolean isOpen() {
        CordonRead<Optional<Cordon>> read = CordonRead.of(
                () -> source.read(HostCordons.PATIENCE).stream()
                        .filter(Cordon::coversInstance)
                        .findFirst(),
                Optional.empty(),
                () -> cordon);
        read.problem().ifPresent(e -> log.info("cannot read this node's cordons; continuing: " + e.problem()));
        cordon = read.cordons();
        cordon.ifPresent(found -> log.info("leaving the slot to the other nodes: this node is " + found.describe()));
        return cordon.isEmpty();
    }

    /** Returns true if a cordon has stopped the run. */
    boolean isClosed() {
        return cordon.isPresent();
    }

    /** Offers the slot to the other nodes, and warns if none takes it. A failure of the store must not start the job. */
    void leaveSlot(CoordinatedRun run, Instant endOfGrace) {
        String reason = "this node is " + cordon.orElseThrow().describe();
        if (role != Role.STANDBY) {
            run.handOver();
        }
        try {
            if (run.staysUnusedUntil(endOfGrace.plus(TAKEOVER))) {
                log.warn("not run: no other node has taken the slot, and " + reason);
            }
        } catch (RollcallException e) {
            log.warn("not run: " + reason + "; cannot check that another node has taken the slot: " + e.problem());
        }
    }
}
