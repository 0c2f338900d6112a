package io.github.rollcall.script;

import static io.github.rollcall.script.SimulatedScripts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which cordon records a member that is out, when cordons overlap or something changes in the middle of a call. */
class CordonRecordsTest {
    private static final Member FIRST = new Member("i-1", 8080);
    private static final Placement IN_API = Placement.inGroup("api", "i-1", 8080);
    private static final Placement IN_ADMIN = Placement.inGroup("admin", "i-1", 8080);
    private static final List<Registration> LISTED = List.of(Registration.of("tg/api", "i-1"));

    private final SimulatedScripts world = new SimulatedScripts();
    private final StrictAws aws = world.aws.withoutLimits();
    private final Balancer api = group("api");

    @AfterEach
    void stop() {
        world.close();
    }

    private Balancer group(String name) {
        return aws.targetGroup(name).with("i-1", "i-2", "i-3").deregistrationDelay(Duration.ofSeconds(30));
    }

    private String ends(int exit, Consumer<Rollcall> script) {
        Result run = world.run(script);
        assertThat(run.exit()).as("%s", run).isEqualTo(exit);
        return run.err();
    }

    private void afterFirst(String operation, Runnable action) {
        AtomicBoolean hasRun = new AtomicBoolean();
        aws.afterEachCall(call -> {
            if (call.operation().equals(operation) && !hasRun.getAndSet(true)) {
                action.run();
            }
        });
    }

    private List<List<Placement>> recorded(String instance) {
        return aws.instance(instance).cordons().stream()
                .map(cordon ->
                        cordon.members().stream().map(Cordon.Removed::placement).toList())
                .toList();
    }

    @Test
    void eachInstanceRecordsOnlyItsOwnMembers() {
        ends(0, rc -> rc.takeOut(rc.members("tg/api").subList(0, 2), TIMEOUT));

        assertThat(recorded("i-1")).containsExactly(List.of(IN_API));
        assertThat(recorded("i-2")).containsExactly(List.of(Placement.inGroup("api", "i-2", 8080)));
    }

    @Test
    void aCordonThatDoesNotKnowTheMembersOfABlockReceivesThem() {
        ends(0, rc -> rc.whileOut("i-1", () -> aws.instance("i-1").cordon(Cordons.ofInstance())));

        assertThat(api.state(FIRST)).isEqualTo(State.ABSENT);
        assertThat(recorded("i-1")).containsExactly(List.of(IN_API));
    }

    @Test
    void aListedMemberThatNoCordonHasRemovedIsNotHandedToAnotherCordon() {
        api.deregister(FIRST);
        aws.instance("i-1").cordon(Cordons.ofInstance());

        String log = ends(0, rc -> rc.putBack(LISTED, TIMEOUT));

        assertThat(log).contains("stays out, because it is cordoned");
        assertThat(recorded("i-1")).containsExactly(List.of());
    }

    @Test
    void aCordonThatEndsWithTheBlockKeepsNoMemberOut() {
        aws.lag(Duration.ofSeconds(4));

        ends(
                0,
                rc -> rc.whileOut("i-1", () -> {
                    aws.instance("i-1").cordon(Cordons.ofInstance());
                    world.simulation.sleep(Duration.ofMinutes(1));
                    Cordons.delete(aws.clients("colleague", 0), "i-1", Cordons.ofInstance());
                }));

        assertThat(api.state(FIRST)).isEqualTo(State.HEALTHY);
        assertThat(aws.instance("i-1").tags()).isEmpty();
    }

    @Test
    void aMemberOfADeletedGroupDoesNotKeepTheCordon() {
        Balancer admin = group("admin");
        ends(0, rc -> rc.takeOut("i-1"));
        aws.delete(admin);

        ends(0, rc -> rc.putBack("i-1"));

        assertThat(api.state(FIRST)).isEqualTo(State.HEALTHY);
        assertThat(aws.instance("i-1").tags()).isEmpty();
    }

    @Test
    void aThrottledDeletionOfTheCordonIsRepeated() {
        api.healthyAfter(Duration.ZERO);
        afterFirst("RegisterTargets", () -> aws.throttle("DeleteTags", Duration.ofMinutes(1)));

        ends(0, rc -> rc.whileOut("i-1", () -> {}));

        assertThat(aws.instance("i-1").tags()).isEmpty();
    }

    @Test
    void aPutBackThatIsKilledKeepsEveryMemberOfASplitCordonRecorded() {
        group("admin");
        ends(0, rc -> rc.takeOut(rc.registrations("i-1"), TIMEOUT));
        afterFirst("RegisterTargets", world::kill);

        ends(SimulatedScripts.KILLED, rc -> rc.putBack(LISTED, TIMEOUT));

        assertThat(recorded("i-1")).containsExactlyInAnyOrder(List.of(IN_API), List.of(IN_ADMIN));
    }

