package io.github.rollcall.harness;

import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

/**
 * Runs blocking code on a simulated clock. Each task has a thread, but only one of them runs at a time, and time passes
 * only while all of them wait. The same seed therefore replays the same run.
 *
 * <p>A task must wait only through this class or its {@link Host#shutdown}, and must not hold a monitor that another task
 * needs while it waits. A wait on the test's own thread runs the simulation.
 */
public final class Simulation implements AutoCloseable {
    /** The time of day at which every simulation starts. */
    public static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private static final long STACK_BYTES = 256 * 1024;

    private record Event(long due, long order, Runnable action) {}

    /** Unwinds the thread of a task whose host was killed. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    private final Random random;
    private final Queue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::due).thenComparingLong(Event::order));
    private final Semaphore schedulerTurn = new Semaphore(0);
    private final List<Host> hosts = new ArrayList<>();
    private final List<Runnable> rules = new ArrayList<>();
    private final Queue<Duration> sleeps = new ConcurrentLinkedQueue<>();
    private volatile long now;
    private long order;
    private Task running;
    private Throwable failure;

    /** Creates a simulation at time zero. */
    public Simulation(long seed) {
        random = new Random(seed);
    }

    /** Creates a simulation at time zero, for a test that does not depend on the seed. */
    public Simulation() {
        this(0);
    }

    /** Returns a new shutdown that uses the simulated clock, and whose sleeps are recorded. */
    public Shutdown shutdown() {
        return shutdown(code -> {});
    }

    /** Returns such a shutdown with an action that replaces the end of the process. */
    public Shutdown shutdown(IntConsumer halt) {
        return new Shutdown(
                this::nanoTime,
                (time, stopped) -> {
                    sleeps.add(time);
                    await(time, stopped);
                },
                halt);
    }

    /** Returns the sleeps of every {@link #shutdown} so far. */
    public List<Duration> sleeps() {
        return List.copyOf(sleeps);
    }

    /** Returns the simulated time, as {@link System#nanoTime()} does. */
    public long nanoTime() {
        return now;
    }

    /** Returns the simulated time since the start. */
    public Duration elapsed() {
        return Duration.ofNanos(now);
    }

    /** Returns the source of all randomness of this run. */
    public Random random() {
        return random;
    }

    /** Returns a new group of tasks that can be killed together, as the threads of one process are. */
    public Host host() {
        Host host = new Host();
        hosts.add(host);
        return host;
    }

    /** Runs an action after a delay. The action must not wait. */
    public void after(Duration delay, Runnable action) {
        events.add(new Event(now + Math.max(0, delay.toNanos()), order++, action));
    }

    /** Checks a rule after every step. The rule throws an AssertionError if it is violated. */
    public void checkAtEveryStep(Runnable rule) {
        rules.add(rule);
    }

    /** Sleeps in a task, or runs the simulation for this long if the test's thread calls it. */
    public void sleep(Duration time) {
        await(time);
    }

    /** Runs until the condition holds or the limit is reached, and returns whether the condition holds. */
    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        long end = now + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (events.isEmpty() || events.peek().due > end) {
                now = Math.max(now, end);
                return condition.getAsBoolean();
            }
            Event next = events.remove();
            now = next.due;
            next.action.run();
            if (failure != null) {
                throw new AssertionError("a task failed at " + elapsed() + ": " + failure, failure);
            }
            rules.forEach(Runnable::run);
        }
        return true;
    }

    private void await(Duration limit, CompletableFuture<?>... awaited) {
        BooleanSupplier isDone = () -> List.of(awaited).stream().anyMatch(CompletableFuture::isDone);
        Task task = running;
        if (task == null) {
            runUntil(isDone, limit);
            return;
        }
        task.checkAlive();
        if (limit.isNegative() || limit.isZero() || isDone.getAsBoolean()) {
            return;
        }
        long wait = task.waits;
        Runnable wake = () -> {
            if (task.waits == wait) {
                task.resume();
            }
        };
        if (limit.compareTo(Timeline.FOREVER) < 0) {
            after(limit, wake);
        }
        for (CompletableFuture<?> event : awaited) {
            var _ = event.whenComplete((result, error) -> after(Duration.ZERO, wake));
        }
        schedulerTurn.release();
        task.turn.acquireUninterruptibly();
        task.checkAlive();
    }

    /** Ends the threads of all tasks. */
    @Override
    public void close() {
        hosts.forEach(Host::kill);
    }

    private final class Task {
        private final Host host;
        private final Semaphore turn = new Semaphore(0);
        private long waits;

        Task(Host host) {
            this.host = host;
        }

        void checkAlive() {
            if (host.isKilled) {
                throw new Killed();
            }
        }

        void run(Runnable work) {
            turn.acquireUninterruptibly();
            try {
                checkAlive();
                work.run();
            } catch (RuntimeException | Error e) {
                failure = failure == null && !host.isKilled ? e : failure;
            } finally {
                host.tasks.remove(this);
                schedulerTurn.release();
            }
        }

        /** Lets this task run until it waits again or ends. */
        void resume() {
            waits++;
            running = this;
            turn.release();
            try {
                if (!schedulerTurn.tryAcquire(2, TimeUnit.MINUTES)) {
                    throw new AssertionError("a task is blocked outside the simulation, for example on a monitor");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("the simulation was interrupted", e);
            }
            running = null;
        }
    }

    /** The tasks of one simulated process. */
    public final class Host implements Timeline {
        private final Set<Task> tasks = new LinkedHashSet<>();
        private boolean isKilled;
        private Duration clockError = Duration.ZERO;

        private Host() {}

        /** Sets how far the time of day of this process is ahead of the true time. */
        public void clockError(Duration error) {
            clockError = error;
        }

        /** Returns a new shutdown that uses the simulated clock. */
        public Shutdown shutdown() {
            return Simulation.this.shutdown();
        }

        /** Ends every task where it waits, as SIGKILL does. Call it from the test's thread or from an action. */
        public void kill() {
            isKilled = true;
            List.copyOf(tasks).forEach(Task::resume);
        }

        @Override
        public void start(String name, Runnable work) {
            if (isKilled) {
                return;
            }
            Task task = new Task(this);
            tasks.add(task);
            Thread thread = new Thread(null, () -> task.run(work), name, STACK_BYTES);
            thread.setDaemon(true);
            thread.start();
            after(Duration.ZERO, () -> {
                if (task.waits == 0) {
                    task.resume();
                }
            });
        }

        @Override
        public void repeat(String name, Duration interval, BooleanSupplier task) {
            after(interval, () -> {
                if (!isKilled && task.getAsBoolean()) {
                    repeat(name, interval, task);
                }
            });
        }

        @Override
        public void await(Duration limit, CompletableFuture<?>... awaited) {
            Simulation.this.await(limit, awaited);
        }

        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public Instant instant() {
            return START.plusNanos(now).plus(clockError);
        }

        @Override
        public double random() {
            return random.nextDouble();
        }
    }
}
