package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.github.rollcall.harness.InProcess.Run;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.Ports;
import io.github.rollcall.harness.TrafficBalancer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Sends real requests through a load balancer while one of its two instances gets a Spot notice and is then killed. */
class ElbPresenceTrafficTest extends InstanceScene {
    private final String api = moto.targetGroup(TargetTypeEnum.INSTANCE);
    private final TrafficBalancer balancer =
            closedAfterwards(new TrafficBalancer(aws)).deregistrationDelay(Duration.ofSeconds(2));
    private final HttpServer spotServer = server("spot");

    /** Holds the name of the server that responded, or "failed", for each request. */
    private final List<String> responses = new CopyOnWriteArrayList<>();

    ElbPresenceTrafficTest() throws IOException {
        super(Moto.shared());
    }

    @BeforeEach
    void startTheOtherInstance() throws IOException {
        MetadataServer other =
                closedAfterwards(MetadataServer.of(moto.instance().instanceId(), "10.0.0.2"));
        String target = api + ":" + server("other").getAddress().getPort();
        started(elbPresence("--target-group", target).on(other)).says("ready");
    }

    @Test
    void noRequestFailsWithLeaveOn() {
        Run run = startSpotInstance("--leave-on", "spot");
        sendTraffic();

        metadata.spotNotice("terminate", Instant.now().plusSeconds(120));
        run.says("out of service");
        // The last request that was routed to the instance may still be on its way.
        awaitMoreResponses();
        killSpotInstance(run);

        assertThat(responses).containsOnly("spot", "other");
    }

    @Test
    void someRequestsFailWithoutLeaveOn() {
        Run run = startSpotInstance();
        sendTraffic();

        metadata.spotNotice("terminate", Instant.now().plusSeconds(120));
        awaitMoreResponses();
        // The drain lasts until the client has had its turn, however busy the machine is.
        balancer.deregistrationDelay(Duration.ofHours(1));
        spotServer.stop(0);
        run.signal("TERM");
        eventually(() -> responses.contains("failed"));
        balancer.deregistrationDelay(Duration.ZERO);
        run.exit();

        assertThat(responses).containsOnly("spot", "other", "failed");
    }

    private Run startSpotInstance(String... options) {
        String target = api + ":" + spotServer.getAddress().getPort();
        return started(elbPresence("--target-group", target, "--drain-timeout", "60s")
                        .args(options))
                .says("ready");
    }

    /** The server dies at the moment at which elb-presence gets its SIGTERM. */
    private void killSpotInstance(Run run) {
        spotServer.stop(0);
        run.signal("TERM").exit();
        awaitMoreResponses();
    }

    private void sendTraffic() {
        ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();
        closedAfterwards(client::shutdownNow);
        var _ = client.scheduleWithFixedDelay(this::sendRequest, 0, 5, TimeUnit.MILLISECONDS);
        awaitMoreResponses();
    }

    private void sendRequest() {
        try {
            var response = get(balancer.url());
            responses.add(response.statusCode() == 200 ? response.body() : "failed");
        } catch (IOException e) {
            responses.add("failed");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void awaitMoreResponses() {
        int before = responses.size();
        eventually(() -> responses.size() >= before + 10);
    }

    private HttpServer server(String name) throws IOException {
        HttpServer server = HttpServer.create(Ports.loopback(), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                byte[] body = name.getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
        closedAfterwards(() -> server.stop(0));
        return server;
    }
}
