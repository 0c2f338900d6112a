package io.github.rollcall.install.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.TrafficBalancer;
import io.github.rollcall.harness.aws.StandInAutoScaling;
import io.github.rollcall.install.boot.FaultyServer.Fault;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Boots the recipes for a web server behind a load balancer that forwards real requests. */
@Order(1)
class WebBootTest extends BootScene {
    private static final String ADDRESS = "192.0.2.10";

    /** The status of each response. The load balancer responds with 502 if its member does not, and 503 without members. */
    private final List<Integer> responses = new CopyOnWriteArrayList<>();

    @Test
    void firstBootPoweroffAndRebootLoseNoRequest() throws Exception {
        publish("elb-presence");
        web.inject(Fault.CUTS_ONCE);
        TrafficBalancer balancer =
                closedAfterwards(new TrafficBalancer(aws)).deregistrationDelay(Duration.ofSeconds(3));
        Guest guest = guest(moto.instance().instanceId());

        guest.bootWith(userData("elb-presence.yaml").replace("TARGET_GROUP=web", "TARGET_GROUP=" + target(guest)));

        guest.awaitActive(WebScene.UNIT);
        assertThat(balancer.registered()).hasSize(1);
        assertThat(web.failures()).as("cut downloads: installer and bundle").isEqualTo(2);
        assertThat(guest.run("command -v java").exit()).isNotZero();
        guest.sh("test -s " + WebScene.EXCLUSION);

        sendRequests(balancer.url());
        guest.eventually("nginx serves the client", () -> responses.contains(200));
        guest.powerOff();
        assertThat(balancer.registered()).isEmpty();
        guest.eventually("the client finds no member", () -> responses.contains(503) || responses.contains(502));
        assertThat(responses).containsOnly(200, 503);

        web.inject(Fault.UNAVAILABLE);
        guest.boot();
        assertThat(guest.cloudInitStatus()).as(guest::logs).isEqualTo("done");
        guest.awaitActive(WebScene.UNIT);
        assertThat(status(balancer.url())).isEqualTo(200);
        assertThat(web.failures()).as("a reboot downloads nothing").isEqualTo(2);
    }

    @Test
    @Tag(Tier.LONG)
    void theRecipeWithHooksCompletesBoth() throws Exception {
        publish("elb-presence");
        String id = moto.instance().instanceId();
        MetadataServer metadata = metadata(id, ADDRESS);
        StandInAutoScaling group = closedAfterwards(new StandInAutoScaling(id, metadata))
                .launchHook("ready")
                .terminationHook("drain")
                .launch();
        aws.with(group);
        TrafficBalancer balancer = closedAfterwards(new TrafficBalancer(aws));
        Guest guest = guest(metadata, ADDRESS);

        guest.bootWith(
                userData("elb-presence-hooks.yaml").replace("TARGET_GROUP=web", "TARGET_GROUP=" + target(guest)));

        guest.eventually("the launch hook is completed", () -> group.state().equals("InService"));
        assertThat(status(balancer.url())).isEqualTo(200);
        group.terminate();
        guest.eventually(
                "the termination hook is completed", () -> group.state().equals("Terminating:Proceed"));
        assertThat(balancer.registered()).isEmpty();
    }

    /** Returns a new target group, with the port at which the load balancer reaches the guest's nginx. */
    private String target(Guest guest) throws IOException {
        return moto.targetGroup(TargetTypeEnum.INSTANCE) + ":" + vpc.forward(guest, 80);
    }

    private void sendRequests(URI balancer) {
        ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();
        closedAfterwards(client::shutdownNow);
        Future<?> _ =
                client.scheduleWithFixedDelay(() -> responses.add(status(balancer)), 0, 100, TimeUnit.MILLISECONDS);
    }

    private static int status(URI balancer) {
        try {
            return ((HttpURLConnection) balancer.toURL().openConnection(Proxy.NO_PROXY)).getResponseCode();
        } catch (IOException e) {
            return -1;
        }
    }
}
