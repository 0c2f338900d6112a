package io.github.rollcall.etcdcluster.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.EtcdMembership;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.etcdcluster.ClusterScene;
import io.github.rollcall.etcdcluster.files.DataDirectory;
import io.github.rollcall.etcdcluster.group.GroupInstance;
import io.github.rollcall.etcdcluster.observe.Decision;
import io.github.rollcall.etcdcluster.observe.Decision.Verdict;
import io.github.rollcall.etcdcluster.probe.ProbeResult;
import io.github.rollcall.etcdcluster.probe.ProbeResult.Port;
import io.github.rollcall.etcdcluster.probe.ProbeResult.PortState;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node with a member's data; the usual cases are in {@link VerdictTableTest}. */
class RestartRulesTest extends ClusterScene {
    private static final String OLD = "http://10.9.9.9:2380";

    @Test
    void whereNoMemberAnswersItsOwnUrlIsEnough() {
        group(A, B, C);
        dataOf(1);
        notListeningAt(A, B, C);

        decides(Verdict.RESTART);
        assertThat(initialCluster()).isEqualTo(list(A));
    }

    @Test
    void aSilentMembersDataIsNotCalledACopyWithoutAWayForItsDisk() {
        group(A, B, C);
        dataOf(2);
        notListeningAt(A, B);
        members(started(2, B), started(3, C));
        servingAt(C, 3);

        waits("If the disk was moved here, follow docs/etcd-recovery.md#start-a-member-with-a-moved-disk");

        portsOf(B, PortState.OPEN, PortState.OPEN);
        waits("that member may be running");
    }

    @Test
    void theDiskOfAnInstanceThatIsGoneIsTakenOver() {
        dataOf(4);
        asked.add(D);
        othersServe(started(4, D));
        decides(Verdict.UPDATE_PEER_URL);
        assertThat(((Decision.Change) decision()).member().id()).isEqualTo(4);

        // As the cluster lists it then, still under the old name.
        clear();
        asked.add(D);
        othersServe(started(4, D, url(A)));
        decides(Verdict.RESTART);
        assertThat(initialCluster()).isEqualTo(list(A, B, C));

        // Of two nodes with copies of one disk only one runs.
        servingAt(B, 4);
        refuses("the data directory belongs to " + D
                + ", not to this instance, and that member responds, so this is a copy");
    }

    /** What a member has forgotten that it had acknowledged ends etcd, or is lost. */
    @Test
    void theDataOfAnImageIsNoDiskThatWasMoved() {
        data = new DataDirectory(true, 4, 7, new EtcdMembership(7, List.of()), true);
        asked.add(D);
        othersServe(started(4, D));

        refuses(
                "is on the root disk, so it was copied with an image. To start without that data, follow docs/etcd-recovery.md#join-as-a-new-member");
    }

    @Test
    void ofTwoCopiesOfADiskOnlyTheFirstStarts() {
        group(A, B, C);
        asked.add(D);
        dataOf(4);
        notListeningAt(A, C);
        members(started(4, D, url(C)), started(2, B));
        servingAt(B, 2);

        waits(C + " may be about to start with a copy of it");
    }

    @Test
    void withoutAwsAnotherInstancesDataWaits() {
        dataOf(4);
        othersServe(started(4, D));
        nodes.clear();

        waits("that instance is not known to be terminated");
    }

    @Test
    void aMemberWithANameOfItsOwnRestartsAtItsUrl() {
        dataOf(4);
        othersServe(started(4, "etcd-1", url(A)), started(5, "etcd-2"));

        decides(Verdict.RESTART);
        assertThat(initialCluster()).isEqualTo("etcd-2=" + url("etcd-2") + "," + list(A, B, C));
    }

