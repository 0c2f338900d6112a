package io.github.rollcall.elbpresence;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.MetadataServer;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.Outage;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.SimulatedPresence;
import io.github.rollcall.harness.aws.SimulatedPresence.Run;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts one host on a simulated clock. The signal comes 14 seconds before an odd slot. */
class TakeTurnsTest {
    private static final String ID = "i-2";
    private static final String EARLIER = "i-1";
    private static final String LATER = "i-3";
    private static final String HEALTH = "DescribeTargetHealth";
    private static final String DEREGISTER = "DeregisterTargets";
    private static final String TURNS = "--take-turns --target-group api";

    private final Simulation time = new Simulation(11);
    private final StrictAws aws = new StrictAws(time).lag(ofSeconds(3));
    private final Balancer api = aws.targetGroup("api");
    private final ScalingInstance instance =
            aws.group("web").terminationHook("drain", ofMinutes(2)).instance(ID);
    private Duration signalled;
    private UnaryOperator<SimulatedPresence> supervisor = UnaryOperator.identity();

    @TempDir
    private Path root;

    @AfterEach
    void close() {
        time.close();
    }

    private Run serve(String options) {
        Run run = supervisor
                .apply(new SimulatedPresence(time, aws, options.strip()))
                .daemon(instance);
        time.sleep(ofSeconds(61));
        signalled = time.elapsed();
        return run;
    }

    private String restart(String options) {
        return restart(options, run -> {});
    }

    /** Starts the daemon, prepares the scene, sends the signal, expects exit code 0, and returns the log. */
    private String restart(String options, Consumer<Run> beforeSignal) {
        return InProcess.logOf(() -> {
            Run run = serve(options);
            beforeSignal.accept(run);
            run.signal();
            assertThat(time.runUntil(() -> run.exitCode() != null, ofMinutes(70)))
                    .isTrue();
            assertThat(run.exitCode()).isZero();
        });
    }

    private String restartInShippedUnit(String options, Consumer<Run> beforeSignal) {
        ShippedUnit unit = new ShippedUnit(root);
        supervisor = unit::runs;
        return restart(options, beforeSignal.andThen(run -> unit.reportRestart()));
    }

    private long secondsUntilExit() {
        return time.elapsed().minus(signalled).toSeconds();
    }

    private long secondsUntilDeregistration() {
        return aws.calls(DEREGISTER).stream()
                .filter(StrictAws.Call::isAccepted)
                .findFirst()
                .orElseThrow()
                .time()
                .minus(signalled)
                .toSeconds();
    }

    @ParameterizedTest
    @CsvSource({"i-1, '', 14", "i-3, '', 29", "i-3, --soft-drain, 29"})
    void aHostLeavesInItsSlotAndDrainsSoftly(String peer, String option, long seconds) {
        api.with(peer);

        String log = restart(TURNS + " " + option);

        assertThat(secondsUntilDeregistration()).isBetween(seconds, seconds + 1);
        assertThat(secondsUntilExit()).isBetween(seconds + 30, seconds + 31);
        assertThat(aws.calls(DEREGISTER)).hasSize(1);
        assertThat(log)
                .contains("waiting for its turn to restart, at most until 2026-01-01T00:11:31Z")
                .doesNotContain("warning");
    }

