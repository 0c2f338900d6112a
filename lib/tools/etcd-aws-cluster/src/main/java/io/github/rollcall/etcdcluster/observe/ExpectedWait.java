package io.github.rollcall.etcdcluster.observe;

import org.jspecify.annotations.NullMarked;

/** The cause of a failure that is part of a healthy start. Such a failure is not logged as a warning. */
@NullMarked
public final class ExpectedWait extends Exception {
    private static final long serialVersionUID = 1;

    ExpectedWait() {
        super("waiting for other instances", null, false, false);
    }
}
