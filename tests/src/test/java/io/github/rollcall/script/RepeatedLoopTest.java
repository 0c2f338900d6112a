package io.github.rollcall.script;

import static io.github.rollcall.script.SimulatedScripts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.internal.InstanceAddresses;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.script.internal.traffic.ScriptLife;
import io.github.rollcall.script.internal.traffic.ScriptRegistrations;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a loop of {@code takeOut} and {@code putBack} again after a failure. Only a roll is kept from emptying its group. */
class RepeatedLoopTest {
    private static final List<String> HOSTS = List.of("i-1", "i-2");
    private static final Member FIRST = new Member("i-1", 8080);
    private static final Member SECOND = new Member("i-2", 8080);

    private SimulatedScripts world;
    private Balancer api;

    @BeforeEach
    void start(@TempDir Path folder) {
        world = new SimulatedScripts(folder);
        api = world.aws.withoutLimits().targetGroup("api").with("i-1", "i-2");
        api.deregistrationDelay(Duration.ofSeconds(5)).healthyAfter(Duration.ofSeconds(5));
    }

    @AfterEach
    void stop() {
        world.close();
    }

    private static void patch(ScriptRegistrations rc, String id, Consumer<String> command) {
        List<Registration> registrations = rc.registrations(id, "");
        rc.takeOut(registrations, TIMEOUT);
        command.accept(id);
        rc.putBack(registrations, TIMEOUT);
    }

    private static void retire(ScriptRegistrations rc, String id) {
        rc.takeOut(rc.registrations(id, ""), TIMEOUT);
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
        assertThat(run.err()).contains("tg/api: i-1:8080 is the last healthy member", "rc.putBack(\"i-2\")");
        assertThat(world.aws.calls("DeregisterTargets")).hasSize(before);
        return run;
    }

