package io.github.rollcall.etcdcluster;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.tool.DaemonThreads;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.StartupPatience;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * What {@code etcd-aws-cluster} does. Each method ends at once when the shutdown is requested: nothing is printed
 * then, and what was begun goes on at the next start. Each throws a {@link RollcallException} when it is refused or its time is over,
 * and when the options do not fit together. Not thread-safe.
 *
 * @param me this instance, or null for {@link Mode#CLIENT}
 * @param patience how long it is retried what may pass
 */
public record EtcdClusterService(
        ClusterOptions options,
        EtcdOptions etcd,
        InstanceIdentity me,
        ScalingGroupReader groups,
        Duration patience,
        Shutdown shutdown) {
    private static final String TOOL = "etcd-aws-cluster";
    /** First nodes see each other's offers in time; see {@link ClusterJoiner}. */
    private static final RetryPolicies RETRY = new RetryPolicies(Duration.ofMillis(300), Duration.ofSeconds(2));

    /** What is to be done: this node started, removed or made a voting member, or the cluster only looked for. */
    public enum Mode {
        START,
        LEAVE,
        PROMOTE,
        CLIENT
    }

    /** Does it. @return what etcd is to be started with, or how clients reach the cluster; empty for a member that left or got its vote */
    public EtcdEnvironment run(Mode mode, StartupPatience startup) {
        StartupPatience atBoot = mode == Mode.START ? startup : new StartupPatience(Duration.ZERO);
        return observing(mode, (observer, joiner) -> untilDone(observer.log(), atBoot, joiner::run));
    }

    /**
     * Repeats what may pass for {@code --wait}; a refusal, and what may not be there yet at boot, as a group that was only just made or a
     * disk that is mounted late, for {@code --startup-patience}. The latter have a {@link NoSuchElementException} as their cause.
     */
    <T> T untilDone(DecisionLog log, StartupPatience startup, Supplier<T> attempt) {
        long begun = shutdown.nanoTime();
        return RETRY.retry(
                f -> {
                    Duration elapsed = Duration.ofNanos(shutdown.nanoTime() - begun);
                    boolean isRetried = f.isTransient()
                            ? elapsed.compareTo(patience) < 0
                            : startup.covers(f, f.getCause() instanceof NoSuchElementException, elapsed);
                    if (isRetried) {
                        log.report("not yet", f.getMessage());
                    }
                    return isRetried;
                },
                shutdown::sleepUnlessStopped,
                new OutageLog(Log.of(TOOL)),
                attempt);
    }

    /** Logs what was found and what would be done; changes nothing, and does not wait. @return the exit code */
    public int dryRun(Mode mode) {
        return observing(mode, (observer, joiner) -> {
            ClusterView view = observer.observe();
            Log.of(TOOL).info("found", "etcds", view.findings());
            return joiner.decide(view).exit();
        });
    }

    /** On a thread of its own, for a call to AWS or etcd cannot be cut short, and a stop is not to wait for it. */
    private <T> T observing(Mode mode, BiFunction<ClusterObserver, ClusterJoiner, T> work) {
        options.check();
        etcd.login();
        CompletableFuture<T> result = CompletableFuture.supplyAsync(
                () -> {
                    DecisionLog log = new DecisionLog(me == null ? TOOL : me.id());
                    // Closed by then: a JVM that ends waits 0.3 s for threads that wait for the network.
                    try (Prober prober = options.prober(etcd)) {
                        ClusterObserver observer = new ClusterObserver(
                                options, etcd.endpointsOfOption(), me, groups, prober, mode == Mode.START, log);
                        try (ClusterJoiner joiner = new ClusterJoiner(mode, observer, etcd, shutdown)) {
                            return work.apply(observer, joiner);
                        }
                    }
                },
                task -> new DaemonThreads(TOOL).newThread(task).start());
        shutdown.onRequest(() -> result.completeExceptionally(new RollcallException(
                ExitCode.TEMPORARY,
                "stopped by " + shutdown.await() + ": nothing is printed; what was begun goes on at the next start")));
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
