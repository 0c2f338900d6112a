package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcdcluster.backup.BackupService;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.watch.LocalMember.Health;
import io.github.rollcall.etcdcluster.watch.LocalMember.Serving;
import io.github.rollcall.etcdcluster.watch.MemberUpkeep.Quorum;
import io.github.rollcall.etcdcluster.watch.TerminationPlan.Attempt;
import io.github.rollcall.etcdcluster.watch.TerminationPlan.Saved;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Performs membership changes and final backups, and records their outcome. Not thread-safe, except for {@link #tasks}. */
@NullMarked
public final class MemberCare implements MembershipLoop.Actions {
    private final MemberUpkeep members;
    private final LocalMember local;
    private final LeaveLock lock;
    private final Optional<BackupService> backups;
    private final ChangeHistory history;
    private final Task removing = new Task(Task.Kind.REMOVE);
    private final Task leaving = new Task(Task.Kind.LEAVE);
    private final Task saving = new Task(Task.Kind.FINAL_BACKUP);
    private final Log log = Log.of(leaving.name());
    private final OutageLog damage = new OutageLog(Log.of(saving.name()));

    public MemberCare(
            MemberUpkeep members,
            LocalMember local,
            LeaveLock lock,
            Optional<BackupService> backups,
            ChangeHistory history) {
        this.members = members;
        this.local = local;
        this.lock = lock;
        this.backups = backups;
        this.history = history;
    }

    @Override
    public void removeGoneMembers() {
        removing.attempt(() -> {
            for (EtcdMember member : members.removeGoneMembers()) {
                history.add(member.label(), "removed, because its instance is gone", "done");
            }
        });
    }

    @Override
    public void standBy() {
        removing.handOver();
    }

    @Override
    public Attempt leave() {
        Attempt attempt = leaving.result(this::tryToLeave).orElse(Attempt.FAILED);
        if (attempt == Attempt.LEFT) {
            lock.abandon();
        } else {
            lock.release();
        }
        return attempt;
    }

    private Attempt tryToLeave() {
        Health health = local.check();
        if (health instanceof Serving serving && !lock.tryAcquire(serving)) {
            return Attempt.QUEUED;
        }
        try {
            return switch (health instanceof Serving ? members.leave() : members.leaveUnlessServing()) {
                case LEFT -> {
                    history.add("local member", "left the cluster", "done");
                    yield Attempt.LEFT;
                }
                case NOT_A_MEMBER -> Attempt.LEFT;
                case LAST_MEMBER -> Attempt.LAST_MEMBER;
            };
        } catch (RollcallException e) {
            if (health instanceof LocalMember.Down && !members.hasData()) {
                log.info("this instance has no etcd data, so its termination is not delayed");
                return Attempt.LEFT;
            }
            throw e;
        }
    }

    @Override
    public Saved backUp() {
        return backUpWith(backups.map(BackupService::beforeTermination));
    }

    @Override
    public Saved backUpAndStay() {
        return backUpWith(backups);
    }

    private Saved backUpWith(Optional<BackupService> chosen) {
        return chosen.map(service -> saving.result(() -> save(service)).orElse(Saved.FAILED))
                .orElse(Saved.UNVERIFIED);
    }

    /** The database file is the last resort. A member that restarts without a quorum has the data but serves no requests. */
    private Saved save(BackupService service) {
        return switch (local.check()) {
            case Serving _ -> stored(service, Optional.of(service.take(List.of(local.url()))));
            case LocalMember.Isolated _ -> rescueIsolated(service);
            case LocalMember.Down _ -> rescueDatabase(service);
        };
    }

    private Saved rescueIsolated(BackupService service) {
        try {
            return stored(service, service.rescue(local.url()));
        } catch (RollcallException e) {
            if (!members.hasData()) {
                throw e;
            }
            log.debug("trying the database file: " + e.getMessage());
        }
        return rescueDatabase(service);
    }

    private Saved rescueDatabase(BackupService service) {
        try {
            return members.hasData() ? stored(service, members.rescueDatabase(service)) : Saved.ETCD_DOWN;
        } catch (RollcallException e) {
            if (e.exit() != ExitCode.DATA) {
                throw e;
            }
            damage.failed(e, "the database file cannot be saved");
            return Saved.ETCD_DOWN;
        }
    }

    /** There is no new backup if the store already has a usable one with the member's data. */
    private Saved stored(BackupService service, Optional<Backup> backup) {
        backup.ifPresent(stored -> history.add("backup", "stored " + stored.key(), "done"));
        return backup.isEmpty() || isUsable(service, backup.get()) ? Saved.DONE : Saved.UNVERIFIED;
    }

    private boolean isUsable(BackupService service, Backup backup) {
        try {
            return service.store()
                    .describe(backup)
                    .filter(stored -> !stored.provenance().isSuspect())
                    .isPresent();
        } catch (RollcallException e) {
            log.debug("cannot confirm that the backup is usable: " + e.getMessage());
            return false;
        }
    }

    @Override
    public Quorum quorum() {
        try {
            return members.quorum();
        } catch (RollcallException e) {
            log.debug("cannot look up the other members' instances: " + e.getMessage());
            return Quorum.MISSING;
        }
    }

    @Override
    public boolean isScaledToZero() {
        try {
            return members.desiredCapacity() == 0;
        } catch (RollcallException e) {
            log.debug("cannot read the desired capacity: " + e.getMessage());
            return false;
        }
    }

    List<Task> tasks() {
        return List.of(removing, leaving, saving);
    }
}
