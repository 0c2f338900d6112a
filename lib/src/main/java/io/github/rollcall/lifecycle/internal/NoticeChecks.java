package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.lifecycle.Reason;
import io.github.rollcall.tool.Printable;
import io.github.rollcall.tool.RollcallException;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Checks that the notices on which an instance leaves can be read. */
@NullMarked
public final class NoticeChecks {
    private NoticeChecks() {}

    /**
     * Adds a row for each notice.
     *
     * @param reasons the values of {@code --leave-on}, and {@link Reason#SCALE_IN} if a hook is named
     */
    public static void add(Checklist list, InstanceMetadataClient metadata, Set<Reason> reasons) {
        if (reasons.isEmpty()) {
            return;
        }
        // Only a working metadata service makes the absence of a notice meaningful.
        Fact<String> service =
                list.find("notices", () -> ownId(metadata), id -> Finding.ok("read for the instance " + id));
        for (Reason reason : EnumSet.copyOf(reasons)) {
            list.add("notice " + reason, service, id -> describe(reason, metadata.readWithRetries(path(reason))));
        }
    }

    private static String ownId(InstanceMetadataClient metadata) {
        try {
            return metadata.identity().id();
        } catch (RollcallException e) {
            throw RollcallException.withRemedy(
                    e.exit(),
                    e.problem(),
                    "make the metadata service reachable, or use --leave-on none and no hook",
                    e);
        }
    }

    private static Finding describe(Reason reason, Optional<String> document) {
        if (reason == Reason.SCALE_IN) {
            return document.map(state -> Finding.ok("the target lifecycle state is " + Printable.quote(state)))
                    .orElseGet(
                            () -> Finding.warning(
                                    "the metadata service has no target lifecycle state",
                                    "check that the instance is in an Auto Scaling group; AWS can also omit the state after a stop and start"));
        }
        return Finding.ok(document.filter(text -> !text.equals("[]"))
                .map(text -> "can be read, and is " + Printable.quote(text))
                .orElse("can be read; there is no notice now"));
    }

    private static String path(Reason reason) {
        return switch (reason) {
            case SPOT -> "spot/instance-action";
            case SCALE_IN -> "autoscaling/target-lifecycle-state";
            case MAINTENANCE -> "events/maintenance/scheduled";
            case REBALANCE -> "events/recommendations/rebalance";
        };
    }
}
