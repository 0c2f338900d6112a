package io.github.rollcall.command.change;

import io.github.rollcall.harness.Simulation;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.script.SimulatedClock;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The clock of a laptop. While it is suspended, none of its threads runs, and {@code System.nanoTime} does not advance. */
final class SuspendableClock implements Timeline {
    private final Simulation simulation;
    private final Thread owner = Thread.currentThread();
    private Timeline time;
    private Optional<Runnable> due = Optional.empty();
    private boolean isSuspended;
    private long lost;

    SuspendableClock(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Returns the clock of a process on this laptop. */
    ScriptClock of(ScriptClock process) {
        time = process.time();
        return SimulatedClock.of(this);
    }

    /** Suspends the laptop when it next reads its clock, which it does after each request, and resumes it after the action. */
    void suspend(Runnable meanwhile) {
        due = Optional.of(meanwhile);
    }

    boolean isSuspended() {
        return isSuspended;
    }

    @Override
    public long nanoTime() {
        if (due.isPresent() && Thread.currentThread().equals(owner)) {
            Runnable meanwhile = due.get();
            due = Optional.empty();
            long start = simulation.nanoTime();
            isSuspended = true;
            meanwhile.run();
            isSuspended = false;
            lost += simulation.nanoTime() - start;
        }
        return time.nanoTime() - lost;
    }

    @Override
    public Instant instant() {
        return time.instant();
    }

    @Override
    public double random() {
        return time.random();
    }

    @Override
    public void start(String name, Runnable task) {
        time.start(name, task);
    }

    @Override
    public void await(Duration limit, CompletableFuture<?>... events) {
        time.await(limit, events);
    }

    @Override
    public void repeat(String name, Duration interval, BooleanSupplier task) {
        time.repeat(name, interval, () -> isSuspended || task.getAsBoolean());
    }
}
