package io.github.rollcall.harness.traffic;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import com.google.common.util.concurrent.Uninterruptibles;
import io.github.rollcall.etcd.EtcdConnection;
import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Replaces ten members with ten new ones, whose servers start late. Each server takes a third of all requests at most, so the
 * requests fail if too few members remain.
 */
public final class ReplacedFleet {
    /** The name of the scene in a table. */
    public static final String TITLE = "ten new keys, then ten deletions";

    private static final String FOLDER = "/lbManager/alb/us-east-1/web/multiple/";
    private static final List<String> OLD = hosts(100);
    private static final List<String> NEW = hosts(200);
    private static final int CAPACITY = 10;
    private static final Duration BETWEEN_COMMANDS = Duration.ofMillis(200);
    private static final Duration STARTUP = Duration.ofSeconds(15);

    private ReplacedFleet() {}

    private static List<String> hosts(int first) {
        return IntStream.range(first, first + 10).mapToObj("i-%017d"::formatted).toList();
    }

    /** Plays the scene. Without lbmanager, an operator makes the calls, and waits for the health checks. */
    public static WebFleet.Result play(Optional<ToolCommand> lbmanager)
            throws IOException, InterruptedException, ExecutionException {
        try (Closer closer = Closer.create();
                StrictAws aws = StrictAws.inRealTime().lag(Duration.ofSeconds(2));
                EtcdServer server = EtcdServer.start();
                EtcdConnection etcd = server.connect()) {
            Map<String, WebServer> servers = new HashMap<>();
            for (String id : List.of(OLD, NEW).stream().flatMap(List::stream).toList()) {
                WebServer web = new WebServer();
                closer.register(web::close);
                web.limitTo(CAPACITY);
                servers.put(id, web);
            }
            Haproxy haproxy = new Haproxy(Maps.transformValues(servers, WebServer::port));
            closer.register(haproxy::close);
            for (String id : NEW) {
                haproxy.cut(id);
                servers.get(id).stop();
            }
            // HAProxy must not send requests to a new server that it last saw running.
            Uninterruptibles.sleepUninterruptibly(Haproxy.CHECK_INTERVAL.multipliedBy(2));
            Balancer group =
                    aws.targetGroup("web").with(OLD.toArray(String[]::new)).deregistrationDelay(Duration.ofMinutes(5));
            OLD.forEach(id -> server.put(FOLDER + id, ""));
            Optional<ToolRun> daemon = lbmanager.map(tool -> tool.aws(aws.url())
                    .env("ETCDCTL_ENDPOINTS", server.url().toString())
                    .start());
            daemon.ifPresent(run -> closer.register(run::close));
            try (TargetGroupFollower follower = new TargetGroupFollower(group, haproxy, NEW.toArray(String[]::new))) {
                daemon.ifPresent(run -> run.awaitSaid(": ready", 1));
                Runnable startServers =
                        () -> startLate(NEW.stream().map(servers::get).toList());
                Runnable replace = daemon.isPresent()
                        ? () -> replaceKeys(etcd, startServers)
                        : () -> replaceByHand(group, startServers);
                WebFleet.Result result = ManagedFleet.measure(haproxy, follower, replace, daemon);
                if (group.registered().stream().anyMatch(member -> OLD.contains(member.id()))) {
                    throw new IllegalStateException("old members are still registered: " + group.registered());
                }
                return result;
            }
        }
    }

    private static void replaceKeys(EtcdConnection etcd, Runnable startServers) {
        for (String id : NEW) {
            etcd.transaction().put(FOLDER + id, "").commit();
            Uninterruptibles.sleepUninterruptibly(BETWEEN_COMMANDS);
        }
        for (String id : OLD) {
            etcd.transaction().delete(FOLDER + id).commit();
            Uninterruptibles.sleepUninterruptibly(BETWEEN_COMMANDS);
        }
        startServers.run();
    }

    private static void replaceByHand(Balancer group, Runnable startServers) {
        NEW.forEach(id -> group.register(new Member(id, null)));
        startServers.run();
        Awaitility.await("the new members in service")
                .atMost(Duration.ofMinutes(1))
                .until(() -> NEW.stream().allMatch(id -> group.state(id) == Balancer.State.HEALTHY));
        OLD.forEach(id -> group.deregister(new Member(id, null)));
    }

    private static void startLate(List<WebServer> servers) {
        Uninterruptibles.sleepUninterruptibly(STARTUP);
        try {
            for (WebServer server : servers) {
                server.startAgain();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
