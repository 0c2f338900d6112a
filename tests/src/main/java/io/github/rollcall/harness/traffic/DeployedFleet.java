package io.github.rollcall.harness.traffic;

import io.github.rollcall.harness.Programs;
import io.github.rollcall.harness.Servers;
import io.github.rollcall.harness.ToolRunner;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/** Deploys a release to a fleet while requests arrive. Nothing of Rollcall runs on the hosts. */
public final class DeployedFleet {
    /** The name of the target group. */
    public static final String GROUP = "web";

    private static final int REQUESTS_PER_SECOND = 10;
    private static final Duration PATIENCE = Duration.ofMinutes(44);

    /** A tool that deploys to all hosts. */
    public interface Deployer {
        /**
         * Returns the tool's command.
         *
         * @param program deploys to the host whose ID is its argument
         * @param home a folder for the tool's files
         */
        ToolRunner command(List<String> hosts, Path program, Path home) throws IOException;
    }

    private DeployedFleet() {}

    /**
     * Starts a fleet, runs the deployer in real time, and stops the fleet. It throws unless each host has had one deployment.
     *
     * @param commands the duration of each deployment, in the order in which they start. The fleet has that many hosts.
     */
    public static WebFleet.Result play(Duration delay, List<Duration> commands, Deployer deployer)
            throws IOException, InterruptedException, ExecutionException {
        Path home = Files.createTempDirectory("rollcall-deployer");
        Map<String, WebServer> servers = new TreeMap<>();
        try (StrictAws aws = StrictAws.inRealTime().lag(WebFleet.READ_LAG);
                Deployments deployments = new Deployments(servers, commands)) {
            Balancer group = aws.targetGroup(GROUP).deregistrationDelay(delay);
            for (int number = 1; number <= commands.size(); number++) {
                String id = "i-%017d".formatted(number);
                aws.instance(id).addresses("10.0.0." + number);
                group.with(id);
                servers.put(id, new WebServer());
            }
            List<String> hosts = List.copyOf(servers.keySet());
            Path program = home.resolve("deploy");
            Programs.write(program, deployments.program());
            WebFleet.Result result =
                    measure(deployer.command(hosts, program, home).aws(aws.url()), group, servers);
            if (!deployments.finished().equals(hosts) || group.registered().size() != hosts.size()) {
                throw new IllegalStateException(
                        "deployed to " + deployments.finished() + ", and left registered " + group.registered());
            }
            return result;
        } finally {
            for (WebServer server : servers.values()) {
                server.close();
            }
            Servers.delete(home);
        }
    }

    private static WebFleet.Result measure(ToolRunner deployer, Balancer group, Map<String, WebServer> servers)
            throws IOException, InterruptedException, ExecutionException {
        Map<String, Integer> ports = servers.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, one -> one.getValue().port()));
        try (Haproxy haproxy = new Haproxy(ports);
                TargetGroupFollower follower = new TargetGroupFollower(group, haproxy);
                Requests requests = new Requests(haproxy.port(), REQUESTS_PER_SECOND)) {
            requests.continueFor(WebFleet.BEFORE);
            long start = System.nanoTime();
            try (ToolRunner.Run run = deployer.start()) {
                if (run.exit(PATIENCE) != 0) {
                    throw new IllegalStateException("the deployment failed: " + run);
                }
            }
            Duration length = Duration.ofNanos(System.nanoTime() - start);
            requests.continueFor(WebFleet.AFTER);
            follower.requireRunning();
            return new WebFleet.Result(requests.finish(), length, requests.longestLag(), List.of());
        }
    }
}
