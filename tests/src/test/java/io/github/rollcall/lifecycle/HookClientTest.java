package io.github.rollcall.lifecycle;

import static io.github.rollcall.harness.AwsProxy.ALWAYS;
import static io.github.rollcall.lifecycle.Progress.IN_SERVICE;
import static io.github.rollcall.lifecycle.Progress.IN_TRANSITION;
import static io.github.rollcall.lifecycle.Progress.OUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.aws.AwsClients;
import io.github.rollcall.ec2.InstanceMetadataClient;
import io.github.rollcall.harness.AwsProxy;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Moto;
import io.github.rollcall.harness.StandInAutoScaling;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes a hook through its steps one at a time, with the real SDK and a stand-in for Auto Scaling. */
class HookClientTest {
    private final MetadataServer metadata = MetadataServer.of("i-1", "10.0.0.1");
    private final StandInAutoScaling group =
            new StandInAutoScaling("i-1", metadata).launchHook("ready").terminationHook("drain");
    private final AwsProxy aws = AwsProxy.before(Moto.shared()).with(group);
    private final HookClient launch = client(Hook.Kind.LAUNCH, "ready");
    private final HookClient termination = client(Hook.Kind.TERMINATION, "drain");

    @AfterEach
    void stop() {
        aws.close();
        group.close();
        metadata.close();
    }

    private HookClient client(Hook.Kind kind, String name) {
        Map<String, String> environment = Map.of(
                "AWS_ACCESS_KEY_ID", "AKIAROLLCALLTEST",
                "AWS_SECRET_ACCESS_KEY", "test",
                "AWS_EC2_METADATA_SERVICE_ENDPOINT", metadata.url().toString());
        InstanceMetadataClient here = new InstanceMetadataClient(environment);
        AwsClients clients = new AwsClients(
                new AwsClients.Settings(Moto.REGION, aws.url(), Duration.ofSeconds(30), 0), here, environment);
        return new HookClient(new Hook(kind, name), new AutoScalingHookApi(clients, here::identity));
    }

    @Test
    void theLaunchHookIsCompletedOnceAndOnlyInService() {
        group.launch();
        assertThat(launch.step(TargetState.IN_SERVICE, IN_TRANSITION)).isEmpty();
        assertThat(group.state()).isEqualTo("Pending:Wait");

        assertThat(launch.step(TargetState.IN_SERVICE, IN_SERVICE)).isEmpty();
        int calls = aws.calls(AwsProxy.ANY);
        launch.step(TargetState.IN_SERVICE, IN_SERVICE);

        assertThat(group.completions()).containsExactly("ready CONTINUE");
        assertThat(aws.calls(AwsProxy.ANY)).isEqualTo(calls);
    }

    @Test
    void aRestartInServiceDoesNotRetryTheLaunchHook() {
        assertThat(launch.step(TargetState.IN_SERVICE, IN_SERVICE)).isEmpty();
        assertThat(launch.failure()).isNull();
    }

    @Test
    void bothHooksAreCompletedAroundAWarmPool() {
        group.launchIntoWarmPool();
        launch.step(TargetState.WARMED_RUNNING, OUT);
        assertThat(termination.step(TargetState.WARMED_RUNNING, OUT)).isEmpty();
        assertThat(group.state()).isEqualTo("Warmed:Running");

        group.launch();
        launch.step(TargetState.IN_SERVICE, IN_SERVICE);
        termination.step(TargetState.IN_SERVICE, IN_SERVICE);
        assertThat(group.state()).isEqualTo("InService");

        group.returnToWarmPool();
        termination.step(TargetState.WARMED_RUNNING, OUT);
        assertThat(group.completions()).containsExactly("ready CONTINUE", "ready CONTINUE", "drain CONTINUE");
    }

    @Test
    void heartbeatsAreSentUntilTheInstanceIsOut() {
        group.terminate();
        assertThat(termination.step(TargetState.TERMINATED, IN_SERVICE)).contains(Duration.ofSeconds(10));
        assertThat(termination.step(TargetState.TERMINATED, IN_TRANSITION)).contains(Duration.ofSeconds(10));
        assertThat(group.heartbeats()).containsExactly("drain", "drain");
        assertThat(group.state()).isEqualTo("Terminating:Wait");

        assertThat(termination.step(TargetState.TERMINATED, OUT)).isEmpty();
        assertThat(group.state()).isEqualTo("Terminating:Proceed");
    }

    @Test
    void aMissingActionIsRetriedUntilTheInstanceWaits() {
        group.announceTermination();
        assertThat(termination.step(TargetState.TERMINATED, OUT)).isPresent();
        group.terminate();
        aws.error("CompleteLifecycleAction", 1, 400, "ValidationError", "No active Lifecycle Action found");
        assertThat(termination.step(TargetState.TERMINATED, OUT)).isPresent();
        assertThat(termination.failure()).isNull();

        assertThat(termination.step(TargetState.TERMINATED, OUT)).isEmpty();
        assertThat(group.completions()).containsExactly("drain CONTINUE");
        assertThat(client(Hook.Kind.TERMINATION, "drain").step(TargetState.TERMINATED, OUT))
                .as("a restart in Terminating:Proceed")
                .isEmpty();
    }

    @Test
    void standbyNeedsNoCall() {
        termination.check();
        int calls = aws.calls(AwsProxy.ANY);

        assertThat(termination.step(TargetState.STANDBY, OUT)).isEmpty();
        assertThat(aws.calls(AwsProxy.ANY)).isEqualTo(calls);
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
        aws.refuse(action, ALWAYS);
        assertThat(termination.step(TargetState.IN_SERVICE, IN_SERVICE)).isPresent();
        assertThat(termination.failure()).hasMessageContaining("autoscaling:" + action + " is not allowed");

        aws.heal();
        assertThat(termination.step(TargetState.IN_SERVICE, IN_SERVICE)).isEmpty();
        assertThat(termination.failure()).isNull();
    }

    @Test
    void theCheckDoesNotCompleteAWaitingHook() {
        group.terminate();
        termination.check();

        assertThat(group.state()).isEqualTo("Terminating:Wait");
    }

    @Test
    void aFailedCheckDoesNotPreventTheCompletion() {
        aws.refuse("DescribeLifecycleHooks", ALWAYS);
        group.terminate();
        termination.step(TargetState.TERMINATED, OUT);

        assertThat(group.state()).isEqualTo("Terminating:Proceed");
    }
}
