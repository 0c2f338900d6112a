package io.github.rollcall.harness.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sends real requests through HAProxy. One scene must lose nothing, and the other tests show that losses are detected. */
class FailedRequestsTest {
    private static final String ID = "i-00000000000000001";

    @BeforeEach
    void requireHaproxy() {
        assumeTrue(
                Haproxy.program().isPresent() || "true".equals(System.getenv("CI")),
                "HAProxy is not installed, and tests/servers fetches it only on Debian");
    }

    @Test
    void aRestartOfOneHostLosesNothingWithElbPresence() throws Exception {
        Contender tool = Contender.unit(InProcess.script("ElbPresence"), "--no-take-turns");

        WebFleet.Result result = WebFleet.play(Scene.RESTART_ONE, tool);

        assertThat(result.losses().sent()).isPositive();
        assertThat(result.losses().failed()).isZero();
        assertThat(result.exitCodes()).containsExactly(0);
    }

    @Test
    void theSameRestartLosesRequestsWithoutATool() throws Exception {
        Losses losses = WebFleet.play(Scene.RESTART_ONE, Contender.NO_TOOL).losses();

        assertThat(losses.failed()).isPositive().isLessThan(losses.sent());
    }

    @Test
    void aRequestIsCutAtTheEndOfTheDelay() throws Exception {
        AtomicLong clock = new AtomicLong();
        Balancer group = new StrictAws(clock::get, time -> {}, new Random(1))
                .targetGroup("web")
                .with(ID);
        try (WebServer server = new WebServer();
                Haproxy haproxy = new Haproxy(Map.of(ID, server.port()));
                TargetGroupFollower follower = new TargetGroupFollower(group, haproxy)) {
            Future<Boolean> download = CompletableFuture.supplyAsync(
                    () -> Requests.succeeds(haproxy.port(), Duration.ofHours(1)), task -> new Thread(task).start());
            Awaitility.await().until(() -> server.slowRequests() == 1);

            group.deregister(new Member(ID, null));
            Awaitility.await().until(() -> !Requests.succeeds(haproxy.port(), Duration.ZERO));
            assertThat(download).isNotDone();

            clock.addAndGet(group.deregistrationDelay().toNanos());
            assertThat(download.get()).isFalse();
            follower.requireRunning();
        }
    }
}
