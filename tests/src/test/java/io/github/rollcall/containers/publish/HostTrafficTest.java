package io.github.rollcall.containers.publish;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.SimulatedPresence;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.membership.internal.AwsMemberSource;
import io.github.rollcall.membership.internal.KeyLinger;
import io.github.rollcall.membership.internal.KeyObserver;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.ExitCode;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when etcd-presence completes its hooks and exits. The test stands in for Docker, etcd and lbmanager. */
class HostTrafficTest {
    private static final Duration LINGER = ofSeconds(20);
    private static final Duration TTL = ofMinutes(5);
    private static final Listing WITHHELD = new Listing(Set.of(), Optional.empty(), false, false);

    private final Simulation simulation = new Simulation(1);
    private final StrictAws aws = new StrictAws(simulation);
    private final Balancer api =
            aws.targetGroup("api").healthyAfter(Duration.ZERO).deregistrationDelay(ofSeconds(10));
    private final ScalingInstance instance = aws.group("web")
            .launchHook("join", ofHours(1))
            .terminationHook("drain", ofHours(1))
            .instance("i-1");

    private KeyLinger linger = KeyLinger.fixed(LINGER);
    private HostTraffic traffic;
    private SimulatedPresence.Run run;
    private boolean isInSync = true;
    private int closings;
    private int observers;
    private int noticeChanges;

    @AfterEach
    void end() {
        simulation.close();
    }

    private void start(String hooks) {
        run = new SimulatedPresence(simulation, aws, hooks).startOther(instance, (lifecycle, process) -> {
            traffic = new HostTraffic(
                    new Draining(lifecycle, Optional.empty(), hooks.contains("join"), linger, ofMinutes(10), TTL),
                    this::newObserver,
                    () -> isInSync,
                    () -> {
                        closings++;
                        return isInSync;
                    },
                    process.shutdown(),
                    process.host());
            traffic.watchNotices(() -> noticeChanges++);
            return traffic.run(Monitoring.none());
        });
        simulation.sleep(ofSeconds(1));
    }

    private KeyObserver newObserver() {
        observers++;
        return new KeyObserver(
                linger.learningFrom(new AwsMemberSource(aws.clients("i-1", 2))), (kind, name) -> Optional.empty());
    }

    private static Set<MemberKey> members(Integer... ports) {
        return Stream.of(ports)
                .map(port -> MemberKey.parse("alb/us-east-1/api/multiple/i-1:" + port))
                .collect(Collectors.toSet());
    }

    private void publish(Integer... ports) {
        traffic.published(new Listing(members(ports), Optional.of(members(ports)), true, false));
    }

    private void confirm() {
        isInSync = true;
        traffic.wake();
    }

    private boolean completesAHookWithin(Duration time) {
        return simulation.runUntil(() -> !instance.completions().isEmpty(), time);
    }

    @Test
    void keysAreWithdrawnOnlyWhenEtcdHasConfirmedIt() {
        start("--leave-on spot");
        assertThat(traffic.isWithdrawn()).as("before Docker's first list").isFalse();
        publish();
        assertThat(traffic.isWithdrawn()).as("while a container is published").isFalse();

        isInSync = false;
        traffic.published(WITHHELD);
        assertThat(traffic.isWithdrawn()).as("before the confirmation").isFalse();

        confirm();
        assertThat(traffic.isWithdrawn()).isTrue();
    }

    /** Without a load balancer, there is no drain that could hide a missing confirmation. */
    @Test
    void theLingerOfAScaleInBeginsWithTheConfirmation() {
        start("--termination-hook drain");
        publish();
        int before = noticeChanges;
        isInSync = false;
        instance.terminate();
        assertThat(simulation.runUntil(() -> noticeChanges > before, ofMinutes(1)))
                .isTrue();
        traffic.published(WITHHELD);
        assertThat(completesAHookWithin(ofMinutes(2))).isFalse();

        confirm();

        assertThat(completesAHookWithin(LINGER.minusSeconds(1))).isFalse();
        assertThat(completesAHookWithin(ofSeconds(10))).isTrue();
    }

    @Test
    void aScaleInWaitsForTheMembersOfWithheldContainers() {
        start("--termination-hook drain");
        api.register(new Member("i-1", 80));
        publish(80);
        instance.terminate();
        traffic.published(new Listing(members(80), Optional.empty(), false, false));
        assertThat(completesAHookWithin(ofMinutes(3))).isFalse();

        api.deregister(new Member("i-1", 80));

        assertThat(completesAHookWithin(ofMinutes(2))).isTrue();
    }

