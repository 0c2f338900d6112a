package io.github.rollcall.harness.aws;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.IdentityOptions;
import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.elbpresence.ElbPresenceService;
import io.github.rollcall.elbpresence.targets.TimingOptions;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.lifecycle.HookOptions;
import io.github.rollcall.lifecycle.LeaveOptions;
import io.github.rollcall.lifecycle.Lifecycle;
import io.github.rollcall.loadbalancer.TargetGroupClient.Ref;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Timeline;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntBiFunction;
import java.util.function.ToIntFunction;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the real elb-presence, with all its threads, in a simulation. One object serves any number of instances. */
public final class SimulatedPresence {
    /** This is the default of {@code --aws-retries}. */
    private static final int RETRIES = 2;

    private static final class Options {
        @Option(names = "--elb")
        List<String> elbs = new ArrayList<>();

        @Option(names = "--target-group", split = ",")
        List<String> groups = new ArrayList<>();

        @Option(names = "--remote", description = "Stands for --instance-id on another host.")
        boolean isRemote;

        @Option(names = "--private-ip")
        String privateIp;

        @Option(names = "--everywhere")
        boolean isEverywhere;

        @Mixin
        TimingOptions timing = new TimingOptions();

        @Mixin
        LeaveOptions leave = new LeaveOptions();

        @Mixin
        HookOptions hooks = new HookOptions();
    }

    /** One process. */
    public static final class Run {
        private final Simulation.Host host;
        private final Shutdown shutdown;
        private Integer exitCode;

        private Run(Simulation.Host host) {
            this.host = host;
            this.shutdown = host.shutdown();
        }

        /** Returns the threads and the clock of this process. */
        public Simulation.Host host() {
            return host;
        }

        /** Returns the shutdown of this process. */
        public Shutdown shutdown() {
            return shutdown;
        }

        /** Requests a stop, as SIGTERM does. */
        public void stop() {
            shutdown.request("SIGTERM");
        }

        /** Delivers SIGTERM. Unlike {@link #stop}, this lets a daemon wait for its turn. */
        public void signal() {
            shutdown.signalled("TERM", Log.of("test"));
        }

        /** Ends the process immediately. */
        public void kill() {
            host.kill();
        }

        /** Returns the exit code, or null while the process runs. */
        public Integer exitCode() {
            return exitCode;
        }
    }

    private final Simulation simulation;
    private final StrictAws aws;
    private final Options options = new Options();

    /** Parses the options for targets, timing, notices and hooks, which are separated by spaces. */
    public SimulatedPresence(Simulation simulation, StrictAws aws, String arguments) {
        this.simulation = simulation;
        this.aws = aws;
        options.leave.readEnvironment(Map.of());
        new CommandLine(options)
                .registerConverter(Duration.class, Durations::parse)
                .parseArgs(arguments.split(" ", -1));
    }

    /** Returns the parsed options for timing. */
    public TimingOptions timing() {
        return options.timing;
    }

    /** Starts the daemon on an instance. */
    public Run daemon(ScalingInstance instance) {
        return start(instance, service -> service.run(List.of(), Monitoring.none()));
    }

    /** Starts a mode such as {@link ElbPresenceService#deregisterOnly}. */
    public Run start(ScalingInstance instance, ToIntFunction<ElbPresenceService> mode) {
        return startOther(instance, (lifecycle, run) -> {
            ElbPresenceService service = service(instance, lifecycle, run);
            service.add(options.elbs, options.groups.stream().map(Ref::parse).toList());
            if (options.isEverywhere) {
                service.addEverywhere(
                        CommandLine.populateCommand(new IdentityOptions(), "--instance-id", instance.id()));
            }
            return mode.applyAsInt(service);
        });
    }

    /** Starts another tool with the lifecycle that the options describe. */
    public Run startOther(ScalingInstance instance, ToIntBiFunction<Lifecycle, Run> tool) {
        Run run = new Run(simulation.host());
        run.host.start(instance.id(), () -> {
            run.exitCode = tool.applyAsInt(lifecycle(instance, run), run);
            simulation.after(Duration.ZERO, run::kill);
        });
        return run;
    }

    private Supplier<InstanceIdentity> identity(ScalingInstance instance) {
        return () -> new InstanceIdentity(instance.id(), options.privateIp, StrictAws.REGION, null);
    }

    /** The factories that take a timeline are package-private, so that they do not become part of the API. */
    private Lifecycle lifecycle(ScalingInstance instance, Run run) {
        AwsClients clients = aws.clients(instance.id(), RETRIES);
        Function<String, Optional<String>> metadata = options.isRemote ? path -> Optional.empty() : instance::metadata;
        BooleanSupplier isRemote = () -> options.isRemote;
        try {
            Method factory = HookOptions.class.getDeclaredMethod(
                    "lifecycle",
                    LeaveOptions.class,
                    Function.class,
                    BooleanSupplier.class,
                    Supplier.class,
                    AwsClients.class,
                    Timeline.class);
            factory.setAccessible(true);
            return options.hooks.isEnabled() || options.leave.isEnabled()
                    ? (Lifecycle) factory.invoke(
                            options.hooks, options.leave, metadata, isRemote, identity(instance), clients, run.host)
                    : Lifecycle.none();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the factory of HookOptions has changed", e);
        }
    }

    private ElbPresenceService service(ScalingInstance instance, Lifecycle lifecycle, Run run) {
        try {
            Constructor<ElbPresenceService> constructor = ElbPresenceService.class.getDeclaredConstructor(
                    AwsClients.class,
                    Supplier.class,
                    TimingOptions.class,
                    Shutdown.class,
                    Lifecycle.class,
                    Timeline.class);
            constructor.setAccessible(true);
            return constructor.newInstance(
                    aws.clients(instance.id(), RETRIES),
                    identity(instance),
                    options.timing,
                    run.shutdown,
                    lifecycle,
                    run.host);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the constructors of elb-presence have changed", e);
        }
    }
}
