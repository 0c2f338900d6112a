package io.github.rollcall.command.change;

import io.github.rollcall.aws.internal.Ec2Instance;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.maintenance.roll.RollTerms;
import io.github.rollcall.maintenance.roll.RollWork;
import io.github.rollcall.maintenance.turn.RunningWork;
import io.github.rollcall.script.SimulatedScripts;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.script.SimulatedScripts.RunContext;
import io.github.rollcall.tool.Durations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.StatusLine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import picocli.CommandLine;

/** Runs {@code rollcall roll} on a simulated clock, with callbacks in place of the command and of {@code --ready}. */
public final class SimulatedRoll {
    /** Work that ends when the test completes it. */
    public record Work(CompletableFuture<Optional<RollcallException>> ended) implements RunningWork {
        /** Returns work that has ended, and has failed if the action throws. */
        public static Work of(Runnable action) {
            try {
                action.run();
                return new Work(CompletableFuture.completedFuture(Optional.empty()));
            } catch (RollcallException e) {
                return new Work(CompletableFuture.completedFuture(Optional.of(e)));
            }
        }

        /** Returns work that runs the action after a time, unless it is cancelled. */
        public static Work after(Simulation simulation, Duration time, Runnable action) {
            Work work = new Work(new CompletableFuture<>());
            simulation.after(time, () -> {
                if (!work.ended().isDone()) {
                    work.ended().complete(of(action).ended().join());
                }
            });
            return work;
        }

        @Override
        public void cancel() {
            ended.complete(Optional.of(new RollcallException(ExitCode.TEMPORARY, "SIGTERM")));
        }
    }

    private static final class AllOptions {
        @CommandLine.Mixin
        final ChangeOptions change = new ChangeOptions();

        @CommandLine.Mixin
        final RollOptions roll = new RollOptions();
    }

    private final SimulatedScripts world;
    private String owner = SimulatedScripts.OPERATOR;
    private Function<String, RunningWork> command = _ -> Work.of(() -> {});
    private Function<String, RunningWork> ready = _ -> Work.of(() -> {});
    private Supplier<List<RollWork.JobRun>> jobs = List::of;
    private UnaryOperator<ScriptClock> clock = UnaryOperator.identity();
    private Optional<StatusLine> terminal = Optional.empty();

    public SimulatedRoll(SimulatedScripts world) {
        this.world = world;
    }

    public SimulatedRoll as(String name) {
        owner = name;
        return this;
    }

    /** Sets a command that runs on the roll's own thread. */
    public SimulatedRoll command(Consumer<String> deploy) {
        return starting(id -> Work.of(() -> deploy.accept(id)));
    }

    /** Sets a command that runs beside the roll. */
    public SimulatedRoll starting(Function<String, RunningWork> start) {
        command = start;
        return this;
    }

    /** Sets the result of {@code --ready}, if that option is given. */
    public SimulatedRoll ready(Predicate<String> isReady) {
        return readyAfter(id -> Work.of(() -> {
            if (!isReady.test(id)) {
                throw new RollcallException(ExitCode.TEMPORARY, "it exited with 1");
            }
        }));
    }

    /** Sets attempts of {@code --ready} that run beside the roll. */
    public SimulatedRoll readyAfter(Function<String, RunningWork> start) {
        ready = start;
        return this;
    }

    public SimulatedRoll jobs(Supplier<List<RollWork.JobRun>> runs) {
        jobs = runs;
        return this;
    }

    /** Replaces the clock of the process. */
    public SimulatedRoll clock(UnaryOperator<ScriptClock> replacement) {
        clock = replacement;
        return this;
    }

    public SimulatedRoll terminal(StatusLine line) {
        terminal = Optional.of(line);
        return this;
    }

    public Result run(String fleet, String... words) {
        AllOptions options = new AllOptions();
        new CommandLine(options)
                .registerConverter(Duration.class, Durations::parse)
                .parseArgs(words);
        return world.runProcess(owner, process -> {
            int exit = run(process, fleet, options);
            if (exit != 0) {
                throw new RollcallException(exit, "");
            }
        });
    }

    private int run(RunContext process, String fleet, AllOptions options) {
        ScriptClock own = clock.apply(process.clock());
        FleetCommands commands = new FleetCommands(
                process.aws(), Map.of("XDG_STATE_HOME", "/nonexistent"), options.change, own, terminal, System.out);
        RollTerms terms = commands.terms(fleet, options.roll);
        return commands.roll(terms, work(), new RollDisplay(terms, own.time(), terminal));
    }

    private RollWork work() {
        return new RollWork() {
            @Override
            public void prepare(String id, Ec2Instance instance) {}

            @Override
            public RunningWork command(String id, Ec2Instance instance) {
                return command.apply(id);
            }

            @Override
            public RunningWork ready(String id, Ec2Instance instance) {
                return ready.apply(id);
            }

            @Override
            public List<JobRun> jobs() {
                return jobs.get();
            }
        };
    }
}
