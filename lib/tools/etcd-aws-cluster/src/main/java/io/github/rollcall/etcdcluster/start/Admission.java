package io.github.rollcall.etcdcluster.start;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcdcluster.decide.EtcdEnvironment;
import io.github.rollcall.etcdcluster.observe.ClusterObserver;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Adds this node to an existing cluster and determines when it may start. Not thread-safe.
 *
 * <p>Once the cluster lists this node, its vote is missing until etcd starts. From then on the node continues for a short time
 * regardless of {@code --wait}, and no longer depends on AWS.
 *
 * <p>Two nodes that join at the same moment can exceed {@code --max-members} by one.
 */
@NullMarked
final class Admission {
    /** How long a new member may take from its own decision to its first response. */
    private static final Duration START = Duration.ofSeconds(15);

    /** The cluster lists this node. The view is the observation that is reused instead of calling AWS. */
    private record Listed(ClusterView view, long deadline) {}

    private final ClusterObserver observer;
    private final MemberChanges changes;
    private final Shutdown shutdown;

    private Optional<Listed> listed = Optional.empty();

    Admission(ClusterObserver observer, MemberChanges changes, Shutdown shutdown) {
        this.observer = observer;
        this.changes = changes;
        this.shutdown = shutdown;
    }

    void beginAttempt() {
        listed = Optional.empty();
    }

    /** Returns the observation to reuse if this node is listed and waiting to start. */
    Optional<ClusterView> pendingView() {
        return listed.map(Listed::view);
    }

    /** Returns true if this node is listed and should keep trying without returning to the retry loop. */
    boolean isPending() {
        return listed.filter(state -> shutdown.nanoTime() - state.deadline() < 0)
                .isPresent();
    }

    /** Adds this node. Returns etcd's parameters, or empty if the group must be observed again. */
    Optional<EtcdEnvironment> join(ClusterView view) {
        try {
            return start(view, changes.add(view));
        } catch (RollcallException failure) {
            // The member may have been added although the response was lost.
            EtcdMembership now =
                    failure.isTransient() ? observer.probed(view, null).knownMembers() : null;
            if (now == null || view.ownMember(now) == null) {
                throw failure;
            }
            listed = Optional.of(new Listed(view, shutdown.nanoTime() + START.toNanos()));
            return Optional.empty();
        }
    }

    /**
     * Returns etcd's parameters for a listed member, or empty if other new members with smaller ids should start first. etcd 3.4
     * requests every member's version before it serves that request itself, so two new members would block each other.
     */
    Optional<EtcdEnvironment> start(ClusterView view, EtcdMembership cluster) {
        long ownId = view.ownMember(cluster).id();
        String earlier = cluster.members().stream()
                .filter(m -> !m.hasStarted() && !view.isGone(m) && Long.compareUnsigned(m.id(), ownId) < 0)
                .filter(m -> !view.isMemberAt(m.peerUrls().get(0), cluster.clusterId()))
                .map(EtcdMember::label)
                .collect(Collectors.joining(", "));
        long deadline = listed.map(Listed::deadline).orElseGet(() -> shutdown.nanoTime() + START.toNanos());
        if (earlier.isEmpty() || shutdown.nanoTime() - deadline >= 0) {
            return Optional.of(EtcdEnvironment.ofExistingMember(view, view.initialCluster(cluster)));
        }
        observer.log().report("waiting for other new members", "these members start first: " + earlier);
        listed = Optional.of(new Listed(view, deadline));
        shutdown.sleepUnlessStopped(ClusterJoiner.SETTLE);
        return Optional.empty();
    }
}
