package io.github.rollcall.elbpresence;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.elbpresence.turn.TurnRule;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Outage;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.SimulatedPresence;
import io.github.rollcall.harness.aws.StrictAws;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Restarts every host of a simulated fleet, with the real daemon. The signals differ by up to a minute, the clocks by up to 2 seconds,
 * and reads lag by up to 10 seconds. AWS has its request limits, and another client uses up one of them for a while.
 */
@Tag(Tier.SLOW)
class TurnCampaignTest {
    private static final Duration RESTART = ofSeconds(3);

    /** A load balancer follows a change of its members after this time. */
    private static final Duration ROUTING = ofSeconds(3);

    private static final Duration SAMPLE = ofMillis(500);
    private static final List<String> THROTTLED = List.of(
            "", StrictAws.ANY, "DescribeTargetHealth", "DeregisterTargets", "DeregisterInstancesFromLoadBalancer");
    private static final List<String> CHANGES = List.of(
            "RegisterTargets",
            "DeregisterTargets",
            "RegisterInstancesWithLoadBalancer",
            "DeregisterInstancesFromLoadBalancer");

    enum Targets {
        INSTANCES("--target-group web"),
        ADDRESSES("--target-group ips"),
        CLASSIC("--elb old"),
        SEVERAL("--target-group web --target-group api --elb old"),
        BOTH_TYPES("--target-group web --target-group ips");

        private final String options;

        Targets(String options) {
            this.options = options;
        }
    }

    private enum Protocol {
        SLOTS,
        /** Each clock is set so that a slot begins at the host's own signal, which turns the slots into pauses. */
        PAUSES,
        NONE
    }

