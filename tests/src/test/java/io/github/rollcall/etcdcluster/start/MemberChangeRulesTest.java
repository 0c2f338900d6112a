package io.github.rollcall.etcdcluster.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.etcd.EtcdMember;
import io.github.rollcall.etcd.EtcdOptions;
import io.github.rollcall.etcd.EtcdStatus;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.observe.ClusterView;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Port;
import io.github.rollcall.etcdcluster.probe.ProbeResult.PortState;
import io.github.rollcall.harness.MemoryEtcd;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a decided change of members is sent, and when a new member may start. Only the probes that a test names reach etcd. */
class MemberChangeRulesTest extends ClusterScene {
    private final Simulation clock = new Simulation();
    private final Shutdown shutdown = clock.shutdown();
    private final MemberChanges changes = new MemberChanges(new EtcdOptions(), shutdown);
    private final Admission admission = new Admission(scriptedObserver(), changes, shutdown);
    private MemoryEtcd etcd;

    @BeforeEach
    void start() throws IOException {
        etcd = new MemoryEtcd(() -> 0, () -> false);
        group(A, B, C);
        // The first request of a JVM loads the client, which must not count towards the timeout of a change.
        try (EtcdConnection first = new EtcdOptions().connect(List.of(etcd.url()), Duration.ofMinutes(2))) {
            first.cluster().members();
        }
    }

    @AfterEach
    void stop() {
        etcd.close();
    }

    private void cluster(EtcdMember... members) {
        members(members);
        listed.forEach(etcd::list);
    }

    /** Adds a serving member. Member 1 is the leader. A member that is not reachable has the URL of a closed port. */
    private void serving(String id, long memberId, long applied, boolean isReachable) {
        Port client = new Port(
                PortState.OPEN, new EtcdStatus(7, memberId, "3.5.0", 1, applied, false), membership(), null, null);
        Port peer = new Port(PortState.OPEN, null, membership(), null, null);
        probes.add(
                new ProbeResult(id, isReachable ? etcd.url().toString() : "http://127.0.0.1:9", url(id), client, peer));
    }

    private void assertFails(int exit, ThrowingCallable change) {
        assertThatThrownBy(change)
                .isInstanceOfSatisfying(
                        RollcallException.class, e -> assertThat(e.exit()).isEqualTo(exit));
    }

    @Test
    void aChangeGoesThroughTheMostUpToDateOtherMember() {
        cluster(learner(4, A), started(2, B), started(3, C), started(5, D), unstarted(6, D));
        serving(A, 4, 9, false);
        serving(B, 2, 5, false);
        serving(C, 3, 6, true);
        changes.promote(view(A), new Decision.Promote("", learner(4, A)));
        assertThat(etcd.members()).contains(started(4, A));
        changes.leave(view(A), new Decision.Leave("", started(4, A)));
        probes.remove(0);
        changes.eject(view(A), new Decision.Eject("", started(5, D)));
        changes.replace(view(A), new Decision.Replace("", unstarted(6, D)));
        assertThat(etcd.members()).containsExactly(started(2, B), started(3, C));
        assertThat(etcd.leader()).isZero();
    }

