package io.github.rollcall.script;

import static io.github.rollcall.script.SimulatedScripts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.script.SimulatedScripts.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Interrupts each kind of script after each of its requests and in its block, and runs it again, on an AWS whose reads lag. */
class InterruptedScriptsTest {
    private static final Map<String, String> ADDRESSES = Map.of("i-1", "10.0.0.1", "i-2", "10.0.0.2");

    enum Script {
        PATCH(Set.of("i-1"), (rc, patch) -> rc.whileOut("i-1", TIMEOUT, () -> patch.accept("i-1"))),
        PATCH_A_LIST(
                Set.of("i-1"), (rc, patch) -> rc.whileOut(rc.registrations("i-1"), TIMEOUT, () -> patch.accept("i-1"))),
        PATCH_IN_THREE_CALLS(Set.of("i-1"), (rc, patch) -> {
            List<Registration> registrations = rc.registrations("i-1");
            rc.takeOut(registrations, TIMEOUT);
            patch.accept("i-1");
            rc.putBack(registrations, TIMEOUT);
        }),
        PATCH_EVERY_MEMBER_IN_THREE_CALLS(ADDRESSES.keySet(), (rc, patch) -> {
            for (Registration member : rc.members("tg/api")) {
                List<Registration> registrations = rc.registrations(member.id());
                rc.takeOut(registrations, TIMEOUT);
                patch.accept(member.id());
                rc.putBack(registrations, TIMEOUT);
            }
        }),
        PATCH_EVERY_MEMBER(
                ADDRESSES.keySet(),
                (rc, patch) -> rc.members("tg/api")
                        .forEach(member -> rc.whileOut(member.id(), TIMEOUT, () -> patch.accept(member.id()))));

        @SuppressWarnings("ImmutableEnumChecker")
        private final Set<String> instances;

        @SuppressWarnings("ImmutableEnumChecker")
        private final BiConsumer<Rollcall, Consumer<String>> code;

        Script(Set<String> instances, BiConsumer<Rollcall, Consumer<String>> code) {
            this.instances = instances;
            this.code = code;
        }
    }

    enum Fault {
        SIGNAL,
        KILL,
        SHORT_OUTAGE,
        LONG_OUTAGE,
        DENIAL
    }

    static Stream<Arguments> scenes() {
        return Stream.of(Script.values())
                .flatMap(script -> Stream.of(Fault.values()).map(fault -> Arguments.of(script, fault)));
    }

    @ParameterizedTest
    @MethodSource("scenes")
    @Tag(Tier.SAMPLED)
    void theSecondRunFinishesTheJobAndAHealthyMemberAlwaysRemains(Script script, Fault fault) {
        int step = 1;
        while (play(script, fault, step)) {
            step += Tier.size(Math.max(19, step), 13, 1);
        }
        assertThat(step).isGreaterThan(20);
    }

    /** Returns false if the script has fewer steps. */
    private boolean play(Script script, Fault fault, int step) {
        try (SimulatedScripts world = new SimulatedScripts()) {
            Fleet fleet = new Fleet(world, fault, step);

            Result first = world.run(rc -> script.code.accept(rc, fleet::patch));

            String scene = "step " + step + ", first run: " + first;
            if (fleet.steps < step || fault == Fault.SHORT_OUTAGE) {
                // Only a script's own search is not retried, and every member is in service during it.
                boolean isBetweenMembers = script == Script.PATCH_EVERY_MEMBER_IN_THREE_CALLS
                        && fleet.steps >= step
                        && fleet.patched.size() == 1
                        && fleet.unregistered().isEmpty();
                assertThat(first.exit() == 0
                                || isBetweenMembers
                                || world.aws.calls("DeregisterTargets").isEmpty())
                        .as(scene)
                        .isTrue();
            }
            if (first.exit() == 0) {
                fleet.assertFinished(script, scene);
            } else if (fault != Fault.KILL) {
                fleet.unregistered()
                        .forEach(id -> assertThat(first.err()).as(scene).contains("rollcall put-back " + id + ""));
            }
            if (fault == Fault.SIGNAL
                    && fleet.patched.isEmpty()
                    && !script.name().endsWith("IN_THREE_CALLS")) {
                assertThat(fleet.unregistered()).as(scene).isEmpty();
            }
            if (fleet.steps < step) {
                return false;
            }
            world.aws.heal();
            fleet.patched.clear();

            Result second = world.run(rc -> script.code.accept(rc, fleet::patch));

            String both = scene + ", second run: " + second;
            assertThat(second.exit()).as(both).isZero();
            fleet.assertFinished(script, both);
            assertThat(fleet.violations).as(both).isEmpty();
            return true;
        }
    }

