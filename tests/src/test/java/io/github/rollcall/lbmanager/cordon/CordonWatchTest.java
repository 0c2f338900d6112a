package io.github.rollcall.lbmanager.cordon;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.lbmanager.api.LoadBalancerApis;
import io.github.rollcall.lbmanager.api.LoadBalancerId;
import io.github.rollcall.lbmanager.keys.KeyIndex;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.tool.ReconcileQueue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests how long a step waits for the cordons, and which regions are read. */
class CordonWatchTest {
    private static final LoadBalancerId WEB = new LoadBalancerId(LoadBalancerId.Kind.ELB, StrictAws.REGION, "web");

    @AutoClose
    private final Simulation time = new Simulation();

    @AutoClose
    private final InProcess.Recording log = new InProcess.Recording();

    private final StrictAws aws = new StrictAws(time);
    private final AwsClients clients = aws.clients("lbmanager", 0);
    private final KeyIndex keys = new KeyIndex("/p");

    /** Holds the reads that have not run yet, which is how a read that hangs appears to the watch. */
    private final Queue<Runnable> reads = new ArrayDeque<>();

    private final CordonWatch watch = new CordonWatch(
            clients, keys, new LoadBalancerApis(clients, 10, () -> {})::of, new ReconcileQueue.Scheduler() {
                @Override
                public Executor atMost(int threads) {
                    return reads::add;
                }

                @Override
                public long nanoTime() {
                    return time.nanoTime();
                }

                @Override
                public void after(Duration delay, Runnable task) {
                    time.after(delay, task);
                }
            });

    @Test
    void stepsWaitOnlyOnceForAReadThatHangs() {
        aws.instance("i-1").cordon(Cordons.ofInstance());
        watch.prefetch(WEB);
        time.sleep(Duration.ofSeconds(20));
        assertThat(watch.readSince(WEB, 0)).isEmpty();
        time.sleep(Duration.ofMillis(4_999));
        assertThat(watch.readSince(WEB, 0)).isEmpty();
        time.sleep(Duration.ofMillis(1));
        assertThat(watch.readSince(WEB, time.nanoTime())).contains(BalancerCordons.UNKNOWN);
        assertThat(log.err()).containsOnlyOnce("EC2 has not responded");

        reads.remove().run();
        assertThat(watch.readSince(WEB, time.nanoTime()).orElseThrow().covering(new Member("i-1", null)))
                .isPresent();
        time.sleep(Duration.ofSeconds(1));
        assertThat(watch.readSince(WEB, time.nanoTime()))
                .as("after the recovery")
                .isEmpty();
        assertThat(reads).hasSize(1);
    }

    @Test
    void aDomainNameHasTheRegionsOfItsKeys() {
        Set<LoadBalancerId> names = keys.apply(Map.of(
                "/p/route53/eu-west-1/Z1/www.example.com/multiple/10.0.0.1", 1L,
                "/p/route53/eu-north-1/Z1/www.example.com/multiple/10.1.0.1", 2L));
        assertThat(keys.regionsOf(names.iterator().next())).containsExactlyInAnyOrder("eu-west-1", "eu-north-1");
    }
}