    @Test
    void aMovedMemberIsUpdatedInTheClusterOfItsData() {
        EtcdMember moved = started(4, A, url(D));
        cluster(moved, started(2, B));
        dataOf(4);
        serving(B, 2, 1, true);
        anotherClusterAt(C, true);
        changes.updatePeerUrl(view(A), new Decision.UpdatePeerUrl("", moved));
        assertThat(etcd.members()).contains(started(4, A));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeaderHandsOverIfItCanAndThenLeaves(boolean canTransfer) {
        cluster(started(1, A), started(2, B));
        serving(B, 2, 5, true);
        serving(A, 1, 9, true);
        if (!canTransfer) {
            etcd.refuse("MoveLeader", MemoryEtcd.TIMED_OUT);
        }
        changes.leave(view(A), new Decision.Leave("", started(1, A)));
        assertThat(etcd.leader()).isEqualTo(canTransfer ? 2 : 0);
        assertThat(etcd.members()).containsExactly(started(2, B));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"moved, 75", "no quorum, 75", "rejected, 75", "denied, 77"})
    void aMemberStaysUnlessItIsStillAsObserved(String event, int exit) {
        cluster(started(2, B), started(5, D));
        serving(B, 2, 5, true);
        switch (event) {
            case "moved" -> etcd.list(started(5, D, url(C)));
            case "no quorum" -> etcd.refuse("Range", MemoryEtcd.TIMED_OUT);
            case "rejected" ->
                etcd.refuse("MemberRemove", Status.NOT_FOUND.withDescription("etcdserver: member not found"));
            default ->
                etcd.refuse("MemberRemove", Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied"));
        }
        assertFails(exit, () -> changes.eject(view(A), new Decision.Eject("", started(5, D))));
        assertThat(etcd.members()).hasSize(2);
    }

    @Test
    void nothingIsChangedAfterASignal() {
        cluster(started(1, A), started(2, B));
        serving(A, 1, 5, true);
        serving(B, 2, 5, true);
        shutdown.request("stopped");
        assertThatThrownBy(() -> changes.leave(view(A), new Decision.Leave("", started(1, A))))
                .isInstanceOf(RollcallException.class);
        assertThatThrownBy(() -> changes.add(view(A))).isInstanceOf(RollcallException.class);
        assertThat(etcd.requests()).containsOnly("MemberList");
    }

    @ParameterizedTest(name = "leader {0}")
    @ValueSource(booleans = {true, false})
    void aNewMemberStartsWithSimultaneousAdditionsIfKnown(boolean hasLeader) {
        cluster(started(2, B));
        serving(B, 2, 5, true);
        etcd.afterNext("MemberAdd", () -> etcd.list(unstarted(9, C)));
        if (!hasLeader) {
            etcd.refuse("MemberList", MemoryEtcd.TIMED_OUT);
        }
        String environment =
                String.join("\n", admission.join(view(A)).orElseThrow().lines());
        assertThat(environment).contains("existing", B + "=" + url(B));
        assertThat(environment.contains(url(C))).isEqualTo(hasLeader);
    }

    @Test
    void aJoinWhoseResponseWasLostContinuesFor15Seconds() {
        cluster(started(2, B));
        serving(B, 2, 5, true);
        etcd.refuse("MemberAdd", MemoryEtcd.TIMED_OUT);
        assertFails(ExitCode.UNAVAILABLE, () -> admission.join(view(A)));
        assertThat(admission.isPending()).isFalse();

        ClusterView before = view(A);
        members(unstarted(3, A));
        serving(B, 2, 6, true);
        clock.sleep(Duration.ofHours(1));
        assertThat(admission.join(before)).isEmpty();
        assertThat(admission.pendingView()).contains(before);
        clock.sleep(Duration.ofSeconds(14));
        assertThat(admission.isPending()).isTrue();
        clock.sleep(Duration.ofSeconds(1));
        assertThat(admission.isPending()).isFalse();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"has a smaller ID, 15", "has a larger ID, 0", "already responds, 0", "is gone, 0"})
    void aNewMemberWaitsBrieflyForAnEarlierNewMember(String other, int seconds) {
        members(
                started(2, B),
                unstarted(5, A),
                unstarted(other.equals("has a larger ID") ? 6 : 4, other.equals("is gone") ? D : C));
        asked.add(address(D));
        if (other.equals("already responds")) {
            leaderlessAt(C, 4);
        }
        clock.sleep(Duration.ofSeconds(100));
        int waits = 0;
        while (waits < 20 && admission.start(view(A), membership()).isEmpty()) {
            waits++;
        }
        assertThat(waits).isEqualTo(seconds);
        assertThat(clock.elapsed()).hasSeconds(100 + seconds);
    }

    @Test
    void aFollowerLeavesWithoutATransferOfLeadership() {
        cluster(started(1, B), started(2, A));
        serving(B, 1, 5, true);
        serving(A, 2, 5, true);
        changes.leave(view(A), new Decision.Leave("", started(2, A)));
        assertThat(etcd.requests()).contains("MemberRemove").doesNotContain("MoveLeader");
    }
}
