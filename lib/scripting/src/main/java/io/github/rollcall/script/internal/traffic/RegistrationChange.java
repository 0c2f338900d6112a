package io.github.rollcall.script.internal.traffic;

import io.github.rollcall.loadbalancer.internal.PollLoop;
import io.github.rollcall.loadbalancer.internal.TrafficState;
import io.github.rollcall.script.internal.traffic.ChangedMember.Origin;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.ExitWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * One call of {@code takeOut}, {@code putBack} or {@code whileOut}. A member is recorded before it is deregistered, and its
 * record is deleted only after its return was observed. If the call fails or the process exits, it logs what is still out.
 */
@NullMarked
final class RegistrationChange {
    private final ScriptClock clock;
    private final DeregistrationRecords records;
    private final Traffic traffic;
    private final ExitWatch exit = new ExitWatch(this::report);

    /** Holds the members that may be out, by key. The thread of a shutdown hook also reads it. */
    private final Map<String, ChangedMember> out = new ConcurrentSkipListMap<>();

    /** Is present from the start of a block until that block has succeeded. */
    private volatile Optional<BlockWatch> unfinishedBlock = Optional.empty();

    RegistrationChange(ScriptClock clock, DeregistrationRecords records, Traffic traffic) {
        this.clock = clock;
        this.records = records;
        this.traffic = traffic;
    }

    void takeOut(List<ChangedMember> targets) {
        watched(() -> {
            LastMemberGuard guard = new LastMemberGuard(clock, records, targets);
            guard.checkInterruptedRoll(traffic.retry());
            List<ChangedMember> current = guard.warn();
            current.forEach(ChangedMember::warnIfItCannotReturn);
            current.forEach(this::warnIfHeld);
            begin(current);
            drain(current, clock.polls());
        });
    }

    void putBack(List<ChangedMember> targets) {
        targets.forEach(one -> records.find(one.deregistration().key()).ifPresent(records.rolls()::notePutBack));
        watched(() -> {
            targets.stream().filter(ChangedMember::isRecorded).forEach(this::remember);
            giveBack(targets, traffic::stateOf);
        });
    }

    void whileOut(List<ChangedMember> targets, Runnable block) {
        watched(() -> {
            List<ChangedMember> current = drainIfSafe(targets, "the block did not run");
            BlockWatch watch = new BlockWatch(current);
            unfinishedBlock = Optional.of(watch);
            watch.during(clock.time(), block);
            unfinishedBlock = Optional.empty();
            exit.finishOnExit();
            giveBack(latest(current), one -> stateAfterTheBlock(one, watch));
        });
    }

    /** Drains the members as {@link #whileOut} does, and keeps them out. */
    void hold(List<ChangedMember> targets) {
        traffic.throwFailures();
        targets.forEach(this::warnIfHeld);
        watched(() -> {
            for (ChangedMember one : drainIfSafe(targets, "takeOut did not finish")) {
                if (one.isOurs()) {
                    one.log().info("taken out; " + records.remedy(one.deregistration()), "member", one.member());
                } else {
                    one.log()
                            .warn(
                                    "another client has deregistered it, so putBack will not register it",
                                    "member",
                                    one.member());
                }
            }
        });
    }

    private void warnIfHeld(ChangedMember one) {
        if (records.find(one.deregistration().key())
                .filter(Deregistration::isHeld)
                .isPresent()) {
            one.log()
                    .warn(
                            "an earlier takeOut already holds this member out of service; a putBack of the instance also ends that hold",
                            "member",
                            one.member());
        }
    }

    private List<ChangedMember> drainIfSafe(List<ChangedMember> targets, String consequence) {
        targets.stream().filter(one -> one.origin() == Origin.LEFT_OUT).forEach(one -> {
            one.log().info("continuing after an earlier run left it out", "member", one.member());
            out.put(one.deregistration().key(), one);
        });
        LastMemberGuard guard = new LastMemberGuard(clock, records, targets);
        List<ChangedMember> current = guard.admit(traffic.retry(), this::begin);
        drainOrUndo(current, guard, consequence);
        return current;
    }

    private TrafficState stateAfterTheBlock(ChangedMember one, BlockWatch watch) {
        TrafficState state = watch.noting(one, traffic.stateOf(one));
        if (state == TrafficState.UNKNOWN) {
            one.log().warn("cannot tell whether it stayed out during the block", "member", one.member());
        }
        return state;
    }

