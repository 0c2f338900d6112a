package io.github.rollcall.lbmanager.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcd.PrefixWatcher;
import io.github.rollcall.harness.ManualScheduler;
import io.github.rollcall.lbmanager.ChangeRules;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.api.MemberSnapshot;
import io.github.rollcall.lbmanager.cordon.BalancerCordons;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.lbmanager.replica.KeysLostInReset;
import io.github.rollcall.lbmanager.replica.Leadership;
import io.github.rollcall.lbmanager.status.HealthOnDemand;
import io.github.rollcall.lbmanager.status.ManagerStatus;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.process.Status;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** What is read, and who is woken; the clock and the threads are the test's, and nothing is changed. */
class ReconcileLoopTest {
    private final LoadBalancerId web = new LoadBalancerId(LoadBalancerId.Kind.ELB, "us-east-1", "web");
    private final ManualScheduler time = new ManualScheduler();
    private final KeyIndex keys = new KeyIndex("/path");
    private final InstantSource clock = LoadBalancerReconcilerTest.clockOf(time);
    private final ChangeHistory history = new ChangeHistory();
    private final Planner planner =
            new Planner(new ChangeRules(ChangeRules.Policy.SYNC, 0, "100%", null, false), Optional.empty());
    private final Aws aws = new Aws();
    // No test makes a change that is recorded in etcd, so there is no store.
    private final ReconcileLoop loop = new ReconcileLoop(
            keys,
            new LoadBalancerReconciler(
                    keys,
                    (_, _) -> Optional.of(BalancerCordons.NONE),
                    any -> Set.of(),
                    planner,
                    () -> "suspended",
                    null,
                    id -> aws,
                    history,
                    time::nanoTime),
            id -> aws,
            history,
            1,
            time,
            clock,
            new SeededBackoff());
    private final ManagerStatus status = new ManagerStatus(
            loop,
            keys,
            new HealthOnDemand(id -> aws, Duration.ofMinutes(1), time, clock),
            history,
            new KeysLostInReset(keys));
    private int healthCalls;
    private int calls;
    private int failures;
    private boolean missing;
    private int exit = ExitCode.UNAVAILABLE;
    private Runnable meanwhile = () -> {};

    private final class Aws extends LoadBalancerReconcilerTest.InMemory {
        @Override
        public List<MemberHealth> health() {
            healthCalls++;
            return super.health();
        }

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
        loop.keysChanged(keys.apply(Map.of("/path/" + web + "/multiple/i-1", revision)));
    }

    private LoadBalancerSnapshot state() {
        return loop.snapshots().get(0);
    }

    /** Starts the loop with one managed load balancer that matches its key. */
    private void lead() {
        aws.members.add(new Member("i-1", null));
        key(1);
        loop.resume(Map.of(web, ManagedRecord.EMPTY));
        time.runAll();
    }

    private Status status() {
        return status.read(new Leadership.Standalone(), null, null);
    }

    @Test
    void whatCannotBeReadIsReadAgainUntilItsKeysAreGone() {
        failures = Integer.MAX_VALUE;
        loop.resume(Map.of());
        key(1);
        time.pass(Duration.ofMinutes(1));
        assertThat(state().problem().orElseThrow()).hasMessage("for a test");
        assertThat(calls).isGreaterThan(2);

        key(PrefixWatcher.DELETED);
        int before = calls;
        time.pass(Duration.ofMinutes(1));
        loop.forgetReleased();
        loop.resync();
        time.pass(Duration.ofMinutes(1));

        assertThat(loop.snapshots()).isEmpty();
        assertThat(calls).isEqualTo(before);
    }

    @Test
    void aKeyThatComesBackAfterAFailureIsActedOnAtOnce() {
        failures = 2;
        loop.resume(Map.of());
        key(1);
        time.runAll();
        key(PrefixWatcher.DELETED);
        time.pass(Duration.ofMinutes(1));

        key(2);
        time.runAll();

        assertThat(calls).isEqualTo(2);
    }

    @Test
    void whatTheOperatorHasToCorrectIsTriedEverMoreRarely() {
        failures = Integer.MAX_VALUE;
        exit = ExitCode.CONFIG;
        loop.resume(Map.of());
        key(1);
        time.pass(Duration.ofHours(2));

        assertThat(calls).isBetween(10, 200);
    }

    @Test
    void aCopyThatDoesNotLeadAnyMoreStopsAskingAws() {
        failures = Integer.MAX_VALUE;
        loop.resume(Map.of());
        key(1);
        loop.resync();
        time.pass(Duration.ofMinutes(1));
        loop.pause();
        time.pass(Duration.ofMinutes(1));
        int before = calls;
        time.pass(Duration.ofMinutes(10));

        assertThat(calls).isEqualTo(before);
        assertThat(status().notices()).isEmpty();
        assertThat(loop.readProblems()).isNotEmpty();
        key(PrefixWatcher.DELETED);
        loop.forgetReleased();
        assertThat(loop.readProblems()).as("without keys").isEmpty();
    }

    @Test
    void whileAwsThrottlesKeysDoNotCutItsRetryShort() {
        failures = 1;
        loop.resume(Map.of());
        key(1);
        time.runAll();
        key(2);
        time.runAll();
        assertThat(calls).isOne();

        key(3);
        assertThat(time.waiting()).isZero();
    }

