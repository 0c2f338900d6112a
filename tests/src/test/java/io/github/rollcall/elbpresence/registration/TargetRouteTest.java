package io.github.rollcall.elbpresence.registration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.ec2.InstanceIdentity;
import io.github.rollcall.elbpresence.registration.TargetRoute.UsedBy;
import io.github.rollcall.elbpresence.targets.Target;
import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.lifecycle.SampleTrigger;
import io.github.rollcall.lifecycle.internal.LeaveOutcome;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.lifecycle.internal.Route;
import io.github.rollcall.loadbalancer.MemberHealth.State;
import io.github.rollcall.loadbalancer.ScriptedHealth;
import io.github.rollcall.loadbalancer.TargetGroupClient;
import io.github.rollcall.loadbalancer.TargetGroupClient.Ref;
import io.github.rollcall.process.ChangeHistory;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupIpAddressTypeEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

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

    private TargetRoute route(String script, UsedBy usedBy) {
        balancer = new ScriptedHealth(script, time::nanoTime);
        target = new Target(
                "tg/api",
                () -> balancer,
                () -> new InstanceIdentity("i-1", null, null, null),
                (_, _) -> Optional.empty(),
                history,
                Map.of(),
                time.host());
        return new TargetRoute(target, otherPorts, usedBy);
    }

    private static String name(LeaveOutcome outcome) {
        return outcome.getClass().getSimpleName();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # last health, error of the deregistration, outcome
            none,       missing, NeverRegistered
            IN_SERVICE, missing, Drained
            none,       invalid, Misconfigured
            IN_SERVICE, invalid, retried
            ABSENT,     denied,  NeverRegistered
            none,       denied,  retried
            ABSENT,     down,    retried
            """)
    void aFailedDeregistrationIsRetriedIfTrafficIsPossible(String health, String error, String expected) {
        TargetRoute route = route("0:" + health, UsedBy.DAEMON);
        if (!health.equals("none")) {
            target.refreshHealth();
        }
        balancer.change = error;

        if (expected.equals("retried")) {
            assertThatThrownBy(() -> route.withdraw(period, SampleTrigger.STOP)).isInstanceOf(RollcallException.class);
        } else {
            assertThat(name(route.withdraw(period, SampleTrigger.STOP))).isEqualTo(expected);
        }
        assertThat(route.hadTraffic()).isFalse();
        assertThat(route.failure()).isNotNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # trigger  | script                | timeout | outcome         | from | to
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
    void theOutcomeOfADrainDependsOnTheTrigger(
            SampleTrigger trigger, String script, int timeout, String expected, long from, long to) {
        TargetRoute route = route(script, UsedBy.DAEMON);
        assertThat(route.withdraw(period, trigger)).isEqualTo(new LeaveOutcome.Withdrawn());

        assertThat(name(route.observe(period, Duration.ofSeconds(timeout), trigger)))
                .isEqualTo(expected);

        assertThat(time.elapsed().toSeconds()).isBetween(from, to);
        assertThat(route.hadTraffic()).isTrue();
        assertThat(history.newestFirst()).hasSize(expected.equals("Drained") ? 2 : 1);
    }

    @Test
    void aGroupForTheOtherAddressFamilyCannotHaveTheInstance() {
        TargetGroup group = TargetGroup.builder()
                .targetType(TargetTypeEnum.IP)
                .ipAddressType(TargetGroupIpAddressTypeEnum.IPV6)
                .build();
        Target ipv6 = new Target(
                "tg/v6",
                () -> TargetGroupClient.of(null, group, null),
                () -> new InstanceIdentity("i-1", "10.0.0.1", null, null),
                (_, _) -> Optional.empty(),
                history,
                Map.of(),
                time.host());
        TargetRoute ofDaemon = new TargetRoute(ipv6, otherPorts, UsedBy.DAEMON);

        assertThat(ofDaemon.withdraw(period, SampleTrigger.HOOK)).isEqualTo(new LeaveOutcome.NeverRegistered());
        assertThat(ofDaemon.recheck(period)).isEqualTo(Route.State.ABSENT);
        assertThat(new TargetRoute(ipv6, otherPorts, UsedBy.DEREGISTER_ONLY).withdraw(period, SampleTrigger.HOOK))
                .isInstanceOf(LeaveOutcome.Misconfigured.class);
    }

    @Test
    void aStoppedInstanceIsDrainedAfterTheSecondDeregistration() {
        TargetRoute route = route("0:stopped", UsedBy.DAEMON);
        route.withdraw(period, SampleTrigger.HOOK);
        route.withdraw(period, SampleTrigger.HOOK);

        assertThat(route.observe(period, TIMEOUT, SampleTrigger.HOOK)).isEqualTo(new LeaveOutcome.Drained());
    }

    @Test
    void aRegistrationThatAwsDoesNotShowYetIsNoDrain() {
        TargetRoute route = route("0:ABSENT 5:DRAINING 30:ABSENT", UsedBy.DAEMON);
        target.register(period);
        route.withdraw(period, SampleTrigger.STOP);

        route.observe(period, TIMEOUT, SampleTrigger.STOP);

        assertThat(time.elapsed().toSeconds()).isGreaterThanOrEqualTo(30);
    }

    @Test
    void aPeriodThatIsOverProvesNothing() {
        TargetRoute route = route("0:DRAINING", UsedBy.DAEMON);
        Period over = period.orUntil(() -> true);
        assertThat(route.withdraw(over, SampleTrigger.NOTICE)).isInstanceOf(LeaveOutcome.Unknown.class);

        route.withdraw(period, SampleTrigger.NOTICE);
        assertThat(route.observe(over, TIMEOUT, SampleTrigger.NOTICE)).isEqualTo(new LeaveOutcome.Withdrawn());
    }

    @ParameterizedTest
    @CsvSource({"throttled, 65", "down, 0"})
    void aThrottledDeregistrationPostponesTheFirstPoll(String error, long firstPoll) {
        TargetRoute route = route("0:ABSENT", UsedBy.DAEMON);
        target.refreshDrainTime();
        balancer.change = error;
        assertThatThrownBy(() -> route.withdraw(period, SampleTrigger.STOP)).isInstanceOf(RollcallException.class);
        balancer.change = "accepted";
        route.withdraw(period, SampleTrigger.STOP);

        route.observe(period, TIMEOUT, SampleTrigger.STOP);

        assertThat(balancer.reads).containsExactly(firstPoll);
        assertThat(route.failure()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "DAEMON,           STOP,   UNKNOWN",
        "DEREGISTER_ONLY,  STOP,   DRAINING",
        "DAEMON,           NOTICE, UNKNOWN"
    })
    void aDrainThatNothingAwaitsIsNotFollowed(UsedBy usedBy, SampleTrigger trigger, State last) {
        TargetRoute route = route("0:DRAINING 30:ABSENT", usedBy);
        otherPorts.add(target, Ref.parse("api"));

        route.ended(route.withdraw(period, trigger), period, trigger);
        time.sleep(TIMEOUT);

        assertThat(target.health().state()).isEqualTo(last);
        assertThat(balancer.reads).filteredOn(second -> second >= 30).hasSizeLessThanOrEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"DAEMON, STOP, false", "DAEMON, HOOK, false", "DEREGISTER_ONLY, STOP, true"})
    void anUnknownTargetIsAnErrorOnlyForACommand(UsedBy usedBy, SampleTrigger trigger, boolean isError) {
        TargetRoute route = route("0:missing", usedBy);
        balancer.change = "missing";

        String log = InProcess.logOf(() -> route.ended(route.withdraw(period, trigger), period, trigger));

        assertThat(log).contains("TargetGroupNotFound");
        assertThat(log.contains("error:")).isEqualTo(isError);
        assertThat(log.contains("warning:")).isEqualTo(trigger == SampleTrigger.HOOK);
    }

    @ParameterizedTest
    @CsvSource({
        "ABSENT,  ABSENT,     ABSENT",
        "ABSENT,  missing,    ABSENT",
        "ABSENT,  DRAINING,   DRAINING",
        "ABSENT,  INITIAL,    REGISTERED",
        "ABSENT,  stopped,    REGISTERED",
        "stopped, stopped,    ABSENT",
        "stopped, IN_SERVICE, REGISTERED"
    })
    void aRecheckComparesTheHealthWithTheEndOfTheDrain(String before, String after, Route.State expected) {
        TargetRoute route = route("0:" + before + " 60:" + after, UsedBy.DAEMON);
        route.withdraw(period, SampleTrigger.STOP);
        assertThat(route.observe(period, TIMEOUT, SampleTrigger.STOP)).isEqualTo(new LeaveOutcome.Drained());
        time.sleep(TIMEOUT);

        assertThat(route.recheck(period)).isEqualTo(expected);
    }
}
