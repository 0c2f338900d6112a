package io.github.rollcall.etcdcluster.files;

import org.jspecify.annotations.NullMarked;

/** The fields of the protocol buffers in etcd's data directory. Each name starts with the name of its message. */
@NullMarked
enum ProtoField {
    // record.proto
    RECORD_TYPE(1),
    RECORD_DATA(3),

    // snap.proto
    SNAPSHOT_FILE_DATA(2),

    // raft.proto
    SNAPSHOT_DATA(1),
    ENTRY_TYPE(1),
    ENTRY_INDEX(3),
    ENTRY_DATA(4),
    CONF_CHANGE_TYPE(2),
    CONF_CHANGE_MEMBER_ID(3),
    CONF_CHANGE_CONTEXT(4),

    // etcdserver.proto
    METADATA_MEMBER_ID(1),
    METADATA_CLUSTER_ID(2),
    V2_REQUEST_METHOD(2),
    V2_REQUEST_PATH(3),
    V2_REQUEST_VALUE(4),

    // raft_internal.proto
    REQUEST_SET_ATTRIBUTES(1301),

    // membership.proto
    SET_ATTRIBUTES_MEMBER_ID(1),
    SET_ATTRIBUTES_VALUE(2),
    ATTRIBUTES_NAME(1),
    ATTRIBUTES_CLIENT_URLS(2);

    private final int number;

    ProtoField(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }
}
