package io.github.rollcall.elbpresence.turn;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.elbpresence.turn.TurnRule.Hosts;
import io.github.rollcall.elbpresence.turn.TurnRule.Reserve;
import io.github.rollcall.elbpresence.turn.TurnRule.Seen;
import io.github.rollcall.elbpresence.turn.TurnRule.Verdict;
import io.github.rollcall.elbpresence.turn.WaitRule.Capacity;
import io.github.rollcall.elbpresence.turn.WaitRule.TargetState;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.internal.MemberListing;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** One target while the host waits for its turn. It reads the members, and applies {@link TurnRule}. Thread-safe. */
@NullMarked
final class TargetTurn {
    /** The result of a deregistration. */
    enum Departure {
        ACCEPTED,
        POSTPONED,
        /** The steps of the departure repeat the request, and report its failure. */
        REFUSED
    }

    /** The failures of each request are counted separately, because changes can fail while reads work. */
    private enum Request {
        READ,
        DEREGISTRATION
    }

    /** A request counts as failed until AWS responds, because it may hang. A late response still ends the series. */
    private final Map<Request, Integer> failuresInARow = new ConcurrentHashMap<>();

    private final Target target;
    private final Duration linger;
    private Seen seen = Seen.NOTHING;

    /** This is the result of the last read, unless that has failed. */
    private Optional<Hosts> latest = Optional.empty();

    private Optional<RollcallException> failure = Optional.empty();

    TargetTurn(Target target, Duration linger) {
        this.target = target;
        this.linger = linger;
    }

    Target target() {
        return target;
    }

    /** Sends one request, and returns its verdict for the slot. */
    Verdict read(long slot, Reserve reserve) {
        try {
            MemberListing listing = send(Request.READ, target::listing);
            return judge(Hosts.of(Objects.requireNonNull(target.member()).id(), listing), slot, reserve);
        } catch (RollcallException e) {
            return failed(e);
        }
    }

    private synchronized Verdict judge(Hosts hosts, long slot, Reserve reserve) {
        seen = seen.with(hosts);
        latest = Optional.of(hosts);
        failure = Optional.empty();
        return TurnRule.judge(hosts, seen, slot, reserve, linger);
    }

    private synchronized Verdict failed(RollcallException error) {
        boolean isNew = failure.filter(TargetTurn::isLasting).isEmpty();
        failure = Optional.of(error);
        latest = Optional.empty();
        if (!isLasting(error)) {
            return Verdict.WAIT;
        }
        if (isNew) {
            target.log().warn("cannot take turns in this target: " + error.getMessage());
        }
        return Verdict.LEAVE;
    }

    /** Waiting does not help if the read is denied, or if the target is missing or cannot have this host. */
    private static boolean isLasting(RollcallException error) {
        return AwsErrors.isDenied(error) || AwsErrors.isNotFound(error) || error.exit() == ExitCode.CONFIG;
    }

    /** Sends one request to deregister the host. */
    Departure deregister(Period period) {
        try {
            return send(Request.DEREGISTRATION, () -> target.deregister(period))
                    ? Departure.ACCEPTED
                    : Departure.POSTPONED;
        } catch (RollcallException e) {
            return notDeregistered(e);
        }
    }

    /** A failure is a reason to keep waiting only if the other hosts may rely on this one in this target. */
    private synchronized Departure notDeregistered(RollcallException error) {
        boolean isServing = latest.filter(hosts -> !hosts.isOwnOut()).isPresent();
        failure = Optional.of(error);
        return isServing ? Departure.POSTPONED : Departure.REFUSED;
    }

    private <T> T send(Request request, Supplier<T> call) {
        failuresInARow.merge(request, 1, Integer::sum);
        try {
            T response = SingleAttempt.of(call);
            failuresInARow.remove(request);
            return response;
        } catch (RollcallException e) {
            // Throttling is not an outage, because a large fleet causes it.
            if (isLasting(e) || AwsErrors.isThrottling(e)) {
                failuresInARow.remove(request);
            }
            throw e;
        }
    }

    /** Returns the state after the last response, which may have been late. */
    synchronized TargetState state(Reserve reserve) {
        Capacity unread = failure.filter(TargetTurn::isLasting).isPresent() ? Capacity.IGNORED : Capacity.UNKNOWN;
        return new TargetState(
                latest.map(hosts -> Capacity.of(hosts, seen, reserve)).orElse(unread),
                failuresInARow.getOrDefault(Request.READ, 0),
                failuresInARow.getOrDefault(Request.DEREGISTRATION, 0));
    }

    /** Describes what the host waits for in this target. */
    synchronized String describe(Reserve reserve) {
        if (failure.isPresent()) {
            return target.label() + ": " + failure.get().getMessage();
        }
        if (latest.isEmpty()) {
            return target.label() + " has not responded";
        }
        if (!seen.hasOtherHosts()) {
            return target.label() + " lists no other host, but one may be restarting";
        }
        return target.label() + " must keep " + seen.needed(reserve, latest.get()) + " of "
                + Math.max(seen.size(), latest.get().states().size())
                + " hosts in service, and " + latest.get().otherHealthy() + " of the others "
                + (latest.get().otherHealthy() == 1 ? "is" : "are") + " healthy";
    }
}
