package io.github.rollcall.elbpresence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.elbpresence.TargetRoute.Aftercare;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.lifecycle.SampleOccasion;
import io.github.rollcall.lifecycle.internal.LeaveOutcome;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.ScriptedHealth;
import io.github.rollcall.loadbalancer.TargetGroupClient.Ref;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which outcome elb-presence reports for one target. The scripts are those of {@link ScriptedHealth}. */
class TargetRouteTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Simulation time = new Simulation(1);
    private final Period period = Period.endless(time.host());
    private final ChangeHistory history = new ChangeHistory();
    private final OtherPorts otherPorts = new OtherPorts();
    private ScriptedHealth balancer;
    private Target target;

    @AfterEach
    void stop() {
        time.close();
    }

    private TargetRoute route(String script, Aftercare aftercare) {
        balancer = new ScriptedHealth(script, time::nanoTime);
        target = new Target(
                "tg/api", () -> balancer, () -> new InstanceIdentity("i-1", null, null, null), history, time.host());
        return new TargetRoute(target, otherPorts, aftercare);
    }

    private static String name(LeaveOutcome outcome) {
        return outcome.getClass().getSimpleName();
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
            # last health, error of the deregistration, outcome
            none,       missing, Misconfigured
            IN_SERVICE, missing, Drained
            none,       invalid, Misconfigured
            IN_SERVICE, invalid, retried
            ABSENT,     denied,  NeverRegistered
            none,       denied,  retried
            ABSENT,     down,    retried
            """)
    void aFailedDeregistrationIsRetriedIfTrafficIsPossible(String health, String error, String expected) {
        TargetRoute route = route("0:" + health, Aftercare.NONE);
        if (!health.equals("none")) {
            target.refreshHealth();
        }
        balancer.change = error;

        if (expected.equals("retried")) {
            assertThatThrownBy(() -> route.withdraw(period, SampleOccasion.STOP))
                    .isInstanceOf(RollcallException.class);
        } else {
            assertThat(name(route.withdraw(period, SampleOccasion.STOP))).isEqualTo(expected);
        }
        assertThat(route.hadTraffic()).isFalse();
        assertThat(route.failure()).isNotNull();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            # occasion | script                | timeout | outcome         | from | to
            STOP       | 0:DRAINING 30:ABSENT  | 120     | Drained         | 30   | 50
            STOP       | 0:DRAINING 30:missing | 120     | Drained         | 30   | 50
            STOP       | 0:DRAINING            | 120     | TimedOut        | 120  | 120
            STOP       | 0:denied              | 120     | Presumed        | 60   | 65
            STOP       | 0:IN_SERVICE          | 120     | RegisteredAgain | 120  | 120
            NOTICE     | 0:IN_SERVICE          | 120     | RegisteredAgain | 10   | 20
            STOP       | 0:stopped             | 120     | Drained         | 10   | 20
            NOTICE     | 0:stopped             | 120     | RegisteredAgain | 10   | 20
            NOTICE     | 0:ABSENT              | 120     | Drained         | 0    | 0
            HOOK       | 0:ABSENT              | 120     | Drained         | 10   | 10
            HOOK       | 0:ABSENT              | 2       | Drained         | 10   | 10
            HOOK       | 0:DRAINING            | 2       | TimedOut        | 2    | 2
            HOOK       | 0:DRAINING 1:ABSENT   | 120     | Drained         | 1    | 3
            """)
    void theOutcomeOfADrainDependsOnTheOccasion(
            SampleOccasion occasion, String script, int timeout, String expected, long from, long to) {
        TargetRoute route = route(script, Aftercare.NONE);
        assertThat(route.withdraw(period, occasion)).isEqualTo(new LeaveOutcome.Withdrawn());

        assertThat(name(route.observe(period, Duration.ofSeconds(timeout), occasion)))
                .isEqualTo(expected);

        assertThat(time.elapsed().toSeconds()).isBetween(from, to);
        assertThat(route.hadTraffic()).isTrue();
        assertThat(history.newestFirst()).hasSize(expected.equals("Drained") ? 2 : 1);
    }

    @Test
    void aStoppedInstanceIsDrainedAfterTheSecondDeregistration() {
        TargetRoute route = route("0:stopped", Aftercare.NONE);
        route.withdraw(period, SampleOccasion.HOOK);
        route.withdraw(period, SampleOccasion.HOOK);

        assertThat(route.observe(period, TIMEOUT, SampleOccasion.HOOK)).isEqualTo(new LeaveOutcome.Drained());
    }

    @Test
    void aRegistrationThatAwsDoesNotShowYetIsNoDrain() {
        TargetRoute route = route("0:ABSENT 5:DRAINING 30:ABSENT", Aftercare.NONE);
        target.register(period);
        route.withdraw(period, SampleOccasion.STOP);

        route.observe(period, TIMEOUT, SampleOccasion.STOP);

        assertThat(time.elapsed().toSeconds()).isGreaterThanOrEqualTo(30);
    }

    @Test
    void aPeriodThatIsOverProvesNothing() {
        TargetRoute route = route("0:DRAINING", Aftercare.NONE);
        Period over = period.orUntil(() -> true);
        assertThat(route.withdraw(over, SampleOccasion.NOTICE)).isInstanceOf(LeaveOutcome.Unknown.class);

        route.withdraw(period, SampleOccasion.NOTICE);
        assertThat(route.observe(over, TIMEOUT, SampleOccasion.NOTICE)).isEqualTo(new LeaveOutcome.Withdrawn());
    }

    @ParameterizedTest
    @CsvSource({"throttled, 65", "down, 0"})
    void aThrottledDeregistrationPostponesTheFirstPoll(String error, long firstPoll) {
        TargetRoute route = route("0:ABSENT", Aftercare.NONE);
        target.refreshDrainTime();
        balancer.change = error;
        assertThatThrownBy(() -> route.withdraw(period, SampleOccasion.STOP)).isInstanceOf(RollcallException.class);
        balancer.change = "accepted";
        route.withdraw(period, SampleOccasion.STOP);

        route.observe(period, TIMEOUT, SampleOccasion.STOP);

        assertThat(balancer.reads).containsExactly(firstPoll);
        assertThat(route.failure()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "FOLLOW_DRAIN, NOTICE, ABSENT",
        "FOLLOW_DRAIN, STOP,   UNKNOWN",
        "CHECK_PORTS,  STOP,   DRAINING",
        "NONE,         NOTICE, UNKNOWN"
    })
    void aDrainThatNothingAwaitsIsFollowedOnlyUnderANotice(Aftercare aftercare, SampleOccasion occasion, State last) {
        TargetRoute route = route("0:DRAINING 30:ABSENT", aftercare);
        otherPorts.add(target, Ref.parse("api"));

        route.ended(route.withdraw(period, occasion), period, occasion);
        time.sleep(TIMEOUT);

        assertThat(target.health().state()).isEqualTo(last);
        assertThat(balancer.reads).filteredOn(second -> second >= 30).hasSizeLessThanOrEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"NONE, STOP, false", "NONE, HOOK, true", "CHECK_PORTS, STOP, true"})
    void anUnknownTargetIsAnErrorForAHookOrACommand(Aftercare aftercare, SampleOccasion occasion, boolean isError) {
        TargetRoute route = route("0:missing", aftercare);
        balancer.change = "missing";

        String log = InProcess.logOf(() -> route.ended(route.withdraw(period, occasion), period, occasion));

        assertThat(log).contains("TargetGroupNotFound");
        assertThat(log.contains("error:")).isEqualTo(isError);
    }
}
