package io.github.rollcall.lbmanager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.QuietProxy;
import io.github.rollcall.harness.Tier;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Interrupts the connection between lbmanager and a real etcd for longer than a lease of announce can last. */
@Tag(Tier.LONG)
class LostRouteTest extends LbManagerFixture {
    private static final String WAITING = "waiting for keys that vanished";

    private final String web = moto.classic();
    private final String folder = "elb/us-east-1/" + web + "/multiple";
    private final String staying = moto.instance().instanceId();
    private final String leaving = moto.instance().instanceId();

    @Test
    void aMemberWhoseKeyReturnsIsNeverDeregistered() throws InterruptedException {
        InProcess.Run run = afterGap(() -> deleteAll("/lbManager/"));

        assertThat(run.err()).contains(WAITING);
        assertThat(aws.bodies("DeregisterInstancesFromLoadBalancer")).noneMatch(body -> body.contains(staying));
    }

    @Test
    void aScaleInAfterARestartOfEtcdIsNotDelayed() throws InterruptedException {
        InProcess.Run run = afterGap(() -> {
            etcd.kill();
            etcd.startAgain();
            deleteAll("/lbManager/" + folder + "/" + leaving);
        });

        assertThat(run.err()).doesNotContain(WAITING);
    }

    private InProcess.Run afterGap(Runnable meanwhile) throws InterruptedException {
        put(folder, List.of(staying, leaving));
        try (QuietProxy route = QuietProxy.before(etcd.url())) {
            InProcess.Run run =
                    start(lbmanager().env("ETCDCTL_ENDPOINTS", route.url().toString()));
            await().until(() -> moto.members(web).size() == 2);
            route.neverRespond().silenceOpenConnections();
            run.says("etcd: warning");
            meanwhile.run();
            Thread.sleep(10_000);
            route.heal();
            run.says("etcd: recovered");
            Thread.sleep(2_000);
            put(folder, List.of(staying));
            await().atMost(Duration.ofMinutes(2)).until(() -> moto.members(web).equals(List.of(staying)));
            return run;
        }
    }
}
