package io.github.rollcall.command.change;

import static io.github.rollcall.script.SimulatedScripts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Cordons;
import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.loadbalancer.internal.cordon.Placement;
import io.github.rollcall.script.Registration;
import io.github.rollcall.script.SimulatedScripts;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.tool.RollcallException;
import io.github.rollcall.tool.internal.StatusLine;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** {@code take-out}, {@code put-back} and {@code roll} on a simulated clock. */
class FleetCommandsTest {
    private static final String COLLEAGUE = "colleague";

    private static final JobStoreOptions NO_STORE = noStore();

    @TempDir
    private Path folder;

    private final SimulatedScripts world = new SimulatedScripts();
    private final StrictAws aws = world.aws.withoutLimits();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private Optional<StatusLine> terminal = Optional.empty();
    private Balancer web;

    @BeforeEach
    void start() {
        web = aws.targetGroup("web").with("i-1", "i-2", "i-3").deregistrationDelay(Duration.ofSeconds(70));
        for (int n = 1; n <= 3; n++) {
            aws.instance("i-" + n).addresses("10.0.0." + n).tag(Map.of("Name", "web-" + n));
        }
    }

    @AfterEach
    void stop() {
        world.close();
    }

    private static JobStoreOptions noStore() {
        JobStoreOptions options = new JobStoreOptions();
        options.readEnvironment(Map.of());
        return options;
    }

    private String exits(int exit, ToIntFunction<FleetCommands> command, String... options) {
        ChangeOptions change = CommandLine.populateCommand(new ChangeOptions(), options);
        out.reset();
        Result run = world.runProcess(SimulatedScripts.OPERATOR, process -> {
            int code = command.applyAsInt(new FleetCommands(
                    process.aws(),
                    Map.of("XDG_STATE_HOME", folder.toString()),
                    change,
                    process.clock(),
                    terminal,
                    new PrintStream(out, true, StandardCharsets.UTF_8)));
            if (code != 0) {
                throw new RollcallException(code, "");
            }
        });
        assertThat(run.exit()).as("%s%n%s", run, out).isEqualTo(exit);
        return run.err();
    }

