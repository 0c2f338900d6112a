package io.github.rollcall.clustercron.election;

import io.github.rollcall.clustercron.election.ElectionResult.Elected;
import io.github.rollcall.clustercron.election.ElectionResult.InDoubt;
import io.github.rollcall.clustercron.election.ElectionResult.NotElected;
import io.github.rollcall.clustercron.election.ElectionResult.Unavailable;
import io.github.rollcall.clustercron.election.ElectionResult.Undecided;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Retry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads the members' health and elects the master. It retries while AWS throttles or the master's health is in doubt.
 *
 * <p>All nodes call AWS in the same second. The short default timeout lets them decide at about the same time.
 */
@NullMarked
public final class Elector {
    /**
     * All nodes call AWS in the same second, and AWS allows a burst of about 40 calls and then 10 per second. Throttled nodes
     * retry for this long, which ends before the next start of a job that runs every minute.
     */
    public static final Duration USUAL_RETRY = Duration.ofSeconds(50);

    private static final RetryPolicies RETRY = new RetryPolicies(Duration.ofSeconds(5), Duration.ofSeconds(20));

    private final String fleet;
    private final Supplier<List<MemberHealth>> health;
    private final @Nullable String spread;
    private final Shutdown shutdown;

    public Elector(String fleet, Supplier<List<MemberHealth>> health, @Nullable String spread, Shutdown shutdown) {
        this.fleet = fleet;
        this.health = health;
        this.spread = spread;
        this.shutdown = shutdown;
    }

    /**
     * Returns the result of the last attempt.
     *
     * @param retryFor how long to retry; zero makes one attempt
     */
    public ElectionResult elect(InstanceIdentity self, Duration retryFor) {
        long giveUpAt = shutdown.nanoTime() + retryFor.toNanos();
        AtomicReference<@Nullable ElectionResult> latest = new AtomicReference<>();
        Retry retry = Retry.withDelays((failure, failures) -> RETRY.delay(failures))
                .when(failure -> failure.exit() == ExitCode.TEMPORARY)
                .within(retryFor)
                // No wait ends after the deadline.
                .clock(
                        shutdown::nanoTime,
                        delay -> giveUpAt - shutdown.nanoTime() > delay.toNanos() && shutdown.sleepUnlessStopped(delay))
                .logging(new OutageLog(Log.of(fleet)));
        try {
            return retry.get(() -> {
                ElectionResult result = combine(latest.get(), attempt(self));
                latest.set(result);
                return switch (result) {
                    case Elected _, NotElected _ -> result;
                    case Undecided undecided -> throw undecided.failure();
                };
            });
        } catch (RollcallException cause) {
            RollcallException failure = new RollcallException(cause.exit(), fleet + ": " + cause.getMessage(), cause);
            return afterFailure(latest.get(), failure);
        }
    }

    private ElectionResult attempt(InstanceIdentity self) {
        Election election;
        try {
            election = Election.of(health.get(), self, spread);
        } catch (RollcallException e) {
            return new Unavailable(e);
        }
        try {
            return election.certain().isMaster() ? new Elected(election) : new NotElected(election);
        } catch (RollcallException doubt) {
            return new InDoubt(election, doubt);
        }
    }

    private static ElectionResult combine(@Nullable ElectionResult earlier, ElectionResult later) {
        return switch (later) {
            case Elected _, NotElected _, InDoubt _ -> later;
            case Unavailable(var failure) -> afterFailure(earlier, failure);
        };
    }

    /** Keeps the members of an earlier response if a later request failed. They show whether this node is in service. */
    private static Undecided afterFailure(@Nullable ElectionResult earlier, RollcallException failure) {
        return earlier instanceof InDoubt doubt ? new InDoubt(doubt.election(), failure) : new Unavailable(failure);
    }
}
