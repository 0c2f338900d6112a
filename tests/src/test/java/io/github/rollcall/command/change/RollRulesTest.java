package io.github.rollcall.command.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.maintenance.roll.RollWork;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.StatusLine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which hosts a roll selects, in which order, and when it succeeds or stops. */
class RollRulesTest extends RollScene {
    private static final String READY = "--ready=true";

    @Test
    void theWholeInstanceLeavesUnlessOthersAreKept() {
        Balancer admin = group("admin", List.of());
        HOSTS.forEach(id -> admin.register(new Member(id, 9090)));
        sleep(60);
        List<State> during = new ArrayList<>();
        SimulatedRoll roll = roll(id -> during.add(admin.state(new Member(id, 9090))));

        ends(0, roll.run("tg/web"));
        assertThat(during).hasSize(4).containsOnly(State.ABSENT);
        assertThat(admin.registered()).hasSize(4);

        for (List<String> narrow :
                List.of(List.of("tg/web", "--keep-others"), List.of("tg/web:8080", "--parallel=1"))) {
            during.clear();
            ends(0, roll.run(narrow.getFirst(), narrow.getLast()));
            assertThat(during).hasSize(4).containsOnly(State.HEALTHY);
        }
        assertThat(ends(64, roll.run("asg/web", "--keep-others"))).contains("--keep-others");
    }

    @Test
    void eachAddressOfAFleetIsAHostWithACordonOfItsOwn() {
        Balancer pods = aws.ipTargetGroup("pods").with("10.0.1.1", "10.0.1.2", "10.0.1.3", "10.0.1.17");
        aws.instance("i-1")
                .addresses("10.0.0.1", "10.0.1.1", "10.0.1.2", "10.0.1.3")
                .prefixes("10.0.1.16/28");

        ends(
                0,
                roll(id -> {
                            assertThat(pods.state(id)).isEqualTo(State.ABSENT);
                            assertThat(web.state("i-1")).isEqualTo(State.HEALTHY);
                            assertThat(aws.instance("i-1").cordons())
                                    .anyMatch(cordon -> cordon.covers(Placement.inGroup("pods", id, 8080)));
                        })
                        .run("tg/pods", "--parallel=2", "--except=10.0.1.3,10.0.1.99"));

        assertThat(deployed).containsExactlyInAnyOrder("10.0.1.1", "10.0.1.2", "10.0.1.17");
        assertAllServeWithoutTags();
    }

    @Test
    void anAddressInAPeeredVpcIsCordonedOnItsInstance() {
        aws.ipTargetGroup("peers").outsideVpc("10.9.0.5").with("10.9.0.5", "10.0.0.2");
        aws.instance("i-9").addresses("10.9.0.5").inVpc("vpc-peered");

        ends(0, roll(_ -> assertThat(aws.instance("i-9").cordons()).hasSize(1)).run("tg/peers", "--only=10.9.0.5"));

        assertThat(deployed).containsExactly("10.9.0.5");
    }

    @Test
    void aRollOfAnAddressNamesAStrangerWithThatAddressAndPort() {
        aws.ipTargetGroup("peers").outsideVpc("10.9.0.5").with("10.9.0.5", "10.0.0.2");
        aws.instance("i-9").addresses("10.9.0.5").inVpc("vpc-peered");
        Balancer local = aws.ipTargetGroup("local").with("10.9.0.5", "10.0.0.2");
        local.register(new Member("10.9.0.5", 9090));

        assertThat(ends(0, roll().run("tg/peers", "--only=10.9.0.5")))
                .containsPattern("tg/local: warning: has an address of i-9, .* member=10.9.0.5:8080")
                .doesNotContain("9090");
    }

    @Test
    void hostsThatAreStartingStoppedInStandbyOrLeavingGetNoTurn() {
        web.with("i-5", "i-6");
        aws.instance("i-1").state("stopped");
        scaling.get("i-2").standby();
        web.deregister(member("i-2"));
        scaling.get("i-3").terminateAfter(Duration.ofHours(1));
        aws.instance("i-6").state("pending");

        String log = ends(0, roll().run("tg/web"));

        assertThat(deployed).containsExactly("i-4", "i-5");
        assertThat(log)
                .contains(
                        "it is stopped member=i-1",
                        "Standby member=i-2",
                        "it is terminating member=i-3",
                        "2 hosts had the command, 4 skipped");
    }

