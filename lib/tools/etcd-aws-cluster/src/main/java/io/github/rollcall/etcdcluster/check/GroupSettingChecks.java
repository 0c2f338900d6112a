package io.github.rollcall.etcdcluster.check;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.AutoScalingReader;
import io.github.rollcall.aws.internal.Permission;
import io.github.rollcall.check.internal.Checklist;
import io.github.rollcall.check.internal.Fact;
import io.github.rollcall.check.internal.Finding;
import io.github.rollcall.etcd.internal.Runbooks;
import io.github.rollcall.lifecycle.internal.HookChecks;
import io.github.rollcall.tool.RollcallException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.LifecycleHook;

/**
 * Warns about settings with which the Auto Scaling group terminates members that the cluster needs. A real run reads none of these
 * settings, so these rows never fail.
 */
@NullMarked
public final class GroupSettingChecks {
    /** These types of health check depend on etcd's responses. The other types test only the instance. */
    private static final Set<String> APPLICATION_CHECKS = Set.of("ELB", "VPC_LATTICE");

    private static final String RISK = "an instance refresh or a scale-in can lose the quorum or all data";
    private static final String ADD_HOOKS =
            "a launch hook that nothing completes terminates every new node, so follow " + Runbooks.ADD_HOOKS;

    private record Group(AwsClients aws, String name) {}

    private final Checklist list;
    private final Fact<Optional<Group>> group;

    /**
     * Prepares the checks.
     *
     * @param groupName is empty if AWS has not reported the group
     */
    public GroupSettingChecks(Checklist list, Fact<AwsClients> aws, Fact<Optional<String>> groupName) {
        this.list = list;
        this.group = aws.and(groupName, (clients, name) -> name.map(known -> new Group(clients, known)));
    }

    /** Adds the row for the launch hook and the termination hook. */
    public void addHooks() {
        add("lifecycle hooks", known -> {
            try {
                return hooks(known.name(), list.attempt(() -> listHooks(known)));
            } catch (RollcallException e) {
                return Finding.warning(
                        "cannot tell whether the group has both hooks, without which " + RISK + ": " + e.problem(),
                        ADD_HOOKS);
            }
        });
    }

    /** Adds the row for the types of the group's health checks. */
    public void addHealthChecks() {
        add(
                "group health checks",
                known -> list.optionally(() -> Permission.of("autoscaling:DescribeAutoScalingGroups")
                        .call(() -> AutoScalingReader.of(known.aws()).group(known.name()))
                        .flatMap(found -> Optional.ofNullable(found.healthCheckType()))
                        .map(GroupSettingChecks::healthChecks)
                        .orElse(Finding.notChecked("AWS does not report the health check type of " + known.name()))));
    }

    private void add(String row, Function<Group, Finding> check) {
        list.add(row, group, found -> found.map(check).orElse(Finding.notChecked("the group is not known")));
    }

    private static List<LifecycleHook> listHooks(Group group) {
        AutoScalingClient sdk = group.aws().client(AutoScalingClient.builder());
        return HookChecks.hooksOf(sdk, group.name());
    }

    private static Finding hooks(String group, List<LifecycleHook> all) {
        List<LifecycleHook> launch = ofTransition(all, HookChecks.LAUNCHING);
        List<LifecycleHook> termination = ofTransition(all, HookChecks.TERMINATING);
        List<String> missing = new ArrayList<>();
        if (launch.isEmpty()) {
            missing.add("no launch hook");
        }
        if (termination.isEmpty()) {
            missing.add("no termination hook");
        }
        if (!missing.isEmpty()) {
            return Finding.warning(
                    "the group " + group + " has " + String.join(" and ", missing) + ", so " + RISK, ADD_HOOKS);
        }
        if (launch.stream().allMatch(hook -> "CONTINUE".equals(hook.defaultResult()))) {
            return Finding.warning(
                    "the launch hook has the default result CONTINUE, so an instance refresh replaces the members even"
                            + " with nodes that cannot join",
                    "follow " + Runbooks.ADD_HOOKS);
        }
        return Finding.ok("launch: " + names(launch) + "; termination: " + names(termination)
                + "; etcd-watch must complete one of each");
    }

    private static List<LifecycleHook> ofTransition(List<LifecycleHook> hooks, String transition) {
        return hooks.stream()
                .filter(hook -> transition.equals(hook.lifecycleTransition()))
                .toList();
    }

    private static String names(List<LifecycleHook> hooks) {
        return String.join(
                ", ", hooks.stream().map(LifecycleHook::lifecycleHookName).toList());
    }

    /** The type can be a list, such as {@code EBS,ELB}. */
    private static Finding healthChecks(String type) {
        if (Stream.of(type.split(",")).map(String::strip).noneMatch(APPLICATION_CHECKS::contains)) {
            return Finding.ok("the type is " + type + ", which does not depend on etcd");
        }
        return Finding.warning(
                "the type is " + type
                        + ", so the group can terminate the nodes that have the data: etcd's /health fails"
                        + " during an alarm, without a quorum and during a recovery",
                "see " + Runbooks.TROUBLESHOOTING);
    }
}
