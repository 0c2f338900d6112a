package io.github.rollcall.etcdcluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.group.GroupInstance;
import io.github.rollcall.etcdcluster.observe.Decision.Verdict;
import io.github.rollcall.etcdcluster.probe.BootstrapOffer;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Port;
import io.github.rollcall.etcdcluster.probe.ProbeResult.PortState;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Where no cluster has had a quorum: who starts a new one; the usual cases are in {@link VerdictTableTest}. */
class BootstrapRulesTest extends ClusterScene {

    /** A, B and C, of which B has no data, and would start a cluster of the three. */
    private void groupWaitsAtB() {
        group(A, B, C);
        notListeningAt(A);
        noDataAt(B, A, B, C);
    }

    @Test
    void startsNewWhenTheWholeGroupReportsThatItHasNoData() {
        groupWaitsAtB();
        noData(C, new BootstrapOffer(list(A, B, C), TOKEN, true));

        decides(Verdict.NEW);
        assertThat(initialCluster()).isEqualTo(list(A, B, C));
    }

    @Test
    void moreInstancesThanDesiredWaitToo() {
        group(A, B, C, D);
        notListeningAt(A, B, C, D);

        waits("has a capacity of 4, but its desired capacity is 3");
    }

    @Test
    void weightsCountTowardsTheDesiredSize() {
        desired = 4;
        nodes.add(new GroupInstance(A, "InService", "running", List.of(address(A)), 2));
        nodes.add(new GroupInstance(B, "InService", "running", List.of(address(B)), 2));
        notListeningAt(A);
        noDataAt(B, A, B);

        decides(Verdict.NEW);
    }

    @Test
    void pendingInstancesCountAndThoseThatAreGoneDoNot() {
        group(A);
        node(B, "Pending:Wait", "running");
        node(C, "Terminating", "shutting-down");
        node(D, "Pending", "pending");
        notListeningAt(A);
        portsOf(C, PortState.SILENT, PortState.SILENT);
        noDataAt(B, A, B, D);
        noDataAt(D, A, B, D);

        decides(Verdict.NEW);
        assertThat(initialCluster()).isEqualTo(list(A, B, D));
    }

    @ParameterizedTest
    @CsvSource({"pending, has no address yet", ", is not running"})
    void anInstanceThatIsOnlyJustMadeIsWaitedFor(String state, String why) {
        group(A, B);
        nodes.add(new GroupInstance(C, "Pending", state, List.of(), 1));
        notListeningAt(A, B);

        waits(C + " (Pending/" + state + ") " + why);
    }

    @Test
    void aSilentInstanceIsWaitedForAsItMayBeCutOff() {
        groupWaitsAtB();
        portsOf(C, PortState.SILENT, PortState.SILENT);
        waits(C + " (InService/running) has not reported that it has no data (unreachable)");

        // Clients have to reach it, too.
        BootstrapOffer offer = new BootstrapOffer(list(A, B, C), TOKEN, false);
        probes.set(2, probe(C, PortState.SILENT, PortState.OPEN, null, null, offer, null));
        waits("that the security group allows ports 2379 and 2380");
    }

    @Test
    void aGroupLargerThanASensibleClusterIsFoundedByTheFirst() {
        options.maxMembers = 2;
        group(A, B, C);
        noDataAt(A, A, B);
        noDataAt(B, A, B);
        noDataAt(C, A, B);

        decides(Verdict.NEW);
        assertThat(initialCluster()).isEqualTo(list(A, B));
        assertThat(StartRules.decide(view(C)).reason()).contains("not among the first 2 of 3 by id");

        // Those beyond the first may have data, too.
        probes.remove(2);
        waits(C + " (InService/running) has not reported");
    }

    @Test
    void anInstanceInStandbyFoundsNoCluster() {
        node(A, "Standby", "running");
        group(B, C, D);
        notListeningAt(A, B, C, D);

        waits("this instance is Standby/running");
    }

    @Test
    void whoWouldFoundAnotherClusterIsWaitedFor() {
        groupWaitsAtB();
        noDataAt(C, A, B);
        waits(C + " (InService/running) has no data either, but would start another cluster");

        probes.remove(2);
        noData(C, new BootstrapOffer(list(A, B, C), "other", false));
        waits("token other; this node has");

        probes.remove(2);
        noData(C, new BootstrapOffer(null, TOKEN, false));
        waits(C + " (InService/running) has no data either, but does not see the whole group yet");
        assertThat(decision().reason()).endsWith("yet");
    }

