package io.github.rollcall.elbpresence;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.polling.Polling;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.elbpresence.TargetDeparture.Limits;
import io.github.rollcall.elbpresence.TargetDeparture.Result;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.Progress;
import io.github.rollcall.lifecycle.internal.Timeline;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.MembershipSearch;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.OutageLog;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.TextTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps this instance in load balancers and target groups, or registers or deregisters it once. Add the targets, and
 * then call one of the methods that return an exit code. Not thread-safe.
 */
@NullMarked
public final class ElbPresenceService {
    private final Log log = Log.of("elb-presence");
    private final AwsClients aws;
    private final Supplier<InstanceIdentity> identity;
    private final TimingOptions timing;
    private final Shutdown shutdown;
    private final Lifecycle lifecycle;
    private final Timeline timeline;
    private final ChangeHistory changes = new ChangeHistory();
    private final OtherPorts otherPorts = new OtherPorts();
    private final Map<String, Target> targetsByLabel = new LinkedHashMap<>();
    private Optional<MembershipSearch> search = Optional.empty();

    /**
     * Creates a service that ignores the instance's lifecycle. It has no targets and makes no call yet.
     *
     * @param identity is called when the instance is first needed, and again if it throws
     */
    public ElbPresenceService(
            AwsClients aws, Supplier<InstanceIdentity> identity, TimingOptions timing, Shutdown shutdown) {
        this(aws, identity, timing, shutdown, Lifecycle.none());
    }

    /**
     * Creates a service that follows the instance's lifecycle. It has no targets and makes no call yet.
     *
     * @param identity is called when the instance is first needed, and again if it throws
     * @param lifecycle is started and closed by this service
     */
    public ElbPresenceService(
            AwsClients aws,
            Supplier<InstanceIdentity> identity,
            TimingOptions timing,
            Shutdown shutdown,
            Lifecycle lifecycle) {
        this(aws, identity, timing, shutdown, lifecycle, Timeline.system());
    }

    /** Creates a service on the given timeline, which a simulation replaces. */
    ElbPresenceService(
            AwsClients aws,
            Supplier<InstanceIdentity> identity,
            TimingOptions timing,
            Shutdown shutdown,
            Lifecycle lifecycle,
            Timeline timeline) {
        this.timeline = timeline;
        this.aws = aws;
        this.identity = identity;
        this.timing = timing;
        this.shutdown = shutdown;
        this.lifecycle = lifecycle;
    }

    /** Adds classic load balancers and target groups. Groups in different regions may have the same name. */
    public void add(List<String> names, List<TargetGroupClient.Ref> groups) {
        names.forEach(name -> add("elb/" + name, () -> ClassicLoadBalancer.named(aws, name)));
        for (TargetGroupClient.Ref group : groups) {
            String label = "tg/" + group + (group.region() == null ? "" : "@" + group.region());
            otherPorts.add(add(label, () -> TargetGroupClient.find(aws, group)), group);
        }
    }

    private Target add(String label, Supplier<LoadBalancer> finder) {
        return targetsByLabel.computeIfAbsent(label, key -> new Target(label, finder, identity, changes, timeline));
    }

    /**
     * Makes {@link #deregisterOnly} and {@link #printStatus} cover every load balancer and target group of the region
     * that has this instance, on any port.
     *
     * @param vpc returns the ID of the instance's VPC if it is known; other VPCs can use the same addresses
     */
    public void addEverywhere(Supplier<Optional<String>> vpc) {
        search = Optional.of(new MembershipSearch(aws, identity, vpc));
    }

    /**
     * Registers the instance and keeps it present until a stop is requested or the command exits, then deregisters it.
     *
     * @param command the command to run meanwhile, or an empty list
     * @return the exit code
     */
    public int run(List<String> command, Monitoring monitoring) {
        // These signals are meant for a command, and must not kill this process.
        shutdown.forwardSignals(name -> {}, "USR1", "USR2");
        PresenceDaemon daemon = new PresenceDaemon(
                List.copyOf(targetsByLabel.values()), otherPorts, timing, shutdown, lifecycle, monitoring, timeline);
        try (monitoring) {
            monitoring.start(new PresenceMonitor(daemon, lifecycle, aws.calls(), shutdown, changes));
            return daemon.run(command);
        }
    }

