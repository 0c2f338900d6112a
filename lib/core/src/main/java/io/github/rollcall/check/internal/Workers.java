package io.github.rollcall.check.internal;

import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.MissingDependency;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Runs checks concurrently, and turns every way in which a check can end into a finding. Thread-safe. */
@NullMarked
final class Workers implements AutoCloseable {
    /** This stays below the burst of 20 registrations that Elastic Load Balancing allows. */
    private static final int CONCURRENCY = 12;

    private final Duration timeLimit;
    private final ExecutorService supervisors = Executors.newFixedThreadPool(CONCURRENCY, new DaemonThreads("checks"));
    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();
    private final Log log = Log.of("check");

    Workers(Duration timeLimit) {
        this.timeLimit = timeLimit;
    }

    /** Queues a check. Its time limit starts when it runs. */
    <T> CompletableFuture<T> submit(Supplier<T> check, Function<Finding, T> onFailure) {
        return CompletableFuture.supplyAsync(() -> supervise(check, onFailure), supervisors);
    }

    void closeAtEnd(AutoCloseable resource) {
        resources.push(resource);
    }

    @Override
    public void close() {
        supervisors.shutdownNow();
        for (AutoCloseable resource : resources) {
            try {
                resource.close();
            } catch (Exception e) {
                log.trace(e);
            }
        }
    }

    /** Waits for two thirds of the time limit, which leaves the calling check time to report the failure. */
    <T> T attempt(Supplier<T> request) {
        try {
            return within(timeLimit.multipliedBy(2).dividedBy(3), request);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RollcallException known ? known : new CompletionException(e.getCause());
        }
    }

    private <T> T supervise(Supplier<T> check, Function<Finding, T> onFailure) {
        try {
            return within(timeLimit, check);
        } catch (ExecutionException e) {
            return onFailure.apply(failure(e));
        }
    }

    /** The work has its own thread, because a thread that is blocked on a socket cannot be interrupted. */
    private static <T> T within(Duration limit, Supplier<T> work) throws ExecutionException {
        FutureTask<T> task = new FutureTask<>(work::get);
        new DaemonThreads("check").newThread(task).start();
        try {
            return task.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | InterruptedException e) {
            task.cancel(true);
            throw new ExecutionException(Diagnosis.noConnection("no result within " + Durations.format(limit), null));
        }
    }

    private Finding failure(ExecutionException thrown) {
        log.trace(thrown);
        if (thrown.getCause() instanceof RollcallException known) {
            return Finding.failed(known);
        }
        return MissingDependency.explain(thrown)
                .map(explanation -> Finding.failed(ExitCode.CONFIG, explanation, "add the dependency to the script"))
                .orElseGet(() -> Finding.failed(
                        ExitCode.SOFTWARE, "internal error: " + thrown.getCause(), "run with -vv for a stack trace"));
    }
}
