///usr/bin/env true; exec jbang "$0" "$@"
//DESCRIPTION Runs a command for each member of a target group, one at a time, while that member is drained.
//JAVA 25+
//COMPILE_OPTIONS --release 25
//RUNTIME_OPTIONS -XX:+UseSerialGC -XX:TieredStopAtLevel=1
// In a checkout, first run ./jbang --version once to build these libraries.
//DEPS io.github.rollcall:rollcall-parent:0.21.0@pom
//DEPS io.github.rollcall:rollcall-scripting:0.21.0

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.AwsOptions;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.Rollcall;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RetryPolicies;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.Tool;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Deploys to a target group, one instance at a time.
 *
 * <p>The roll reads the target group before each instance, and retries a failed read until {@code --timeout}. If AWS is
 * unreachable at the start, the roll fails immediately.
 *
 * <p>To detect a termination, the roll needs {@code ec2:DescribeInstances} and a target group of type {@code instance}. Otherwise
 * it fails only after {@code --timeout}, as it does for an instance that stays stopped. A registration is retried for at least 90
 * seconds, even with a shorter timeout.
 *
 * <p>AWS shows changes some seconds late. The roll can therefore miss that an instance has just returned or stopped.
 *
 * <p>The check of the command does not cover a script's interpreter, or a program that the command starts.
 */
@NullMarked
@Command(
        name = "roll-target-group",
        description =
                "Drains one instance of a target group at a time, on all its ports and in other load balancers that use these ports, runs COMMAND, and registers the"
                        + " instance again. Stops at the first command that fails, and leaves that instance"
                        + " deregistered. The next run starts with that instance. With exit code 0, every instance that"
                        + " was listed at the start and is registered at the end has had the command.")
