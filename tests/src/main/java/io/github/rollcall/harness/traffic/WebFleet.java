package io.github.rollcall.harness.traffic;

import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/**
 * Plays a scene on a fleet that was not built for Rollcall: the target group is attached to the Auto Scaling group, its
 * deregistration delay is 300 seconds, and there are no hooks. Each scene has its own AWS account, HAProxy and hosts.
 */
public final class WebFleet {
    private static final String GROUP = "web";

    /** The age of the state that a read of AWS shows. */
    public static final Duration READ_LAG = Duration.ofSeconds(2);

    /** HAProxy removes a new server after one failed check, so each server must pass a check before the scene. */
    static final Duration BEFORE = Haproxy.CHECK_INTERVAL.plusSeconds(1);

    /** Requests continue until the health checks have removed a host that has shut down. */
    static final Duration AFTER = Haproxy.CHECK_INTERVAL.multipliedBy(2).plusSeconds(1);

    /**
     * The result of a scene.
     *
     * @param length the time until every host was in service again or had shut down
     * @param clientLag the longest time by which a request was sent late, which shows how busy the machine was
     * @param exitCodes the exit codes of the daemons that the scene stopped
     */
    public record Result(Losses losses, Duration length, Duration clientLag, List<Integer> exitCodes) {}

    private WebFleet() {}

    /** Starts a fleet, plays the scene in real time while requests arrive, and stops the fleet. */
    public static Result play(Scene scene, Contender contender)
            throws IOException, InterruptedException, ExecutionException {
        try (StrictAws aws = StrictAws.inRealTime().lag(READ_LAG)) {
            Balancer group = aws.targetGroup(GROUP).deregistrationDelay(Duration.ofMinutes(5));
            List<WebHost> hosts = new ArrayList<>();
            try {
                for (int number = 1; number <= scene.hostCount(); number++) {
                    hosts.add(new WebHost(number, aws, GROUP, contender));
                }
                hosts.forEach(WebHost::awaitInService);
                return measure(scene, aws, group, hosts);
            } finally {
                for (WebHost host : hosts) {
                    host.close();
                }
            }
        }
    }

    private static Result measure(Scene scene, StrictAws aws, Balancer group, List<WebHost> hosts)
            throws IOException, InterruptedException, ExecutionException {
        try (Haproxy haproxy = new Haproxy(hosts.stream().collect(Collectors.toMap(WebHost::id, WebHost::port)));
                TargetGroupFollower follower = new TargetGroupFollower(group, haproxy);
                Requests requests = new Requests(haproxy.port())) {
            requests.continueFor(BEFORE);
            long start = System.nanoTime();
            scene.play(aws, hosts, requests);
            Duration length = Duration.ofNanos(System.nanoTime() - start);
            requests.continueFor(AFTER);
            follower.requireRunning();
            return new Result(
                    requests.finish(),
                    length,
                    requests.longestLag(),
                    hosts.stream().flatMap(host -> host.exitCodes().stream()).toList());
        }
    }
}
