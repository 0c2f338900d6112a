package io.github.rollcall.script;

import static io.github.rollcall.script.SimulatedScripts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs a loop of {@code takeOut} and {@code putBack} again after a failure. It must not empty its group. */
class RepeatedLoopTest {
    private static final List<String> HOSTS = List.of("i-1", "i-2");
    private static final Member FIRST = new Member("i-1", 8080);
    private static final Member SECOND = new Member("i-2", 8080);

    private SimulatedScripts world;
    private Balancer api;

    @BeforeEach
    void start() {
        world = new SimulatedScripts();
        api = world.aws.withoutLimits().targetGroup("api").with("i-1", "i-2");
        api.deregistrationDelay(Duration.ofSeconds(5)).healthyAfter(Duration.ofSeconds(5));
    }

    @AfterEach
    void stop() {
        world.close();
    }

    private static void patch(Rollcall rc, String id, Consumer<String> command) {
        List<Registration> registrations = rc.registrations(id);
        rc.takeOut(registrations, TIMEOUT);
        command.accept(id);
        rc.putBack(registrations, TIMEOUT);
    }

    private static void retire(Rollcall rc, String id) {
        rc.takeOut(rc.registrations(id), TIMEOUT);
    }

    private static void succeed(String id) {}

    private static void failOnTheSecond(String id) {
        if (id.equals("i-2")) {
            throw new RollcallException(1, "./patch exited with 1");
        }
    }

    private Result loop(Consumer<String> command) {
        return world.run(rc -> HOSTS.forEach(id -> patch(rc, id, command)));
    }

    private void leaveTheSecondOut() {
        assertExit(loop(RepeatedLoopTest::failOnTheSecond), 1);
    }

    private static void assertExit(Result run, int exit) {
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
    }

    private Result assertRefused() {
        int before = world.aws.calls("DeregisterTargets").size();
        Result run = loop(RepeatedLoopTest::succeed);
        assertExit(run, 75);
        assertThat(run.err()).contains("tg/api: i-1:8080 is the last healthy member", "rollcall put-back i-2");
        assertThat(world.aws.calls("DeregisterTargets")).hasSize(before);
        return run;
    }

    @Test
    void theLoopIsRefusedUntilTheNamedCallHasRepairedTheGroup() {
        leaveTheSecondOut();

        assertRefused();
        assertRefused();
        world.open().putBack("i-2");

        assertExit(loop(RepeatedLoopTest::succeed), 0);
        assertThat(api.registered()).hasSize(2);
    }

    @Test
    void aMemberThatStayedUnhealthyAfterItsPatchCountsAsOut() {
        assertExit(loop(id -> api.failHealthChecks(id).passHealthChecks("i-1")), 75);

        assertRefused();
    }

    @Test
    void aMemberOnWhichTheLoopFailedTwiceStillCounts() {
        leaveTheSecondOut();
        assertExit(world.run(rc -> patch(rc, "i-2", RepeatedLoopTest::failOnTheSecond)), 1);

        assertRefused();
    }

    @Test
    void aFailedReadDoesNotLetTheLoopContinue() {
        leaveTheSecondOut();

        Result run = world.run(rc -> {
            List<Registration> registrations = rc.registrations("i-1");
            world.aws.fail("DescribeTargetHealth", "ServiceUnavailable", Duration.ofMinutes(1));
            rc.takeOut(registrations, TIMEOUT);
        });

        assertExit(run, 75);
        assertThat(api.registered()).containsExactly(FIRST);
    }

    @Test
    void theLoopContinuesIfAThirdMemberServes() {
        api.with("i-3");
        leaveTheSecondOut();

        assertExit(loop(RepeatedLoopTest::succeed), 0);
        assertThat(api.registered()).hasSize(3);
    }

    @Test
    void aCordonedMemberCountsAsOutAlthoughSomebodyHasRegisteredIt() {
        leaveTheSecondOut();
        api.register(SECOND);
        world.simulation.sleep(Duration.ofSeconds(10));

        assertRefused();
    }

    @Test
    void theLoopContinuesIfTheInstanceWasTerminated() {
        leaveTheSecondOut();
        world.aws.instance("i-2").state("terminated");

        assertExit(world.run(rc -> patch(rc, "i-1", RepeatedLoopTest::succeed)), 0);
    }

    @Test
    void aJavaProgramIsNotRefused() {
        Rollcall first = world.open();
        patch(first, "i-1", RepeatedLoopTest::succeed);
        retire(first, "i-2");

        retire(world.open(), "i-1");

        assertThat(api.registered()).isEmpty();
    }

    @Test
    void aLoopOverAnActiveAndAStandbyMemberContinues() {
        api.failHealthChecks("i-2");
        leaveTheSecondOut();

        assertExit(loop(RepeatedLoopTest::succeed), 0);
        assertThat(api.registered()).hasSize(2);
    }

    @Test
    void aLoopOverAPairIsRefusedAfterTheStandbyHasTakenOver() {
        api.failHealthChecks("i-1");
        leaveTheSecondOut();
        api.passHealthChecks("i-1");
        world.simulation.sleep(Duration.ofMinutes(1));

        assertRefused();
    }

    @Test
    void aLoopThatFailedOnEachHostInTurnIsRefused() {
        assertExit(loop(id -> failOnTheSecond("i-2")), 1);
        leaveTheSecondOut();

        assertRefused();
    }

    /** The manual advises {@code whileOut} for a script that must not undo a removal by somebody else. */
    @Test
    void whileOutResumesAFailedPatchAndKeepsAnotherRemoval() {
        Balancer admin = world.aws.targetGroup("admin").with("i-1", "i-2").deregistrationDelay(Duration.ZERO);
        Result failed = world.run(rc -> {
            List<Registration> registrations = rc.registrations("i-2");
            admin.deregister(SECOND);
            rc.whileOut(registrations, TIMEOUT, () -> failOnTheSecond("i-2"));
        });
        assertExit(failed, 1);

        assertExit(world.run(rc -> rc.whileOut(rc.registrations("i-2"), TIMEOUT, () -> {})), 0);

        assertThat(api.state(SECOND)).isEqualTo(Balancer.State.HEALTHY);
        assertThat(admin.registered()).containsExactly(FIRST);
    }

    @Test
    void aRetirementContinuesWithTheMemberThatItLeftOut() {
        Function<Consumer<String>, Result> script = command -> world.run(rc -> rc.members("tg/api").reversed().stream()
                .sorted(Comparator.comparing(Registration::isHealthy))
                .forEach(member -> {
                    retire(rc, member.id());
                    command.accept(member.id());
                }));

        assertExit(script.apply(RepeatedLoopTest::failOnTheSecond), 1);
        assertExit(script.apply(RepeatedLoopTest::succeed), 0);

        assertThat(api.registered()).isEmpty();
    }

    @Test
    void takingTheLeftOutInstanceOutOnPurposeEndsTheRefusal() {
        leaveTheSecondOut();
        assertRefused();

        world.open().takeOut("i-2", "retired");

        assertExit(world.run(rc -> retire(rc, "i-1")), 0);
    }
}
