package io.github.rollcall.etcd;

import java.net.URI;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The cause that {@link EtcdCalls} attaches to the status of a failed call. Its message explains the failure to the user. */
@NullMarked
final class CallFailure extends Exception {
    private static final long serialVersionUID = 1;

    /** The endpoint at which the call failed. */
    final URI endpoint;

    /** Whether etcd may have applied the request. */
    final boolean mayBeDone;

    CallFailure(URI endpoint, boolean mayBeDone, String reason, @Nullable Throwable cause) {
        super(reason, cause);
        this.endpoint = endpoint;
        this.mayBeDone = mayBeDone;
    }
}
