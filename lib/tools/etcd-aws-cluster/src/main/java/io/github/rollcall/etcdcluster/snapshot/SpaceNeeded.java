package io.github.rollcall.etcdcluster.snapshot;

import org.jspecify.annotations.NullMarked;

/** The free disk space that each operation needs for a database of a given size, in bytes. */
@NullMarked
public final class SpaceNeeded {
    /** The size of two of etcd's log files. A member often shares the disk, and crashes if it is full. */
    public static final long RESERVE = 128L << 20;

    private SpaceNeeded() {}

    /** Returns the space for one copy, which is a snapshot or the data of a new member. */
    public static long forCopy(long size) {
        return size + RESERVE;
    }

    /** Returns the space for a downloaded backup and for the data that is restored from it. */
    public static long forRestore(long size) {
        return 2 * size + RESERVE;
    }

    /** Returns the space for a restore beside a running member. */
    public static long forDrill(long size) {
        return forRestore(size) + RESERVE;
    }
}
