package io.github.rollcall.script.internal;

import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Reason;
import io.github.rollcall.script.Notice;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Waits for a Spot notice or a scale-in. Unlike {@link Lifecycle#awaitNotice}, this wait can be interrupted. */
@NullMarked
public final class Notices {
    /** The lifecycle polls the metadata service on its own thread. This interval only reads its result. */
    private static final Duration INTERVAL = Duration.ofMillis(50);

    private Notices() {}

    /** Fails if there is no metadata service at the start. A later outage is logged, and the wait continues. */
    public static Notice await(InstanceMetadataClient metadata) {
        metadata.identity();
        Shutdown shutdown = Shutdown.byCode();
        try (Lifecycle lifecycle = LeaveOptions.lifecycle(metadata, Set.of(Reason.SPOT, Reason.SCALE_IN))) {
            lifecycle.start(shutdown, presence -> {});
            while (true) {
                if (lifecycle.presence() instanceof Presence.Absent absent) {
                    return new Notice(
                            absent.reason().toString(), absent.detail(), Optional.ofNullable(absent.deadline()));
                }
                shutdown.throwFailure();
                shutdown.sleep(INTERVAL);
                if (Thread.currentThread().isInterrupted()) {
                    throw new RollcallException(ExitCode.TEMPORARY, "interrupted");
                }
            }
        }
    }
}
