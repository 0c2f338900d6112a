package io.github.rollcall.harness.aws;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** An Auto Scaling group with its lifecycle hooks. Thread-safe. */
public final class ScalingGroup {
    static final String LAUNCHING = "autoscaling:EC2_INSTANCE_LAUNCHING";
    static final String TERMINATING = "autoscaling:EC2_INSTANCE_TERMINATING";

    record Hook(String name, String transition, Duration heartbeatTimeout) {}

    final String name;
    final Map<String, Hook> hooks = new LinkedHashMap<>();
    private final StrictAws aws;

    ScalingGroup(StrictAws aws, String name) {
        this.aws = aws;
        this.name = name;
    }

    /** Adds a launch hook. If it times out, the launch is abandoned. */
    public ScalingGroup launchHook(String hook, Duration heartbeatTimeout) {
        return add(new Hook(hook, LAUNCHING, heartbeatTimeout));
    }

    /** Adds a termination hook. If it times out, the instance is terminated. */
    public ScalingGroup terminationHook(String hook, Duration heartbeatTimeout) {
        return add(new Hook(hook, TERMINATING, heartbeatTimeout));
    }

    ScalingGroup add(Hook hook) {
        synchronized (aws) {
            hooks.put(hook.name, hook);
        }
        return this;
    }

    /** Adds an instance that is in service. */
    public ScalingInstance instance(String id) {
        return aws.locked(() -> {
            ScalingInstance instance = new ScalingInstance(aws, this, id);
            aws.scaling.instances.put(id, instance);
            return instance;
        });
    }
}
