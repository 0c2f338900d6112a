package io.github.rollcall.clustercron;

import static java.util.Collections.max;
import static java.util.Collections.min;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One run's claim to a {@link CronSlot}. The claim is a key in etcd that is created if it is absent. The command may start only
 * after etcd has acknowledged the key, and from then on no other node takes the slot. Every step is safe to repeat after a lost
 * response. Not thread-safe.
 */
@NullMarked
final class SlotClaim {
    /** Giving up on a claim that etcd may have stored loses the slot for all nodes, so it is retried for longer. */
    private static final Duration RETRY_CLAIM_FOR = Duration.ofMinutes(1);

    private static final Duration STANDBY_POLL = Duration.ofSeconds(2);

    /** The value of the key. Nodes of version 0.1.0 read {@code run}, {@code instance} and {@code started}. */
    private record Value(
            String run, String instance, long pid, Instant started, @Nullable Instant ended, @Nullable Integer exit) {}

    /** A claim that etcd has acknowledged. */
    private record Claimed(Value value, long createRevision) {}

    private final EtcdConnection etcd;
    private final CronSlot slot;
    private final String instance;
    private final Shutdown shutdown;
    private final Log log = Log.of("clustercron");
    /** The lease to revoke if the slot is released. It is null if there is nothing to release. */
    private @Nullable Lease releasable;

    private @Nullable Claimed claimed;

    SlotClaim(EtcdConnection etcd, CronSlot slot, String instance, Shutdown shutdown) {
        this.etcd = etcd;
        this.slot = slot;
        this.instance = instance;
        this.shutdown = shutdown;
    }

    /** Polls the slot until the given time. Returns false as soon as another node has the slot or a signal arrives. */
    boolean isFreeUntil(Instant opensAt) {
        while (true) {
            Duration left = max(List.of(Duration.ZERO, Duration.between(Instant.now(), opensAt)));
            Optional<EtcdEntry> holder =
                    EtcdRetry.within(left.plus(EtcdRetry.USUAL), shutdown).get(() -> etcd.get(slot.key()));
            if (holder.isPresent() || left.isZero()) {
                holder.ifPresent(this::logTaken);
                return holder.isEmpty();
            }
            if (!shutdown.sleepUnlessStopped(min(List.of(left, STANDBY_POLL)))) {
                return false;
            }
        }
    }

    private void logTaken(EtcdEntry by) {
        log.info("slot is taken", "job", slot.job(), "slot", slot.begin(), "by", by.value());
    }

    /**
     * Claims the slot if it is free.
     *
     * @return false if another run has the slot
     * @throws RollcallException if etcd does not respond
     */
    boolean claim() {
        Duration retryFor = min(List.of(Duration.between(Instant.now(), slot.latestStart()), RETRY_CLAIM_FOR));
        Lease lease = EtcdRetry.within(retryFor, shutdown).get(() -> Lease.grant(etcd, slot.retention()));
        releasable = lease;
        long pid = ProcessHandle.current().pid();
        Value value = new Value(Long.toHexString(lease.id()), instance, pid, StoredJson.now(), null, null);
        EtcdTransaction ifFree = etcd.transaction()
                .ifAbsent(slot.key())
                .put(slot.key(), StoredJson.write(value), lease.id())
                .elseGet(slot.key());
        EtcdTransaction.Result result = EtcdRetry.within(retryFor, shutdown).get(ifFree::commit);
        // If the response to an earlier attempt was lost, the key exists and has our lease.
        Optional<EtcdEntry> other = result.found().filter(key -> key.lease() != lease.id());
        if (!result.succeeded() && (other.isPresent() || result.found().isEmpty())) {
            other.ifPresent(this::logTaken);
            return false;
        }
        claimed =
                new Claimed(value, result.found().map(EtcdEntry::createRevision).orElse(result.revision()));
        return true;
    }

    /** Runs the command in the claimed slot. The slot can be released afterwards only if the command did not start. */
    RunResult run(Supplier<RunResult> command) {
        Lease lease = releasable;
        // If the JVM throws an Error, the command may have started, so the slot must stay taken.
        releasable = null;
        log.info("has the slot", "job", slot.job(), "slot", slot.begin());
        RunResult result = command.get();
        if (!result.hasStarted()) {
            releasable = lease;
        }
        return result;
    }

    /** Adds the exit code to the slot's key, unless an operator has deleted the key to let another node run the job. */
    void recordEnd(RunResult result, EtcdRetry retry) {
        Claimed ours = claimed;
        if (ours == null || !result.hasStarted()) {
            return;
        }
        Value start = ours.value();
        String end = StoredJson.write(new Value(
                start.run(), start.instance(), start.pid(), start.started(), StoredJson.now(), result.exit()));
        retry.runOrWarn("could not record the end of the run", () -> etcd.transaction()
                .ifCreatedAt(slot.key(), ours.createRevision())
                .put(slot.key(), end, Lease.grant(etcd, slot.retention()).id())
                .commit());
    }

    /** Frees the slot for other nodes if this run claimed it and did not start the command. */
    void releaseIfUnused(EtcdRetry retry) {
        if (releasable != null) {
            retry.runOrWarn("could not release the slot", releasable::revoke);
            releasable = null;
        }
    }
}
