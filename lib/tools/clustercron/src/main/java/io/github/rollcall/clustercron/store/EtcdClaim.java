package io.github.rollcall.clustercron.store;

import io.github.rollcall.clustercron.command.RunResult;
import io.github.rollcall.clustercron.coordination.JobStore;
import io.github.rollcall.clustercron.history.RunIdentity;
import io.github.rollcall.clustercron.history.StoredJson;
import io.github.rollcall.clustercron.slot.Slot;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdEntry;
import io.github.rollcall.etcd.EtcdTransaction;
import io.github.rollcall.etcd.Lease;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A claim to a slot in etcd. Its keys are created in one transaction if all are absent, and share a lease. Not thread-safe. */
@NullMarked
final class EtcdClaim implements JobStore.Claim {
    /** The value of the keys. Nodes of version 0.1.0 read {@code run}, {@code instance} and {@code started}. */
    private record Value(
            String run,
            String instance,
            long pid,
            Instant started,
            @Nullable Instant ended,
            @Nullable Integer exit) {}

    /** A claim that etcd has acknowledged. */
    private record Claimed(Value value, long createRevision) {}

    private final EtcdConnection etcd;
    private final List<String> keys;
    private final Slot slot;
    private final RunIdentity run;
    private @Nullable Lease lease;
    private @Nullable Claimed claimed;

    EtcdClaim(EtcdConnection etcd, List<String> keys, Slot slot, RunIdentity run) {
        this.etcd = etcd;
        this.keys = keys;
        this.slot = slot;
        this.run = run;
    }

    /** Returns the keys of a slot. A slot with a local name also has the key that version 0.3.0 uses, to exclude such nodes. */
    static List<String> keysOf(Slot slot) {
        String byInstant = slot.span().key();
        return slot.localName()
                .map(name -> List.of(byInstant, "/clustercron/" + slot.job() + "/" + name))
                .orElse(List.of(byInstant));
    }

    /** Returns the first of the keys that exists. */
    static Optional<EtcdEntry> find(EtcdConnection etcd, List<String> keys) {
        return keys.stream().flatMap(key -> etcd.get(key).stream()).findFirst();
    }

    /** Returns true if the value of a key has an exit code, which only a run that has started its command adds. */
    static boolean hasResult(String value) {
        return StoredJson.tryRead(value, Value.class).map(Value::exit).isPresent();
    }

    @Override
    public Optional<String> take() {
        if (lease == null) {
            lease = Lease.grant(etcd, slot.span().retention());
        }
        long id = lease.id();
        Value value = new Value(Long.toHexString(id), run.instance(), run.pid(), StoredJson.now(), null, null);
        EtcdTransaction ifFree = etcd.transaction().elseGet(keys.getFirst());
        keys.forEach(key -> ifFree.ifAbsent(key).put(key, StoredJson.write(value), id));
        EtcdTransaction.Result result = ifFree.commit();
        if (result.succeeded()) {
            claimed = new Claimed(value, result.revision());
            return Optional.empty();
        }
        EtcdEntry existing = result.found()
                .or(() -> find(etcd, keys))
                .orElseThrow(() -> new RollcallException(ExitCode.TEMPORARY, "another run has just released the slot"));
        if (existing.lease() != id) {
            return Optional.of(existing.value());
        }
        // The response to an earlier attempt was lost.
        claimed = new Claimed(value, existing.createRevision());
        return Optional.empty();
    }

    /** Adds the exit code to the keys, unless an operator has deleted them to let another node run the job. */
    @Override
    public void recordEnd(RunResult result) {
        Claimed ours = claimed;
        if (ours == null) {
            return;
        }
        Value start = ours.value();
        String end = StoredJson.write(new Value(
                start.run(), start.instance(), start.pid(), start.started(), StoredJson.now(), result.exit()));
        long id = Lease.grant(etcd, slot.span().retention()).id();
        EtcdTransaction update = etcd.transaction();
        keys.forEach(key -> update.ifCreatedAt(key, ours.createRevision()).put(key, end, id));
        update.commit();
    }

    @Override
    public void release() {
        if (lease != null) {
            lease.revoke();
        }
    }
}
