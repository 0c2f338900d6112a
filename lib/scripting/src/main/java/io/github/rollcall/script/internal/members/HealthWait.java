package io.github.rollcall.script.internal.members;

import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.maintenance.balancer.Balancers;
import io.github.rollcall.maintenance.balancer.Balancers.Row;
import io.github.rollcall.maintenance.balancer.Place;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.script.Registration;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One call of {@code awaitHealthy}. It keeps polling after a temporary failure. Not thread-safe. */
@NullMarked
public final class HealthWait {
    private sealed interface Reading {}

    private record Listed(Place place, List<Row> rows) implements Reading {
        long healthy() {
            return rows.stream()
                    .filter(row -> row.health().state() == State.IN_SERVICE)
                    .count();
        }
    }

    private record Unknown(String reason) implements Reading {}

    private final String name;
    private final int count;
    private final Supplier<Place> lookup;
    private final OutageLog outage = new OutageLog(Log.of("aws"));
    private @Nullable Place place;
    private Reading last = new Unknown("no request was made");

    public HealthWait(String name, int count, Supplier<Place> lookup) {
        if (count < 0) {
            throw new RollcallException(ExitCode.USAGE, "the count is " + count + ": expected 0 or more");
        }
        this.name = name;
        this.count = count;
        this.lookup = lookup;
    }

    /**
     * Returns when enough members are healthy.
     *
     * @param members adds the members that scripts have taken out to a response, for the message at the timeout
     */
    public void run(ScriptClock clock, Duration timeout, BiFunction<Place, List<Row>, List<Registration>> members) {
        if (!clock.polls().run(List.of(this::poll), timeout)) {
            throw new RollcallException(ExitCode.TEMPORARY, "interrupted");
        }
        switch (last) {
            case Listed listed when listed.healthy() >= count -> {}
            case Unknown(String reason) ->
                throw new RollcallException(
                        ExitCode.TEMPORARY,
                        name + ": the health is unknown after " + Durations.format(timeout) + ": " + reason);
            case Listed listed -> {
                String others = members.apply(listed.place, listed.rows).stream()
                        .filter(member -> !member.isHealthy())
                        .map(member -> member.member() + " is " + member.state().words() + " (" + member.reason() + ")")
                        .collect(Collectors.joining("; "));
                throw new RollcallException(
                        ExitCode.TEMPORARY,
                        name + ": " + listed.healthy() + " of " + count + " required members are healthy after "
                                + Durations.format(timeout) + "; "
                                + (others.isEmpty() ? "no other member is registered" : others));
            }
        }
    }

    private boolean poll(Polling polling) {
        try {
            Listed listed = polling.call(this::read);
            outage.recovered();
            last = listed;
            return listed.healthy() >= count;
        } catch (RollcallException e) {
            if (!e.isTransient()) {
                throw Balancers.naming(name, e);
            }
            outage.failed(e);
            last = new Unknown(String.valueOf(e.getMessage()));
            return false;
        }
    }

    private Listed read() {
        Place known = place == null ? lookup.get() : place;
        place = known;
        return new Listed(known, Balancers.rows(known));
    }
}
