package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.health.ClusterSurvey;
import io.github.rollcall.etcdcluster.health.SurveyReport;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.snapshot.Sizes;
import io.github.rollcall.etcdcluster.watch.LocalMember.Serving;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.process.Metrics;
import io.github.rollcall.process.Monitored;
import io.github.rollcall.process.Status;
import io.github.rollcall.process.Status.Level;
import io.github.rollcall.process.Status.Notice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Presents the state of {@code --watch} as a status page and as metrics. It makes no requests. Thread-safe. */
@NullMarked
public final class WatchReport implements Monitored {
    private final LocalMember local;
    private final SurveyReport survey;
    private final Coordination coordination;
    private final Optional<BackupSchedule> schedule;
    private final Defragmenter defragmenter;
    private final List<Task> tasks = new ArrayList<>();
    private final Lifecycle lifecycle;
    private final ChangeHistory history;
    private final AwsClients aws;

    public WatchReport(
            LocalMember local,
            ClusterSurvey survey,
            Coordination coordination,
            Optional<BackupSchedule> schedule,
            Defragmenter defragmenter,
            MemberCare care,
            Lifecycle lifecycle,
            ChangeHistory history,
            AwsClients aws) {
        this.local = local;
        this.survey = new SurveyReport(survey);
        this.coordination = coordination;
        this.schedule = schedule;
        this.defragmenter = defragmenter;
        this.lifecycle = lifecycle;
        this.history = history;
        this.aws = aws;
        schedule.ifPresent(backups -> tasks.addAll(backups.tasks()));
        tasks.addAll(care.tasks());
        tasks.add(defragmenter.task());
    }

    @Override
    public @Nullable String notReadyBecause() {
        LocalMember.Health health = local.health();
        return health instanceof Serving ? lifecycle.notReadyBecause() : health.describe();
    }

    @Override
    public Status status() {
        LocalMember.Health health = local.health();
        List<Notice> notices = new ArrayList<>(lifecycle.notices());
        List<Status.Subject> subjects = new ArrayList<>();
        if (health instanceof Serving serving) {
            serving.alarms()
                    .forEach(alarm -> notices.add(new Notice(
                            Level.ERROR,
                            "etcd has raised the alarm " + alarm + " and rejects writes.",
                            "Follow " + Runbooks.forAlarm(alarm) + " from its first step.")));
            subjects.add(cluster(serving));
        } else {
            subjects.add(subject("cluster", Level.WARNING, health.describe(), survey.members()));
        }
        notices.addAll(survey.notices());
        for (Task task : tasks) {
            task.failure()
                    .ifPresent(failure -> notices.add(new Notice(
                            failure.isTransient() ? Level.WARNING : Level.ERROR,
                            "The task " + task.name() + " failed: " + failure.getMessage() + ".",
                            "")));
        }
        defragmenter
                .withheld()
                .ifPresent(reason -> notices.add(new Notice(
                        Level.WARNING,
                        "A database is mostly unused space, but is not defragmented: " + reason + ".",
                        "")));
        subjects.add(schedule.map(WatchReport::backups)
                .orElseGet(() ->
                        subject("backups", Level.WARNING, "disabled, because --backup-url is not set", List.of())));
        return new Status(coordination.role(), notices, subjects, history.newestFirst());
    }

    @Override
    public List<Status.Fact> summary(Status status) {
        return schedule.flatMap(BackupSchedule::newest).stream()
                .map(backup -> Status.Fact.of("Newest backup", backup.time()))
                .toList();
    }

    @Override
    public void addTo(Metrics metrics) {
        metrics.gauge(
                "rollcall_etcd_member_serving",
                "1 if the local member votes and is part of a quorum",
                () -> local.health() instanceof Serving ? 1 : 0);
        metrics.gauge(
                "rollcall_etcd_coordinator",
                "1 on the node that takes backups, removes members and defragments",
                () -> coordination.isCoordinator() ? 1 : 0);
        whileServing(
                metrics,
                "rollcall_etcd_members",
                "The number of members",
                etcd -> etcd.members().size());
        whileServing(
                metrics,
                "rollcall_etcd_alarms",
                "The number of active etcd alarm types",
                etcd -> etcd.alarms().size());
        whileServing(metrics, "rollcall_etcd_database_size_bytes", "The size of the local member's database", etcd ->
                (double) etcd.report().size());
        whileServing(
                metrics,
                "rollcall_etcd_database_in_use_bytes",
                "The size that the local member's database would have after defragmentation",
                etcd -> (double) etcd.report().sizeInUse());
        metrics.gauge(
                "rollcall_etcd_task_failing",
                "1 if this node's last attempt at the task failed",
                new Metrics.Each<>("task", () -> tasks, Task::name),
                task -> task.failure().isPresent() ? 1 : 0);
        schedule.ifPresent(backups -> addBackups(metrics, backups));
        survey.addTo(metrics);
        lifecycle.addTo(metrics);
        metrics.awsCalls(aws.calls());
    }

    private static void addBackups(Metrics metrics, BackupSchedule backups) {
        metrics.gauge(
                "rollcall_etcd_backup_age_seconds",
                "The age of the cluster's newest backup; +Inf if there is none, NaN until the store has been listed",
                backups::ageInSeconds);
        metrics.gauge(
                "rollcall_etcd_backup_size_bytes",
                "The size of the cluster's newest backup, or 0",
                () -> backups.newest().map(backup -> (double) backup.size()).orElse(0.0));
        metrics.gauge(
                "rollcall_etcd_backup_interval_seconds",
                "The value of --backup-every",
                () -> backups.interval().toMillis() / 1000.0);
    }

    private void whileServing(Metrics metrics, String name, String help, ToDoubleFunction<Serving> value) {
        metrics.gauge(
                name,
                help + "; NaN while the local member is not serving",
                () -> local.health() instanceof Serving serving ? value.applyAsDouble(serving) : Double.NaN);
    }

    private Status.Subject cluster(Serving serving) {
        String summary = "cluster %s at revision %s; local member: etcd %s, database %s, %s in use"
                .formatted(
                        Long.toHexString(serving.report().clusterId()),
                        serving.report().revision(),
                        serving.report().version(),
                        Sizes.format(serving.report().size()),
                        Sizes.format(serving.report().sizeInUse()));
        List<Status.Member> members = survey.members();
        Level level = members.stream().allMatch(member -> member.level() == Level.OK) ? Level.OK : Level.WARNING;
        return subject("cluster", serving.alarms().isEmpty() ? level : Level.ERROR, summary, members);
    }

    private static Status.Subject backups(BackupSchedule schedule) {
        Optional<Backup> newest = schedule.newest();
        boolean isRecent =
                schedule.ageInSeconds() <= 2.0 * (double) schedule.interval().toSeconds();
        return subject(
                "backups",
                isRecent ? Level.OK : Level.WARNING,
                newest.map(backup -> "newest: " + backup.describe()).orElse("no backup of this cluster is known")
                        + schedule.policy()
                                .map(policy -> "; retention: " + policy)
                                .orElse(""),
                List.of());
    }

    private static Status.Subject subject(String name, Level level, String summary, List<Status.Member> members) {
        return new Status.Subject(name, level, summary, members, "", null);
    }
}
