package io.github.rollcall.etcdcluster.watch;

import static io.github.rollcall.etcdcluster.watch.SimulatedNode.State.NOT_A_MEMBER;
import static io.github.rollcall.etcdcluster.watch.SimulatedNode.State.RUNNING;
import static io.github.rollcall.etcdcluster.watch.SimulatedNode.State.STOPPED;
import static io.github.rollcall.etcdcluster.watch.SimulatedNode.State.TERMINATED;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.etcdcluster.watch.SimulatedNode.State;
import io.github.rollcall.etcdcluster.watch.TerminationPlan.Saved;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.lifecycle.Progress;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Terminates an instance while a second actor makes one ordinary change, and checks the guarantees after every step of
 * {@link MembershipLoop}. The long form makes the change after each call in turn, and the short form after a seeded sample of them.
 */
class MembershipSimulationTest {
    /** The machine keeps running for this long after its notice, whatever happens to its hook. */
    private static final Duration LIFETIME = Duration.ofSeconds(150);

    /** This covers one interval between removals of dead members, etcd's five seconds and a retry. */
    private static final Duration REACTION = Duration.ofSeconds(25);

    /** Each cluster has the local member, followed by the other members. */
    private static final List<List<State>> CLUSTERS = List.of(
            List.of(RUNNING),
            List.of(RUNNING, RUNNING),
            List.of(RUNNING, RUNNING, RUNNING),
            List.of(RUNNING, RUNNING, STOPPED),
            List.of(RUNNING, RUNNING, TERMINATED),
            List.of(RUNNING, STOPPED, TERMINATED),
            List.of(RUNNING, TERMINATED, TERMINATED),
            List.of(STOPPED, RUNNING),
            List.of(NOT_A_MEMBER, RUNNING));

    enum Notice {
        SCALE_IN,
        SCALE_TO_ZERO,
        SPOT,
        LATE_SPOT
    }

    enum Change {
        A_REPLACEMENT_JOINS,
        A_MEMBER_STOPS,
        A_MEMBER_RESTARTS,
        A_RUNNING_MEMBER_IS_TERMINATED,
        A_STOPPED_MEMBER_IS_TERMINATED,
        THE_LOCAL_MEMBER_STOPS,
        THE_LOCAL_MEMBER_STARTS,
        THE_STORE_RECOVERS,
        A_SECOND_NOTICE;

        void make(SimulatedNode node) {
            switch (this) {
                case A_REPLACEMENT_JOINS -> node.join();
                case A_MEMBER_STOPS -> node.change(RUNNING, STOPPED);
                case A_MEMBER_RESTARTS -> node.change(STOPPED, RUNNING);
                case A_RUNNING_MEMBER_IS_TERMINATED -> node.change(RUNNING, TERMINATED);
                case A_STOPPED_MEMBER_IS_TERMINATED -> node.change(STOPPED, TERMINATED);
                case THE_LOCAL_MEMBER_STOPS -> node.own = node.own == RUNNING ? STOPPED : node.own;
                case THE_LOCAL_MEMBER_STARTS -> node.startLocalMember();
                case THE_STORE_RECOVERS -> node.saved = node.saved == Saved.FAILED ? Saved.DONE : node.saved;
                case A_SECOND_NOTICE ->
                    node.terminate(node.deadline().orElse(node.time.instant().plusSeconds(120)));
            }
        }
    }

    private record Scene(List<State> cluster, Notice notice, Saved store, Change change) {}

    /** Each broken guarantee, with the first run that broke it. */
    private final Map<String, String> faults = new LinkedHashMap<>();

    @ParameterizedTest
    @EnumSource(Change.class)
    void theGuaranteesHoldWheneverTheChangeComes(Change change) {
        Random random = new Random(change.name().hashCode());
        InProcess.logOf(() -> {
            for (List<State> cluster : CLUSTERS) {
                for (Notice notice : Notice.values()) {
                    for (Saved store : Saved.values()) {
                        explore(new Scene(cluster, notice, store, change), random);
                    }
                }
            }
        });
        assertThat(faults).isEmpty();
    }

