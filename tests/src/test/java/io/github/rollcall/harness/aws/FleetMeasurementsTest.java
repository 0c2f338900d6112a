package io.github.rollcall.harness.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.AcceptanceTable.Verdict;
import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rehearses the measurements of {@code tests/run --aws-fleet}, with a stand-in that keeps or violates each assumption. */
@NullMarked
@Tag(Tier.SLOW)
class FleetMeasurementsTest {
    private final StandInFleet standIn = new StandInFleet();
    private final AcceptanceTable table = new AcceptanceTable();
    private final Map<String, Runnable> faults = new HashMap<>();
    private final MeasuredFleet fleet = new MeasuredFleet(
            standIn, new Observations(standIn.timeline, (time, line) -> {}, this::inject), () -> false);

    @AfterEach
    void endSimulation() {
        standIn.close();
    }

    @Test
    void everyRowHoldsIfAwsBehavesAsAssumed() {
        assertRows("+++++++++");

        assertThat(value(FleetRow.READ_LAG)).isEqualTo("last stale read after " + "3.5, ".repeat(9) + "3.5 s");
        assertThat(value(FleetRow.RETURN)).endsWith("states: draining, initial, healthy");
        assertThat(standIn.group.suspendedProcesses()).containsExactly("ReplaceUnhealthy");
        assertThat(standIn.group.hooks).isEmpty();
        assertThat(value(FleetRow.TAG_LAG)).isEqualTo("last stale read after " + "3.5, ".repeat(5) + "3.5 s");
        assertThat(standIn.aws.instance(StandInFleet.IDS.get(3)).tags()).isEmpty();
        assertThat(standIn.aws.calls(StrictAws.ANY))
                .noneMatch(call -> call.error().equals("Throttling"));
    }

    @Test
    void aStaleReadCountsEvenAfterAFreshOne() {
        standIn.aws.lag(Duration.ZERO, Duration.ofSeconds(12));

        assertRows("-+++++++-");
    }

    @Test
    void requestsThatOutlastASoftDrainDiffer() {
        standIn.routingLag = Duration.ofSeconds(40);

        assertRows("+-+-+++++");
    }

    @Test
    void anIgnoredRegistrationDiffersAndTheLaterRowsMeetTheDeadline() {
        standIn.targets.ignoringDrainingInstances();

        assertRows("??-++++++");
    }

    @Test
    void aRestartIsNotMeasuredIfItsControlLosesNothing() {
        standIn.network = reply -> reply instanceof FleetAccess.Rejected ? new FleetAccess.Served("i-0e") : reply;

        assertRows("+++?+++++");
    }

    @ParameterizedTest
    @CsvSource({"DRAINING, ++++--+++", "INITIAL, ++++--+++", "ABSENT, +++++-+++"})
    void aGroupThatMarksAnotherStateDiffers(Balancer.State state, String expected) {
        standIn.group.marksUnhealthyOn(Balancer.State.UNHEALTHY, state);

        assertRows(expected);
    }

    @Test
    void aGroupThatMarksNothingProvesNothing() {
        standIn.group.marksUnhealthyOn();

        assertRows("++++??-++");
    }

    @Test
    void aTerminationThatSkipsTheHookDiffers() {
        standIn.aws.afterEachCall(call -> {
            if (call.operation().equals("TerminateInstanceInAutoScalingGroup")) {
                standIn.aws.scaling.instances.get(StandInFleet.IDS.get(2)).forceTerminate();
            }
        });

        assertRows("+++++++-+");
    }

    @Test
    @Tag(Tier.LONG)
    void aTargetThatStillDrainsAfterTheHookDiffers() {
        Member member = new Member(StandInFleet.IDS.get(2), null);
        standIn.aws.lag(Duration.ZERO).afterEachCall(call -> {
            if (call.operation().equals("CompleteLifecycleAction") && call.isAccepted()) {
                standIn.targets.register(member).deregister(member);
            }
        });

        assertRows("+++++++-+");
        assertThat(value(FleetRow.HOOK)).endsWith("before the end of the drain");
    }

    @Test
    void deniedActionsAreReportedAndDoNotStopLaterRows() {
        faults.put("cycle 3 ", () -> standIn.aws.fail("RegisterTargets", "AccessDenied", 1));
        standIn.aws.deny("CompleteLifecycleAction");
        standIn.aws.deny("CreateTags");

        assertRows("???+?++??");
        assertThat(value(FleetRow.READ_LAG)).contains("3.5, 3.5, 3.5 s", "not authorized to perform RegisterTargets");
        assertThat(value(FleetRow.HOOK)).contains("not authorized to perform CompleteLifecycleAction");
    }

    @Test
    @Tag(Tier.LONG)
    void faultsOfTheCallersNetworkNeitherHoldNorDiffer() {
        standIn.network =
                reply -> standIn.simulation.elapsed().toSeconds() % 30 < 10 ? new FleetAccess.Lost("timed out") : reply;

        assertRows("????+++++");
    }

    @Test
    @Tag(Tier.LONG)
    void healthThatCannotBeReadIsNotHealthy() {
        faults.put("cycle 2 ", () -> standIn.aws.throttle("DescribeAutoScalingGroups", Duration.ofMinutes(8)));

        assertRows("++++?++++");
    }

    @Test
    @Tag(Tier.LONG)
    void nothingIsMeasuredAfterTheDeadline() {
        faults.put("row 6:", () -> standIn.deadline = standIn.timeline.instant().plusSeconds(60));

        assertRows("++++?????");
        assertThat(value(FleetRow.HOOK)).isEqualTo("the stack's deadline has passed");
    }

    @Test
    void anInstanceThatSomebodyElseRemovesIsNoEvidence() {
        try (HealthWatch watch = new HealthWatch(fleet, StandInFleet.IDS)) {
            fleet.sleep(Duration.ofMinutes(1));
            standIn.aws.scaling.instances.remove(StandInFleet.IDS.get(0));
            fleet.sleep(Duration.ofMinutes(1));

            assertThat(watch.result().verdict()).as("%s", watch.result()).isEqualTo(Verdict.NOT_MEASURED);
            assertThat(watch.result().value()).endsWith("an instance left the group");
        }
    }

    /** Runs each fault when the progress message that is its key appears. */
    private void inject(String progress) {
        faults.keySet().stream().filter(progress::contains).map(faults::get).forEach(Runnable::run);
    }

    /** Runs all measurements. Each row has one character: + if it holds, - if it differs, and ? if it is not measured. */
    private void assertRows(String expected) {
        new FleetMeasurements(fleet, table).run();
        Map<Verdict, String> signs = Map.of(Verdict.HOLDS, "+", Verdict.DIFFERS, "-", Verdict.NOT_MEASURED, "?");
        String actual = Stream.of(FleetRow.values())
                .map(row -> signs.get(table.get(row.text).verdict()))
                .collect(Collectors.joining());
        assertThat(actual).as(() -> table.markdown("Stand-in")).isEqualTo(expected);
    }

    private String value(FleetRow row) {
        return table.get(row.text).value();
    }
}
