package io.github.rollcall.harness.aws;

import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.MetadataServer;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * A {@link StrictAws} with one group of one instance, for tests that use moto for everything but lifecycle hooks. Its
 * clock stands still, so no hook times out on a slow machine. {@link AwsProxy#with} puts it behind the proxy. Thread-safe.
 */
public final class StandInAutoScaling implements AwsProxy.StandIn, AutoCloseable {
    /** The name of the group. */
    public static final String GROUP = "web";

    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(30);

    private final StrictAws aws = new StrictAws(() -> 0, time -> {}, new Random(0)).withoutLimits();
    private final ScalingInstance instance;

    /** Creates a group whose instance is in service. Transitions set the target state in the metadata service. */
    public StandInAutoScaling(String instanceId, MetadataServer metadata) {
        instance = aws.group(GROUP).instance(instanceId).on(metadata);
    }

    /** Adds a launch hook. */
    public StandInAutoScaling launchHook(String name) {
        aws.group(GROUP).launchHook(name, HEARTBEAT_TIMEOUT);
        return this;
    }

    /** Adds a termination hook. */
    public StandInAutoScaling terminationHook(String name) {
        aws.group(GROUP).terminationHook(name, HEARTBEAT_TIMEOUT);
        return this;
    }

    /** See {@link ScalingInstance#launch}. */
    public StandInAutoScaling launch() {
        instance.launch();
        return this;
    }

    /** See {@link ScalingInstance#launchIntoWarmPool}. */
    public StandInAutoScaling launchIntoWarmPool() {
        instance.launchIntoWarmPool();
        return this;
    }

    /** See {@link ScalingInstance#returnToWarmPool}. */
    public StandInAutoScaling returnToWarmPool() {
        instance.returnToWarmPool();
        return this;
    }

    /** See {@link ScalingInstance#terminate}. */
    public StandInAutoScaling terminate() {
        instance.terminate();
        return this;
    }

    /** See {@link ScalingInstance#standby}. */
    public StandInAutoScaling standby() {
        instance.standby();
        return this;
    }

    /** Sets the target state to {@code Terminated} before the instance waits. {@link #terminate} then starts the wait. */
    public StandInAutoScaling announceTermination() {
        instance.terminateAfter(Duration.ofDays(1));
        return this;
    }

    /** See {@link ScalingInstance#state}. */
    public String state() {
        return instance.state();
    }

    /** See {@link ScalingInstance#heartbeats}. */
    public List<String> heartbeats() {
        return instance.heartbeats();
    }

    /** See {@link ScalingInstance#completions}. */
    public List<String> completions() {
        return instance.completions();
    }

    @Override
    public List<String> operations() {
        return List.of(
                "DescribeAutoScalingInstances",
                "DescribeLifecycleHooks",
                "RecordLifecycleActionHeartbeat",
                "CompleteLifecycleAction");
    }

    @Override
    public URI url() {
        return aws.url();
    }

    @Override
    public void close() {
        aws.close();
    }
}
