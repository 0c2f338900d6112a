package io.github.rollcall.etcdcluster.start;

import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.decide.EtcdEnvironment;
import io.github.rollcall.etcdcluster.decide.MemberRules;
import io.github.rollcall.etcdcluster.decide.Preflight;
import io.github.rollcall.etcdcluster.decide.StartRules;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.files.PackageData;
import io.github.rollcall.etcdcluster.history.BackupStore;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.node.InstalledEtcd;
import io.github.rollcall.etcdcluster.observe.ClusterObserver;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.ObservationAge;
import io.github.rollcall.etcdcluster.restore.FormerCluster;
import io.github.rollcall.etcdcluster.restore.OriginChooser;
import io.github.rollcall.etcdcluster.restore.Restorer;
import io.github.rollcall.etcdcluster.start.DependencyRules.Dependency;
import io.github.rollcall.etcdcluster.start.EtcdClusterService.Mode;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Observes, decides and takes one step, until the task of a {@link Mode} is complete. A step that fails or whose response is lost
 * does no harm, because the next observation shows its effect. Not thread-safe.
 */
@NullMarked
public final class ClusterJoiner implements AutoCloseable {
    /** The pause between two observations that must agree, because another node may be taking the same step. */
    static final Duration SETTLE = Duration.ofSeconds(1);

    private final Mode mode;
    private final ClusterObserver observer;
    private final Shutdown shutdown;
    private final ObservationAge age;
    private final MemberChanges changes;
    private final Admission admission;
    private final Preflight preflight;
    private final Restorer restorer;
    private final OriginChooser origins;
    private final Bootstrap bootstrap;

    /**
     * Creates a joiner.
     *
     * @param store null without {@code --backup-url}
     */
    public ClusterJoiner(
            Mode mode, ClusterObserver observer, EtcdOptions etcd, @Nullable BackupStore store, Shutdown shutdown) {
        this.mode = mode;
        this.observer = observer;
        this.shutdown = shutdown;
        ClusterOptions options = observer.options();
        age = new ObservationAge(shutdown::nanoTime);
        changes = new MemberChanges(etcd, shutdown);
        admission = new Admission(observer, changes, shutdown);
        InstalledEtcd installed = new InstalledEtcd(options.variables());
        preflight = new Preflight(installed, options.variables(), observer.prober()::databaseSize, observer.log());
        restorer = new Restorer(store, options, installed, preflight, shutdown);
        origins = new OriginChooser(
                store, options.restore(), restorer::bumpFor, new FormerCluster(observer), shutdown::nanoTime);
        bootstrap = new Bootstrap(observer, origins, shutdown);
        if (mode == Mode.START) {
            installed.prefetchVersion();
        }
    }

    static RollcallException stopped() {
        return new RollcallException(ExitCode.TEMPORARY, "stopped; no further changes are made");
    }

    /**
     * Makes one attempt and returns the lines to print.
     *
     * @throws RollcallException if the node has to wait, is refused, or is stopped
     */
    EtcdEnvironment run(DependencyRules dependencies) {
        bootstrap.beginAttempt();
        admission.beginAttempt();
        if (mode == Mode.START) {
            restorer.recover();
        }
        try {
            while (!shutdown.isRequested()) {
                Optional<EtcdEnvironment> result = observe(dependencies).flatMap(view -> execute(view, decide(view)));
                if (result.isPresent()) {
                    return result.get();
                }
            }
        } catch (RollcallException failure) {
            if (!failure.isTransient()) {
                bootstrap.linger();
            }
            throw failure;
        }
        throw stopped();
    }

    /** Observes once without publishing an offer or changing anything. */
    public ClusterView inspect() {
        ClusterView view = observer.observe().withOrigin(origins.current());
        if (mode == Mode.START && view.data().isInitialised()) {
            // Only a real restart continues without a usable token.
            StartRules.checkToken(view);
        }
        if (mode != Mode.START || !view.mayFound()) {
            return view;
        }
        PackageData.requireUnused(view.options().dataDir());
        return view.withOrigin(origins.fresh(view));
    }

    public Decision decide(ClusterView view) {
        Decision decision = switch (mode) {
            case START -> StartRules.decide(view);
            case LEAVE -> MemberRules.leave(view);
            case PROMOTE -> MemberRules.promote(view);
            case CLIENT -> MemberRules.client(view);
        };
        observer.log().report("verdict " + decision.verdict(), decision.reason());
        return decision;
    }

    /** Logs each warning about the set-up of a start once. */
    void warn(ClusterView view, Decision decision) {
        if (mode == Mode.START) {
            preflight.warn(view, decision.verdict());
        }
    }

    /** Returns the time spent on downloading and restoring backups, which does not count against {@code --wait}. */
    Duration restoreTime() {
        return restorer.elapsed();
    }

