package io.github.rollcall.lbmanager.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.ManualScheduler;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.reconcile.ReconcileLoop;
import io.github.rollcall.lbmanager.reconcile.SeededBackoff;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests that a replica acts only while it is the leader and has the current keys and records. */
class ActivationTest {
    private final ManualScheduler time = new ManualScheduler();

    private Instant now = Instant.EPOCH;

    /** There are no keys, so the loop needs neither a reconciler nor AWS. */
    private final ReconcileLoop loop = new ReconcileLoop(
            new KeyIndex("/p"), null, null, new ChangeHistory(), 1, time, () -> now, new SeededBackoff());

    private final Queue<Runnable> awaitingKeys = new ArrayDeque<>();
    private Runnable whileLoading = () -> {};
    private int loads;
    private int activations;

    private final Activation activation = new Activation(
            loop,
            awaitingKeys::add,
            () -> {
                loads++;
                whileLoading.run();
                return Map.of();
            },
            () -> activations++,
            time);

    private void catchUp() {
        awaitingKeys.remove().run();
        time.runAll();
    }

    private static void timeOut() {
        throw new RollcallException(ExitCode.TEMPORARY, "etcd timed out");
    }

    @Test
    void aLeaderActsFromItsCatchUpUntilItIsDeposed() {
        activation.elected();
        time.runAll();
        assertThat(loop.isActive()).isFalse();

        catchUp();
        assertThat(loop.isActive()).isTrue();
        assertThat(activations).isOne();

        activation.deposed();
        assertThat(loop.isActive()).isFalse();
    }

    @Test
    void eachTermStartsWhenTheLoopIsResumed() {
        for (int second : new int[] {100, 200}) {
            activation.elected();
            now = Instant.ofEpochSecond(second);
            catchUp();

            assertThat(loop.activeSince()).isEqualTo(now);
            activation.deposed();
        }
    }

    @Test
    void theCatchUpOfAnEarlierTermDoesNotCount() {
        activation.elected();
        activation.deposed();
        activation.elected();

        catchUp();

        assertThat(loop.isActive()).isFalse();
        assertThat(loads).isZero();
    }

    @Test
    void aReplicaThatIsDeposedWhileItLoadsStaysPaused() {
        whileLoading = activation::deposed;
        activation.elected();

        catchUp();

        assertThat(loop.isActive()).isFalse();
        assertThat(activations).isZero();
    }

    @Test
    void theRecordsAreLoadedAgainAfterAFailure() {
        whileLoading = ActivationTest::timeOut;
        activation.elected();
        catchUp();
        assertThat(loop.isActive()).isFalse();

        whileLoading = () -> {};
        time.pass(Duration.ofMinutes(1));

        assertThat(loop.isActive()).isTrue();
    }

    @Test
    void aResetOfEtcdPausesTheLeaderAndActivatesNoOtherReplica() {
        activation.etcdReset();
        assertThat(awaitingKeys).isEmpty();
        activation.elected();
        catchUp();

        activation.etcdReset();
        assertThat(loop.isActive()).isFalse();

        catchUp();
        assertThat(loop.isActive()).isTrue();
        assertThat(loads).isEqualTo(2);
    }
}
