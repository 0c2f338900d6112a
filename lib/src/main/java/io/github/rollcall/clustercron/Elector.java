package io.github.rollcall.clustercron;

import io.github.rollcall.clustercron.ElectionResult.Elected;
import io.github.rollcall.clustercron.ElectionResult.InDoubt;
import io.github.rollcall.clustercron.ElectionResult.NotElected;
import io.github.rollcall.clustercron.ElectionResult.Unavailable;
import io.github.rollcall.clustercron.ElectionResult.Undecided;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reads the members' health and elects the master. It retries while AWS throttles or the master's health is in doubt. */
@NullMarked
final class Elector {
    private static final RetryPolicies RETRY = new RetryPolicies(Duration.ofSeconds(5), Duration.ofSeconds(20));

    private final String loadBalancer;
    private final Supplier<List<MemberHealth>> health;
    private final @Nullable String spread;
    private final Shutdown shutdown;

    Elector(String loadBalancer, Supplier<List<MemberHealth>> health, @Nullable String spread, Shutdown shutdown) {
        this.loadBalancer = loadBalancer;
        this.health = health;
        this.spread = spread;
        this.shutdown = shutdown;
    }

    /**
     * Returns the result of the last attempt.
     *
     * @param retryFor how long to retry; zero makes one attempt
     */
    ElectionResult elect(InstanceIdentity self, Duration retryFor) {
        long giveUpAt = shutdown.nanoTime() + retryFor.toNanos();
        Log log = Log.of(loadBalancer);
        ElectionResult result = attempt(self);
        for (int failures = 1; isTemporary(result); failures++) {
            Duration delay = RETRY.delay(failures);
            if (giveUpAt - shutdown.nanoTime() <= delay.toNanos()) {
                break;
            }
            if (failures == 1 && result instanceof Undecided undecided) {
                log.warn(undecided.failure().getMessage() + "; retrying");
            }
            if (!shutdown.sleepUnlessStopped(delay)) {
                break;
            }
            result = combine(result, attempt(self));
        }
        return withSubject(result);
    }

    private ElectionResult attempt(InstanceIdentity self) {
        MasterElection election;
        try {
            election = MasterElection.of(health.get(), self, spread);
        } catch (RollcallException e) {
            return new Unavailable(e);
        }
        Optional<RollcallException> doubt = election.doubt();
        if (doubt.isPresent()) {
            return new InDoubt(election, doubt.get());
        }
        return election.isMaster() ? new Elected(election) : new NotElected(election);
    }

    private static boolean isTemporary(ElectionResult result) {
        return result instanceof Undecided undecided && undecided.failure().exit() == ExitCode.TEMPORARY;
    }

    /** Keeps the members of an earlier response if the later request failed. They show whether this node is in service. */
    private static ElectionResult combine(ElectionResult earlier, ElectionResult later) {
        return earlier instanceof InDoubt doubt && later instanceof Unavailable unavailable
                ? new InDoubt(doubt.election(), unavailable.failure())
                : later;
    }

    /** Names the load balancer in the message of a failure. */
    private ElectionResult withSubject(ElectionResult result) {
        if (!(result instanceof Undecided undecided)) {
            return result;
        }
        RollcallException cause = undecided.failure();
        RollcallException failure =
                new RollcallException(cause.exit(), loadBalancer + ": " + cause.getMessage(), cause);
        return result instanceof InDoubt doubt ? new InDoubt(doubt.election(), failure) : new Unavailable(failure);
    }
}
