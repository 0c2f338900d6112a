package io.github.rollcall.loadbalancer.internal;

import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/** The cause of an error about a target group that exists, but whose type of targets excludes the instance. */
@NullMarked
public final class UnsuitableGroup extends Exception {
    private static final long serialVersionUID = 1;

    /** Creates the cause, whose error has the message. */
    public UnsuitableGroup() {}

    /** Returns true if the error has this cause. */
    public static boolean isCauseOf(RollcallException error) {
        return error.getCause() instanceof UnsuitableGroup;
    }
}
