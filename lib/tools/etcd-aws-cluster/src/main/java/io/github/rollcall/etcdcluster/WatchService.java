package io.github.rollcall.etcdcluster;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcdcluster.backup.BackupService;
import io.github.rollcall.etcdcluster.health.Certificates;
import io.github.rollcall.etcdcluster.health.ClusterSurvey;
import io.github.rollcall.etcdcluster.health.ClusterSurvey.Roster;
import io.github.rollcall.etcdcluster.start.EtcdClusterService;
import io.github.rollcall.etcdcluster.watch.BackupSchedule;
import io.github.rollcall.etcdcluster.watch.Coordination;
import io.github.rollcall.etcdcluster.watch.Defragmenter;
import io.github.rollcall.etcdcluster.watch.HealthLoop;
import io.github.rollcall.etcdcluster.watch.LeaveLock;
import io.github.rollcall.etcdcluster.watch.LocalMember;
import io.github.rollcall.etcdcluster.watch.LocalMember.Health;
import io.github.rollcall.etcdcluster.watch.LocalMember.Serving;
import io.github.rollcall.etcdcluster.watch.MemberCare;
import io.github.rollcall.etcdcluster.watch.MemberUpkeep;
import io.github.rollcall.etcdcluster.watch.MembershipLoop;
import io.github.rollcall.etcdcluster.watch.WatchReport;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Threads;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Implements {@code --watch}. Health checks, backups, defragmentation and membership changes each run on their own thread, so a
 * slow upload does not delay a departure. Stopping the daemon does not remove the member.
 */
@NullMarked
public final class WatchService {
    private final WatchOptions options;
    private final EtcdClusterService cluster;
    private final InstanceIdentity me;
    private final Optional<BackupService> backups;
    private final Lifecycle lifecycle;
    private final Shutdown shutdown;
    private final Threads threads;
    private final Log log = Log.of("watch");

    /**
     * Validates the options and creates the daemon.
     *
     * @param options the options of {@code --watch}
     * @param cluster provides this instance, its group, the etcd options and the shutdown
     * @param backups takes the backups, or is empty without {@code --backup-url}
     * @param lifecycle the notices and hooks, not yet started
     */
    public WatchService(
            WatchOptions options, EtcdClusterService cluster, Optional<BackupService> backups, Lifecycle lifecycle) {
        options.check();
        this.options = options;
        this.cluster = cluster;
        this.me = Objects.requireNonNull(cluster.me(), "--watch runs on an instance");
        this.backups = backups;
        this.lifecycle = lifecycle;
        this.shutdown = cluster.shutdown();
        this.threads = new Threads(shutdown::fail);
    }

    /**
     * Runs until the shutdown is requested.
     *
     * @param monitoring serves the status page and notifies systemd; it is closed at the end
     * @param aws provides the call counts for the metrics
     */
    public void run(Monitoring monitoring, AwsClients aws) {
        Timeline time = Timeline.system();
        try (monitoring;
                MemberUpkeep members = new MemberUpkeep(cluster);
                LocalMember local = new LocalMember(cluster.etcd(), members.localClientUrl(), me);
                EtcdConnection etcd = cluster.etcd().connect(List.of(local.url()), LocalMember.TIMEOUT);
                Coordination coordination = new Coordination(etcd, local, me.id(), threads);
                ClusterSurvey survey = new ClusterSurvey(
                        () -> roster(local),
                        local::check,
                        new Certificates(cluster.etcd(), options.variables()),
                        aws,
                        time);
                lifecycle) {
            ChangeHistory history = new ChangeHistory();
            Optional<BackupSchedule> schedule = backups.map(
                    service -> new BackupSchedule(service, options.backupEvery, local, coordination, history, time));
            Defragmenter defragmenter =
                    new Defragmenter(cluster.etcd(), options.defragThresholdBytes(), local, coordination, history);
            MemberCare care = new MemberCare(members, local, new LeaveLock(etcd), backups, history);
            MembershipLoop membership = new MembershipLoop(
                    care,
                    local::health,
                    coordination::isCoordinator,
                    lifecycle::presence,
                    lifecycle::report,
                    options.leaveTimeout,
                    time);
            HealthLoop health = new HealthLoop(local, coordination, membership, monitoring);

            monitoring.start(new WatchReport(
                    local, survey, coordination, schedule, defragmenter, care, lifecycle, history, aws));
            log.info(
                    "started",
                    "member",
                    local.url(),
                    "backups",
                    backups.map(b -> b.store().url()).orElse("disabled"));
            lifecycle.start(shutdown, presence -> {});
            repeat("health", health::step);
            repeat("members", survey::checkMembers);
            repeat("surroundings", survey::checkSurroundings);
            repeat("membership", membership::step);
            schedule.ifPresent(backup -> repeat("backup", backup::step));
            if (!options.noDefrag) {
                repeat("defragment", defragmenter::step);
            }
            monitoring.awaitStop(shutdown, log);
        }
        shutdown.throwFailure();
    }

    /** Checks the local member, the lifecycle hooks and the store once, and changes nothing. */
    public void dryRun() {
        try (MemberUpkeep members = new MemberUpkeep(cluster);
                LocalMember local = new LocalMember(cluster.etcd(), members.localClientUrl(), me)) {
            lifecycle.checkHooks();
            Health health = local.check();
            if (!(health instanceof Serving)) {
                throw new RollcallException(ExitCode.UNAVAILABLE, health.describe());
            }
            log.info(health.describe());
            backups.ifPresent(service -> service.dryRun(List.of(local.url())));
        }
    }

    /** The last list of a member that has left the cluster is out of date. */
    private Roster roster(LocalMember local) {
        boolean isLeaving = lifecycle.presence() instanceof Presence.Absent notice && notice.isPermanent();
        return isLeaving && local.health() instanceof LocalMember.Down ? Roster.NONE : local.roster();
    }

    private void repeat(String name, Supplier<Duration> step) {
        threads.start(name, () -> {
            Duration pause = step.get();
            while (shutdown.sleepUnlessStopped(pause)) {
                pause = step.get();
            }
        });
    }
}
