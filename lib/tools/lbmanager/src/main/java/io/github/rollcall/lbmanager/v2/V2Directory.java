package io.github.rollcall.lbmanager.v2;

import org.jspecify.annotations.NullMarked;

/**
 * A directory in etcd's v2 API. It stays when its last key is deleted, so it tells the deletion of a key from that of the directory.
 *
 * @param cluster the ID of the cluster
 * @param depth the number of segments in its path
 * @param index the index at which it was created
 */
@NullMarked
public record V2Directory(String cluster, int depth, long index) {
    /** Returns a word that changes if a directory on the path of a key is created again. */
    String id() {
        return cluster + "/" + depth + "/" + index;
    }
}
