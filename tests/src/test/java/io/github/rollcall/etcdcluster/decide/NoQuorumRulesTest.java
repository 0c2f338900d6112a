package io.github.rollcall.etcdcluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.observe.Decision.Verdict;
import io.github.rollcall.tool.ExitCode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node without data beside a cluster without a quorum, and what cannot be decided. */
class NoQuorumRulesTest extends ClusterScene {
    @Test
    void neverNewBesideAClusterWithoutQuorum() {
        group(A, B, C);
        node(D, null, "terminated");
        notListeningAt(A, C);
        members(started(2, B), started(3, C), started(4, D));
        leaderlessAt(B, 2);
        waits("has no quorum: it needs 2 of 3 voting members; missing: " + C + " (not listening), " + D
                + " (its instance is gone). Do not terminate the remaining members");

        // Another cluster's etcd at its address is left out.
        probes.remove(1);
        waits("missing: " + C + " (no member of this cluster responds)");
    }

    @Test
    void withoutQuorumNeverStartedHasToBeCertain() {
        group(A, B, C);
        notListeningAt(A, C);
        members(unstarted(1, A), started(2, B), started(3, C));
        leaderlessAt(B, 2);
        waits("missing: unstarted member at " + url(A));

        // Nothing can be hidden behind a disk that is lost.
        probes.remove(1);
        noDataAt(C);
        decides(Verdict.REJOIN);

        // The other one knows that this node has started.
        probes.remove(2);
        EtcdMembership later = new EtcdMembership(7, List.of(started(1, A), started(2, B), started(3, C)));
        memberAt(C, status(3, 7, false, false), later);
        waits("has no quorum");
    }

    @Test
    void aLearnerThatStillNamesALeaderIsNoQuorum() {
        group(A, B, C);
        notListeningAt(A);
        members(unstarted(1, A), started(2, B), learner(3, C));
        leaderlessAt(B, 2);
        learningAt(C, 3);

        decides(Verdict.REJOIN);
        assertThat(view(A).mostUpToDateMember()).isNull();
    }

    @Test
    void aListThatIsOnlyJustBeingReadIsNotBelieved() {
        group(A, B);
        notListeningAt(A);
        members(unstarted(1, A));
        leaderlessAt(B, 2);

        waits("has no quorum");
    }

    @Test
    void onlyWhoWasAddedIsTakenForNeverStarted() {
        for (EtcdMember me : List.of(new EtcdMember(1, A, List.of(url(A)), List.of(), false), started(1, A))) {
            clear();
            group(A, B);
            notListeningAt(A);
            members(me, started(2, B));
            leaderlessAt(B, 2);

            waits("has no quorum");
        }
    }

    @Test
    void twoClustersAreRefusedAlsoWhenOneHasNoQuorum() {
        othersServe();
        anotherClusterAt(D, false);

        refuses("two clusters respond");
    }

    @Test
    void whatCannotBeUnderstoodIsNeverNew() {
        group(A, B, C);
        notListeningAt(A, C);
        notUnderstoodAt(B, ExitCode.UNAVAILABLE, "not etcd's v3 API");
        waits("unexpected response from " + B + ": not etcd's v3 API");

        probes.remove(2);
        notUnderstoodAt(B, ExitCode.REFUSED, "user name is empty");
        decides(Verdict.REFUSE);
        assertThat(decision().exit()).isEqualTo(ExitCode.REFUSED);
    }
}
