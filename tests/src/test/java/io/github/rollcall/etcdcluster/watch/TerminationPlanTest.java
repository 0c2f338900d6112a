package io.github.rollcall.etcdcluster.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcdcluster.watch.MemberUpkeep.Quorum;
import io.github.rollcall.etcdcluster.watch.TerminationPlan.Attempt;
import io.github.rollcall.etcdcluster.watch.TerminationPlan.Saved;
import io.github.rollcall.harness.InProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests when an instance that is being terminated is released. */
class TerminationPlanTest implements TerminationPlan.Actions {
    private Instant now = Instant.EPOCH;
    private Optional<Instant> deadline = Optional.empty();
    private Attempt attempt = Attempt.LAST_MEMBER;
    private Saved saved = Saved.DONE;
    private boolean isScaledToZero;
    private Quorum quorum = Quorum.PRESENT;
    private int backups;
    private int lookups;
    private final TerminationPlan departure = new TerminationPlan(this, Duration.ofHours(1), () -> now);

    @Test
    void aMemberThatLeavesGoesWithoutABackup() {
        attempt = Attempt.QUEUED;
        assertThat(isReleasedAt(0)).isFalse();
        attempt = Attempt.LEFT;
        assertThat(isReleasedAt(2)).isTrue();
        assertThat(backups).isZero();
    }

    @Test
    void theLastMemberWaitsForAnHourAndIsBackedUpTwice() {
        assertThat(isReleasedAt(0)).isFalse();
        assertThat(isReleasedAt(3599)).isFalse();
        assertThat(backups).isOne();
        assertThat(isReleasedAt(3600)).isTrue();
        assertThat(backups).isEqualTo(2);
    }

    @Test
    void theLastMemberOfAnEmptyGroupGoesAfterItsBackup() {
        isScaledToZero = true;
        saved = Saved.FAILED;
        assertThat(isReleasedAt(0)).isFalse();
        assertThat(isReleasedAt(3000)).isFalse();
        saved = Saved.DONE;
        assertThat(isReleasedAt(3002)).isTrue();
    }

    @Test
    void aFailingBackupHoldsTheHookOnlyUntilTheTimeout() {
        saved = Saved.FAILED;
        assertThat(isReleasedAt(3599)).isFalse();
        assertThat(isReleasedAt(3600)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "DONE, releasing the instance without removing its member",
        "FAILED, error: releasing the instance without a final backup: --leave-timeout has expired",
        "ETCD_DOWN, error: releasing the instance without a final backup: the local etcd does not respond"
    })
    void theLogTellsWhetherAReleasedMemberWasBackedUp(Saved result, String message) {
        saved = result;

        String log = InProcess.logOf(() -> {
            assertThat(isReleasedAt(0)).isFalse();
            assertThat(isReleasedAt(2)).isFalse();
            assertThat(isReleasedAt(3600)).isTrue();
        });

        assertThat(log).containsOnlyOnce("this is the last member").contains(message);
    }

    @Test
    void aBrokenMemberDelaysAnEmptyGroupForOneMinute() {
        isScaledToZero = true;
        attempt = Attempt.FAILED;
        saved = Saved.ETCD_DOWN;
        assertThat(isReleasedAt(59)).isFalse();
        for (int second = 60; second < 68; second += 2) {
            assertThat(isReleasedAt(second)).isFalse();
        }
        assertThat(isReleasedAt(68)).isTrue();
    }

    @Test
    void oneFailedCheckDoesNotSkipTheFinalBackup() {
        isScaledToZero = true;
        saved = Saved.ETCD_DOWN;
        assertThat(isReleasedAt(0)).isFalse();
        saved = Saved.DONE;
        assertThat(isReleasedAt(2)).isTrue();
    }

    @Test
    void theFinalBackupPrecedesASpotInterruption() {
        deadline = Optional.of(Instant.EPOCH.plusSeconds(120));
        assertThat(isReleasedAt(74)).isFalse();
        assertThat(isReleasedAt(75)).isTrue();
        assertThat(backups).isEqualTo(2);
    }

    @Test
    void theSoleSurvivorIsBackedUpAgainAndReleased() {
        attempt = Attempt.FAILED;
        quorum = Quorum.MISSING;
        assertThat(isReleasedAt(0)).isFalse();
        quorum = Quorum.LOST;
        assertThat(isReleasedAt(14)).isFalse();
        assertThat(lookups).isOne();
        assertThat(isReleasedAt(15)).isTrue();
        assertThat(backups).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"MISSING, DONE", "LOST, UNVERIFIED", "LOST, FAILED", "LOST, ETCD_DOWN"})
    void aPossibleLastCopyIsHeldAndTheRecoveryIsLoggedOnce(Quorum found, Saved result) {
        attempt = Attempt.FAILED;
        quorum = found;
        saved = result;
        String log = InProcess.logOf(() -> {
            for (int second = 0; second < 3600; second += 10) {
                assertThat(isReleasedAt(second)).isFalse();
            }
        });
        assertThat(log).containsOnlyOnce("#recover-from-a-lost-quorum");
        assertThat(backups == 1).isEqualTo(result.isFinished());
        assertThat(isReleasedAt(3600)).isTrue();
    }

    /** The first backup may lack the last writes, so it does not replace the final one. */
    @ParameterizedTest
    @EnumSource(names = "DONE", mode = EnumSource.Mode.EXCLUDE)
    void theSoleSurvivorIsHeldUntilItsFinalBackupIsVerified(Saved result) {
        attempt = Attempt.FAILED;
        assertThat(isReleasedAt(0)).isFalse();
        quorum = Quorum.LOST;
        saved = result;

        assertThat(isReleasedAt(15)).isFalse();
        assertThat(backups).isEqualTo(2);

        saved = Saved.DONE;
        assertThat(isReleasedAt(30)).isTrue();
    }

    /** A cluster that grows from one member to two has no quorum until the second one has started. */
    @Test
    void aShortLossOfTheQuorumNeedsNoRecovery() {
        attempt = Attempt.FAILED;
        String log = InProcess.logOf(() -> {
            for (int check = 0; check < 6; check++) {
                quorum = check % 2 == 0 ? Quorum.MISSING : Quorum.PRESENT;
                assertThat(isReleasedAt(15 * check)).isFalse();
            }
        });
        assertThat(log).isEmpty();
    }

    private boolean isReleasedAt(int second) {
        now = Instant.EPOCH.plusSeconds(second);
        return departure.step(deadline) != TerminationPlan.Result.HOLD;
    }

    @Override
    public Attempt leave() {
        return attempt;
    }

    @Override
    public Saved backUp() {
        backups++;
        return saved;
    }

    @Override
    public Quorum quorum() {
        lookups++;
        return quorum;
    }

    @Override
    public boolean isScaledToZero() {
        return isScaledToZero;
    }
}
