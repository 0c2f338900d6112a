package io.github.rollcall.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.command.change.SimulatedRoll;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.maintenance.cordon.ScriptLife;
import io.github.rollcall.script.internal.Clients;
import io.github.rollcall.script.internal.ScriptOptions;
import io.github.rollcall.script.internal.members.ScriptRegistrations;
import io.github.rollcall.tool.RollcallException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs scripts on a simulated clock, with one AWS account. The scripts share nothing else, as if each ran on another computer. */
public final class SimulatedScripts implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofMinutes(10);
    public static final int KILLED = 137;
    public static final String OPERATOR = "operator";

    /** Unwinds a run that was killed. */
    private static final class Kill extends Error {
        private static final long serialVersionUID = 1;
    }

    /** The exit code and the standard error of a run. */
    public record Result(int exit, String err) {}

    /** What one run has instead of a process. */
    public record RunContext(String owner, AwsClients aws, ScriptClock clock) {}

    public final Simulation simulation;
    public final StrictAws aws;
    private final Deque<String> running = new ConcurrentLinkedDeque<>();
    private Optional<Path> recordFiles = Optional.empty();

    public SimulatedScripts() {
        this(1);
    }

    public SimulatedScripts(long seed) {
        simulation = new Simulation(seed);
        aws = new StrictAws(simulation);
    }

    /** Gives the later runs a folder with the files of an earlier release. */
    public void useRecordFiles(Path folder) {
        recordFiles = Optional.of(folder);
    }

    private ScriptRegistrations registrations(RunContext process) {
        return new ScriptRegistrations(process.aws(), process.clock(), () -> recordFiles);
    }

    private Rollcall entryPoint(RunContext process) {
        ScriptOptions options = ScriptOptions.parse(Map.of());
        return new Rollcall(options, new Clients(options, process.aws(), registrations(process)));
    }

    /** Returns an entry point whose end is never observed, as at the shell's prompt. */
    public Rollcall open() {
        return entryPoint(new RunContext(OPERATOR, aws.clients(OPERATOR, 2), SimulatedClock.of(simulation.host())));
    }

    public Result run(Consumer<Rollcall> script) {
        return runAs(OPERATOR, script);
    }

    public Result runAs(String owner, Consumer<Rollcall> script) {
        return runProcess(owner, process -> script.accept(entryPoint(process)));
    }

    /** Makes the check that follows {@code onMaster} on a node that has not run the job. */
    Result checkJob(String job, String self) {
        return runProcess(OPERATOR, process -> registrations(process).checkLeftOutBy(job, self));
    }

    /** Rolls a fleet with a callback in place of the command. */
    public Result roll(String fleet, Duration timeout, Consumer<String> deploy) {
        return rollAs(OPERATOR, fleet, timeout, deploy);
    }

    public Result rollAs(String owner, String fleet, Duration timeout, Consumer<String> deploy) {
        return new SimulatedRoll(this).as(owner).command(deploy).run(fleet, "--timeout=" + timeout.toSeconds());
    }

    public Result runProcess(String owner, Consumer<RunContext> main) {
        Simulation.Host host = simulation.host();
        running.push(owner);
        try (InProcess.Recording log = new InProcess.Recording()) {
            try (ScriptLife life = ScriptLife.begin()) {
                main.accept(new RunContext(owner, aws.clients(owner, 2), SimulatedClock.of(host)));
                life.finish();
                return new Result(0, log.err());
            } catch (RollcallException e) {
                return new Result(e.exit(), log.err() + e.getMessage());
            } catch (Kill _) {
                return new Result(KILLED, log.err());
            } finally {
                Thread.interrupted();
                host.kill();
                running.remove(owner);
                aws.reconnect(owner);
            }
        }
    }

    /** Starts a script at the same time as the test's own, and returns its result when it has ended. */
    public Supplier<Result> start(String owner, Duration delay, Consumer<Rollcall> script) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        simulation.host().start(owner, () -> {
            simulation.sleep(delay);
            result.complete(runAs(owner, script));
        });
        return () -> {
            assertThat(simulation.runUntil(result::isDone, Duration.ofHours(2))).isTrue();
            return result.join();
        };
    }

    /** Ends the innermost run as SIGKILL does. None of its further requests reaches AWS. */
    public void kill() {
        aws.cutOff(running.element());
        throw new Kill();
    }

    @Override
    public void close() {
        aws.close();
        simulation.close();
    }
}