    @ParameterizedTest
    @EnumSource
    void noRequestFailsInASmallFleet(Targets targets) {
        for (long seed = 0; seed < Tier.size(10, 100); seed++) {
            // Most fleets are small, because one host too many is an outage there.
            int size = 2 + new Random(seed * 7919).nextInt(seed % 3 == 0 ? 19 : 3);

            assertThat(restartAll(seed, size, targets, Protocol.SLOTS))
                    .as("seed %d, %d hosts", seed, size)
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void noRequestFailsIfHostsAreUnhealthyOrRecovering(Targets targets, @TempDir Path root) {
        for (long seed = 0; seed < Tier.size(12, 60); seed++) {
            try (Simulation time = new Simulation(seed * 7919 + targets.name().hashCode())) {
                Fleet fleet = new Fleet(time, targets, Protocol.SLOTS).launch(seed % 4 == 3 ? 4 : 2);
                ShippedUnit unit = new ShippedUnit(root);
                fleet.hosts.forEach(host -> unit.runs(host.tool));
                unit.reportRestart();

                assertThat(fleet.breakAllButOne().restartAll(1, 5_000, 7_000, 20_000))
                        .as("seed %d", seed)
                        .isEmpty();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"50, SEVERAL", "100, ADDRESSES", "200, INSTANCES"})
    @Tag(Tier.LONG)
    void noRequestFailsInALargeFleet(int size, Targets targets) {
        for (long seed = 0; seed < Tier.size(1, 5); seed++) {
            assertThat(restartAll(seed, size, targets, Protocol.SLOTS))
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }

    /** Hosts cannot see each other leave through old reads, so that outage restarts only one host. */
    @ParameterizedTest
    @EnumSource
    void anOutageNeverEmptiesATargetAndHealsByItself(Outage outage, @TempDir Path root) throws IOException {
        for (int seed = 0; seed < Tier.size(10, 100); seed++) {
            try (Simulation time = new Simulation(seed * 7919L + outage.name().hashCode())) {
                Fleet fleet = inShippedUnits(time, seed, root);
                time.checkAtEveryStep(fleet::requireHealthyMembers);

                fleet.restartDuring(outage, outage == Outage.STALE ? 1 : fleet.hosts.size());

                assertThat(fleet.faults).as("seed %d", seed).isEmpty();
            }
        }
    }

    /** A daemon needs up to 20 seconds to become ready. An earlier restart takes turns only after failed requests. */
    @ParameterizedTest
    @CsvSource({"DOWN, 1", "CHANGES, 1", "STALLED, 30", "SLOW_AND_STALLED, 60"})
    void repeatedRestartsNeverEmptyATarget(String fault, int leastSeconds, @TempDir Path root) throws IOException {
        for (int seed = 0; seed < Tier.size(5, 50); seed++) {
            try (Simulation time = new Simulation(seed * 7919L + fault.hashCode())) {
                Fleet fleet = inShippedUnits(time, seed, root);
                time.checkAtEveryStep(fleet::requireHealthyMembers);
                Duration length =
                        ofSeconds(seed % 10 == 9 ? 900 : 100 + time.random().nextInt(300));
                if (fault.equals("CHANGES")) {
                    CHANGES.forEach(operation -> fleet.aws.fail(operation, "ServiceUnavailable", length));
                } else {
                    Outage.valueOf(fault).begin(fleet.aws, length);
                }

                fleet.restartRepeatedly(length, ofSeconds(leastSeconds));

                assertThat(fleet.faults).as("seed %d", seed).isEmpty();
            }
        }
    }

    @Test
    void allHostsReturnAfterARestartWithOldReads(@TempDir Path root) throws IOException {
        for (int seed = 0; seed < Tier.size(10, 100); seed++) {
            try (Simulation time = new Simulation(seed * 7919L)) {
                Fleet fleet = inShippedUnits(time, seed, root);

                fleet.restartDuring(Outage.STALE, fleet.hosts.size());

                assertThat(fleet.faults).as("seed %d", seed).isEmpty();
            }
        }
    }

    private static Fleet inShippedUnits(Simulation time, int seed, Path root) throws IOException {
        Fleet fleet = new Fleet(time, Targets.values()[seed % Targets.values().length], Protocol.SLOTS);
        for (int number = 0; number < (seed % 2 == 0 ? 2 : 4); number++) {
            Fleet.Host host = fleet.new Host(number);
            ShippedUnit unit = new ShippedUnit(Files.createTempDirectory(root, "host"));
            unit.runs(host.tool);
            unit.reportRestart();
            fleet.hosts.add(host);
        }
        time.sleep(ofMinutes(2).plusMillis(time.random().nextInt(60_000)));
        return fleet;
    }

    @Test
    void theCampaignFailsIfPausesReplaceTheSlots() {
        assertThat(LongStream.range(0, 100))
                .anyMatch(seed ->
                        restartAll(seed, 2, Targets.INSTANCES, Protocol.PAUSES).contains("no host serves"));
    }

    @Test
    void theCampaignFailsWithoutTheOption() {
        assertThat(restartAll(1, 2, Targets.INSTANCES, Protocol.NONE)).contains("no host serves");
    }

    /** Returns a line for each fault. */
    private static String restartAll(long seed, int size, Targets targets, Protocol protocol) {
        try (Simulation time = new Simulation(seed)) {
            return String.join(
                    "\n", new Fleet(time, targets, protocol).launch(size).restartAll(1, 5_000, 20_000, 60_000));
        }
    }

    private static final class Fleet {
        private final Simulation time;
        private final Random random;
        private final StrictAws aws;
        private final Protocol protocol;
        private final String options;
        private final List<Host> hosts = new ArrayList<>();
        private final List<Watched> balancers = new ArrayList<>();
        private final List<String> faults = new ArrayList<>();

        private record Watched(String name, Balancer balancer, Function<Host, String> member) {}

        Fleet(Simulation time, Targets targets, Protocol protocol) {
            this.time = time;
            this.random = time.random();
            this.protocol = protocol;
            this.aws = new StrictAws(time).lag(ofSeconds(random.nextBoolean() ? 0 : 9), ofSeconds(10));
            this.options = targets.options + " --drain-timeout 60s "
                    + (protocol == Protocol.NONE ? "--soft-drain" : "--take-turns");
            Map<String, Balancer> all = Map.of(
                    "web", aws.targetGroup("web"),
                    "api", aws.targetGroup("api"),
                    "ips", aws.ipTargetGroup("ips").deregistrationDelay(ofMinutes(1)),
                    "old", aws.classic("old").deregistrationDelay(ofSeconds(random.nextBoolean() ? 0 : 300)));
            for (String name : List.of("web", "api", "ips", "old")) {
                if (targets.options.contains(name)) {
                    Balancer balancer = all.get(name).healthyAfter(ofSeconds(10 + random.nextInt(50)));
                    balancers.add(new Watched(name, balancer, name.equals("ips") ? host -> host.ip : host -> host.id));
                }
            }
        }

        Fleet launch(int size) {
            for (int number = 0; number < size; number++) {
                hosts.add(new Host(number));
                time.sleep(ofSeconds(1));
            }
            time.sleep(ofMinutes(2).plusMillis(random.nextInt(60_000)));
            return this;
        }

        /** Most of the broken hosts recover just before the first slot, so that only some reads show it. The others recover in their restart. */
        Fleet breakAllButOne() {
            aws.lag(Duration.ZERO, ofSeconds(10));
            time.sleep(TurnRule.SLOT.minusMillis(time.elapsed().toMillis() % TurnRule.SLOT.toMillis()));
            for (Host host : hosts.subList(1, hosts.size())) {
                balancers.forEach(watched -> watched.balancer.failHealthChecks(watched.member.apply(host)));
                if (random.nextInt(4) > 0) {
                    time.after(ofMillis(23_000 + random.nextInt(6_000)), host::recover);
                }
            }
            time.sleep(ofSeconds(22));
            return this;
        }

        List<String> restartAll(int... skews) {
            int skew = skews[random.nextInt(skews.length)];
            hosts.forEach(host -> time.after(ofMillis(random.nextInt(skew)), host::signal));
            String operation = THROTTLED.get(random.nextInt(THROTTLED.size()));
            Duration length = ofSeconds(random.nextInt(60));
            time.after(ofSeconds(random.nextInt(30)), () -> aws.throttle(operation, length));

            // In a small fleet, no wait may expire, which takes 11 minutes.
            Duration end = time.elapsed().plusMinutes(hosts.size() > 10 ? 30 : 11);
            while (faults.isEmpty() && !hosts.stream().allMatch(Host::isBack)) {
                time.sleep(SAMPLE);
                hosts.forEach(Host::follow);
                balancers.forEach(this::sample);
                if (time.elapsed().compareTo(end) > 0) {
                    faults.add("the restart did not end");
                }
            }
            return faults;
        }

        /** The outage begins before or during the restarts. Every host must be back soon after its end. */
        void restartDuring(Outage outage, int count) {
            Duration length = ofMinutes(random.nextBoolean() ? 15 : 1 + random.nextInt(5));
            time.after(ofSeconds(random.nextBoolean() ? 0 : random.nextInt(90)), () -> outage.begin(aws, length));
            List<Host> restarted = hosts.subList(0, count);
            int skew = random.nextBoolean() ? 1 : 20_000;
            restarted.forEach(host -> time.after(ofMillis(random.nextInt(skew)), host::signal));
            awaitReturn(restarted, length.plusMinutes(10));
        }

        /** Each host restarts again soon after each start, as in a deployment and its rollback, until the time is over. */
        void restartRepeatedly(Duration length, Duration leastUptime) {
            hosts.forEach(host -> time.after(ofMillis(random.nextInt(20_000)), host::signal));
            Duration end = time.elapsed().plus(length);
            while (faults.isEmpty() && time.elapsed().compareTo(end) < 0) {
                for (Host host : hosts) {
                    host.follow();
                    if (host.hasRunFor(leastUptime) && random.nextInt(20) == 0) {
                        host.signal();
                    }
                }
                time.sleep(SAMPLE);
            }
            awaitReturn(hosts, ofMinutes(10));
        }

        private void awaitReturn(List<Host> restarted, Duration limit) {
            Duration end = time.elapsed().plus(limit);
            while (faults.isEmpty() && !restarted.stream().allMatch(Host::isBack)) {
                time.sleep(SAMPLE);
                hosts.forEach(Host::follow);
                if (time.elapsed().compareTo(end) > 0) {
                    faults.add("a host has not returned");
                }
            }
        }

        void requireHealthyMembers() {
            for (Watched watched : balancers) {
                if (faults.isEmpty() && hosts.stream().noneMatch(host -> host.isHealthy(watched))) {
                    faults.add(watched.name + " is empty at " + time.elapsed());
                }
            }
        }

        private void sample(Watched watched) {
            List<Host> routed =
                    hosts.stream().filter(host -> host.isRouted(watched)).toList();
            if (routed.isEmpty()) {
                faults.add("no host serves " + watched.name + " at " + time.elapsed());
            }
            routed.stream()
                    .filter(host -> host.phase == Phase.DOWN)
                    .forEach(host -> faults.add(host.id + " gets requests from " + watched.name + " while it is down"));
        }

        private enum Phase {
            OLD,
            DOWN,
            NEW
        }

        private final class Host {
            private final String id = "i-%08x".formatted(random.nextInt());
            private final String ip;
            private final SimulatedPresence tool;
            private final ScalingInstance instance = aws.group("fleet").instance(id);

            /** For each load balancer, this has the samples of whether the host was healthy, the latest last. */
            private final Map<String, List<Boolean>> samples = new HashMap<>();

            private SimulatedPresence.Run run;
            private Phase phase = Phase.OLD;
            private Duration restartedAt = Duration.ZERO;

            Host(int number) {
                ip = "10.0.0." + (number + 1);
                balancers.forEach(watched -> watched.balancer.with(watched.member.apply(this)));
                tool = new SimulatedPresence(time, aws, options + " --private-ip " + ip);
                run = tool.daemon(instance);
                run.host().clockError(ofMillis(random.nextInt(2_000) - 1_000));
            }

            void signal() {
                if (protocol == Protocol.PAUSES) {
                    run.host().clockError(time.elapsed().negated());
                }
                phase = Phase.OLD;
                run.signal();
            }

            boolean hasRunFor(Duration uptime) {
                return phase == Phase.NEW && time.elapsed().minus(restartedAt).compareTo(uptime) >= 0;
            }

            void recover() {
                balancers.forEach(watched -> watched.balancer.recover(watched.member.apply(this)));
            }

            void follow() {
                if (phase == Phase.OLD && run.exitCode() != null) {
                    phase = Phase.DOWN;
                    time.after(RESTART, () -> {
                        phase = Phase.NEW;
                        restartedAt = time.elapsed();
                        recover();
                        run = tool.daemon(instance);
                    });
                }
                balancers.forEach(watched -> samples.computeIfAbsent(watched.name, name -> new ArrayList<>())
                        .add(isHealthy(watched)));
            }

            boolean isRouted(Watched watched) {
                List<Boolean> past = samples.get(watched.name);
                return past.get(Math.max(0, past.size() - 1 - (int) ROUTING.dividedBy(SAMPLE)));
            }

            private boolean isHealthy(Watched watched) {
                return watched.balancer.state(watched.member.apply(this)) == Balancer.State.HEALTHY;
            }

            boolean isBack() {
                return phase == Phase.NEW && balancers.stream().allMatch(this::isHealthy);
            }
        }
    }
}
