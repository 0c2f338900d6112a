package io.github.rollcall.command.change;

import io.github.rollcall.aws.AwsErrors;
import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.command.names.HostNames;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Scope;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon.Task;
import io.github.rollcall.maintenance.balancer.BalancerName;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.maintenance.cordon.CordonStore;
import io.github.rollcall.maintenance.cordon.RunningScripts;
import io.github.rollcall.maintenance.turn.Preview;
import io.github.rollcall.maintenance.turn.RollTurn;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.internal.members.MemberLists;
import io.github.rollcall.script.internal.members.MemberLists.Entry;
import io.github.rollcall.script.internal.members.ScriptRegistrations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.Retry;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Runs a command for one host of a fleet at a time, while that host is cordoned and drained. It returns normally only if every host that
 * was listed at the start and is registered at the end has had the command. It reads the fleet again before each host. Not thread-safe.
 */
@NullMarked
public final class FleetRoll {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /** Prepares the command for one host. */
    @FunctionalInterface
    public interface Work {
        /**
         * Returns the command, whose {@code toString} describes it. It fails before the host is drained if the command cannot start.
         *
         * @param id the member's instance ID or address
         */
        Runnable forHost(String id, Ec2Instance instance);
    }

    private final ScriptRegistrations registrations;
    private final WaitProgress progress;
    private final ScriptClock clock;
    private final String fleet;
    private final Duration timeout;
    private final Task.Roll task;
    private final Supplier<List<Entry>> members;

    /**
     * Prepares a roll without making a request.
     *
     * @param fleet a result of {@link FleetNames#resolve}
     * @param ofGroup returns the instances that are in service in an Auto Scaling group
     */
    public FleetRoll(
            ScriptRegistrations registrations,
            WaitProgress progress,
            String fleet,
            Duration timeout,
            Function<String, List<String>> ofGroup) {
        this.registrations = registrations;
        this.progress = progress;
        this.fleet = fleet;
        this.timeout = timeout;
        clock = progress.clock();
        boolean isBalancer = BalancerName.isBalancer(fleet);
        task = new Task.Roll(isBalancer ? BalancerName.key(fleet) : fleet);
        members = isBalancer
                ? () -> registrations.entries(fleet)
                : () -> registrations.entriesOfGroup(fleet, ofGroup.apply(fleet));
    }

    /** Rolls the fleet. */
    public void run(Work work) {
        progress.at(fleet);
        // No host is out yet, so the roll does not wait if AWS is unreachable or there are no credentials.
        Predicate<RollcallException> isFromAws =
                failure -> !AwsErrors.code(failure).isEmpty();
        new RunningScripts(registrations.store(), clock)
                .awaitNone(fleet, () -> retry(isFromAws).get(this::otherRolls));
        RollListing start = read(isFromAws);
        start.refusal(fleet).ifPresent(refusal -> {
            throw refusal;
        });
        Set<String> pending = start.ids();
        int hosts = start.ready().size();
        Runnable endLastTurn = () -> {};
        try {
            for (int turn = 1; !pending.isEmpty(); turn++) {
                RollListing now = start.ids().size() > 1 ? awaitAnotherInService(pending) : read(_ -> true);
                Optional<String> next = now.next(pending);
                if (next.isEmpty()) {
                    warnAboutSkipped(pending, start, now);
                    return;
                }
                String id = next.get();
                Ec2Instance instance = instance(id);
                Runnable command = work.forHost(id, instance);
                String position = "host " + turn + " of " + Math.max(turn, hosts);
                Log.of(fleet).info(position + " is " + HostNames.describe(instance));
                progress.at(position);
                endLastTurn = turn(id, start, now).run(command, endLastTurn);
                pending.remove(id);
            }
        } catch (RollcallException e) {
            throw new RollcallException(
                    e.exit(),
                    e.getMessage() + "; the roll has stopped with " + pending.size() + " of "
                            + start.ids().size() + " hosts unfinished, so correct the cause and run it again",
                    e);
        } finally {
            endLastTurn.run();
        }
        try {
            warnAboutSkipped(pending, start, new RollListing(members.get()));
        } catch (RollcallException e) {
            Log.of(fleet).warn("cannot check for instances that were registered during the roll: " + e.getMessage());
        }
    }