    @Test
    void onlyAndExceptNarrowTheFleetAndRefuseMistakes() {
        aws.instance("i-2").tag(Map.of("Name", "canary"));
        aws.instance("i-0123abcd").state("terminated");
        aws.instance("i-db");
        aws.foreign("i-typo");

        assertThat(ends(78, roll().run("tg/web", "--only=i-db"))).contains("--only names i-db, which is not a host");
        assertThat(ends(78, roll().run("tg/web", "--except=10.0.0.99"))).contains("--except names 10.0.0.99");
        assertThat(ends(78, roll().run("tg/web", "--except=i-typo"))).contains("there is no host");
        assertThat(ends(64, roll().run("tg/web", "--only= "))).contains("--only is empty");
        assertThat(ends(78, roll().run("tg/web:8443"))).contains("have the ports 8080");
        assertOnlyReads();

        assertThat(ends(0, roll().run("tg/web", "--only=canary, 10.0.0.3\r\ni-4", "--except=i-4,i-0123abcd")))
                .contains("warning: --except names i-0123abcd");
        assertThat(deployed).containsExactly("i-2", "i-3");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--parallel=0", "--parallel=101%", "--parallel=0%", "--parallel=1.5", "--parallel=", "--ready= "
            })
    void anInvalidOptionIsNamedBeforeAnyRequest(String option) {
        assertThat(ends(64, roll().run("tg/web", option))).contains(option.replaceFirst("=.*", ""));
        assertThat(aws.calls(StrictAws.ANY)).isEmpty();
    }

    @Test
    void leftOutHostsComeFirstThenUnhealthyOnesAndLastThoseWithAJob() {
        ends(75, roll(id -> failOn("i-4", id)).run("tg/web", "--only=i-4"));
        web.failHealthChecks("i-3");
        deployed.clear();

        ends(
                0,
                roll(web::passHealthChecks)
                        .jobs(() ->
                                deployed.size() < 3 ? List.of(new RollWork.JobRun("i-1", "1", "report")) : List.of())
                        .run("tg/web"));

        assertThat(deployed).containsExactly("i-4", "i-3", "i-2", "i-1");
        assertAllServeWithoutTags();
    }

    @Test
    void aHostThatAScriptHasOutComesLastAndItsWaitEndsAtTheTimeout() {
        Supplier<Result> script = world.start(COLLEAGUE, Duration.ZERO, rc -> rc.whileOut("i-1", () -> sleep(600)));
        sleep(20);

        assertThat(ends(75, roll().run("tg/web", "--timeout=1m")))
                .contains("i-1 could not have its turn", "--except i-2,i-3,i-4");
        ends(0, roll().run("tg/web", "--except=i-2,i-3,i-4"));

        ends(0, script.get());
        assertThat(deployed).containsExactly("i-2", "i-3", "i-4", "i-1");
    }

    @Test
    void aHostThatJoinsOrIsPutBackDuringTheRollGetsItsTurnOnceItServes() {
        ends(0, world.runAs(COLLEAGUE, rc -> rc.takeOut("i-1")));
        Supplier<Result> back = world.start(COLLEAGUE, Duration.ofSeconds(30), rc -> rc.putBack("i-1"));
        List<State> beforeItsTurn = new ArrayList<>();
        aws.afterEachCall(call -> {
            if (call.operation().equals("CreateTags")
                    && beforeItsTurn.isEmpty()
                    && !aws.instance("i-5").cordons().isEmpty()) {
                beforeItsTurn.add(web.state("i-5"));
            }
        });

        ends(
                0,
                roll(id -> {
                            if (id.equals("i-4")) {
                                web.failHealthChecks("i-5").register(member("i-5"));
                                after(240, () -> web.passHealthChecks("i-5"));
                            }
                        })
                        .run("tg/web"));

        ends(0, back.get());
        assertThat(deployed).containsExactly("i-2", "i-3", "i-4", "i-1", "i-5");
        assertThat(beforeItsTurn).containsExactly(State.HEALTHY);
    }

    @Test
    void aRegisteredHostWhoseLaunchIsUnfinishedIsAwaited() {
        aws.group("web").launchHook("boot", Duration.ofHours(1));
        ScalingInstance joiner = aws.group("web").instance("i-5").launch();
        web.with("i-5");
        after(400, joiner::exitStandby);

        ends(0, roll().run("asg/web"));

        assertThat(deployed).containsExactly("i-1", "i-2", "i-3", "i-4", "i-5");
    }

    @Test
    void hostsThatKeepJoiningEndTheRollAfterTwoExtraPasses() {
        String log = ends(75, roll(id -> web.register(member(id + "0"))).run("tg/web", "--except=i-2,i-3,i-4"));

        assertThat(deployed).containsExactly("i-1", "i-10", "i-100");
        assertThat(log).contains("still joining", "i-1000");
    }

    @Test
    void aRollRefusesToStartBesideARollOfAnotherFleetWithOneOfItsHosts() {
        group("api", List.of("i-4", "i-8", "i-9"));
        group("db", List.of("i-6", "i-7"));
        List<Result> others = new ArrayList<>();

        ends(
                0,
                roll(id -> {
                            if (id.equals("i-1")) {
                                Stream.of("tg/api", "asg/web", "tg/db")
                                        .forEach(fleet -> others.add(new SimulatedRoll(world)
                                                .as(COLLEAGUE)
                                                .run(fleet)));
                            }
                        })
                        .run("tg/web"));

        assertThat(others).map(Result::exit).containsExactly(75, 75, 0);
        assertThat(others.getFirst().err()).contains("a roll of tg/web");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 5})
    void ofTwoRollsThatStartTogetherOneGivesWayBeforeItsFirstDeregistration(int delay) {
        aws.lag(Duration.ofSeconds(8));
        CompletableFuture<Result> second = new CompletableFuture<>();
        world.simulation.host().start(COLLEAGUE, () -> {
            sleep(delay);
            second.complete(roll().as(COLLEAGUE).run("asg/web", "--except=i-1"));
        });

        Result first = roll().run("tg/web");
        assertThat(world.simulation.runUntil(second::isDone, Duration.ofHours(1)))
                .isTrue();

        assertThat(List.of(first.exit(), second.join().exit())).containsExactlyInAnyOrder(0, 75);
        assertThat(aws.calls("DeregisterTargets").stream()
                        .map(StrictAws.Call::caller)
                        .distinct())
                .hasSize(1);
        assertAllServeWithoutTags();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "74%, 2", "1%, 1", "100%, 3", "9, 3"})
    void theFirstHostHasItsTurnAloneAndTheGuardLowersTheNumberOfTheOthers(String parallel, int most) {
        List<Long> out = new ArrayList<>();

        ends(
                0,
                roll(
                                _ -> 20,
                                _ -> out.add(HOSTS.stream()
                                        .filter(id -> web.state(id) != State.HEALTHY)
                                        .count()))
                        .run("tg/web", "--parallel=" + parallel));

        assertThat(out.getFirst()).isOne();
        assertThat(Collections.max(out)).isEqualTo(most);
        assertAllServeWithoutTags();
    }

    @Test
    void theNextTurnBeginsWhenOneEndsAndNotWithTheSlowest() {
        List<String> ended = new ArrayList<>();

        ends(0, roll(id -> id.equals("i-2") ? 400 : 5, ended::add).run("tg/web", "--parallel=2"));

        assertThat(ended).containsExactly("i-1", "i-3", "i-4", "i-2");
    }

    @Test
    void theGuardOfAnotherLoadBalancerLowersTheNumberOfTurns() {
        Balancer pair = group("pair", List.of("i-2", "i-3"));
        world.simulation.checkAtEveryStep(
                () -> assertThat(List.of(pair.state("i-2"), pair.state("i-3"))).contains(State.HEALTHY));

        ends(0, roll(_ -> 20, _ -> {}).run("tg/web", "--parallel=100%"));

        assertThat(deployed).containsExactly("i-1", "i-2", "i-4", "i-3");
    }

    @Test
    void aHostThatTheGuardWouldRefuseRefusesTheRollUnlessItsOutageIsAccepted() {
        Balancer solo = group("solo", List.of()).register(new Member("i-4", 9090));
        sleep(60);

        assertThat(ends(75, roll().run("tg/web")))
                .contains("tg/solo: i-4:9090 is the last healthy member", "--keep-others");
        assertThat(ends(75, roll().run("asg/web"))).doesNotContain("--keep-others");
        assertThat(ends(75, roll().run("tg/solo"))).doesNotContain("--keep-others");
        assertOnlyReads();

        world.simulation.checkAtEveryStep(
                () -> assertThat(HOSTS).map(web::state).contains(State.HEALTHY));
        ends(0, roll(_ -> 20, _ -> {}).run("tg/web", "--accept-outage", "--parallel=100%"));
        assertThat(deployed).hasSize(4);
        assertThat(solo.registered()).hasSize(1);
    }

    @Test
    void anOutageThatWasAcceptedDoesNotExemptALoadBalancerThatFailsLater() {
        group("solo", List.of("i-1"));
        Balancer pair = group("pair", List.of("i-4", "i-9"));

        String log = ends(75, roll(_ -> pair.failHealthChecks("i-9")).run("tg/web", "--accept-outage"));

        assertThat(log).contains("tg/pair: i-4:8080 is the last healthy member");
        assertThat(deployed).containsExactly("i-1", "i-2", "i-3");
    }

    @Test
    void theOnlyHealthyHostIsRolledAfterTheOthersHaveBeenRepaired() {
        List.of("i-2", "i-3", "i-4").forEach(web::failHealthChecks);

        ends(0, roll(web::passHealthChecks).run("tg/web"));

        assertThat(deployed).containsExactly("i-2", "i-3", "i-4", "i-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tg/web", "asg/web"})
    void aFixThatDoesNotWorkStopsAtTheFirstHostAndTheNextRollBeginsThere(String fleet) {
        HOSTS.forEach(web::failHealthChecks);

        assertThat(ends(75, roll().run(fleet, "--except=i-1")))
                .contains("i-2:8080 is not in service after its command");
        ends(0, roll(web::passHealthChecks).run(fleet, "--parallel=100%", "--drain=0s"));

        assertThat(deployed).containsExactly("i-2", "i-2", "i-1", "i-3", "i-4");
        assertAllServeWithoutTags();
    }

    @Test
    void healthInAnotherLoadBalancerDoesNotProveAFixForTheFleet() {
        group("admin", HOSTS);
        HOSTS.forEach(web::failHealthChecks);

        ends(75, roll().run("tg/web"));

        assertThat(deployed).containsExactly("i-1");
    }

    @Test
    void aHostNeedNotServeInALoadBalancerInWhichItNeverDid() {
        Balancer leader = group("leader", HOSTS).with("i-leader");
        HOSTS.forEach(leader::failHealthChecks);

        ends(0, roll().run("asg/web"));

        assertThat(leader.registered()).hasSize(5);
    }

    @Test
    void hostsThatNoLoadBalancerChecksNeedAReadyCheckThatPassesForTenSeconds() {
        List.of("i-7", "i-8", "i-9").forEach(aws.group("etcd")::instance);
        aws.targetGroup("idle").withoutListener().with("i-7", "i-8", "i-9");
        assertThat(ends(78, roll().run("asg/etcd"))).contains("add --ready");
        assertThat(ends(78, roll().run("tg/idle"))).contains("add --ready");
        assertOnlyReads();
        Map<String, Duration> rebooted = new HashMap<>();
        // The old process answers for 3 seconds, and the new one after a minute.
        Function<String, Long> age = id -> aws.elapsed().minus(rebooted.get(id)).toSeconds();

        ends(
                0,
                roll(id -> {
                            assertThat(rebooted.keySet()).allMatch(other -> age.apply(other) >= 70);
                            rebooted.put(id, aws.elapsed());
                        })
                        .ready(id -> age.apply(id) < 3 || age.apply(id) >= 60)
                        .run("asg/etcd", READY));

        assertThat(deployed).containsExactly("i-7", "i-8", "i-9");
    }

    @Test
    void aHostThatIsNeverReadyStaysOut() {
        String log = ends(75, roll().ready(_ -> false).run("tg/web", READY, "--timeout=1m"));

        assertThat(log)
                .contains("--ready did not pass for i-1 in 60s: it exited with 1", "i-1: warning: is out of service");
        assertThat(aws.calls("RegisterTargets")).isEmpty();
        assertThat(aws.instance("i-1").cordons()).map(Cordon::state).containsExactly(Cordon.State.FAILED);
    }

    @Test
    void aReleaseThatDiesLaterReachesOneHostAndTheNextRollRepairsIt() {
        String log =
                ends(75, roll(id -> after(35, () -> web.failHealthChecks(id))).run("tg/web", "--parallel=2"));

        assertThat(deployed).containsExactly("i-1");
        assertThat(log).contains("i-1 has failed for 60s after its command").doesNotContain("--except");
        assertThat(List.of("i-2", "i-3", "i-4")).map(web::state).containsOnly(State.HEALTHY);

        ends(0, roll(web::passHealthChecks).run("tg/web"));
        assertAllServeWithoutTags();
    }

    @Test
    void aFinishedHostThatRecoversOnlyDelaysTheNextCommand() {
        ends(
                0,
                roll(id -> {
                            assertThat(deployed.subList(0, deployed.size() - 1))
                                    .map(web::state)
                                    .doesNotContain(State.UNHEALTHY);
                            after(25, () -> web.failHealthChecks(id));
                            after(75, () -> web.passHealthChecks(id));
                        })
                        .run("tg/web"));

        assertThat(deployed).hasSize(4);
    }

    @Test
    void theRollDoesNotSucceedWhileAnEarlierHostFails() {
        String log = ends(
                75,
                roll(id -> {
                            if (id.equals("i-4")) {
                                web.failHealthChecks("i-2");
                            }
                        })
                        .run("tg/web"));

        assertThat(log).contains("i-2: warning: has had the command, but is not in service", "--except i-1,i-3,i-4");
    }

    @Test
    void aFinishedHostThatLeavesALoadBalancerEmptyStopsTheRollImmediately() {
        web.deregistrationDelay(Duration.ofMinutes(5));

        ends(75, roll(id -> after(35, () -> web.failHealthChecks(id))).run("tg/web", "--parallel=3"));

        List<Long> registrations = times("RegisterTargets");
        assertThat(registrations.get(1) - registrations.getFirst()).isBetween(35L, 45L);
        assertThat(deployed).containsExactly("i-1");
    }

    @Test
    void aReleaseWhoseHostsAreWithdrawnAfterACrashStopsTheRoll() {
        String log =
                ends(75, roll(id -> after(20, () -> web.deregister(member(id)))).run("tg/web"));

        assertThat(deployed).containsExactly("i-1", "i-2");
        assertThat(log).contains("has failed for 60s");
        assertThat(List.of("i-3", "i-4")).map(web::state).containsOnly(State.HEALTHY);
    }

    @Test
    void aFinishedHostThatIsTakenOutOrScaledInIsNoHarm() {
        ends(
                0,
                roll(id -> after(15, () -> {
                            if (id.equals("i-1")) {
                                aws.instance(id).cordon(Cordons.ofInstance());
                                web.failHealthChecks(id);
                            } else if (id.equals("i-2")) {
                                scaling.get(id).terminateAfter(Duration.ofHours(1));
                                web.failHealthChecks(id);
                            }
                        }))
                        .run("tg/web"));

        assertThat(deployed).hasSize(4);
        assertThat(aws.instance("i-1").cordons())
                .allMatch(cordon -> cordon.missed().isEmpty());
    }

    @Test
    void afterAFailureRunningCommandsFinishAndWaitingHostsReturn() {
        web.with("i-5", "i-6");
        Map<String, Integer> seconds = Map.of("i-1", 1, "i-2", 40, "i-3", 100, "i-4", 1);

        String log = ends(75, roll(seconds::get, id -> failOn("i-2", id)).run("tg/web", "--parallel=3"));

        assertThat(deployed).containsExactly("i-1", "i-2", "i-3", "i-4");
        assertThat(log)
                .containsSubsequence(
                        "deregistered member=i-5",
                        "the roll has stopped: ./deploy exited with 1 for i-2",
                        "i-2: warning: is out of service",
                        "--except i-1,i-4,i-3",
                        "4 hosts had the command, 0 skipped, 3 unfinished");
        assertThat(web.registered()).map(Member::id).containsExactly("i-1", "i-3", "i-4", "i-5", "i-6");
        assertThat(aws.instance("i-5").tags()).isEmpty();
    }

    @Test
    void aStopDoesNotRegisterAHostThatAnEarlierRollLeftOut() {
        ends(75, roll(id -> failOn("i-1", id)).run("tg/web"));
        after(12, Thread.currentThread()::interrupt);

        ends(75, roll().run("tg/web"));

        assertThat(web.state("i-1")).isEqualTo(State.ABSENT);
        assertThat(aws.instance("i-1").cordons()).map(Cordon::state).containsExactly(Cordon.State.FAILED);
    }

    @Test
    void anInterruptEndsTheCommandsAndLeavesOnlyTheirHostsOut() {
        Thread roll = Thread.currentThread();
        Map<String, Integer> seconds = Map.of("i-1", 1, "i-2", 500, "i-3", 1);

        String log = ends(
                75,
                roll(seconds::get, id -> after(id.equals("i-3") ? 35 : 3_600, roll::interrupt))
                        .run("tg/web", "--parallel=2"));

        assertThat(log)
                .contains(
                        "deregistered member=i-4",
                        "i-2: warning: is out of service: interrupted; the command may still be running");
        assertThat(HOSTS).map(web::state).containsExactly(State.HEALTHY, State.ABSENT, State.HEALTHY, State.HEALTHY);
    }

    @ParameterizedTest
    @CsvSource({"tg/web, 5", "tg/web, 25", "asg/web, 25"})
    void aHostThatIsScaledInBeforeItsCommandIsSkipped(String fleet, int seconds) {
        after(seconds, () -> scaling.get("i-1").terminateAfter(Duration.ofHours(1)));

        assertThat(ends(0, roll().run(fleet))).contains("3 hosts had the command, 1 skipped");

        assertThat(deployed).containsExactly("i-2", "i-3", "i-4");
        assertThat(aws.calls("RegisterTargets")).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHostThatTerminatesAfterItsCommandHasStartedStopsTheRoll(boolean hasReadyCheck) {
        String log = ends(
                75,
                roll(_ -> 2, id -> after(1, () -> aws.instance(id).state("shutting-down")))
                        .ready(_ -> false)
                        .run("tg/web", hasReadyCheck ? READY : "--parallel=1"));

        assertThat(log).contains("i-1 began to terminate during its turn");
        assertThat(deployed).containsExactly("i-1");
        assertThat(aws.elapsed()).isLessThan(Duration.ofMinutes(2));
    }

    @Test
    void aHostThatEntersStandbyDuringItsDrainStaysRecorded() {
        after(25, scaling.get("i-1")::standby);

        assertThat(ends(0, roll().run("asg/web"))).contains("rollcall put-back i-1");

        assertThat(deployed).doesNotContain("i-1");
        ends(0, world.run(rc -> rc.putBack("i-1")));
        assertAllServeWithoutTags();
    }

    @Test
    void aHostThatIsTakenOutDuringItsDrainDoesNotGetTheCommand() {
        after(25, () -> aws.instance("i-1").cordon(Cordons.ofInstance()));

        ends(0, roll().run("tg/web"));

        assertThat(deployed).containsExactly("i-2", "i-3", "i-4");
        assertThat(aws.instance("i-1").cordons())
                .singleElement()
                .matches(
                        cordon -> !cordon.missed().isEmpty() && cordon.members().size() == 1);
    }

    @Test
    void aHostThatIsDeregisteredBeforeItsDrainIsSkippedUnlessItReturns() {
        after(5, () -> List.of("i-1", "i-2").forEach(id -> web.deregister(member(id))));
        after(100, () -> web.register(member("i-2")));

        assertThat(ends(0, roll().run("tg/web"))).contains("skipped, because it was deregistered member=i-1");

        assertThat(deployed).containsExactlyInAnyOrder("i-2", "i-3", "i-4");
        assertThat(web.state("i-1")).isEqualTo(State.ABSENT);
    }

    /** A new run starts every minute and takes 90 seconds, so the host is never idle. */
    @Test
    void aTurnWaitsOnlyForTheJobsThatWereRunningWhenItWasDue() {
        Supplier<List<RollWork.JobRun>> jobs =
                () -> LongStream.rangeClosed(0, aws.elapsed().toMinutes())
                        .filter(minute -> aws.elapsed().toSeconds() < minute * 60 + 90)
                        .mapToObj(minute -> new RollWork.JobRun("i-1", "run " + minute, "report"))
                        .toList();

        ends(0, roll().jobs(jobs).run("tg/web", "--only=i-1"));

        assertThat(times("CreateTags").getFirst()).isBetween(90L, 100L);
        assertThat(times("RegisterTargets").getFirst()).isBetween(210L, 220L);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 8})
    void aJobThatOutlastsTheTimeoutStopsTheRollAndItsHostServes(int startsAt) {
        String log = ends(
                75,
                roll().jobs(() -> aws.elapsed().toSeconds() >= startsAt
                                ? List.of(new RollWork.JobRun("i-1", "1", "'report' is running"))
                                : List.of())
                        .run("tg/web", "--only=i-1"));

        assertThat(log).contains("the job 'report' is running, and has not ended in 10m");
        assertThat(deployed).isEmpty();
        assertAllServeWithoutTags();
    }

    @Test
    void anUnreadableStoreOrAutoScalingIsOneWarningEach() {
        aws.deny("DescribeAutoScalingInstances");

        String log = ends(
                0,
                roll().jobs(() -> {
                            throw new RollcallException(ExitCode.UNAVAILABLE, "etcd is unreachable");
                        })
                        .run("tg/web"));

        assertThat(log).containsOnlyOnce("cannot read the store").containsOnlyOnce("cannot tell which hosts");
        assertThat(deployed).hasSize(4);
    }

    @Test
    void aFleetThatCannotBeReadIsNoSuccess() {
        ends(
                69,
                roll(id -> after(
                                id.equals("i-4") ? 5 : 86_400,
                                () -> aws.fail("DescribeAutoScalingGroups", "ServiceUnavailable", Duration.ofDays(1))))
                        .run("asg/web"));

        assertThat(deployed).hasSize(4);
        assertAllServeWithoutTags();
    }

    @Test
    void aTerminalShowsTheFinishedHostsAndEachTurnWithTheReasonOfAws() {
        StringBuilder screen = new StringBuilder();

        String log = ends(
                0,
                roll(_ -> 5, _ -> {}).terminal(new StatusLine(screen::append)).run("tg/web", "--parallel=2"));

        assertThat(screen.toString().replaceAll("\033\\[[?\\d]*[A-Za-z]", ""))
                .containsPattern(
                        "tg/web: 1 of 4 hosts finished, \\d+s\n  i-2: drain 12s  draining Target.DeregistrationInProgress.*\n  i-3: drain");
        assertThat(screen).endsWith("\033[J");
        assertThat(log).doesNotContain("waiting for", "deregistered").contains("i-3: finished");
    }

    @Test
    void aLastMemberHasItsTurnAfterAHostThatCanRelieveIt() {
        Balancer admin = group("admin", List.of("i-1", "i-2"));
        web.failHealthChecks("i-1");
        admin.failHealthChecks("i-2");

        ends(
                0,
                roll(id -> List.of(web, admin).forEach(group -> group.passHealthChecks(id)))
                        .run("tg/web"));

        assertThat(deployed).containsExactly("i-2", "i-1", "i-3", "i-4");
    }

    @Test
    void anExceptedHostThatAFailedRollHasLeftOutMissesTheRoll() {
        ends(75, roll(id -> failOn("i-1", id)).run("tg/web"));

        ends(0, roll().run("tg/web", "--except=i-1"));

        assertThat(aws.instance("i-1").cordons())
                .singleElement()
                .matches(cordon -> !cordon.missed().isEmpty());
        ends(0, roll().run("tg/web", "--only=i-1"));
        assertAllServeWithoutTags();
    }

    @Test
    void theHostsOfAnUnreadableFleetAreUnfinishedAndNotSkipped() {
        String log = ends(77, roll(_ -> aws.deny("DescribeTargetHealth")).run("tg/web"));

        assertThat(log).contains("0 skipped, 4 unfinished").doesNotContain("because it was deregistered");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tg/web", "asg/web"})
    void aFailingHostThatAutoScalingReplacesStopsTheRoll(String fleet) {
        String log = ends(
                75,
                roll(id -> {
                            after(35, () -> web.failHealthChecks(id));
                            after(75, () -> scaling.get(id).terminateAfter(Duration.ofHours(1)));
                        })
                        .run(fleet));

        assertThat(deployed).containsExactly("i-1");
        assertThat(log)
                .contains("i-1 failed after its command, and is being replaced")
                .doesNotContain("--except");
    }

    @Test
    void twoFinishedHostsThatStopEndTheRoll() {
        ends(75, roll(id -> after(35, () -> aws.instance(id).state("stopped"))).run("tg/web"));

        assertThat(deployed).containsExactly("i-1", "i-2");
    }

    @Test
    void theNextRollBeginsWithTheHostsThatWereWithdrawnAfterTheirCommands() {
        ends(75, roll(id -> after(35, () -> web.deregister(member(id)))).run("tg/web"));
        assertThat(deployed).containsExactly("i-1", "i-2");
        deployed.clear();

        ends(0, roll().run("tg/web"));

        assertThat(deployed).isEqualTo(HOSTS);
        assertAllServeWithoutTags();
    }

    @Test
    void aGroupIsNotHealthyWhileOneOfItsLoadBalancersHasNoHealthyMember() {
        group("admin", HOSTS);
        HOSTS.forEach(web::failHealthChecks);

        assertThat(ends(75, roll().run("asg/web"))).contains("is not known to be healthy after its command (tg/web");
    }

    @Test
    void aRollThatSucceedsNamesTheMembersThatStillFail() {
        group("admin", HOSTS).failHealthChecks("i-1");

        assertThat(ends(0, roll().run("tg/web")))
                .contains("i-1: warning: has had the command, but is not in service (tg/admin");
    }

    @Test
    void aRollOfAnotherFleetDoesNotClearAMissedRoll() {
        group("admin", HOSTS);
        ends(0, world.run(rc -> rc.takeOut("i-1")));
        ends(0, roll().run("tg/web"));

        ends(0, roll().run("tg/admin", "--only=i-1"));

        assertThat(aws.instance("i-1").cordons())
                .singleElement()
                .matches(cordon -> !cordon.missed().isEmpty());
    }

    @Test
    void anExceptedInstanceThatEc2NoLongerListsIsAWarning() {
        assertThat(ends(0, roll().run("tg/web", "--except=i-0123456789abcdef0")))
                .contains("which is not a host of tg/web");
    }

    @Test
    void aThrottledReadOfAutoScalingDelaysTheRoll() {
        scaling.get("i-1").terminateAfter(Duration.ofHours(1));
        web.register(member("i-1"));
        aws.fail("DescribeAutoScalingInstances", "Throttling", Duration.ofMinutes(2));

        ends(0, roll().run("tg/web"));

        assertThat(deployed).containsExactly("i-2", "i-3", "i-4");
    }

    @Test
    void aHostThatMissedRollsOfTwoFleetsNeedsBoth() {
        group("admin", HOSTS);
        ends(0, world.run(rc -> rc.takeOut("i-1")));
        ends(0, roll().run("tg/web"));
        ends(0, roll().run("tg/admin"));

        ends(0, roll().run("tg/admin", "--only=i-1"));

        assertThat(ends(0, world.run(rc -> rc.putBack("i-1"))))
                .contains("missed the roll of tg/web")
                .doesNotContain("roll of tg/admin");
    }

    @Test
    void aNamedHostThatIsOutAndInStandbyCanCatchUp() {
        ends(0, world.run(rc -> rc.takeOut("i-1")));
        scaling.get("i-1").standby();
        ends(0, roll().run("asg/web"));

        ends(0, roll().run("asg/web", "--only=i-1"));

        assertThat(deployed).endsWith("i-1");
        assertThat(aws.instance("i-1").cordons())
                .singleElement()
                .matches(cordon -> cordon.missed().isEmpty());
    }

    @Test
    void failedReadsDoNotRestartTheToleranceForAFailingHost() {
        after(60, () -> web.failHealthChecks("i-1"));
        for (int at = 100; at < 1_000; at += 30) {
            after(at, () -> aws.fail("DescribeTargetHealth", "ServiceUnavailable", Duration.ofSeconds(8)));
        }

        assertThat(ends(75, roll().run("tg/web"))).contains("i-1 has failed for 60s");

        assertThat(aws.elapsed()).isLessThan(Duration.ofMinutes(5));
    }

    @Test
    void aThrottledReadOfTheGroupIsReportedAndRepeatedLessOften() {
        after(5, () -> aws.fail("DescribeAutoScalingGroups", "Throttling", Duration.ofMinutes(2)));

        assertThat(ends(0, roll().run("asg/web"))).contains("aws: warning", "aws: recovered");
    }

    @Test
    void anAttemptOfReadyThatHangsIsRepeatedAndASlowOneCanFinish() {
        Iterator<Integer> seconds =
                Stream.concat(Stream.of(100_000), Stream.generate(() -> 100)).iterator();

        ends(
                0,
                roll().readyAfter(_ -> SimulatedRoll.Work.after(
                                world.simulation, Duration.ofSeconds(seconds.next()), () -> {}))
                        .run("tg/web", "--only=i-1", "--ready=true"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tg/web", "asg/web"})
    void aHostInStandbyThatStillServesGetsTheCommand(String fleet) {
        scaling.get("i-2").standby();

        ends(0, roll().run(fleet));

        assertThat(deployed).isEqualTo(HOSTS);
        assertAllServeWithoutTags();
    }

    @Test
    void turnsWithdrawTheirCordonsIfTheirOnlyPartnerLeaves() {
        Set<String> cordonedAgain = new HashSet<>();
        aws.afterEachCall(call -> {
            if (web.state("i-1") == State.HEALTHY
                    && !aws.instance("i-4").cordons().isEmpty()
                    && cordonedAgain.add("i-4")) {
                web.deregister(member("i-1"));
            }
            assertThat(HOSTS).anyMatch(id -> web.state(id) == State.HEALTHY);
        });

        ends(0, roll().run("tg/web", "--parallel=3"));

        assertThat(deployed).containsExactlyInAnyOrderElementsOf(HOSTS).startsWith("i-1", "i-2");
    }

    @Test
    void aRollThatHasBegunOutlastsAnOutageOfAws() {
        after(20, () -> aws.down(Duration.ofMinutes(1)));

        ends(0, roll().run("tg/web"));

        assertThat(deployed).isEqualTo(HOSTS);
    }

    @Test
    void aRollRefusesToStartBesideARollOfItsHostsGroup() {
        group("api", List.of("i-3", "i-4"));
        List<Result> others = new ArrayList<>();

        ends(
                0,
                roll(_ -> others.add(new SimulatedRoll(world).as(COLLEAGUE).run("tg/api")))
                        .run("asg/web", "--only=i-1"));

        assertThat(ends(75, others.getFirst())).contains("still running");
    }

    @Test
    void aJoiningHostThatNothingChecksIsAwaitedAndThenStopsTheRoll() {
        String log = ends(78, roll(_ -> aws.group("web").instance("i-9")).run("asg/web", "--except=i-2,i-3,i-4"));

        assertThat(log).contains("it is new, and is not in service yet", "add --ready");
        assertThat(deployed).containsExactly("i-1");
    }

    @Test
    void aCordonedMemberIsNoPartnerAlthoughItIsStillInService() {
        group("api", List.of("i-1", "i-9"));
        aws.instance("i-9").cordon(Cordons.ofInstance());

        assertThat(ends(75, roll().run("tg/web"))).contains("is the last healthy member", "nothing was changed");

        assertOnlyReads();
    }

    @Test
    void aHostThatReturnsElsewhereDoesNotRelieveALastMember() {
        group("api", List.of("i-4"));

        assertThat(ends(75, roll().run("tg/web")))
                .contains("tg/api: i-4:8080 is the last healthy member", "nothing was changed");

        assertOnlyReads();
    }

    @Test
    void anEmptyFleetIsRefused() {
        aws.targetGroup("empty");

        assertThat(ends(78, roll().run("tg/empty"))).contains("tg/empty has no members");
    }

    @Test
    void severalAddressesOfOneInstanceStayCordonedUntilTheirOwnCommandsEnd() {
        List<String> addresses = List.of("10.0.1.1", "10.0.1.2", "10.0.1.3", "10.0.1.4");
        Balancer pods = aws.ipTargetGroup("pods").with(addresses.toArray(String[]::new));
        aws.instance("i-1").addresses(addresses.toArray(String[]::new));
        List<Long> covered = new ArrayList<>();

        ends(
                0,
                roll(
                                id -> 100 * (1 + addresses.indexOf(id)),
                                _ -> covered.add(addresses.stream()
                                        .filter(id -> aws.instance("i-1").cordons().stream()
                                                .anyMatch(cordon -> cordon.covers(Placement.inGroup("pods", id, 8080))))
                                        .count()))
                        .run("tg/pods", "--parallel=3"));

        assertThat(covered).containsExactly(1L, 3L, 2L, 1L);
        assertThat(addresses).map(pods::state).containsOnly(State.HEALTHY);
        assertAllServeWithoutTags();
    }

    @Test
    void aMissedRollIsNotRecordedInACordonOfSingleMembers() {
        Cordon partial = Cordons.ofMembers(Placement.inGroup("web", "i-2", 8080));
        aws.instance("i-2").cordon(partial);
        web.deregister(member("i-2"));

        ends(0, roll().run("tg/web"));

        assertThat(deployed).containsExactly("i-1", "i-3", "i-4");
        assertThat(aws.instance("i-2").cordons()).containsExactly(partial);
    }
}
