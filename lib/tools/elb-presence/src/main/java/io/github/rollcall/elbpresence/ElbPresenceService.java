package io.github.rollcall.elbpresence;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.elbpresence.daemon.PresenceDaemon;
import io.github.rollcall.elbpresence.daemon.PresenceMonitor;
import io.github.rollcall.elbpresence.registration.RegisterCommand;
import io.github.rollcall.elbpresence.registration.StatusCommand;
import io.github.rollcall.elbpresence.registration.StatusFormat;
import io.github.rollcall.elbpresence.registration.TargetSet;
import io.github.rollcall.elbpresence.targets.AddressLookup;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.lifecycle.Presence;
import io.github.rollcall.lifecycle.internal.LeavePolicy;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.lifecycle.internal.ServiceSequence;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Timeline;
import io.github.rollcall.tool.internal.Wakeup;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps this instance in load balancers and target groups, or registers or deregisters it once. Add the targets, and
 * then call one of the methods that return an exit code. Not thread-safe.
 */
@NullMarked
public final class ElbPresenceService {
    private final AwsClients aws;
    private final TimingOptions timing;
    private final Shutdown shutdown;
    private final Lifecycle lifecycle;
    private final Timeline timeline;
    private final TargetSet targets;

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
        this.targets = new TargetSet(aws, identity, timing.variables(), timeline);
        this.timing = timing;
        this.shutdown = shutdown;
        this.lifecycle = lifecycle;
    }

    /** Adds classic load balancers and target groups. Groups in different regions may have the same name. */
    public void add(List<String> names, List<TargetGroupClient.Ref> groups) {
        targets.add(names, groups);
    }

    /**
     * Makes {@link #deregisterOnly} and {@link #printStatus} cover every load balancer and target group of the region that has this
     * instance. Unless the options name the instance or its address, the search includes the addresses of all network interfaces of this host.
     */
    public void addEverywhere(IdentityOptions identity) {
        targets.addEverywhere(() -> AddressLookup.vpc(identity), AddressLookup.of(aws, identity, timeline));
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
        PresenceDaemon daemon = new PresenceDaemon(targets, timing, command, shutdown, lifecycle, monitoring, timeline);
        try (monitoring) {
            monitoring.start(new PresenceMonitor(daemon, lifecycle, aws.calls(), shutdown, targets.changes()));
            return daemon.run();
        }
    }

    /**
     * Registers the instance, unless a notice or a cordon applies. With {@code --wait}, also waits until it is in service and then
     * completes the launch hook.
     *
     * @return the highest exit code of all targets
     */
    public int registerOnly() {
        return new RegisterCommand(targets, timing, shutdown, lifecycle, timeline).run();
    }

    /**
     * Deregisters the instance, waits for the drain and the linger, and completes a waiting termination hook. The hook
     * is not completed if the instance may still be registered.
     *
     * @return the highest exit code of all targets
     */
    public int deregisterOnly() {
        LeavePolicy policy = timing.ofOneStep()
                .policy(timing.stopTimeout, LeavePolicy.LONGEST_DRAIN, lifecycle.hasTerminationHook());
        return new ServiceSequence(lifecycle, policy, shutdown, new Wakeup(timeline), Log.of("elb-presence"))
                .leaveOnce(targets::routes);
    }

    /**
     * Prints the targets that {@link #deregisterOnly} would leave.
     *
     * @return the highest exit code of all targets, and of the search
     */
    public int dryRunDeregistration() {
        System.out.println("would deregister from all of these:");
        return printStatus();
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
        System.out.println(
                switch (lifecycle.readOnce(shutdown)) {
                    case Presence.Absent absent ->
                        "would stay out of all of these" + then + "; the instance is " + absent.describe() + ":";
                    case Presence.Present() ->
                        "would register with all of these"
                                + (targets.cordons()
                                                .inForce(Period.endless(timeline))
                                                .isEmpty()
                                        ? ""
                                        : " that are not cordoned")
                                + then + ":";
                });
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
        return new StatusCommand(targets, timing).run(StatusFormat.TABLE);
    }

    /**
     * Prints the result of {@link #printStatus} as JSON.
     *
     * @return the highest exit code of all targets
     */
    public int printStatusAsJson() {
        return new StatusCommand(targets, timing).run(StatusFormat.JSON);
    }
}
