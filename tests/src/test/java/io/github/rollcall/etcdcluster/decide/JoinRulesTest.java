package io.github.rollcall.etcdcluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.group.GroupInstance;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.Decision.Verdict;
import io.github.rollcall.tool.ExitCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node without data beside a cluster with a quorum; the usual cases are in {@link VerdictTableTest}. */
class JoinRulesTest extends ClusterScene {
    private static final String E = "i-0000000e";

    // --- listed

    @Test
    void aFirstMemberThatNeverStartedRejoins() {
        othersServe(new EtcdMember(1, A, List.of(url(A)), List.of(), false));

        decides(Verdict.REJOIN);
        assertThat(initialCluster()).isEqualTo(list(A, B, C));
    }

    @Test
    void aMemberWhoseDiskWasLostIsNotRemovedBeforeItMayComeBack() {
        node(A, "Standby", "running");
        othersServe(started(1, A));

        waits("this instance is Standby/running; it joins the cluster only when");
    }

    @Test
    void aMemberThatIsListedAtAnotherAddressIsReplaced() {
        othersServe(new EtcdMember(1, A, List.of("http://127.0.0.1:2380"), List.of(), false));

        decides(Verdict.REPLACE);
    }

    /** Debian's etcd has its data in a folder of its own, and its peer URL could not be added a second time. */
    @Test
    void aMemberWithANameOfItsOwnAndNoDataIsNeitherReplacedNorAdded() {
        othersServe(started(1, "etcd-1", url(A)));

        refuses(
                "that member's data is missing; set --data-dir to the directory that etcd uses. If the disk is lost, follow"
                        + " docs/etcd-aws-cluster-reference.md#existing-data");
    }

    // --- the dead, and those who only may be

    @Test
    void deadMembersAreRemovedOneAtATimeInTheSameOrderEverywhere() {
        group(A, B, C, E);
        asked.addAll(List.of(D, "i-0000000f"));
        othersServe(started(5, E), started(9, D), started(4, "i-0000000f"));
        servingAt(E, 5);

        decides(Verdict.EJECT);
        assertThat(((Decision.Change) decision()).member().id()).isEqualTo(4);
    }

    @Test
    void aDeadMembersAddressMayHaveGoneToALivingOne() {
        group(A, B);
        nodes.add(new GroupInstance(C, "InService", "running", List.of(address(C), address(D)), 1));
        asked.add(D);
        othersServe(started(4, D));

        decides(Verdict.EJECT);
    }

    @Test
    void aMemberWhoseDiskWasTakenOverIsNotRemovedBeforeItStarts() {
        options.maxMembers = 3;
        group(A, B, C);
        asked.add(D);
        notListeningAt(A, C);
        members(started(4, D, url(C)), started(2, B), started(3, "etcd-3"));
        servingAt(B, 2);
        servingAt("etcd-3", 3);

        waits("--max-members is 3");
    }

    @ParameterizedTest
    @CsvSource({",stopped", "Standby,running", "Terminating:Wait,running", ",running"})
    void membersOfInstancesThatMayComeBackStay(String lifecycle, String state) {
        group(A, B, C);
        node(D, lifecycle, state);
        othersServe(started(4, D));

        waits("missing: " + D);
    }

    @ParameterizedTest
    @ValueSource(strings = {D, "old-server"})
    void aMemberOfWhichEc2WasNotAskedStays(String name) {
        othersServe(started(4, name));

        waits("missing: " + name);
    }

    @Test
    void aMemberThatAnswersStaysThoughItsInstanceIsShuttingDown() {
        group(A, B, C);
        node(D, "Terminating", "shutting-down");
        othersServe(started(4, D));
        servingAt(D, 4);

        decides(Verdict.JOIN);
    }

    @Test
    void anotherProgramAtADeadMembersAddressDoesNotKeepIt() {
        asked.add(D);
        othersServe(started(4, D));
        notUnderstoodAt(D, ExitCode.UNAVAILABLE, "its certificate is not of a trusted CA");
        decides(Verdict.EJECT);

        node(D, "Terminating", "shutting-down");
        waits("missing: " + D);
    }

    @Test
    void noMemberIsRemovedWhenTheRestWouldBeNoQuorum() {
        group(A, B, C);
        asked.add(D);
        notListeningAt(A, C, D);
        members(started(2, B), started(3, C), started(4, D));
        // The cluster has a leader, though from here only one of its members is seen.
        servingAt(B, 2);

        waits("no quorum until this node has started");
    }

    @Test
    void aLearnerAmongTheMembersHasNoVote() {
        group(A, B, C);
        asked.addAll(List.of(D, E));
        notListeningAt(A, D, E);
        members(started(2, B), learner(3, C), started(4, D), started(5, E));
        servingAt(B, 2);

        // Without D two votes are left, of which one is seen; with the learner's it would be a quorum.
        waits("no quorum until this node has started");
    }

    @Test
    void anUnstartedMemberStaysWhileItMayBeAPendingInstances() {
        for (GroupInstance unknown : List.of(
                new GroupInstance(D, "Pending", null, List.of(), 1),
                new GroupInstance(D, "Pending", "pending", List.of(), 1))) {
            clear();
            group(A, B, C);
            nodes.add(unknown);
            asked.add(address(D));
            othersServe(unstarted(4, D));
            waits("missing: unstarted member at " + url(D));

            nodes.remove(unknown);
            decides(Verdict.EJECT);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "http://etcd-4.internal:2380, WAIT",
        // The second address of an interface, and its IPv6 address, written in another way.
        "http://10.0.0.2:2380, WAIT",
        "http://[fd00:0:0::4]:2380, WAIT",
        // Neither is how the group's URLs are made.
        "http://10.0.0.3:2390, WAIT",
        "https://10.0.0.3:2380, WAIT",
        "http://[fd00:0::5]:2380, EJECT"
    })
    void anUnstartedMemberThatCannotBeAttributedStays(String elsewhere, Verdict verdict) {
        nodes.add(new GroupInstance(E, null, "running", List.of("10.0.0.1", "10.0.0.2", "fd00::4", address(E)), 1));
        asked.addAll(List.of("etcd-4.internal", "10.0.0.2", "fd00::4", "fd00::5", "10.0.0.3"));
        group(A, B, C);
        othersServe(unstartedAt(4, elsewhere));

        decides(verdict);
    }

    // --- whether there is room

    @Test
    void aMemberThatRespondsWithoutALeaderIsNotCalledMissing() {
        group(A, B, C, D);
        othersServe(started(4, D));
        leaderlessAt(D, 4);

        waits("until this node has started; some members respond but are not serving");
    }

    @Test
    void aLearnerNeverCostsAQuorum() {
        group(A, B, C, D);
        othersServe(started(4, D));
        waits("with one more member, the cluster would have no quorum until this node has started");

        options.learner = true;
        decides(Verdict.JOIN);
    }

    @Test
    void inAFullClusterADeadMemberMakesRoom() {
        options.maxMembers = 3;
        asked.add(D);
        othersServe(started(4, D));

        decides(Verdict.EJECT);
    }

    @Test
    void anInstanceThatIsGoingDoesNotJoin() {
        node(A, "Terminating:Wait", "running");
        othersServe();

        waits("this instance is Terminating:Wait/running");
    }

    @Test
    void aDeadMemberWithThisNodesAddressIsRemoved() {
        asked.add(D);
        othersServe(started(4, D, url(A)));

        decides(Verdict.EJECT);
    }
}
