package io.github.rollcall.harness.traffic;

import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;

/**
 * An instance with a web server and a contender's daemon. As with {@code elb-presence@.service}, the daemon starts after the
 * server, and the server stops after the daemon has exited. If the server is the daemon's command, the daemon starts and stops it.
 */
final class WebHost implements AutoCloseable {
    /** The time for which a restarting server refuses connections. */
    private static final Duration SERVER_RESTART = Duration.ofSeconds(3);

    /** If the daemon fails during a restart, the unit's first {@code ExecStopPost=} waits this long. */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(5);

    private static final Duration SPOT_NOTICE = Duration.ofMinutes(2);

    private final Balancer group;
    private final MetadataServer metadata;
    private final ScalingInstance instance;
    private final WebServer server = new WebServer();
    private final String invocation =
            "%08x%024x".formatted(ProcessHandle.current().pid(), server.port());
    private final Path restartMark = Path.of("/run/rollcall-restart-" + invocation);
    private final Optional<ServerCommand> serverCommand;
    private final Optional<ToolCommand> command;
    private final List<Integer> exitCodes = new CopyOnWriteArrayList<>();
    private volatile Optional<ToolRun> daemon;

    /** Starts a host that its Auto Scaling group has already registered. Both groups have the same name. */
    WebHost(int number, StrictAws aws, String groupName, Contender contender) throws IOException {
        String id = "i-%017x".formatted(number);
        group = aws.targetGroup(groupName).with(id);
        metadata = MetadataServer.of(id, "10.0.0." + number);
        instance = aws.group(groupName).instance(id).on(metadata);
        serverCommand =
                contender.runsServer() ? Optional.of(new ServerCommand(server, SERVER_RESTART)) : Optional.empty();
        command = contender
                .daemon()
                .map(tool -> tool.aws(aws.url())
                        .args(serverCommand.map(ServerCommand::arguments).orElse(new String[0]))
                        .on(metadata)
                        .env("TARGET_GROUP", groupName)
                        .env("INVOCATION_ID", invocation)
                        .env("HOST_ID", id));
        daemon = command.map(ToolCommand::start);
    }

    String id() {
        return instance.id();
    }

    int port() {
        return server.port();
    }

    List<Integer> exitCodes() {
        return List.copyOf(exitCodes);
    }

    /** Restarts the server. Like {@code systemctl restart}, it returns before the host is in service again. */
    WebHost restart(Requests requests) throws IOException, InterruptedException {
        if (!stopDaemon()) {
            Thread.sleep(PAUSE_AFTER_FAILURE.toMillis());
        }
        if (serverCommand.isEmpty()) {
            server.stop();
            requests.continueFor(SERVER_RESTART);
            server.startAgain();
        }
        daemon = command.map(ToolCommand::start);
        return this;
    }

    /** Reports every later stop as a restart, with the file that the unit creates. This needs root. */
    void reportRestarts() throws IOException {
        Files.writeString(restartMark, "");
    }

    void awaitInService() {
        daemon.ifPresent(run -> run.awaitSaid(": ready", 1));
        Awaitility.await(id() + " in service").until(() -> group.state(id()) == Balancer.State.HEALTHY);
    }

    /** Issues a Spot notice, and shuts down when it expires. Without Capacity Rebalancing, Auto Scaling ignores the notice. */
    void interruptSpot() throws IOException, InterruptedException {
        metadata.spotNotice("terminate", Instant.now().plus(SPOT_NOTICE));
        Thread.sleep(SPOT_NOTICE.toMillis());
        shutDown();
    }

    /** Does what Auto Scaling does with an attached target group: it deregisters the host, waits for the delay, and shuts down. */
    void scaleIn() throws IOException, InterruptedException {
        instance.terminateAfter(group.deregistrationDelay());
        group.deregister(new Member(id(), null));
        Thread.sleep(group.deregistrationDelay().toMillis());
        shutDown();
    }

    private void shutDown() throws IOException {
        stopDaemon();
        server.stop();
    }

    /** Returns false if the daemon has exited with an error. */
    private boolean stopDaemon() {
        Optional<Integer> exitCode = daemon.map(run -> {
            run.signal("TERM");
            // A host that waits for its turn can need longer than ToolRun.exit allows.
            Awaitility.await(id() + " has stopped")
                    .atMost(ToolRunner.LONG_PATIENCE)
                    .until(() -> !run.isAlive());
            return run.exit();
        });
        exitCode.ifPresent(exitCodes::add);
        return exitCode.orElse(0) == 0;
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(restartMark);
        // A daemon in this process cannot be killed. Without a delay, it exits quickly.
        group.deregistrationDelay(Duration.ZERO);
        try (ServerCommand _ = serverCommand.orElse(null);
                server;
                metadata) {
            daemon.ifPresent(run -> {
                run.close();
                run.exit();
            });
        }
    }
}