    /**
     * Registers the instance, unless a notice applies. With {@code --wait}, also waits until it is in service and then
     * completes the launch hook.
     *
     * @return the highest exit code of all targets
     */
    public int registerOnly() {
        Duration wait = timing.serviceTimeout;
        lifecycle.start(shutdown, presence -> {});
        if (lifecycle.presence() instanceof Presence.Absent absent) {
            log.info("not registering: the instance is " + absent.describe());
            lifecycle.close();
            return wait == null ? ExitCode.OK : ExitCode.TEMPORARY;
        }
        int code = forEachTarget(target -> wait == null ? register(target) : registerAndWait(target, wait));
        if (wait != null && code == ExitCode.OK) {
            lifecycle.report(Progress.IN_SERVICE);
        }
        return Math.max(code, finishHooks(wait == null ? Duration.ZERO : wait));
    }

    private int register(Target target) {
        target.register(Period.last(shutdown));
        return ExitCode.OK;
    }

    private int registerAndWait(Target target, Duration within) {
        TargetRegistration registration = new TargetRegistration(target, timing, Period.until(shutdown));
        registration.keepUntilInService(within);
        if (registration.isConfirmedInService()) {
            return ExitCode.OK;
        }
        Failure failure = registration.failure();
        String health = target.health().words() + (target.isInService() ? ", to be confirmed" : "");
        String outcome = registration.hasFailedPermanently()
                ? "cannot be registered"
                : "not in service in " + Durations.format(within);
        target.log().error(outcome, "last", failure == null ? health : failure.message());
        return failure == null || failure.why().isTransient()
                ? ExitCode.TEMPORARY
                : failure.why().exit();
    }

    /**
     * Deregisters the instance, waits for the drain and the linger, and completes a waiting termination hook. The hook
     * is not completed if the instance may still be registered.
     *
     * @return the highest exit code of all targets
     */
    public int deregisterOnly() {
        if (lifecycle.hasTerminationHook()) {
            lifecycle.start(shutdown, presence -> {});
        }
        List<TargetDeparture> departures = new ArrayList<>();
        TargetTasks tasks = new TargetTasks(timeline);
        int searchCode = findTargets(target -> {
            TargetDeparture departure = new TargetDeparture(target, otherPorts);
            departures.add(departure);
            tasks.start(target, () -> deregister(departure));
        });
        int code = Math.max(searchCode, tasks.worstExitCode());
        if (lifecycle.isHeldByTerminationHook() && departures.stream().anyMatch(TargetDeparture::hasSkippedDrain)) {
            // The scale-in began after this command had started.
            departures.forEach(departure -> tasks.start(departure.target(), () -> deregister(departure)));
            code = Math.max(searchCode, tasks.worstExitCode());
        }
        if (!timing.linger.isZero() && departures.stream().anyMatch(TargetDeparture::isDeregistered)) {
            log.info("lingering", "for", timing.linger);
            shutdown.sleep(timing.linger);
        }
        if (!lifecycle.hasTerminationHook()) {
            return code;
        }
        if (searchCode == ExitCode.OK && departures.stream().allMatch(departure -> departure.isOut(lifecycle))) {
            lifecycle.report(Progress.OUT);
        }
        return Math.max(code, finishHooks(TimingOptions.LONGEST_DRAIN));
    }

    private int deregister(TargetDeparture departure) {
        long retryUntil = shutdown.nanoTime() + timing.stopTimeout.toNanos();
        Result result = departure.leave(
                Period.last(shutdown),
                new Limits(
                        retryUntil,
                        timing.drainLimit(lifecycle),
                        Optional.empty(),
                        lifecycle::isHeldByTerminationHook));
        if (result instanceof Result.NothingToLeave nothing) {
            // A name that does not exist is probably mistyped. A target that the search found was deleted since.
            if (search.isEmpty()) {
                throw nothing.why();
            }
            return ExitCode.OK;
        }
        if (result instanceof Result.NotDeregistered failed) {
            return failed.why().isTransient()
                    ? ExitCode.TEMPORARY
                    : failed.why().exit();
        }
        if (departure.hasSkippedDrain() || result instanceof Result.NotDrained) {
            otherPorts.check(departure.target());
        }
        return result instanceof Result.Left ? ExitCode.OK : ExitCode.TEMPORARY;
    }

