package io.github.rollcall.script;

import static io.github.rollcall.script.SimulatedScripts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.script.internal.members.ScriptRegistrations;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What colleagues on different computers see of each other's cordons, on an AWS whose reads lag. */
class CordonScriptsTest {
    private static final Member FIRST = new Member("i-1", 8080);
    private static final String COLLEAGUE = "colleague";

    private SimulatedScripts world;
    private StrictAws aws;
    private Balancer api;

    @BeforeEach
    void start() {
        begin(1);
    }

    private void begin(long seed) {
        world = new SimulatedScripts(seed);
        aws = world.aws.withoutLimits().lag(Duration.ZERO, Duration.ofSeconds(5));
        api = aws.targetGroup("api").with("i-1", "i-2", "i-3").deregistrationDelay(Duration.ofSeconds(30));
    }

    @AfterEach
    void stop() {
        world.close();
    }

    private String ends(int exit, Result run) {
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        return run.err();
    }

    private void settle() {
        world.simulation.sleep(Duration.ofSeconds(5));
    }

    private static void fail() {
        throw new RollcallException(3, "no disk");
    }

    @Test
    void aColleagueSeesTheReasonAndPutsTheInstanceBack() {
        aws.instance("i-2").tag(Map.of("Name", "web-2"));
        ends(0, world.run(rc -> rc.takeOut("i-2", "bad disk")));
        settle();

        assertThat(world.open().members("tg/api").getFirst().toString())
                .matches("tg/api i-2:8080 absent .cordoned by operator since 2026-01-01T00:00:0\\dZ: bad disk.");
        assertThat(world.open().leftOut("tg/api")).isEmpty();
        ends(0, world.runAs(COLLEAGUE, rc -> rc.putBack("i-2")));

        assertThat(api.state("i-2")).isEqualTo(State.HEALTHY);
        assertThat(aws.instance("i-2").tags()).containsOnlyKeys("Name");
    }

    @Test
    void aColleagueResumesALoopWithTheHostThatFailed() {
        List<String> patched = new ArrayList<>();
        Function<Consumer<String>, Consumer<Rollcall>> patchAll = patch ->
                rc -> rc.members("tg/api").forEach(member -> rc.whileOut(member.id(), () -> patch.accept(member.id())));
        ends(
                3,
                world.run(patchAll.apply(
                        id -> Optional.of(id).filter("i-3"::equals).ifPresent(_ -> fail()))));

        ends(0, world.runAs(COLLEAGUE, patchAll.apply(patched::add)));

        assertThat(patched).containsExactly("i-3", "i-1", "i-2");
        assertThat(api.registered()).hasSize(3);
        assertThat(aws.instance("i-3").tags()).isEmpty();
    }

    @Test
    void repeatedCallsKeepOneCordonPerOwnerAndItsReason() {
        for (String reason : List.of("bad disk", "", "")) {
            ends(0, world.run(rc -> rc.takeOut("i-1", reason)));
        }
        ends(0, world.runAs(COLLEAGUE, rc -> rc.takeOut("i-1", "forensics")));

        assertThat(aws.instance("i-1").cordons())
                .map(cordon -> cordon.origin().reason())
                .containsExactly("bad disk", "forensics");
        ends(0, world.run(rc -> rc.putBack("i-1")));
        ends(0, world.run(rc -> rc.putBack("i-1")));
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
        assertThat(aws.instance("i-1").tags()).isEmpty();
    }

