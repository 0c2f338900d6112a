package io.github.rollcall.script;

import static io.github.rollcall.script.SimulatedScripts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.script.internal.ScriptOptions;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the warnings about members that earlier scripts took out. Cron mails any output, so the silent cases matter too. */
class ForgottenMembersTest {
    private static final String OMITTED = "warning: instances() omits this member";

    private SimulatedScripts world;
    private Balancer api;

    @BeforeEach
    void start() {
        world = new SimulatedScripts();
        api = world.aws.withoutLimits().targetGroup("api").with("i-1", "i-2", "i-3");
    }

    @AfterEach
    void stop() {
        world.close();
    }

    /** Runs a script, and returns its log. */
    private String exits(int code, Consumer<Rollcall> script) {
        Result result = world.run(script);
        assertThat(result.exit()).as(result.err()).isEqualTo(code);
        return result.err();
    }

    private static void brokenPatch() {
        throw new RollcallException(3, "the patch failed");
    }

    private void leaveOut(String id) {
        exits(3, rc -> rc.whileOut(id, ForgottenMembersTest::brokenPatch));
    }

    @Test
    void instancesNamesEachLeftOutMemberOnceUnderEveryNameOfItsBalancer() {
        world.aws.classic("web").with("i-1", "i-2", "i-3");
        leaveOut("i-1");
        leaveOut("i-2");

        for (String name : List.of("tg/api", "alb/api", "tg/api:8080", api.arn(), "elb/web")) {
            String log = exits(0, rc -> {
                assertThat(rc.instances(name)).containsExactly("i-3");
                assertThat(rc.instances(name)).containsExactly("i-3");
            });
            assertThat(log)
                    .as(name)
                    .contains(OMITTED, "rollcall put-back i-1", "rollcall put-back i-2")
                    .hasLineCount(2);
        }
    }

    @Test
    void instancesIsSilentWhileAnotherScriptWaitsForTheMember() {
        leaveOut("i-1");
        AtomicInteger listings = new AtomicInteger();
        world.aws.afterEachCall(call -> {
            if (call.operation().equals("RegisterTargets")) {
                world.open().instances("tg/api");
                listings.incrementAndGet();
            }
        });

        String log = exits(0, rc -> rc.putBack("i-1"));

        assertThat(listings).hasPositiveValue();
        assertThat(log).doesNotContain(OMITTED);
    }

    @Test
    void instancesNamesAMemberThatDidNotBecomeHealthyAgain() {
        exits(75, rc -> rc.whileOut("i-1", () -> api.failHealthChecks("i-1")));

        assertThat(exits(0, rc -> rc.instances("tg/api"))).contains(OMITTED, "i-1");
    }

    @Test
    void instancesNamesTheMemberOfAnInterruptedTakeOutOfAList() {
        exits(3, rc -> {
            rc.takeOut(rc.registrations("i-1"), TIMEOUT);
            brokenPatch();
        });

        assertThat(exits(0, rc -> rc.instances("tg/api"))).contains(OMITTED, "i-1");
    }

    @Test
    void aRunningBlockAndOtherFleetsCauseNoWarning() {
        world.aws.targetGroup("ap").with("i-4");
        world.aws.classic("api").with("i-4");
        world.aws.group("api").instance("i-4").launch();
        assertThat(exits(0, rc -> rc.whileOut("i-1", () -> rc.instances("tg/api"))))
                .doesNotContain("warning");
        leaveOut("i-1");

        assertThat(exits(
                        0,
                        rc -> List.of("tg/ap", "tg/api:9090", "elb/api", "asg/api")
                                .forEach(rc::instances)))
                .isEmpty();
    }

    @Test
    void theWarningEndsWhenTheInstanceIsBackOrTerminated() {
        leaveOut("i-1");
        leaveOut("i-2");
        api.with("i-1");
        world.aws.instance("i-2").state("terminated");

        assertThat(exits(0, rc -> rc.instances("tg/api"))).doesNotContain("warning");
        assertThat(exits(0, rc -> rc.instances("tg/api"))).isEmpty();
    }

    @Test
    void aFailedBlockIsNoHold() {
        leaveOut("i-1");

        assertThat(exits(0, rc -> rc.takeOut("i-1"))).doesNotContain("warning");
    }

    @Test
    void deliberateRemovalsCauseNoOutputAndOneFurtherRequestPerRun() {
        exits(0, rc -> rc.takeOut("i-1"));
        exits(0, rc -> rc.takeOut(rc.registrations("i-2"), TIMEOUT));
        int before = world.aws.calls(StrictAws.ANY).size();

        assertThat(exits(0, rc -> List.of(1, 2).forEach(_ -> rc.instances(api.arn()))))
                .isEmpty();

        assertThat(world.aws.calls(StrictAws.ANY)).hasSize(before + 3);
    }

    @Test
    void instancesNeitherReportsNorRepeatsAFailedReadOfTheCordons() {
        world.aws.fail("DescribeInstances", "ServiceUnavailable", Duration.ofHours(1));

        assertThat(exits(0, rc -> rc.instances("tg/api"))).isEmpty();

        assertThat(world.aws.calls("DescribeInstances")).hasSize(1);
    }

    /** Java rejects this name in every locale, as it rejects a name outside ASCII in cron's locale. */
    @Test
    void aScriptNeedsNoStateFolder() {
        assertThat(ScriptOptions.parse(Map.of("XDG_STATE_HOME", "/home/\0")).stateFolder())
                .isEmpty();
    }

    @Test
    void aLoopSaysWhoseCordonItEnds() {
        world.runAs("colleague", rc -> rc.takeOut("i-2", "bad disk"));

        String log = exits(
                0,
                rc -> rc.members("tg/api").forEach(member -> {
                    rc.takeOut(member.id());
                    rc.putBack(member.id());
                }));

        assertThat(log).containsPattern("i-2: ending its cordon .cordoned by colleague since .*: bad disk");
    }
}