    @Test
    void aPutBackThatCannotWriteLeavesTheCordonFinished() {
        ends(0, rc -> rc.takeOut("i-1"));
        List<Cordon> before = aws.instance("i-1").cordons();
        AtomicBoolean isDenied = new AtomicBoolean(true);
        aws.afterEachCall(call -> {
            if (call.operation().equals("DescribeInstances") && isDenied.getAndSet(false)) {
                aws.deny("DescribeInstances");
            }
        });

        ends(77, rc -> rc.putBack("i-1"));

        assertThat(aws.instance("i-1").cordons()).isEqualTo(before);
    }

    @Test
    void aPutBackOfAListDoesNotEndTheCordonOfTheWholeInstance() {
        ends(0, rc -> rc.takeOut("i-1"));

        ends(0, rc -> rc.putBack(LISTED, TIMEOUT));

        assertThat(api.state(FIRST)).isEqualTo(State.ABSENT);
        assertThat(aws.instance("i-1").cordons()).singleElement().matches(Cordon::coversInstance);
    }

    @Test
    void aBlockDoesNotRunIfItsCordonWasDeletedDuringTheDrain() {
        aws.instance("i-1").cordon(Cordons.ofMembers(IN_ADMIN));
        api.deregistrationDelay(Duration.ofSeconds(5));
        afterFirst(
                "DeregisterTargets",
                () -> world.simulation.after(
                        Duration.ofSeconds(1),
                        () -> aws.instance("i-1").deleteCordons().cordon(Cordons.ofMembers(IN_ADMIN))));
        AtomicBoolean hasRun = new AtomicBoolean();

        String log = ends(75, rc -> rc.whileOut("i-1", () -> hasRun.set(true)));

        assertThat(log).contains("somebody else has ended the cordon", "rollcall put-back i-1");
        assertThat(aws.calls("RegisterTargets")).isEmpty();
        assertThat(hasRun).isFalse();
    }

    /** The other cordon is written by a run that is killed at once. */
    @ParameterizedTest
    @CsvSource({"2025-01-01T00:00:00Z", "2027-01-01T00:00:00Z"})
    void aRivalThatAppearsDuringTheDrainIsTakenOverWithItsMembers(Instant since) {
        Balancer admin = aws.targetGroup("admin").with("i-2");
        Cordon rival = new Cordon(
                "rival",
                Cordon.Kind.TEMPORARY,
                Cordon.State.IN_FORCE,
                new Cordon.Scope.Instance(),
                new Cordon.Origin("colleague", since, "", new Cordon.Task.Other()),
                Optional.of(Instant.parse("2026-01-01T00:00:10Z")),
                List.of(new Cordon.Removed(IN_ADMIN, true)));
        afterFirst("DeregisterTargets", () -> aws.instance("i-1").cordon(rival));

        ends(
                0,
                rc -> rc.whileOut("i-1", () -> {
                    assertThat(aws.elapsed()).isGreaterThan(Cordon.DEAD_AFTER);
                    assertThat(recorded("i-1")).containsExactly(List.of(IN_ADMIN, IN_API));
                }));

        assertThat(admin.state(FIRST)).isEqualTo(State.HEALTHY);
        assertThat(aws.instance("i-1").tags()).isEmpty();
    }

    @Test
    void aBlockWaitsForARunningBlockBeforeItWritesItsCordon() {
        Supplier<Result> first = world.start(
                "colleague",
                Duration.ZERO,
                rc -> rc.whileOut("i-1", () -> world.simulation.sleep(Duration.ofMinutes(10))));
        world.simulation.sleep(Duration.ofMinutes(2));

        ends(75, rc -> rc.whileOut("i-1", () -> {}));

        assertThat(aws.calls("CreateTags")).map(StrictAws.Call::caller).containsOnly("colleague");
        assertThat(first.get().exit()).isZero();
    }

    @Test
    void aListedMemberThatIsRegisteredAgainAfterItsDrainLeavesAgain() {
        api.deregistrationDelay(Duration.ZERO);
        afterFirst("DeregisterTargets", () -> world.simulation.after(Duration.ofSeconds(3), () -> api.register(FIRST)));

        ends(0, rc -> rc.takeOut(LISTED, TIMEOUT));

        assertThat(api.state(FIRST)).isEqualTo(State.ABSENT);
    }

    @Test
    void aRollAlsoDrainsAPortThatAppearsDuringTheDrain() {
        Member late = new Member("i-1", 9090);
        afterFirst("DeregisterTargets", () -> api.register(late));

        Result run = world.roll("tg/api", TIMEOUT, id -> {
            if (id.equals("i-1")) {
                assertThat(api.state(late)).isEqualTo(State.ABSENT);
            }
        });

        assertThat(run.exit()).as("%s", run).isZero();
        assertThat(api.state(late)).isEqualTo(State.HEALTHY);
    }

