package io.github.rollcall.etcdcluster;

import io.github.rollcall.etcd.EtcdCluster;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcdcluster.Decision.Verdict;
import io.github.rollcall.etcdcluster.EtcdClusterService.Mode;
import io.github.rollcall.etcdcluster.ProbeResult.Kind;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Brings a node to the place in the cluster that a {@link Mode} wants for it: observes, takes one step, and observes again, until nothing is
 * left to do. A step that fails, or whose answer is lost, is no harm: what it has done shows then. Not thread-safe.
 */
final class ClusterJoiner implements AutoCloseable {
    /** Between two observations that have to agree, where another node may do the same at this moment. */
    private static final Duration SETTLE = Duration.ofSeconds(1);
    /** Between two looks at what others do at this moment. */
    private static final Duration SHORTLY = Duration.ofMillis(100);
    /** How long a decided node publishes what it has decided: the others pause for 2 s at most between their attempts. */
    private static final Duration FAREWELL = Duration.ofSeconds(5);
    /** How long a member may take from its own decision to its first answer. */
    private static final Duration START = Duration.ofSeconds(15);
    /** etcd itself gives up on a change after some seven seconds. */
    private static final Duration CHANGE = Duration.ofSeconds(10);
    /** After that much nothing is changed by what was observed. */
    private static final Duration OUT_OF_DATE = Duration.ofSeconds(60);

    private static final InstalledEtcd INSTALLED = new InstalledEtcd("etcd");

    private final Mode mode;
    private final ClusterObserver observer;
    private final EtcdOptions etcd;
    private final Shutdown shutdown;
    private final BootstrapOfferServer offers = new BootstrapOfferServer();

    /** The list of first nodes that have started, as the last observation had it, or null. */
    private String followed;
    /** The same, as of the last observation that decided for a new cluster, or null. */
    private String agreed;
    /** What was known when this node, listed by then, began to wait, above all for others that start for the first time, too; null before. */
    private ClusterView inLine;
    /** Until when these go before. */
    private long lastInLine;

    private long observedAt;

    ClusterJoiner(Mode mode, ClusterObserver observer, EtcdOptions etcd, Shutdown shutdown) {
        this.mode = mode;
        this.observer = observer;
        this.etcd = etcd;
        this.shutdown = shutdown;
        observedAt = shutdown.nanoTime();
    }

    @Override
    public void close() {
        offers.close();
    }

    /** @return what is to be printed. @throws RollcallException when it is too early, refused or stopped */
    EtcdEnvironment run() {
        agreed = null;
        inLine = null;
        while (!shutdown.isRequested()) {
            ClusterView view = observe();
            if (mode != Mode.START || view.data().isInitialised() || view.mostUpToDateMember() != null) {
                // Nobody's decision depends on this node's offer.
                offers.close();
            } else if (!offers.isOpen() && view.group().instances().size() > 1 && publishOffer(view)) {
                continue;
            }
            EtcdEnvironment result = execute(view, decide(view));
            if (result != null) {
                return result;
            }
        }
        throw Decision.notYet("stopped: nothing is changed any more").failure();
    }

    Decision decide(ClusterView view) {
        Decision decision = mode == Mode.START ? StartRules.decide(view) : JoinRules.decide(view, mode);
        observer.log().report("verdict " + decision.verdict(), decision.reason());
        return decision;
    }

    private ClusterView observe() {
        // A node that is listed by now does not depend on AWS any more.
        observedAt = inLine != null ? observedAt : shutdown.nanoTime();
        ClusterView known = inLine != null ? inLine : observer.unprobed();
        // Before probing: a node that is asked next may ask back.
        offers.published = new BootstrapOffer(followed != null ? followed : known.firstList(), known.token(), false);
        ClusterView view = observer.probed(known, offers.isOpen() ? known.peerUrl() : null);
        followed = view.followedList();
        return view;
    }

