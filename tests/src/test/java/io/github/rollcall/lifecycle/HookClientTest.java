package io.github.rollcall.lifecycle;

import static io.github.rollcall.lifecycle.Progress.IN_SERVICE;
import static io.github.rollcall.lifecycle.Progress.IN_TRANSITION;
import static io.github.rollcall.lifecycle.Progress.OUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.DURATION;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;

/** Takes a hook through its steps one at a time, against the strict stand-in. */
class HookClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Simulation simulation = new Simulation(1);
    private final StrictAws aws = new StrictAws(simulation);
    private final ScalingInstance instance = aws.group("web")
            .launchHook("ready", TIMEOUT)
            .terminationHook("drain", TIMEOUT)
            .instance("i-1");
    private final HookClient launch = client(Hook.Kind.LAUNCH, "ready");
    private final HookClient termination = client(Hook.Kind.TERMINATION, "drain");

    private HookClient client(Hook.Kind kind, String name) {
        HookApi api =
                new AutoScalingHookApi(aws.clients("i-1", 0), () -> new InstanceIdentity("i-1", null, null, null));
        return new HookClient(new Hook(kind, name), api, simulation.host());
    }

    @Test
    void theLaunchHookIsCompletedOnceAndOnlyInService() {
        instance.launch();
        assertThat(launch.step(TargetState.IN_SERVICE, IN_TRANSITION)).isEmpty();
        assertThat(instance.state()).isEqualTo("Pending:Wait");

        assertThat(launch.step(TargetState.IN_SERVICE, IN_SERVICE)).isEmpty();
        int calls = aws.calls(StrictAws.ANY).size();
        launch.step(TargetState.IN_SERVICE, IN_SERVICE);

        assertThat(instance.completions()).containsExactly("ready CONTINUE");
        assertThat(aws.calls(StrictAws.ANY)).hasSize(calls);
    }

    @Test
    void aRestartInServiceDoesNotRetryTheLaunchHook() {
        assertThat(launch.step(TargetState.IN_SERVICE, IN_SERVICE)).isEmpty();
        assertThat(launch.failure()).isNull();
    }

    @Test
    void bothHooksAreCompletedAroundAWarmPool() {
        instance.launchIntoWarmPool();
        launch.step(TargetState.WARMED_RUNNING, OUT);
        assertThat(termination.step(TargetState.WARMED_RUNNING, OUT)).isEmpty();
        assertThat(instance.state()).isEqualTo("Warmed:Running");

        instance.launch();
        launch.step(TargetState.IN_SERVICE, IN_SERVICE);
        termination.step(TargetState.IN_SERVICE, IN_SERVICE);
        assertThat(instance.state()).isEqualTo("InService");

        instance.returnToWarmPool();
        termination.step(TargetState.WARMED_RUNNING, OUT);
        assertThat(instance.completions()).containsExactly("ready CONTINUE", "ready CONTINUE", "drain CONTINUE");
    }

    @Test
    void aWaitForTheLaunchHookIsKnownOnlyForTheWarmPool() {
        instance.launchIntoWarmPool();

        termination.step(TargetState.WARMED_RUNNING, OUT);
        assertThat(termination.isOtherHookWaiting(TargetState.WARMED_RUNNING)).isFalse();
        assertThat(termination.step(TargetState.WARMED_RUNNING, OUT)).isPresent();

        assertThat(termination.isOtherHookWaiting(TargetState.WARMED_RUNNING)).isTrue();
        assertThat(termination.isOtherHookWaiting(TargetState.WARMED_TERMINATED))
                .isFalse();
    }

    @Test
    void heartbeatsAreSentUntilTheInstanceIsOut() {
        instance.terminate();
        assertThat(termination.step(TargetState.TERMINATED, IN_SERVICE))
                .get(DURATION)
                .isBetween(Duration.ofSeconds(8), Duration.ofSeconds(10));
        assertThat(termination.step(TargetState.TERMINATED, IN_TRANSITION))
                .get(DURATION)
                .isBetween(Duration.ofSeconds(8), Duration.ofSeconds(10));
        assertThat(instance.heartbeats()).containsExactly("drain", "drain");
        assertThat(instance.state()).isEqualTo("Terminating:Wait");

        assertThat(termination.step(TargetState.TERMINATED, OUT)).isEmpty();
        assertThat(instance.state()).isEqualTo("Terminating:Proceed");
    }

    @Test
    void aMissingActionIsRetriedUntilTheInstanceWaits() {
        instance.terminateAfter(Duration.ofHours(1));
        assertThat(termination.step(TargetState.TERMINATED, OUT)).isPresent();
        assertThat(termination.failure()).isNull();

        instance.terminate();
        assertThat(termination.step(TargetState.TERMINATED, OUT)).isEmpty();
        assertThat(instance.completions()).containsExactly("drain CONTINUE");
        assertThat(client(Hook.Kind.TERMINATION, "drain").step(TargetState.TERMINATED, OUT))
                .as("a restart in Terminating:Proceed")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theHookIsCompletedInTheGroupToWhichTheInstanceHasMoved(boolean isOldGroupDeleted) {
        termination.check();
        instance.moveTo(aws.group("other").terminationHook("drain", TIMEOUT)).terminate();
        if (isOldGroupDeleted) {
            aws.client(AutoScalingClient.class).deleteAutoScalingGroup(r -> r.autoScalingGroupName("web"));
        }

        termination.step(TargetState.TERMINATED, OUT);
        termination.step(TargetState.TERMINATED, OUT);

        assertThat(instance.completions()).containsExactly("drain CONTINUE");
        assertThat(termination.failure()).isNull();
    }

    @Test
    void standbyNeedsNoCall() {
        termination.check();
        int calls = aws.calls(StrictAws.ANY).size();

        assertThat(termination.step(TargetState.STANDBY, OUT)).isEmpty();
        assertThat(aws.calls(StrictAws.ANY)).hasSize(calls);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"drian|has no lifecycle hook 'drian' (it has ready, drain)", "ready|needs a hook for"})
    void aWrongHookIsAConfigurationError(String name, String message) {
        assertThatThrownBy(client(Hook.Kind.TERMINATION, name)::check)
                .isInstanceOfSatisfying(
                        RollcallException.class, e -> assertThat(e.exit()).isEqualTo(78))
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DescribeAutoScalingInstances",
                "DescribeLifecycleHooks",
                "RecordLifecycleActionHeartbeat",
                "CompleteLifecycleAction"
            })
    void aMissingPermissionIsFoundBeforeItIsNeeded(String action) {
        aws.deny(action);
        assertThat(termination.step(TargetState.IN_SERVICE, IN_SERVICE)).isPresent();
        assertThat(termination.failure()).hasMessageContaining("autoscaling:" + action + " is not allowed");

        aws.heal();
        assertThat(termination.step(TargetState.IN_SERVICE, IN_SERVICE)).isEmpty();
        assertThat(termination.failure()).isNull();
    }

    @Test
    void theCheckDoesNotCompleteAWaitingHook() {
        instance.terminate();
        termination.check();

        assertThat(instance.state()).isEqualTo("Terminating:Wait");
    }

    @Test
    void aFailedCheckDoesNotPreventTheCompletion() {
        aws.deny("DescribeLifecycleHooks");
        instance.terminate();
        termination.step(TargetState.TERMINATED, OUT);

        assertThat(instance.state()).isEqualTo("Terminating:Proceed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWrongTerminationHookNoticesWhetherTheInstanceWaits(boolean isWaiting) {
        HookClient mistyped = client(Hook.Kind.TERMINATION, "drian");
        if (isWaiting) {
            instance.terminate();
        }

        mistyped.step(TargetState.IN_SERVICE, IN_SERVICE);

        assertThat(mistyped.wasAwaited()).isEqualTo(isWaiting);
    }
}
