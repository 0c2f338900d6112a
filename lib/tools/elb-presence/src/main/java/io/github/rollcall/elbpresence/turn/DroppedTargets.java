package io.github.rollcall.elbpresence.turn;

import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.loadbalancer.TargetGroupClient.Ref;
import io.github.rollcall.tool.RollcallException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the targets that an edit of the unit's settings has removed. A restart must not keep the host in such a target, because the
 * next process does not know it, and would never deregister the host.
 *
 * @param variables the variables of this process
 * @param next the values of {@code ELB_NAME} and {@code TARGET_GROUP} that the unit has now, as {@code watch-turn.sh} reports them
 */
@NullMarked
record DroppedTargets(Map<String, String> variables, List<String> next) {
    /**
     * Returns the labels that the next settings lack, without making a call. There are none if the next settings are unknown, or if
     * they cannot start a process.
     */
    Set<String> labels() {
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

    /**
     * Looks up the next targets, and returns the candidates that are none of them. A name, an ARN and a name with the group's own
     * port have different labels, but denote the same registration.
     *
     * @param candidates targets that have one of the {@link #labels()}
     * @param targets creates the targets for the names of load balancers and target groups
     * @throws RollcallException if one of the next targets cannot be read, for example because its name is mistyped
     */
    Set<Target> confirm(Collection<Target> candidates, BiFunction<List<String>, List<Ref>, List<Target>> targets) {
        List<Target> named = targets.apply(names(next.get(0)), groups(next.get(1)));
        named.forEach(Target::refreshHealth);
        List<String> remaining = named.stream().map(Target::registration).toList();
        return candidates.stream()
                .filter(target -> !remaining.contains(target.registration()))
                .collect(Collectors.toSet());
    }

    private static Stream<String> labels(String loadBalancers, String groups) {
        return Stream.concat(
                names(loadBalancers).stream().map(Target::labelOf),
                groups(groups).stream().map(Target::labelOf));
    }

    private static List<Ref> groups(String list) {
        return names(list).stream().map(Ref::parse).toList();
    }

    private static List<String> names(String list) {
        return Stream.of(list.split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
    }
}