    /** Two instances, each in a classic load balancer, a target group, and a target group of addresses. */
    private static final class Fleet {
        private final SimulatedScripts world;
        private final Fault fault;
        private final int faultyStep;
        private final List<Balancer> balancers;
        private final Set<String> patched = new HashSet<>();
        private final List<String> violations = new ArrayList<>();
        private int steps;

        Fleet(SimulatedScripts world, Fault fault, int faultyStep) {
            this.world = world;
            this.fault = fault;
            this.faultyStep = faultyStep;
            StrictAws aws = world.aws.withoutLimits().lag(Duration.ZERO, Duration.ofSeconds(3));
            balancers = List.of(
                    aws.classic("web").with("i-1", "i-2"),
                    aws.targetGroup("api").with("i-1", "i-2"),
                    aws.ipTargetGroup("pods").with("10.0.0.1", "10.0.0.2"));
            balancers.forEach(
                    one -> one.deregistrationDelay(Duration.ofSeconds(15)).healthyAfter(Duration.ofSeconds(5)));
            ADDRESSES.forEach((id, address) -> aws.instance(id).addresses(address));
            Thread script = Thread.currentThread();
            aws.afterEachCall(call -> {
                for (int i = 0; i < balancers.size(); i++) {
                    if (states("i-1").get(i) != Balancer.State.HEALTHY
                            && states("i-2").get(i) != Balancer.State.HEALTHY) {
                        violations.add("no healthy member after " + call);
                    }
                }
                // The search has threads of its own, whose order is not fixed.
                if (Thread.currentThread().equals(script)) {
                    step();
                }
            });
        }

        private List<Balancer.State> states(String id) {
            return List.of(
                    balancers.get(0).state(id),
                    balancers.get(1).state(id),
                    balancers.get(2).state(ADDRESSES.get(id)));
        }

        private void step() {
            if (++steps != faultyStep) {
                return;
            }
            switch (fault) {
                case SIGNAL -> Thread.currentThread().interrupt();
                case KILL -> world.kill();
                case SHORT_OUTAGE -> world.aws.fail(StrictAws.ANY, "ServiceUnavailable", Duration.ofMinutes(3));
                case LONG_OUTAGE -> world.aws.fail(StrictAws.ANY, "ServiceUnavailable", Duration.ofDays(1));
                case DENIAL -> world.aws.deny(StrictAws.ANY);
            }
        }

        void patch(String id) {
            if (!Set.copyOf(states(id)).equals(Set.of(Balancer.State.ABSENT))) {
                violations.add("the block ran while " + id + " was " + states(id));
            }
            patched.add(id);
            step();
        }

        List<String> unregistered() {
            return ADDRESSES.keySet().stream()
                    .filter(id -> !states(id).stream().allMatch(Balancer.State::isRegistered))
                    .toList();
        }

        void assertFinished(Script script, String scene) {
            assertThat(patched).as(scene).isEqualTo(script.instances);
            ADDRESSES.keySet().forEach(id -> assertThat(states(id)).as(scene).containsOnly(Balancer.State.HEALTHY));
        }
    }
}
