package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.lifecycle.Reason;
import org.jspecify.annotations.NullMarked;

/** Names the documents in which the metadata service publishes the notices. */
@NullMarked
public final class NoticePaths {
    private NoticePaths() {}

    /** Returns the path of a reason's document below {@code /latest/meta-data/}. */
    public static String of(Reason reason) {
        return switch (reason) {
            case SPOT -> "spot/instance-action";
            case SCALE_IN -> "autoscaling/target-lifecycle-state";
            case MAINTENANCE -> "events/maintenance/scheduled";
            case REBALANCE -> "events/recommendations/rebalance";
        };
    }
}
