package io.github.rollcall.etcdcluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.observe.Decision.Verdict;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Port;
import io.github.rollcall.etcdcluster.probe.ProbeResult.PortState;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No change of members as long as this node could not work with the others: their peer URLs have to answer it. */
class PeerReachTest extends ClusterScene {
    private static final String DEAD = "http://10.9.9.9:2380";

    @ParameterizedTest
    @EnumSource(names = {"REFUSED", "SILENT"})
    void aMemberBehindAFirewallIsNotJoined(PortState state) {
        options.learner = state == PortState.SILENT;
        besideBWithPeerPort(Port.unanswered(state));

        waits("this node reaches the peer URLs of 0 of 1 voting members, and its etcd needs 1");
        assertThat(decision().reason())
                .contains(B + " (" + url(B) + ": " + (state == PortState.REFUSED ? "connection refused" : "unreachable")
                        + ")")
                .contains("the security group allows port 2380");
        assertThat(decision().exit()).isEqualTo(ExitCode.UNAVAILABLE);
    }

    @Test
    void whatElseIsAtAPeerPortIsNotReached() {
        besideBWithPeerPort(Port.unanswered(PortState.OPEN));
        waits(url(B) + ": no member of this cluster responds)");

        besideBWithPeerPort(
                Port.notUnderstood(new RollcallException(ExitCode.UNAVAILABLE, "PKIX path building failed")));
        waits(url(B) + ": PKIX path building failed)");
        assertThat(decision().reason()).contains("--peer-cacert");

        besideBWithPeerPort(new Port(PortState.OPEN, null, new EtcdMembership(99, listed), null, null));
        waits("reaches the peer URLs of 0 of 1");
    }

    private void besideBWithPeerPort(Port peer) {
        clear();
        group(A, B);
        notListeningAt(A);
        members(started(2, B));
        servingBehind(B, 2, peer);
    }

    @Test
    void amongMembersWithBothSchemesEitherMayJoin() {
        group(A, B, C);
        members(started(2, B), started(3, C, url(C).replace("http:", "https:")));
        servingAt(B, 2);
        servingAt(C, 3);

        decides(Verdict.JOIN);
    }

    @Test
    void aMemberThatAdvertisesADeadAddressIsNamedWithTheWayOut() {
        group(A, B);
        members(started(2, B, DEAD));
        servingAt(B, 2);

        waits(B + " (" + DEAD + ": no member of this cluster responds)");
        assertThat(decision().reason()).contains(Runbooks.TROUBLESHOOTING);
    }

    @Test
    void anyUrlOfAMemberMayBeReached() {
        group(A, B);
        members(new EtcdMember(2, B, List.of(DEAD, url(B)), List.of(URLS.client(address(B))), false));
        servingAt(B, 2);

        decides(Verdict.JOIN);
    }

    @Test
    void enoughVotingMembersReachedAreEnough() {
        group(A, B, C, D);
        othersServe(started(4, D));
        servingBehind(D, 4, Port.unanswered(PortState.SILENT));
        decides(Verdict.JOIN);

        cutOff(C, 3);
        waits("reaches the peer URLs of 1 of 3 voting members, and its etcd needs 2");
    }

    @Test
    void nothingIsChangedWhereTheNodeCouldNotStartAfterwards() {
        for (EtcdMember other : List.of(started(4, D), started(1, A), unstarted(1, A))) {
            clear();
            asked.add(D);
            othersServe(other);
            assertThat(decision().verdict()).isIn(Verdict.EJECT, Verdict.REPLACE, Verdict.REJOIN);

            cutOff(B, 2);
            cutOff(C, 3);
            waits("reaches the peer URLs of 0 of 2 voting members, and its etcd needs 1");
        }
    }

    private void cutOff(String id, long memberId) {
        probes.removeIf(x -> x.who().equals(id));
        servingBehind(id, memberId, Port.unanswered(PortState.SILENT));
    }
}
