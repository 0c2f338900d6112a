package io.github.rollcall.etcdcluster.start;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.decide.EtcdEnvironment;
import io.github.rollcall.etcdcluster.group.ScalingGroupReader;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.observe.ClusterObserver;
import io.github.rollcall.etcdcluster.observe.ClusterObserver.Purpose;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.DecisionLog;
import io.github.rollcall.etcdcluster.probe.Prober;
import io.github.rollcall.etcdcluster.probe.Prober.Need;
import io.github.rollcall.etcdcluster.start.DependencyRules.Dependency;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.StartupPatience;
import io.github.rollcall.tool.internal.Stoppable;
import java.time.Duration;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The one-shot tasks of {@code etcd-aws-cluster}. Not thread-safe.
 *
 * <p>Each method throws a {@link RollcallException} if the options are invalid, the task is refused, the time is over, or a shutdown
 * is requested. An interrupted task continues at the next start.
 *
 * @param options the settings of this node and its cluster
 * @param etcd the credentials for etcd's client ports
 * @param me this instance, or null for {@link Mode#CLIENT}
 * @param groups reads the Auto Scaling group
 * @param patience how long transient failures are retried
 * @param shutdown stops the task
 */
@NullMarked
public record EtcdClusterService(
        ClusterOptions options,
        EtcdOptions etcd,
        @Nullable InstanceIdentity me,
        ScalingGroupReader groups,
        Duration patience,
        Shutdown shutdown) {
    static final String TOOL = "etcd-aws-cluster";

    /** The task to perform. */
    public enum Mode {
        /** Prepares this node for a start of etcd. If {@code PROXY_ASG} is set, this mode acts as {@link #CLIENT}. */
        START,
        /** Removes this node's member. */
        LEAVE,
        /** Makes this node's learner a voting member. */
        PROMOTE,
        /** Finds the client URLs of the group's cluster. */
        CLIENT
    }

    /**
     * Performs the task.
     *
     * @param store the backups to consider before a cluster is founded, or null if there is no store
     * @return the parameters for etcd or etcdctl; no lines for {@link Mode#LEAVE} and {@link Mode#PROMOTE}
     */
    public EtcdEnvironment run(Mode mode, StartupPatience startup, @Nullable BackupStore store) {
        return run(mode, startup, store, DependencyRules.strict());
    }

    public EtcdEnvironment run(
            Mode mode, StartupPatience startup, @Nullable BackupStore store, DependencyRules dependencies) {
        Mode task = effective(mode);
        StartupPatience atBoot = task == Mode.START ? startup : new StartupPatience(Duration.ZERO);
        return inBackground(
                task,
                store,
                dependencies,
                (log, joiner) -> new WaitPolicy(patience, atBoot, log, shutdown)
                        .untilDone(() -> joiner.run(dependencies), joiner::restoreTime));
    }

    /**
     * Logs what was found and what would be done. Changes nothing and does not wait.
     *
     * @param store the backups to consider before a cluster is founded, or null if there is no store
     * @return the exit code
     */
    public int dryRun(Mode mode, @Nullable BackupStore store) {
        return inBackground(effective(mode), store, DependencyRules.strict(), (log, joiner) -> {
            ClusterView view = joiner.inspect();
            Log.of(TOOL).info("probed the instances", "etcds", view.findings());
            Decision decision = joiner.decide(view);
            joiner.warn(view, decision);
            return decision.exit();
        });
    }

    private Mode effective(Mode mode) {
        return mode == Mode.START && options.isProxy() ? Mode.CLIENT : mode;
    }

    public ClusterObserver observer(Prober prober, Purpose purpose) {
        DecisionLog log = new DecisionLog(me == null ? TOOL : me.id());
        return new ClusterObserver(options, etcd.endpointsOfOption(), me, groups, prober, purpose, log);
    }

    private <T> T inBackground(
            Mode mode,
            @Nullable BackupStore store,
            DependencyRules dependencies,
            BiFunction<DecisionLog, ClusterJoiner, T> work) {
        options.checkConnections();
        dependencies.passes(Dependency.MEMBER_LIMIT, options::checkMaxMembers);
        if (mode == Mode.START && store == null && !dependencies.hasFailed(Dependency.BACKUPS)) {
            dependencies.passes(Dependency.BACKUPS, options::checkUsableWithoutStore);
        }
        etcd.login();
        return Stoppable.get(TOOL, shutdown, ": nothing is printed; the next start continues the work", () -> {
            // Close the connections first: an exiting JVM waits 0.3 s for threads that are blocked on the network.
            try (Prober prober = options.prober(etcd, mode == Mode.CLIENT ? Need.MEMBER_LIST : Need.STATUS)) {
                ClusterObserver observer = observer(prober, purpose(mode, dependencies));
                try (ClusterJoiner joiner = new ClusterJoiner(mode, observer, etcd, store, shutdown)) {
                    return work.apply(observer.log(), joiner);
                }
            }
        });
    }

    private static Purpose purpose(Mode mode, DependencyRules dependencies) {
        return switch (mode) {
            case START -> dependencies.hasFailed(Dependency.METADATA) ? Purpose.START_WITHOUT_METADATA : Purpose.START;
            case LEAVE, PROMOTE -> Purpose.OWN_MEMBER;
            case CLIENT -> Purpose.ALL_MEMBERS;
        };
    }
}
