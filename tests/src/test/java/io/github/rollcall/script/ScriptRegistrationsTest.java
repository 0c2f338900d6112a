package io.github.rollcall.script;

import static io.github.rollcall.script.SimulatedScripts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.script.internal.members.ScriptRegistrations;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of {@code takeOut}, {@code putBack} and {@code whileOut}, on a simulated clock. */
class ScriptRegistrationsTest {
    private static final Member FIRST = new Member("i-1", 8080);
    private static final Member SECOND = new Member("i-2", 8080);
    private static final String REMEDY = "rollcall put-back i-1";

    private SimulatedScripts world;
    private StrictAws aws;
    private Balancer api;
    private final List<State> seen = new ArrayList<>();

    @BeforeEach
    void start() {
        world = new SimulatedScripts();
        aws = world.aws;
        api = aws.targetGroup("api").with("i-1", "i-2");
    }

    @AfterEach
    void stop() {
        world.close();
    }

    private Result patch(String id) {
        return world.run(rc -> rc.whileOut(id, TIMEOUT, () -> seen.add(api.state(id))));
    }

    private Result failToPatch() {
        return world.run(rc -> rc.whileOut("i-1", TIMEOUT, () -> {
            throw new RollcallException(3, "no disk");
        }));
    }

    private List<String> members() {
        return world.open().members("tg/api").stream().map(Registration::id).toList();
    }

    private static void assertEnds(Result run, int exit, String... words) {
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        Stream.of(words).forEach(word -> assertThat(run.err()).contains(word));
    }

