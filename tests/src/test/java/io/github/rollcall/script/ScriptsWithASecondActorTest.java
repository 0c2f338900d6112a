package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.script.SimulatedScripts.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Rolls three instances while a second actor makes one ordinary change, after each request and in each block in turn. The actor
 * can also undo its change some steps later. The short form tries a sample of the steps, which is the same in every run.
 */
class ScriptsWithASecondActorTest {
    private static final List<String> INSTANCES = List.of("i-1", "i-2", "i-3");
    private static final Member CHANGED = new Member("i-2", 8080);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration LONGEST_LAG = Duration.ofSeconds(2);

    /** No script can notice a change that is more recent than the lag of its last read. */
    private static final Duration UNNOTICED = LONGEST_LAG.plusSeconds(1);

    private static final int NEVER = Integer.MAX_VALUE;

    enum Roll {
        /** Runs {@code rollcall roll}, which reads the group before each instance. */
        SHIPPED,
        /** Lists the members once, and passes each to {@code whileOut}. */
        WHILE_OUT,
        /** Lists the members once, and passes each to {@code takeOut} and {@code putBack}. */
        THREE_CALLS,
        /** Searches for each instance, and takes it out of both load balancers. */
        BY_INSTANCE;

        Result run(SimulatedScripts world, Consumer<String> patch) {
            return this == SHIPPED ? world.roll("tg/api", TIMEOUT, patch) : world.run(rc -> loop(rc, patch));
        }

        private void loop(Rollcall rc, Consumer<String> patch) {
            switch (this) {
                case SHIPPED -> throw new IllegalArgumentException("the roll is no loop of a script");
                case WHILE_OUT ->
                    rc.members("tg/api")
                            .forEach(member -> rc.whileOut(List.of(member), TIMEOUT, () -> patch.accept(member.id())));
                case BY_INSTANCE ->
                    rc.members("tg/api")
                            .forEach(member -> rc.whileOut(member.id(), TIMEOUT, () -> patch.accept(member.id())));
                case THREE_CALLS ->
                    rc.members("tg/api").forEach(member -> {
                        rc.takeOut(List.of(member), TIMEOUT);
                        patch.accept(member.id());
                        rc.putBack(List.of(member), TIMEOUT);
                    });
            }
        }
    }

    enum Change {
        DEREGISTER,
        REGISTER,
        /** The member is draining when the roll starts, and is registered again. */
        REGISTER_A_DRAINING_MEMBER,
        FAIL_THE_OTHER_MEMBERS,
        DELETE_THE_TARGET_GROUP
    }

    /** The shipped script does not start while a member is draining. */
    static Stream<Arguments> scenes() {
        return Stream.of(Roll.values())
                .flatMap(roll -> Stream.of(Change.values())
                        .filter(change -> roll != Roll.SHIPPED || change != Change.REGISTER_A_DRAINING_MEMBER)
                        .map(change -> Arguments.of(roll, change)));
    }

    @ParameterizedTest
    @MethodSource("scenes")
    @Tag(Tier.SAMPLED)
    void theGuaranteesHoldWheneverTheChangeIsMade(Roll roll, Change change) {
        int step = 1;
        while (play(roll, change, step, NEVER)) {
            step += Tier.size(Math.max(19, 2 * step), roll == Roll.BY_INSTANCE ? 37 : 19, 1);
        }
        assertThat(step).isGreaterThan(20);
    }

    @ParameterizedTest
    @CsvSource({"DEREGISTER, 3", "DEREGISTER, 10", "DEREGISTER, 25", "REGISTER, 3", "FAIL_THE_OTHER_MEMBERS, 10"})
    @Tag(Tier.SAMPLED)
    void theGuaranteesOfTheShippedRollHoldIfTheChangeIsUndone(Change change, int stepsUntilUndo) {
        int step = 1;
        while (play(Roll.SHIPPED, change, step, stepsUntilUndo)) {
            step += Tier.size(37, 17, 1);
        }
        assertThat(step).isGreaterThan(20);
    }

