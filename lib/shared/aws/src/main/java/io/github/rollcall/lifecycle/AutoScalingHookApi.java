package io.github.rollcall.lifecycle;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.AutoScalingReader.Membership;
import io.github.rollcall.aws.internal.SingleAttempt;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.lifecycle.internal.HookErrors;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Diagnosis;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.LifecycleHook;

/** Calls Auto Scaling. No other class of this package uses its SDK, which is therefore loaded only for hooks. */
@NullMarked
final class AutoScalingHookApi implements HookApi {
    private static final String CONTINUE = "CONTINUE";

    private final AwsClients aws;
    private final Supplier<InstanceIdentity> instance;
    private volatile @Nullable String group;
    private volatile boolean isGroupInDoubt;

    AutoScalingHookApi(AwsClients aws, Supplier<InstanceIdentity> instance) {
        this.aws = aws;
        this.instance = instance;
    }

    @Override
    public Duration check(Hook hook) {
        return inGroup(groupName -> check(groupName, hook));
    }

    private Duration check(String groupName, Hook hook) {
        LifecycleHook found = describe(groupName, hook);
        // Auto Scaling has no dry run. A random token matches no action, so these calls test only the permission.
        String token = UUID.randomUUID().toString();
        act(
                "CompleteLifecycleAction",
                () -> client().completeLifecycleAction(r -> r.autoScalingGroupName(groupName)
                        .lifecycleHookName(hook.name())
                        .lifecycleActionToken(token)
                        .lifecycleActionResult(CONTINUE)));
        if (hook.kind() == Hook.Kind.TERMINATION) {
            act(
                    "RecordLifecycleActionHeartbeat",
                    () -> client().recordLifecycleActionHeartbeat(r -> r.autoScalingGroupName(groupName)
                            .lifecycleHookName(hook.name())
                            .lifecycleActionToken(token)));
        }
        return timeoutOf(found);
    }

    @Override
    public Duration heartbeatTimeout(Hook hook) {
        return inGroup(groupName -> timeoutOf(describe(groupName, hook)));
    }

    private static Duration timeoutOf(LifecycleHook hook) {
        return Duration.ofSeconds(hook.heartbeatTimeout() == null ? 0 : hook.heartbeatTimeout());
    }

    private LifecycleHook describe(String groupName, Hook hook) {
        List<LifecycleHook> hooks = call(
                        "DescribeLifecycleHooks",
                        () -> client().describeLifecycleHooks(r -> r.autoScalingGroupName(groupName)))
                .lifecycleHooks();
        boolean hasOtherHook =
                hooks.stream().anyMatch(one -> hook.kind().transition.equals(one.lifecycleTransition()));
        for (LifecycleHook candidate : hooks) {
            if (!hook.name().equals(candidate.lifecycleHookName())) {
                continue;
            }
            if (!hook.kind().transition.equals(candidate.lifecycleTransition())) {
                throw HookErrors.wrongHook(
                        "the lifecycle hook '" + hook.name() + "' is for " + candidate.lifecycleTransition() + ", but "
                                + hook.kind().option + " needs a hook for " + hook.kind().transition,
                        hasOtherHook);
            }
            return candidate;
        }
        List<String> names =
                hooks.stream().map(LifecycleHook::lifecycleHookName).toList();
        throw HookErrors.wrongHook(
                "the Auto Scaling group '" + groupName + "' has no lifecycle hook '" + hook.name() + "'"
                        + (names.isEmpty() ? "" : " (it has " + String.join(", ", names) + ")"),
                "check " + hook.kind().option,
                hasOtherHook);
    }

    @Override
    public String lifecycleState() {
        return describeInstance().orElseThrow(this::notInAGroup).state();
    }

    @Override
    public Optional<String> findLifecycleState() {
        return describeInstance().map(Membership::state);
    }

    @Override
    public Optional<String> knownGroup() {
        return Optional.ofNullable(group);
    }

    @Override
    public Outcome heartbeat(Hook hook) {
        return inGroup(groupName -> act(
                "RecordLifecycleActionHeartbeat",
                () -> client().recordLifecycleActionHeartbeat(r -> SingleAttempt.ifRequested(r)
                        .autoScalingGroupName(groupName)
                        .lifecycleHookName(hook.name())
                        .instanceId(instance.get().id()))));
    }

    @Override
    public Outcome complete(Hook hook) {
        return inGroup(groupName -> act(
                "CompleteLifecycleAction",
                () -> client().completeLifecycleAction(r -> SingleAttempt.ifRequested(r)
                        .autoScalingGroupName(groupName)
                        .lifecycleHookName(hook.name())
                        .instanceId(instance.get().id())
                        .lifecycleActionResult(CONTINUE))));
    }

    /** Makes calls for the instance's group. After a rejection it is looked up again, because the instance can move. */
    private <T> T inGroup(Function<String, T> calls) {
        String known = group;
        String groupName = known != null && !isGroupInDoubt
                ? known
                : describeInstance().orElseThrow(this::notInAGroup).group();
        try {
            return calls.apply(groupName);
        } catch (RollcallException e) {
            if (!e.isTransient()) {
                isGroupInDoubt = true;
            }
            throw e;
        }
    }

    /** Also updates the name of the group. */
    private Optional<Membership> describeInstance() {
        String id = instance.get().id();
        Optional<Membership> found = call(
                "DescribeAutoScalingInstances", () -> AutoScalingReader.of(aws).membership(id));
        found.ifPresent(membership -> {
            group = membership.group();
            isGroupInDoubt = false;
        });
        return found;
    }

    private RollcallException notInAGroup() {
        return new RollcallException(
                ExitCode.CONFIG,
                "the instance " + instance.get().id() + " is not in an Auto Scaling group, which lifecycle hooks need");
    }

    private static Outcome act(String action, Supplier<?> request) {
        try {
            call(action, request);
            return Outcome.ACCEPTED;
        } catch (RollcallException e) {
            if (HookErrors.isNoActiveAction(e)) {
                return Outcome.NO_ACTIVE_ACTION;
            }
            throw e;
        }
    }

    private static <T> T call(String action, Supplier<T> request) {
        try {
            return AwsErrors.translate(request);
        } catch (RollcallException e) {
            if (AwsErrors.isDenied(e)) {
                throw Diagnosis.prefixed("autoscaling:" + action + " is not allowed", e);
            }
            if (AwsErrors.code(e).equals("ResourceContention")) {
                throw new RollcallException(ExitCode.TEMPORARY, String.valueOf(e.getMessage()), e.getCause());
            }
            throw e;
        }
    }

    private AutoScalingClient client() {
        return aws.client(AutoScalingClient.builder());
    }
}