    @Test
    void aFailedReadIsRepeatedUntilItWorksOrThereAreNoKeys() {
        failures = 3;
        lead();
        assertThat(status().notices()).extracting(Status.Notice::text).containsExactly("elb/us-east-1: for a test");
        time.pass(Duration.ofMinutes(1));
        assertThat(loop.readProblems()).isEmpty();
        assertThat(calls).isEqualTo(4);
        assertThat(state().failures()).as("for the metric").isEqualTo(3);

        failures = Integer.MAX_VALUE;
        loop.resume(Map.of());
        time.pass(Duration.ofMinutes(1));
        assertThat(loop.readProblems()).hasSize(1);
        key(PrefixWatcher.DELETED);
        time.pass(Duration.ofMinutes(1));
        assertThat(loop.readProblems()).isEmpty();
    }

    @Test
    void aStandbyForgetsALoadBalancerThatLosesItsKeys() {
        lead();
        loop.pause();
        time.pass(Duration.ofMinutes(1));
        loop.forgetReleased();
        assertThat(loop.snapshots()).hasSize(1);

        key(PrefixWatcher.DELETED);
        loop.forgetReleased();

        assertThat(loop.snapshots()).isEmpty();
    }

    @Test
    void aReadThatBeganBeforeAChangeIsDiscarded() {
        LoadBalancerState state = new LoadBalancerState(web, clock);
        Observation.Members changed = new Observation.Members(Set.of(new Member("i-1", null)), null, Set.of());
        LoadBalancerState.Ticket ticket = state.readStarted();

        state.changed(changed);
        state.readFinished(ticket, new Observation.Members(Set.of(), null, Set.of()));

        assertThat(state.snapshot().observation()).isEqualTo(changed);
    }

    @Test
    void whatChangesDuringAStepIsNotTakenAsInSync() {
        key(1);
        LoadBalancerState state = new LoadBalancerState(web, clock);
        for (Runnable change : List.<Runnable>of(
                state::keysChanged, () -> state.readFinished(state.readStarted(), Observation.read(aws, web)))) {
            state.stepStarted();
            change.run();
            state.settled(keys.members(web));

            assertThat(state.needsReconciliation()).isTrue();
        }
        state.stepStarted();
        state.settled(keys.members(web));
        assertThat(state.needsReconciliation()).isFalse();
    }

    @Test
    void aSlowReadDoesNotOverrideANewerOne() {
        LoadBalancerState state = new LoadBalancerState(web, clock);
        LoadBalancerState.Ticket slow = state.readStarted();

        state.readFinished(state.readStarted(), Observation.read(aws, web));
        state.readFinished(slow, new Observation.Missing(web));

        assertThat(state.snapshot().observation()).isInstanceOf(Observation.Members.class);
    }

    @Test
    void aReadThatOutlastsAResyncIsRepeatedOnlyAfterAnElection() {
        lead();
        meanwhile = () -> {
            meanwhile = () -> {};
            loop.resync();
        };
        loop.resync();
        time.runAll();
        assertThat(calls).isEqualTo(2);

        meanwhile = () -> {
            meanwhile = () -> {};
            missing = true;
            loop.resume(Map.of(web, ManagedRecord.EMPTY));
        };
        loop.resync();
        time.runOne();
        assertThat(state().observation()).as("the result predates the election").isEqualTo(new Observation.Unread());
        missing = false;
        time.runAll();
        assertThat(state().observation()).isInstanceOf(Observation.Members.class);
    }

    @Test
    void healthIsReadAtMostOncePerResyncAndThenExpires() {
        lead();
        for (int i = 0; i < 2; i++) {
            status();
            time.runAll();
        }
        assertThat(healthCalls).isOne();
        assertThat(status().subjects().get(0).members().get(0).health()).isEqualTo("out of service");

        time.pass(Duration.ofMinutes(3));

        assertThat(status().subjects().get(0).members().get(0).health()).isEmpty();
    }

    @Test
    void aStandbyDoesNotShowWhatItKnewAsTheLeader() {
        lead();
        status();
        time.runAll();

        loop.pause();

        Status.Member shown = status().subjects().get(0).members().get(0);
        assertThat(shown.present()).isNull();
        assertThat(shown.health()).isEmpty();
    }

    @Test
    void aStopWaitsForTheStepInProgressAndIsFinal() {
        loop.resume(Map.of());
        failures = 1;
        key(1);
        meanwhile = () -> assertThat(loop.stop()).isNotDone();

        time.runAll();

        assertThat(calls).isOne();
        assertThat(loop.stop()).isDone();
        loop.resume(Map.of());
        assertThat(loop.isActive()).isFalse();
    }

    @Test
    void aReadSharesTheMembersOfTheKeysBeforeItsStepRuns() {
        aws.members.add(new Member("i-1", null));
        key(1);
        loop.resume(Map.of(web, ManagedRecord.EMPTY));
        time.runOne();

        assertThat(time.waiting()).isOne();
        assertThat(state().observation().known().orElseThrow().members())
                .isSameAs(keys.members(web).members());
    }

    @Test
    void onlyARegisteredNewMemberHasAHealthToRead() {
        Set<Member> added = Set.of(new Member("i-1", null));
        LoadBalancerState state = new LoadBalancerState(web, clock);
        state.takenOver(Optional.of(ManagedRecord.EMPTY.withNewMembers(NewMembers.NONE.with(added, clock.instant()))));

        state.readFinished(state.readStarted(), new Observation.Members(Set.of(), null, Set.of()));
        assertThat(state.snapshot().isHealthDue()).isFalse();
        state.readFinished(state.readStarted(), new Observation.Members(added, null, Set.of()));
        assertThat(state.snapshot().isHealthDue()).isTrue();
    }
}
