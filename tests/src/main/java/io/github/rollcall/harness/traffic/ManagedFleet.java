package io.github.rollcall.harness.traffic;

import io.github.rollcall.harness.EtcdServer;
import io.github.rollcall.harness.ToolCommand;
import io.github.rollcall.harness.ToolRun;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.awaitility.Awaitility;

/** Adds a member to a target group in which another member was registered by hand, with or without lbmanager. */
public final class ManagedFleet {
    private static final String OLD = "i-00000000000000001";
    private static final String NEW = "i-00000000000000002";
    private static final Duration BEFORE = Haproxy.CHECK_INTERVAL.plusSeconds(1);
    private static final Duration AFTER = Duration.ofSeconds(30);

    /** The way in which the new member is added. */
    public enum Change {
        /** The new member replaces the old one. */
        SWITCH("switch of a member of class single", "single"),
        /** The new member joins the old one, but its server is not running yet. */
        FIRST_KEY("first key beside a member without a key", "multiple");

        private final String title;
        private final String memberClass;

        Change(String title, String memberClass) {
            this.title = title;
            this.memberClass = memberClass;
        }

        /** Returns the name of the change in a table. */
        public String title() {
            return title;
        }
    }

    private ManagedFleet() {}

    /** Makes the change while requests arrive. Without lbmanager, an operator makes the calls, and waits for the health checks. */
    public static WebFleet.Result play(Change change, Optional<ToolCommand> lbmanager)
            throws IOException, InterruptedException, ExecutionException {
        try (StrictAws aws = StrictAws.inRealTime().lag(Duration.ofSeconds(2));
                EtcdServer etcd = EtcdServer.start();
                WebServer oldServer = new WebServer();
                WebServer newServer = new WebServer();
                Haproxy haproxy = new Haproxy(Map.of(OLD, oldServer.port(), NEW, newServer.port()))) {
            Balancer group = aws.targetGroup("web").with(OLD).deregistrationDelay(Duration.ofMinutes(5));
            haproxy.cut(NEW);
            if (change == Change.FIRST_KEY) {
                newServer.stop();
            }
            Optional<ToolRun> daemon = lbmanager.map(tool -> tool.aws(aws.url())
                    .env("ETCDCTL_ENDPOINTS", etcd.url().toString())
                    .start());
            try (TargetGroupFollower follower = new TargetGroupFollower(group, haproxy, NEW)) {
                daemon.ifPresent(run -> run.awaitSaid(": ready", 1));
                Runnable add = daemon.isPresent()
                        ? () -> etcd.put("/lbManager/alb/us-east-1/web/" + change.memberClass + "/" + NEW, "")
                        : () -> addByHand(change, group);
                return measure(haproxy, follower, add, daemon);
            } finally {
                daemon.ifPresent(ToolRun::close);
            }
        }
    }

    private static void addByHand(Change change, Balancer group) {
        group.register(new Member(NEW, null));
        if (change == Change.SWITCH) {
            Awaitility.await(NEW + " in service").until(() -> group.state(NEW) == Balancer.State.HEALTHY);
            group.deregister(new Member(OLD, null));
        }
    }

    /** Makes a change while requests arrive, and counts the failures. */
    static WebFleet.Result measure(
            Haproxy haproxy, TargetGroupFollower follower, Runnable add, Optional<ToolRun> daemon)
            throws InterruptedException, ExecutionException {
        try (Requests requests = new Requests(haproxy.port())) {
            requests.continueFor(BEFORE);
            long start = System.nanoTime();
            add.run();
            requests.continueFor(AFTER);
            Duration length = Duration.ofNanos(System.nanoTime() - start);
            follower.requireRunning();
            Losses losses = requests.finish();
            daemon.ifPresent(run -> run.signal("TERM"));
            List<Integer> exitCodes = daemon.map(ToolRun::exit).stream().toList();
            return new WebFleet.Result(losses, length, requests.longestLag(), exitCodes);
        }
    }
}
