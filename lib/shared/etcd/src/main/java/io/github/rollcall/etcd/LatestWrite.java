package io.github.rollcall.etcd;

import io.etcd.jetcd.Response;
import org.jspecify.annotations.NullMarked;

/**
 * The position of a client's latest write in the history of etcd.
 *
 * @param revision the highest revision that the client has written in this cluster. A cluster that is created again or restored
 *     can keep its ID, so a later write can have a lower revision.
 */
@NullMarked
record LatestWrite(long clusterId, long revision) {
    static final LatestWrite NONE = new LatestWrite(0, 0);

    LatestWrite after(Response.Header write) {
        long before = write.getClusterId() == clusterId ? revision : 0;
        return new LatestWrite(write.getClusterId(), Math.max(before, write.getRevision()));
    }

    /** Returns the revision above which a write is known to be newer. No write in another cluster is. */
    long revisionIn(long currentClusterId) {
        return currentClusterId == clusterId ? revision : Long.MAX_VALUE;
    }
}