    /** One step. @return what is to be printed, or null where another observation has to follow */
    private EtcdEnvironment execute(ClusterView view, Decision decision) {
        String list = decision.initialCluster();
        if (list != null || decision.verdict() == Verdict.JOIN) {
            INSTALLED.check(view, decision.verdict() == Verdict.JOIN);
        }
        return switch (decision.verdict()) {
            case WAIT, REFUSE -> {
                if (decision.verdict() == Verdict.WAIT && inLine != null && shutdown.nanoTime() - lastInLine < 0) {
                    shutdown.sleepUnlessStopped(SETTLE);
                    yield null;
                }
                throw decision.failure();
            }
            case NEW -> bootstrap(view, list);
            case REJOIN -> {
                checkUpToDate();
                yield existing(view, view.knownMembers());
            }
            case RESTART -> EtcdEnvironment.ofMember(view, "existing", list);
            case JOIN -> {
                // Before it is added: a member that cannot be started takes a part of the quorum away.
                EtcdEnvironment.ofMember(view, "existing", view.initialCluster(view.knownMembers()));
                yield join(view, decision);
            }
            case DONE -> mode == Mode.CLIENT ? EtcdEnvironment.ofClients(view) : EtcdEnvironment.NOTHING;
            default -> {
                change(view, decision);
                if (decision.verdict() == Verdict.UPDATE_PEER_URL) {
                    // Of two nodes with copies of one disk that did so at once, the cluster lists the last.
                    shutdown.sleepUnlessStopped(SETTLE);
                }
                yield mode == Mode.START ? null : EtcdEnvironment.NOTHING;
            }
        };
    }

    /** An add whose answer is lost may have been done. This node's vote is missing then: it goes on, whatever is left of {@code --wait}. */
    EtcdEnvironment join(ClusterView view, Decision decision) {
        try {
            return existing(view, change(view, decision));
        } catch (RollcallException f) {
            EtcdMembership now = f.isTransient() ? observer.probed(view, null).knownMembers() : null;
            if (now == null || view.ownMember(now) == null) {
                throw f;
            }
            inLine = view;
            lastInLine = shutdown.nanoTime() + START.toNanos();
            return null;
        }
    }

    /**
     * Lets members with a smaller id go before that start for the first time, too, if they come soon: etcd 3.4 asks every member for its
     * version before it answers that question itself, so that two would wait for each other indefinitely. This node is listed by now, and
     * its vote is missing: it waits here, whatever is left of {@code --wait}.
     */
    private EtcdEnvironment existing(ClusterView view, EtcdMembership cluster) {
        long ownId = view.ownMember(cluster).id();
        String before = cluster.members().stream()
                .filter(m -> !m.hasStarted() && !view.isGone(m) && Long.compareUnsigned(m.id(), ownId) < 0)
                .filter(m -> !view.isMemberAt(m.peerUrls().get(0), cluster.clusterId()))
                .map(EtcdMember::label)
                .collect(Collectors.joining(", "));
        if (inLine == null) {
            lastInLine = shutdown.nanoTime() + START.toNanos();
        }
        if (before.isEmpty() || shutdown.nanoTime() - lastInLine >= 0) {
            return EtcdEnvironment.ofMember(view, "existing", view.initialCluster(cluster));
        }
        observer.log().report("waits for earlier starters", "these start for the first time, too: " + before);
        inLine = view;
        shutdown.sleepUnlessStopped(SETTLE);
        return null;
    }

    /**
     * The list has to be the one that was published before it was checked whether all agree. And as a member of an old cluster that is only
     * just reading its log looks like a first node that has started, two observations a second apart have to come to the same list.
     */
    private EtcdEnvironment bootstrap(ClusterView view, String list) {
        if (list.equals(offers.published.list()) && (followed == null || list.equals(agreed))) {
            EtcdEnvironment environment = EtcdEnvironment.ofMember(view, "new", list);
            String objection = awaitAgreement(view, list);
            if (objection == null) {
                checkUpToDate();
                return environment;
            }
            observer.log().report("goes back", objection);
        }
        agreed = followed;
        observer.groups().refresh();
        shutdown.sleepUnlessStopped(SETTLE);
        return null;
    }

    /** Has the others learn that there is no data here, unless another copy of this does so, or etcd has the port. @return whether */
    private boolean publishOffer(ClusterView view) {
        try {
            offers.open(view.listenAddress(), view.urls().peerPort());
        } catch (IOException e) {
            observer.log().report("cannot publish its offer", "the peer port cannot be listened on: " + e.getMessage());
        }
        return offers.isOpen();
    }

