package io.github.rollcall.command.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.ScalingInstance;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.loadbalancer.Member;
import io.github.rollcall.loadbalancer.internal.cordon.Cordon;
import io.github.rollcall.maintenance.balancer.ScriptClock;
import io.github.rollcall.maintenance.roll.RollWork;
import io.github.rollcall.script.SimulatedScripts;
import io.github.rollcall.script.SimulatedScripts.Result;
import io.github.rollcall.tool.ExitCode;
import io.github.rollcall.tool.RollcallException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Rolls a fleet whose reads lag, while a seed chooses the options, the release, and what else happens: a colleague's commands, a suspended
 * laptop, a kill, scaling in both directions, a job, and an outage of AWS. A second roll must then repair the fleet.
 */
@Tag(Tier.SAMPLED)
class RollCampaignTest {
    private static final String COLLEAGUE = "colleague";
    private static final Duration DELAY = Duration.ofSeconds(40);

    /** No run can notice a change that is more recent than the lag of its last read and the requests after it. */
    private static final Duration UNNOTICED = Duration.ofSeconds(12);

    enum Release {
        GOOD,
        COMMAND_FAILS,
        NEVER_HEALTHY,
        DIES_LATER
    }

    enum Event {
        JOIN,
        SCALE_IN,
        TAKE_OUT,
        TAKE_OUT_AND_PUT_BACK,
        SCRIPT,
        SECOND_ROLL,
        JOB,
        OUTAGE,
        HOST_FAILS,
        ALL_UNHEALTHY,
        SLEEP,
        SLEEP_WHILE_A_COLLEAGUE_ROLLS,
        KILL
    }

