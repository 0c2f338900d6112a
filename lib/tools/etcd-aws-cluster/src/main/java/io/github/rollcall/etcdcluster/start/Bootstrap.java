package io.github.rollcall.etcdcluster.start;

import io.github.rollcall.etcdcluster.observe.ClusterObserver;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Origin;
import io.github.rollcall.etcdcluster.probe.BootstrapOffer;
import io.github.rollcall.etcdcluster.probe.BootstrapOfferServer;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.restore.OriginChooser;
import io.github.rollcall.tool.Shutdown;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * This node's part in the handshake by which the founders agree on a member list and an {@link Origin}. Not thread-safe.
 *
 * <p>A founder that is late or has crashed takes the member list from a founder whose etcd has started.
 */
@NullMarked
public final class Bootstrap implements AutoCloseable {
    /** How long a node publishes its decision. The other nodes pause for at most 2 s between their attempts. */
    private static final Duration FAREWELL = Duration.ofSeconds(5);
    /** How long a refused node keeps its offer, so that the other nodes reach the same conclusion. */
    private static final Duration LINGER = Duration.ofSeconds(3);

    private static final Duration POLL = Duration.ofMillis(40);

    private final ClusterObserver observer;
    private final OriginChooser origins;
    private final Shutdown shutdown;
    private final BootstrapOfferServer offers = new BootstrapOfferServer();

    /** The list of the founders that have started, according to the last observation. */
    private Optional<String> followed = Optional.empty();
    /** The value of {@link #followed} at the previous decision to found a cluster. */
    private Optional<String> followedBefore = Optional.empty();

    public Bootstrap(ClusterObserver observer, OriginChooser origins, Shutdown shutdown) {
        this.observer = observer;
        this.origins = origins;
        this.shutdown = shutdown;
    }

    /** Forgets the previous decision, because an observation that failed or disagreed has come in between. */
    void beginAttempt() {
        followedBefore = Optional.empty();
    }

    /** Updates the offer and then probes the group. The order matters: a node that is probed may probe this node at once. */
    public ClusterView observe(ClusterView unprobed) {
        ClusterView known = unprobed.withOrigin(origins.current());
        if (known.data().isInitialised()) {
            offers.close();
        } else {
            offers.published = offer(known);
        }
        ClusterView view = observer.probed(known, offers.isOpen() ? known.peerUrl() : null);
        followed = Optional.ofNullable(view.followedList());
        return view;
    }

    private BootstrapOffer offer(ClusterView known) {
        if (known.origin() instanceof Origin.Blocked blocked) {
            return new BootstrapOffer(null, known.token(), false, blocked.summary());
        }
        String list = followed.isPresent() ? followed.get() : known.firstList();
        return new BootstrapOffer(list, known.foundingToken(), false);
    }

    /**
     * Opens or closes the offer and chooses the origin, as the observation requires. The store is read only if a cluster may have
     * to be founded, so a join or a restart never depends on it.
     *
     * @return the view to decide on, or empty if the offer has changed and the group must be observed again
     */
    public Optional<ClusterView> prepare(ClusterView view) {
        if (view.data().isInitialised() || view.mostUpToDateMember() != null) {
            // No other node's decision depends on this node's offer.
            offers.close();
            return Optional.of(view);
        }
        if (!offers.isOpen() && view.group().instances().size() > 1 && open(view)) {
            return Optional.empty();
        }
        ClusterView chosen = view.mayFound() ? view.withOrigin(origins.recent(view)) : view;
        boolean isNews =
                !(chosen.origin() instanceof Origin.Blocked) && !chosen.origin().equals(view.origin());
        return isNews ? Optional.empty() : Optional.of(chosen);
    }

    private boolean open(ClusterView view) {
        try {
            offers.open(view.listenAddress(), view.urls().peerPort());
        } catch (IOException e) {
            // Either etcd or a second process of this tool has the port.
            observer.log().report("cannot publish the offer", "cannot listen on the peer port: " + e.getMessage());
        }
        return offers.isOpen();
    }

    /**
     * Completes the handshake.
     *
     * @return true if this node may start etcd with the list; false if the group must be observed again
     */
    public boolean agree(ClusterView view, String list) {
        String token = view.foundingToken();
        boolean wasPublished = offers.published.agreesWith(list, token);
        // A member that is still replaying its log looks like a started founder, so a follower needs two equal
        // observations.
        boolean isStable = followed.isEmpty() || followedBefore.equals(Optional.of(list));
        // The last member of the old cluster may have uploaded a final backup while this node waited for it to be gone.
        if (wasPublished && isStable && origins.fresh(view).equals(view.origin())) {
            Optional<String> objection = publishDecision(view, list, token);
            if (objection.isEmpty()) {
                return true;
            }
            observer.log().report("decision withdrawn", objection.get());
        }
        followedBefore = followed;
        observer.groups().refresh();
        shutdown.sleepUnlessStopped(ClusterJoiner.SETTLE);
        return false;
    }

    /** Publishes the decision until every other founder has decided or started etcd. Returns an objection, if there is one. */
    private Optional<String> publishDecision(ClusterView view, String list, String token) {
        offers.published = new BootstrapOffer(list, token, true);
        long end = shutdown.nanoTime() + FAREWELL.toNanos();
        while (offers.isOpen() && shutdown.nanoTime() - end < 0) {
            // A node that is not in the list may object forever, so only founders count.
            List<ProbeResult> founders = observer.probed(view, view.peerUrl()).probes().stream()
                    .filter(probe -> probe.offer() != null && isFounder(probe.who(), list))
                    .toList();
            for (ProbeResult founder : founders) {
                if (founder.offer().objectsTo(list, token)) {
                    return Optional.of(founder.who() + " " + founder.offer().describe());
                }
            }
            boolean haveAllDecided =
                    founders.stream().allMatch(founder -> founder.offer().decided());
            if (haveAllDecided || !shutdown.sleepUnlessStopped(POLL)) {
                break;
            }
        }
        return Optional.empty();
    }

    /** Returns true if a list in the form of {@code ETCD_INITIAL_CLUSTER} has a member with exactly this name. */
    static boolean isFounder(String name, String list) {
        return Stream.of(list.split(",", -1)).anyMatch(member -> member.startsWith(name + "="));
    }

    /** Keeps the offer for a moment after a refusal that concerns the backups, so that every founder reports that refusal. */
    void linger() {
        if (offers.isOpen() && !(origins.current() instanceof Origin.Empty)) {
            shutdown.sleepUnlessStopped(LINGER);
        }
    }

    /** Releases the peer port for etcd. */
    @Override
    public void close() {
        offers.close();
    }
}
