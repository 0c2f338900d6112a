package io.github.rollcall.lifecycle;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.InProcess;
import io.github.rollcall.harness.Simulation;
import io.github.rollcall.lifecycle.internal.LeaveOutcome;
import io.github.rollcall.lifecycle.internal.LeavePolicy;
import io.github.rollcall.lifecycle.internal.LeavePolicy.AwaitDrain;
import io.github.rollcall.lifecycle.internal.LeavePolicy.UnobservedDrain;
import io.github.rollcall.lifecycle.internal.Participant;
import io.github.rollcall.lifecycle.internal.Period;
import io.github.rollcall.lifecycle.internal.Route;
import io.github.rollcall.lifecycle.internal.ServiceSequence;
import io.github.rollcall.loadbalancer.ScriptedHealth;
import io.github.rollcall.process.Monitoring;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.Log;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.Shutdown;
import io.github.rollcall.tool.internal.Wakeup;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the order and the times of the steps of a departure, with a scripted route. {@code WayOutTest} tests the real routes.
 *
 * <p>A drain takes 10 seconds and may take 20, the linger is 5 seconds, and a stop retries for 8. Events and results are written as
 * {@code NAME@SECOND}. The result {@code hook} is the completion of the termination hook.
 */
class ServiceSequenceTest {
    private static final Duration DRAIN = ofSeconds(10);

    private final Simulation time = new Simulation(1);
    private final Simulation.Host host = time.host();
    private final Shutdown shutdown = host.shutdown();
    private final Wakeup wakeup = new Wakeup(host);
    private final List<String> journal = new ArrayList<>();
    private final List<Long> heartbeats = new ArrayList<>();
    private final List<Long> attempts = new ArrayList<>();
    private final List<String> endings = new ArrayList<>();
    private final List<Long> notices = new ArrayList<>();
    private final List<Long> changes = new ArrayList<>();
    private final ScriptedHooks hooks = new ScriptedHooks(this::hookCalled);

    private String targetState = "InService";
    private boolean isServing = true;
    private boolean hasCrashed;
    private boolean hasExited;

    /** If this is set, every recheck fails with this {@link ScriptedHealth#error}. */
    private String recheckFault = "";

    /** The next recheck returns this state. */
    private Route.State recheck = Route.State.ABSENT;

    /** If this is set, every withdrawal fails with this {@link ScriptedHealth#error}, or hangs. */
    private String fault = "";

    @AfterEach
    void stop() {
        time.close();
    }

    private long second() {
        return time.elapsed().toSeconds();
    }

    private void note(String event) {
        journal.add(event + "@" + second());
        assertThat(journal).hasSizeLessThan(50);
    }

    private void hookCalled(String call) {
        if (call.equals("heartbeat")) {
            heartbeats.add(second());
            assertThat(heartbeats).hasSizeLessThan(100);
        } else if (!call.equals("check") && hooks.outcome.equals("ACCEPTED")) {
            note(call);
        }
    }

    private static LeaveOutcome outcome(String name) {
        return switch (name) {
            case "Drained" -> new LeaveOutcome.Drained();
            case "NeverRegistered" -> new LeaveOutcome.NeverRegistered();
            case "RegisteredAgain" -> new LeaveOutcome.RegisteredAgain();
            case "Presumed" -> new LeaveOutcome.Presumed("denied");
            case "TimedOut" -> new LeaveOutcome.TimedOut("draining");
            case "Misconfigured" ->
                new LeaveOutcome.Misconfigured(new RollcallException(ExitCode.CONFIG, "no such group"));
            default -> throw new IllegalArgumentException(name);
        };
    }

    /** Reports the given outcomes in turn, and repeats the last one. */
    private final class ScriptedRoute implements Route {
        private final Deque<String> outcomes;

        /** The retries of a misconfigured route are not written to the journal. */
        private boolean isMisconfigured;

        ScriptedRoute(String outcomes) {
            this.outcomes = new ArrayDeque<>(List.of(outcomes.split(" ", -1)));
        }

        private LeaveOutcome next() {
            return outcome(outcomes.size() > 1 ? outcomes.remove() : outcomes.element());
        }

        @Override
        public LeaveOutcome withdraw(Period period, Trigger trigger) {
            attempts.add(time.elapsed().toMillis());
            assertThat(attempts).hasSizeLessThan(100);
            ScriptedHealth.error(fault).ifPresent(error -> {
                throw error;
            });
            if (fault.equals("hanging")) {
                host.await(Duration.ofHours(1));
            }
            if (!isMisconfigured) {
                note("withdraw");
            }
            isMisconfigured = outcomes.element().equals("Misconfigured");
            return Set.of("NeverRegistered", "Misconfigured").contains(outcomes.element())
                    ? next()
                    : new LeaveOutcome.Withdrawn();
        }

