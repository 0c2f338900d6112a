package io.github.rollcall.elbpresence;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.SimulatedPresence;
import io.github.rollcall.harness.aws.StandInInstance;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two operators cordon one host and put it back, one the whole instance and the other one member. Meanwhile elb-presence is stopped,
 * killed and put on standby, tags lag, and EC2 throttles. {@code -Drollcall.seed=N} replays one seed.
 */
@Tag(Tier.SLOW)
class CordonCampaignTest {
    private static final String ID = "i-1";
    private static final String ADDRESS = "10.0.0.1";

    /** A script searches for the last time this long after it has written its cordon. */
    private static final Duration LAST_SEARCH = ofSeconds(15);

    private record Slot(Balancer balancer, Placement placement) {
        Member member() {
            return placement.member();
        }

        boolean isRegistered() {
            return balancer.state(member()).isRegistered();
        }
    }

    static LongStream seeds() {
        Long seed = Long.getLong("rollcall.seed");
        return seed != null ? LongStream.of(seed) : LongStream.rangeClosed(1, Tier.size(10, 300));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aCoveredMemberStaysOutAndReturnsAfterwards(long seed, @TempDir Path state) {
        try (Simulation time = new Simulation(seed)) {
            InProcess.logOf(() -> new Campaign(time, state).run());
        }
    }

    private static final class Campaign {
        private final Simulation time;
        private final Random random;
        private final StrictAws aws;
        private final List<Slot> slots;
        private final List<Operator> operators;
        private final ScalingInstance instance;
        private final StandInInstance tags;
        private final SimulatedPresence tool;
        private SimulatedPresence.Run process;
        private Duration throttledUntil = Duration.ZERO;

        Campaign(Simulation time, Path state) {
            this.time = time;
            random = time.random();
            aws = new StrictAws(time).lag(Duration.ZERO, ofSeconds(10));
            slots = List.of(
                    new Slot(aws.classic("old"), Placement.inClassic("old", ID)),
                    new Slot(aws.targetGroup("api"), Placement.inGroup("api", ID, 8080)),
                    new Slot(aws.ipTargetGroup("ips"), Placement.inGroup("ips", ADDRESS, 8080)));
            slots.forEach(slot -> slot.balancer.deregistrationDelay(ofSeconds(random.nextInt(5, 90))));
            operators = List.of(
                    new Operator(Cordons.ofInstance()),
                    new Operator(Cordons.ofMembers(slots.get(random.nextInt(slots.size())).placement)));
            instance = aws.group("web").instance(ID);
            tags = aws.instance(ID);
            tool = new SimulatedPresence(
                    time,
                    aws,
                    "--elb old --target-group api,ips --leave-on scale-in --private-ip " + ADDRESS
                            + (random.nextBoolean() ? " --reassert 20s" : ""));
            tool.timing().readEnvironment(Map.of("STATE_DIRECTORY", state.toString()));
            process = tool.daemon(instance);
        }

        void run() {
            time.checkAtEveryStep(() -> operators.forEach(Operator::check));
            for (int step = 0; step < 60; step++) {
                time.sleep(Duration.ofMillis(random.nextInt(40_000)));
                disturb();
            }
            time.sleep(LAST_SEARCH);
            operators.forEach(Operator::putBack);
            if (instance.state().equals("Standby")) {
                instance.exitStandby();
            }
            time.sleep(ofMinutes(10));

            assertThat(slots).allMatch(Slot::isRegistered);
            assertThat(aws.calls("DescribeInstances").getLast().time())
                    .as("the polls end with the cordons")
                    .isLessThan(time.elapsed().minusMinutes(5));
        }

        private void disturb() {
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> operators.get(random.nextInt(operators.size())).toggle();
                case 3 -> restart();
                case 4 -> {
                    process.stop();
                    assertThat(time.runUntil(() -> process.exitCode() != null, ofMinutes(5)))
                            .isTrue();
                    restart();
                }
                case 5 -> toggleStandby();
                default -> throttle();
            }
        }

        private void restart() {
            process.kill();
            process = tool.daemon(instance);
        }

        private void toggleStandby() {
            if (instance.state().equals("InService")) {
                instance.standby();
            } else if (instance.state().equals("Standby")) {
                instance.exitStandby();
            }
        }

        /** A host that knows of no cordon serves after 30 seconds of throttling, so each fault is shorter. */
        private void throttle() {
            if (time.elapsed().compareTo(throttledUntil.plusSeconds(35)) > 0) {
                Duration length = ofSeconds(random.nextInt(1, 29));
                aws.throttle("DescribeInstances", length);
                throttledUntil = time.elapsed().plus(length);
            }
        }

        /** Follows the steps of a script. It registers only the members that it has removed or has taken over. */
        private final class Operator {
            private final Cordon cordon;
            private final List<Slot> removed = new ArrayList<>();
            private boolean isInForce;
            private boolean hasSucceeded;

            Operator(Cordon cordon) {
                this.cordon = cordon;
            }

            void toggle() {
                if (!isInForce) {
                    takeOut();
                } else {
                    putBack();
                }
            }

            private void takeOut() {
                isInForce = true;
                tags.cordon(cordon);
                deregister();
                time.after(LAST_SEARCH, () -> {
                    deregister();
                    hasSucceeded = true;
                });
            }

            private void deregister() {
                for (Slot slot : slots) {
                    if (cordon.covers(slot.placement) && slot.isRegistered()) {
                        removed.add(slot);
                        slot.balancer.deregister(slot.member());
                    }
                }
            }

            void putBack() {
                if (!hasSucceeded) {
                    return;
                }
                isInForce = false;
                hasSucceeded = false;
                tags.cordon(cordon.with(Cordon.State.RETURNING, Optional.empty()));
                List<Slot> recorded = List.copyOf(removed);
                removed.clear();
                recorded.forEach(this::restore);
            }

            /** AWS ignores the registration of a draining address, so it is repeated after the drain. */
            private void restore(Slot slot) {
                Optional<Operator> heir = operators.stream()
                        .filter(other -> other.isInForce && other.cordon.covers(slot.placement))
                        .findFirst();
                if (heir.isPresent()) {
                    heir.get().removed.add(slot);
                    return;
                }
                slot.balancer.register(slot.member());
                if (!slot.isRegistered()) {
                    time.after(ofSeconds(5), () -> restore(slot));
                }
            }

            void check() {
                for (Slot slot : slots) {
                    if (hasSucceeded && cordon.covers(slot.placement) && slot.isRegistered()) {
                        throw new AssertionError(slot.placement + " is registered under a cordon at " + time.elapsed());
                    }
                }
            }
        }
    }
}
