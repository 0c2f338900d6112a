package io.github.rollcall.harness.aws;

import io.github.rollcall.harness.aws.AcceptanceTable.Result;
import io.github.rollcall.harness.aws.AcceptanceTable.Verdict;
import io.github.rollcall.tool.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.Instance;

/** Runs the measurements of a fleet in order, and applies their controls. An error affects only the rows of its own step. */
@NullMarked
final class FleetMeasurements {
    /** This is the template's {@code HealthCheckGracePeriod}. */
    private static final Duration GRACE_PERIOD = Duration.ofMinutes(5);

    private static final Duration ABSENCE = Duration.ofMinutes(15);

    /** The group gets this long to react to the last state of a target. */
    private static final Duration REACTION = Duration.ofMinutes(2);

    private static final String NO_CONTROL = "the control in row 7 has not succeeded";

    private final MeasuredFleet fleet;
    private final AcceptanceTable table;

    FleetMeasurements(MeasuredFleet fleet, AcceptanceTable table) {
        this.fleet = fleet;
        this.table = table;
    }

    /** Fills the rows. It throws an exception only if the fleet does not come into service. */
    void run() {
        List<String> ids = prepare();
        HealthWatch restarts = new HealthWatch(fleet, ids);
        boolean areRestartsComplete;
        try (restarts) {
            areRestartsComplete = measureRestarts(ids);
        }
        Result draining = restarts.result()
                .provided(areRestartsComplete, "rows 1 to 4 were not completed")
                .provided(restarts.hasIgnored("draining"), "no target was seen draining");
        table.put(FleetRow.IGNORES_DRAINING.text, draining.doubted(NO_CONTROL));

        Optional<HealthWatch> absence = attempt(
                "row 6: leaving an instance deregistered, about 18 minutes",
                () -> watchAbsence(ids.get(0)),
                FleetRow.IGNORES_UNUSED);
        Optional<Result> unused = absence.map(
                watch -> watch.result().provided(watch.hasIgnored("unused"), "the target was never unused"));
        unused.ifPresent(result -> table.put(FleetRow.IGNORES_UNUSED.text, result.doubted(NO_CONTROL)));

        step(
                "row 7: blocking the health checks of an instance, about 4 minutes",
                () -> table.put(FleetRow.HEALTH_CONTROL.text, blockHealthChecks(ids.get(1))),
                FleetRow.HEALTH_CONTROL);
        if (table.get(FleetRow.HEALTH_CONTROL.text).verdict() == Verdict.HOLDS) {
            // A draining instance may return without being initial. The registration in row 6 then shows that state.
            boolean ignoresInitial =
                    Stream.concat(Stream.of(restarts), absence.stream()).anyMatch(watch -> watch.hasIgnored("initial"));
            table.put(FleetRow.IGNORES_DRAINING.text, draining.provided(ignoresInitial, "no target was seen initial"));
            unused.ifPresent(result -> table.put(FleetRow.IGNORES_UNUSED.text, result));
        }
        show(FleetRow.IGNORES_DRAINING, FleetRow.IGNORES_UNUSED);

        step(
                "row 8: terminating an instance with a hook, about 7 minutes",
                () -> new HookTrial(fleet, table).measure(ids.get(2)),
                FleetRow.HOOK);
        step(
                "row 9: creating and deleting a tag, about 3 minutes",
                () -> table.put(FleetRow.TAG_LAG.text, new TagLagTrial(fleet).measure(ids.get(3))),
                FleetRow.TAG_LAG);
    }

