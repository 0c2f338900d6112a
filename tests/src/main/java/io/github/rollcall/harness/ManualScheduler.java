package io.github.rollcall.harness;

import io.github.rollcall.tool.ReconcileQueue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Executor;

/** Time and threads of a test: nothing happens until the test says so. */
public final class ManualScheduler implements ReconcileQueue.Scheduler {
    private record Alarm(long due, long order, Runnable task) {}

    private final Queue<Alarm> alarms =
            new PriorityQueue<>(Comparator.comparingLong(Alarm::due).thenComparingLong(Alarm::order));
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final List<Integer> executors = new ArrayList<>();
    private long now = Long.MAX_VALUE - 1_000_000;
    private long order;

    @Override
    public long nanoTime() {
        return now;
    }

    @Override
    public void after(Duration delay, Runnable task) {
        alarms.add(new Alarm(delay.toNanos() + now - Long.MAX_VALUE, order++, task));
    }

    @Override
    public Executor atMost(int threads) {
        executors.add(threads);
        return tasks::add;
    }

    /** How many threads each executor was asked for with; all are this one. */
    public List<Integer> executors() {
        return executors;
    }

    /** How many workers have been asked for and not run. */
    public int waiting() {
        return tasks.size();
    }

    /** Runs one worker to its end. */
    public void runOne() {
        tasks.remove().run();
    }

    /** Runs what is to be run now, and what comes of it. */
    public void runAll() {
        while (!tasks.isEmpty()) {
            runOne();
        }
    }

    /** Time passes: what is due is run at its time. */
    public void pass(Duration time) {
        long until = time.toNanos() + now - Long.MAX_VALUE;
        runAll();
        while (!alarms.isEmpty() && alarms.peek().due <= until) {
            Alarm next = alarms.remove();
            now = next.due + Long.MAX_VALUE;
            next.task.run();
            runAll();
        }
        now = until + Long.MAX_VALUE;
    }
}