    private void explore(Scene scene, Random random) {
        int stride = Tier.size(150, 1);
        int after = 1 + random.nextInt(Math.min(stride, 5));
        while (new Run(scene, after).hasMadeTheChange()) {
            after += 1 + random.nextInt(stride);
        }
    }

    private final class Run {
        private final SimulatedNode node = new SimulatedNode();
        private final Instant start = node.time.instant();
        private final Scene scene;
        private final int changeAfter;
        private int calls;
        private boolean hasLeft;
        private boolean isReleased;
        private boolean isBackedUpInThisStep;
        private Instant lastUnableToLeave = start;
        private Instant lastNeeded = start;

        Run(Scene scene, int changeAfter) {
            this.scene = scene;
            this.changeAfter = changeAfter;
            node.own = scene.cluster.get(0);
            node.others.addAll(scene.cluster.subList(1, scene.cluster.size()));
            node.saved = scene.store;
            node.isScaledToZero = scene.notice == Notice.SCALE_TO_ZERO;
            node.terminate(
                    switch (scene.notice) {
                        case SCALE_IN, SCALE_TO_ZERO -> null;
                        case SPOT -> start.plusSeconds(120);
                        case LATE_SPOT -> start.plusSeconds(40);
                    });
            node.afterCall = this::afterCall;
        }

        /** Runs until the machine ends, and returns false if the loop made too few calls for the change. */
        boolean hasMadeTheChange() {
            while (node.clock.elapsed().compareTo(LIFETIME) < 0) {
                isBackedUpInThisStep = false;
                node.clock.sleep(node.loop.step());
                afterStep();
            }
            return calls >= changeAfter;
        }

        private void afterCall(String call) {
            hasLeft |= call.equals("leave") && node.own == NOT_A_MEMBER;
            if (call.startsWith("backUp")) {
                check(!isReleased, "the backup is not repeated after the release");
                isBackedUpInThisStep |= call.equals("backUp");
            }
            if (node.progress == Progress.OUT && !isReleased) {
                isReleased = true;
                checkRelease();
            }
            check(!isReleased || node.progress == Progress.OUT, "the hook is not taken back");
            if (++calls == changeAfter) {
                scene.change.make(node);
            }
        }

        private void checkRelease() {
            if (hasLeft) {
                return;
            }
            check(isBackedUpInThisStep, "a member is released only after an attempt to take a final backup");
            boolean isUrgent = node.deadline()
                    .filter(time -> !node.time.instant().isBefore(time.minusSeconds(45)))
                    .isPresent();
            check(
                    isTimedOut()
                            || isSavedForGood()
                            || (node.saved != Saved.FAILED && (isUrgent || node.isScaledToZero)),
                    "the hook is held while the member may have the last copy of the data");
        }

        private boolean isSavedForGood() {
            return node.areOthersTerminated() && !node.hasQuorum() && node.saved == Saved.DONE;
        }

        private void afterStep() {
            Instant now = node.time.instant();
            lastNeeded = isSavedForGood() ? lastNeeded : now;
            check(isReleased || now.isBefore(lastNeeded.plus(REACTION)), "the hook is not held for a lost quorum");
            lastUnableToLeave = canLeave() ? lastUnableToLeave : now;
            check(now.isBefore(lastUnableToLeave.plus(REACTION)), "a member that can leave does not stay");
            check(
                    isReleased
                            || now.isBefore(
                                    start.plus(SimulatedNode.LEAVE_TIMEOUT).plusSeconds(5)),
                    "the hold ends");
        }

        /** The local member is the coordinator, so it can first remove the members whose instances are gone. */
        private boolean canLeave() {
            int remaining = node.others.size() - node.count(TERMINATED);
            return node.own != NOT_A_MEMBER && node.hasQuorum() && node.count(RUNNING) > remaining / 2;
        }

        private boolean isTimedOut() {
            return node.clock.elapsed().compareTo(SimulatedNode.LEAVE_TIMEOUT) >= 0;
        }

        private void check(boolean holds, String guarantee) {
            if (!holds) {
                faults.putIfAbsent(
                        guarantee, "%s after call %s, at %s".formatted(scene, changeAfter, node.clock.elapsed()));
            }
        }
    }
}
