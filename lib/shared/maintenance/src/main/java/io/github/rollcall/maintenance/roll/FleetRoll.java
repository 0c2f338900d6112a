package io.github.rollcall.maintenance.roll;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.MissedRoll;
import io.github.rollcall.maintenance.balancer.Balancers;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.turn.Maintenance;
import io.github.rollcall.maintenance.turn.RegionSnapshot;
import io.github.rollcall.maintenance.turn.RunningWork;
import io.github.rollcall.maintenance.turn.Turn;
import io.github.rollcall.maintenance.turn.TurnLoop;
import io.github.rollcall.maintenance.turn.TurnMove;
import io.github.rollcall.maintenance.turn.TurnMove.Wait;
import io.github.rollcall.maintenance.turn.TurnServices;
import io.github.rollcall.maintenance.turn.TurnStep;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a command for the hosts of a fleet, while each is cordoned and drained. Each round reads the fleet, asks {@link RollPlanner}, and
 * applies its decision. Only the commands run beside this thread. Not thread-safe.
 */
@NullMarked
public final class FleetRoll {
    private final RollTerms terms;
    private final RollWork work;
    private final RollProgress progress;
    private final TurnServices services;
    private final TurnLoop loop;
    private final FleetViewReader reader;
    private final Set<String> commands = new LinkedHashSet<>();
    private final Map<String, Ec2Instance> instances = new HashMap<>();
    private RollMemory memory;

    /**
     * Looks the fleet's load balancer up.
     *
     * @throws RollcallException with 78 if it does not exist
     */
    public FleetRoll(Maintenance maintenance, RollTerms terms, RollWork work, RollProgress progress) {
        this.terms = terms;
        this.work = work;
        this.progress = progress;
        services = maintenance.services(progress);
        if (terms.isBalancer()) {
            try {
                services.reader()
                        .add(maintenance
                                .retry(terms.timeout())
                                .when(failure -> failure.isTransient()
                                        && !AwsErrors.code(failure).isEmpty())
                                .get(() -> maintenance.balancers().named(terms.fleet())));
            } catch (RollcallException e) {
                throw Balancers.naming(terms.fleet(), e);
            }
        }
        loop = new TurnLoop(services, this::start);
        reader = new FleetViewReader(terms, maintenance, services, loop, work);
        memory = new RollMemory(services.store().newId(), services.store().owner());
    }

    /** Returns the planner's first decision. It only reads. */
    public RollOutline preview() {
        while (true) {
            FleetView fleet = reader.read();
            if (loop.pauseIfUnread(terms.key(), fleet.region(), fleet.setback(), terms.timeout())) {
                continue;
            }
            RollPlan plan = RollPlanner.plan(terms, memory, List.of(), fleet);
            if (plan.outline().isPresent()) {
                return plan.outline().get();
            }
            plan.report().failure().ifPresent(failure -> {
                throw failure;
            });
        }
    }

    /** Rolls the fleet, and returns the result after it has been reported. */
    public RollReport run() {
        return loop.watched(() -> {
            loop.delayExit();
            while (true) {
                FleetView fleet = reader.read();
                RollPlan plan = RollPlanner.plan(terms, memory, loop.turns(), fleet);
                boolean wasStarting = memory.stage instanceof RollMemory.Stage.Starting;
                memory = plan.memory();
                if (wasStarting
                        && !(memory.stage instanceof RollMemory.Stage.Starting)
                        && plan.report().failure().isEmpty()) {
                    plan.outline().ifPresent(this::begin);
                }
                plan.missed().forEach(this::recordMiss);
                plan.withdrawn().forEach(this::recordWithdrawal);
                progress.update(plan.report());
                if (plan.isOver()) {
                    progress.show(List.of());
                    progress.ended(plan.report(), commands, fleet.region().signal() != RegionSnapshot.Signal.NONE);
                    return plan.report();
                }
                apply(plan, fleet.region());
            }
        });
    }

    /** No host leaves unless the command of every host can start. */
    private void begin(RollOutline outline) {
        outline.turns().forEach(host -> work.prepare(host.id(), host.host().instance()));
        progress.started(outline);
    }

    private void apply(RollPlan plan, RegionSnapshot view) {
        Set<String> known = loop.turns().stream().map(Turn::name).collect(Collectors.toSet());
        List<TurnMove> moves = new ArrayList<>();
        for (TurnMove move : plan.moves()) {
            Turn turn = move.turn();
            turn.hosts()
                    .forEach(host -> instances.put(turn.name(), view.host(host).instance()));
            if (known.contains(turn.name()) || prepare(turn)) {
                moves.add(move);
            }
        }
        loop.retain(moves.stream().map(move -> move.turn().name()).collect(Collectors.toSet()));
        loop.apply(view, moves);
        Map<String, Wait> waits = new LinkedHashMap<>();
        plan.waiting().ifPresent(wait -> waits.put(terms.key(), wait));
        moves.forEach(move -> waits.put(move.turn().name(), move.waiting()));
        if (moves.size() == plan.moves().size()) {
            loop.pause(waits);
        }
    }

    private boolean prepare(Turn turn) {
        try {
            work.prepare(turn.name(), instance(turn));
            progress.turnBegins(turn.name(), instance(turn));
            return true;
        } catch (RollcallException e) {
            memory.stop(e, Optional.empty());
            return false;
        }
    }

    private Ec2Instance instance(Turn turn) {
        return Objects.requireNonNull(instances.get(turn.name()));
    }

    private RunningWork start(Turn turn, TurnStep.Work kind) {
        Ec2Instance instance = instance(turn);
        if (kind == TurnStep.Work.RUN_COMMAND) {
            commands.add(turn.name());
            return work.command(turn.name(), instance);
        }
        return ReadyCheck.start(
                turn.name(),
                () -> work.ready(turn.name(), instance),
                services.clock().time(),
                terms.timeout());
    }

    private void recordMiss(RollPlan.Missed missed) {
        CordonStore store = services.store();
        try {
            store.recordMissedRoll(
                    missed.host(), missed.cordon(), new MissedRoll(memory.owner, terms.key(), store.now()));
        } catch (RollcallException e) {
            Log.of(missed.host().id())
                    .warn("cannot record that it has missed this roll, so put-back will not say so: " + e.getMessage());
        }
    }

    private void recordWithdrawal(RollPlan.Withdrawn withdrawn) {
        try {
            services.store().save(withdrawn.host(), withdrawn.cordon());
        } catch (RollcallException e) {
            Log.of(withdrawn.host().id())
                    .warn("cannot record that it is out, so the next roll will not include it: " + e.getMessage());
        }
    }
}
