package io.github.rollcall.harness.aws;

import io.github.rollcall.harness.aws.AcceptanceTable.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Measures rows 1 to 3. Each cycle deregisters an instance, observes it, and registers it again while it is draining. */
@NullMarked
final class DeregistrationCycles {
    private static final int CYCLES = 10;
    private static final int SPARE_CYCLES = 2;
    private static final Duration WINDOW = Duration.ofSeconds(45);
    private static final Duration READ_INTERVAL = Duration.ofMillis(500);
    private static final Duration SOFT_DRAIN = Duration.ofSeconds(30);
    private static final Duration DEREGISTRATION_DELAY = Duration.ofMinutes(5);

    /** A longer gap between two reads or two responses could hide a violation, so its cycle is repeated. */
    static final Duration LONGEST_GAP = Duration.ofSeconds(5);

    private final MeasuredFleet fleet;
    private final AcceptanceTable table;
    private final List<Duration> lastStaleReads = new ArrayList<>();
    private final List<Duration> lastResponses = new ArrayList<>();
    private final List<Duration> returns = new ArrayList<>();
    private final Set<String> statesOfReturns = new LinkedHashSet<>();
    private int completeCycles;

    DeregistrationCycles(MeasuredFleet fleet, AcceptanceTable table) {
        this.fleet = fleet;
        this.table = table;
    }

    void measure(List<String> ids) {
        try (FleetTraffic traffic = new FleetTraffic(fleet)) {
            for (int cycle = 0; completeCycles < CYCLES && cycle < CYCLES + SPARE_CYCLES; cycle++) {
                String id = ids.get(cycle % ids.size());
                fleet.observations.progress(
                        "cycle " + (completeCycles + 1) + " of " + CYCLES + ": deregistering " + id);
                traffic.requireResponses(List.of(id));
                fleet.deregister(id);
                long deregistered = fleet.timeline.nanoTime();
                observeDeparture(id, deregistered, traffic);
                // If each cycle lasted for the whole delay, the later rows would miss the stack's deadline.
                if (!observeReturn(id, deregistered, traffic)) {
                    return;
                }
            }
        }
    }

    private void observeDeparture(String id, long start, FleetTraffic traffic) {
        Duration lastStale = Duration.ZERO;
        List<Duration> reads = new ArrayList<>();
        while (!fleet.hasPassed(WINDOW, start)) {
            Duration sent = fleet.timeline.since(start);
            reads.add(sent);
            if (!Set.of("draining", "unused").contains(fleet.targetState(id))) {
                lastStale = sent;
            }
            fleet.sleep(sent.plus(READ_INTERVAL).minus(fleet.timeline.since(start)));
        }
        Duration lastResponse = Duration.ZERO;
        List<Duration> responses = new ArrayList<>();
        for (FleetTraffic.Request request : traffic.since(start)) {
            Duration received = Duration.ofNanos(request.received() - start);
            if (request.reply() instanceof FleetAccess.Served) {
                responses.add(received);
            }
            if (request.isServedBy(id)) {
                lastResponse = received;
            }
        }
        lastStaleReads.add(lastStale);
        lastResponses.add(lastResponse);
        if (coversWindow(reads) && coversWindow(responses)) {
            completeCycles++;
        }
        report(FleetRow.READ_LAG, atMost(MeasuredFleet.LAG, "last stale read", lastStaleReads));
        report(FleetRow.LAST_REQUEST, atMost(SOFT_DRAIN, "last response", lastResponses));
    }

    /** Returns true if the instance serves again before its deregistration delay is over. */
    private boolean observeReturn(String id, long deregistered, FleetTraffic traffic) {
        fleet.register(id);
        long start = fleet.timeline.nanoTime();
        boolean hasReturned = fleet.await(DEREGISTRATION_DELAY.minus(fleet.timeline.since(deregistered)), () -> {
            String state = fleet.targetState(id);
            statesOfReturns.add(state);
            return state.equals("healthy") && traffic.firstServedBy(id, start).isPresent();
        });
        String states = "; states: " + String.join(", ", statesOfReturns);
        if (hasReturned) {
            returns.add(Duration.ofNanos(
                    traffic.firstServedBy(id, start).orElseThrow().received() - start));
            report(FleetRow.RETURN, Result.of(true, "first response after " + seconds(returns) + states));
        } else if (traffic.since(fleet.timeline.nanoTime() - WINDOW.toNanos()).stream()
                .allMatch(request -> request.reply() instanceof FleetAccess.Lost)) {
            report(FleetRow.RETURN, Result.notMeasured("the load balancer was unreachable"));
        } else {
            report(FleetRow.RETURN, Result.of(false, "not in service at the end of the delay" + states));
        }
        return hasReturned;
    }

    private static boolean coversWindow(List<Duration> times) {
        Duration previous = Duration.ZERO;
        for (Duration time : Stream.concat(times.stream(), Stream.of(WINDOW)).toList()) {
            if (time.minus(previous).compareTo(LONGEST_GAP) > 0) {
                return false;
            }
            previous = time;
        }
        return true;
    }

    private void report(FleetRow row, Result result) {
        table.put(
                row.text,
                result.provided(
                        completeCycles == CYCLES,
                        "only " + completeCycles + " of " + CYCLES + " cycles were complete"));
    }

    static Result atMost(Duration limit, String event, List<Duration> times) {
        return Result.of(
                times.stream().allMatch(time -> time.compareTo(limit) <= 0), event + " after " + seconds(times));
    }

    private static String seconds(List<Duration> times) {
        return times.stream()
                .map(time -> String.format(Locale.ROOT, "%.1f", time.toMillis() / 1000.0))
                .collect(Collectors.joining(", ", "", " s"));
    }
}
