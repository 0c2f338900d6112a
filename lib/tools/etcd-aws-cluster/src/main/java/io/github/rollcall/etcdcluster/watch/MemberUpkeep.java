package io.github.rollcall.etcdcluster.watch;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcdcluster.backup.BackupService;
import io.github.rollcall.etcdcluster.decide.MemberRules;
import io.github.rollcall.etcdcluster.decide.PeerReach;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.group.ScalingGroup;
import io.github.rollcall.etcdcluster.history.Backup;
import io.github.rollcall.etcdcluster.node.ClusterOptions;
import io.github.rollcall.etcdcluster.node.EtcdPort;
import io.github.rollcall.etcdcluster.observe.ClusterObserver;
import io.github.rollcall.etcdcluster.observe.ClusterObserver.Purpose;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.ObservationAge;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Kind;
import io.github.rollcall.etcdcluster.probe.Prober;
import io.github.rollcall.etcdcluster.start.EtcdClusterService;
import io.github.rollcall.etcdcluster.start.MemberChanges;
import io.github.rollcall.tool.RollcallException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Membership tasks for a daemon that runs next to a member. They follow the same safety rules as a node that starts.
 *
 * <p>Each method makes one attempt, and throws a {@link RollcallException} if it fails. Not thread-safe.
 */
@NullMarked
public final class MemberUpkeep implements AutoCloseable {
    /** The result of {@link #leave()}. */
    public enum Departure {
        /** This node's member was removed. */
        LEFT,
        /** The cluster does not list this node. */
        NOT_A_MEMBER,
        /** This node is the only voting member, so it cannot be removed. */
        LAST_MEMBER
    }

    /** The result of {@link #quorum()}. */
    public enum Quorum {
        /** A member that responds has a quorum. */
        PRESENT,
        /** No member that responds has a quorum, but the missing members may return. */
        MISSING,
        /** EC2 reports that the instances of all other members are gone, so no replacement can join. */
        LOST
    }

    private final EtcdClusterService service;
    private final MemberChanges changes;
    private final Prober prober;

    /**
     * Checks the service's options. No connection is made yet.
     *
     * @param service supplies the options, this instance and its group
     */
    public MemberUpkeep(EtcdClusterService service) {
        service.options().check();
        this.service = service;
        changes = new MemberChanges(service.etcd(), service.shutdown());
        prober = service.options().prober(service.etcd());
    }

    /**
     * Returns the client URL of this node's etcd. AWS and etcd are called only if the node has a certificate, has no scheme and has
     * not served yet. It can then be about to join a cluster without TLS.
     */
    public URI localClientUrl() {
        return observing(Purpose.OWN_MEMBER, observer -> {
            ClusterView view = observer.local();
            if (service.options().scheme(EtcdPort.CLIENT).isEmpty()) {
                view = observer.withData(view);
                if (view.data().startedMember().isEmpty()
                        && EtcdPort.CLIENT.asksForTls(service.options().variables())) {
                    view = view.withUrls(observer.observe().urls());
                }
            }
            return URI.create(view.urls().client(view.address()));
        });
    }

    /** Returns true if this node's data directory holds a member's data. */
    public boolean hasData() {
        ClusterOptions options = service.options();
        return DataDirectory.readWithoutMembers(options.dataDir(), options.walDir())
                .isInitialised();
    }

    /**
     * Backs up the database file in this node's data directory, for a member whose etcd cannot send a snapshot.
     *
     * @param backups receives the file
     * @return the stored backup, or empty if this node has no data or the store already has that data
     */
    public Optional<Backup> rescueDatabase(BackupService backups) {
        ClusterOptions options = service.options();
        DataDirectory data = DataDirectory.read(options.dataDir(), options.walDir());
        return data.isInitialised()
                ? backups.rescue(
                        options.dataDir().resolve(DataDirectory.DATABASE), data.membersOnDisk(), data.memberId())
                : Optional.empty();
    }

    /** Reads the group's desired capacity from AWS. It is 0 if the group is scaled to zero or is being deleted. */
    public int desiredCapacity() {
        service.groups().refresh();
        return service.groups().read().desired();
    }

    /**
     * Returns the client URLs of the voting members that have a quorum, with the most up-to-date member first. This also works on
     * a machine outside the group.
     *
     * @throws RollcallException if no member has a quorum, or if two clusters respond
     */
    public List<URI> servingEndpoints() {
        return observing(Purpose.OWN_MEMBER, observer -> {
            ClusterView view = observer.observe();
            throwIfHalted(MemberRules.client(view));
            return view.found(Kind.SERVING).stream()
                    .sorted(ClusterView.BY_APPLIED_INDEX.reversed())
                    .map(probe -> URI.create(probe.clientUrl()))
                    .toList();
        });
    }

