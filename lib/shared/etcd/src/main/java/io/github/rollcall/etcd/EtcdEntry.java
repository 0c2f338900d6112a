package io.github.rollcall.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.KeyValue;
import java.nio.charset.StandardCharsets;

/** A key of etcd's with its value. Immutable. @param lease the id of the lease that it hangs on, or 0 */
public record EtcdEntry(String key, String value, long createRevision, long modRevision, long lease) {
    static EtcdEntry of(KeyValue kv) {
        return new EtcdEntry(
                text(kv.getKey()), text(kv.getValue()), kv.getCreateRevision(), kv.getModRevision(), kv.getLease());
    }

    static String text(ByteSequence bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
