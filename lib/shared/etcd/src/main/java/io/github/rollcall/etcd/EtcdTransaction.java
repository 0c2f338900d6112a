package io.github.rollcall.etcd;

import static io.github.rollcall.etcd.EtcdConnection.bytes;

import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A transaction of etcd's: if all that is compared holds, all that is asked for is done, else nothing. Not thread-safe. */
public final class EtcdTransaction {
    /** How many operations to put in one at most: etcd takes 128 by default, and nested ones count against that. */
    public static final int MOST = 100;

    private final EtcdConnection etcd;
    private final List<Cmp> comparisons = new ArrayList<>();
    private final List<Op> operations = new ArrayList<>();
    private final List<Op> otherwise = new ArrayList<>();

    EtcdTransaction(EtcdConnection etcd) {
        this.etcd = etcd;
    }

    /** What came of it. @param revision etcd's; that of the keys that were put, if it succeeded @param found by {@link #elseGet} */
    public record Result(boolean succeeded, long revision, Optional<EtcdEntry> found) {}

    /** If the key is not there. */
    public EtcdTransaction ifAbsent(String key) {
        return ifCreatedAt(key, 0);
    }

    /** If the key was created at this revision; 0 if it is not there. */
    public EtcdTransaction ifCreatedAt(String key, long revision) {
        comparisons.add(new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.createRevision(revision)));
        return this;
    }

    /** If the key was last put at this revision. */
    public EtcdTransaction ifPutAt(String key, long revision) {
        comparisons.add(new Cmp(bytes(key), Cmp.Op.EQUAL, CmpTarget.modRevision(revision)));
        return this;
    }

    /** Puts a key without a lease. */
    public EtcdTransaction put(String key, String value) {
        return put(key, value, 0);
    }

    /** Puts a key. @param lease the lease's id, or 0 for none */
    public EtcdTransaction put(String key, String value, long lease) {
        operations.add(Op.put(
                bytes(key), bytes(value), PutOption.builder().withLeaseId(lease).build()));
        return this;
    }

    /** Deletes a key, which need not be there. */
    public EtcdTransaction delete(String key) {
        operations.add(Op.delete(bytes(key), DeleteOption.DEFAULT));
        return this;
    }

    /** Deletes all keys that begin with {@code prefix}, which must not be empty. */
    public EtcdTransaction deleteAll(String prefix) {
        operations.add(
                Op.delete(bytes(prefix), DeleteOption.builder().isPrefix(true).build()));
        return this;
    }

    /** Does another transaction within this one, on its own conditions. */
    public EtcdTransaction then(EtcdTransaction nested) {
        operations.add(Op.txn(
                nested.comparisons.toArray(Cmp[]::new),
                nested.operations.toArray(Op[]::new),
                nested.otherwise.toArray(Op[]::new)));
        return this;
    }

    /** If what is compared does not hold, finds what there is instead. */
    public EtcdTransaction elseGet(String key) {
        otherwise.add(Op.get(bytes(key), GetOption.DEFAULT));
        return this;
    }

    /** Has it done. @throws RollcallException as {@link EtcdConnection} */
    public Result commit() {
        TxnResponse answer = send();
        return new Result(
                answer.isSucceeded(),
                answer.getHeader().getRevision(),
                answer.getGetResponses().stream()
                        .flatMap(get -> get.getKvs().stream())
                        .map(EtcdEntry::of)
                        .findFirst());
    }

    TxnResponse send() {
        return etcd.ask(c -> c.getKVClient()
                .txn()
                .If(comparisons.toArray(Cmp[]::new))
                .Then(operations.toArray(Op[]::new))
                .Else(otherwise.toArray(Op[]::new))
                .commit());
    }
}