    /** Returns false if the roll has fewer steps. The step is also the seed of the lag and the jitter. */
    private boolean play(Roll roll, Change change, int step, int stepsUntilUndo) {
        try (SimulatedScripts world = new SimulatedScripts(step)) {
            Fleet fleet = new Fleet(world, roll, change, step, stepsUntilUndo);

            Result first = roll.run(world, fleet::patch);

            String scene = "step " + step + ", first run: " + first;
            fleet.assertOutcome(first, scene);
            if (first.exit() != 0 && !fleet.isDeleted) {
                fleet.awaitSecondRun();

                Result second = roll.run(world, fleet::patch);

                String both = scene + ", second run: " + second;
                assertThat(second.exit()).as(both).isZero();
                fleet.assertOutcome(second, both);
            }
            return fleet.steps >= step;
        }
    }

    /** Makes the change, and checks the guarantees after every request. The target group drains sooner than the load balancer. */
    private static final class Fleet {
        private final SimulatedScripts world;
        private final Roll roll;
        private final Change change;
        private final int changeStep;
        private final Balancer api;
        private final Balancer web;
        private final Map<String, State> lastStates = new HashMap<>();
        private final Set<String> patched = new HashSet<>();
        private final List<String> patchedInThisRun = new ArrayList<>();
        private final List<String> violations = new ArrayList<>();
        private Duration changedAt = Duration.ofDays(-1);
        private boolean mustStayOut;
        private boolean mayBeOut;
        private boolean isDeleted;
        private boolean isUndone;
        private int steps;
        private int stepsUntilUndo;

        Fleet(SimulatedScripts world, Roll roll, Change change, int changeStep, int stepsUntilUndo) {
            this.world = world;
            this.roll = roll;
            this.change = change;
            this.changeStep = changeStep;
            this.stepsUntilUndo = stepsUntilUndo;
            StrictAws aws = world.aws.withoutLimits().lag(Duration.ZERO, LONGEST_LAG);
            api = aws.targetGroup("api").with("i-1", "i-2", "i-3").deregistrationDelay(Duration.ofSeconds(20));
            web = aws.classic("web").with("i-1", "i-2", "i-3").deregistrationDelay(Duration.ofSeconds(40));
            if (change == Change.REGISTER_A_DRAINING_MEMBER) {
                api.deregister(CHANGED);
                mustStayOut = true;
                world.simulation.sleep(UNNOTICED);
            }
            noteStates();
            Thread script = Thread.currentThread();
            aws.afterEachCall(call -> {
                // The search has threads of its own, whose order is not fixed.
                if (Thread.currentThread().equals(script)) {
                    check(call);
                    step();
                }
            });
        }

        private void noteStates() {
            INSTANCES.forEach(id -> lastStates.put(id, api.state(id)));
        }

        private boolean isChangeUnnoticed() {
            return world.aws.elapsed().minus(changedAt).compareTo(UNNOTICED) <= 0;
        }

        private void check(StrictAws.Call call) {
            if (call.operation().equals("DeregisterTargets")) {
                if (call.request().toString().contains(CHANGED.id()) && isChangeUnnoticed()) {
                    mustStayOut = false;
                    mayBeOut = true;
                }
                if (roll != Roll.THREE_CALLS
                        && !isChangeUnnoticed()
                        && lastStates.containsValue(State.HEALTHY)
                        && INSTANCES.stream().noneMatch(id -> api.state(id) == State.HEALTHY)) {
                    violations.add("the last healthy member was deregistered at " + call.time());
                }
                if (roll == Roll.SHIPPED) {
                    patchedInThisRun.stream()
                            .filter(id -> lastStates.get(id) != State.HEALTHY && !isTouchedByTheActor(id))
                            .forEach(id ->
                                    violations.add(id + " was not in service at the next drain, at " + call.time()));
                }
            }
            if (mustStayOut && api.state(CHANGED).isRegistered()) {
                // putBack registers every member of its list.
                if (roll != Roll.THREE_CALLS) {
                    violations.add("the removal of " + CHANGED + " was undone at " + call.time());
                }
                mustStayOut = false;
            }
        }

