package io.github.rollcall.etcdcluster.decide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.EtcdStatus;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.observe.Decision.Verdict;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests whose vote counts, and whose member list is believed. */
class QuorumRulesTest extends ClusterScene {
    @Test
    void aLearnerCountsNeitherForNorAgainstAQuorum() {
        group(A, B, C, D);
        members(started(1, A), started(2, B), learner(3, C), learner(4, D));
        servingAt(B, 2);
        assertThat(view(A).canSpare(membership(), started(1, A))).isTrue();
        assertThat(view(A).canSpare(membership(), learner(3, C))).isFalse();
        servingAt(A, 1);
        assertThat(view(A).canSpare(membership(), learner(3, C))).isTrue();
    }

    @Test
    void aQuorumAndThenTheLongestLogDecideWhichListCounts() {
        List<EtcdMembership> lists = Stream.of(B, C, D)
                .map(id -> new EtcdMembership(7, List.of(started(2, id))))
                .toList();
        memberAt(B, new EtcdStatus(7, 2, "3.5.0", 1, 5, false), lists.get(0));
        memberAt(C, new EtcdStatus(7, 3, "3.5.0", 1, 6, false), lists.get(1));
        memberAt(D, new EtcdStatus(7, 4, "3.5.0", 0, 9, false), lists.get(2));
        assertThat(view(A).knownMembers()).isEqualTo(lists.get(1));
    }

    @Test
    void onlyAMemberThatIsNotServingLeavesOutOfTurn() {
        othersServe(started(1, A));
        assertThat(MemberRules.leaveUnlessServing(view(A)).verdict()).isEqualTo(Verdict.LEAVE);
        servingAt(A, 1);
        assertThat(MemberRules.leaveUnlessServing(view(A)).verdict()).isEqualTo(Verdict.WAIT);
    }

    @Test
    void anotherClustersQuorumDoesNotVouchForThisData() {
        group(A, B);
        dataOf(9);
        anotherClusterAt(B, true);
        refuses("is a member of cluster 63");
    }

    @Test
    void aTokenThatCannotBePrintedPreventsEveryDecision() {
        othersServe();
        options.token = "two words";
        assertThatThrownBy(this::decision).hasMessageContaining("two words");
    }
}