    private int finishHooks(Duration patience) {
        return lifecycle.finish(patience) ? ExitCode.OK : ExitCode.TEMPORARY;
    }

    /**
     * Prints what would be done and the table of {@link #printStatus}, and checks the lifecycle hooks.
     *
     * @param command the command that would be run, or an empty list
     * @return the highest exit code of all targets
     * @throws RollcallException if a lifecycle hook cannot be used
     */
    public int dryRunRegistration(List<String> command) {
        String then = command.isEmpty() ? "" : " and run " + String.join(" ", command);
        if (lifecycle.readOnce(shutdown) instanceof Presence.Absent absent) {
            System.out.println(
                    "would stay out of all of these" + then + "; the instance is " + absent.describe() + ":");
        } else {
            System.out.println("would register with all of these" + then + ":");
        }
        int code = printStatus();
        lifecycle.checkHooks();
        return code;
    }

    /**
     * Prints a table of the targets and this instance's health.
     *
     * @return the highest exit code of all targets
     */
    public int printStatus() {
        Map<Target, String> errors = new ConcurrentHashMap<>();
        int searchCode = findTargets(target -> {});
        int code = forEachTarget(target -> {
            try {
                if (target.refreshHealth().state() == State.ABSENT) {
                    otherPorts.check(target);
                }
                return ExitCode.OK;
            } catch (RollcallException e) {
                errors.put(target, String.valueOf(e.getMessage()));
                throw e;
            }
        });
        TextTable table = new TextTable("TARGET", "MEMBER", "STATE", "AWS SAYS");
        for (Target target : targetsByLabel.values()) {
            String error = errors.get(target);
            String state = error == null ? target.health().state().words() : "";
            table.row(
                    target.label(),
                    target.member(),
                    state,
                    error == null ? target.health().words() : error);
        }
        System.out.print(table);
        return Math.max(code, searchCode);
    }

    private int forEachTarget(ToIntFunction<Target> action) {
        TargetTasks tasks = new TargetTasks(timeline);
        targetsByLabel.values().forEach(target -> tasks.start(target, () -> action.applyAsInt(target)));
        return tasks.worstExitCode();
    }

    /** Passes on the named targets, then each target that the search finds, and returns the search's exit code. */
    private int findTargets(Consumer<Target> found) {
        targetsByLabel.values().forEach(found);
        return search.map(everywhere -> searchUntilComplete(everywhere, found)).orElse(ExitCode.OK);
    }

    private int searchUntilComplete(MembershipSearch everywhere, Consumer<Target> found) {
        long giveUpAt = shutdown.nanoTime() + timing.stopTimeout.toNanos();
        Polling polling = Polling.ofChanges(timeline::random);
        try {
            new Persistence(Period.last(shutdown), polling, new OutageLog(log))
                    .retry(RollcallException::isTransient, giveUpAt, lifecycle::isHeldByTerminationHook, () -> {
                        everywhere.resume((label, loadBalancer) -> {
                            if (!targetsByLabel.containsKey(label)) {
                                found.accept(add(label, () -> loadBalancer));
                            }
                        });
                        return true;
                    });
        } catch (RollcallException e) {
            log.error("the search is incomplete; the instance may still be registered: " + e.getMessage());
            return e.isTransient() ? ExitCode.TEMPORARY : e.exit();
        }
        if (identity.get().privateIp() == null) {
            log.warn("target groups of type ip were not searched because the instance's address is unknown;"
                    + " add --private-ip");
        }
        if (targetsByLabel.isEmpty()) {
            log.info("the instance is in no load balancer or target group of this region");
        }
        return ExitCode.OK;
    }
}