    /** Returns the IDs of the instances when the group checks their health, but replaces none. */
    private List<String> prepare() {
        fleet.observations.progress("waiting for the instances and their grace period, about 6 minutes");
        AutoScalingClient scaling = fleet.access.scaling();
        scaling.suspendProcesses(r -> r.autoScalingGroupName(fleet.group).scalingProcesses("ReplaceUnhealthy"));
        List<String> ids = new ArrayList<>();
        fleet.require("four instances are InService; check the account's quota of vCPUs", () -> {
            Map<String, String> states = fleet.instances(Instance::lifecycleStateAsString);
            ids.clear();
            states.keySet().stream()
                    .filter(id -> states.get(id).equals("InService"))
                    .forEach(ids::add);
            return ids.size() == MeasuredFleet.SIZE;
        });
        fleet.sleep(GRACE_PERIOD);
        fleet.restore(ids);
        boolean isAttached = fleet.await(
                REACTION,
                () -> scaling
                        .describeLoadBalancerTargetGroups(r -> r.autoScalingGroupName(fleet.group))
                        .loadBalancerTargetGroups()
                        .stream()
                        .anyMatch(attachment -> "InService".equals(attachment.state())));
        if (!isAttached) {
            fleet.observations.progress(
                    "the attachment is not InService; row 7 will show whether ELB health checks work");
        }
        ids.forEach(fleet::resetHealth);
        return List.copyOf(ids);
    }

    /** Returns true if no step failed. */
    private boolean measureRestarts(List<String> ids) {
        boolean hasCycled = step(
                "rows 1 to 3: deregistering and registering, about 13 minutes",
                () -> new DeregistrationCycles(fleet, table).measure(ids),
                FleetRow.READ_LAG,
                FleetRow.LAST_REQUEST,
                FleetRow.RETURN);
        boolean hasRestarted = step(
                "row 4: restarting all hosts twice, about 8 minutes",
                () -> new RestartTrial(fleet, table).measure(ids),
                FleetRow.RESTART);
        boolean hasSettled = step("row 5: waiting for the group's health checks, about 3 minutes", () -> {
            fleet.restore(ids);
            fleet.sleep(REACTION);
        });
        return hasCycled && hasRestarted && hasSettled;
    }

    private HealthWatch watchAbsence(String id) {
        fleet.restore(List.of(id));
        fleet.resetHealth(id);
        try (HealthWatch watch = new HealthWatch(fleet, List.of(id))) {
            fleet.deregister(id);
            fleet.sleep(ABSENCE);
            table.put(FleetRow.IGNORES_UNUSED.text, watch.result().doubted("the instance has not returned"));
            fleet.restore(List.of(id));
            fleet.sleep(REACTION);
            return watch;
        }
    }

    private Result blockHealthChecks(String id) {
        fleet.restore(List.of(id));
        fleet.resetHealth(id);
        fleet.access
                .ec2()
                .modifyInstanceAttribute(
                        r -> r.instanceId(id).groups(fleet.access.stack().closedSecurityGroup()));
        long start = fleet.timeline.nanoTime();
        boolean isMarked =
                fleet.await(Duration.ofMinutes(10), () -> fleet.healthStatus(id).equals("Unhealthy"));
        String value =
                (isMarked ? "Unhealthy" : "not marked") + " after " + Durations.format(fleet.timeline.since(start));
        return fleet.await(MeasuredFleet.LAG, () -> fleet.targetState(id).equals("unhealthy"))
                ? Result.of(isMarked, value)
                : Result.notMeasured("the target did not become unhealthy");
    }

    /** Runs work that fills these rows, shows them, and returns true if it had no error. */
    private boolean step(String description, Runnable work, FleetRow... rows) {
        Supplier<Boolean> succeeding = () -> {
            work.run();
            show(rows);
            return true;
        };
        return attempt(description, succeeding, rows).isPresent();
    }

    /** Returns the result of the work. After an error, it puts the error into these rows and returns nothing. */
    private <T> Optional<T> attempt(String description, Supplier<T> work, FleetRow... rows) {
        try {
            fleet.checkNotEnded();
            fleet.observations.progress(description);
            return Optional.of(work.get());
        } catch (RuntimeException e) {
            fleet.observations.note(e);
            for (FleetRow row : rows) {
                table.put(row.text, table.get(row.text).doubted(Observations.message(e)));
            }
            show(rows);
            return Optional.empty();
        }
    }

    private void show(FleetRow... rows) {
        for (FleetRow row : rows) {
            Result result = table.get(row.text);
            fleet.observations.progress(row.text + " Result: " + result.verdict().text + " (" + result.value() + ")");
        }
    }
}
