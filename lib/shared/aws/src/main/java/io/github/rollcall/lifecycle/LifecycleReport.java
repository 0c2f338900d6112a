package io.github.rollcall.lifecycle;

import io.github.rollcall.lifecycle.Presence.Absent;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Status.Level;
import io.github.rollcall.process.Status.Notice;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Presents the notices and hooks on the status page and as metrics. Thread-safe.
 *
 * <p>If several notices apply, the first of {@code spot}, {@code scale-in}, {@code maintenance} and {@code rebalance} is shown.
 */
@NullMarked
final class LifecycleReport {
    private final NoticeReader reader;
    private final List<HookClient> hooks;

    LifecycleReport(NoticeReader reader, List<HookClient> hooks) {
        this.reader = reader;
        this.hooks = hooks;
    }

    List<Notice> notices() {
        List<Notice> notices = new ArrayList<>();
        if (reader.reading().presence() instanceof Absent absent) {
            notices.add(new Notice(Level.WARNING, "This instance is " + absent.describe() + ".", ""));
        }
        RollcallException unread = reader.failure();
        if (unread != null) {
            notices.add(new Notice(level(unread), "Notices cannot be read: " + unread.getMessage() + ".", ""));
        }
        for (HookClient hook : hooks) {
            RollcallException failure = hook.failure();
            if (failure != null) {
                notices.add(new Notice(
                        level(failure),
                        "The lifecycle hook " + hook.hook().name() + " cannot be used: " + failure.getMessage() + ".",
                        failure.isTransient() ? "" : "Correct the hook or the IAM policy. No restart is needed."));
            }
        }
        return notices;
    }

    private static Level level(RollcallException failure) {
        return failure.isTransient() ? Level.WARNING : Level.ERROR;
    }

    void addTo(Metrics metrics) {
        if (!reader.isEnabled()) {
            return;
        }
        metrics.gauge(
                "rollcall_lifecycle_absent",
                "1 for the reason for which the instance is absent",
                new Metrics.Each<>("reason", reader::leaveOn, Reason::toString),
                reason -> reader.reading().presence() instanceof Absent absent && absent.reason() == reason ? 1 : 0);
        metrics.gauge(
                "rollcall_lifecycle_deadline_timestamp_seconds",
                "When EC2 will act on the current notice, or 0 if no time is announced",
                () -> reader.reading().presence() instanceof Absent absent && absent.deadline() != null
                        ? (double) absent.deadline().getEpochSecond()
                        : 0);
        metrics.gauge(
                "rollcall_lifecycle_metadata_up",
                "1 if the last poll of the metadata service succeeded",
                () -> reader.failure() == null ? 1 : 0);
        metrics.gauge(
                "rollcall_lifecycle_hook_failing",
                "1 if the last check or call for the lifecycle hook failed",
                new Metrics.Each<>("hook", () -> hooks, hook -> hook.hook().name()),
                hook -> hook.failure() == null ? 0 : 1);
    }

    boolean warnIfLate(Duration needed, String advice, Instant now) {
        if (reader.reading().presence() instanceof Absent absent && absent.deadline() != null && !needed.isZero()) {
            Duration left = Duration.between(now, absent.deadline());
            if (needed.compareTo(left) > 0) {
                Log.of("lifecycle")
                        .warn(
                                "the drain cannot finish before the deadline: it takes up to "
                                        + Durations.format(needed)
                                        + ", and " + Durations.format(left.isNegative() ? Duration.ZERO : left)
                                        + " remain; "
                                        + advice,
                                "reason",
                                absent.reason(),
                                "deadline",
                                absent.deadline());
                return true;
            }
        }
        return false;
    }

    @Nullable
    String notReadyBecause() {
        return reader.reading().presence() instanceof Absent absent ? absent.describe() : null;
    }
}