    /** Publishes the decision until all others have decided, too, or start etcd. @return who would start another cluster, or null */
    private String awaitAgreement(ClusterView view, String list) {
        offers.published = new BootstrapOffer(list, view.token(), true);
        long end = shutdown.nanoTime() + FAREWELL.toNanos();
        boolean haveAllDecided = false;
        while (!haveAllDecided && offers.isOpen() && !shutdown.isRequested() && shutdown.nanoTime() - end < 0) {
            haveAllDecided = true;
            for (ProbeResult x : observer.probed(view, view.peerUrl()).probes()) {
                // Who came later than the list may object for good.
                boolean isOneOfThem = x.offer() != null && list.contains(x.who() + "=");
                if (isOneOfThem && x.offer().objectsTo(list, view.token())) {
                    return x.who() + ", which has no data either, " + x.offer().words();
                }
                haveAllDecided &= !isOneOfThem || x.offer().decided();
            }
            shutdown.sleepUnlessStopped(SHORTLY);
        }
        return null;
    }

    /**
     * Has a member with a quorum change one, if that is still as it was observed: this process may have been paused since, and a dead member's
     * disk have been attached to another instance. What etcd does not do now it may do later.
     *
     * @return the members afterwards
     */
    EtcdMembership change(ClusterView view, Decision change) {
        if (shutdown.isRequested()) {
            throw Decision.notYet("stopped: nothing is changed any more").failure();
        }
        checkUpToDate();
        EtcdMember member = change.member();
        boolean isUpdate = change.verdict() == Verdict.UPDATE_PEER_URL;
        ProbeResult by = view.found(Kind.SERVING).stream()
                .filter(x -> isUpdate ? x.clusterId() == view.data().clusterId() : member == null || !x.isOf(member))
                .max(ClusterView.BY_APPLIED_INDEX)
                .orElseThrow();
        try (EtcdConnection connection = etcd.connect(List.of(URI.create(by.clientUrl())), CHANGE)) {
            EtcdCluster cluster = connection.cluster();
            boolean isAsObserved = member == null
                    || Prober.canRead(connection)
                            && member.equals(cluster.members().byId(member.id()));
            if (!isAsObserved) {
                throw Decision.notYet("another node has changed this member meanwhile, or there is no quorum any more")
                        .failure();
            }
            EtcdMembership after = change(cluster, change, view);
            String who = member == null ? view.id() : member.label();
            String id = member == null ? null : member.hexId();
            int members = after.members().size();
            Log.of(who).info(change.verdict() + " done", "id", id, "members", members);
            return after;
        } catch (RollcallException f) {
            boolean isKnown = f.isTransient() || f.exit() == ExitCode.REFUSED;
            throw isKnown ? f : new RollcallException(ExitCode.TEMPORARY, f.getMessage(), f);
        }
    }

    private void checkUpToDate() {
        // Who leaves is not to depend on how long AWS takes to answer.
        if (mode == Mode.START && shutdown.nanoTime() - observedAt > OUT_OF_DATE.toNanos()) {
            throw Decision.notYet("what was observed is out of date: this process was paused")
                    .failure();
        }
    }

    private EtcdMembership change(EtcdCluster cluster, Decision change, ClusterView view) {
        return switch (change.verdict()) {
            case JOIN -> withSimultaneousAdds(cluster.add(view.peerUrl(), view.options().learner), cluster);
            case UPDATE_PEER_URL -> cluster.updatePeerUrls(change.member().id(), List.of(view.peerUrl()));
            case PROMOTE -> cluster.promote(change.member().id());
            default -> cluster.remove(change.member().id());
        };
    }

    /**
     * The list is read again shortly after an add: two adds may be agreed on together, and etcd compares the whole list. Otherwise it
     * is the same as the add's own response, which also serves where etcd answers no more.
     */
    private EtcdMembership withSimultaneousAdds(EtcdMembership response, EtcdCluster cluster) {
        shutdown.sleepUnlessStopped(SHORTLY);
        try {
            return cluster.members();
        } catch (RollcallException unanswered) {
            // As from one member to two, which have no leader until this node has started.
            return response;
        }
    }
}