    @Test
    void theBlockRunsAfterTheDrainDespiteLagAndThrottling() {
        aws.lag(Duration.ofSeconds(5)).throttle("DeregisterTargets", Duration.ofMinutes(3));

        assertEnds(patch("i-1"), 0);

        assertThat(seen).containsExactly(State.ABSENT);
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void aFailedBlockLeavesTheMemberOutUntilOneCallPutsItBack() {
        assertEnds(failToPatch(), 3, "stays out", REMEDY);
        assertThat(api.state("i-1")).isEqualTo(State.ABSENT);

        assertEnds(patch("i-2"), 75, "last healthy member", REMEDY);
        assertThat(seen).isEmpty();

        assertEnds(world.run(rc -> rc.putBack("i-1")), 0);
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
        assertEnds(world.run(rc -> rc.putBack("i-1")), 0, "nothing to put back");
        aws.foreign("i-9");
        assertEnds(world.run(rc -> rc.putBack("i-9")), 78, "does not exist");
    }

    @Test
    void aMemberWhoseBlockFailedIsNotRegisteredByALaterFailedDrain() {
        failToPatch();
        aws.deny("DeregisterTargets");

        assertEnds(patch("i-1"), 77, REMEDY);

        assertThat(api.state("i-1")).isEqualTo(State.ABSENT);
    }

    @Test
    void aMemberThatDoesNotBecomeHealthyFailsEveryRun() {
        assertEnds(
                world.run(rc -> rc.whileOut("i-1", TIMEOUT, () -> api.failHealthChecks("i-1"))),
                75,
                "is not in service in time");
        assertEnds(patch("i-1"), 75, "is not in service in time");
    }

    @Test
    void aZonalShiftKeepsTheLastMemberThatGetsTraffic() {
        api.override("i-2", "zonal_shift_active");

        assertEnds(
                patch("i-1"), 75, "i-1:8080 is the last healthy member", "i-2:8080 is in service, but a zonal shift");
        assertThat(aws.calls("DeregisterTargets")).isEmpty();

        assertEnds(patch("i-2"), 0);
        assertThat(seen).containsExactly(State.ABSENT);
        assertThat(world.open().members("tg/api")).hasSize(2).allMatch(Registration::isHealthy);
        assertEnds(world.run(rc -> rc.takeOut(rc.registrations("i-1"), TIMEOUT)), 0, "no healthy member remains");
    }

    @Test
    void aNewMemberOfTheShiftedZoneIsNotAwaited() {
        api.with("i-3").override("i-2", "zonal_shift_active").override("i-3", "zonal_shift_active");
        api.deregistrationDelay(Duration.ZERO)
                .healthyAfter(Duration.ofHours(1))
                .deregister(SECOND)
                .register(SECOND);

        assertEnds(patch("i-1"), 75, "last healthy member");
    }

    @Test
    void aMemberOfTheShiftedZoneIsPatchedIfNoOtherZoneHasAMember() {
        api.override("i-1", "zonal_shift_active").override("i-2", "zonal_shift_active");

        assertEnds(patch("i-1"), 0);
        assertThat(seen).containsExactly(State.ABSENT);
    }

    @Test
    void aMemberOfAnotherZoneCoversDuringAZonalShift() {
        api.with("i-3").override("i-2", "zonal_shift_active");

        assertEnds(patch("i-1"), 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zonal_shift_delegated_to_dns", "unknown", "a_later_state"})
    void otherOverridesDoNotCountAsAZonalShift(String state) {
        api.override("i-2", state);

        assertEnds(patch("i-1"), 0);
    }

    @Test
    void aZonalShiftDuringTheDrainPutsTheMemberBack() {
        aws.afterEachCall(call -> {
            if (call.operation().equals("DeregisterTargets")) {
                api.override("i-2", "zonal_shift_active");
            }
        });

        assertEnds(patch("i-1"), 75, "no other member is healthy after the drain", "zonal shift");
        assertThat(seen).isEmpty();
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"QUIC", "TCP_QUIC"})
    void aQuicTargetIsNotTakenOutOfAnyGroupForABlock(String protocol) {
        aws.targetGroup("h3").protocol(protocol).with("i-1", "i-2");

        assertEnds(patch("i-1"), 78, "tg/h3: i-1:8080 was not taken out", "protocol " + protocol);
        assertEnds(
                world.run(rc -> rc.whileOut(List.of(Registration.of("tg/h3", "i-1")), TIMEOUT, () -> {})),
                78,
                protocol);
        assertThat(aws.calls("DeregisterTargets")).isEmpty();
        assertThat(world.open().leftOut("tg/h3")).isEmpty();

        assertEnds(world.run(rc -> rc.whileOut(rc.members("tg/api").subList(0, 1), TIMEOUT, () -> {})), 0);
    }

    @Test
    void aQuicTargetThatIsAlreadyOutDoesNotStopTheBlock() {
        aws.targetGroup("h3").protocol("QUIC").with("i-1", "i-2").deregister(FIRST);

        assertEnds(patch("i-1"), 0, "stays out");
        assertThat(seen).containsExactly(State.ABSENT);
    }

    @Test
    void aQuicTargetCanBeRetired() {
        api.protocol("TCP_QUIC");

        assertEnds(world.run(rc -> rc.takeOut(rc.registrations("i-1"), TIMEOUT)), 0, "putBack cannot", "TCP_QUIC");
        assertThat(api.state("i-1")).isEqualTo(State.ABSENT);
    }

    @Test
    void theLastHealthyMemberIsKeptUnlessTakeOutGetsAList() {
        api.failHealthChecks("i-2");
        assertEnds(patch("i-1"), 75, "i-1:8080 is the last healthy member", "i-2:8080 is out of service");
        api.deregister(SECOND);
        assertEnds(patch("i-1"), 75, "i-2:8080 is draining");
        assertThat(aws.calls("DeregisterTargets")).isEmpty();

        world.simulation.sleep(TIMEOUT);

        assertEnds(patch("i-1"), 75, "i-1:8080 is the last healthy member");
        assertEnds(world.run(rc -> rc.takeOut(rc.members("tg/api"), TIMEOUT)), 0, "warning: no healthy member remains");
    }

    @Test
    void anUnhealthyMemberCanBePatchedAndAStartingOneIsAwaited() {
        api.failHealthChecks("i-2");
        assertEnds(patch("i-2"), 0);
        api.passHealthChecks("i-2");
        assertThat(api.state("i-2")).isEqualTo(State.INITIAL);

        assertEnds(world.run(rc -> rc.whileOut("i-1", TIMEOUT, () -> seen.add(api.state("i-2")))), 0);

        assertThat(seen).containsExactly(State.ABSENT, State.HEALTHY);
    }

    @Test
    void aMemberReturnsIfTheOthersLeaveDuringItsDrain() {
        world.simulation.after(Duration.ofMinutes(1), () -> api.deregister(SECOND));

        assertEnds(patch("i-1"), 75, "no other member is healthy");

        assertThat(seen).isEmpty();
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @ParameterizedTest
    @CsvSource({"10, 0, 26", "10, 9, 31", "110, 0, 140"})
    void aMemberReturnsEarlyIfItsPartnerLeavesToo(int leavesAt, int lag, int backBy) {
        api.with("i-3", "i-4").override("i-3", "zonal_shift_active").failHealthChecks("i-4");
        world.simulation.sleep(TIMEOUT);
        aws.lag(Duration.ofSeconds(lag));
        world.simulation.after(Duration.ofSeconds(leavesAt).plusMillis(500), () -> api.deregister(SECOND));

        assertEnds(patch("i-1"), 75, "no other member is healthy during the drain", "were put back");

        assertThat(aws.calls("RegisterTargets").get(0).time()).isLessThan(TIMEOUT.plusSeconds(backBy));
        assertThat(seen).isEmpty();
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void aPartnerThatRecoversDuringTheDrainDoesNotAbortIt() {
        world.simulation.after(Duration.ofSeconds(11), () -> api.failHealthChecks("i-2"));
        world.simulation.after(Duration.ofMinutes(3), () -> api.passHealthChecks("i-2"));

        assertEnds(patch("i-1"), 0);
    }

    @Test
    void aPartnerThatIsBrieflyMissingTwiceDoesNotAbortTheDrain() {
        for (int start : List.of(13, 28)) {
            world.simulation.after(Duration.ofSeconds(start), () -> api.deregister(SECOND));
            world.simulation.after(Duration.ofSeconds(start + 9), () -> api.register(SECOND));
        }

        assertEnds(patch("i-1"), 0);
    }

    @Test
    void throttledReadsDoNotAbortTheDrain() {
        world.simulation.after(
                Duration.ofSeconds(1), () -> aws.throttle("DescribeTargetHealth", Duration.ofMinutes(3)));

        assertEnds(patch("i-1"), 0);
    }

    @Test
    void aRegistrationDuringTheBlockIsAWarning() {
        assertEnds(
                world.run(rc -> rc.whileOut("i-1", TIMEOUT, () -> api.register(FIRST))),
                0,
                "warning: was registered again during the block");
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void anEmptyListNeedsNoRegion() {
        try (Rollcall rc = Rollcall.open(Map.of("AWS_EC2_METADATA_DISABLED", "true", "AWS_CONFIG_FILE", "/dev/null"))) {
            assertThatCode(() -> rc.putBack(List.of(), TIMEOUT)).doesNotThrowAnyException();
        }
    }

    @Test
    void anEmptyListRunsNothing() {
        assertEnds(world.run(rc -> rc.whileOut(List.of(), TIMEOUT, () -> seen.add(null))), 0, "empty");
        assertEnds(world.run(rc -> rc.putBack(List.of(), TIMEOUT)), 0, "nothing was put back");
        assertEnds(world.run(rc -> rc.putBack(rc.registrations("i-9"), TIMEOUT)), 0, "nothing was put back");
        assertEnds(world.run(rc -> rc.takeOut(List.of(), TIMEOUT)), 0, "nothing was taken out");
        assertEnds(
                world.run(rc -> rc.whileOut(rc.registrations("i-9"), TIMEOUT, () -> seen.add(null))),
                78,
                StrictAws.REGION);
        assertThat(seen).isEmpty();
    }

    @Test
    void aPortThatKeepsServingIsReported() {
        api.register(new Member("i-1", 9090));
        world.simulation.sleep(TIMEOUT);

        assertEnds(
                world.run(rc -> rc.whileOut(List.of(Registration.of("alb/api", "i-1")), TIMEOUT, () -> {})),
                0,
                "keeps serving during the block member=i-1:9090");
    }

    @Test
    void twoScriptsDoNotWorkOnTheSameMember() {
        List<Result> inner = new ArrayList<>();

        assertEnds(
                world.run(rc -> rc.whileOut("i-1", TIMEOUT, () -> {
                    assertThat(members()).containsExactly("i-1", "i-2");
                    inner.add(patch("i-1"));
                    inner.add(world.run(other -> other.putBack("i-1")));
                })),
                0);

        assertThat(inner).hasSize(2).allSatisfy(run -> assertEnds(run, 75, "still running"));
        assertThat(seen).isEmpty();
    }

    private Result loop(Runnable patch) {
        return world.run(rc -> rc.members("tg/api").forEach(member -> {
            rc.takeOut(List.of(member), TIMEOUT);
            patch.run();
            rc.putBack(List.of(member), TIMEOUT);
        }));
    }

    @Test
    void aLoopOfTakeOutAndPutBackContinuesWithTheMemberThatItLeftOut() {
        Result failed = loop(() -> {
            throw new RollcallException(3, "no disk");
        });

        assertEnds(loop(() -> seen.add(api.state("i-1"))), 0);

        assertThat(seen).containsExactly(State.ABSENT, State.HEALTHY);
        assertEnds(failed, 3, "was not put back", REMEDY);
    }

    @Test
    void theTakeOutOfAFinishedRunIsFinal() {
        assertEnds(world.run(rc -> rc.takeOut(rc.members("tg/api").subList(0, 1), TIMEOUT)), 0);

        assertThat(loop(() -> {}).err()).doesNotContain("member=i-1");

        assertThat(api.state("i-1")).isEqualTo(State.ABSENT);
    }

    @Test
    void oneRefusalDoesNotKeepTheMemberInTheOthers() {
        aws.classic("web").with("i-1");
        aws.deny("DeregisterInstancesFromLoadBalancer");

        assertEnds(
                world.run(rc -> rc.takeOut(rc.registrations("i-1"), TIMEOUT)), 77, "elb/web: i-1 was not deregistered");

        assertThat(api.state("i-1")).isEqualTo(State.ABSENT);
    }

    /** Kills the script as soon as AWS has accepted its first request of this kind. */
    private void killAfter(String operation) {
        int before = aws.calls(operation).size();
        aws.afterEachCall(call -> {
            if (call.operation().equals(operation) && aws.calls(operation).size() == before + 1) {
                world.kill();
            }
        });
    }

    private List<String> leftOut() {
        return world.open().leftOut("tg/api").stream().map(Registration::id).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberIsRecordedBeforeItIsDeregistered(boolean isTakeOut) {
        killAfter("DeregisterTargets");

        assertEnds(isTakeOut ? loop(() -> {}) : patch("i-1"), SimulatedScripts.KILLED);
        world.simulation.sleep(TIMEOUT);

        assertEnds(world.run(rc -> rc.putBack("i-1")), 0);
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void theBlockWaitsForAnEarlierRegistrationThatAwsShowsLate() {
        failToPatch();
        aws.lag(Duration.ofSeconds(8));
        killAfter("RegisterTargets");
        assertEnds(world.run(rc -> rc.putBack("i-1")), SimulatedScripts.KILLED, "not confirmed to be back");

        assertEnds(patch("i-1"), 0);

        assertThat(seen).containsExactly(State.ABSENT);
    }

    @Test
    void anInterruptedDrainIsUndoneAndTheThreadStaysInterrupted() {
        Thread script = Thread.currentThread();
        aws.afterEachCall(call -> {
            if (call.operation().equals("DeregisterTargets")) {
                script.interrupt();
            }
        });

        Result run = world.run(rc -> {
            try {
                rc.whileOut("i-1", TIMEOUT, () -> seen.add(null));
            } finally {
                assertThat(script.isInterrupted()).isTrue();
            }
        });

        assertEnds(run, 75, "were put back");
        assertThat(seen).isEmpty();
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void aFailedPutBackMakesAFinalTakeOutUnfinished() {
        world.run(rc -> rc.takeOut(rc.registrations("i-1"), TIMEOUT));
        assertThat(leftOut()).isEmpty();
        aws.deny("RegisterTargets");

        assertEnds(world.run(rc -> rc.putBack("i-1")), 77, REMEDY);

        assertThat(leftOut()).containsExactly("i-1");
    }

    @Test
    void anInstanceThatIsOutOfAnotherLoadBalancerComesFirst() {
        aws.targetGroup("green").with("i-1", "i-2");
        world.run(rc -> rc.takeOut(List.of(Registration.of("tg/green", "i-1")), TIMEOUT));
        aws.targetGroup("blue").with("i-2", "i-3");
        world.run(rc -> rc.whileOut(List.of(Registration.of("tg/blue", "i-2")), TIMEOUT, () -> {
            world.kill();
        }));

        world.simulation.sleep(Cordon.DEAD_AFTER);

        assertThat(members()).containsExactly("i-2", "i-1");
    }

    /** A script that retires every member but the first must keep the same member when it runs again. */
    @Test
    void anUnfinishedTakeOutElsewhereKeepsTheOrder() {
        aws.targetGroup("green").with("i-1", "i-2");
        world.run(rc -> {
            rc.takeOut(List.of(Registration.of("tg/green", "i-2")), TIMEOUT);
            world.kill();
        });

        List<String> ids = new ArrayList<>();
        assertEnds(world.run(rc -> rc.members("tg/api").forEach(member -> ids.add(member.id()))), 0);

        assertThat(ids).containsExactly("i-1", "i-2");
    }

    @Test
    void theRecordOfOneInstanceDoesNotApplyToAnother() {
        failToPatch();

        assertEnds(world.run(rc -> rc.putBack("i-2")), 0, "nothing to put back");
        assertEnds(world.run(rc -> rc.putBack(rc.registrations("i-2"), TIMEOUT)), 0);

        assertThat(api.state("i-1")).isEqualTo(State.ABSENT);
    }

    @Test
    void theRecordOfATerminatedInstanceIsDeleted() {
        failToPatch();
        world.aws.instance("i-1").state("terminated");
        assertThat(leftOut()).isEmpty();

        assertEnds(world.run(rc -> rc.putBack("i-1")), 78, "terminated");
    }

    @Test
    void anInstanceTerminatedInTheBlockFailsAtOnceAndIsForgotten() {
        aws.classic("web").with("i-1", "i-2");
        List<Registration> members = Stream.of("tg/api", "elb/web")
                .map(name -> world.open().members(name).get(0))
                .toList();
        List<Duration> terminatedAt = new ArrayList<>();

        Result run = world.run(rc -> rc.whileOut(members, TIMEOUT, () -> {
            aws.notRunning("i-1");
            world.aws.instance("i-1").state("terminated");
            terminatedAt.add(aws.elapsed());
        }));

        assertEnds(run, 75, "tg/api: i-1:8080 cannot return", "elb/web: i-1 cannot return", "terminated");
        assertThat(run.err()).doesNotContain(REMEDY);
        assertThat(aws.elapsed().minus(terminatedAt.get(0))).isLessThan(Duration.ofSeconds(10));
        assertEnds(world.run(rc -> rc.putBack("i-1")), 78, "terminated");
    }

    @Test
    void theAddressOfATerminatedInstanceIsNotPutBack() {
        Balancer pods = aws.ipTargetGroup("pods").with("10.0.0.1", "10.0.0.2");
        aws.instance("i-1").addresses("10.0.0.1");

        Result run = world.run(rc -> rc.whileOut("i-1", TIMEOUT, () -> {
            aws.notRunning("i-1");
            world.aws.instance("i-1").state("terminated");
        }));

        assertEnds(run, 75, "tg/pods: 10.0.0.1:8080 cannot return");
        assertThat(pods.state("10.0.0.1")).isEqualTo(State.ABSENT);
    }

    enum Ec2 {
        REPORTS_IT_AS_STOPPED,
        DOES_NOT_LIST_IT,
        CANNOT_BE_READ
    }

    @ParameterizedTest
    @EnumSource
    void aRejectedInstanceIsRetriedUnlessItIsKnownToBeTerminated(Ec2 ec2) {
        Result run = world.run(rc -> rc.whileOut("i-1", TIMEOUT, () -> {
            aws.fail("RegisterTargets", "InvalidTarget", Duration.ofMinutes(3));
            if (ec2 == Ec2.REPORTS_IT_AS_STOPPED) {
                aws.instance("i-1").state("stopped");
            } else if (ec2 == Ec2.CANNOT_BE_READ) {
                world.simulation.after(Duration.ofMillis(1), () -> aws.deny("DescribeInstances"));
            }
        }));

        assertEnds(run, 0);
        // A lookup that times out would delay every attempt.
        assertThat(aws.calls("DescribeInstances"))
                .filteredOn(call -> !call.isAccepted())
                .hasSizeLessThanOrEqualTo(1);
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void everyLoadBalancerOfACallMustKeepAHealthyMember() {
        aws.targetGroup("green").with("i-1", "i-3").failHealthChecks("i-3");

        Result refused = world.run(rc -> rc.whileOut(rc.registrations("i-1"), TIMEOUT, () -> seen.add(null)));

        assertEnds(refused, 75, "tg/green", "last healthy member");
        assertThat(aws.calls("DeregisterTargets")).isEmpty();
    }

    @Test
    void aSuccessfulPatchLogsNoWarning() {
        assertThat(patch("i-1").err()).doesNotContain("warning", "earlier run");
    }

    @Test
    void nothingIsTakenOutIfOneLoadBalancerCannotBeLookedUp() {
        List<Registration> both = List.of(Registration.of("tg/api", "i-1"), Registration.of("tg/nope", "i-1"));

        assertEnds(
                world.run(rc -> rc.whileOut(both, TIMEOUT, () -> seen.add(null))), 78, "tg/nope cannot be looked up");

        assertThat(aws.calls("DeregisterTargets")).isEmpty();
        assertEnds(world.run(rc -> rc.members("tg/nope")), 78, "tg/nope: ");
    }

    @Test
    void aRecordIsIgnoredOnlyIfItsLoadBalancerIsKnownToBeGone() {
        Balancer green = aws.targetGroup("green").with("i-1", "i-2");
        failToPatch();
        aws.delete(green);
        aws.deny("DescribeTargetGroups");
        assertEnds(world.run(rc -> rc.putBack("i-1")), 77, "tg/api cannot be looked up");

        aws.heal();

        assertEnds(world.run(rc -> rc.putBack("i-1")), 0, "no longer exists");
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @ParameterizedTest
    @CsvSource({"Throttling, 0", "ServiceUnavailable, 69"})
    void aSearchIsRetriedOnlyWhileAwsThrottles(String error, int exit) {
        aws.fail("DescribeTargetGroups", error, Duration.ofSeconds(30));

        assertEnds(world.run(rc -> rc.registrations("i-1")), exit);
    }

    @Test
    void aWordThatIsNoInstanceAndNoAddressIsRefused() {
        assertEnds(patch("web-1"), 64, "web-1");
        assertEnds(world.run(rc -> rc.registrations("10.0.0.1")), 0);
    }

    @Test
    void aTakeOutWarnsOnlyIfTheInstanceIsUnknown() {
        world.run(rc -> rc.takeOut(rc.registrations("i-1"), TIMEOUT));

        assertThat(world.run(rc -> rc.takeOut(rc.registrations("i-1"), TIMEOUT)).err())
                .doesNotContain("nothing was taken out");
        assertEnds(world.run(rc -> rc.takeOut(rc.registrations("i-9"), TIMEOUT)), 0, "nothing was taken out");
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 600})
    void aFailedDrainDoesNotRegisterAListedMemberThatWasLeftOut(int secondsLater) {
        killAfter("DeregisterTargets");
        patch("i-1");
        world.simulation.sleep(Duration.ofSeconds(secondsLater));
        aws.deny("DeregisterTargets");

        assertEnds(world.run(rc -> rc.whileOut(rc.leftOut("tg/api"), TIMEOUT, () -> {})), 77, "earlier run");

        assertThat(aws.calls("RegisterTargets")).isEmpty();
    }

    @Test
    void aPatchDoesNotUndoATakeOutThatIsStillDraining() {
        killAfter("DeregisterTargets");
        world.run(rc -> rc.takeOut(rc.registrations("i-1"), TIMEOUT));
        world.simulation.sleep(Duration.ofSeconds(20));

        assertEnds(patch("i-1"), 0, "stays out, because it is cordoned");

        assertThat(api.state("i-1")).isEqualTo(State.ABSENT);
    }

    @Test
    void aRefusalDescribesOnlyTheOtherMembers() {
        api.failHealthChecks("i-2");

        assertThat(patch("i-1").err()).contains("i-2:8080 is out of service").doesNotContain("i-1:8080 is in service");
    }

    /** Lists the members, lets somebody else make a change, and returns the second member as it was listed. */
    private List<Registration> secondBefore(Runnable change) {
        List<Registration> listed = world.open().members("tg/api").subList(1, 2);
        change.run();
        return listed;
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 600})
    void aMemberThatWasRemovedSinceItWasListedStaysOut(int secondsLater) {
        List<Registration> listed = secondBefore(() -> api.deregister(SECOND));
        world.simulation.sleep(Duration.ofSeconds(secondsLater));

        assertEnds(world.run(rc -> rc.whileOut(listed, TIMEOUT, () -> seen.add(api.state("i-2")))), 0, "stays out");

        assertThat(seen).containsExactly(State.ABSENT);
        assertThat(aws.calls("RegisterTargets")).isEmpty();
        assertThat(leftOut()).isEmpty();
    }

    @Test
    void aPutBackOfASearchRegistersAMemberThatWhileOutLeftOut() {
        List<Registration> found = world.open().registrations("i-2");
        api.deregister(SECOND);

        Result run = world.run(rc -> {
            rc.whileOut(found, TIMEOUT, () -> {});
            seen.add(api.state(SECOND));
            rc.putBack(found, TIMEOUT);
        });

        assertEnds(run, 0);
        assertThat(seen).containsExactly(State.ABSENT);
        assertThat(api.state(SECOND)).isEqualTo(State.HEALTHY);
    }

    @Test
    void oneLaggingReadDoesNotMakeAMemberSomebodyElses() {
        Member third = new Member("i-3", 8080);
        api.register(third);
        List<Registration> listed = world.open().members("tg/api").subList(2, 3);
        aws.lag(Duration.ofSeconds(5));

        assertEnds(world.run(rc -> rc.whileOut(listed, TIMEOUT, () -> {})), 0);

        assertThat(api.state(third).isRegistered()).isTrue();
    }

    @Test
    void aMemberThatTheScriptNamesItselfIsRegisteredAfterTheBlock() {
        assertEnds(world.run(rc -> rc.whileOut(List.of(Registration.of("tg/api", "i-3")), TIMEOUT, () -> {})), 0);

        assertThat(api.state("i-3")).isEqualTo(State.HEALTHY);
    }

    @Test
    void aRemovalDuringTheFirstHealthChecksIsNotUndone() {
        Rollcall.Block removeSoon = () -> world.simulation.after(Duration.ofSeconds(5), () -> api.deregister(FIRST));

        assertEnds(world.run(rc -> rc.whileOut("i-1", TIMEOUT, removeSoon)), 75, "i-1:8080 is not in service");

        assertThat(api.state("i-1")).isEqualTo(State.ABSENT);
        assertThat(leftOut()).isEmpty();
    }

    @Test
    void aRecordThatWasDeletedSinceTheSearchNoLongerApplies() {
        failToPatch();
        List<Registration> found = world.open().registrations("i-1");
        world.run(rc -> rc.putBack("i-1"));
        api.deregister(FIRST);

        assertEnds(world.run(rc -> rc.whileOut(found, TIMEOUT, () -> {})), 0, "stays out");

        assertThat(api.state("i-1")).isEqualTo(State.ABSENT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobThatLeftThisHostOutFailsUntilTheHostIsBack(boolean isTakeOut) {
        Runnable patch = () -> {
            throw new RollcallException(3, "no disk");
        };
        ScriptRegistrations.inJob("patch", () -> assertEnds(isTakeOut ? loop(patch) : failToPatch(), 3));

        assertEnds(world.checkJob("patch", "i-1"), 75, "tg/api i-1:8080", REMEDY);
        assertEnds(world.checkJob("patch", "i-2"), 0, "warning: an earlier run of the job", REMEDY);
        assertEnds(world.checkJob("report", "i-1"), 0, "warning: a script left", REMEDY);
        assertThat(world.checkJob("report", "i-2")).isEqualTo(new Result(0, ""));
        aws.deny("DescribeTargetHealth");
        assertEnds(world.checkJob("patch", "i-1"), 75, REMEDY);

        aws.heal();
        api.register(FIRST);
        world.simulation.sleep(TIMEOUT);

        assertThat(world.checkJob("patch", "i-1")).isEqualTo(new Result(0, ""));
    }

    @Test
    void aJobDoesNotFailForAFinalTakeOutOrADeletedLoadBalancer() {
        ScriptRegistrations.inJob("retire", () -> world.run(rc -> rc.takeOut(rc.registrations("i-2"), TIMEOUT)));
        ScriptRegistrations.inJob("patch", this::failToPatch);
        assertEnds(world.checkJob("retire", "i-2"), 0);

        aws.delete(api);

        assertEnds(world.checkJob("patch", "i-1"), 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPutBackOfAListRegistersEveryMemberWhoeverRemovedIt(boolean isByAScript) {
        List<Registration> listed = secondBefore(() -> {
            if (isByAScript) {
                world.runAs("colleague", rc -> rc.takeOut(rc.registrations("i-2"), TIMEOUT));
            } else {
                api.deregister(SECOND);
            }
        });

        assertEnds(
                world.run(rc -> {
                    rc.takeOut(listed, TIMEOUT);
                    rc.putBack(listed, TIMEOUT);
                }),
                0);

        assertThat(api.state(SECOND)).isEqualTo(State.HEALTHY);
        assertThat(aws.instance("i-2").tags()).isEmpty();
    }

    @Test
    void aBlockDoesNotPutBackAMemberThatSomebodyElseDrains() {
        api.deregister(FIRST);

        assertEnds(patch("i-1"), 0, "already draining member=i-1");

        assertThat(api.state("i-1")).isEqualTo(State.ABSENT);
    }

    @Test
    void aMemberThatReturnsWhileAnotherDrainsIsDrainedAgain() {
        aws.classic("web").with("i-1", "i-2").deregistrationDelay(Duration.ofMinutes(8));
        world.simulation.after(Duration.ofMinutes(7), () -> api.register(FIRST));

        assertEnds(patch("i-1"), 0);

        assertThat(seen).containsExactly(State.ABSENT);
    }

    @Test
    void aRetiredMemberIsNotListedAndStaysOutAfterABlock() {
        Balancer green = aws.targetGroup("green").with("i-1", "i-3");
        assertEnds(world.run(rc -> rc.takeOut(rc.members("tg/api").subList(0, 1), TIMEOUT)), 0);
        assertThat(members()).containsExactly("i-2");
        assertThat(world.open().registrations("i-1"))
                .map(Registration::balancer)
                .containsExactly("tg/green", "tg/api");

        assertThat(patch("i-1").err()).doesNotContain("warning");

        assertThat(List.of(api.state("i-1"), green.state("i-1"))).containsExactly(State.ABSENT, State.HEALTHY);
    }

    @Test
    void aJobFailsIfTheAddressThatItLeftOutBelongsToThisHost() {
        aws.ipTargetGroup("pods").with("10.0.0.1", "10.0.0.9");
        aws.instance("i-5").addresses("10.0.0.1");
        ScriptRegistrations.inJob("patch", () -> world.run(rc -> rc.whileOut("10.0.0.1", TIMEOUT, world::kill)));
        world.simulation.sleep(Cordon.DEAD_AFTER);

        assertEnds(world.checkJob("patch", "i-5"), 75, "tg/pods 10.0.0.1:8080", "rollcall put-back i-5");
        assertEnds(world.checkJob("patch", "i-2"), 0, "warning: an earlier run of the job");
    }
}