    /** The early lookup reveals a key that names no load balancer while there is time to correct it. */
    @ParameterizedTest
    @CsvSource({"--termination-hook drain, 1", "--leave-on spot, 0"})
    void aLoadBalancerIsLookedUpOnceIfAHookWillNeedIt(String options, int lookups) {
        start(options);
        publish();
        simulation.sleep(ofMinutes(1));
        assertThat(observers).as("while no member is announced").isZero();

        publish(80);
        simulation.sleep(ofMinutes(10));

        assertThat(aws.calls("DescribeTargetGroups")).hasSize(lookups);
    }

    @Test
    void aLaunchWaitsUntilEtcdHasTheKeys() {
        instance.launch();
        start("--launch-hook join");
        isInSync = false;
        publish();
        assertThat(completesAHookWithin(ofMinutes(2))).isFalse();

        confirm();

        assertThat(completesAHookWithin(ofSeconds(30))).isTrue();
    }

    @Test
    void aLaunchWaitsForAContainerThatAppearsDuringTheWait() {
        instance.launch();
        start("--launch-hook join");
        publish(80);
        assertThat(completesAHookWithin(ofMinutes(2))).isFalse();
        publish(80, 81);
        api.register(new Member("i-1", 80));
        assertThat(completesAHookWithin(ofMinutes(2))).isFalse();

        api.register(new Member("i-1", 81));

        assertThat(completesAHookWithin(ofMinutes(2))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true"})
    void aStopLingersOnlyForPublishedKeysAndFailsWithoutAConfirmation(boolean wasPublished, boolean isConfirmed) {
        start("--leave-on spot");
        traffic.published(new Listing(Set.of(), Optional.empty(), wasPublished, false));
        isInSync = isConfirmed;

        run.stop();

        simulation.sleep(LINGER.minusSeconds(1));
        if (isConfirmed) {
            assertThat(run.exitCode() == null).as("it lingers").isEqualTo(wasPublished);
        }
        simulation.sleep(ofSeconds(5));
        assertThat(run.exitCode()).isEqualTo(isConfirmed ? ExitCode.OK : ExitCode.TEMPORARY);
        assertThat(closings).isOne();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # targets,  CoreDNS, protocol, options,                  seconds
            '',         false,   HTTP,     --leave-on spot,          0
            '',         true,    HTTP,     --leave-on spot,          30
            alb,        false,   HTTP,     --termination-hook drain, 30
            alb,        false,   TCP,      --leave-on spot,          30
            alb,        false,   TCP,      --termination-hook drain, 150
            alb,        false,   TCP,      --launch-hook join,       150
            alb route53, true,   HTTP,     --leave-on spot,          120
            """)
    void withoutAnOptionAStopLingersForTheSlowestKnownTarget(
            String targets, boolean hasDns, String protocol, String options, long seconds) {
        api.protocol(protocol);
        linger = KeyLinger.byTarget();
        Map<String, String> keys = Map.of(
                "alb", "alb/us-east-1/api/multiple/i-1:80", "route53", "route53/us-east-1/Z1/a.test/multiple/10.0.0.1");
        Set<MemberKey> members = keys.keySet().stream()
                .filter(targets::contains)
                .map(keys::get)
                .map(MemberKey::parse)
                .collect(Collectors.toSet());
        start(options);
        traffic.published(new Listing(members, Optional.of(members), true, hasDns));
        simulation.sleep(ofSeconds(10));
        Duration stop = simulation.elapsed();

        run.stop();

        assertThat(simulation.runUntil(() -> run.exitCode() != null, ofMinutes(10)))
                .isTrue();
        assertThat(simulation.elapsed().minus(stop).toSeconds()).isBetween(seconds, seconds + 1);
        assertThat(run.exitCode()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, true, 0", "69, true, 69", "0, false, 75", "69, false, 75", "77, false, 77"})
    void keysThatCannotBeDeletedRaiseTheExitCodeButNeverLowerIt(int departureCode, boolean isConfirmed, int expected) {
        start("--leave-on spot");
        isInSync = isConfirmed;

        assertThat(traffic.stop(departureCode)).isEqualTo(expected);
    }
}
