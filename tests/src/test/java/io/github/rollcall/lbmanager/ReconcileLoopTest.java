package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.harness.ManualScheduler;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.api.MemberSnapshot;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.ReconcileQueue;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** What is read, and who is woken; the clock and the threads are the test's, and nothing is changed. */
class ReconcileLoopTest {
    private final LoadBalancerId web = new LoadBalancerId(LoadBalancerId.Kind.ELB, "us-east-1", "web");
    private final ManualScheduler time = new ManualScheduler();
    private final DesiredState keys = new DesiredState("/path");
    private final ReconcileLoop loop = new ReconcileLoop(
            keys, new LoadBalancerReconciler(null, null, null, id -> new Aws(), new ChangeHistory(), time), 1);
    private int calls;
    private int failures;
    private boolean missing;
    private int exit = ExitCode.UNAVAILABLE;
    private Runnable meanwhile = () -> {};

    private final class Aws extends LoadBalancerReconcilerTest.InMemory {
        @Override
        public void members(Set<LoadBalancerId> ids, BiConsumer<LoadBalancerId, MemberSnapshot> each) {
            calls++;
            meanwhile.run();
            if (calls <= failures) {
                throw new RollcallException(exit, "for a test");
            }
            if (!missing) {
                super.members(ids, each);
            }
        }
    }

    private void key(long revision) {
        loop.wake(keys.apply(Map.of("/path/" + web + "/multiple/i-1", revision)));
    }

    private LoadBalancerState state() {
        return loop.states().iterator().next();
    }

    @Test
    void whatCannotBeReadIsReadAgainUntilItsKeysAreGone() {
        failures = Integer.MAX_VALUE;
        loop.active = true;
        key(1);
        time.pass(Duration.ofMinutes(1));
        assertThat(state().problem()).hasMessage("for a test");
        assertThat(calls).isGreaterThan(2);

        key(PrefixWatcher.DELETED);
        int before = calls;
        time.pass(Duration.ofMinutes(1));
        loop.forgetOld();
        loop.readAll(false);
        time.pass(Duration.ofMinutes(1));

        assertThat(loop.states()).isEmpty();
        assertThat(calls).isEqualTo(before);
    }

    @Test
    void aKeyThatComesBackAfterAFailureIsActedOnAtOnce() {
        failures = 2;
        loop.active = true;
        key(1);
        time.runAll();
        key(PrefixWatcher.DELETED);
        time.pass(Duration.ofMinutes(1));

        key(2);
        time.runAll();

        assertThat(calls).isEqualTo(2);
    }

    @Test
    void aKeyThatIsPutWhileItsLoadBalancerIsForgottenCounts() {
        keys.apply(Map.of("/path/" + web + "/multiple/i-1", 1L));

        loop.forgetOld();

        assertThat(loop.states()).hasSize(1);
    }

    @Test
    void whatTheOperatorHasToCorrectIsTriedEverMoreRarely() {
        failures = Integer.MAX_VALUE;
        exit = ExitCode.CONFIG;
        loop.active = true;
        key(1);
        time.pass(Duration.ofHours(2));

        assertThat(calls).isBetween(10, 200);
    }

    @Test
    void aReadingThatFailsIsRepeatedUntilItWorksOrThereAreNoKeys() {
        failures = 3;
        key(1);
        time.runAll();
        loop.active = true;
        // Nothing is changed by what is read at last.
        meanwhile = () -> loop.active = calls <= failures;
        loop.readAll(false);
        time.runAll();
        assertThat(loop.problems()).hasSize(1);
        time.pass(Duration.ofMinutes(1));
        assertThat(loop.problems()).isEmpty();
        assertThat(calls).isEqualTo(4);
        assertThat(state().failures).as("for the metric").hasValue(3);

        failures = Integer.MAX_VALUE;
        loop.active = true;
        loop.readAll(false);
        time.pass(Duration.ofMinutes(1));
        assertThat(loop.problems()).hasSize(1);
        key(PrefixWatcher.DELETED);
        time.pass(Duration.ofMinutes(1));
        assertThat(loop.problems()).isEmpty();
    }

