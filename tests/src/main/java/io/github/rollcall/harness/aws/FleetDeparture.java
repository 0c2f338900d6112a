package io.github.rollcall.harness.aws;

import io.github.rollcall.harness.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The measurements of a simulated fleet whose instances run elb-presence with a termination hook and leave at once.
 *
 * @param deregistered when AWS accepted the last deregistration
 * @param terminated when the last hook was completed
 * @param longestExtraWait the longest time that an instance waited in its hook after its drain was over
 * @param violations the instances that were released before their drain was over, or whose hook timed out
 */
public record FleetDeparture(
        Duration deregistered,
        Duration terminated,
        Duration longestExtraWait,
        double callsPerInstance,
        List<String> violations) {

    /** Returns the time that AWS's limit of 20 deregistrations at once and then 4 per second allows. */
    public static Duration shortestPossible(int instances) {
        return Duration.ofMillis(Math.max(0, instances - 20) * 250L);
    }

    /**
     * Starts the fleet, scales it in, and returns when every hook is completed.
     *
     * @param untilShutdown how long an instance keeps running after its hook is completed, for example because of another hook
     */
    public static FleetDeparture simulate(
            long seed, int size, Duration delay, Duration hookTimeout, Duration untilShutdown) {
        try (Simulation simulation = new Simulation(seed)) {
            StrictAws aws = new StrictAws(simulation).lag(Duration.ZERO, Duration.ofSeconds(4));
            Balancer api = aws.targetGroup("api").deregistrationDelay(delay);
            ScalingGroup group = aws.group("web").terminationHook("drain", hookTimeout);
            SimulatedPresence tool =
                    new SimulatedPresence(simulation, aws, "--target-group api:8080 --termination-hook drain");
            List<ScalingInstance> fleet = new ArrayList<>();
            Map<String, SimulatedPresence.Run> daemons = new HashMap<>();
            for (int i = 0; i < size; i++) {
                fleet.add(group.instance("i-" + i));
                api.with("i-" + i);
                daemons.put("i-" + i, tool.daemon(fleet.get(i)));
                simulation.sleep(Duration.ofMillis(500));
            }
            simulation.sleep(Duration.ofMinutes(1));
            return scaleIn(simulation, aws, api, fleet, id -> simulation.after(untilShutdown, daemons.get(id)::stop));
        }
    }

    private static FleetDeparture scaleIn(
            Simulation simulation,
            StrictAws aws,
            Balancer api,
            List<ScalingInstance> fleet,
            Consumer<String> released) {
        Duration start = aws.elapsed();
        int callsBefore = aws.calls(StrictAws.ANY).size();
        Map<String, Duration> deregistered = new HashMap<>();
        Map<String, Duration> completed = new HashMap<>();
        List<String> violations = new ArrayList<>();
        aws.afterEachCall(call -> {
            if (call.isAccepted() && call.operation().equals("DeregisterTargets")) {
                deregistered.putIfAbsent(call.caller(), call.time().minus(start));
            } else if (call.isAccepted() && call.operation().equals("CompleteLifecycleAction")) {
                completed.put(call.caller(), call.time().minus(start));
                released.accept(call.caller());
                if (api.state(call.caller()) != Balancer.State.ABSENT) {
                    violations.add(call.caller() + " was released while " + api.state(call.caller()));
                }
            }
        });
        fleet.forEach(ScalingInstance::terminate);
        simulation.runUntil(
                () -> completed.size() == fleet.size(),
                api.deregistrationDelay().plusMinutes(20));

        Duration extraWait = Duration.ZERO;
        for (ScalingInstance instance : fleet) {
            if (completed.containsKey(instance.id()) && deregistered.containsKey(instance.id())) {
                Duration wait = completed.get(instance.id()).minus(deregistered.get(instance.id()));
                extraWait = latest(List.of(extraWait, wait.minus(api.deregistrationDelay())));
            } else {
                violations.add(instance.id() + " did not complete its hook; timeouts: " + instance.timeouts());
            }
        }
        double calls = (aws.calls(StrictAws.ANY).size() - callsBefore) / (double) fleet.size();
        return new FleetDeparture(
                latest(deregistered.values()), latest(completed.values()), extraWait, calls, violations);
    }

    private static Duration latest(Collection<Duration> times) {
        return times.stream().max(Duration::compareTo).orElse(Duration.ZERO);
    }
}
