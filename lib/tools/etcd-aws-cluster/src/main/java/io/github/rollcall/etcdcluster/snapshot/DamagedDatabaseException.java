package io.github.rollcall.etcdcluster.snapshot;

import org.jspecify.annotations.NullMarked;

/** Reports that a file is not a usable etcd database. The message names the first fault that was found. */
@NullMarked
public final class DamagedDatabaseException extends Exception {
    private static final long serialVersionUID = 1;

    DamagedDatabaseException(String fault) {
        super(fault);
    }
}