    private List<String> printed() {
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    private ToIntFunction<FleetCommands> roll(String fleet, String line, String... options) {
        return commands -> commands.roll(
                fleet,
                List.of("sh", "-c", line.replace("LOG", folder + "/log")),
                CommandLine.populateCommand(new RollOptions(), options),
                NO_STORE,
                CommandInput::empty);
    }

    private void assertOnlyReads() {
        assertThat(aws.calls(StrictAws.ANY))
                .map(StrictAws.Call::operation)
                .allMatch(name -> name.matches("(Describe|Get).*"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"i-3", "10.0.0.3", "web-3"})
    void aHostLeavesAndReturnsUnderEachOfItsNames(String host) {
        aws.instance("i-old").state("terminated").tag(Map.of("Name", "web-3"));

        exits(0, commands -> commands.takeOut(List.of(host), "bad disk", false, NO_STORE));
        assertThat(printed()).containsExactly("i-3 (web-3, 10.0.0.3) is out");
        assertThat(web.state("i-3")).isEqualTo(State.ABSENT);

        exits(0, commands -> commands.putBack(List.of(host), false));
        assertThat(printed())
                .singleElement()
                .asString()
                .matches(".* is back; it was cordoned by operator since .*: bad disk");
        exits(0, commands -> commands.putBack(List.of(host), false));
        assertThat(web.state("i-3")).isEqualTo(State.HEALTHY);
    }

    @Test
    void anUnknownOrAmbiguousHostListsTheCandidates() {
        aws.instance("i-4").addresses("10.0.0.3").inVpc("vpc-other").tag(Map.of("Name", "web-3"));
        aws.instance("i-5").tag(Map.of("Name", "db\u202e1"));

        assertThat(exits(78, commands -> commands.takeOut(List.of("web-3"), "", false, NO_STORE)))
                .contains("ambiguous", "i-3 (web-3", "i-4 (web-3");
        assertThat(exits(78, commands -> commands.putBack(List.of("10.0.0.3"), false)))
                .contains("ambiguous");
        assertThat(exits(78, commands -> commands.takeOut(List.of("wbe-2"), "", false, NO_STORE)))
                .contains("the region has i-2 (web-2", "db\\u202e1");
        exits(78, commands -> commands.takeOut(List.of("web-*"), "", false, NO_STORE));
        exits(78, commands -> commands.takeOut(List.of(" "), "", false, NO_STORE));
        assertThat(exits(64, commands -> commands.takeOut(List.of("i-1"), "x".repeat(257), false, NO_STORE)))
                .contains("the reason");
        assertOnlyReads();
    }

    @Test
    void theLastHealthyMemberLeavesOnlyIfAnOutageIsAccepted() {
        web.failHealthChecks("i-1").failHealthChecks("i-2");

        exits(75, commands -> commands.takeOut(List.of("web-3"), "", false, NO_STORE), "--dry-run");
        assertThat(printed())
                .hasSize(3)
                .last()
                .asString()
                .startsWith("refused: tg/web: i-3:8080 is the last healthy member");
        exits(75, commands -> commands.takeOut(List.of("web-3"), "", false, NO_STORE));
        assertOnlyReads();

        assertThat(exits(0, commands -> commands.takeOut(List.of("web-3"), "", true, NO_STORE)))
                .contains("no healthy member remains");
        assertThat(web.state("i-3")).isEqualTo(State.ABSENT);
    }

    @Test
    void aDryRunPrintsTheSteps() {
        aws.instance("i-2").cordon(Cordons.ofInstance(Placement.inGroup("web", "i-2", 8080)));
        web.deregister(new Member("i-2", 8080));

        exits(0, commands -> commands.takeOut(List.of("web-1"), "", false, NO_STORE), "--dry-run");
        assertThat(printed()).containsExactly("cordon i-1 (web-1, 10.0.0.1)", "drain tg/web i-1:8080");
        exits(0, commands -> commands.putBack(List.of("web-2"), false), "--dry-run");
        assertThat(printed()).hasSize(2).last().isEqualTo("register tg/web i-2:8080");
        exits(0, roll("web", "touch LOG {ip}"), "--dry-run");

        assertThat(printed().getFirst())
                .startsWith("i-2 (web-2, 10.0.0.2): skipped")
                .contains(Cordons.REASON);
        assertThat(printed().subList(1, 5))
                .containsExactly(
                        "host 1 of 2 is i-1 (web-1, 10.0.0.1)",
                        "  drain tg/web i-1:8080",
                        "  run sh -c touch " + folder + "/log 10.0.0.1",
                        "  register tg/web i-1:8080");
        assertThat(folder.resolve("log")).doesNotExist();
        assertOnlyReads();
    }

    @Test
    void aDryRunFailsIfASearchFails() {
        aws.deny("DescribeLoadBalancers");

        exits(77, commands -> commands.takeOut(List.of("web-1"), "", false, NO_STORE), "--dry-run");
    }

    @Test
    void aDryRunIsRefusedWhileAScriptPutsTheHostBack() {
        Cordon cordon = Cordons.ofInstance(Placement.inGroup("web", "i-1", 8080));
        aws.instance("i-1")
                .cordon(cordon.with(
                        Cordon.State.RETURNING, Optional.of(cordon.origin().since())));

        exits(75, commands -> commands.takeOut(List.of("web-1"), "", false, NO_STORE), "--dry-run");

        assertThat(printed().getLast()).contains("refused", "still running");
    }

    @Test
    void aRollFillsInItsPlaceholdersAndShowsItsProgress() {
        String log = exits(0, roll("web", "echo {} {ip} >>LOG"));

        assertThat(folder.resolve("log")).hasContent("i-1 10.0.0.1\ni-2 10.0.0.2\ni-3 10.0.0.3");
        assertThat(log)
                .containsSubsequence(
                        "rolling 3 hosts, one at a time; the drains alone take 3m30s",
                        "host 2 of 3 is i-2 (web-2, 10.0.0.2)",
                        "i-2: waiting for the drain",
                        "i-2: running the command",
                        "i-2: waiting for the health checks",
                        "i-2: finished",
                        "3 hosts had the command, 0 skipped, in ")
                .doesNotContain("warning");
        assertThat(List.of("i-1", "i-2", "i-3"))
                .allSatisfy(id -> assertThat(aws.instance(id).tags()).containsOnlyKeys("Name"));
    }

    @Test
    void aTerminalShowsOneLineThatIsErasedAtTheEnd() {
        StringBuilder screen = new StringBuilder();
        terminal = Optional.of(new StatusLine(screen::append));

        assertThat(exits(0, commands -> commands.takeOut(List.of("web-1"), "", false, NO_STORE)))
                .doesNotContain("waiting for");

        assertThat(screen)
                .contains("\ri-1: waiting for the drain, 42s")
                .doesNotContain("\n")
                .endsWith(" \r");
    }

    @Test
    void aRollOfAnAutoScalingGroupTakesOutWholeInstancesAndResumes() {
        Balancer admin = aws.targetGroup("admin").with("i-1", "i-2");
        List.of("i-1", "i-2", "i-3").forEach(id -> aws.group("web").instance(id).launch());
        List<String> deployed = new ArrayList<>();

        exits(75, roll("asg/web", "test {} != i-2"));
        assertThat(List.of(web.state("i-2"), admin.state("i-2"))).containsOnly(State.ABSENT);

        assertThat(world.rollAs(COLLEAGUE, "asg/web", TIMEOUT, deployed::add).exit())
                .isZero();
        assertThat(deployed).containsExactly("i-2", "i-1", "i-3");
        assertThat(List.of(web.state("i-2"), admin.state("i-2"))).containsOnly(State.HEALTHY);
    }

    @ParameterizedTest
    @CsvSource({"tg/web, true", "tg/web:8080, false"})
    void theCordonOfARollThatKeepsOthersCoversNewPortsUnlessAPortIsGiven(String fleet, boolean isCovered) {
        Result run = new SimulatedRoll(world)
                .command(id -> assertThat(aws.instance(id).cordons())
                        .singleElement()
                        .matches(cordon -> cordon.covers(Placement.inGroup("web", id, 32768)) == isCovered
                                && !cordon.coversInstance()))
                .run(fleet, "--keep-others");

        assertThat(run.exit()).as("%s", run).isZero();
    }

    @Test
    void aRollHasACordonAtEveryMomentSoThatASecondRollIsRefused() {
        List<Integer> cordons = new ArrayList<>();
        aws.afterEachCall(call -> {
            if (call.operation().endsWith("Tags")) {
                cordons.add(Stream.of("i-1", "i-2", "i-3")
                        .mapToInt(id -> aws.instance(id).cordons().size())
                        .sum());
            }
        });
        List<Result> second = new ArrayList<>();

        Result first = world.roll(
                "tg/web", TIMEOUT, _ -> second.add(world.rollAs(COLLEAGUE, "tg/web:8080", TIMEOUT, _ -> {})));

        assertThat(first.exit()).as("%s", first).isZero();
        assertThat(cordons.subList(1, cordons.size() - 1)).doesNotContain(0);
        assertThat(second)
                .hasSize(3)
                .allMatch(run -> run.exit() == 75 && run.err().contains("a roll of tg/web"));
    }

    @Test
    void aColleagueResumesARollThatWasKilledAfterAnyRequest() {
        for (int step = 1, requests = 1; step <= requests; step += Tier.size(17, 5, 1)) {
            try (SimulatedScripts fleet = new SimulatedScripts(step)) {
                Balancer pair = fleet.aws
                        .withoutLimits()
                        .lag(Duration.ZERO, Duration.ofSeconds(4))
                        .targetGroup("web")
                        .with("i-1", "i-2");
                pair.deregistrationDelay(Duration.ofSeconds(10));
                AtomicInteger left = new AtomicInteger(step);
                Thread roll = Thread.currentThread();
                fleet.aws.afterEachCall(_ -> {
                    assertThat(List.of(pair.state("i-1"), pair.state("i-2"))).contains(State.HEALTHY);
                    if (Thread.currentThread().equals(roll) && left.decrementAndGet() == 0) {
                        fleet.kill();
                    }
                });
                requests = fleet.roll("tg/web", TIMEOUT, _ -> {}).exit() == 0 ? step : Integer.MAX_VALUE;
                left.set(-1);
                fleet.simulation.sleep(Duration.ofSeconds(4));
                List<String> deployed = new ArrayList<>();

                Result second = fleet.rollAs(COLLEAGUE, "tg/web", TIMEOUT, deployed::add);

                assertThat(second.exit()).as("step %d: %s", step, second).isZero();
                assertThat(deployed).as("step %d: %s", step, second).containsExactlyInAnyOrder("i-1", "i-2");
                assertThat(deployed)
                        .allMatch(id -> pair.state(id) == State.HEALTHY
                                && fleet.aws.instance(id).cordons().isEmpty());
            }
        }
    }

    @Test
    void aRollDoesNotWaitForPartnersThatAreCordoned() {
        world.runAs(COLLEAGUE, rc -> List.of("i-1", "i-2").forEach(id -> rc.takeOut(id, "bad disk")));
        Duration before = aws.elapsed();

        assertThat(exits(75, roll("web", "true")))
                .contains("i-3:8080 is the last healthy member", "cordoned by colleague");

        assertThat(aws.elapsed()).isLessThan(before.plusSeconds(1));
    }

    @Test
    void aGroupWithElbHealthChecksIsNamed() {
        aws.group("web").instance("i-1").launch();
        assertThat(exits(0, commands -> commands.takeOut(List.of("web-1"), "", false, NO_STORE), "--dry-run"))
                .isEmpty();

        aws.group("web").attach(web).elbHealthChecks(Duration.ofHours(1));

        assertThat(exits(0, commands -> commands.takeOut(List.of("web-1"), "", false, NO_STORE)))
                .contains("warning: its Auto Scaling group 'web'", "standby");
        exits(0, commands -> commands.putBack(List.of("web-1"), false));
        aws.group("web").instance("i-2").launch();
        assertThat(exits(0, roll("tg/web", "true"))).containsOnlyOnce("has ELB health checks");
    }

    @Test
    void severalHostsLeaveTogetherOrNotAtAll() {
        assertThat(exits(75, commands -> commands.takeOut(List.of("web-1", "web-2", "web-3"), "", false, NO_STORE)))
                .contains("i-1:8080, i-2:8080, i-3:8080 are the last healthy members");
        assertOnlyReads();

        exits(0, commands -> commands.takeOut(List.of("web-1", "10.0.0.2", "i-1"), "", false, NO_STORE));

        assertThat(printed()).containsExactly("i-1 (web-1, 10.0.0.1) is out", "i-2 (web-2, 10.0.0.2) is out");
        assertThat(aws.calls("DeregisterTargets")).hasSize(1);
        exits(0, commands -> commands.putBack(List.of("web-1", "web-2", "i-2"), false));
        assertThat(printed()).hasSize(2).allMatch(line -> line.contains("is back"));
        assertThat(aws.calls("RegisterTargets")).hasSize(1);
    }

    @Test
    void aStoppedHostIsNamedImmediatelyAndDoesNotHoldUpTheOthers() {
        exits(0, commands -> commands.takeOut(List.of("web-1", "web-2"), "", false, NO_STORE));
        aws.notRunning("i-1").instance("i-1").state("stopped");
        Duration before = aws.elapsed();

        assertThat(exits(75, commands -> commands.putBack(List.of("web-1"), false)))
                .contains("because it is stopped; start it");
        assertThat(aws.elapsed()).isEqualTo(before);
        exits(75, commands -> commands.putBack(List.of("web-1", "web-2"), false));

        assertThat(printed()).singleElement().asString().startsWith("i-2 (web-2, 10.0.0.2) is back");
        assertThat(aws.instance("i-1").cordons()).singleElement().matches(Cordon::coversInstance);
    }

    private void missARoll() {
        exits(0, commands -> commands.takeOut(List.of("web-1"), "bad disk", false, NO_STORE));
        assertThat(world.rollAs(COLLEAGUE, "tg/web", TIMEOUT, _ -> {}).exit()).isZero();
    }

    @Test
    void aHostThatMissedARollReturnsOnlyAfterItHasHadTheCommand() {
        missARoll();
        exits(0, commands -> commands.takeOut(List.of("web-1"), "forensics", false, NO_STORE));

        exits(75, commands -> commands.putBack(List.of("web-1"), false), "--dry-run");
        assertThat(exits(75, commands -> commands.putBack(List.of("web-1"), false)))
                .contains(
                        "missed the roll of tg/web by colleague",
                        "rollcall roll tg/web --only i-1",
                        "--accept-missed-roll");
        exits(75, roll("tg/web", "false", "--only=i-1"));
        exits(75, commands -> commands.putBack(List.of("web-1"), false));
        exits(0, roll("tg/web", "echo {} >>LOG", "--only=i-1"));

        assertThat(folder.resolve("log")).hasContent("i-1");
        assertThat(web.state("i-1")).isEqualTo(State.ABSENT);
        exits(0, commands -> commands.putBack(List.of("web-1"), false));
        assertThat(web.state("i-1")).isEqualTo(State.HEALTHY);
        assertThat(aws.instance("i-1").tags()).containsOnlyKeys("Name");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMissedRollIsOnlyAWarningIfItIsAcceptedAndInAScript(boolean isScript) {
        missARoll();

        String log = isScript
                ? world.run(rc -> rc.putBack("i-1")).err()
                : exits(0, commands -> commands.putBack(List.of("web-1"), true));

        assertThat(log).contains("warning: missed the roll of tg/web");
        assertThat(web.state("i-1")).isEqualTo(State.HEALTHY);
        assertThat(aws.instance("i-1").tags()).containsOnlyKeys("Name");
    }

    @Test
    void aRollThatReleasedNothingOrWasOnlyForOtherHostsIsNotMissed() {
        exits(0, commands -> commands.takeOut(List.of("web-1"), "", false, NO_STORE));

        exits(75, roll("tg/web", "false"));
        exits(0, roll("tg/web", "true", "--only=web-2"));

        exits(0, commands -> commands.putBack(List.of("web-1"), false));
    }

    @Test
    void aMissedRollThatCannotBeRecordedIsAWarning() {
        exits(0, commands -> commands.takeOut(List.of("web-1"), "", false, NO_STORE));
        aws.fail(request -> request.toString().contains(":missed"), "AccessDenied");

        assertThat(exits(0, roll("tg/web", "true"))).containsOnlyOnce("cannot record that it has missed this roll");
    }

    @Test
    void takeOutDrainsPrefixesAndPeeredAddressesButOnlyNamesAStranger() {
        aws.instance("i-9").addresses("10.9.0.5").inVpc("vpc-peered");
        aws.instance("i-1").prefixes("10.0.1.16/28");
        Balancer pods = aws.ipTargetGroup("pods").with("10.0.1.17", "10.0.0.2");
        Balancer peers = aws.ipTargetGroup("peers").outsideVpc("10.9.0.5").with("10.9.0.5", "10.0.0.2");
        Balancer local = aws.ipTargetGroup("local").with("10.9.0.5", "10.0.0.2");

        String log = exits(0, commands -> commands.takeOut(List.of("i-9", "10.0.1.17"), "", false, NO_STORE));

        assertThat(List.of(pods.state("10.0.1.17"), peers.state("10.9.0.5"), web.state("i-1")))
                .containsOnly(State.ABSENT);
        assertThat(local.state("10.9.0.5")).isEqualTo(State.HEALTHY);
        assertThat(log).containsPattern("tg/local: warning: has an address of i-9, .* member=10.9.0.5");
        assertThat(world.open().registrations("i-1")).map(Registration::id).contains("10.0.1.17");
        exits(0, commands -> commands.putBack(List.of("i-9", "i-1"), false));
        assertThat(List.of(pods.state("10.0.1.17"), peers.state("10.9.0.5"))).containsOnly(State.HEALTHY);
    }

    @Test
    void takeOutNamesItsWaitsForAPartnerAndForTheCordon() {
        aws.targetGroup("pair").with("i-1").healthyAfter(Duration.ofSeconds(30)).register(new Member("i-9", 8080));

        assertThat(exits(0, commands -> commands.takeOut(List.of("web-1"), "", false, NO_STORE)))
                .containsSubsequence("waiting for another member", "waiting for the cordon", "waiting for the drain");
    }

    @Test
    void aDryRunReportsItsSearchOfALargeRegionAndOutlastsThrottling() {
        IntStream.range(0, 100).forEach(n -> aws.targetGroup("x%03d".formatted(n)));
        aws.targetGroup("z").with("i-1", "i-2");

        for (ToIntFunction<FleetCommands> command : List.<ToIntFunction<FleetCommands>>of(
                commands -> commands.takeOut(List.of("web-1"), "", false, NO_STORE), roll("web", "true"))) {
            world.simulation.after(
                    Duration.ofSeconds(5), () -> aws.throttle("DescribeTargetHealth", Duration.ofSeconds(30)));

            assertThat(exits(0, command, "--dry-run")).contains("waiting for the search of the region");

            assertThat(printed()).map(String::strip).contains("drain tg/z i-1:8080");
        }
        assertOnlyReads();
    }
}
