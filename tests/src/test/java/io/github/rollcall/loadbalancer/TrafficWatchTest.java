package io.github.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.loadbalancer.internal.HealthSource;
import io.github.rollcall.loadbalancer.internal.PollLoop;
import io.github.rollcall.loadbalancer.internal.TrafficRule;
import io.github.rollcall.loadbalancer.internal.TrafficRule.Premise;
import io.github.rollcall.loadbalancer.internal.TrafficState;
import io.github.rollcall.loadbalancer.internal.TrafficWatch;
import io.github.rollcall.loadbalancer.internal.TrafficWatch.Cause;
import io.github.rollcall.loadbalancer.internal.TrafficWatch.Fallback;
import io.github.rollcall.loadbalancer.internal.WaitResult;
import io.github.rollcall.tool.Log;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests when a wait for a load balancer ends, and what it concludes. The scripts are those of {@link ScriptedHealth}. */
class TrafficWatchTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Without throttling, no pause between two polls is longer than this. */
    private static final int PAUSE = 15;

    /** The values of {@link System#nanoTime()} do not start at zero. */
    private static final long ORIGIN = Duration.ofDays(1).toNanos();

    private Duration now = Duration.ZERO;
    private boolean isCancelled;
    private Set<Premise> earlyPremises = Set.of();
    private Optional<Duration> knownDelay = Optional.empty();

    private final PollLoop loop = new PollLoop(() -> ORIGIN + now.toNanos(), () -> 0.5, pause -> {
        now = now.plus(pause);
        return !isCancelled;
    });

    private ScriptedHealth balancer(String script) {
        return new ScriptedHealth(script, () -> now.toNanos());
    }

    private TrafficWatch watch(ScriptedHealth balancer, Cause cause, Fallback fallback) {
        HealthSource source = new HealthSource() {
            @Override
            public Optional<List<MemberHealth>> read() {
                return Optional.of(List.of(balancer.health(new Member("i-1", null))));
            }

            @Override
            public Optional<Duration> readDrainTime() {
                return balancer.drainTime();
            }

            @Override
            public Optional<Duration> knownDrainTime() {
                return knownDelay;
            }

            @Override
            public Set<Premise> premises() {
                return now.compareTo(TrafficRule.VISIBLE_WITHIN) < 0 ? earlyPremises : Set.of();
            }
        };
        return new TrafficWatch(source, cause, fallback, Log.of("test"), loop.nanoTime());
    }

    private WaitResult awaitDrain(TrafficWatch watch) {
        return loop.until(TrafficState.DRAINED::equals, watch, TIMEOUT);
    }

    private static String describe(WaitResult result) {
        return result.getClass().getSimpleName()
                + (result instanceof WaitResult.TimedOut late ? " " + late.state() : "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # cause        | wanted     | script                       | result              | from | to
            DEREGISTRATION | DRAINED    | 0:ABSENT                     | Reached             | 0    | 0
            DEREGISTRATION | DRAINED    | 0:DRAINING 60:ABSENT         | Reached             | 60   | 75
            DEREGISTRATION | DRAINED    | 0:UNUSED                     | Reached             | 0    | 0
            DEREGISTRATION | DRAINED    | 0:missing                    | Reached             | 0    | 0
            DEREGISTRATION | DRAINED    | 0:DRAINING                   | TimedOut DRAINING   | 600  | 600
            DEREGISTRATION | DRAINED    | 0:DRAINING 60:down           | TimedOut UNKNOWN    | 600  | 600
            DEREGISTRATION | DRAINED    | 0:IN_SERVICE 60:down         | TimedOut IN_SERVICE | 600  | 600
            DEREGISTRATION | IN_SERVICE | 0:IN_SERVICE                 | Reached             | 10   | 11
            REGISTRATION   | IN_SERVICE | 0:IN_SERVICE                 | Reached             | 0    | 0
            REGISTRATION   | IN_SERVICE | 0:INITIAL 1:IN_SERVICE       | Reached             | 1    | 2
            REGISTRATION   | IN_SERVICE | 0:missing 60:IN_SERVICE      | Reached             | 60   | 75
            REGISTRATION   | DRAINED    | 0:IN_SERVICE 1:ABSENT        | Reached             | 10   | 11
            KEY            | DRAINED    | 0:ABSENT                     | Reached             | 10   | 10
            KEY            | DRAINED    | 0:IN_SERVICE 1:ABSENT        | Reached             | 1    | 2
            KEY            | DRAINED    | 0:UNUSED                     | TimedOut UNUSED     | 600  | 600
            KEY            | DRAINED    | 0:missing                    | Failed              | 0    | 0
            KEY            | DRAINED    | 0:IN_SERVICE 1:missing       | Reached             | 1    | 2
            KEY            | IN_SERVICE | 0:IN_SERVICE 1:DRAINING      | TimedOut DRAINING   | 600  | 600
            """)
    void aResponseCountsOnlyOnceItCanShowTheChange(
            Cause cause, TrafficState wanted, String script, String expected, long from, long to) {
        WaitResult result = loop.until(wanted::equals, watch(balancer(script), cause, Fallback.RETRY), TIMEOUT);

        assertThat(describe(result)).isEqualTo(expected);
        assertThat(now.toSeconds()).isBetween(from, to);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # cause        | fallback      | script                             | delay  | result              | from | to
            DEREGISTRATION | FAIL          | 0:denied                           | 60     | Failed              | 0    | 0
            DEREGISTRATION | FAIL          | 0:down 90:ABSENT                   | 60     | Reached             | 90   | 105
            DEREGISTRATION | RETRY         | 0:denied                           | 60     | TimedOut UNKNOWN    | 600  | 600
            DEREGISTRATION | IF_UNREADABLE | 0:denied                           | 60     | Presumed            | 60   | 65
            DEREGISTRATION | IF_UNREADABLE | 0:denied                           | 0      | Presumed            | 0    | 0
            DEREGISTRATION | IF_UNREADABLE | 0:denied                           | denied | Presumed            | 300  | 305
            DEREGISTRATION | IF_UNREADABLE | 0:denied                           | down   | TimedOut UNKNOWN    | 600  | 600
            DEREGISTRATION | IF_UNREADABLE | 0:down                             | 60     | Presumed            | 420  | 435
            DEREGISTRATION | IF_UNREADABLE | 0:down                             | 400    | Presumed            | 520  | 535
            DEREGISTRATION | IF_UNREADABLE | 0:down                             | denied | TimedOut UNKNOWN    | 600  | 600
            DEREGISTRATION | IF_UNREADABLE | 0:IN_SERVICE 30:denied             | 60     | TimedOut IN_SERVICE | 600  | 600
            KEY            | IF_DENIED     | 0:denied                           | 60     | Presumed            | 70   | 70
            KEY            | IF_DENIED     | 0:denied                           | denied | TimedOut UNKNOWN    | 600  | 600
            KEY            | IF_DENIED     | 0:down                             | 60     | TimedOut UNKNOWN    | 600  | 600
            KEY            | IF_DENIED     | 0:DRAINING 50:denied               | 60     | Presumed            | 70   | 70
            KEY            | IF_DENIED     | 0:DRAINING 5:IN_SERVICE 200:denied | 60     | Presumed            | 270  | 285
            """)
    void aDrainIsPresumedOnlyAfterItsDelay(
            Cause cause, Fallback fallback, String script, String delay, String expected, long from, long to) {
        ScriptedHealth balancer = balancer(script);
        balancer.delay = delay;

        assertThat(describe(awaitDrain(watch(balancer, cause, fallback)))).isEqualTo(expected);
        assertThat(now.toSeconds()).isBetween(from, to);
    }

    @ParameterizedTest
    @CsvSource({"0:denied, 60, 10", "0:down, 300, 1"})
    void anUnreadableDelayIsRequestedRarely(String script, int interval, int most) {
        ScriptedHealth balancer = balancer(script);
        balancer.delay = "down";

        awaitDrain(watch(balancer, Cause.DEREGISTRATION, Fallback.IF_UNREADABLE));

        assertThat(balancer.delayReads).as("every %d seconds", interval).hasSizeBetween(1, most);
    }

    @ParameterizedTest
    @CsvSource({"60, 65", "235, 240", "300, 10"})
    void afterThrottlingTheFirstPollAwaitsAShortDrain(int delay, long firstPoll) {
        knownDelay = Optional.of(Duration.ofSeconds(delay));
        ScriptedHealth balancer = balancer("0:DRAINING " + delay + ":ABSENT");
        TrafficWatch watch = watch(balancer, Cause.DEREGISTRATION, Fallback.RETRY);
        watch.noteThrottling();

        awaitDrain(watch);

        assertThat(balancer.reads).startsWith(firstPoll).endsWith(delay + 5L).hasSizeLessThanOrEqualTo(2);
    }

    @Test
    void afterThrottlingAnUnknownDelayIsPolledSlowly() {
        ScriptedHealth balancer = balancer("0:DRAINING 11:ABSENT");
        TrafficWatch watch = watch(balancer, Cause.DEREGISTRATION, Fallback.RETRY);
        watch.noteThrottling();

        awaitDrain(watch);

        assertThat(balancer.reads).containsExactly(10L, 10L + PAUSE);
    }

    @Test
    void aThrottledPollPostponesTheNextOneUntilTheDrainEnds() {
        knownDelay = Optional.of(Duration.ofSeconds(100));
        ScriptedHealth balancer = balancer("0:throttled 1:DRAINING 100:ABSENT");

        awaitDrain(watch(balancer, Cause.DEREGISTRATION, Fallback.RETRY));

        assertThat(balancer.reads).containsExactly(0L, 105L);
    }

    @Test
    void aDrainThatOutlastsItsDelayIsPolledAtTheUsualPace() {
        knownDelay = Optional.of(Duration.ofSeconds(20));
        ScriptedHealth balancer = balancer("0:DRAINING 100:ABSENT");

        awaitDrain(watch(balancer, Cause.DEREGISTRATION, Fallback.RETRY));

        assertThat(balancer.reads).contains(25L).hasSizeLessThan(20);
    }

    @Test
    void aMissingLoadBalancerFailsAWaitThatDoesNotRetry() {
        TrafficWatch watch = watch(balancer("0:missing"), Cause.REGISTRATION, Fallback.FAIL);

        assertThat(loop.until(TrafficState.IN_SERVICE::equals, watch, TIMEOUT)).isInstanceOf(WaitResult.Failed.class);
    }

    @Test
    void aFailingLoadBalancerDoesNotDelayAnother() {
        ScriptedHealth healthy = balancer("0:DRAINING 100:ABSENT");
        List<TrafficWatch> watches = List.of(
                watch(balancer("0:throttled"), Cause.DEREGISTRATION, Fallback.RETRY),
                watch(healthy, Cause.DEREGISTRATION, Fallback.RETRY));

        assertThat(loop.until(TrafficState.DRAINED::equals, watches, TIMEOUT))
                .extracting(TrafficWatchTest::describe)
                .containsExactly("TimedOut UNKNOWN", "Reached");
        assertThat(healthy.reads).last().matches(second -> second <= 100 + PAUSE);
    }

    @Test
    void aCancelledWaitPollsOnceAndHasNoResult() {
        isCancelled = true;
        ScriptedHealth balancer = balancer("0:DRAINING");

        assertThat(awaitDrain(watch(balancer, Cause.DEREGISTRATION, Fallback.RETRY)))
                .isEqualTo(new WaitResult.Cancelled());
        assertThat(balancer.reads).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"KEY", "DEREGISTRATION"})
    void anEarlyAbsenceIsReadAgainOnlyOnceItCanBeTrusted(Cause cause) {
        earlyPremises = Set.of(Premise.RECENT_REGISTRATION);
        ScriptedHealth balancer = balancer("0:ABSENT");

        awaitDrain(watch(balancer, cause, Fallback.RETRY));

        assertThat(balancer.reads).containsExactly(0L, 10L);
    }

    @Test
    void anEarlyAbsenceDoesNotConfirmItself() {
        TrafficWatch watch = watch(balancer("0:ABSENT"), Cause.KEY, Fallback.RETRY);

        assertThat(describe(loop.until(TrafficState.DRAINED::equals, watch, Duration.ofSeconds(2))))
                .isEqualTo("TimedOut UNKNOWN");
    }

    @Test
    void anOutageAndAPresumedDrainAreLogged() {
        String log = InProcess.logOf(
                () -> awaitDrain(watch(balancer("0:down 5:DRAINING 20:denied"), Cause.KEY, Fallback.IF_DENIED)));

        assertThat(log).containsSubsequence("ServiceUnavailable", "recovered", "deregistration delay");
    }
}