    static IntStream seeds() {
        return IntStream.range(0, Tier.size(26, 130, 1_300));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theGuaranteesHold(int seed) {
        try (SimulatedScripts world = new SimulatedScripts(seed * 7919L)) {
            new Scene(world, seed).play();
        }
    }

    private static final class Scene {
        private final SimulatedScripts world;
        private final StrictAws aws;
        private final Random random;
        private final Balancer web;
        private final List<Balancer> balancers;
        private final SuspendableClock laptop;
        private final Map<String, ScalingInstance> hosts = new TreeMap<>();
        private final Map<String, Duration> leavingSince = new HashMap<>();
        private final Map<String, Duration> changedAt = new HashMap<>();
        private final Map<Balancer, Boolean> wasServing = new HashMap<>();
        private final Map<String, Duration> jobsSince = new HashMap<>();

        /** Holds the hosts whose commands are running, with the run that has started each. */
        private final Map<String, String> commands = new HashMap<>();

        /** A host that has failed in one load balancer of a group need only serve in the other. */
        private final Set<String> wasHealthy = new HashSet<>();

        private final Map<String, Integer> generations = new HashMap<>();
        private final Map<String, List<String>> deployedBy = new HashMap<>();
        private final List<Supplier<Result>> colleagues = new ArrayList<>();
        private final List<String> violations = new ArrayList<>();
        private final Set<Event> events = EnumSet.noneOf(Event.class);
        private final List<String> options = new ArrayList<>();
        private final Release release;
        private final boolean isShortened;
        private final String fleet;
        private boolean isOver;

        Scene(SimulatedScripts world, int seed) {
            this.world = world;
            random = new Random(seed * 104_729L + 1);
            aws = world.aws.withoutLimits().lag(Duration.ZERO, Duration.ofSeconds(random.nextInt(10)));
            laptop = new SuspendableClock(world.simulation);
            web = aws.targetGroup("web");
            balancers = List.of(web, aws.targetGroup("admin"));
            balancers.forEach(balancer -> balancer.deregistrationDelay(DELAY));
            for (int n = 3 + random.nextInt(3); n > 0; n--) {
                String id = "i-" + n;
                hosts.put(id, aws.group("web").instance(id));
                web.with(id);
                balancers.getLast().with(id);
            }
            List<Release> releases = List.of(Release.values());
            release = random.nextBoolean() ? Release.GOOD : releases.get(random.nextInt(releases.size()));
            fleet = random.nextBoolean() ? "tg/web" : "asg/web";
            isShortened = random.nextInt(3) == 0;
            options.addAll(List.of(
                    "--parallel=" + (1 + random.nextInt(4)),
                    "--timeout=4m",
                    "--drain=" + (isShortened ? "15s" : "1h")));
            List<Event> kinds = List.of(Event.values());
            events.add(kinds.get(seed % kinds.size()));
            random.ints(random.nextInt(3), 0, kinds.size()).forEach(index -> events.add(kinds.get(index)));
            events.forEach(this::schedule);
            aws.afterEachCall(this::check);
            world.simulation.checkAtEveryStep(this::check);
        }

        private String anyHost() {
            return "i-" + (1 + random.nextInt(3));
        }

        private void schedule(Event event) {
            Duration at = Duration.ofMillis(random.nextInt(200_000));
            String host = anyHost();
            Consumer<Runnable> later = change -> world.simulation.after(at, () -> {
                if (!isOver) {
                    change.run();
                }
            });
            switch (event) {
                case JOIN ->
                    later.accept(() -> change("i-9", () -> {
                        hosts.put("i-9", aws.group("web").instance("i-9"));
                        balancers.forEach(balancer -> balancer.register(new Member("i-9", 8080)));
                    }));
                case SCALE_IN ->
                    later.accept(() -> change(host, () -> {
                        leavingSince.put(host, aws.elapsed());
                        hosts.get(host).terminateAfter(Duration.ofDays(1));
                        balancers.forEach(balancer -> balancer.deregister(new Member(host, 8080)));
                    }));
                case TAKE_OUT -> colleagues.add(world.start("support", at.dividedBy(4), rc -> rc.takeOut(host)));
                case TAKE_OUT_AND_PUT_BACK ->
                    colleagues.add(world.start("on-call", at.dividedBy(4), rc -> {
                        rc.takeOut(host);
                        changedAt.put(host, aws.elapsed());
                        rc.putBack(host);
                    }));
                case SCRIPT ->
                    colleagues.add(world.start(
                            "script",
                            at,
                            rc -> rc.whileOut(host, () -> {
                                begin(host, "script");
                                world.simulation.sleep(Duration.ofSeconds(20));
                                commands.remove(host, "script");
                            })));
                case SECOND_ROLL -> {
                    CompletableFuture<Result> result = new CompletableFuture<>();
                    world.simulation.host().start(COLLEAGUE, () -> {
                        world.simulation.sleep(at.dividedBy(10));
                        result.complete(roll("second", Release.GOOD, UnaryOperator.identity()));
                    });
                    colleagues.add(() -> {
                        assertThat(world.simulation.runUntil(result::isDone, Duration.ofHours(2)))
                                .isTrue();
                        return result.join();
                    });
                }
                case JOB -> {
                    // A node claims no slot under a cordon.
                    world.simulation.after(
                            at.dividedBy(4),
                            () -> Optional.of(host)
                                    .filter(id -> aws.instance(id).cordons().isEmpty())
                                    .ifPresent(id -> jobsSince.put(id, aws.elapsed())));
                    world.simulation.after(at.dividedBy(4).plusMinutes(3), () -> jobsSince.remove(host));
                }
                case OUTAGE -> later.accept(() -> aws.down(Duration.ofSeconds(20 + random.nextInt(150))));
                case HOST_FAILS -> later.accept(() -> change(host, () -> web.failHealthChecks(host)));
                case ALL_UNHEALTHY ->
                    hosts.keySet()
                            .forEach(id ->
                                    change(id, () -> balancers.forEach(balancer -> balancer.failHealthChecks(id))));
                case SLEEP -> atAStep(() -> laptop.suspend(() -> world.simulation.sleep(at)));
                case SLEEP_WHILE_A_COLLEAGUE_ROLLS ->
                    atAStep(() -> laptop.suspend(() -> {
                        world.simulation.sleep(Duration.ofSeconds(100));
                        var _ = roll(COLLEAGUE, Release.GOOD, UnaryOperator.identity());
                    }));
                case KILL ->
                    atAStep(() -> laptop.suspend(() -> {
                        aws.cutOff("first");
                        isOver = true;
                    }));
            }
        }

        private void atAStep(Runnable action) {
            AtomicInteger left = new AtomicInteger(1 + random.nextInt(250));
            aws.afterEachCall(call -> {
                if (call.caller().equals("first") && left.decrementAndGet() == 0) {
                    action.run();
                }
            });
        }

        private void change(String host, Runnable change) {
            changedAt.put(host, aws.elapsed());
            change.run();
            noteService();
        }

        private boolean isRecent(Duration time) {
            return time != null && aws.elapsed().minus(time).compareTo(UNNOTICED) <= 0;
        }

        private void noteService() {
            balancers.forEach(balancer -> wasServing.put(
                    balancer, hosts.keySet().stream().anyMatch(id -> balancer.state(id) == State.HEALTHY)));
        }

        private void check(StrictAws.Call call) {
            Map<Balancer, Boolean> before = Map.copyOf(wasServing);
            check();
            if (call.operation().equals("DeregisterTargets")
                    && changedAt.values().stream().noneMatch(this::isRecent)
                    && balancers.stream()
                            .anyMatch(balancer -> before.getOrDefault(balancer, false) && !wasServing.get(balancer))) {
                violations.add(call.caller() + " emptied a load balancer at " + aws.elapsed());
            }
        }

        private void check() {
            noteService();
            commands.forEach((host, run) -> balancers.stream()
                    .map(balancer -> balancer.state(host))
                    .filter(state -> state.isRegistered() || (state == State.DRAINING && !isShortened))
                    .findFirst()
                    .ifPresent(state -> violations.add(
                            host + " is " + state + " during the command of " + run + " at " + aws.elapsed())));
        }

        private void begin(String host, String run) {
            String other = commands.put(host, run);
            if (other != null) {
                violations.add(run + " and " + other + " work on " + host + " at once");
            }
            if (!run.equals("script") && jobsSince.containsKey(host)) {
                violations.add(run + " began a command during a job on " + host);
            }
            if (!run.equals("script") && leavingSince.containsKey(host) && !isRecent(leavingSince.get(host))) {
                violations.add(run + " began a command on the terminating " + host);
            }
            check();
        }

        /** Runs a roll, and checks its guarantee if it succeeds. */
        private Result roll(String run, Release version, UnaryOperator<ScriptClock> clock) {
            List<String> deployed = deployedBy.computeIfAbsent(run, _ -> new ArrayList<>());
            List<String> unproven = new ArrayList<>();
            aws.afterEachCall(call -> {
                // The roll decides by its last read, and then deletes its mark.
                if (call.caller().equals(run) && call.operation().equals("DescribeTargetHealth")) {
                    unproven.clear();
                    unproven.addAll(unproven(deployed));
                }
            });
            Result result = new SimulatedRoll(world)
                    .as(run)
                    .clock(clock)
                    .jobs(() -> jobsSince.keySet().stream()
                            .map(id -> new RollWork.JobRun(id, "1", "report"))
                            .toList())
                    .starting(host -> {
                        begin(host, run);
                        deployed.add(host);
                        return SimulatedRoll.Work.after(
                                world.simulation,
                                Duration.ofSeconds(1 + random.nextInt(40)),
                                () -> install(host, run, version));
                    })
                    .run(fleet, options.toArray(String[]::new));
            commands.values().removeIf(run::equals);
            if (result.exit() == 0) {
                unproven.forEach(problem -> violations.add(run + " succeeded although " + problem + ": " + result));
            }
            return result;
        }

        private List<String> unproven(List<String> deployed) {
            return hosts.keySet().stream()
                    .filter(id -> web.state(id).isRegistered()
                            && !leavingSince.containsKey(id)
                            && !isRecent(changedAt.get(id)))
                    .filter(id -> aws.instance(id).cordons().stream().noneMatch(Cordon::coversInstance))
                    .filter(id -> !deployed.contains(id)
                            || (web.state(id) == State.UNHEALTHY
                                    && (fleet.startsWith("tg/") || wasHealthy.contains(id))))
                    .map(id -> id + " is " + web.state(id) + (deployed.contains(id) ? "" : " without the command"))
                    .toList();
        }

        private void install(String host, String run, Release version) {
            commands.remove(host, run);
            int generation = generations.merge(host, 1, Integer::sum);
            Runnable die = () -> {
                if (generations.get(host) == generation) {
                    change(host, () -> balancers.forEach(balancer -> balancer.failHealthChecks(host)));
                }
            };
            balancers.forEach(balancer -> balancer.passHealthChecks(host));
            if (!events.contains(Event.HOST_FAILS)) {
                wasHealthy.add(host);
            }
            switch (version) {
                case GOOD -> {}
                case COMMAND_FAILS -> throw new RollcallException(ExitCode.TEMPORARY, "./deploy exited with 1");
                case NEVER_HEALTHY -> die.run();
                case DIES_LATER -> world.simulation.after(Duration.ofSeconds(35), die);
            }
        }

        void play() {
            noteService();
            Result first = roll("first", release, laptop::of);
            isOver = true;
            List<Result> others = colleagues.stream().map(Supplier::get).toList();
            String scene = "%s %s, %s, %s%n%s%n%s".formatted(fleet, options, release, events, first, others);
            assertThat(violations).as(scene).isEmpty();
            if (events.stream().allMatch(EnumSet.of(Event.JOIN, Event.JOB, Event.ALL_UNHEALTHY)::contains)) {
                assertOutcomeWithoutInterference(first, scene);
            }
            if (first.exit() == 0) {
                assertMissedRollsAreRecorded(scene);
            }
            aws.heal();
            world.simulation.sleep(Duration.ofMinutes(5));
            for (String id : hosts.keySet()) {
                if (!leavingSince.containsKey(id)
                        && aws.instance(id).cordons().stream()
                                .anyMatch(cordon -> cordon.kind() == Cordon.Kind.LASTING)) {
                    change(id, () -> balancers.forEach(balancer -> balancer.passHealthChecks(id)));
                    var _ = world.runAs(COLLEAGUE, rc -> rc.putBack(id));
                    world.simulation.sleep(UNNOTICED);
                }
            }

            Result repair = roll("repair", Release.GOOD, UnaryOperator.identity());

            String both = scene + "\n" + repair;
            assertThat(repair.exit()).as(both).isZero();
            assertThat(violations).as(both).isEmpty();
            assertThat(hosts.keySet())
                    .filteredOn(id -> !leavingSince.containsKey(id))
                    .allSatisfy(id -> {
                        assertThat(balancers)
                                .as(both)
                                .allMatch(balancer -> balancer.state(id).isRegistered());
                        assertThat(aws.instance(id).cordons()).as(both).isEmpty();
                    });
        }

        private void assertOutcomeWithoutInterference(Result first, String scene) {
            if (release == Release.GOOD) {
                assertThat(first.exit()).as(scene).isZero();
            } else if (release != Release.DIES_LATER || !isShortened) {
                assertThat(first.exit()).as(scene).isEqualTo(75);
                assertThat(deployedBy.get("first")).as(scene).hasSize(1);
            }
        }

        /** The colleague's take-out has begun long before the roll's end. */
        private void assertMissedRollsAreRecorded(String scene) {
            assertThat(hosts.keySet())
                    .filteredOn(id -> !deployedBy.get("first").contains(id)
                            && !leavingSince.containsKey(id)
                            && !events.contains(Event.OUTAGE))
                    .flatMap(id -> aws.instance(id).cordons())
                    .as(scene)
                    .allMatch(cordon -> cordon.kind() != Cordon.Kind.LASTING
                            || !cordon.missed().isEmpty());
        }
    }
}