    @Test
    void aCordonThatIsWrittenDuringABlockTakesOverItsMembers() {
        Supplier<Result> colleague = world.start(COLLEAGUE, Duration.ofMinutes(2), rc -> rc.takeOut("i-1", "bad disk"));

        String log = ends(0, world.run(rc -> rc.whileOut("i-1", () -> world.simulation.sleep(Duration.ofMinutes(5)))));

        ends(0, colleague.get());
        assertThat(log).contains("stays out, because it is cordoned by colleague");
        assertThat(api.state("i-1")).isEqualTo(State.ABSENT);
        ends(0, world.run(rc -> rc.putBack("i-1")));
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void aPutBackDuringABlockLeavesTheReturnToThatScript() {
        ends(0, world.runAs(COLLEAGUE, rc -> rc.takeOut("i-1")));
        Supplier<Result> colleague = world.start(COLLEAGUE, Duration.ofMinutes(2), rc -> rc.putBack("i-1"));

        ends(
                0,
                world.run(rc -> rc.whileOut("i-1", () -> {
                    world.simulation.sleep(Duration.ofMinutes(5));
                    assertThat(aws.calls("RegisterTargets")).isEmpty();
                })));

        assertThat(ends(75, colleague.get())).contains("still running");
        assertThat(api.state("i-1")).isEqualTo(State.HEALTHY);
        assertThat(aws.instance("i-1").tags()).isEmpty();
    }

    @Test
    void aReturnDoesNotWaitOutACordonThatBeginsDuringTheHealthChecks() {
        api.healthyAfter(Duration.ofMinutes(2));
        Supplier<Result> colleague = world.start(COLLEAGUE, Duration.ofSeconds(80), rc -> {
            aws.instance("i-1").cordon(Cordons.ofInstance());
            api.deregister(FIRST);
        });

        assertThat(ends(75, world.run(rc -> rc.whileOut("i-1", () -> {}))))
                .contains("is not in service: it is cordoned by operator");

        ends(0, colleague.get());
        assertThat(aws.elapsed()).isLessThan(Duration.ofMinutes(3));
    }

    @Test
    void twoPeopleNeverTakeOutTheLastTwoMembers() {
        for (int seed = 0; seed < Tier.size(12, 40, 400); seed++) {
            world.close();
            begin(seed);
            Balancer pair = aws.lag(Duration.ZERO, Duration.ofSeconds(9))
                    .targetGroup("pair")
                    .with("i-8", "i-9");
            Supplier<Result> second = world.start(COLLEAGUE, Duration.ofSeconds(seed % 12), rc -> rc.takeOut("i-9"));

            List<Result> both = List.of(world.run(rc -> rc.takeOut("i-8")), second.get());

            assertThat(both).as("seed %d", seed).map(Result::exit).containsExactlyInAnyOrder(0, 75);
            assertThat(aws.calls("DeregisterTargets")).as("seed %d", seed).hasSize(1);
            assertThat(aws.instance(pair.registered().iterator().next().id()).tags())
                    .isEmpty();
        }
    }

    @Test
    void twoBlocksOnOneInstanceNeverOverlapOrLoseIt() {
        for (int seed = 0; seed < Tier.size(10, 40, 400); seed++) {
            world.close();
            begin(seed);
            AtomicInteger inBlock = new AtomicInteger();
            Consumer<Rollcall> patch = rc -> rc.whileOut("i-1", () -> {
                assertThat(inBlock.incrementAndGet()).isOne();
                world.simulation.sleep(
                        Duration.ofSeconds(world.simulation.random().nextInt(30)));
                assertThat(api.state("i-1")).isEqualTo(State.ABSENT);
                inBlock.decrementAndGet();
            });
            Supplier<Result> second = world.start(COLLEAGUE, Duration.ofSeconds(seed * 7L % 20), patch);

            List<Result> both = List.of(world.run(patch), second.get());

            assertThat(both).as("seed %d", seed).map(Result::exit).contains(0).isSubsetOf(0, 75);
            assertThat(api.state("i-1")).as("seed %d: %s", seed, both).isEqualTo(State.HEALTHY);
            assertThat(aws.instance("i-1").tags()).as("seed %d: %s", seed, both).isEmpty();
        }
    }

    @Test
    void aWrongClockDoesNotMakeARunningScriptLookDead() {
        Result run = world.runProcess(SimulatedScripts.OPERATOR, process -> {
            ((Simulation.Host) process.clock().time()).clockError(Duration.ofHours(-1));
            new ScriptRegistrations(process.aws(), process.clock(), Optional::empty).whileOut("i-1", TIMEOUT, () -> {
                world.simulation.sleep(Duration.ofHours(1));
                assertThat(world.open().leftOut("tg/api")).isEmpty();
            });
        });

        ends(0, run);
    }

    @Test
    void aKilledScriptCountsAsDeadAfterNinetySeconds() {
        ends(SimulatedScripts.KILLED, world.run(rc -> rc.whileOut("i-1", world::kill)));
        assertThat(world.open().leftOut("tg/api")).isEmpty();

        world.simulation.sleep(Cordon.DEAD_AFTER);

        assertThat(world.open().leftOut("tg/api")).map(Registration::id).containsExactly("i-1");
    }

    @Test
    void aRegistrationThatCrossedTheCordonIsFoundByTheLastSearch() {
        api.deregistrationDelay(Duration.ZERO);
        Balancer late = aws.targetGroup("late").with("i-2").deregistrationDelay(Duration.ZERO);
        world.simulation.after(Duration.ofSeconds(9), () -> late.register(FIRST));

        ends(0, world.run(rc -> rc.takeOut("i-1")));

        assertThat(late.state(FIRST)).isEqualTo(State.ABSENT);
        ends(0, world.run(rc -> rc.putBack("i-1")));
        assertThat(late.state(FIRST).isRegistered()).isTrue();
    }

    @Test
    void aMemberThatAnOlderDaemonKeepsRegisteringIsNotReportedAsOut() {
        world.simulation.host().repeat("older daemon", Duration.ofSeconds(20), () -> {
            if (!api.state(FIRST).isRegistered()) {
                api.register(FIRST);
            }
            return true;
        });

        assertThat(ends(75, world.run(rc -> rc.takeOut("i-1"))))
                .contains("is not out", "before 0.21.0")
                .doesNotContain("taken out;");

        assertThat(aws.instance("i-1").tags()).isEmpty();
    }

    @Test
    void aMemberOnANewPortCountsAsReturned() {
        ends(0, world.run(rc -> rc.takeOut("i-1")));
        Member moved = new Member("i-1", 32768);
        // This is what lbmanager does when it sees the cordon end.
        world.simulation.after(
                Duration.ofSeconds(20), () -> api.deregister(FIRST).register(moved));
        api.healthyAfter(Duration.ofSeconds(30));

        assertThat(ends(0, world.run(rc -> rc.putBack("i-1")))).contains("has returned as i-1:32768");

        assertThat(api.state(moved)).isEqualTo(State.HEALTHY);
        assertThat(aws.instance("i-1").tags()).isEmpty();
    }

    @Test
    void aPortThatServedAllAlongDoesNotCountAsReturned() {
        api.register(new Member("i-1", 9090));
        world.simulation.sleep(Duration.ofMinutes(1));
        List<Registration> one = List.of(Registration.of("tg/api", "i-1"));
        Rollcall.Block breakIt = () -> world.simulation.after(Duration.ofSeconds(5), () -> api.deregister(FIRST));

        ends(75, world.run(rc -> rc.whileOut(one, Duration.ofMinutes(1), breakIt)));
        ends(0, world.run(rc -> rc.takeOut(one, TIMEOUT)));
        ends(75, world.run(rc -> {
            world.simulation.after(Duration.ofSeconds(8), () -> api.deregister(FIRST));
            rc.putBack(one, Duration.ofMinutes(1));
        }));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DescribeInstances", "CreateTags", "DeleteTags"})
    void aMissingPermissionIsRefusedBeforeAnyChange(String action) {
        aws.deny(action);

        ends(77, world.run(rc -> rc.takeOut("i-1")));
        ends(77, world.run(rc -> rc.takeOut(rc.members("tg/api").subList(0, 2), TIMEOUT)));

        assertThat(aws.calls("DeregisterTargets")).isEmpty();
        assertThat(aws.instance("i-1").tags()).isEmpty();
    }

    @Test
    void anInstanceWithoutRoomForTheTagsIsRefusedBeforeAnyChange() {
        IntStream.range(0, 49).forEach(number -> aws.instance("i-2").tag(Map.of("tag" + number, "")));

        String log = ends(78, world.run(rc -> rc.takeOut(rc.members("tg/api").subList(0, 2), TIMEOUT)));

        assertThat(log).contains("cannot cordon i-2: it has too many tags").doesNotContain("stays out");
        assertThat(aws.calls("DeregisterTargets")).isEmpty();
        assertThat(aws.instance("i-1").tags()).isEmpty();
    }

    @Test
    void aScriptThatOnlyReadsOrRegistersWorksWithoutEc2() {
        aws.deny("DescribeInstances");

        assertThat(ends(0, world.run(rc -> {
                    assertThat(rc.members("tg/api")).hasSize(3);
                    rc.putBack(List.of(Registration.of("tg/api", "i-4")), TIMEOUT);
                })))
                .contains("warning: cannot read the cordons");

        assertThat(api.state("i-4")).isEqualTo(State.HEALTHY);
        ends(77, world.run(rc -> rc.leftOut("tg/api")));
    }

    @Test
    void aLoopDoesNotRunOverAListThatLacksTheCordonedMembers() {
        ends(3, world.run(rc -> rc.whileOut("i-3", CordonScriptsTest::fail)));
        aws.fail("DescribeInstances", "", 1);

        ends(69, world.run(rc -> rc.members("tg/api").forEach(member -> rc.whileOut(member.id(), () -> {}))));
    }

    @Test
    void anAddressIsCordonedOnTheInstanceOfItsOwnVpc() {
        Balancer pods = aws.ipTargetGroup("pods").with("10.0.0.1", "10.0.0.2").deregistrationDelay(Duration.ZERO);
        aws.instance("i-4").addresses("10.0.0.1").inVpc("vpc-other");
        aws.instance("i-5").addresses("10.0.0.1");

        ends(0, world.run(rc -> rc.takeOut("10.0.0.1")));

        assertThat(aws.instance("i-4").tags()).isEmpty();
        assertThat(aws.instance("i-5").cordons()).singleElement().matches(Cordon::coversInstance);
        ends(0, world.run(rc -> rc.putBack("i-5")));
        assertThat(pods.state("10.0.0.1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void aFailureNamesTheCallForAnAddressOfNoInstance() {
        Balancer pods = aws.ipTargetGroup("pods").with("10.0.0.1", "10.0.0.2");

        assertThat(ends(3, world.run(rc -> rc.whileOut("10.0.0.1", CordonScriptsTest::fail))))
                .contains(
                        "warning: belongs to no instance",
                        "rc.putBack(List.of(Registration.of(\"tg/pods\", \"10.0.0.1\", 8080))");

        ends(0, world.run(rc -> rc.putBack(List.of(Registration.of("tg/pods", "10.0.0.1", 8080)), TIMEOUT)));
        assertThat(pods.state("10.0.0.1")).isEqualTo(State.HEALTHY);
        assertThat(aws.calls("CreateTags")).isEmpty();
    }

    @Test
    void anInstanceInNoLoadBalancerIsCordonedToo() {
        assertThat(ends(0, world.run(rc -> rc.takeOut("i-worker")))).contains("is in no load balancer");

        assertThat(aws.instance("i-worker").cordons()).singleElement().matches(Cordon::coversInstance);
    }

    @Test
    void aPutBackOfOneMemberLeavesTheOthersOfItsCordonOut() {
        Balancer admin = aws.targetGroup("admin").with("i-1", "i-2");
        ends(0, world.run(rc -> rc.takeOut(rc.registrations("i-1"), TIMEOUT)));

        ends(0, world.run(rc -> rc.putBack(List.of(Registration.of("tg/api", "i-1")), TIMEOUT)));

        assertThat(List.of(api.state("i-1"), admin.state("i-1"))).containsExactly(State.HEALTHY, State.ABSENT);
        assertThat(aws.instance("i-1").cordons())
                .flatMap(Cordon::members)
                .map(member -> member.placement().balancer())
                .containsExactly("tg/admin");
    }

    @Test
    void aDrainIsUndoneAlthoughEc2Fails() {
        Balancer pair = aws.targetGroup("pair").with("i-8", "i-9");
        world.simulation.after(Duration.ofMinutes(1), () -> {
            List.of("DescribeInstances", "CreateTags", "DeleteTags")
                    .forEach(action -> aws.fail(action, "ServiceUnavailable", Duration.ofHours(1)));
            pair.deregister(new Member("i-9", 8080));
        });

        ends(75, world.run(rc -> rc.takeOut("i-8")));

        assertThat(aws.calls("RegisterTargets").getFirst().time()).isLessThan(Duration.ofMinutes(2));
    }

    @Test
    void everyPortOfAnAddressReturns() {
        Balancer pods = aws.ipTargetGroup("pods").with("10.0.0.1", "10.0.0.2").deregistrationDelay(Duration.ZERO);
        pods.healthyAfter(Duration.ZERO).register(new Member("10.0.0.1", 9090));
        settle();

        String log = ends(0, world.run(rc -> rc.whileOut("10.0.0.1", () -> {})));

        assertThat(pods.registered()).as(log).hasSize(3);
    }

    @Test
    void aPartnerOnAnotherPortCoversAnInstance() {
        Balancer containers =
                aws.targetGroup("containers").register(new Member("i-8", 32768)).register(new Member("i-9", 32769));
        world.simulation.sleep(Duration.ofMinutes(1));

        ends(0, world.run(rc -> rc.takeOut("i-8")));

        assertThat(containers.registered()).containsExactly(new Member("i-9", 32769));
    }

    @Test
    void aRetiredMemberOfADeletedGroupStopsNeitherARollNorAList() {
        Balancer blue = aws.targetGroup("blue").with("i-1", "i-9");
        ends(0, world.run(rc -> rc.takeOut(rc.members("tg/blue").subList(0, 1), TIMEOUT)));
        aws.delete(blue);
        settle();

        assertThat(ends(0, world.roll("tg/api", TIMEOUT, _ -> {}))).doesNotContain("warning");
        ends(0, world.run(rc -> rc.whileOut(rc.registrations("i-1"), TIMEOUT, () -> {})));
    }

    @Test
    void aRepeatedTakeOutReplacesTheCordonOfAKilledOne() {
        AtomicBoolean isKilled = new AtomicBoolean();
        aws.afterEachCall(call -> {
            if (call.operation().equals("DeregisterTargets") && !isKilled.getAndSet(true)) {
                world.kill();
            }
        });
        ends(SimulatedScripts.KILLED, world.run(rc -> rc.takeOut("i-1", "bad disk")));

        ends(0, world.run(rc -> rc.takeOut("i-1", "bad disk")));

        assertThat(aws.instance("i-1").cordons())
                .singleElement()
                .matches(cordon -> cordon.renewed().isEmpty());
    }

    @Test
    void anOlderDaemonIsNoticedAlthoughTheDrainIsInstant() {
        api.deregistrationDelay(Duration.ZERO);
        aws.lag(Duration.ZERO);
        aws.afterEachCall(call -> {
            if (call.operation().equals("DeregisterTargets")) {
                world.simulation.after(Duration.ofSeconds(3), () -> api.register(FIRST));
            }
        });

        assertThat(ends(75, world.run(rc -> rc.takeOut("i-1")))).contains("is not out");
    }

    @Test
    void aPutBackOfAListDoesNotWaitForAnEc2ThatNeverResponds() {
        aws.fail("DescribeInstances", "", Duration.ofDays(1));

        ends(
                0,
                world.run(rc -> rc.putBack(
                        List.of(Registration.of("tg/api", "i-4"), Registration.of("tg/api", "i-5")), TIMEOUT)));

        assertThat(api.registered()).hasSize(5);
        assertThat(aws.calls("DescribeInstances")).hasSize(1);
    }

    @Test
    void aCordonedPartnerCountsAsOutAlthoughItIsStillInService() {
        aws.targetGroup("pair").with("i-8", "i-9");
        aws.instance("i-9").cordon(Cordons.ofInstance());
        settle();

        assertThat(ends(75, world.run(rc -> rc.takeOut("i-8")))).contains("i-9:8080 is cordoned by");

        assertThat(aws.calls("CreateTags")).isEmpty();
    }

    @Test
    void aPartnerWhoseRunDiedBeforeItsDeregistrationStillCovers() {
        aws.targetGroup("pair").with("i-8", "i-9");
        Cordon listed = Cordons.ofMembers(Placement.inGroup("pair", "i-9", 8080));
        aws.instance("i-9").cordon(listed.with(Cordon.State.IN_FORCE, Optional.of(Instant.EPOCH)));
        settle();

        ends(0, world.run(rc -> rc.takeOut("i-8")));
    }

    @Test
    void theLastMemberIsNotKeptForAFailedRunThatTookOnlyItselfOut() {
        Balancer solo = aws.targetGroup("solo").with("i-8");
        Cordon whole = Cordons.ofInstance(Placement.inGroup("solo", "i-8", 8080));
        aws.instance("i-8").cordon(whole.with(Cordon.State.FAILED, Optional.empty()));
        settle();

        String log = ends(0, world.run(rc -> rc.takeOut(rc.members("tg/solo"), TIMEOUT)));

        assertThat(solo.registered()).isEmpty();
        assertThat(log).contains("no healthy member remains").doesNotContain("i-8:8080 is cordoned by");
    }

    @Test
    void aPartnerThatFailsBeforeTheDeregistrationLeavesNoCordon() {
        Balancer pair = aws.lag(Duration.ZERO).targetGroup("pair").with("i-8", "i-9");
        world.simulation.after(Duration.ofSeconds(5), () -> pair.failHealthChecks("i-9"));

        assertThat(ends(75, world.run(rc -> rc.takeOut("i-8")))).contains("last healthy member");

        assertThat(aws.instance("i-8").tags()).isEmpty();
        assertThat(aws.calls("DeregisterTargets")).isEmpty();
    }

    @Test
    void aRollSkipsTheHostOfAKilledTakeOutButNotOneWithARetiredMember() {
        List.of("i-1", "i-2", "i-3").forEach(id -> aws.group("api").instance(id).launch());
        aws.instance("i-1").cordon(Cordons.ofInstance().with(Cordon.State.FAILED, Optional.empty()));
        aws.instance("i-2").cordon(Cordons.ofMembers(Placement.inGroup("blue", "i-2", 8080)));
        settle();
        List<String> deployed = new ArrayList<>();

        ends(0, world.roll("asg/api", TIMEOUT, deployed::add));

        assertThat(deployed).containsExactly("i-2", "i-3");
    }

    @Test
    void theEndOfAScriptDoesNotReportAMemberThatItHasPutBack() {
        List<Registration> first = List.of(Registration.of("tg/api", "i-1"));

        String log = ends(3, world.run(rc -> {
            rc.takeOut(first, TIMEOUT);
            rc.putBack(first, TIMEOUT);
            aws.deny("DescribeInstances");
            fail();
        }));

        assertThat(log).doesNotContain("warning");
    }

    @Test
    void anAddressOfNoInstanceIsOutDuringTheBlock() {
        Balancer pods = aws.ipTargetGroup("pods").with("10.0.0.1", "10.0.0.2");
        List<Registration> first = List.of(Registration.of("tg/pods", "10.0.0.1", 8080));

        ends(
                0,
                world.run(rc -> rc.whileOut(
                        first, TIMEOUT, () -> assertThat(pods.state("10.0.0.1")).isEqualTo(State.ABSENT))));

        assertThat(pods.state("10.0.0.1")).isEqualTo(State.HEALTHY);
        // The repair for a member that was registered again would also take it out, but a minute later.
        assertThat(aws.calls("DeregisterTargets").getFirst().time()).isLessThan(Duration.ofSeconds(5));
    }

    @Test
    void anUnhealthyMemberStaysOutAlthoughItsPartnerLeavesDuringTheDrain() {
        Balancer pair =
                aws.lag(Duration.ZERO).targetGroup("pair").with("i-8", "i-9").failHealthChecks("i-8");
        world.simulation.after(Duration.ofMinutes(1), () -> pair.deregister(new Member("i-9", 8080)));

        ends(0, world.run(rc -> rc.takeOut("i-8")));

        assertThat(pair.state("i-8")).isEqualTo(State.ABSENT);
    }

    @Test
    void aMemberThatWasListedAsHealthyMustReturnToServiceAlthoughItHasFailedSince() {
        List<Registration> first = world.open().members("tg/api").subList(0, 1);
        api.failHealthChecks("i-1");
        settle();

        ends(0, world.run(rc -> rc.takeOut(first, TIMEOUT)));

        assertThat(aws.instance("i-1").cordons())
                .flatMap(Cordon::members)
                .singleElement()
                .matches(Cordon.Removed::wasHealthy);
    }

    @Test
    void aMemberThatWasListedAsUnhealthyMustReturnToServiceIfItHasRecovered() {
        api.failHealthChecks("i-1");
        settle();
        List<Registration> first = world.open().registrations("i-1");
        api.passHealthChecks("i-1");
        world.simulation.sleep(Duration.ofMinutes(1));

        ends(0, world.run(rc -> rc.takeOut(first, TIMEOUT)));

        assertThat(aws.instance("i-1").cordons())
                .flatMap(Cordon::members)
                .singleElement()
                .matches(Cordon.Removed::wasHealthy);
    }

    @Test
    void aLateResponseDoesNotBringBackAnAddressThatWasListedAsDraining() {
        Balancer pods = aws.lag(Duration.ofSeconds(9)).ipTargetGroup("pods").with("10.0.0.1", "10.0.0.2");
        pods.deregister(new Member("10.0.0.1", 8080));
        List<Registration> listed =
                List.of(new Registration("tg/pods", "10.0.0.1", 8080, MemberHealth.State.DRAINING, ""));

        ends(0, world.run(rc -> rc.whileOut(listed, TIMEOUT, () -> {})));

        assertThat(aws.calls("RegisterTargets")).isEmpty();
    }

    @Test
    void aPartnerThatItsKilledBlockHasNotDeregisteredStillCovers() {
        aws.targetGroup("pair").with("i-8", "i-9");
        aws.instance("i-9").cordon(ofKilledBlock(Placement.inGroup("pair", "i-9", 8080)));
        settle();

        ends(0, world.run(rc -> rc.takeOut("i-8")));
    }

    @Test
    void aPartnerThatAKilledBlockHasDeregisteredIsNamedWithItsRemedy() {
        aws.targetGroup("pair").with("i-8");
        aws.instance("i-9").cordon(ofKilledBlock(Placement.inGroup("pair", "i-9", 8080)));
        settle();

        assertThat(ends(75, world.run(rc -> rc.takeOut("i-8")))).contains("i-9:8080 is cordoned by", "put-back i-9");
    }

    private static Cordon ofKilledBlock(Placement... members) {
        Cordon whole = Cordons.ofInstance(members);
        return new Cordon(
                whole.id(),
                Cordon.Kind.TEMPORARY,
                whole.state(),
                whole.scope(),
                whole.origin(),
                Optional.of(Instant.EPOCH),
                whole.members());
    }

    @Test
    void aMemberThatSomebodyElseHadDeregisteredIsNotListedAsLeftOut() {
        Cordon.Removed retired = new Cordon.Removed(Placement.inGroup("api", "i-4", 8080), Cordon.Was.ABSENT);
        aws.instance("i-4").cordon(ofKilledBlock().with(List.of(retired)));
        settle();

        assertThat(world.open().members("tg/api")).map(Registration::id).containsExactly("i-1", "i-2", "i-3");
        assertThat(world.open().leftOut("tg/api")).isEmpty();
    }

    @Test
    void aMemberThatHasReturnedAfterItsScriptDiedKeepsItsPlaceInTheList() {
        aws.instance("i-3")
                .cordon(ofKilledBlock(Placement.inGroup("api", "i-3", 8080))
                        .with(Cordon.State.RETURNING, Optional.of(Instant.EPOCH)));
        settle();

        assertThat(world.open().members("tg/api")).map(Registration::id).containsExactly("i-1", "i-2", "i-3");
    }

    @Test
    void aRollOfAGroupStartsWithTheHostWhoseReturnDidNotFinish() {
        List.of("i-1", "i-2", "i-3").forEach(id -> aws.group("api").instance(id).launch());
        aws.instance("i-3")
                .cordon(ofKilledBlock(Placement.inGroup("api", "i-3", 8080))
                        .with(Cordon.State.RETURNING, Optional.of(Instant.EPOCH)));
        settle();
        List<String> deployed = new ArrayList<>();

        ends(0, world.roll("asg/api", TIMEOUT, deployed::add));

        assertThat(deployed).containsExactly("i-3", "i-1", "i-2");
    }
}
