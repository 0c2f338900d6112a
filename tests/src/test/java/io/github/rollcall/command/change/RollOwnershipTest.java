package io.github.rollcall.command.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.maintenance.roll.RollWork;
import io.github.rollcall.script.SimulatedScripts;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a roll does if its cordon is taken over, cannot be read or cannot be renewed. */
class RollOwnershipTest extends RollScene {
    private final SuspendableClock laptop = new SuspendableClock(world.simulation);
    private int callsAtWaking;

    private void suspend(int seconds, Runnable meanwhile) {
        laptop.suspend(() -> {
            sleep(seconds);
            meanwhile.run();
            callsAtWaking = aws.calls(StrictAws.ANY).size();
        });
    }

    private void colleagueRolls() {
        ends(0, new SimulatedRoll(world).as(COLLEAGUE).run("tg/web"));
    }

    private List<String> changesAfterWaking() {
        List<StrictAws.Call> calls = aws.calls(StrictAws.ANY);
        return calls.subList(callsAtWaking, calls.size()).stream()
                .filter(call -> call.caller().equals(SimulatedScripts.OPERATOR))
                .map(StrictAws.Call::operation)
                .filter(name -> !name.startsWith("Describe"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRollThatSleptDuringItsCommandLeavesTheHostToTheColleague(boolean fails) {
        String log = ends(
                75,
                roll(
                                _ -> {
                                    suspend(120, this::colleagueRolls);
                                    return 30;
                                },
                                id -> failOn(fails ? id : "", id))
                        .clock(laptop::of)
                        .run("tg/web"));

        assertThat(changesAfterWaking()).isEmpty();
        assertThat(log)
                .contains(
                        "tg/web: warning: was deregistered by this run",
                        "is no longer under this roll's cordon",
                        "rollcall status i-1")
                .doesNotContain("registered again", "rc.putBack");
        assertAllServeWithoutTags();
    }

    /** The colleague is done within the time for which the roll trusts its own writes, by the clock that has stopped. */
    @ParameterizedTest
    @ValueSource(strings = {"CreateTags", "DeregisterTargets", "RegisterTargets"})
    void aRollThatSleptRightAfterAChangeMakesNoOther(String operation) {
        aws.afterEachCall(call -> {
            if (call.operation().equals(operation) && aws.calls(operation).size() == 1) {
                suspend(120, this::colleagueRolls);
            }
        });

        ends(75, roll().clock(laptop::of).run("tg/web"));

        assertThat(changesAfterWaking()).isEmpty();
        assertAllServeWithoutTags();
    }

    @Test
    void aRollThatWakesDuringAColleaguesTurnOnItsHostGivesWay() {
        List<Supplier<Result>> script = new ArrayList<>();
        after(
                20,
                () -> suspend(120, () -> {
                    script.add(world.start(COLLEAGUE, Duration.ZERO, rc -> rc.whileOut("i-1", () -> {})));
                    sleep(5);
                }));

        ends(75, roll().clock(laptop::of).run("tg/web"));

        ends(0, script.getFirst().get());
        assertThat(deployed).isEmpty();
        assertThat(changesAfterWaking()).isEmpty();
        assertAllServeWithoutTags();
    }

    @Test
    void aRollThatWakesWhileAnotherWorksOnOtherHostsStops() {
        CompletableFuture<Result> other = new CompletableFuture<>();
        after(
                20,
                () -> suspend(120, () -> {
                    world.simulation
                            .host()
                            .start(
                                    COLLEAGUE,
                                    () -> other.complete(new SimulatedRoll(world)
                                            .as(COLLEAGUE)
                                            .run("tg/web", "--except=i-1")));
                    sleep(20);
                }));

        assertThat(ends(75, roll().clock(laptop::of).run("tg/web"))).contains("still running");

        assertThat(world.simulation.runUntil(other::isDone, Duration.ofHours(1)))
                .isTrue();
        ends(0, other.join());
        assertThat(deployed).isEmpty();
        assertAllServeWithoutTags();
    }

    @Test
    void aRollThatNobodyHasTakenOverContinuesAfterItsSleep() {
        after(20, () -> suspend(3_600, () -> {}));

        ends(0, roll().clock(laptop::of).run("tg/web"));

        assertThat(deployed).isEqualTo(HOSTS);
        assertAllServeWithoutTags();
    }

    /** The roll sleeps between two turns. A colleague may be taking it for dead, and AWS would show that late. */
    @Test
    void noTurnBeginsWhileTheRollsCordonIsInDoubt() {
        List<RollWork.JobRun> jobs = new ArrayList<>(List.of(new RollWork.JobRun("i-2", "1", "report")));
        after(180, () -> suspend(120, jobs::clear));

        ends(0, roll().jobs(() -> List.copyOf(jobs)).clock(laptop::of).run("tg/web", "--only=i-1,i-2"));

        assertThat(aws.calls("CreateTags"))
                .filteredOn(call -> call.request().toString().contains("i-2"))
                .first()
                .matches(call -> call.time().toSeconds() >= 180 + 120 + 20);
    }

    @Test
    void aPutBackThatAwsShowsLateIsSeenBeforeTheCommand() {
        aws.lag(Duration.ofSeconds(9));
        List<Supplier<Result>> back = new ArrayList<>();
        after(
                20,
                () -> suspend(120, () -> {
                    back.add(world.start(COLLEAGUE, Duration.ZERO, rc -> rc.putBack("i-1")));
                    sleep(1);
                }));

        ends(75, roll().clock(laptop::of).run("tg/web"));

        ends(0, back.getFirst().get());
        assertThat(deployed).isEmpty();
        assertThat(web.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void aBlockThatHasLostItsCordonDoesNotDeregisterItsMemberAgain() {
        ends(
                3,
                world.run(rc -> rc.whileOut("i-1", () -> {
                    aws.instance("i-1").deleteCordons();
                    web.register(member("i-1"));
                    sleep(60);
                    throw new RollcallException(3, "no disk");
                })));

        assertThat(web.state("i-1")).isEqualTo(State.HEALTHY);
        assertThat(aws.instance("i-1").cordons()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 25})
    void anUnreadableEc2BlocksTheDeregistrationAndTheCommand(int from) {
        after(from, () -> aws.fail("DescribeInstances", "ServiceUnavailable", Duration.ofMinutes(3)));

        ends(
                0,
                roll(_ -> assertThat(aws.elapsed()).isGreaterThan(Duration.ofMinutes(3)))
                        .run("tg/web", "--only=i-1"));

        assertThat(times("DeregisterTargets").getFirst() > 180).isEqualTo(from < 10);
    }

    @Test
    void anUnreadableEc2DoesNotBlockTheUndoingOfADrain() {
        after(25, () -> aws.fail("DescribeInstances", "ServiceUnavailable", Duration.ofDays(1)));

        assertThat(ends(69, roll().run("tg/web"))).doesNotContain("is out of service");

        assertThat(deployed).isEmpty();
        assertThat(web.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void aFailingRenewalIsOneWarning() {
        web.deregistrationDelay(Duration.ofMinutes(5));
        after(12, () -> aws.fail("CreateTags", "ServiceUnavailable", Duration.ofSeconds(310)));

        String log = ends(
                0,
                roll(_ -> assertThat(aws.elapsed()).isLessThan(Duration.ofSeconds(315)))
                        .run("tg/web", "--only=i-1"));

        assertThat(log).containsOnlyOnce("warning: cannot renew the cordon");
        assertAllServeWithoutTags();
    }

    @Test
    void aHostThatIsBackIsNotSaidToBeOutIfItsCordonCannotBeEnded() {
        after(
                25,
                () -> List.of("DescribeInstances", "CreateTags", "DeleteTags")
                        .forEach(name -> aws.fail(name, "ServiceUnavailable", Duration.ofDays(1))));

        assertThat(ends(69, roll().run("tg/web"))).contains("stays cordoned").doesNotContain("is out of service");

        assertThat(web.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void aHostWhoseTagsTheCommandDeletesIsNotForgotten() {
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(ends(
                            75,
                            roll(_ -> 30, id -> aws.instance(id).deleteCordons())
                                    .run("tg/web")))
                    .contains("rollcall put-back i-1");
        }
        assertThat(deployed).containsExactly("i-1", "i-1");
        assertThat(aws.calls("RegisterTargets")).isEmpty();

        ends(0, roll().run("tg/web"));

        assertAllServeWithoutTags();
    }
}