    @Test
    void aGroupThatIsDeletedAfterTheDrainDoesNotFailAList() {
        api.deregistrationDelay(Duration.ZERO);
        afterFirst("DeregisterTargets", () -> world.simulation.after(Duration.ofSeconds(4), () -> aws.delete(api)));

        ends(0, rc -> rc.takeOut(LISTED, TIMEOUT));

        assertThat(aws.calls("DescribeTargetHealth").getLast().isAccepted()).isFalse();
    }

    @Test
    void aListDoesNotReplaceTheReasonOrTheScopeOfAnEarlierCordon() {
        ends(0, rc -> rc.takeOut("i-1", "bad disk"));

        ends(0, rc -> rc.takeOut(LISTED, TIMEOUT));

        assertThat(aws.instance("i-1").cordons())
                .map(cordon -> cordon.coversInstance() + " " + cordon.origin().reason())
                .containsExactlyInAnyOrder("true bad disk", "false ");
    }

    @Test
    void aNewReasonReplacesTheOwnersEarlierOne() {
        ends(0, rc -> rc.takeOut("i-1", "bad disk"));

        ends(0, rc -> rc.takeOut("i-1", "forensics"));

        assertThat(aws.instance("i-1").cordons())
                .map(cordon -> cordon.origin().reason())
                .containsExactly("forensics");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CreateTags", "DeleteTags"})
    void aDeniedWriteNamesThePolicy(String action) {
        aws.deny(action);

        assertThat(ends(77, rc -> rc.takeOut("i-1"))).contains("cannot cordon i-1", "examples/iam/operator.json");
    }

    @Test
    void aScriptThatFailsLeavesOnlyTheMembersThatItHasNotPutBack() {
        group("admin");

        ends(3, rc -> {
            rc.takeOut(rc.registrations("i-1"), TIMEOUT);
            rc.putBack(LISTED, TIMEOUT);
            throw new RollcallException(3, "no disk");
        });

        assertThat(recorded("i-1")).containsExactly(List.of(IN_ADMIN));
    }

    @Test
    void anInstanceWithAQuicTargetIsNotTakenOut() {
        api.protocol("QUIC");

        ends(78, rc -> rc.takeOut("i-1"));

        assertThat(aws.calls("DeregisterTargets")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "false, false"})
    void aPutBackWaitsForAReturnOnlyIfThatHasMembers(boolean hasMembers, boolean waits) {
        Cordon cordon = hasMembers ? Cordons.ofMembers(IN_API) : Cordons.ofMembers();
        aws.instance("i-1")
                .cordon(cordon.with(
                        Cordon.State.RETURNING, Optional.of(cordon.origin().since())));

        ends(0, rc -> rc.putBack("i-1"));

        assertThat(aws.elapsed().compareTo(Duration.ofMinutes(1)) > 0).isEqualTo(waits);
    }

    @Test
    void aBlockOfAListDoesNotCoverTheInstanceBecauseOfAnotherCordon() {
        Balancer admin = group("admin");
        ends(
                3,
                rc -> rc.whileOut(LISTED, TIMEOUT, () -> {
                    throw new RollcallException(3, "no disk");
                }));

        ends(
                0,
                rc -> rc.whileOut(
                        LISTED, TIMEOUT, () -> assertThat(admin.state(FIRST)).isEqualTo(State.HEALTHY)));

        assertThat(api.state(FIRST)).isEqualTo(State.HEALTHY);
    }

    @Test
    void aReasonIsNotInheritedFromAColleague() {
        assertThat(world.runAs("colleague", rc -> rc.takeOut("i-1", "forensics"))
                        .exit())
                .isZero();

        ends(0, rc -> rc.takeOut("i-1"));

        assertThat(aws.instance("i-1").cordons())
                .map(cordon -> cordon.origin().owner() + " " + cordon.origin().reason())
                .containsExactlyInAnyOrder("colleague forensics", "operator ");
    }

    @Test
    void aRepeatedTakeOutRecordsTheEarlierMembersBeforeItDeregisters() {
        Balancer admin = group("admin");
        ends(0, rc -> rc.takeOut("i-1"));
        admin.register(FIRST);
        world.simulation.sleep(Duration.ofMinutes(1));
        afterFirst("DeregisterTargets", world::kill);

        ends(SimulatedScripts.KILLED, rc -> rc.takeOut("i-1"));

        assertThat(recorded("i-1")).hasSize(2).containsOnly(List.of(IN_ADMIN, IN_API));
    }
}
