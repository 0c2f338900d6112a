package io.github.rollcall.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which call a hook needs, and how often it is made. */
class HookRulesTest {
    private final Simulation time = new Simulation(1);
    private final List<String> calls = new ArrayList<>();
    private final ScriptedHooks api = new ScriptedHooks(calls::add);
    private final HookClient hook = new HookClient(new Hook(Hook.Kind.TERMINATION, "complete"), api, time.host());

    @ParameterizedTest
    @CsvSource(textBlock = """
            # hook, target state, the actions in transition, in service and out
            LAUNCH,      UNKNOWN,               NONE COMPLETE NONE
            LAUNCH,      IN_SERVICE,            NONE COMPLETE NONE
            LAUNCH,      TERMINATED,            NONE NONE NONE
            LAUNCH,      WARMED_STOPPED,        NONE COMPLETE COMPLETE
            TERMINATION, IN_SERVICE,            NONE NONE NONE
            TERMINATION, STANDBY,               NONE NONE NONE
            TERMINATION, TERMINATED,            HEARTBEAT HEARTBEAT COMPLETE
            TERMINATION, WARMED_TERMINATED,     HEARTBEAT HEARTBEAT COMPLETE
            TERMINATION, WARMED_RUNNING,        HEARTBEAT HEARTBEAT COMPLETE
            TERMINATION, REPLACING_ROOT_VOLUME, HEARTBEAT HEARTBEAT COMPLETE
            """)
    void aHookIsCompletedOnlyAtTheEndOfItsTransition(Hook.Kind kind, TargetState target, String actions) {
        assertThat(Stream.of(Progress.IN_TRANSITION, Progress.IN_SERVICE, Progress.OUT)
                        .map(progress ->
                                HookRules.action(kind, target, progress).name()))
                .containsExactly(actions.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({
        "TERMINATED,            InService,                Terminating:Proceed",
        "IN_SERVICE,            Pending,                  InService",
        "WARMED_STOPPED,        InService,                Warmed:Stopped",
        "REPLACING_ROOT_VOLUME, ReplacingRootVolume:Wait, ReplacingRootVolume:Proceed"
    })
    void onlyALaterStateProvesThatTheWaitIsOver(TargetState target, String before, String after) {
        assertThat(HookRules.isPastWaiting(target, before)).isFalse();
        assertThat(HookRules.isPastWaiting(target, after)).isTrue();
    }

    /** Makes one step, and returns the milliseconds until the next one. */
    private long step(TargetState target) {
        return hook.step(target, Progress.IN_TRANSITION).orElseThrow().toMillis();
    }

    private List<Long> steps(int count, TargetState target) {
        return IntStream.range(0, count).mapToObj(i -> step(target)).toList();
    }

    @ParameterizedTest
    @CsvSource({"30, 10", "90, 30", "7200, 120"})
    void threeHeartbeatsFitIntoTheTimeout(String timeout, long interval) {
        api.timeout = timeout;
        hook.check();

        assertThat(steps(20, TargetState.TERMINATED))
                .allSatisfy(pause -> assertThat(pause).isBetween(interval * 800, interval * 1_000));
    }

    @Test
    void theTimeoutOfAnotherGroupIsNotUsed() {
        api.timeout = "7200";
        hook.check();
        api.group = "other";
        api.timeout = "denied";

        assertThat(step(TargetState.TERMINATED)).isLessThanOrEqualTo(10_000);
    }

    @Test
    void aThrottledHeartbeatIsRetriedWithinTheInterval() {
        api.outcome = "throttled";

        assertThat(steps(10, TargetState.TERMINATED)).allMatch(pause -> pause <= 10_000);
        assertThat(hook.failure()).isNotNull();
        assertThat(hook.isRefused()).isFalse();

        api.outcome = "denied";
        step(TargetState.TERMINATED);
        assertThat(hook.isRefused()).isTrue();

        api.outcome = "ACCEPTED";
        step(TargetState.TERMINATED);
        assertThat(hook.failure()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "down,             TERMINATED",
        "down,             IN_SERVICE",
        "NO_ACTIVE_ACTION, TERMINATED",
        "NO_ACTIVE_ACTION, IN_SERVICE"
    })
    void thePausesAreShortAgainOnceTheProblemHasEnded(String problem, TargetState inBetween) {
        api.outcome = problem;
        assertThat(steps(10, TargetState.TERMINATED).get(9)).isGreaterThan(5_000);
        api.outcome = "ACCEPTED";
        hook.step(inBetween, Progress.IN_TRANSITION);

        api.outcome = problem;

        assertThat(step(TargetState.TERMINATED)).isLessThan(1_000);
    }

    @Test
    void theStateIsReadOnlyForEveryFourthInactiveAttempt() {
        api.outcome = "NO_ACTIVE_ACTION";

        steps(8, TargetState.TERMINATED);

        assertThat(calls).filteredOn("state"::equals).hasSize(2);
    }

    @Test
    void aFailedCheckIsRepeatedAfterGrowingPauses() {
        api.timeout = "denied";

        List<Long> pauses = steps(12, TargetState.IN_SERVICE);

        assertThat(pauses.get(0)).isBetween(1_600L, 2_000L);
        assertThat(pauses.get(2)).isBetween(6_400L, 8_000L);
        assertThat(pauses.get(11)).isBetween(240_000L, 300_000L);
    }

    @Test
    void aHeartbeatDoesNotRepeatAFailedCheckEarly() {
        api.timeout = "denied";
        steps(2, TargetState.TERMINATED);
        time.sleep(Duration.ofSeconds(2));
        step(TargetState.TERMINATED);

        assertThat(calls).containsExactly("heartbeat", "check", "heartbeat", "heartbeat", "check");
    }

    @ParameterizedTest
    @CsvSource({"Pending:Wait, false", "InService, false", "Terminating:Wait, true", "Terminating:Proceed, false"})
    void onlyAnInstanceThatLeavesAwaitsATerminationHook(String state, boolean awaits) {
        assertThat(HookRules.awaitsTerminationHook(state)).isEqualTo(awaits);
    }
}
