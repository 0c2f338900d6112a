package io.github.rollcall.harness;

import io.github.rollcall.tool.ReconcileQueue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;

/** Connects a work queue to a {@link Simulation}. The workers run on the test's thread, and only when the test says so. */
public final class ManualScheduler implements ReconcileQueue.Scheduler {
    /** The time overflows after one millisecond, as {@link System#nanoTime()} may. */
    private static final long ORIGIN = Long.MAX_VALUE - 1_000_000;

    private final Simulation time = new Simulation();
    private final Deque<Runnable> workers = new ArrayDeque<>();
    private final List<Integer> executors = new ArrayList<>();

    @Override
    public long nanoTime() {
        return ORIGIN + time.nanoTime();
    }

    @Override
    public void after(Duration delay, Runnable task) {
        time.after(delay, () -> {
            task.run();
            runAll();
        });
    }

    @Override
    public Executor atMost(int threads) {
        executors.add(threads);
        return workers::add;
    }

    /** Returns the number of threads that was requested for each executor. */
    public List<Integer> executors() {
        return executors;
    }

    /** Returns the number of workers that have not run yet. */
    public int waiting() {
        return workers.size();
    }

    /** Runs one worker to its end. */
    public void runOne() {
        workers.remove().run();
    }

    /** Runs the waiting workers, and the workers that they start. */
    public void runAll() {
        while (!workers.isEmpty()) {
            runOne();
        }
    }

    /** Lets time pass, and runs each task when it is due. */
    public void pass(Duration length) {
        runAll();
        time.sleep(length);
    }
}