        @Override
        public LeaveOutcome observe(Period period, Duration timeout, Trigger trigger) {
            note("drain");
            boolean isInTime = timeout.compareTo(DRAIN) >= 0;
            if (!period.sleep(Collections.min(List.of(timeout, DRAIN)))) {
                return new LeaveOutcome.Withdrawn();
            }
            return isInTime || outcomes.element().equals("Drained") ? next() : outcome("TimedOut");
        }

        @Override
        public State recheck(Period period) {
            ScriptedHealth.error(recheckFault).ifPresent(error -> {
                throw error;
            });
            State state = recheck;
            recheck = State.ABSENT;
            return state;
        }

        @Override
        public void repeatWithdrawal(Period period) {
            note("repeat");
        }

        @Override
        public void ended(LeaveOutcome outcome, Period period, Trigger trigger) {
            endings.add(outcome.getClass().getSimpleName());
        }

        @Override
        public Log log() {
            return Log.of("route");
        }
    }

    /** A daemon that is in service 3 seconds after each start. */
    private final class Daemon implements Participant {
        private final String outcomes;

        Daemon(String outcomes) {
            this.outcomes = outcomes;
        }

        @Override
        public void rejoin(Period period, Consumer<Boolean> isInService) {
            note("join");
            time.after(ofSeconds(3), () -> isInService.accept(true));
        }

        @Override
        public void routes(Consumer<Route> found) {
            Stream.of(outcomes.split(" and ", -1)).map(ScriptedRoute::new).forEach(found);
        }

        @Override
        public void noticed(Presence.Absent notice) {
            notices.add(second());
        }

        @Override
        public boolean isServing() {
            return isServing;
        }

        @Override
        public boolean hasCrashed() {
            return hasCrashed;
        }

        @Override
        public int stop(int departureCode) {
            return departureCode;
        }
    }

    private void happen(String event) {
        switch (event) {
            case "terminate" -> targetState = "Terminated";
            case "standby" -> targetState = "Standby";
            case "warm" -> targetState = "Warmed:Running";
            case "registered" -> recheck = Route.State.REGISTERED;
            case "read-denied" -> recheckFault = "denied";
            case "read-down" -> recheckFault = "down";
            case "read-healed" -> recheckFault = "";
            case "return" -> targetState = "InService";
            case "stop" -> shutdown.request("SIGTERM");
            case "exited", "crashed" -> {
                isServing = false;
                hasCrashed = event.equals("crashed");
                shutdown.request("the command has exited");
                wakeup.wake();
            }
            case "denied", "down", "hanging" -> fault = event;
            case "healed" -> fault = "";
            case "hook-denied" -> hooks.outcome = "denied";
            case "hook-down" -> hooks.outcome = "down";
            case "hook-healed" -> hooks.outcome = "ACCEPTED";
            default -> throw new IllegalArgumentException(event);
        }
    }

