package io.github.rollcall.etcdcluster.watch;

import static io.github.rollcall.etcdcluster.watch.SimulatedNode.State.NOT_A_MEMBER;
import static io.github.rollcall.etcdcluster.watch.SimulatedNode.State.RUNNING;
import static io.github.rollcall.etcdcluster.watch.SimulatedNode.State.STOPPED;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Progress;
import io.github.rollcall.lifecycle.Reason;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the decisions of {@link MembershipLoop}. The cluster starts with the local member only. */
class MembershipLoopTest {
    private final SimulatedNode node = new SimulatedNode();

    @Test
    void theLaunchHookIsCompletedOnlyWhileTheMemberServes() {
        node.others.add(STOPPED);
        node.run(1);
        assertThat(node.progress).isEqualTo(Progress.IN_TRANSITION);
        node.change(STOPPED, RUNNING);
        assertThat(node.loop.step()).isEqualTo(Duration.ofMillis(500));
        assertThat(node.progress).isEqualTo(Progress.IN_SERVICE);
        assertThat(node.loop.isStaying()).isTrue();
        assertThat(node.calls).doesNotContain("leave", "backUp", "backUpAndStay");
    }

    @Test
    void onlyTheCoordinatorRemovesMembersEveryFifteenSeconds() {
        node.run(15);
        assertThat(node.callsOf("removeGoneMembers")).isOne();
        node.loop.step();
        assertThat(node.callsOf("removeGoneMembers")).isEqualTo(2);
        assertThat(node.calls).doesNotContain("standBy");

        node.isElected = false;
        node.run(60);
        assertThat(node.callsOf("removeGoneMembers")).isEqualTo(2);
        assertThat(node.calls).contains("standBy");
    }

    @Test
    void eachNoticeThatCanEndCausesOneBackupAndNoDeparture() {
        node.others.add(RUNNING);
        for (int notices = 1; notices <= 2; notices++) {
            node.presence = new Presence.Absent(Reason.SCALE_IN, "standby", null);
            node.run(30);
            assertThat(node.loop.isStaying()).isTrue();
            assertThat(node.callsOf("backUpAndStay")).isEqualTo(notices);
            node.presence = Presence.PRESENT;
            node.run(1);
        }
        assertThat(node.calls).doesNotContain("leave", "backUp", "OUT");
    }

    @Test
    void aFailedBackupForANoticeThatCanEndIsRetriedUntilItSucceeds() {
        node.saved = TerminationPlan.Saved.FAILED;
        node.presence = new Presence.Absent(Reason.SCALE_IN, "standby", null);
        node.run(60);
        assertThat(node.callsOf("backUpAndStay")).isOne();
        node.run(1);
        assertThat(node.callsOf("backUpAndStay")).isEqualTo(2);

        // Only a success clears the failure from the status page and the metrics.
        node.presence = Presence.PRESENT;
        node.saved = TerminationPlan.Saved.DONE;
        node.run(600);
        assertThat(node.callsOf("backUpAndStay")).isEqualTo(3);
    }

    @Test
    void theLastMemberHoldsTheHookUntilItHasLeft() {
        node.run(1);
        node.terminate(null);
        assertThat(node.loop.step()).isEqualTo(Duration.ofSeconds(2));
        assertThat(node.loop.isStaying()).isFalse();
        node.join();
        node.run(4);
        assertThat(node.progress).isEqualTo(Progress.IN_TRANSITION);
        node.run(4);
        assertThat(node.progress).isEqualTo(Progress.OUT);
        assertThat(node.own).isEqualTo(NOT_A_MEMBER);
    }

    @Test
    void aReleasedMemberLeavesWhenAReplacementJoins() {
        node.terminate(node.time.instant().plusSeconds(40));
        node.run(10);
        assertThat(node.progress).isEqualTo(Progress.OUT);

        node.join();
        node.run(8);

        assertThat(node.own).isEqualTo(NOT_A_MEMBER);
        assertThat(node.calls).containsOnlyOnce("backUp", "OUT").doesNotContain("IN_TRANSITION");
    }

    @Test
    void aNodeThatHasLeftMakesNoRequestsUntilItsEtcdRunsAgain() {
        node.others.add(RUNNING);
        node.terminate(null);
        for (int departures = 1; departures <= 2; departures++) {
            node.run(10);
            assertThat(node.own).isEqualTo(NOT_A_MEMBER);
            node.calls.clear();
            node.run(60);
            assertThat(node.calls).containsOnly("standBy");
            node.startLocalMember();
        }
    }

    @Test
    void aNoticeAfterOneThatEndedGetsItsOwnFinalBackup() {
        node.terminate(node.time.instant());
        node.run(1);
        node.presence = Presence.PRESENT;
        node.run(1);
        node.terminate(node.time.instant());
        node.run(1);

        assertThat(node.calls).containsSubsequence("backUp", "OUT", "IN_SERVICE", "IN_TRANSITION", "backUp", "OUT");
    }
}
