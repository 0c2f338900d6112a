package io.github.rollcall.lbmanager.replica;

import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.reconcile.ManagedRecord;
import io.github.rollcall.lbmanager.reconcile.ReconcileLoop;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.ReconcileQueue;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Runs the loop while this replica is the leader and knows the current keys. After an election or an etcd reset, it verifies the
 * keys, loads lbmanager's records from etcd and then resumes the loop. The verification is needed because this replica may have
 * been cut off from etcd while the previous leader acted on newer keys. It is thread-safe.
 */
@NullMarked
public final class Activation implements Leadership.Listener {
    /** One attempt to become active. An attempt that is no longer the current one has no effect. */
    private static final class Attempt {}

    private final ReconcileLoop loop;
    private final Consumer<Runnable> catchUp;
    private final Supplier<Map<LoadBalancerId, ManagedRecord>> records;
    private final Runnable onActive;
    private final ReconcileQueue<Attempt> attempts;
    private final OutageLog outage = new OutageLog(Log.of("lbmanager"));

    /** The value is empty while this replica is not the leader. */
    private Optional<Attempt> current = Optional.empty();

    /**
     * Creates an activation that waits for an election.
     *
     * @param catchUp runs an action once the watch has all current keys
     * @param records loads the managed load balancers from etcd. It may block and throw a {@link RollcallException}.
     * @param onActive runs each time the loop has been resumed
     */
    public Activation(
            ReconcileLoop loop,
            Consumer<Runnable> catchUp,
            Supplier<Map<LoadBalancerId, ManagedRecord>> records,
            Runnable onActive,
            ReconcileQueue.Scheduler scheduler) {
        this.loop = loop;
        this.catchUp = catchUp;
        this.records = records;
        this.onActive = onActive;
        attempts = new ReconcileQueue<>(1, attempt -> "", this::activate, scheduler);
    }

    @Override
    public synchronized void elected() {
        loop.pause();
        Attempt attempt = new Attempt();
        current = Optional.of(attempt);
        catchUp.accept(() -> attempts.add(attempt));
    }

    @Override
    public synchronized void deposed() {
        loop.pause();
        current = Optional.empty();
    }

    /** The etcd cluster was replaced or restored, so the records have to be loaded again. */
    public synchronized void etcdReset() {
        if (current.isPresent()) {
            elected();
        }
    }

    private Optional<Duration> activate(Attempt attempt) {
        try {
            if (isCurrent(attempt) && resume(attempt, records.get())) {
                outage.recovered();
                onActive.run();
            }
            return Optional.empty();
        } catch (RollcallException e) {
            if (!isCurrent(attempt)) {
                return Optional.empty();
            }
            outage.failed(e);
            return Optional.of(loop.backoff().delay(RetryPolicies.SERVICE, outage.failures()));
        }
    }

    private synchronized boolean isCurrent(Attempt attempt) {
        return current.equals(Optional.of(attempt));
    }

    private synchronized boolean resume(Attempt attempt, Map<LoadBalancerId, ManagedRecord> managed) {
        if (isCurrent(attempt)) {
            loop.resume(managed);
        }
        return isCurrent(attempt);
    }
}