    /** Prints the steps of a roll, and returns the reasons for which it would be refused now. It only reads. */
    public List<RollcallException> preview(Work work, PrintStream out) {
        List<RollcallException> refusals = new ArrayList<>();
        otherRolls().forEach(other -> refusals.add(RunningScripts.refusal(fleet, other)));
        RollListing now = new RollListing(members.get());
        now.refusal(fleet).ifPresent(refusals::add);
        boolean isResuming =
                now.entries().stream().anyMatch(entry -> entry.standing() == MemberLists.Standing.RESUMABLE);
        int turn = 0;
        for (String id : now.ids()) {
            Ec2Instance instance = instance(id);
            if (!now.ready().contains(id)) {
                out.println(HostNames.describe(instance) + ": " + now.whySkipped(id));
                continue;
            }
            turn++;
            Preview preview = turn(id, now, now).preview();
            out.println("host " + turn + " of " + now.ready().size() + " is " + HostNames.describe(instance));
            preview.members().forEach(member -> out.println("  drain " + member));
            out.println("  run " + work.forHost(id, instance));
            preview.members().forEach(member -> out.println("  register " + member));
            // The hosts that were left out will serve again before the others have their turn.
            refusals.addAll(isResuming && turn > 1 ? List.of() : preview.refusals());
        }
        return refusals;
    }

    private List<Cordon> otherRolls() {
        CordonStore store = registrations.store();
        return store.region().instances().stream()
                .flatMap(host -> host.cordons().stream())
                .filter(cordon -> cordon.origin().task().equals(task) && store.run(cordon) == Cordon.Run.RUNNING)
                .toList();
    }

    private Ec2Instance instance(String id) {
        return retry(_ -> true).get(() -> registrations.hostIn(fleet, id)).instance();
    }

    private RollTurn turn(String id, RollListing start, RollListing now) {
        if (!BalancerName.isBalancer(fleet)) {
            return registrations.turn(task, id, timeout);
        }
        // A port keeps its health from the start, so the turn ends only when it is in service again.
        Map<String, Registration> ports = new LinkedHashMap<>();
        Stream.concat(start.ports(id).filter(Registration::isHealthy), now.ports(id))
                .forEach(port -> ports.putIfAbsent(port.member(), port));
        Scope scope = BalancerName.hasPort(fleet) ? new Scope.Members() : new Scope.Ports(task.fleet(), id);
        return registrations.turn(
                task, registrations.withSameServer(List.copyOf(ports.values()), timeout), scope, timeout);
    }

    private Retry retry(Predicate<RollcallException> isWorthWaiting) {
        return clock.retry()
                .when(failure -> failure.isTransient() && isWorthWaiting.test(failure))
                .within(timeout)
                .logging(new OutageLog(Log.of(fleet)));
    }

    private RollListing read(Predicate<RollcallException> isWorthWaiting) {
        return new RollListing(retry(isWorthWaiting).get(members));
    }

    /** Reads the fleet until the next host is not the only one in service. Its turn would be refused immediately. */
    private RollListing awaitAnotherInService(Set<String> pending) {
        long start = clock.time().nanoTime();
        while (true) {
            RollListing now = read(_ -> true);
            Optional<String> last =
                    now.next(pending).filter(id -> BalancerName.isBalancer(fleet) && now.isOnlyHostInService(id));
            if (last.isEmpty()) {
                return now;
            }
            clock.waitFor("another host");
            if (now.areAllOthersKeptOut(last.get())
                    || clock.time().since(start).compareTo(timeout) >= 0
                    || !clock.pause().test(POLL_INTERVAL)) {
                throw new RollcallException(
                        ExitCode.TEMPORARY,
                        last.get() + " is the only instance of " + fleet + " in service, so it was not drained"
                                + now.keptOut() + "; restore another member");
            }
        }
    }

    private void warnAboutSkipped(Set<String> pending, RollListing start, RollListing end) {
        Log log = Log.of(fleet);
        pending.forEach(id -> log.warn(end.whySkipped(id), "member", id));
        end.ready().stream()
                .filter(id -> !start.ids().contains(id))
                .forEach(id -> log.warn("skipped, because it was registered during the roll", "member", id));
    }
}