class RollTargetGroup extends Tool {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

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
    private AwsOptions.WithProfile aws;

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
        roll(rc, id -> deploy(rc, id), System::nanoTime, Shutdown.byCode()::sleepUnlessStopped);
        return ExitCode.OK;
    }

    /** Returns normally only if every instance that was listed at the start and is registered at the end has been deployed. */
    void roll(Rollcall rc, Consumer<String> deploy, LongSupplier nanoTime, Predicate<Duration> pause) {
        // No instance is out yet, so the roll does not wait if AWS is unreachable or there are no credentials.
        Listing start = read(rc, failure -> !AwsErrors.code(failure).isEmpty());
        checkAllInService(start);
        // The instances that an earlier run left out come first.
        Set<String> pending = start.ids();
        while (!pending.isEmpty()) {
            Listing now = start.ids().size() > 1
                    ? awaitAnotherInService(rc, pending, nanoTime, pause)
                    : read(rc, failure -> true);
            Optional<String> next = now.next(pending);
            if (next.isEmpty()) {
                warnAboutSkipped(pending, start, now);
                return;
            }
            String id = next.get();
            checkProgram(commandFor(id).get(0));
            // A port keeps its health from the start, so whileOut waits until it is in service again.
            Map<String, Registration> ports = new LinkedHashMap<>();
            Stream.concat(start.ports(id), now.ports(id)).forEach(port -> ports.putIfAbsent(port.member(), port));
            rc.whileOut(rc.withSameServer(List.copyOf(ports.values()), timeout), timeout, () -> deploy.accept(id));
            pending.remove(id);
        }
        try {
            warnAboutSkipped(pending, start, Listing.of(rc, balancer()));
        } catch (RollcallException e) {
            Log.of(balancer())
                    .warn("cannot check for instances that were registered during the roll: " + e.getMessage());
        }
    }

    /**
     * The group at one moment.
     *
     * @param members includes those that an earlier run left out
     * @param takenOut the members that {@code takeOut(instance)} keeps out, which get no turn
     */
    private record Listing(List<String> leftOut, List<Registration> members, List<Registration> takenOut) {
        static Listing of(Rollcall rc, String name) {
            List<String> leftOut =
                    rc.leftOut(name).stream().map(Registration::member).toList();
            List<Registration> all = rc.members(name);
            Predicate<Registration> isTakenOut = one -> one.state() == State.ABSENT && !leftOut.contains(one.member());
            return new Listing(
                    leftOut,
                    all.stream().filter(isTakenOut.negate()).toList(),
                    all.stream().filter(isTakenOut).toList());
        }

        Set<String> ids() {
            return members.stream().map(Registration::id).collect(Collectors.toCollection(LinkedHashSet::new));
        }

        Stream<Registration> ports(String id) {
            return members.stream().filter(member -> member.id().equals(id));
        }

        Optional<String> next(Set<String> pending) {
            return pending.stream().filter(this::isRegisteredOrLeftOut).findFirst();
        }

        boolean isOnlyInstanceInService(String id) {
            return members.stream()
                    .filter(Registration::isHealthy)
                    .map(Registration::id)
                    .collect(Collectors.toSet())
                    .equals(Set.of(id));
        }

        boolean isRegisteredOrLeftOut(String id) {
            return ports(id).anyMatch(port -> port.state() != State.DRAINING || leftOut.contains(port.member()));
        }
    }

    private String balancer() {
        return group.contains("/") ? group : "tg/" + group;
    }

    private Listing read(Rollcall rc, Predicate<RollcallException> isWorthWaiting) {
        long start = System.nanoTime();
        return RetryPolicies.SERVICE.retry(
                failure -> failure.isTransient()
                        && isWorthWaiting.test(failure)
                        && Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) < 0,
                Shutdown.byCode()::sleepUnlessStopped,
                new OutageLog(Log.of(balancer())),
                () -> Listing.of(rc, balancer()));
    }

    /** Reads the group until the next instance is not the only one in service. whileOut would refuse immediately. */
    private Listing awaitAnotherInService(
            Rollcall rc, Set<String> pending, LongSupplier nanoTime, Predicate<Duration> pause) {
        long start = nanoTime.getAsLong();
        for (int polls = 0; ; polls++) {
            Listing now = read(rc, failure -> true);
            Optional<String> last = now.next(pending).filter(now::isOnlyInstanceInService);
            if (last.isEmpty()) {
                return now;
            }
            if (polls == 0) {
                Log.of(balancer()).info("waiting until another instance is in service", "next", last.get());
            }
            if (Duration.ofNanos(nanoTime.getAsLong() - start).compareTo(timeout) >= 0 || !pause.test(POLL_INTERVAL)) {
                throw new RollcallException(
                        ExitCode.TEMPORARY,
                        last.get() + " is the only instance of " + group + " in service, so it was not drained;"
                                + " restore another member, and run the roll again");
            }
        }
    }

    private void checkAllInService(Listing start) {
        if (start.members().isEmpty()) {
            throw new RollcallException(ExitCode.CONFIG, group + " has no members");
        }
        for (Registration member : start.members()) {
            if (!member.isHealthy() && !start.leftOut().contains(member.member())) {
                String when = member.state() == State.DRAINING
                        ? "its drain has ended and no other roll is running"
                        : "it is in service or has been deregistered";
                throw new RollcallException(ExitCode.TEMPORARY, member + ": nothing was done; try again when " + when);
            }
        }
    }

    private static void checkProgram(String program) {
        if (isMissing(program)) {
            String remedy = program.startsWith("-") ? "put options before TARGET_GROUP" : "check its path and its mode";
            throw new RollcallException(
                    ExitCode.TEMPORARY, "cannot start '" + program + "': not found or not executable; " + remedy);
        }
    }

    private static boolean isMissing(String program) {
        String path = program.contains("/") ? "" : System.getenv().getOrDefault("PATH", "/bin:/usr/bin");
        try {
            return Stream.of(path.split(":", -1))
                    .map(folder -> Path.of(folder, program))
                    .noneMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file));
        } catch (InvalidPathException e) {
            // Java cannot look into a folder whose name the locale cannot represent, but the command may be there.
            return false;
        }
    }

    private void warnAboutSkipped(Set<String> pending, Listing start, Listing end) {
        Log log = Log.of(balancer());
        pending.forEach(id -> log.warn("skipped, because it was deregistered during the roll", "member", id));
        end.takenOut().stream()
                .filter(one -> start.ports(one.id()).findAny().isEmpty())
                .forEach(one -> log.warn("skipped, because a script has taken it out", "member", one.id()));
        Set<String> added = end.ids();
        added.removeAll(start.ids());
        added.stream()
                .filter(end::isRegisteredOrLeftOut)
                .forEach(id -> log.warn("skipped, because it was registered during the roll", "member", id));
    }

    private List<String> commandFor(String id) {
        return command.stream().map(word -> word.replace("{}", id)).toList();
    }

    private void deploy(Rollcall rc, String id) {
        try {
            rc.run(commandFor(id).toArray(String[]::new));
        } catch (RollcallException e) {
            throw new RollcallException(ExitCode.TEMPORARY, e.getMessage() + " for " + id, e);
        }
    }
}
