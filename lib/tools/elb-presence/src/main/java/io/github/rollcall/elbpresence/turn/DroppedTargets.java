package io.github.rollcall.elbpresence.turn;

import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.tool.RollcallException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the targets that an edit of the unit's settings has removed. A restart must not keep the host in such a target, because the
 * next process does not know it, and would never deregister the host. Pure.
 */
@NullMarked
final class DroppedTargets {
    private DroppedTargets() {}

    /**
     * Returns the labels of these targets. There are none if the next settings are unknown, or if they cannot start a process.
     *
     * @param variables the variables of this process
     * @param next the values of {@code ELB_NAME} and {@code TARGET_GROUP} that the unit has now, as {@code watch-turn.sh} reports them
     */
    static Set<String> of(Map<String, String> variables, List<String> next) {
        if (next.size() != 2 || next.stream().allMatch(String::isBlank)) {
            return Set.of();
        }
        try {
            List<String> remaining = labels(next.get(0), next.get(1)).toList();
            return labels(variables.getOrDefault("ELB_NAME", ""), variables.getOrDefault("TARGET_GROUP", ""))
                    .filter(label -> !remaining.contains(label))
                    .collect(Collectors.toSet());
        } catch (RollcallException malformed) {
            return Set.of();
        }
    }

    private static Stream<String> labels(String loadBalancers, String groups) {
        return Stream.concat(
                names(loadBalancers).map(Target::labelOf),
                names(groups).map(TargetGroupClient.Ref::parse).map(Target::labelOf));
    }

    private static Stream<String> names(String list) {
        return Stream.of(list.split(",", -1)).map(String::strip).filter(name -> !name.isEmpty());
    }
}