    private Optional<ClusterView> observe(DependencyRules dependencies) {
        if (mode != Mode.START) {
            return Optional.of(observer.observe());
        }
        ClusterView unprobed = admission.pendingView().orElseGet(() -> {
            age.reset();
            return observer.unprobed();
        });
        if (unprobed.data().isInitialised() && !dependencies.hasFailed(Dependency.TOKEN)) {
            dependencies.passes(Dependency.TOKEN, () -> StartRules.checkToken(unprobed));
        }
        // This precedes the offer, because the other nodes would count this node as a founder.
        StartRules.ignoredOutput(unprobed).ifPresent(refusal -> {
            throw refusal.failure();
        });
        dependencies.confirm(unprobed, observer.log());
        ClusterView view = bootstrap.observe(unprobed);
        if (view.mayFound()) {
            // This precedes the offer, with which the other nodes could found a cluster without this node.
            PackageData.requireUnused(view.options().dataDir());
        }
        return hasLostData(view) ? Optional.empty() : bootstrap.prepare(view);
    }

    /** The disk can be emptied while AWS or a peer is slow. etcd would then start with its old member ID and no log, and crash. */
    private boolean hasLostData(ClusterView view) {
        ClusterOptions options = observer.options();
        return view.data().isInitialised()
                && Files.notExists(options.dataDir().resolve("member"))
                && !DataDirectory.readWithoutMembers(options.dataDir(), options.walDir())
                        .isInitialised();
    }

    /** Takes one step. Returns the lines to print, or empty if the group must be observed again. */
    private Optional<EtcdEnvironment> execute(ClusterView view, Decision decision) {
        warn(view, decision);
        preflight.check(view, decision.verdict());
        return switch (decision) {
            case Decision.New founding -> found(view, founding);
            case Decision.Restore restore -> restore(view, restore);
            case Decision.Join join -> join(view, join);
            case Decision.Rejoin rejoin -> {
                age.check();
                yield admission.start(view, rejoin.cluster());
            }
            case Decision.Restart restart -> Optional.of(EtcdEnvironment.ofRestart(view, restart.initialCluster()));
            case Decision.UpdatePeerUrl update -> {
                age.check();
                changes.updatePeerUrl(view, update);
                // If two nodes with copies of one disk do this at once, the next observation must show the later
                // update.
                shutdown.sleepUnlessStopped(SETTLE);
                yield Optional.empty();
            }
            case Decision.Eject eject -> {
                age.check();
                changes.eject(view, eject);
                yield Optional.empty();
            }
            case Decision.Replace replace -> {
                age.check();
                changes.replace(view, replace);
                yield Optional.empty();
            }
            case Decision.Leave leave -> {
                changes.leave(view, leave);
                yield Optional.of(EtcdEnvironment.NOTHING);
            }
            case Decision.Promote promote -> {
                changes.promote(view, promote);
                yield Optional.of(EtcdEnvironment.NOTHING);
            }
            case Decision.Done _ ->
                Optional.of(mode == Mode.CLIENT ? EtcdEnvironment.ofClients(view) : EtcdEnvironment.NOTHING);
            case Decision.Refuse refusal -> throw refusal.failure();
            case Decision.Halt wait -> {
                if (!admission.isPending()) {
                    throw wait.failure();
                }
                shutdown.sleepUnlessStopped(SETTLE);
                yield Optional.empty();
            }
        };
    }

    private Optional<EtcdEnvironment> found(ClusterView view, Decision.New decision) {
        EtcdEnvironment environment = EtcdEnvironment.ofFounder(view, decision.initialCluster());
        if (!bootstrap.agree(view, decision.initialCluster())) {
            return Optional.empty();
        }
        age.check();
        return Optional.of(environment);
    }

    /** Staging can take minutes, so the group is observed again before the founders complete their handshake. */
    private Optional<EtcdEnvironment> restore(ClusterView view, Decision.Restore decision) {
        EtcdEnvironment environment = EtcdEnvironment.ofRestoredFounder(view, decision.initialCluster());
        if (!restorer.isStaged(view, decision)) {
            restorer.stage(view, decision);
            return Optional.empty();
        }
        if (!bootstrap.agree(view, decision.initialCluster())) {
            return Optional.empty();
        }
        age.check();
        if (shutdown.isRequested()) {
            throw stopped();
        }
        // A node with data restarts without the store, so the record must be written before the data is in place.
        origins.recordRestore(view, decision, restorer.revision(decision));
        restorer.commit(view, decision);
        return Optional.of(environment);
    }

    private Optional<EtcdEnvironment> join(ClusterView view, Decision.Join decision) {
        // Fail before the addition if the parameters cannot be printed: a member that cannot start weakens the quorum.
        EtcdEnvironment.ofExistingMember(view, view.initialCluster(decision.cluster()));
        age.check();
        return admission.join(view);
    }

    @Override
    public void close() {
        bootstrap.close();
        restorer.close();
    }
}
