package io.github.rollcall.etcdcluster.restore;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcdcluster.group.GroupInstance;
import io.github.rollcall.etcdcluster.group.ScalingGroup;
import io.github.rollcall.etcdcluster.history.Provenance;
import io.github.rollcall.etcdcluster.history.Requester;
import io.github.rollcall.etcdcluster.observe.ClusterObserver;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.Prober.Place;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Looks outside the group for what remains of a cluster that has backups, such as detached members. Not thread-safe. */
@NullMarked
public final class FormerCluster implements OriginChooser.Surroundings {
    private final ClusterObserver observer;

    /** Members whose instances are gone and that did not respond. Probing them again would only wait for a timeout. */
    private final Set<EtcdMember> dead = new HashSet<>();

    public FormerCluster(ClusterObserver observer) {
        this.observer = observer;
    }

    @Override
    public Requester requester() {
        return observer.groups().requester();
    }

    @Override
    public Optional<String> survivor(ClusterView view, long clusterId, Provenance provenance) {
        // The founding rules already require a confirmation from every address of the group.
        List<EtcdMember> outside = provenance.members().stream()
                .filter(member ->
                        !dead.contains(member) && view.at(member.peerUrls().get(0)) == null)
                .toList();
        if (outside.isEmpty()) {
            return Optional.empty();
        }
        List<ProbeResult> probes = observer.prober()
                .probe(outside.stream().map(FormerCluster::place).toList(), null);
        ScalingGroup known = observer.groups().withMembersElsewhere(view.group(), outside, view.urls());
        boolean wasThisGroup = provenance.group().mayBe(requester().group());
        for (int i = 0; i < outside.size(); i++) {
            EtcdMember member = outside.get(i);
            Optional<String> evidence = response(member, probes.get(i), clusterId, known);
            if (evidence.isEmpty() && wasThisGroup && isCutOff(member, probes.get(i), known)) {
                evidence = Optional.of("is unreachable, but its instance is running");
            }
            if (evidence.isPresent()) {
                return Optional.of(member.label() + " (" + member.peerUrls().get(0) + ") " + evidence.get());
            }
            if (known.isGone(member, view.urls())) {
                dead.add(member);
            }
        }
        return Optional.empty();
    }

    /** Returns why a member may still be serving. A paused member counts, because it can return. */
    private static Optional<String> response(EtcdMember member, ProbeResult probe, long clusterId, ScalingGroup known) {
        if (probe.clusterId() != 0) {
            return probe.clusterId() == clusterId ? Optional.of("still responds") : Optional.empty();
        }
        boolean mayBeMember = isRunning(member, known) || !ScalingGroup.isInstanceId(member.name());
        return probe.isThere() && mayBeMember ? Optional.of("still accepts connections") : Optional.empty();
    }

    /** This applies only to the group's own former members. Another group's members are normally in another network. */
    private static boolean isCutOff(EtcdMember member, ProbeResult probe, ScalingGroup known) {
        return probe.peer().state() == ProbeResult.PortState.SILENT && isRunning(member, known);
    }

    private static boolean isRunning(EtcdMember member, ScalingGroup known) {
        GroupInstance instance = known.byId(member.name());
        return instance != null && instance.isAlive();
    }

    private static Place place(EtcdMember member) {
        return new Place(
                member.label(),
                member.hasStarted() ? member.clientUrls().get(0) : "",
                member.peerUrls().get(0));
    }
}
