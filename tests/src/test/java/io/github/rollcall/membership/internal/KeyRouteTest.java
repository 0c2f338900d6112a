package io.github.rollcall.membership.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.lifecycle.SampleTrigger;
import io.github.rollcall.lifecycle.internal.LeaveOutcome;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.loadbalancer.LoadBalancer;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.ScriptedHealth;
import io.github.rollcall.membership.BalancerKey;
import io.github.rollcall.membership.MemberKey;
import io.github.rollcall.tool.Log;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the outcome for a tool that has keys in etcd. The scripts are those of {@link ScriptedHealth}. */
class KeyRouteTest {
    private static final Duration TTL = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final MemberKey API = key("api");
    private static final MemberKey NAME = MemberKey.parse("route53/us-east-1/Z1/www.example.com/multiple/10.0.0.1");

    private final Simulation time = new Simulation(1);
    private final Period period = Period.endless(time.host());
    private final Keys keys = new Keys();
    private final Aws aws = new Aws();
    private final KeyObserver observer = new KeyObserver(aws, (kind, name) -> Optional.of("C1"));

    private static final class Keys implements KeyRoute.Keys {
        final List<String> calls = new ArrayList<>();
        boolean isWithdrawn;
        boolean werePublished;
        Optional<Set<MemberKey>> members = Optional.empty();

        @Override
        public void withdraw(Period until) {
            if (!until.isOver()) {
                calls.add("withdraw");
            }
        }

        @Override
        public void confirmed() {
            calls.add("confirmed");
        }

        @Override
        public boolean isWithdrawn() {
            return isWithdrawn;
        }

        @Override
        public boolean close() {
            calls.add("close");
            return isWithdrawn;
        }

        @Override
        public boolean werePublished() {
            return werePublished;
        }

        @Override
        public Optional<Set<MemberKey>> members() {
            return members;
        }

        @Override
        public Duration linger() {
            return Duration.ZERO;
        }
    }

    private final class Aws implements MemberSource {
        final Map<String, ScriptedHealth> classic = new HashMap<>();
        Set<Member> listed = Set.of();
        int addressReads;

        /** The response to GetChange: {@code pending}, {@code in-sync}, or an error. */
        String changeStatus = "pending";

        ScriptedHealth add(String name, String script) {
            return classic.computeIfAbsent(name, absent -> new ScriptedHealth(script, time::nanoTime));
        }

        @Override
        public Optional<LoadBalancer> find(BalancerKey key) {
            return Optional.ofNullable(classic.get(key.name()));
        }

        @Override
        public Optional<Set<Member>> addresses(BalancerKey name) {
            addressReads++;
            return Optional.of(listed);
        }

        @Override
        public boolean isInSync(BalancerKey name, String changeId) {
            ScriptedHealth.error(changeStatus).ifPresent(error -> {
                throw error;
            });
            return changeStatus.equals("in-sync");
        }
    }

    private static MemberKey key(String balancer) {
        return MemberKey.parse("elb/us-east-1/" + balancer + "/multiple/i-1");
    }

    private KeyRoute route(boolean hasHook) {
        return new KeyRoute(keys, () -> observer, TTL, hasHook, Log.of("test"));
    }

    private void at(long second, Runnable change) {
        time.after(Duration.ofSeconds(second), () -> {
            change.run();
            period.wakeup().wake();
        });
    }

    private Period until(long second) {
        at(second, () -> {});
        return period.orUntil(() -> time.elapsed().toSeconds() >= second);
    }

