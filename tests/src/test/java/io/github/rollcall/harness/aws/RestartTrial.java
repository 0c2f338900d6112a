package io.github.rollcall.harness.aws;

import io.github.rollcall.harness.aws.AcceptanceTable.Result;
import io.github.rollcall.tool.Durations;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Measures row 4. The servers keep running, so a request also counts as failed if it reaches an instance between the exit of its
 * daemon and the next start.
 */
@NullMarked
final class RestartTrial {
    private static final Duration DOWNTIME = Duration.ofSeconds(3);
    private static final Duration POLL = Duration.ofMillis(100);

    /** A daemon waits at most 10 minutes for its turn. */
    private static final Duration PATIENCE = Duration.ofMinutes(15);

    private record Exit(long time, int code) {}

    private record Count(String option, long requests, long failed, long lost, boolean hasCleanExits, Duration time) {
        String describe() {
            return "`" + option + "`: " + failed + " of " + requests + " requests failed in " + Durations.format(time)
                    + (hasCleanExits ? "" : ", and a daemon exited with an error");
        }
    }

    private final MeasuredFleet fleet;
    private final AcceptanceTable table;

    RestartTrial(MeasuredFleet fleet, AcceptanceTable table) {
        this.fleet = fleet;
        this.table = table;
    }

    void measure(List<String> ids) {
        Count turns = count(ids, "--take-turns");
        Result result = Result.of(turns.failed == 0 && turns.hasCleanExits, turns.describe())
                .provided(turns.lost == 0, turns.lost + " requests got no response from the load balancer");
        table.put(FleetRow.RESTART.text, result.doubted("the control has not finished"));
        Count control = count(ids, "--soft-drain");
        table.put(
                FleetRow.RESTART.text,
                new Result(result.verdict(), result.value() + "; control with " + control.describe())
                        .provided(control.failed > 0, "the control must fail requests"));
    }

    private Count count(List<String> ids, String option) {
        fleet.observations.progress("restarting all hosts with " + option);
        fleet.restore(ids);
        try (FleetDaemons daemons = new FleetDaemons(fleet, option);
                FleetTraffic traffic = new FleetTraffic(fleet)) {
            Map<String, FleetAccess.Daemon> old = new TreeMap<>();
            ids.forEach(id -> old.put(id, daemons.start(id)));
            old.values().forEach(daemons::requireReady);
            traffic.requireResponses(ids);
            long start = fleet.timeline.nanoTime();
            Map<String, Exit> exits = restart(old, daemons);
            fleet.require(
                    "the restarted hosts are healthy",
                    () -> fleet.targetStates(ids).values().stream().allMatch("healthy"::equals));
            traffic.requireResponses(ids);
            Duration time = fleet.timeline.since(start);
            // A request that hangs must be counted too.
            fleet.sleep(FleetAccess.REQUEST_TIMEOUT);
            List<FleetTraffic.Request> requests = traffic.since(start);
            return new Count(
                    option,
                    requests.size(),
                    requests.stream()
                            .filter(request -> hasFailed(request, exits))
                            .count(),
                    requests.stream()
                            .filter(request -> request.reply() instanceof FleetAccess.Lost)
                            .count(),
                    exits.values().stream().allMatch(exit -> exit.code == 0),
                    time);
        }
    }

    /** Signals all daemons together, and starts each of them again after its downtime. */
    private Map<String, Exit> restart(Map<String, FleetAccess.Daemon> old, FleetDaemons daemons) {
        long start = fleet.timeline.nanoTime();
        old.values().forEach(FleetAccess.Daemon::signal);
        Map<String, Exit> exits = new TreeMap<>();
        Set<String> restarted = new HashSet<>();
        while (restarted.size() < old.size()) {
            if (fleet.hasPassed(PATIENCE, start)) {
                throw new IllegalStateException("elb-presence did not exit within " + Durations.format(PATIENCE));
            }
            fleet.sleep(POLL);
            old.forEach((id, daemon) -> daemon.exitCode()
                    .ifPresent(code -> exits.putIfAbsent(id, new Exit(fleet.timeline.nanoTime(), code))));
            exits.forEach((id, exit) -> {
                if (fleet.hasPassed(DOWNTIME, exit.time) && restarted.add(id)) {
                    daemons.start(id);
                }
            });
        }
        return exits;
    }

    private static boolean hasFailed(FleetTraffic.Request request, Map<String, Exit> exits) {
        if (request.reply() instanceof FleetAccess.Served served && exits.containsKey(served.instance())) {
            long exit = exits.get(served.instance()).time;
            return request.received() - exit >= 0 && request.sent() - exit < DOWNTIME.toNanos();
        }
        return request.reply() instanceof FleetAccess.Rejected;
    }
}