    @Test
    void aMemberThatRunsAtAnotherPortIsNeitherMovedNorReplaced() {
        String runsAt = "http://" + address(A) + ":19909";
        othersServe(started(4, A, runsAt));
        probes.add(new ProbeResult(
                A,
                "http://" + address(A) + ":19908",
                runsAt,
                new Port(PortState.OPEN, status(4, 7, true, false), membership(), null, null),
                new Port(PortState.OPEN, null, membership(), null, null)));

        refuses("listens at " + runsAt + ", but the data directory is empty");
        assertThat(((Decision.Refuse) decision()).remedy()).endsWith(Runbooks.TROUBLESHOOTING);
        probes.set(0, probe(A, PortState.OPEN, PortState.REFUSED, null, null, null, null));
        refuses("listens at " + URLS.client(address(A)) + " or " + url(A) + ", but");

        dataOf(4);
        refuses("this member is running at " + runsAt + ", not at " + url(A) + "; set --peer-port");
    }

    @Test
    void restartsInItsOwnClusterThoughAnotherAnswersToo() {
        group(A, B, C);
        dataOf(1);
        notListeningAt(A);
        members(started(1, A), started(2, B));
        servingAt(B, 2);
        anotherClusterAt(C, true);

        decides(Verdict.RESTART);
    }

    // --- listed at another address than the one it has now

    @Test
    void aMemberThatRunsAlreadyIsItsOwnQuorum() {
        group(A);
        dataOf(1);
        members(started(1, A, OLD));
        servingAt(A, 1);

        decides(Verdict.UPDATE_PEER_URL);
    }

    @Test
    void aMemberThatMovedIsToldTheWayOutWithoutAQuorum() {
        group(A, B);
        dataOf(1);
        notListeningAt(A);
        members(started(1, A, OLD), started(2, B), started(4, D));
        leaderlessAt(B, 2);
        waits("#start-a-member-with-a-moved-disk with the ID 1 and the URL " + url(A));
    }

    @Test
    void whereNoMemberAnswersTheDiskKnowsTheAddress() {
        group(A);
        notListeningAt(A);
        dataOf(1, started(1, A, OLD));
        waits("the cluster lists this member at " + OLD);
        waits("as soon as the other members have a quorum");

        dataOf(1, started(1, A), started(2, B));
        decides(Verdict.RESTART);
    }

    @Test
    void anotherAddressOfTheInstanceOrAHostNameIsNoMove() {
        dataOf(1);
        for (String url : List.of("http://10.0.0.7:2380", "http://etcd-1.internal:2380", url(A))) {
            clear();
            nodes.add(new GroupInstance(A, "InService", "running", List.of(address(A), "10.0.0.7"), 1));
            othersServe(started(1, A, url));

            decides(Verdict.RESTART);
        }
    }

    @Test
    void anotherSchemeOrPortIsAMove() {
        dataOf(1);
        othersServe(started(1, A));
        for (String[] other : new String[][] {{"--peer-scheme", "https"}, {"--peer-port", "2390"}}) {
            options(other);

            decides(Verdict.UPDATE_PEER_URL);
        }
    }

    @Test
    void whatElseIsAtItsOldAddressDoesNotHoldItUp() {
        dataOf(1);
        othersServe(started(1, A, url(D)));
        portsOf(D, PortState.OPEN, PortState.OPEN);

        decides(Verdict.UPDATE_PEER_URL);
    }

    /** As by {@code --endpoints http://localhost:2379}. */
    @Test
    void aMemberThatRunsHereIsNoCopyByWhateverNameItIsAsked() {
        dataOf(1);
        members(started(1, A));
        servingAt(A, 1);
        ProbeResult here = probes.get(0);
        probes.add(new ProbeResult("localhost", "http://localhost:2379", "", here.client(), here.peer()));

        decides(Verdict.RESTART);
    }

    @Test
    void withoutAwsItRestartsAsItIs() {
        dataOf(1);
        othersServe(started(1, A, OLD));
        nodes.clear();

        decides(Verdict.RESTART);
    }

    /** As by ETCD_WAL_DIR= in a unit's file: the log would be looked for in the working directory, and the data taken for lost. */
    @Test
    void anEmptyWalDirIsTheUsualPlace() {
        options("--wal-dir", "");

        assertThat(options.walDir()).isNull();
    }
}
