package io.github.rollcall.harness.aws;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.loadbalancer.ClassicLoadBalancer;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.route53.Route53Client;

/** The stand-in's assumptions that need instances or would exhaust an account's limits, and so never run on AWS. */
class StrictAwsTest {
    private static final Member MEMBER = new Member("i-1", null);

    private final Simulation simulation = new Simulation(1);
    private final StrictAws aws = new StrictAws(simulation);
    private final AwsClients clients = aws.clients("test", 0);

    @AfterEach
    void close() {
        simulation.close();
    }

    private LoadBalancer web(String kind) {
        if (kind.equals("elb")) {
            aws.classic("web");
            return ClassicLoadBalancer.named(clients, "web");
        }
        aws.targetGroup("web");
        return TargetGroupClient.find(clients, TargetGroupClient.Ref.parse("web"));
    }

    private static long accepted(int times, Runnable call) {
        return IntStream.range(0, times)
                .filter(i -> catchThrowable(call::run) == null)
                .count();
    }

    @ParameterizedTest
    @ValueSource(strings = {"elb", "tg"})
    void changesHaveALowerLimitThanOtherCalls(String kind) {
        LoadBalancer web = web(kind);
        simulation.sleep(ofSeconds(1));

        assertThat(accepted(50, () -> web.deregister(List.of(MEMBER)))).isEqualTo(20);
        assertThat(accepted(50, web::health)).isEqualTo(20);
        simulation.sleep(ofSeconds(1));
        assertThat(accepted(50, () -> web.register(List.of(MEMBER)))).isEqualTo(4);
        assertThat(accepted(50, web::health)).isEqualTo(6);
    }

    @Test
    void eachFaultOfAnOutageEndsByItself() {
        LoadBalancer web = web("tg");
        aws.down(ofSeconds(5))
                .slow(ofSeconds(2), ofSeconds(10))
                .staleReads(ofSeconds(30))
                .stallRegistrations(ofSeconds(60));

        assertThat(accepted(3, () -> web.register(List.of(MEMBER)))).isEqualTo(1);
        assertThat(simulation.elapsed()).isEqualTo(ofSeconds(6));
        simulation.sleep(ofSeconds(23));
        assertThat(web.health(MEMBER).state()).isEqualTo(State.ABSENT);
        simulation.sleep(ofSeconds(40));
        assertThat(web.health(MEMBER).state()).isEqualTo(State.INITIAL);
        simulation.sleep(ofSeconds(1));
        assertThat(web.health(MEMBER).state()).isEqualTo(State.IN_SERVICE);
    }

    @Test
    void route53AllowsFiveRequestsPerSecond() {
        aws.zone("Z1");
        Route53Client route53 = aws.client(Route53Client.class);

        assertThat(accepted(9, () -> route53.listResourceRecordSets(r -> r.hostedZoneId("Z1"))))
                .isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"elb", "tg"})
    void aMemberPassesThroughInitialAndDrainingAndReadsLag(String kind) {
        LoadBalancer web = web(kind);
        aws.lag(ofSeconds(4));

        web.register(List.of(MEMBER));
        assertThat(stateAfter(3, web)).isEqualTo(State.ABSENT);
        assertThat(stateAfter(1, web)).isEqualTo(State.INITIAL);
        assertThat(stateAfter(10, web)).isEqualTo(State.IN_SERVICE);
        web.deregister(List.of(MEMBER));
        assertThat(stateAfter(3, web)).isEqualTo(State.IN_SERVICE);
        assertThat(stateAfter(300, web)).isEqualTo(State.DRAINING);
        assertThat(stateAfter(1, web)).isEqualTo(State.ABSENT);
    }

    private State stateAfter(int seconds, LoadBalancer web) {
        simulation.sleep(ofSeconds(seconds));
        return web.health(MEMBER).state();
    }

    @Test
    void aHookWaitsAfterTerminatingAndTimesOutWithoutHeartbeats() {
        ScalingInstance instance =
                aws.group("web").terminationHook("drain", ofSeconds(30)).instance("i-1");
        Runnable heartbeat = () -> aws.client(AutoScalingClient.class)
                .recordLifecycleActionHeartbeat(r ->
                        r.autoScalingGroupName("web").lifecycleHookName("drain").instanceId("i-1"));

        instance.terminateAfter(ofSeconds(60));
        assertThat(instance.metadata("autoscaling/target-lifecycle-state")).contains("Terminated");
        assertThatThrownBy(heartbeat::run).hasMessageContaining("No active Lifecycle Action");
        simulation.sleep(ofSeconds(80));
        heartbeat.run();
        simulation.sleep(ofSeconds(29));
        assertThat(instance.state()).isEqualTo("Terminating:Wait");
        simulation.sleep(ofSeconds(1));

        assertThat(instance.isTerminated()).isTrue();
        assertThat(instance.timeouts()).containsExactly("drain");
    }

    @Test
    void tasksRetryOnTheSimulatedClockUntilTheirHostIsKilled() {
        aws.classic("web");
        aws.throttle(StrictAws.ANY, ofHours(1));
        LoadBalancer web = ClassicLoadBalancer.named(aws.clients("i-1", 2), "web");
        Simulation.Host host = simulation.host();
        host.start("poll", () -> {
            while (accepted(1, web::health) == 0) {
                host.await(ofSeconds(60));
            }
        });

        simulation.sleep(ofSeconds(100));
        host.kill();
        simulation.sleep(ofSeconds(100));

        assertThat(aws.calls("DescribeInstanceHealth")).hasSize(6);
    }
}