    @Test
    void withoutTheOptionASignalChangesNothing() {
        api.with(LATER);

        String log = restart("--soft-drain --target-group api");

        assertThat(aws.calls(StrictAws.ANY))
                .filteredOn(call -> call.time().compareTo(signalled) >= 0)
                .extracting(StrictAws.Call::operation)
                .startsWith(DEREGISTER);
        assertThat(secondsUntilDeregistration()).isZero();
        assertThat(log).doesNotContain("turn");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--target-group api", "--target-group api:81", "--elb old --target-group api"})
    void theOnlyHostStaysRegistered(String targets) {
        aws.classic("old");

        String log = restart("--take-turns " + targets);

        assertThat(secondsUntilExit()).isBetween(44L, 45L);
        assertThat(api.registered()).hasSize(1);
        assertThat(log).contains("the instance stays registered").doesNotContain("warning", "deregistered");
    }

    @Test
    void aHostLeavesOnlyTheTargetsThatOthersServe() {
        Balancer shared = aws.targetGroup("shared").with(EARLIER);

        restart(TURNS + ",shared");

        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
        assertThat(shared.state(ID)).isEqualTo(State.DRAINING);
    }

    @Test
    void aPeerThatVanishesInTheFirstSlotIsAwaited() {
        api.with(LATER).deregistrationDelay(Duration.ZERO);

        String log = restart(TURNS, run -> {
            time.after(ofSeconds(1), () -> api.deregister(new Member(LATER, null)));
            time.after(ofMinutes(2), () -> api.register(new Member(LATER, null)));
        });

        assertThat(secondsUntilDeregistration()).isBetween(149L, 150L);
        assertThat(log).contains("tg/api must keep 1 of 2 hosts in service, and 0 of the others are healthy");
    }

    @Test
    void aPeerThatIsUnlistedDuringItsLingerIsAwaited() {
        restart(TURNS + " --linger 2m", run -> time.after(ofSeconds(100), () -> api.register(new Member(LATER, null))));

        assertThat(aws.calls(DEREGISTER)).hasSize(1);
        assertThat(secondsUntilDeregistration()).isGreaterThan(100);
    }

    /** Makes this host and its peer unhealthy before the signal, early enough for a lagging read. */
    private void failEverywhere(Balancer... balancers) {
        for (Balancer balancer : balancers) {
            balancer.with(LATER).failHealthChecks(LATER).failHealthChecks(ID);
        }
        time.sleep(ofSeconds(30));
        signalled = time.elapsed();
    }

    @Test
    void withoutAHealthyHostTheHostRestartsAtOnceAndStaysRegistered() {
        Balancer old = aws.classic("old");

        String log = restartInShippedUnit(TURNS + " --elb old --linger 2m", run -> failEverywhere(api, old));

        assertThat(secondsUntilExit()).isZero();
        assertThat(List.of(api.state(ID), old.state(ID))).containsOnly(State.UNHEALTHY);
        assertThat(log).contains("no host is healthy", "stays registered").doesNotContain("waiting for its turn");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutAHealthyHostAStopThatNoUnitReportsAsARestartDrains(boolean isUnderSystemd) {
        if (isUnderSystemd) {
            supervisor = new ShippedUnit(root)::runs;
        }

        restart(TURNS, run -> failEverywhere(api));

        assertThat(api.state(ID)).isEqualTo(State.DRAINING);
        assertThat(secondsUntilExit()).isBetween(44L, 46L);
    }

    @Test
    void anUnhealthyHostDoesNotWaitLongForTargetsWhoseOrdersConflict() {
        api.with(LATER);
        Balancer shared = aws.targetGroup("shared").with(EARLIER);

        restart(TURNS + ",shared", run -> List.of(api, shared).forEach(each -> each.failHealthChecks(ID)));

        assertThat(secondsUntilDeregistration()).isLessThanOrEqualTo(62);
    }

    @Test
    void theFailureOfTheLastHealthyHostEndsTheWait() {
        api.with(LATER).failHealthChecks(LATER);

        restartInShippedUnit(TURNS, run -> time.after(ofSeconds(20), () -> api.failHealthChecks(ID)));

        assertThat(secondsUntilExit()).isBetween(29L, 30L);
        assertThat(aws.calls(DEREGISTER)).isEmpty();
    }

    @Test
    void aTargetWithoutAHealthyHostDoesNotSkipTheDrainOfAnother() {
        Balancer shared = aws.targetGroup("shared").with(EARLIER);

        restartInShippedUnit(TURNS + ",shared", run -> failEverywhere(api));

        assertThat(secondsUntilExit()).isGreaterThanOrEqualTo(44);
        assertThat(shared.state(ID)).isEqualTo(State.DRAINING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Throttling", "ServiceUnavailable", "AccessDenied"})
    void aFailedReadDoesNotShowThatNoHostIsHealthy(String error) {
        restartInShippedUnit(TURNS, run -> {
            failEverywhere(api);
            aws.fail(HEALTH, error, ofSeconds(5));
        });

        assertThat(secondsUntilExit()).isGreaterThanOrEqualTo(14);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void afterFourFailedReadsARestartStaysRegistered(boolean hangs) {
        api.with(EARLIER);

        String log = restartInShippedUnit(
                TURNS, run -> aws.down(ofMinutes(60)).slow(ofMinutes(hangs ? 5 : 0), ofMinutes(60)));

        assertThat(secondsUntilExit()).isBetween(44L, 49L);
        assertThat(aws.calls(DEREGISTER)).isEmpty();
        assertThat(log).contains("warning: AWS is failing", "stays registered").doesNotContain("no other host");
    }

    @Test
    void aHookThatIsNotWaitingDoesNotDelayARestartWhileAwsIsDown() {
        api.with(EARLIER);

        restartInShippedUnit(TURNS + " --termination-hook drain --leave-on scale-in", run -> aws.down(ofMinutes(60)));

        assertThat(secondsUntilExit()).isBetween(44L, 49L);
    }

    /** The daemon has started during the outage, so it is not ready. AWS returns soon after the signal. */
    @Test
    void aDaemonThatIsNotReadyDeregistersAfterAShortOutage() {
        api.with(ID, LATER);
        supervisor = new ShippedUnit(root)::runs;
        aws.down(ofSeconds(70));

        restart(TURNS);

        assertThat(api.state(ID)).isEqualTo(State.DRAINING);
    }

    @Test
    void afterFourFailedDeregistrationsARestartStaysWhereItHasNotLeft() {
        api.with(EARLIER);
        Balancer old = aws.classic("old").with(EARLIER);

        String log = restartInShippedUnit(
                TURNS + " --elb old", run -> aws.fail(DEREGISTER, "ServiceUnavailable", ofMinutes(60)));

        assertThat(aws.calls(DEREGISTER)).hasSize(4);
        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
        assertThat(old.state(ID)).isEqualTo(State.DRAINING);
        assertThat(log).containsOnlyOnce("stays registered");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"throttled reads", "throttled changes", "two failures at a time", "slow day", "short failure"})
    void aRestartStillDrainsOnABadDay(String day) {
        api.with(LATER);

        restartInShippedUnit(TURNS, run -> {
            switch (day) {
                case "throttled reads" -> aws.throttle(HEALTH, ofMinutes(3));
                case "throttled changes" -> aws.throttle(DEREGISTER, ofMinutes(3));
                case "slow day" -> Outage.SLOW.begin(aws, ofMinutes(3));
                case "short failure" -> aws.down(ofSeconds(35));
                default -> {
                    aws.slow(ofSeconds(5), ofSeconds(1));
                    time.after(ofSeconds(20), () -> aws.fail(HEALTH, "ServiceUnavailable", 2));
                }
            }
        });

        assertThat(api.state(ID)).isEqualTo(State.DRAINING);
    }

    @Test
    void aStopThatNoUnitReportsAsARestartWaitsForAwsAndDeregisters() {
        api.with(LATER);

        restart(TURNS, run -> aws.down(ofMinutes(3)));

        assertThat(api.state(ID)).isEqualTo(State.DRAINING);
    }

    /** Each host sees a healthy peer, and all waits expire in the same second. */
    @Test
    void aKnownRestartStaysRegisteredIfAwsIsSlowUntilTheExpiry() {
        api.with(LATER);

        String log = restartInShippedUnit(TURNS, run -> Outage.SLOW.begin(aws, ofMinutes(60)));

        assertThat(aws.calls(DEREGISTER)).isEmpty();
        assertThat(log).contains("warning: the wait for its turn has expired");
    }

    /** The peers are healthy, so their waits may expire in the same second for the same reason. */
    @Test
    void aKnownRestartStaysRegisteredEverywhereAtTheExpiry() {
        api.with(LATER);
        aws.targetGroup("shared").with(EARLIER);

        String log = restartInShippedUnit(TURNS + ",shared", run -> {});

        assertThat(aws.calls(DEREGISTER)).isEmpty();
        assertThat(log).contains("warning: the wait for its turn has expired");
    }

    @Test
    void aKnownRestartStaysRegisteredIfChangesAreThrottledUntilTheExpiry() {
        api.with(LATER);

        String log = restartInShippedUnit(TURNS, run -> aws.throttle(DEREGISTER, ofSeconds(665)));

        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
        assertThat(log).contains("warning: the wait for its turn has expired", "stays registered");
    }

    @Test
    void aSlowAwsDoesNotHoldARepairIfNoHostIsHealthy() {
        restartInShippedUnit(TURNS, run -> {
            failEverywhere(api);
            Outage.SLOW.begin(aws, ofMinutes(60));
        });

        assertThat(secondsUntilExit()).isLessThan(40);
        assertThat(aws.calls(DEREGISTER)).isEmpty();
    }

    @Test
    void whileAwsWorksAnExpiredRestartDrainsInATargetThatHasAnotherHealthyHost() {
        api.with(LATER).failHealthChecks(LATER);
        Balancer shared = aws.targetGroup("shared").with(EARLIER);

        restartInShippedUnit(TURNS + ",shared", run -> {});

        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
        assertThat(shared.state(ID)).isEqualTo(State.DRAINING);
    }

    @Test
    void aStopThatMayBeFinalGetsATurnWhileAPeerIsInitial() {
        api.with(LATER);

        String log = restart(TURNS, run -> {
            aws.stallRegistrations(ofMinutes(60));
            api.register(new Member("i-8", null)).register(new Member("i-9", null));
        });

        assertThat(log).doesNotContain("expired");
        assertThat(api.state(ID)).isEqualTo(State.DRAINING);
    }

    @Test
    void halfOfTheHostsStayWhileAPeerIsInitial() {
        api.with(LATER);

        restartInShippedUnit(TURNS, run -> {
            aws.stallRegistrations(ofMinutes(60));
            api.register(new Member("i-8", null)).register(new Member("i-9", null));
        });

        assertThat(aws.calls(DEREGISTER)).isEmpty();
    }

    @Test
    void withoutTheOptionUnhealthyHostsChangeNothing() {
        restartInShippedUnit("--soft-drain --target-group api", run -> failEverywhere(api));

        assertThat(secondsUntilDeregistration()).isZero();
        assertThat(secondsUntilExit()).isGreaterThanOrEqualTo(30);
    }

    @Test
    void theWaitExpiresAndTheHostStaysWhereNoOtherIsHealthy() {
        api.with(LATER).failHealthChecks(LATER);
        Balancer shared = aws.targetGroup("shared").with(EARLIER);

        String log = restart(TURNS + ",shared --drain-timeout 60s --linger 20s");

        assertThat(secondsUntilDeregistration()).isEqualTo(680);
        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
        assertThat(shared.state(ID)).isEqualTo(State.DRAINING);
        assertThat(log).contains("warning: the wait for its turn has expired");
    }

    /** Two of four hosts never return, so the other two cannot keep half of the hosts in service. */
    @ParameterizedTest
    @ValueSource(strings = {"scaled in", "failed"})
    void theRemainingHostsStillTakeTurns(String others) {
        api.with("i-8", "i-9");
        ScalingInstance peer = aws.group("web").instance(LATER);
        Map<ScalingInstance, Run> runs = new LinkedHashMap<>();
        runs.put(peer, new SimulatedPresence(time, aws, TURNS).daemon(peer));
        runs.put(instance, serve(TURNS));
        runs.values().forEach(Run::signal);
        time.sleep(ofSeconds(1));
        for (String id : List.of("i-8", "i-9")) {
            if (others.equals("failed")) {
                api.failHealthChecks(id);
            } else {
                api.deregister(new Member(id, null));
            }
        }
        time.checkAtEveryStep(
                () -> assertThat(List.of(api.state(ID), api.state(LATER))).contains(State.HEALTHY));

        while (!runs.isEmpty()) {
            assertThat(time.runUntil(
                            () -> runs.values().stream().anyMatch(run -> run.exitCode() != null), ofMinutes(9)))
                    .isTrue();
            for (ScalingInstance host : List.copyOf(runs.keySet())) {
                if (runs.get(host).exitCode() != null) {
                    assertThat(api.state(host.id())).isEqualTo(State.DRAINING);
                    runs.remove(host);
                    var _ = new SimulatedPresence(time, aws, TURNS).daemon(host);
                }
            }
        }
    }

    @Test
    void aHostThatCannotSeeItsPeersAtTheExpiryStaysRegistered() {
        api.with(LATER);

        restart(TURNS, run -> time.after(ofSeconds(1), () -> aws.throttle(HEALTH, ofMinutes(20))));

        assertThat(api.state(ID)).isEqualTo(State.HEALTHY);
    }

    @Test
    void aDaemonThatIsNotReadyDoesNotWait() {
        api.with(LATER).healthyAfter(ofMinutes(5));

        restart(TURNS);

        assertThat(secondsUntilDeregistration()).isZero();
    }

    /** An ALB sends requests to all its targets if none is healthy, so a group with a wrong health check serves. */
    @Test
    void aHostThatWasNeverHealthyDrains() {
        failEverywhere(api);

        restart(TURNS);

        assertThat(secondsUntilDeregistration()).isZero();
        assertThat(secondsUntilExit()).isGreaterThanOrEqualTo(30);
    }

    @Test
    void aStopWithoutASignalDoesNotWait() {
        serve(TURNS).stop();
        time.sleep(ofSeconds(1));

        assertThat(api.state(ID)).isEqualTo(State.DRAINING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"unhealthy", "deregistered", "deleted"})
    void aTargetThatDoesNotNeedTheHostAgrees(String change) {
        api.with(LATER).failHealthChecks(LATER);

        String log = restart(TURNS, run -> {
            switch (change) {
                case "unhealthy" -> api.with(EARLIER).failHealthChecks(ID);
                case "deregistered" -> api.deregister(new Member(ID, null));
                default -> aws.delete(api);
            }
        });

        assertThat(secondsUntilExit()).isBetween(14L, 46L);
        assertThat(api.state(ID).isRegistered()).isEqualTo(change.equals("deleted"));
        assertThat(log.contains("warning: cannot take turns in this target")).isEqualTo(change.equals("deleted"));
    }

    @Test
    void aDeniedReadAgreesWithOneWarning() {
        api.with(LATER);

        String log = restart(TURNS, run -> {
            aws.fail(HEALTH, "AccessDenied", ofSeconds(17));
        });

        assertThat(secondsUntilDeregistration()).isBetween(14L, 15L);
        assertThat(log).containsOnlyOnce("warning: cannot take turns in this target");
    }

    @ParameterizedTest
    @CsvSource({
        "DescribeTargetHealth, Throttling",
        "DescribeTargetHealth, ServiceUnavailable",
        "DeregisterTargets, Throttling",
        "DeregisterTargets, ServiceUnavailable",
        "DeregisterTargets, AccessDenied"
    })
    void aFailedRequestIsRepeatedOnlyInALaterSlot(String operation, String error) {
        api.with(EARLIER);

        restart(TURNS, run -> {
            aws.fail(operation, error, ofSeconds(20));
        });

        assertThat(secondsUntilDeregistration()).isBetween(44L, 45L);
        assertThat(aws.calls(operation))
                .filteredOn(call -> !call.isAccepted())
                .hasSize(operation.equals(HEALTH) ? 2 : 1);
    }

    @Test
    void aDeniedDeregistrationFailsAfterTheWait() {
        api.with(EARLIER);
        Run run = serve(TURNS);
        aws.deny(DEREGISTER);

        run.signal();
        time.sleep(ofMinutes(13));

        assertThat(run.exitCode()).isEqualTo(75);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, -4})
    void aResponseOutsideTheWindowIsNotUsed(int clockStep) {
        api.with(EARLIER, LATER);

        String log = restart(TURNS, run -> {
            aws.afterEachCall(call -> {
                if (call.time().minus(signalled).toSeconds() >= 14) {
                    run.host().clockError(ofSeconds(clockStep));
                }
            });
        });

        assertThat(secondsUntilDeregistration()).isGreaterThanOrEqualTo(18);
        assertThat(log).contains("AWS responded too late");
    }

    @ParameterizedTest
    @ValueSource(ints = {-10, 20})
    void aNoticeEndsTheWait(int after) {
        api.with(LATER).failHealthChecks(LATER);

        restart(TURNS + " --leave-on rebalance", run -> {
            time.after(
                    ofSeconds(after),
                    () -> instance.setItem(MetadataServer.REBALANCE, "{\"noticeTime\": \"2026-01-01T00:01:00Z\"}"));
            time.sleep(ofSeconds(Math.max(0, -after)));
        });

        assertThat(secondsUntilExit())
                .as("the soft drain follows the notice")
                .isBetween(after + 30L, Math.abs(after) + 35L);
        assertThat(api.state(ID)).isEqualTo(State.DRAINING);
    }

    /** The hook arrives during the wait, and during the drain of the other target. */
    @ParameterizedTest
    @ValueSource(ints = {20, 55})
    void aHookAlsoDrainsTheTargetThatTheHostWouldKeep(int after) {
        aws.targetGroup("shared").with(EARLIER);

        restart(TURNS + ",shared --termination-hook drain", run -> {
            time.after(ofSeconds(after), instance::terminate);
            time.checkAtEveryStep(() -> assertThat(instance.completions().isEmpty() || api.state(ID) == State.ABSENT)
                    .isTrue());
        });

        assertThat(instance.completions()).containsExactly("drain CONTINUE");
    }

    @Test
    void deregisterOnlyIgnoresTheOption() {
        api.with(ID);

        String log = InProcess.logOf(() -> {
            Run run = new SimulatedPresence(time, aws, TURNS).start(instance, ElbPresenceService::deregisterOnly);
            time.sleep(ofSeconds(1));
            assertThat(run.exitCode()).isZero();
        });

        assertThat(api.state(ID)).isEqualTo(State.DRAINING);
        assertThat(log).doesNotContain("turn", "warning");
    }
}
