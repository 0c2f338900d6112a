package io.github.rollcall.etcdcluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.group.GroupInstance;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.Decision.Verdict;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Port;
import io.github.rollcall.etcdcluster.probe.ProbeResult.PortState;
import io.github.rollcall.etcdcluster.start.EtcdClusterService.Mode;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Leaving, becoming a voting member, and only talking to the cluster. */
class MemberRulesTest extends ClusterScene {
    private Decision decision(Mode mode) {
        return switch (mode) {
            case START -> JoinRules.decide(view(A));
            case LEAVE -> MemberRules.leave(view(A));
            case PROMOTE -> MemberRules.promote(view(A));
            case CLIENT -> MemberRules.client(view(A));
        };
    }

    private void decides(Mode mode, Verdict verdict, String why) {
        assertThat(decision(mode).verdict()).isEqualTo(verdict);
        assertThat(decision(mode).reason()).contains(why);
    }

    @Test
    void leavesWhenTheRestKeepsAQuorum() {
        group(A, B, C);
        members(started(1, A), started(2, B), started(3, C));
        servingAt(A, 1);
        servingAt(B, 2);
        notListeningAt(C);
        decides(Mode.LEAVE, Verdict.WAIT, "the remaining members would not have a quorum: ");
        decides(Mode.LEAVE, Verdict.WAIT, C + " (not listening)");

        servingAt(C, 3);
        decides(Mode.LEAVE, Verdict.LEAVE, "");
        assertThat(((Decision.Leave) decision(Mode.LEAVE)).member().id()).isEqualTo(1);
    }

    @Test
    void theLastMemberDoesNotLeave() {
        group(A);
        members(started(1, A));
        servingAt(A, 1);

        decides(Mode.LEAVE, Verdict.WAIT, "");
    }

    @Test
    void aSoleSurvivorNeedsEveryOtherInstanceToBeGone() {
        group(A);
        members(started(1, A));
        assertThat(MemberRules.isSoleSurvivor(view(A), membership())).isFalse();

        node(B, null, "terminated");
        members(started(2, B), started(3, C));
        assertThat(MemberRules.isSoleSurvivor(view(A), membership()))
                .as("EC2 was not read")
                .isFalse();
        node(C, null, "stopped");
        assertThat(MemberRules.isSoleSurvivor(view(A), membership())).isFalse();
        nodes.set(2, instance(C, null, "terminated"));
        assertThat(MemberRules.isSoleSurvivor(view(A), membership())).isTrue();

        leaderlessAt(D, 3);
        assertThat(MemberRules.isSoleSurvivor(view(A), membership()))
                .as("a moved disk")
                .isFalse();
    }

    @Test
    void whoIsNotListedHasLeft() {
        othersServe();

        decides(Mode.LEAVE, Verdict.DONE, "");
    }

    /** Its disk may be what has failed. */
    @Test
    void aMemberWithANameOfItsOwnLeavesWithoutItsData() {
        othersServe(started(1, "etcd-1", url(A)));

        decides(Mode.LEAVE, Verdict.LEAVE, "");
    }

    @Test
    void aMemberAtASecondAddressLeavesByItsData() {
        nodes.add(new GroupInstance(A, "InService", "running", List.of(address(A), "10.0.0.7"), 1));
        othersServe(started(1, "etcd-1", "http://10.0.0.7:2390"));
        decides(Mode.LEAVE, Verdict.DONE, "");

        dataOf(1);
        decides(Mode.LEAVE, Verdict.LEAVE, "");
    }

    @Test
    void aLearnerIsPromotedOnlyWhereItsEtcdRunsAndReachesTheOthers() {
        group(A, B);
        members(learner(1, A), started(2, B));
        notListeningAt(A);
        servingAt(B, 2);
        decides(Mode.PROMOTE, Verdict.WAIT, "this node's etcd does not respond at " + URLS.client(address(A)));

        probes.remove(0);
        learningAt(A, 1);
        decides(Mode.PROMOTE, Verdict.PROMOTE, "");

        // As of etcd 3.6, where it has users.
        RollcallException refused = new RollcallException(ExitCode.REFUSED, "user name is empty");
        Port peer = new Port(PortState.OPEN, null, membership(), null, null);
        probes.set(1, new ProbeResult(A, URLS.client(address(A)), url(A), Port.notUnderstood(refused), peer));
        decides(Mode.PROMOTE, Verdict.PROMOTE, "");

        probes.remove(0);
        servingBehind(B, 2, Port.unanswered(PortState.REFUSED));
        decides(Mode.PROMOTE, Verdict.WAIT, "reaches the peer URLs of 0 of 1");
    }

    @Test
    void aVotingMemberNeedsNoPromotionAndAStrangerGetsNone() {
        othersServe();
        decides(Mode.PROMOTE, Verdict.WAIT, "does not list this node");

        clear();
        othersServe(started(1, A));
        decides(Mode.PROMOTE, Verdict.DONE, "");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "START")
    void onlyOneClusterWithAQuorumWillDo(Mode mode) {
        group(A, B, C);
        members(started(2, B));
        leaderlessAt(B, 2);
        decides(mode, Verdict.WAIT, "no responding member has a quorum");

        anotherClusterAt(C, true);
        decides(mode, Verdict.REFUSE, "two clusters respond");

        // No missing quorum either.
        probes.clear();
        notUnderstoodAt(B, ExitCode.REFUSED, "authentication failed");
        decides(mode, Verdict.REFUSE, "authentication failed");
        assertThat(decision(mode).exit()).isEqualTo(ExitCode.REFUSED);
    }
}
