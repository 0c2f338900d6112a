package io.github.rollcall.harness.aws;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** The elb-presence daemons of one measurement. It copies their logs to the observations, and stops them when it is closed. */
@NullMarked
final class FleetDaemons implements AutoCloseable {
    private static final Pattern READY = Pattern.compile("\\bready +present=");

    private final MeasuredFleet fleet;
    private final String option;
    private final List<FleetAccess.Daemon> started = new ArrayList<>();

    FleetDaemons(MeasuredFleet fleet, String option) {
        this.fleet = fleet;
        this.option = option;
    }

    FleetAccess.Daemon start(String id) {
        fleet.observations.note("starting elb-presence " + option + " for " + id);
        FleetAccess.Daemon daemon = fleet.access.startDaemon(id, option);
        started.add(daemon);
        AtomicInteger copied = new AtomicInteger();
        fleet.timeline.repeat("log", Duration.ofSeconds(1), () -> {
            boolean isRunning = daemon.exitCode().isEmpty();
            String log = daemon.log();
            int end = log.lastIndexOf('\n') + 1;
            log.substring(copied.getAndSet(end), end).lines().forEach(line -> fleet.observations.note(id + " " + line));
            return isRunning;
        });
        return daemon;
    }

    void requireReady(FleetAccess.Daemon daemon) {
        fleet.require("elb-presence is ready", () -> {
            if (daemon.exitCode().isPresent()) {
                throw new IllegalStateException("elb-presence exited with "
                        + daemon.exitCode().get() + ": " + daemon.log().lines().reduce("", (earlier, later) -> later));
            }
            return READY.matcher(daemon.log()).find();
        });
    }

    @Override
    public void close() {
        started.forEach(FleetAccess.Daemon::stop);
        fleet.require(
                "elb-presence has stopped",
                () -> started.stream().allMatch(daemon -> daemon.exitCode().isPresent()));
    }
}
