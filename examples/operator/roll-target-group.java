///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Runs a command for each member of a target group, one at a time, while that member is drained.
//JAVA 17+
//COMPILE_OPTIONS --release 17
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1
//DEPS io.github.rollcall:rollcall-parent:0.7.0@pom
//DEPS io.github.rollcall:rollcall-all:0.7.0

import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.Rollcall;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Tool;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@NullMarked
@Command(
        name = "roll-target-group",
        description =
                "Drains one instance of a target group at a time, on all its ports, runs COMMAND, and registers the"
                        + " instance again. Stops at the first command that fails, and leaves that instance"
                        + " deregistered. The next run starts with that instance.")
class RollTargetGroup extends Tool {
    @Parameters(
            index = "0",
            paramLabel = "TARGET_GROUP",
            description = "The name or ARN. Add :PORT to select one port.")
    private String group = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = COMMAND,
            description = "The command to run. {} is replaced with the member's ID.")
    private List<String> command = List.of();

    @Option(
            names = "--timeout",
            description = "The limit of each wait. It must exceed the deregistration delay (default: 10m).")
    private Duration timeout = Duration.ofMinutes(10);

    @Mixin
    private AwsOptions aws;

    public static void main(String... args) {
        Tool.main(new RollTargetGroup(), args);
    }

    @Override
    public Integer call() {
        if (command.get(0).equals("--")) {
            command = command.subList(1, command.size());
        }
        if (command.isEmpty()) {
            throw new RollcallException(ExitCode.USAGE, "COMMAND is missing");
        }
        Rollcall rc = Rollcall.of(aws);
        String name = group.contains("/") ? group : "tg/" + group;
        // The members that an earlier run left out come first in this list.
        List<Registration> members = rc.members(name);
        if (members.isEmpty()) {
            throw new RollcallException(ExitCode.CONFIG, group + " has no members");
        }
        List<String> leftOut =
                rc.leftOut(name).stream().map(Registration::member).toList();
        for (Registration member : members) {
            if (!member.isHealthy() && !leftOut.contains(member.member())) {
                throw new RollcallException(ExitCode.TEMPORARY, member + ": nothing was done");
            }
        }
        Map<String, List<Registration>> instances = byInstance(members);
        instances.forEach((id, listed) -> {
            List<Registration> ports = currentPorts(rc, name, id, listed);
            if (ports.isEmpty()) {
                Log.of(name).warn("skipped, because it was deregistered during the roll", "member", id);
            } else {
                rc.whileOut(ports, timeout, () -> deploy(rc, id));
            }
        });
        warnAboutNewInstances(rc, name, instances.keySet());
        return ExitCode.OK;
    }

    private static Map<String, List<Registration>> byInstance(List<Registration> members) {
        return members.stream()
                .collect(Collectors.groupingBy(Registration::id, LinkedHashMap::new, Collectors.toList()));
    }

    /** Adds the ports that were registered after the start. Returns an empty list if somebody has removed the instance. */
    private static List<Registration> currentPorts(Rollcall rc, String name, String id, List<Registration> listed) {
        try {
            List<Registration> current = byInstance(rc.members(name)).getOrDefault(id, List.of());
            if (current.stream().allMatch(one -> one.state() == State.DRAINING)
                    && !byInstance(rc.leftOut(name)).containsKey(id)) {
                return List.of();
            }
            Map<String, Registration> ports = new LinkedHashMap<>();
            Stream.concat(listed.stream(), current.stream()).forEach(one -> ports.putIfAbsent(one.member(), one));
            return List.copyOf(ports.values());
        } catch (RollcallException e) {
            // whileOut retries, and does not register a member that somebody else has removed.
            return listed;
        }
    }

    private static void warnAboutNewInstances(Rollcall rc, String name, Set<String> known) {
        Log log = Log.of(name);
        try {
            rc.members(name).stream()
                    .filter(one -> one.state() != State.DRAINING && !known.contains(one.id()))
                    .map(Registration::id)
                    .distinct()
                    .forEach(id -> log.warn("skipped, because it was registered during the roll", "member", id));
        } catch (RollcallException e) {
            log.warn("cannot check for instances that were registered during the roll: " + e.getMessage());
        }
    }

    private void deploy(Rollcall rc, String id) {
        try {
            rc.run(command.stream().map(word -> word.replace("{}", id)).toArray(String[]::new));
        } catch (RollcallException e) {
            throw new RollcallException(ExitCode.TEMPORARY, e.getMessage() + ": " + id + " stays out of " + group, e);
        }
    }
}
