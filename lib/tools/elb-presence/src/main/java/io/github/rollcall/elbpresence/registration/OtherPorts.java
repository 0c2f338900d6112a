package io.github.rollcall.elbpresence.registration;

import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.loadbalancer.MemberHealth;
import io.github.rollcall.loadbalancer.TargetGroupClient.Ref;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Warns if a target group was named without a port while the instance is registered on another port than the group's
 * own. AWS accepts the deregistration of a port that is not registered, so the instance would only appear to be out.
 * Thread-safe.
 */
@NullMarked
public final class OtherPorts {
    private final Map<Target, Ref> groups = new ConcurrentHashMap<>();
    private final Map<Target, List<Integer>> registered = new ConcurrentHashMap<>();

    /** Records how a target group was named on the command line. */
    void add(Target target, Ref group) {
        groups.put(target, group);
    }

    /** Refreshes a target's health. For a group without a port, the same call also finds the other ports. */
    MemberHealth refreshHealth(Target target) {
        if (!lacksPort(target)) {
            return target.refreshHealth();
        }
        var ports = target.refreshHealthOnAllPorts();
        registered.put(target, ports.otherPorts());
        return ports.own();
    }

    /** Looks for other ports with a call of its own and warns about them. A failed call is only logged. */
    void check(Target target) {
        if (!lacksPort(target)) {
            return;
        }
        try {
            registered.put(target, target.refreshHealthOnAllPorts().otherPorts());
            warnIfRegistered(target);
        } catch (RollcallException e) {
            target.log().info("cannot check for registrations on other ports: " + e.getMessage());
        }
    }

    /** Warns about the other ports that were last seen, and returns whether there are any. */
    boolean warnIfRegistered(Target target) {
        Ref group = groups.get(target);
        if (group == null) {
            return false;
        }
        List<Integer> ports = registered.getOrDefault(target, List.of()).stream()
                .filter(port -> !isNamed(group, port))
                .toList();
        if (!ports.isEmpty()) {
            String list = ports.stream().map(String::valueOf).collect(Collectors.joining(", "));
            target.log()
                    .warn("the instance is still registered on port " + list
                            + " and may receive traffic there; see docs/elb-presence-runbook.md#troubleshooting");
        }
        return !ports.isEmpty();
    }

    private boolean lacksPort(Target target) {
        Ref group = groups.get(target);
        return group != null && group.port() == null;
    }

    /** Returns true if another target of this process covers the port. A name and an ARN can denote the same group. */
    private boolean isNamed(Ref group, int port) {
        String wanted = new Ref(group.nameOrArn(), port).toString();
        return groups.values().stream().anyMatch(other -> other.toString().equals(wanted));
    }
}
