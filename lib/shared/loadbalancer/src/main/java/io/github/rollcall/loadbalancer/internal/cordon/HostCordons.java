package io.github.rollcall.loadbalancer.internal.cordon;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Polling;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the cordons of the instance for which a tool acts. Thread-safe.
 *
 * @param sleep waits between two attempts, and returns false to give up
 */
@NullMarked
public record HostCordons(
        Supplier<AwsClients> aws,
        Supplier<InstanceIdentity> identity,
        LongSupplier nanoTime,
        Predicate<Duration> sleep,
        DoubleSupplier random) {
    /** A failed read is retried only this long, because a private subnet may never reach EC2. */
    public static final Duration PATIENCE = Duration.ofSeconds(5);

    /**
     * Returns the cordons with one request. An instance that EC2 does not know has none.
     *
     * @throws RollcallException if the request fails
     */
    public List<Cordon> readOnce() {
        InstanceIdentity own = identity.get();
        return SingleAttempt.of(() -> CordonReader.near(aws.get(), own).ofInstance(own.id()))
                .map(InstanceCordons::cordons)
                .orElse(List.of());
    }

    /**
     * Returns the cordons, and retries a failure that can pass. The time counts from the first request, so a request that has timed out is
     * not repeated.
     *
     * @param whileThrottled replaces {@link #PATIENCE} while EC2 throttles the requests
     * @throws RollcallException if the last request fails
     */
    public List<Cordon> read(Duration whileThrottled) {
        long start = nanoTime.getAsLong();
        Polling polling = Polling.ofChanges(random);
        Function<RollcallException, Duration> left = failure ->
                (AwsErrors.isThrottling(failure) ? whileThrottled : PATIENCE).minusNanos(nanoTime.getAsLong() - start);
        return Retry.withDelays((failure, _) -> Collections.min(List.of(polling.nextPause(), left.apply(failure))))
                .when(failure -> failure.isTransient() && left.apply(failure).toMillis() > 0)
                .clock(nanoTime, pause -> !pause.isPositive() || sleep.test(pause))
                .get(() -> polling.call(this::readOnce));
    }
}
