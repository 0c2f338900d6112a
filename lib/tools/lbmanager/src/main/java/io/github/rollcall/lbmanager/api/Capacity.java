package io.github.rollcall.lbmanager.api;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import org.jspecify.annotations.NullMarked;

/** AWS's limits on the number of members, and the failures that report them. */
@NullMarked
public final class Capacity {
    /** The number of values that a Route 53 record set can hold. This limit cannot be raised. */
    public static final int RECORD_SET = 400;

    /** The default quota of instances in a classic load balancer. AWS raises it on request. */
    static final int CLASSIC = 1_000;

    private Capacity() {}

    /** Marks a failure as a lack of room if AWS has no error code for that. */
    private static final class NoRoom extends Exception {
        private static final long serialVersionUID = 1;
    }

    /** Returns true if a member was not registered because the load balancer is full. */
    public static boolean isNoRoom(RollcallException failure) {
        return failure.getCause() instanceof NoRoom || AwsErrors.isNoRoom(failure);
    }

    /** Returns the failure of an address that does not fit in its record set. */
    public static RollcallException recordSetIsFull() {
        return noRoom("the record set is full: Route 53 allows " + RECORD_SET + " addresses of each type per name");
    }

    static RollcallException noRoom(String message) {
        return new RollcallException(ExitCode.CONFIG, message, new NoRoom());
    }
}