        private boolean isTouchedByTheActor(String id) {
            return steps >= changeStep && id.equals(CHANGED.id()) != (change == Change.FAIL_THE_OTHER_MEMBERS);
        }

        private void step() {
            if (++steps == changeStep) {
                changedAt = world.aws.elapsed();
                switch (change) {
                    case DEREGISTER -> {
                        mustStayOut = api.state(CHANGED).isRegistered();
                        api.deregister(CHANGED);
                    }
                    case REGISTER, REGISTER_A_DRAINING_MEMBER -> {
                        mustStayOut = false;
                        api.register(CHANGED);
                    }
                    case FAIL_THE_OTHER_MEMBERS -> api.failHealthChecks("i-1").failHealthChecks("i-3");
                    case DELETE_THE_TARGET_GROUP -> {
                        world.aws.delete(api);
                        isDeleted = true;
                    }
                }
            } else if (steps - changeStep == stepsUntilUndo) {
                undo();
            }
            noteStates();
        }

        private void undo() {
            isUndone = true;
            changedAt = world.aws.elapsed();
            switch (change) {
                case DEREGISTER -> {
                    mustStayOut = false;
                    api.register(CHANGED);
                }
                case REGISTER, REGISTER_A_DRAINING_MEMBER -> {
                    // If the roll has taken the member out itself, it may put the member back.
                    mayBeOut = true;
                    api.deregister(CHANGED);
                }
                case FAIL_THE_OTHER_MEMBERS -> INSTANCES.forEach(api::passHealthChecks);
                case DELETE_THE_TARGET_GROUP -> throw new IllegalArgumentException("a deletion cannot be undone");
            }
        }

        /** Lets the fleet recover. The actor leaves the second run alone. */
        void awaitSecondRun() {
            stepsUntilUndo = NEVER;
            patchedInThisRun.clear();
            INSTANCES.forEach(api::passHealthChecks);
            world.simulation.sleep(TIMEOUT);
        }

        void patch(String id) {
            boolean isOutOfApi = api.state(id) == State.ABSENT || isDeleted || isChangeUnnoticed();
            if (!isOutOfApi || (roll == Roll.BY_INSTANCE && web.state(id) != State.ABSENT)) {
                violations.add("the block started while " + id + " was not drained");
            }
            patched.add(id);
            patchedInThisRun.add(id);
            step();
            world.simulation.sleep(Duration.ofSeconds(30));
        }

        void assertOutcome(Result run, String scene) {
            assertThat(violations).as(scene).isEmpty();
            assertThat(patchedInThisRun).as(scene).doesNotHaveDuplicates();
            if (roll == Roll.SHIPPED && run.exit() == 0 && !isChangeUnnoticed()) {
                assertThat(api.registered())
                        .as("every registered instance has had the command; %s", scene)
                        .allMatch(member -> patchedInThisRun.contains(member.id()));
            }
            if (steps < changeStep) {
                assertThat(run.exit()).as(scene).isZero();
            }
            for (String id : INSTANCES) {
                boolean isExcused = isDeleted || (id.equals(CHANGED.id()) && (mustStayOut || mayBeOut));
                boolean isBack = web.state(id).isRegistered()
                        && (isExcused || api.state(id).isRegistered());
                if (run.exit() == 0) {
                    assertThat(isBack).as("%s is back; %s", id, scene).isTrue();
                    assertThat(isExcused
                                    || patched.contains(id)
                                    || (id.equals(CHANGED.id()) && isUndone && isChangeUnnoticed()))
                            .as("%s is patched; %s", id, scene)
                            .isTrue();
                } else if (!isBack) {
                    assertThat(run.err()).as(scene).contains("rollcall put-back " + id + "");
                }
            }
        }
    }
}
