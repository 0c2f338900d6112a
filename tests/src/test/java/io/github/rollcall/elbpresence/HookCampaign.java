package io.github.rollcall.elbpresence;

import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.ScalingGroup;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.SimulatedPresence;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/**
 * One seeded run of a small group with both hooks. Its instances launch, go on standby, lose their target state, are
 * killed and restarted, are registered by another client, and are scaled in. Meanwhile AWS lags and fails.
 */
final class HookCampaign {
    private static final Duration HOOK_TIMEOUT = Duration.ofMinutes(30);
    private static final Duration LONGEST_LAG = Duration.ofSeconds(8);

    /** After the last fault, a throttled poll, a throttled completion and a restart's second drain may be outstanding. */
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    /** While AWS throttles, a drain is not polled for up to this long. */
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

    private static final List<String> ERRORS =
            List.of("Throttling", "Throttling", "ServiceUnavailable", "ExpiredToken");
    private static final List<String> OPERATIONS = List.of(
            StrictAws.ANY,
            "RegisterTargets",
            "DeregisterTargets",
            "DescribeTargetHealth",
            "DeregisterInstancesFromLoadBalancer",
            "DescribeInstanceHealth",
            "DescribeAutoScalingInstances",
            "RecordLifecycleActionHeartbeat",
            "CompleteLifecycleAction");

    private final long seed;
    private final Simulation simulation;
    private final Random random;
    private final StrictAws aws;
    private final List<Balancer> balancers;
    private final ScalingGroup group;
    private final SimulatedPresence tool;
    private final List<Node> nodes = new ArrayList<>();
    private Duration faultsEnd = Duration.ZERO;

    HookCampaign(long seed) {
        this.seed = seed;
        simulation = new Simulation(seed);
        random = simulation.random();
        aws = new StrictAws(simulation).lag(Duration.ZERO, upTo(LONGEST_LAG));
        balancers = List.of(aws.classic("web"), aws.targetGroup("api"));
        balancers.forEach(balancer -> balancer.healthyAfter(seconds(10, 60)).deregistrationDelay(seconds(0, 300)));
        group = aws.group("web").launchHook("ready", Duration.ofHours(2)).terminationHook("drain", HOOK_TIMEOUT);
        tool = new SimulatedPresence(
                simulation, aws, "--elb web --target-group api --launch-hook ready --termination-hook drain");
    }

    /** Runs the campaign, and returns its calls. It throws an AssertionError at the step that violates a rule. */
    List<String> run() {
        try (simulation) {
            simulation.checkAtEveryStep(() -> nodes.forEach(Node::check));
            for (int i = 0; i < 4; i++) {
                nodes.add(new Node(group.instance("i-" + i).launch()));
            }
            for (int step = 0; step < 30; step++) {
                simulation.sleep(upTo(Duration.ofMinutes(1)));
                disturb(pick(nodes));
            }
            nodes.forEach(Node::scaleIn);
            require(
                    simulation.runUntil(
                            () -> nodes.stream().allMatch(node -> node.instance.isTerminated()), HOOK_TIMEOUT),
                    "not every instance was terminated");
            return aws.calls(StrictAws.ANY).stream()
                    .map(call -> call.time() + " " + call.caller() + " " + call.operation() + " " + call.error())
                    .toList();
        }
    }