    /**
     * Runs a tool for at most 100 seconds, and returns what it did.
     *
     * @param tool {@code daemon} or {@code command}, and any of {@code hook}, {@code launch} and {@code keys}
     */
    private String run(String tool, String events, String outcomes) {
        for (String event : events.split(" ", -1)) {
            String[] parts = event.split("@", -1);
            time.after(ofSeconds(Long.parseLong(parts[1])), () -> happen(parts[0]));
        }
        NoticeReader reader = new NoticeReader(
                path -> Optional.of(targetState),
                Set.of(Reason.SCALE_IN),
                Set.of(),
                new NoticeRules(Duration.ZERO, Duration.ZERO),
                host,
                Optional.empty());
        List<HookClient> clients = Stream.of(
                        new Hook(Hook.Kind.LAUNCH, "launch"), new Hook(Hook.Kind.TERMINATION, "hook"))
                .filter(hook -> tool.contains(hook.name()))
                .map(hook -> new HookClient(hook, hooks, host))
                .toList();
        LeavePolicy policy = tool.contains("keys")
                ? LeavePolicy.ofKeys(ofSeconds(20), ofSeconds(5))
                : new LeavePolicy(
                        ofSeconds(8),
                        AwaitDrain.ALWAYS,
                        ofSeconds(20),
                        UnobservedDrain.FAILS,
                        Optional.empty(),
                        ofSeconds(5),
                        ofSeconds(30));
        ServiceSequence sequence = new ServiceSequence(
                new Lifecycle(reader, clients, Optional.empty(), host), policy, shutdown, wakeup, Log.of("test"));
        Daemon daemon = new Daemon(outcomes);
        host.start("main", () -> {
            if (tool.contains("daemon")) {
                sequence.watchNotices(daemon, () -> changes.add(second()));
                note("exit" + sequence.runDaemon(daemon, Monitoring.none()));
            } else {
                note("exit" + sequence.leaveOnce(daemon::routes));
            }
            hasExited = true;
        });
        time.runUntil(() -> hasExited, ofSeconds(100));
        return String.join(" ", journal);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # tool            | events                          | outcomes of the route   | result
            daemon            | stop@10                         | Drained                 | join@0 withdraw@10 drain@10 exit0@25
            daemon            | stop@10                         | NeverRegistered         | join@0 withdraw@10 exit0@10
            daemon            | stop@10                         | Misconfigured           | join@0 withdraw@10 exit0@10
            daemon            | stop@10                         | RegisteredAgain         | join@0 withdraw@10 drain@10 exit75@25
            daemon            | stop@10                         | TimedOut                | join@0 withdraw@10 drain@10 exit75@25
            daemon            | stop@10                         | Presumed and Drained    | join@0 withdraw@10 drain@10 withdraw@10 drain@10 exit75@25
            daemon            | exited@10                       | Drained                 | join@0 withdraw@10 exit0@10
            daemon            | stop@10 exited@12               | TimedOut                | join@0 withdraw@10 drain@10 exit0@12
            daemon            | stop@10 exited@22               | Drained                 | join@0 withdraw@10 drain@10 exit0@22
            daemon keys       | stop@10                         | Drained                 | join@0 withdraw@10 exit0@10
            daemon hook       | stop@10                         | Drained                 | join@0 withdraw@10 drain@10 exit0@25
            command           | stop@99                         | Drained                 | withdraw@0 drain@0 exit0@15
            command           | stop@99                         | Misconfigured           | withdraw@0 exit78@0
            """)
    void aStopWithdrawsDrainsAndLingers(String tool, String events, String outcomes, String expected) {
        assertThat(run(tool, events, outcomes)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # tool             | events                          | outcomes of the route         | result
            daemon hook        | terminate@10 stop@40            | Drained                       | join@0 withdraw@10 drain@10 hook@25 exit0@40
            daemon hook        | terminate@10 stop@12            | Drained                       | join@0 withdraw@10 drain@10 hook@25 exit0@25
            daemon hook        | terminate@0 stop@40             | Drained                       | withdraw@0 drain@0 hook@15 exit0@40
            daemon hook        | terminate@10 stop@40            | NeverRegistered               | join@0 withdraw@10 hook@10 exit0@40
            daemon hook        | terminate@10 stop@40            | Misconfigured                 | join@0 withdraw@10 exit75@40
            daemon hook        | terminate@10 stop@40            | Misconfigured NeverRegistered | join@0 withdraw@10 hook@10 exit0@40
            daemon hook        | terminate@10 stop@40            | Drained and Misconfigured     | join@0 withdraw@10 drain@10 withdraw@10 exit75@40
            daemon hook        | terminate@10 stop@40            | RegisteredAgain Drained       | join@0 withdraw@10 drain@10 withdraw@20 drain@20 hook@35 exit0@40
            daemon hook        | terminate@10 stop@60            | RegisteredAgain               | join@0 withdraw@10 drain@10 withdraw@20 drain@20 withdraw@30 drain@30 hook@35 drain@60 exit75@60
            daemon hook        | terminate@10 stop@40            | RegisteredAgain Misconfigured | join@0 withdraw@10 drain@10 withdraw@20 exit75@40
            daemon hook        | terminate@10 stop@40            | Presumed Drained              | join@0 withdraw@10 drain@10 hook@25 drain@40 exit0@40
            daemon hook keys   | terminate@10 stop@40            | TimedOut                      | join@0 withdraw@10 drain@10 hook@25 exit0@40
            daemon hook        | stop@10 terminate@12            | Drained                       | join@0 withdraw@10 drain@10 hook@25 exit0@25
            daemon hook        | stop@10 terminate@22            | Drained                       | join@0 withdraw@10 drain@10 withdraw@22 drain@22 hook@37 exit0@37
            daemon hook        | terminate@10 exited@12          | Drained                       | join@0 withdraw@10 drain@10 hook@12 exit0@12
            daemon hook        | terminate@10 exited@40          | Presumed                      | join@0 withdraw@10 drain@10 hook@25 exit0@40
            daemon hook        | standby@10 stop@40              | Drained                       | join@0 withdraw@10 drain@10 exit0@40
            daemon hook        | standby@10 terminate@30 stop@40 | Drained                       | join@0 withdraw@10 drain@10 hook@30 exit0@40
            daemon hook        | standby@10 return@30 terminate@31 | Drained                     | join@0 withdraw@10 drain@10 join@30 withdraw@31 drain@31 hook@46
            daemon hook        | standby@10 return@15 stop@30    | Drained                       | join@0 withdraw@10 drain@10 join@15 withdraw@30 drain@30 exit0@45
            daemon hook        | standby@10 stop@12 return@15    | Drained                       | join@0 withdraw@10 drain@10 exit0@25
            daemon launch keys | standby@10 stop@40              | Drained                       | join@0 launch@3 withdraw@10 exit0@40
            daemon launch      | hook-down@0 stop@10 hook-healed@11 | Drained                    | join@0 withdraw@10 drain@10 exit0@25
            command hook       | terminate@0                     | Drained                       | withdraw@0 drain@0 hook@15 exit0@15
            command hook       | terminate@0                     | Misconfigured                 | withdraw@0 exit78@0
            daemon launch      | stop@10                         | NeverRegistered               | join@0 launch@3 withdraw@10 exit0@10
            daemon launch      | stop@2                          | Drained                       | join@0 withdraw@2 drain@2 exit0@17
            """)
    void aHookFollowsTheDrainAndTheLinger(String tool, String events, String outcomes, String expected) {
        assertThat(run(tool, events, outcomes)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # tool      | events                                    | result without the times     | from | to
            daemon      | down@0 stop@10                            | join exit75                  | 17   | 18
            daemon      | down@0 stop@10 healed@16                  | join withdraw drain exit0    | 31   | 33
            daemon      | down@0 crashed@10                         | join exit75                  | 14   | 15
            daemon      | down@0 standby@10 stop@60                 | join exit75                  | 67   | 68
            daemon      | down@0 standby@10 healed@40 stop@90       | join withdraw drain exit0    | 90   | 90
            daemon      | hanging@0 stop@10                         | join exit75                  | 38   | 38
            daemon keys | hanging@0 crashed@10                      | join exit75                  | 15   | 15
            daemon      | hanging@0 standby@10 stop@50              | join exit75                  | 78   | 78
            daemon hook | down@0 terminate@10 stop@11 healed@50     | join withdraw drain hook exit0 | 65 | 78
            daemon hook | denied@0 terminate@10 stop@11             | join exit75                  | 18   | 19
            daemon hook | down@0 terminate@10 crashed@11            | join exit75                  | 15   | 16
            daemon hook | down@0 stop@10                            | join exit75                  | 17   | 18
            daemon hook | stop@10 denied@15 terminate@22            | join withdraw drain exit75   | 34   | 35
            command     | down@0                                    | exit75                       | 7    | 8
            command     | denied@0                                  | exit77                       | 7    | 8
            command hook | terminate@0 hook-denied@0                | withdraw drain exit75        | 25   | 25
            command hook | terminate@0 hook-down@0                  | withdraw drain exit75        | 45   | 45
            command hook | terminate@0 hook-down@0 hook-healed@28   | withdraw drain hook exit0    | 28   | 41
            """)
    void aFailureIsRetriedUntilItsDeadline(String tool, String events, String expected, long from, long to) {
        assertThat(run(tool, events, "Drained").replaceAll("@\\d+", "")).isEqualTo(expected);
        assertThat(second()).isBetween(from, to);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # events                              | outcomes of the route | end of the result
            terminate@10 read-denied@0            | Drained               | withdraw@10 drain@10 repeat@25 hook@25
            standby@10 read-denied@0 terminate@30 | Drained               | drain@10 withdraw@30 drain@30 repeat@45 hook@45
            standby@10 read-down@0 terminate@30   | TimedOut              | drain@10 withdraw@30 drain@30 repeat@45 hook@45
            terminate@10                          | Misconfigured Drained | withdraw@10 drain@10 hook@25
            standby@10 terminate@12               | RegisteredAgain       | drain@20 withdraw@30 drain@30 hook@37
            """)
    void aDoubtfulRouteIsLeftAgainBeforeTheHook(String events, String outcomes, String expected) {
        assertThat(run("daemon hook", events, outcomes)).endsWith(expected);
    }

    @Test
    void aRecheckIsRetriedAfterATemporaryFailure() {
        String result = run("daemon hook", "standby@10 read-down@0 terminate@30 read-healed@40", "Drained");

        assertThat(result).matches("join@0 withdraw@10 drain@10 hook@[45]\\d");
    }

    @Test
    void theRouteIsToldIfARecheckChangesTheOutcome() {
        run("daemon hook", "standby@10 registered@28 terminate@30", "Drained Presumed");

        assertThat(endings).containsExactly("Drained", "Presumed");
    }

    /** The first hook uses up the timeout with two drains. A drain without time would end at once. */
    @Test
    void theSecondHookOfADepartureHasItsOwnDrainTimeout() {
        assertThat(run("daemon hook", "warm@0 registered@40 terminate@50", "RegisteredAgain Drained"))
                .endsWith("hook@25 withdraw@50 drain@50 hook@65");
    }

    @Test
    void aStopRetriesImmediatelyAndFasterNearItsDeadline() {
        run("daemon", "down@0 standby@10 stop@60", "Drained");

        assertThat(attempts).contains(60_000L);
        assertThat(attempts).filteredOn(millis -> millis >= 60_000).hasSizeBetween(5, 8);
        assertThat(endings)
                .as("reported after the first deadline, and at the end")
                .containsExactly("Unknown", "Unknown");
    }

    @Test
    void heartbeatsAreSentUntilTheHookIsCompleted() {
        run("daemon hook", "down@0 terminate@10 healed@50", "Drained");

        assertThat(heartbeats).startsWith(10L).hasSizeBetween(6, 9);
    }

    @Test
    void aMisconfiguredRouteStopsTheHeartbeatsUntilTheNextNotice() {
        run("daemon hook", "terminate@10 return@50 terminate@60", "Drained and Misconfigured");

        assertThat(heartbeats).contains(10L, 60L).noneMatch(second -> second > 25 && second < 60);
    }

    @Test
    void theToolIsToldOfNoticesOnlyBeforeAStop() {
        run("daemon", "standby@10 return@30 stop@40 terminate@42", "Drained");

        assertThat(notices).containsExactly(10L);
        assertThat(changes).containsExactly(0L, 10L, 30L, 42L);
        assertThat(endings).containsExactly("Drained", "Drained");
    }

    @Test
    void aWithdrawalIsNotRetriedAfterTheNoticeHasEnded() {
        run("daemon", "down@0 standby@10 return@15", "Drained");

        assertThat(attempts).isNotEmpty().allMatch(millis -> millis < 15_000);
    }

    private static final List<String> FACTS = List.of(
            "still be registered",
            "error: not drained",
            "--drain-timeout",
            "could not be confirmed",
            "stopped waiting",
            "until the notice ends",
            "ends with its timeout",
            "has not left",
            "could not confirm that the lifecycle hook");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            daemon           | stop@10                   | Drained       | ''
            daemon           | hanging@0 stop@10         | Drained       | still be registered
            daemon           | stop@10                   | TimedOut      | error: not drained
            daemon           | stop@10                   | Presumed      | could not be confirmed
            daemon           | stop@10 exited@12         | Drained       | stopped waiting
            daemon           | standby@10 stop@40        | Drained       | until the notice ends
            daemon keys      | standby@10 stop@40        | Drained       | until the notice ends
            daemon hook keys | terminate@10 stop@11      | TimedOut      | --drain-timeout
            command hook     | terminate@0               | Misconfigured | ends with its timeout, has not left
            command hook     | terminate@0 hook-denied@0 | Drained       | could not confirm that the lifecycle hook
            """)
    void theLogNamesWhatRemainsUncertain(String tool, String events, String outcomes, String expected) {
        String log = InProcess.logOf(() -> run(tool, events, outcomes));

        assertThat(FACTS.stream().filter(log::contains).collect(Collectors.joining(", ")))
                .as(log)
                .isEqualTo(expected);
    }

    @Test
    void aWaitTellsItsConditionFromTheEndOfThePeriod() {
        Period lasting = Period.endless(host);
        Period over = lasting.orUntil(() -> true);

        assertThat(lasting.sleep(DRAIN)).isTrue();
        assertThat(over.sleep(DRAIN)).isFalse();
        assertThat(lasting.await(() -> true, DRAIN)).isTrue();
        assertThat(over.await(() -> false, DRAIN)).isFalse();
        assertThat(time.elapsed()).isEqualTo(DRAIN);
    }
}