    private void watched(Runnable work) {
        exit.start();
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            report();
            throw e;
        } finally {
            exit.stop();
        }
    }

    private void begin(List<ChangedMember> targets) {
        targets.stream()
                .filter(one -> !one.isOurs())
                .forEach(one -> records.noteNotTakenOut(one.deregistration().key()));
        targets.forEach(one -> out.replace(one.deregistration().key(), one));
        record(targets);
    }

    private void record(List<ChangedMember> targets) {
        update(targets, record -> record.deregisteredAt(clock.time().instant()));
    }

    private void drain(List<ChangedMember> targets, PollLoop polls) {
        List<ChangedMember> deregistered = traffic.deregister(targets);
        record(targets);
        update(traffic.awaitDrained(deregistered, polls), Deregistration::drained);
        traffic.throwFailures();
        if (targets.size() > 1) {
            // The first drain may have ended minutes before the last.
            traffic.confirmDrained(latest(targets));
            traffic.throwFailures();
        }
    }

    /** The block must not run after a failed drain. A member that an earlier run left out is not registered then. */
    private void drainOrUndo(List<ChangedMember> targets, LastMemberGuard guard, String consequence) {
        try {
            exit.interruptOnExit();
            throwIfInterrupted();
            drain(targets, guard.watchingPartners());
            guard.confirm(traffic.retry());
            exit.reportOnExit();
            throwIfInterrupted();
        } catch (RollcallException notDrained) {
            exit.finishOnExit();
            // The AWS SDK makes no request on an interrupted thread.
            boolean wasInterrupted = Thread.interrupted();
            String outcome = consequence;
            try {
                List<ChangedMember> serving = latest(targets).stream()
                        .filter(one -> one.isOurs() && one.origin() != Origin.LEFT_OUT)
                        .toList();
                giveBack(serving, traffic::stateOf);
                outcome += serving.isEmpty() ? "" : ", and the members were put back";
            } catch (RollcallException e) {
                outcome += "; " + e.getMessage();
            }
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
            throw new RollcallException(notDrained.exit(), notDrained.getMessage() + "; " + outcome, notDrained);
        }
    }

    private void throwIfInterrupted() {
        if (Thread.currentThread().isInterrupted() || exit.isExiting()) {
            throw new RollcallException(ExitCode.TEMPORARY, "interrupted");
        }
    }

    /** A member that somebody else took out is never registered. If it has returned meanwhile, its health is still awaited. */
    private void giveBack(List<ChangedMember> targets, Function<ChangedMember, TrafficState> read) {
        List<ChangedMember> returned = new ArrayList<>();
        for (ChangedMember one : targets) {
            boolean isRegistered = read.apply(one).isRegistered();
            if (one.isOurs()) {
                continue;
            }
            if (isRegistered && one.deregistration().wasHealthy()) {
                returned.add(one);
            } else if (!isRegistered) {
                one.log().warn("stays out, because it was deregistered or already draining", "member", one.member());
            }
        }
        update(
                targets.stream()
                        .filter(one -> out.containsKey(one.deregistration().key()))
                        .toList(),
                Deregistration::returning);
        List<ChangedMember> registered =
                traffic.register(targets.stream().filter(ChangedMember::isOurs).toList());
        List<ChangedMember> awaited =
                Stream.concat(registered.stream(), returned.stream()).toList();
        traffic.awaitBack(awaited, exit::isExiting).forEach((one, isConfirmed) -> {
            if (isConfirmed) {
                records.forget(one.deregistration());
            }
            out.remove(one.deregistration().key());
        });
        // A record would make the next run undo the removal.
        registered.stream().filter(traffic::wasRemovedAgain).forEach(this::forget);
        targets.stream().filter(traffic::isTerminated).forEach(this::forget);
        traffic.throwFailures();
    }

    private void forget(ChangedMember target) {
        records.forget(target.deregistration());
        out.remove(target.deregistration().key());
    }

    private void update(List<ChangedMember> targets, Function<Deregistration, Deregistration> change) {
        latest(targets).stream()
                .filter(ChangedMember::isOurs)
                .forEach(one -> remember(one.with(change.apply(one.deregistration()))));
    }

    private void remember(ChangedMember target) {
        records.save(target.deregistration());
        out.put(target.deregistration().key(), target);
    }

    private List<ChangedMember> latest(List<ChangedMember> targets) {
        return targets.stream()
                .map(one -> out.getOrDefault(one.deregistration().key(), one))
                .toList();
    }

    private void report() {
        for (String key : List.copyOf(out.keySet())) {
            ChangedMember one = out.remove(key);
            if (one != null) {
                String state = unfinishedBlock
                        .map(watch -> keepOut(one, watch))
                        .orElse(one.deregistration().isReturning() ? "is not confirmed to be back" : "stays out");
                one.log().warn(state + "; " + records.remedy(one.deregistration()), "member", one.member());
            }
        }
    }

    /**
     * Deregisters a member again after its block has failed, and returns its state in words. The request is also sent if the member
     * seems to be out, because a read can be older than a registration by the block.
     */
    private String keepOut(ChangedMember one, BlockWatch watch) {
        // The AWS SDK makes no request on an interrupted thread.
        boolean wasInterrupted = Thread.interrupted();
        TrafficState state = watch.read(one);
        try {
            Runnable deregister = () -> one.place().balancer().deregister(List.of(one.member()));
            if (state.isRegistered() && !wasInterrupted && !exit.isExiting()) {
                traffic.retry().run(deregister);
            } else {
                deregister.run();
            }
            if (state == TrafficState.DRAINED) {
                return "stays out";
            }
            records.save(one.deregistration().deregisteredAt(clock.time().instant()));
            return "was deregistered again, and stays out";
        } catch (RollcallException e) {
            return state == TrafficState.DRAINED
                    ? "stays out"
                    : "may be in service, because it could not be deregistered again (" + e.getMessage() + ")";
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