    /**
     * Removes, one at a time, each member that does not respond, whose instance EC2 reports as gone, and without which the
     * remaining members have a quorum. AWS is not called while all members respond.
     *
     * @return the removed members; empty if there are none, or if the cluster has no quorum
     */
    public List<EtcdMember> removeGoneMembers() {
        return observing(Purpose.ALL_MEMBERS, observer -> {
            List<EtcdMember> removed = new ArrayList<>();
            while (!allMembersRespond(observer.probed(observer.local(), null))) {
                Optional<EtcdMember> member = removeOne(observer);
                if (member.isEmpty()) {
                    break;
                }
                removed.add(member.get());
            }
            return removed;
        });
    }

    private static boolean allMembersRespond(ClusterView view) {
        EtcdMembership cluster = view.knownMembers();
        return cluster != null && cluster.members().stream().allMatch(member -> view.of(member) != null);
    }

    private Optional<EtcdMember> removeOne(ClusterObserver observer) {
        ObservationAge age = new ObservationAge(service.shutdown()::nanoTime);
        service.groups().refresh();
        ClusterView view = observer.observe();
        if (view.mostUpToDateMember() == null) {
            return Optional.empty();
        }
        throwIfHalted(MemberRules.client(view));
        Optional<Decision.Eject> eject = MemberRules.eject(view, view.knownMembers());
        if (eject.isPresent()) {
            observer.log().report("verdict eject", eject.get().reason());
            age.check();
            changes.eject(view, eject.get());
        }
        return eject.map(Decision.Eject::member);
    }

    /** Finds out whether the cluster has a quorum, or could have one again. It also works while this node's etcd is stopped. */
    public Quorum quorum() {
        return observing(Purpose.OWN_MEMBER, observer -> {
            ClusterView view = observer.observe();
            if (view.mostUpToDateMember() != null) {
                return Quorum.PRESENT;
            }
            EtcdMembership cluster =
                    Objects.requireNonNullElse(view.knownMembers(), view.data().membersOnDisk());
            ScalingGroup group = service.groups().withMembersElsewhere(view.group(), cluster.members(), view.urls());
            return MemberRules.isSoleSurvivor(view.withGroup(group), cluster) ? Quorum.LOST : Quorum.MISSING;
        });
    }

    /**
     * Removes this node's member. If the member is the leader, it transfers leadership first.
     *
     * @return what was done
     * @throws RollcallException a transient failure if the cluster has no quorum, or would have none without this node
     */
    public Departure leave() {
        return leaveAs(MemberRules::leave);
    }

    /**
     * Removes this node's member, provided that it is not a voting member of a quorum. The other members do not count on such a
     * member, so it can leave without waiting for its turn.
     *
     * @return what was done
     * @throws RollcallException a transient failure if the member is part of a quorum, or if the cluster has no quorum
     */
    public Departure leaveUnlessServing() {
        return leaveAs(MemberRules::leaveUnlessServing);
    }

    private Departure leaveAs(Function<ClusterView, Decision> rule) {
        return observing(Purpose.OWN_MEMBER, observer -> {
            ClusterView view = observer.observe();
            Decision decision = rule.apply(view);
            return switch (decision) {
                case Decision.Leave leave -> {
                    changes.leave(view, leave);
                    yield Departure.LEFT;
                }
                case Decision.Done _ -> Departure.NOT_A_MEMBER;
                case Decision.Wait _ when isOnlyVoter(view) -> Departure.LAST_MEMBER;
                case Decision.Halt halt -> throw halt.failure();
                case Decision.New _,
                        Decision.Restore _,
                        Decision.Rejoin _,
                        Decision.Restart _,
                        Decision.Join _,
                        Decision.Change _ ->
                    throw new IllegalStateException("not a decision about leaving: " + decision.verdict());
            };
        });
    }

    private static boolean isOnlyVoter(ClusterView view) {
        return view.mostUpToDateMember() != null
                && PeerReach.otherVoters(view, view.knownMembers()).isEmpty();
    }

    private static void throwIfHalted(Decision decision) {
        if (decision instanceof Decision.Halt halt) {
            throw halt.failure();
        }
    }

    /** Keeps no connection between calls, because a daemon outlives the members that it has probed. */
    private <T> T observing(Purpose purpose, Function<ClusterObserver, T> work) {
        try {
            return work.apply(service.observer(prober, purpose));
        } finally {
            prober.disconnect();
        }
    }

    /** Releases the threads that probe the members. */
    @Override
    public void close() {
        prober.close();
    }
}
