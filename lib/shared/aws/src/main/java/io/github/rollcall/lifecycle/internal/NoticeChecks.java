package io.github.rollcall.lifecycle.internal;

import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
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
     * Returns true if a check must compare the drain with a Spot notice. A daemon's default does not count, because it also applies to
     * On-Demand Instances.
     */
    public static boolean namesSpot(LeaveOptions leave) {
        return leave.isGiven() && leave.reasons().contains(Reason.SPOT);
    }

    /** Adds a row for each notice that the options need. For {@code --instance-id}, hooks can read the state from Auto Scaling instead. */
    public static void add(Checklist list, IdentityOptions identity, LeaveOptions leave, HookOptions hooks) {
        Set<Reason> forHooks = identity.isInstanceIdGiven()
                ? Set.of()
                : HookNotices.of(hooks.launchHook(), hooks.terminationHook()).read();
        Set<Reason> reasons = EnumSet.noneOf(Reason.class);
        reasons.addAll(leave.reasons());
        reasons.addAll(forHooks);
        if (reasons.isEmpty()) {
            return;
        }
        InstanceMetadataClient metadata = identity.metadata();
        // Only a working metadata service makes the absence of a notice meaningful.
        Fact<String> service =
                list.find("notices", () -> ownId(metadata), id -> Finding.ok("read for the instance " + id));
        for (Reason reason : reasons) {
            boolean isRequested = leave.isGiven() || forHooks.contains(reason);
            list.add(
                    "notice " + reason,
                    service,
                    id -> isRequested
                            ? describe(reason, metadata.readWithRetries(NoticePaths.of(reason)))
                            : describeDefault(reason, metadata));
        }
    }

    /** Nobody has asked for this notice, so the instance need not be in a group, and a proxy may deny the path. */
    private static Finding describeDefault(Reason reason, InstanceMetadataClient metadata) {
        try {
            return readable(metadata.readWithRetries(NoticePaths.of(reason)));
        } catch (RollcallException e) {
            return Finding.warning(
                    e.problem() + "; this notice would be missed", "see docs/lifecycle.md#troubleshooting");
        }
    }

    private static String ownId(InstanceMetadataClient metadata) {
        try {
            return metadata.identity().id();
        } catch (RollcallException e) {
            throw RollcallException.withRemedy(e.exit(), e.problem(), "see docs/lifecycle.md#troubleshooting", e);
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
        return readable(document);
    }

    private static Finding readable(Optional<String> document) {
        return Finding.ok(document.filter(text -> !text.equals("[]"))
                .map(text -> "can be read, and is " + Printable.quote(text))
                .orElse("can be read; there is no notice now"));
    }
}
