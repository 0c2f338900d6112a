package io.github.rollcall.harness.aws;

import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.autoscaling.model.Instance;

/** The reads, changes and waits that the measurements share. Every read and change is noted. Thread-safe. */
@NullMarked
final class MeasuredFleet {
    static final int SIZE = 4;
    static final String HEALTHY = "Healthy";

    /** Rollcall assumes that AWS shows a change within this time. */
    static final Duration LAG = Duration.ofSeconds(10);

    /** This is enough for a whole drain and the health checks after it. */
    static final Duration PATIENCE = Duration.ofMinutes(10);

    private static final Duration POLL = Duration.ofSeconds(1);

    final FleetAccess access;
    final Observations observations;
    final Timeline timeline;
    final String group;

    private final BooleanSupplier isInterrupted;

    MeasuredFleet(FleetAccess access, Observations observations, BooleanSupplier isInterrupted) {
        this.access = access;
        this.observations = observations;
        this.isInterrupted = isInterrupted;
        timeline = observations.timeline();
        group = access.stack().group();
    }

    /** Returns the state of each of these instances in the target group. It lists the targets, as {@code --take-turns} does. */
    Map<String, String> targetStates(List<String> ids) {
        Map<String, String> states = new TreeMap<>();
        ids.forEach(id -> states.put(id, "unused"));
        access.elb()
                .describeTargetHealth(r -> r.targetGroupArn(access.stack().targetGroupArn()))
                .targetHealthDescriptions()
                .forEach(row ->
                        states.replace(row.target().id(), row.targetHealth().stateAsString()));
        observations.note("targets " + states);
        return states;
    }

    String targetState(String id) {
        return targetStates(List.of(id)).get(id);
    }

    /** Returns one attribute of each instance in the Auto Scaling group. */
    Map<String, String> instances(Function<Instance, String> attribute) {
        Map<String, String> values = new TreeMap<>();
        access.scaling().describeAutoScalingGroups(r -> r.autoScalingGroupNames(group)).autoScalingGroups().stream()
                .flatMap(found -> found.instances().stream())
                .forEach(instance -> values.put(instance.instanceId(), attribute.apply(instance)));
        observations.note("instances " + values);
        return values;
    }

    String healthStatus(String id) {
        return instances(Instance::healthStatus).getOrDefault(id, "not listed");
    }

    void register(String id) {
        access.elb()
                .registerTargets(
                        r -> r.targetGroupArn(access.stack().targetGroupArn()).targets(t -> t.id(id)));
        observations.note("registered " + id);
    }

    void deregister(String id) {
        access.elb()
                .deregisterTargets(
                        r -> r.targetGroupArn(access.stack().targetGroupArn()).targets(t -> t.id(id)));
        observations.note("deregistered " + id);
    }

    /** Makes these instances healthy targets, whatever an earlier measurement has left. */
    void restore(List<String> ids) {
        ids.forEach(this::register);
        sleep(LAG.multipliedBy(2));
        require("the targets are healthy", () -> {
            Map<String, String> states = targetStates(ids);
            // AWS may have ignored the registration of a draining instance.
            ids.stream().filter(id -> states.get(id).equals("unused")).forEach(this::register);
            return states.values().stream().allMatch("healthy"::equals);
        });
    }

    /** Removes the mark {@code Unhealthy}, which stays after a target has recovered. */
    void resetHealth(String id) {
        if (!healthStatus(id).equals(HEALTHY)) {
            access.scaling().setInstanceHealth(r -> r.instanceId(id).healthStatus(HEALTHY));
            sleep(LAG);
            require(id + " is Healthy again", () -> healthStatus(id).equals(HEALTHY));
        }
    }

    /** Waits for a precondition of a measurement, and throws an exception if it is not met. */
    void require(String description, BooleanSupplier condition) {
        if (!await(PATIENCE, condition)) {
            throw new RollcallException(
                    ExitCode.TEMPORARY,
                    "timed out after " + Durations.format(PATIENCE) + " waiting until " + description);
        }
    }

    /** Returns whether the condition is met within the limit. */
    boolean await(Duration limit, BooleanSupplier condition) {
        long start = timeline.nanoTime();
        while (!condition.getAsBoolean()) {
            if (hasPassed(limit, start)) {
                return false;
            }
            sleep(POLL);
        }
        return true;
    }

    boolean hasPassed(Duration time, long start) {
        return timeline.since(start).compareTo(time) >= 0;
    }

    void sleep(Duration time) {
        timeline.await(time);
        checkNotEnded();
    }

    /** The removal of the fleet must not be mistaken for the behaviour of AWS. */
    void checkNotEnded() {
        if (isInterrupted.getAsBoolean()) {
            throw new IllegalStateException("the run was interrupted");
        }
        if (!timeline.instant().isBefore(access.stack().deadline())) {
            throw new IllegalStateException("the stack's deadline has passed");
        }
    }
}