    private void disturb(Node node) {
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> {
                // A longer outage of the health calls ends a drain by its delay, which StrictAwsFaultsTest covers.
                Duration time = upTo(Duration.ofSeconds(100));
                if (faultsEnd.plus(Duration.ofSeconds(90)).compareTo(simulation.elapsed()) < 0) {
                    aws.fail(pick(OPERATIONS), pick(ERRORS), time);
                    faultsEnd = simulation.elapsed().plus(time);
                }
            }
            case 3 -> aws.loseResponse(pick(OPERATIONS), 1);
            case 4, 5 -> node.restart();
            case 6 -> node.toggleStandby();
            case 7 -> node.dropTargetState();
            case 8 -> node.registerByAnotherClient();
            default -> node.scaleIn();
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Duration upTo(Duration most) {
        return Duration.ofMillis(random.nextLong(most.toMillis()));
    }

    private Duration seconds(int least, int most) {
        return Duration.ofSeconds(random.nextInt(least, most));
    }

    private void require(boolean holds, String violation) {
        if (!holds) {
            throw new AssertionError("seed " + seed + " at " + simulation.elapsed() + ": " + violation);
        }
    }

    private final class Node {
        private final ScalingInstance instance;
        private SimulatedPresence.Run process;
        private String lastState = "Pending:Wait";
        private Duration changedAt = simulation.elapsed();
        private Duration disturbedAt = simulation.elapsed();
        private Duration notDueAt = simulation.elapsed();

        Node(ScalingInstance instance) {
            this.instance = instance;
            process = tool.daemon(instance);
        }

        private boolean is(Predicate<State> wanted) {
            return balancers.stream().allMatch(balancer -> wanted.test(balancer.state(instance.id())));
        }

        /** Checks the rules for hooks and standby against the true state. */
        void check() {
            if (lastState.equals("Terminating:Proceed")) {
                return;
            }
            String id = instance.id();
            String state = instance.state();
            Duration now = simulation.elapsed();
            if (!state.equals(lastState)) {
                require(instance.timeouts().isEmpty(), "a hook of " + id + " timed out");
                if (instance.isTerminated()) {
                    require(is(State.ABSENT::equals), id + " was released before its drain was over");
                    simulation.after(Duration.ZERO, () -> process.kill());
                } else if (lastState.equals("Pending:Wait") && state.equals("InService")) {
                    require(is(State.HEALTHY::equals), id + " completed its launch hook before it was healthy");
                }
                lastState = state;
                changedAt = now;
                notDueAt = now;
            }
            boolean isWaitingForNothing = switch (state) {
                case "Terminating:Wait" -> is(State.ABSENT::equals);
                case "Pending:Wait" -> is(State.HEALTHY::equals);
                default -> false;
            };
            boolean isMisplaced = switch (state) {
                case "Standby", "Terminating", "Terminating:Wait" -> !is(each -> !each.isRegistered());
                default -> !is(State::isRegistered);
            };
            if (!isWaitingForNothing && !isMisplaced) {
                notDueAt = now;
            }
            Duration calm = now.minus(List.of(notDueAt, disturbedAt, faultsEnd).stream()
                    .max(Duration::compareTo)
                    .orElseThrow());
            require(!isWaitingForNothing || calm.compareTo(PATIENCE) < 0, id + " waits needlessly in " + state);
            require(!isMisplaced || calm.compareTo(LONGEST_PAUSE.plusMinutes(1)) < 0, id + " is misplaced in " + state);
        }

        void restart() {
            if (!instance.isTerminated()) {
                process.kill();
                process = tool.daemon(instance);
                disturbedAt = simulation.elapsed();
            }
        }

        void toggleStandby() {
            if (instance.state().equals("InService")) {
                instance.standby();
            } else if (instance.state().equals("Standby")) {
                instance.exitStandby();
            }
        }

        /** A stop and start takes longer than Auto Scaling needs to show a state. */
        void dropTargetState() {
            if (simulation.elapsed().minus(changedAt).compareTo(LONGEST_LAG) > 0) {
                instance.dropTargetState();
                restart();
            }
        }

        /** A registration after the tool has seen the end of the drain is not noticed, so this happens only during one. */
        void registerByAnotherClient() {
            Balancer balancer = pick(balancers);
            if (instance.state().equals("Terminating:Wait") && balancer.state(instance.id()) == State.DRAINING) {
                balancer.register(new Member(instance.id(), null));
                disturbedAt = simulation.elapsed();
            }
        }

        void scaleIn() {
            if (!instance.state().startsWith("Terminating")) {
                instance.terminateAfter(random.nextBoolean() ? Duration.ZERO : upTo(Duration.ofMinutes(5)));
            }
        }
    }
}