    @ParameterizedTest
    @CsvSource({"Standby,running", "Standby,stopped", "Terminating:Wait,running"})
    void instancesInStandbyOrStoppedOrGoingMayHaveData(String lifecycle, String state) {
        groupWaitsAtB();
        node(D, lifecycle, state);
        noDataAt(C, A, B, C);
        waits(D + " (" + lifecycle + "/" + state + ") has not reported");

        noDataAt(D, A, B, C);
        decides(Verdict.NEW);
    }

    @Test
    void anotherCopyOfTheToolOnThisNodeIsNoEtcd() {
        group(A, B, C);
        noDataAt(B, A, B, C);
        noDataAt(C, A, B, C);
        noDataAt(A, A, B, C);
        decides(Verdict.NEW);

        probes.remove(2);
        noDataAt(A, A, B);
        waits(A + " (InService/running) has no data either, but would start another cluster");
    }

    @ParameterizedTest
    @EnumSource
    void anEndpointThatDoesNotAnswerStopsNew(PortState state) {
        groupWaitsAtB();
        noDataAt(C, A, B, C);
        String url = "http://10.0.0.9:2379";
        probes.add(new ProbeResult(url, url, "", Port.unanswered(state), Port.unanswered(state)));

        waits("no member responds at " + url + ", which --endpoints names");
    }

    // --- first nodes have started

    @Test
    void aFirstNodesListIsFollowedWhateverTheGroupLooksLikeMeanwhile() {
        group(A, B, D);
        asked.add(C);
        notListeningAt(A, D);
        bootstrappingAt(B, A, B, C);

        decides(Verdict.NEW);
        assertThat(initialCluster()).isEqualTo(list(A, B, C));
        assertThat(view(A).followedList()).isEqualTo(list(A, B, C));
        assertThat(view(D).followedList()).isNull();
    }

    @Test
    void aFirstNodeIsNotFollowedWhileAnotherObjects() {
        group(A, B, C);
        bootstrappingAt(B, A, B, C);
        notListeningAt(A);
        for (boolean decided : List.of(true, false)) {
            noData(C, new BootstrapOffer(list(A, C, D), TOKEN, decided));
            waits(C + " has no data either, but would start another cluster");

            probes.remove(2);
            noData(C, new BootstrapOffer(list(A, B, C), "other", decided));
            waits("token other");
            probes.remove(2);
        }

        // It does not see the whole group, and can found nothing.
        noData(C, new BootstrapOffer(null, TOKEN, false));
        decides(Verdict.NEW);

        // Another copy on this node speaks for it.
        probes.remove(1);
        noDataAt(A, A, C, D);
        waits(A + " has no data either, but would start another cluster");
    }

    @Test
    void firstNodesThatCanNeverBeAQuorumAreToldTheWayOut() {
        group(A, B);
        asked.addAll(Set.of(C, D));
        notListeningAt(A);
        bootstrappingAt(B, B, C, D);
        waits("this node is not a founder. The founders are " + B + " (bootstrapping), " + C
                + " (its instance is gone), " + D
                + " (its instance is gone)");
        waits("follow docs/etcd-recovery.md#found-a-cluster-again on " + B);
    }

    @Test
    void firstNodesWithDifferentListsAreRefused() {
        group(A, B, C);
        notListeningAt(A);
        bootstrappingAt(B, A, B, C);
        bootstrappingAt(C, A, C, D);

        refuses("different member lists");
    }

    @Test
    void aMemberOfAnotherOrAnOldClusterIsNoFirstNode() {
        group(A, B, C);
        notListeningAt(A, C);
        memberAt(B, null, firstMembers("other", A, B, C));
        waits("has no quorum");

        EtcdMembership first = firstMembers(TOKEN, A, B, C);
        List<EtcdMember> members = first.members().stream()
                .map(m -> m.name().equals(B) ? started(m.id(), B) : m)
                .toList();
        probes.remove(2);
        memberAt(B, null, new EtcdMembership(first.clusterId(), members));
        waits("has no quorum");
    }

    @Test
    void noNameInAListIsEmptyOrNeedsQuotesOrStandsTwice() {
        group(A, B, C);
        members(
                unstarted(1, A),
                started(2, B),
                unstarted(3, C),
                started(0xd, "my server", "http://10.0.0.1:2380"),
                started(0xe, B, "http://10.0.0.2:2380"));

        assertThat(view(A).initialCluster(membership()).split(","))
                .containsExactly(
                        A + "=" + url(A),
                        B + "=" + url(B),
                        "member-3=" + url(C),
                        "member-d=http://10.0.0.1:2380",
                        "member-e=http://10.0.0.2:2380");
    }
}
