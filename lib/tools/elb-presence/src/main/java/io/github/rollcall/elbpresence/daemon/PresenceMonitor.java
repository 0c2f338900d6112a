package io.github.rollcall.elbpresence.daemon;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.elbpresence.registration.Activity;
import io.github.rollcall.elbpresence.registration.TargetRegistration;
import io.github.rollcall.elbpresence.targets.Failure;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Monitored;
import io.github.rollcall.process.Status;
import io.github.rollcall.process.Status.Level;
import io.github.rollcall.tool.Shutdown;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Presents the daemon's state for {@code --http}. Thread-safe. */
@NullMarked
public final class PresenceMonitor implements Monitored {
    private final PresenceDaemon daemon;
    private final Lifecycle lifecycle;
    private final Map<String, LongAdder> awsCalls;
    private final Shutdown shutdown;
    private final ChangeHistory changes;

    public PresenceMonitor(
            PresenceDaemon daemon,
            Lifecycle lifecycle,
            Map<String, LongAdder> awsCalls,
            Shutdown shutdown,
            ChangeHistory changes) {
        this.daemon = daemon;
        this.lifecycle = lifecycle;
        this.awsCalls = awsCalls;
        this.shutdown = shutdown;
        this.changes = changes;
    }

    @Override
    public @Nullable String notReadyBecause() {
        if (isLeaving()) {
            return "stopping";
        }
        String notice = lifecycle.notReadyBecause();
        if (notice != null) {
            return notice;
        }
        String reasons = daemon.activities().stream()
                .filter(activity ->
                        !(activity instanceof TargetRegistration registration && registration.isConfirmedInService()))
                .map(activity -> activity.target().label() + ": " + healthOrFailure(activity))
                .collect(Collectors.joining("\n"));
        return reasons.isEmpty() ? null : reasons;
    }

    private boolean isLeaving() {
        return shutdown.isRequested() && daemon.turnWait().isEmpty();
    }

    private static String healthOrFailure(Activity activity) {
        Failure failure = activity.failure();
        if (failure != null) {
            return failure.message();
        }
        Target target = activity.target();
        return activity.cordon()
                .map(Cordon::describe)
                .orElseGet(() -> target.health().word() + (target.isInService() ? ", to be confirmed" : ""));
    }

    @Override
    public Status status() {
        return new Status(
                shutdown.isRequested() ? "is stopping: " + shutdown.await() : "",
                Stream.concat(
                                daemon.turnWait().stream().map(text -> new Status.Notice(Level.OK, text, "")),
                                lifecycle.notices().stream())
                        .toList(),
                daemon.activities().stream().map(this::subject).toList(),
                changes.newestFirst());
    }

    private Status.Subject subject(Activity activity) {
        Failure failure = activity.failure();
        MemberHealth health = activity.target().health();
        Level level = level(health, failure);
        boolean isMissing = failure != null && AwsErrors.isNotFound(failure.why());
        List<Status.Member> members = health.member() == null || isMissing
                ? List.of()
                : List.of(new Status.Member(
                        health.member().toString(),
                        !isLeaving() && activity.cordon().isEmpty() && lifecycle.presence() instanceof Presence.Present,
                        health.state() == State.UNKNOWN ? null : health.isRegistered(),
                        level,
                        health.state().words(),
                        health.words()));
        return new Status.Subject(
                activity.target().label(),
                level,
                activity.cordon().map(Cordon::describe).orElseGet(() -> summary(health, failure)),
                members,
                failure == null ? "" : failure.message(),
                failure == null ? null : failure.retryAt());
    }

    private static String summary(MemberHealth health, @Nullable Failure failure) {
        if (failure != null && AwsErrors.isNotFound(failure.why())) {
            return "not found";
        }
        if (health.member() == null) {
            return failure == null ? health.word() : "unknown";
        }
        return health.state().words();
    }

    private static Level level(MemberHealth health, @Nullable Failure failure) {
        if (health.state() == State.UNUSED || (failure != null && !failure.why().isTransient())) {
            return Level.ERROR;
        }
        return failure == null && health.state() == State.IN_SERVICE ? Level.OK : Level.WARNING;
    }

    @Override
    public void addTo(Metrics metrics) {
        List<Target> targets =
                daemon.activities().stream().map(Activity::target).toList();
        Metrics.Each<Target> each = new Metrics.Each<>("target", () -> targets, Target::label);
        metrics.gauge(
                "rollcall_target_registered",
                "1 if seen as registered",
                each,
                target -> target.health().isRegistered() ? 1 : 0);
        metrics.gauge(
                "rollcall_target_in_service",
                "1 if in service, as last seen",
                each,
                target -> target.isInService() ? 1 : 0);
        metrics.gauge(
                "rollcall_target_last_seen_timestamp_seconds",
                "When AWS last responded for the target",
                each,
                target -> target.lastSeen().toEpochMilli() / 1_000.0);
        metrics.gauge(
                "rollcall_target_cordoned",
                "1 while a cordon keeps the instance out",
                new Metrics.Each<Activity>(
                        "target",
                        () -> List.copyOf(daemon.activities()),
                        activity -> activity.target().label()),
                activity -> activity.cordon().isPresent() ? 1 : 0);
        metrics.awsCalls(awsCalls);
        lifecycle.addTo(metrics);
    }
}