    @Test
    void aCopyThatDoesNotLeadAnyMoreStopsAskingAws() {
        failures = Integer.MAX_VALUE;
        loop.active = true;
        key(1);
        loop.readAll(false);
        time.pass(Duration.ofMinutes(1));
        loop.active = false;
        time.pass(Duration.ofMinutes(1));
        int before = calls;
        time.pass(Duration.ofMinutes(10));

        assertThat(calls).isEqualTo(before);
        assertThat(new ManagerStatus(loop, keys, null, null, null, null, new ChangeHistory())
                        .read("stands by", null)
                        .notices())
                .isEmpty();
        assertThat(loop.problems()).isNotEmpty();
        key(PrefixWatcher.DELETED);
        loop.forgetOld();
        assertThat(loop.problems()).as("without keys").isEmpty();
    }

    @Test
    void whatLosesItsKeysWhileThisCopyStandsByIsForgotten() {
        key(1);
        // It has led before.
        state().isManaged = true;
        loop.forgetOld();
        assertThat(loop.states()).hasSize(1);
        key(PrefixWatcher.DELETED);
        time.runAll();

        loop.forgetOld();

        assertThat(loop.states()).isEmpty();
    }

    @Test
    void whatIsChangedWhileItIsReadIsNotKnownByThat() {
        key(1);
        meanwhile = () -> state().assume(null);
        loop.readAll(false);
        time.runAll();
        assertThat(state().known()).isNull();

        meanwhile = () -> {};
        loop.readAll(false);
        time.runAll();
        assertThat(state().known()).isNotNull();
    }

    @Test
    void aLongReadingThatDidNotFindItDoesNotCountAfterANewerOne() {
        key(1);
        meanwhile = () -> {
            meanwhile = () -> {};
            state().read(id -> new Aws());
            missing = true;
        };
        loop.readAll(false);
        time.runAll();

        assertThat(calls).isEqualTo(2);
        assertThat(state().isMissing).isFalse();
        assertThat(state().readable()).isNotNull();
    }

    @Test
    void aReadingIsNotRepeatedWhereItTakesLongerThanAResync() {
        key(1);
        loop.readAll(false);
        time.runAll();
        meanwhile = () -> {
            meanwhile = () -> {};
            loop.readAll(false);
        };
        loop.readAll(false);
        time.runAll();

        assertThat(calls).isEqualTo(2);

        meanwhile = () -> {
            meanwhile = () -> {};
            loop.readAll(true);
        };
        loop.readAll(false);
        time.runAll();
        assertThat(calls).as("after an election it is").isEqualTo(4);
    }

    @Test
    void healthIsReadNoMoreOftenThanEveryResync() {
        loop.active = true;
        loop.include(Set.of(web));
        ReconcileQueue<LoadBalancerState> health = new ReconcileQueue<>(
                1,
                state -> "",
                state -> {
                    calls++;
                    state.readHealth(new Aws());
                    return Optional.empty();
                },
                time);
        ManagerStatus status =
                new ManagerStatus(loop, keys, null, null, health, Duration.ofMinutes(1), new ChangeHistory());
        for (int i = 0; i < 2; i++) {
            status.read("leads", null);
            time.runAll();
        }

        assertThat(calls).isOne();
    }

    @Test
    void whileAwsThrottlesKeysDoNotCutItsRetryShort() {
        failures = 1;
        loop.active = true;
        key(1);
        time.runAll();
        key(2);
        time.runAll();
        assertThat(calls).isOne();

        state().outage.failed(new RollcallException(ExitCode.TEMPORARY, "throttled"));
        key(3);
        assertThat(time.waiting()).isZero();
    }

    @Test
    void aCopyThatStandsByDoesNotShowWhatItKnewWhileItLed() {
        key(1);
        Member member = new Member("i-1", null);
        state().assume(MemberSnapshot.of(Set.of(member), null));
        state().health = Map.of(member, new MemberHealth(member, MemberHealth.State.IN_SERVICE, "", ""));

        Status status =
                new ManagerStatus(loop, keys, null, null, null, null, new ChangeHistory()).read("stands by", null);

        Status.Member shown = status.subjects().get(0).members().get(0);
        assertThat(shown.present()).isNull();
        assertThat(shown.health()).isEmpty();
    }
}
