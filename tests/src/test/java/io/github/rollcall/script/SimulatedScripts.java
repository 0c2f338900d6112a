package io.github.rollcall.script;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.aws.internal.InstanceAddresses;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.script.internal.traffic.ScriptLife;
import io.github.rollcall.script.internal.traffic.ScriptRegistrations;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Runs scripts one after another on a simulated clock, with one AWS account and one state folder. */
final class SimulatedScripts implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(10);
    static final int KILLED = 137;

    /** Ends a run as SIGKILL does. The code under test makes no request and writes no file while an Error passes. */
    static final class Kill extends Error {
        private static final long serialVersionUID = 1;
    }

    /** The exit code and the standard error of a run. */
    record Result(int exit, String err) {}

    final Simulation simulation;
    final StrictAws aws;
    final Map<String, InstanceAddresses.Listed> hosts = new HashMap<>();
    private final Path state;
    private AwsClients clients;
    final AtomicInteger deniedLookups = new AtomicInteger();
    private volatile Optional<RollcallException> ec2Failure = Optional.empty();

    SimulatedScripts(Path state) {
        this(state, 1);
    }

    SimulatedScripts(Path state, long seed) {
        this.state = state;
        simulation = new Simulation(seed);
        aws = new StrictAws(simulation);
        clients = aws.clients("script", 2);
    }

    /** Makes later runs call this account over HTTP with this access key. */
    void useKey(String id) {
        connect(Map.of(
                "AWS_ACCESS_KEY_ID", id,
                "AWS_SECRET_ACCESS_KEY", "test",
                "AWS_CONFIG_FILE", "/dev/null",
                "AWS_SHARED_CREDENTIALS_FILE", "/dev/null",
                "AWS_EC2_METADATA_DISABLED", "true"));
    }

    private void connect(Map<String, String> variables) {
        clients = new AwsClients(
                new AwsClients.Settings(StrictAws.REGION, aws.url(), Duration.ofMinutes(1), 0),
                new InstanceMetadataClient(variables),
                variables);
    }

    /** Returns the entry point of a new run. */
    ScriptRegistrations open() {
        return new ScriptRegistrations(clients, this::host, SimulatedClock.of(simulation.host()), state);
    }

    private Optional<InstanceAddresses.Listed> host(String id) {
        if (ec2Failure.isPresent()) {
            deniedLookups.incrementAndGet();
            throw ec2Failure.get();
        }
        return Optional.ofNullable(hosts.get(id));
    }

    /** Makes every later lookup of an instance fail. */
    void denyEc2() {
        ec2Failure = Optional.of(new RollcallException(ExitCode.REFUSED, "ec2:DescribeInstances is denied"));
    }

    /** Makes EC2 throttle every later lookup of an instance. */
    void throttleEc2() {
        ec2Failure = Optional.of(new RollcallException(ExitCode.TEMPORARY, "throttled by AWS"));
    }

    /** Selects a profile whose configuration stays the same, and whose process now prints this key. */
    void useProfile(Path folder, String id) throws IOException {
        Path keys = Files.writeString(
                folder.resolve("keys"),
                "{\"Version\": 1, \"AccessKeyId\": \"" + id + "\", \"SecretAccessKey\": \"test\"}");
        Path config = Files.writeString(folder.resolve("config"), "[default]\ncredential_process = cat " + keys + "\n");
        // Without AWS_PROFILE, the key in the variables of this process would apply.
        connect(Map.of(
                "AWS_PROFILE", "default",
                "AWS_CONFIG_FILE", config.toString(),
                "AWS_SHARED_CREDENTIALS_FILE", "/dev/null",
                "AWS_EC2_METADATA_DISABLED", "true"));
    }

    Result run(Consumer<ScriptRegistrations> script) {
        try (InProcess.Recording log = new InProcess.Recording()) {
            try (ScriptLife life = ScriptLife.begin("script.jsh", List.of())) {
                script.accept(open());
                life.finish();
                return new Result(0, log.err());
            } catch (RollcallException e) {
                return new Result(e.exit(), log.err() + e.getMessage());
            } catch (Kill e) {
                return new Result(KILLED, log.err());
            } finally {
                Thread.interrupted();
            }
        }
    }

    @Override
    public void close() {
        aws.close();
        simulation.close();
    }
}
