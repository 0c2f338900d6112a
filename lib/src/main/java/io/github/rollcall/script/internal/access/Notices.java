package io.github.rollcall.script.internal.access;

import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.lifecycle.Reason;
import io.github.rollcall.script.Notice;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Waits for a Spot notice or a scale-in. */
@NullMarked
public final class Notices {
    private static final Duration FOREVER = ChronoUnit.CENTURIES.getDuration();

    private Notices() {}

    /** Fails if the notices cannot be read at the start. A later outage is logged, and the wait continues. */
    public static Notice await(InstanceMetadataClient metadata) {
        return LeaveOptions.lifecycle(metadata, Set.of(Reason.SPOT, Reason.SCALE_IN))
                .awaitNotice(FOREVER)
                .map(absent ->
                        new Notice(absent.reason().toString(), absent.detail(), Optional.ofNullable(absent.deadline())))
                .orElseThrow(() -> new RollcallException(ExitCode.TEMPORARY, "interrupted"));
    }
}