    private static String name(LeaveOutcome outcome) {
        return outcome.getClass().getSimpleName();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # trigger, second of the deletion, calls, outcome, second of the outcome
            NOTICE,         5,    withdraw confirmed, Withdrawn, 5
            NOTICE,         100,  withdraw confirmed, Withdrawn, 100
            NOTICE,         9999, withdraw,           Unknown,   600
            HOOK,           100,  withdraw,           Withdrawn, 30
            STOP,           0,    close,              Withdrawn, 0
            STOP,           100,  close,              Unknown,   0
            STOP_WITH_HOOK, 100,  close,              Withdrawn, 0
            """)
    void anUnconfirmedDeletionIsLeftToTheDrainOnlyForAHook(
            SampleTrigger trigger, int deletedAt, String calls, String expected, long second) {
        keys.isWithdrawn = deletedAt == 0;
        at(deletedAt, () -> keys.isWithdrawn = true);

        assertThat(name(route(trigger.isForHook()).withdraw(until(600), trigger)))
                .isEqualTo(expected);

        assertThat(String.join(" ", keys.calls)).isEqualTo(calls);
        assertThat(time.elapsed().toSeconds()).isEqualTo(second);
    }

    @ParameterizedTest
    @CsvSource({"HOOK, 600, TimedOut, 120", "STOP_WITH_HOOK, 600, Unknown, 0", "HOOK, 50, Withdrawn, 50"})
    void unknownMembersAreNeverDrained(SampleTrigger trigger, int periodEnd, String expected, long second) {
        assertThat(name(route(true).observe(until(periodEnd), TIMEOUT, trigger)))
                .isEqualTo(expected);
        assertThat(time.elapsed().toSeconds()).isEqualTo(second);
    }

    @Test
    void aToolWithoutMembersHasNothingToDrain() {
        keys.members = Optional.of(Set.of());

        assertThat(route(true).observe(period, TIMEOUT, SampleTrigger.HOOK))
                .isEqualTo(new LeaveOutcome.NeverRegistered());
        assertThat(route(true).hadTraffic()).isFalse();
        keys.werePublished = true;
        assertThat(route(true).hadTraffic()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0:DRAINING 100:ABSENT, Drained", "0:DRAINING 130:ABSENT, TimedOut"})
    void theWaitForTheMembersCountsTowardsTheTimeout(String script, String expected) {
        aws.add("api", script);
        at(60, () -> keys.members = Optional.of(Set.of(API)));

        assertThat(name(route(true).observe(period, TIMEOUT, SampleTrigger.HOOK)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "0:ABSENT,   0:denied,   Presumed",
        "0:denied,   0:DRAINING, TimedOut",
        "0:DRAINING, 0:denied,   TimedOut",
        "0:DRAINING, 0:missing,  TimedOut"
    })
    void theLeastCertainOutcomeCounts(String first, String second, String expected) {
        aws.add("api", first);
        aws.add("web", second);

        assertThat(name(observer.awaitDrain(List.of(API, key("web")), TIMEOUT, period)))
                .isEqualTo(expected);
    }

    @Test
    void aWaitWhosePeriodEndsReportsNoSuccess() {
        aws.add("api", "0:INITIAL");

        assertThat(observer.awaitSettled(List.of(API), until(20))).isFalse();
        assertThat(observer.awaitDrain(List.of(API), TIMEOUT, until(40))).isEqualTo(new LeaveOutcome.Withdrawn());
    }

    @ParameterizedTest
    @CsvSource({"in-sync, Drained, 10", "pending, TimedOut, 120", "denied, Presumed, 70", "throttled, TimedOut, 120"})
    void anAddressIsGoneOnlyOnceTheChangeHasSpread(String status, String expected, long second) {
        aws.changeStatus = status;

        assertThat(name(observer.awaitDrain(List.of(NAME), TIMEOUT, period))).isEqualTo(expected);

        assertThat(time.elapsed().toSeconds()).isBetween(second, second + 20);
    }

    @Test
    void theAddressesAreNotReadWhileAChangeIsPending() {
        observer.awaitDrain(List.of(NAME), TIMEOUT, period);

        assertThat(aws.addressReads).isLessThanOrEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # script                              | most reads
            0:IN_SERVICE 900:missing              | 1
            0:down 5:IN_SERVICE 900:missing       | 7
            0:missing 200:IN_SERVICE 900:missing  | 2
            0:missing                             | 3
            0:denied 5:IN_SERVICE 900:missing     | 1
            """)
    void aLoadBalancerIsLookedUpRarelyAndNeedNotExistForADrain(String script, int mostReads) {
        ScriptedHealth api = aws.add("api", script);
        Period serving = until(900);
        // The key appears after the start.
        at(1, () -> {});

        observer.findBalancers(() -> time.elapsed().isZero() ? Set.of() : Set.of(API), serving);

        assertThat(api.reads).hasSizeBetween(1, mostReads);
        assertThat(observer.awaitDrain(List.of(API), TIMEOUT, period)).isEqualTo(new LeaveOutcome.Drained());
    }

    @ParameterizedTest
    @CsvSource({
        "ABSENT, missing, true",
        "ABSENT, DRAINING, false",
        "denied, IN_SERVICE, false",
        "denied, ABSENT, denied"
    })
    void aRecheckReadsEveryLoadBalancer(String first, String second, String expected) {
        aws.add("api", "0:" + first);
        aws.add("web", "0:" + second);
        List<MemberKey> keys = List.of(API, key("web"));

        if (expected.equals("denied")) {
            assertThatThrownBy(() -> observer.areAbsent(keys)).hasMessage("AccessDenied");
        } else {
            assertThat(observer.areAbsent(keys)).hasToString(expected);
        }
    }

    @Test
    void anAdditionThatCannotBeObservedIsPresumedWithAWarning() {
        aws.listed = Set.of(NAME.member());
        aws.changeStatus = "denied";

        String log = InProcess.logOf(() ->
                assertThat(observer.awaitInService(List.of(NAME), until(600))).isTrue());

        assertThat(time.elapsed()).isGreaterThan(Propagation.USUAL_TIME);
        assertThat(log).containsOnlyOnce("name servers").contains("could not confirm");
    }

    @Test
    void aMemberThatCannotGetTrafficIsReportedOnce() {
        aws.add("api", "0:INITIAL 5:UNUSED");

        String log = InProcess.logOf(() -> observer.awaitInService(List.of(API, key("gone")), until(100)));

        assertThat(log)
                .containsOnlyOnce("receives no traffic")
                .containsOnlyOnce("does not exist")
                .doesNotContain("still registered");
    }

    @Test
    void aPromptDrainLogsNoWarning() {
        aws.add("api", "0:UNUSED 20:DRAINING 60:ABSENT");
        keys.members = Optional.of(Set.of(API));

        String log = InProcess.logOf(() -> route(true).observe(period, TIMEOUT, SampleTrigger.HOOK));

        assertThat(log).contains("drained members=1").doesNotContain("warning");
    }
}