    @Test
    void theLoopIsRefusedUntilTheNamedCallHasRepairedTheGroup() {
        leaveTheSecondOut();

        assertRefused();
        assertRefused();
        world.open().putBack("i-2", TIMEOUT);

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
            List<Registration> registrations = rc.registrations("i-1", "");
            world.aws.fail("DescribeTargetHealth", "ServiceUnavailable", Duration.ofMinutes(1));
            rc.takeOut(registrations, TIMEOUT);
        });

        assertExit(run, 75);
        assertThat(api.registered()).containsExactly(FIRST);
    }

    @Test
    void deletingTheNamedFileEndsTheRefusal() throws IOException {
        leaveTheSecondOut();

        Files.delete(Path.of(assertRefused().err().replaceFirst("(?s).* is recorded in (.*); see docs/.*", "$1")));

        assertExit(loop(RepeatedLoopTest::succeed), 0);
        assertThat(api.registered()).containsExactly(FIRST);
    }

    @Test
    void theInterruptedInstanceIsListedFirstOnlyForThisScript() {
        world.aws.targetGroup("admin").with("i-1", "i-2");
        world.run(rc -> rc.members("tg/api").forEach(member -> {
            rc.takeOut(List.of(member), TIMEOUT);
            failOnTheSecond(member.id());
            rc.putBack(List.of(member), TIMEOUT);
        }));

        assertThat(world.open().members("tg/admin")).map(Registration::id).containsExactly("i-1", "i-2");
        List<Registration> listed = new ArrayList<>();
        world.run(rc -> listed.addAll(rc.members("tg/admin")));
        assertThat(listed).map(Registration::id).containsExactly("i-2", "i-1");
    }

    @Test
    void theLoopContinuesIfAThirdMemberServes() {
        api.with("i-3");
        leaveTheSecondOut();

        assertExit(loop(RepeatedLoopTest::succeed), 0);
        assertThat(api.registered()).hasSize(3);
    }

    @Test
    void theLoopContinuesIfSomebodyElseHasRegisteredTheMember() {
        leaveTheSecondOut();
        api.register(SECOND);
        world.simulation.sleep(Duration.ofSeconds(10));

        assertExit(loop(RepeatedLoopTest::succeed), 0);
    }

    @Test
    void theLoopContinuesIfTheInstanceWasTerminated() {
        leaveTheSecondOut();
        world.hosts.put("i-2", new InstanceAddresses.Listed(true, Map.of()));

        assertExit(world.run(rc -> patch(rc, "i-1", RepeatedLoopTest::succeed)), 0);
    }

    @Test
    void aFinishedRunEndsTheRoll() {
        leaveTheSecondOut();
        assertExit(world.run(rc -> rc.members("tg/api")), 0);

        assertExit(world.run(rc -> retire(rc, "i-1")), 0);
    }

    @Test
    void aRunWithOtherArgumentsIsNotRefused() {
        leaveTheSecondOut();

        try (ScriptLife life = ScriptLife.begin("script.jsh", List.of("--retire"))) {
            retire(world.open(), "i-1");
            life.finish();
        }

        assertThat(api.registered()).isEmpty();
    }

    @Test
    void aJavaProgramIsNotRefused() {
        ScriptRegistrations first = world.open();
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
    void aLoopOverAPairContinuesAfterTheStandbyHasTakenOver() {
        api.failHealthChecks("i-1");
        leaveTheSecondOut();
        api.passHealthChecks("i-1");
        world.simulation.sleep(Duration.ofMinutes(1));

        assertExit(loop(RepeatedLoopTest::succeed), 0);
        assertThat(api.registered()).hasSize(2);
    }

    @Test
    void aLoopThatFailedOnEachHostInTurnIsRefused() {
        assertExit(loop(id -> failOnTheSecond("i-2")), 1);
        leaveTheSecondOut();

        assertRefused();
    }

    /** Runs a script whose command fails for the second host, and then runs it with a command that succeeds. */
    private void assertRetiresBoth(BiConsumer<ScriptRegistrations, Consumer<String>> script) {
        assertExit(world.run(rc -> script.accept(rc, RepeatedLoopTest::failOnTheSecond)), 1);
        assertExit(world.run(rc -> script.accept(rc, RepeatedLoopTest::succeed)), 0);
        assertThat(api.registered()).isEmpty();
    }

    private void retireTheRegisteredHosts(ScriptRegistrations rc, Consumer<String> command) {
        for (String id : List.of("i-2", "i-1")) {
            if (api.state(id).isRegistered()) {
                retire(rc, id);
                command.accept(id);
            }
        }
    }

    @Test
    void aRetirementContinues() {
        assertRetiresBoth(this::retireTheRegisteredHosts);
    }

    @Test
    void aRetirementAfterPatchingAllHostsContinues() {
        assertRetiresBoth((rc, command) -> {
            HOSTS.forEach(id -> patch(rc, id, RepeatedLoopTest::succeed));
            retireTheRegisteredHosts(rc, command);
        });
    }

    @Test
    void aRetirementOfEachHostAfterItsPatchContinues() {
        assertRetiresBoth((rc, command) -> HOSTS.forEach(id -> {
            patch(rc, id, command);
            retire(rc, id);
        }));
    }

    @Test
    void aRetirementAfterARollOfAnotherGroupContinues() {
        world.aws.targetGroup("green").with("i-3").deregistrationDelay(Duration.ZERO);

        assertRetiresBoth((rc, command) -> {
            patch(rc, "i-3", RepeatedLoopTest::succeed);
            retireTheRegisteredHosts(rc, command);
        });
    }

    /** The manual advises {@code whileOut} for a script that must not undo a removal by somebody else. */
    @Test
    void whileOutResumesAFailedPatchAndKeepsAnotherRemoval() {
        Balancer admin = world.aws.targetGroup("admin").with("i-1", "i-2").deregistrationDelay(Duration.ZERO);
        Result failed = world.run(rc -> {
            List<Registration> registrations = rc.registrations("i-2", "");
            admin.deregister(SECOND);
            rc.whileOut(registrations, TIMEOUT, () -> failOnTheSecond("i-2"));
        });
        assertExit(failed, 1);

        assertExit(world.run(rc -> rc.whileOut(rc.registrations("i-2", ""), TIMEOUT, () -> {})), 0);

        assertThat(api.state(SECOND)).isEqualTo(Balancer.State.HEALTHY);
        assertThat(admin.registered()).containsExactly(FIRST);
    }
}
