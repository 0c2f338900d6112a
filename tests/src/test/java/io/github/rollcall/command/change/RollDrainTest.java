package io.github.rollcall.command.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Tier;
import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.harness.aws.StrictAws;
import io.github.rollcall.script.SimulatedScripts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;

/** How long a roll drains a host, what it estimates, and how many requests it makes. */
class RollDrainTest extends RollScene {
    private final List<Long> commands = new ArrayList<>();

    /** Returns the seconds from the deregistration to the command. */
    private long drained(String fleet, String host, String... options) {
        ends(
                0,
                roll(_ -> commands.add(aws.elapsed().toSeconds()))
                        .run(
                                fleet,
                                Stream.concat(Stream.of(options), Stream.of("--only=" + host))
                                        .toArray(String[]::new)));
        return commands.getLast() - times("DeregisterTargets").getLast();
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP, 300, 1h, 300",
        "HTTP, 300, 30s, 30",
        "HTTP, 20, 30s, 20",
        "HTTP, 300, 0s, 5",
        "TCP, 300, 30s, 150",
        "TCP, 20, 1h, 150",
        "TCP, 300, 1h, 300"
    })
    void theCommandStartsAsSoonAsTheDrainAllows(String protocol, int delay, String limit, long seconds) {
        web.protocol(protocol).deregistrationDelay(Duration.ofSeconds(delay));

        assertThat(drained("tg/web", "i-1", "--drain=" + limit)).isBetween(seconds, seconds + 1);
    }

    @Test
    void aBlockAlsoWaitsForANetworkLoadBalancerUnlessNothingServes() {
        web.protocol("TCP");
        ends(
                0,
                world.run(rc -> rc.whileOut(
                        "i-1",
                        Duration.ofMinutes(1),
                        () -> commands.add(aws.elapsed().toSeconds()))));
        assertThat(commands.getFirst()).isBetween(160L, 161L);

        HOSTS.forEach(web::failHealthChecks);
        ends(
                0,
                roll(id -> {
                            commands.add(aws.elapsed().toSeconds()
                                    - times("DeregisterTargets").getLast());
                            web.passHealthChecks(id);
                        })
                        .run("tg/web", "--only=i-1"));
        assertThat(commands.getLast()).isBetween(30L, 31L);
    }

    @Test
    void aShortenedDrainMayExceedTheTimeoutAndNeedsNoKnownDelay() {
        web.deregistrationDelay(Duration.ofHours(1));
        aws.deny("DescribeTargetGroupAttributes");

        assertThat(drained("tg/web", "i-1", "--drain=2m", "--timeout=1m")).isBetween(120L, 121L);
    }

    @Test
    void anAddressRunsItsCommandEarlyButReturnsOnlyAfterItsDrain() {
        Balancer pods = aws.ipTargetGroup("pods").with("10.0.0.1", "10.0.0.2");

        assertThat(drained("tg/pods", "10.0.0.1", "--drain=30s")).isBetween(30L, 31L);

        assertThat(times("RegisterTargets").getLast()).isBetween(310L, 316L);
        assertThat(pods.state("10.0.0.1")).isEqualTo(State.HEALTHY);
    }

    @Test
    void afterAShortenedDrainTheHealthOfTheFirstSecondsProvesNothing() {
        web.deregistrationDelay(Duration.ofMinutes(5)).healthyAfter(Duration.ZERO);

        String log = ends(
                75, roll(id -> after(8, () -> web.failHealthChecks(id))).run("tg/web", "--drain=30s", "--only=i-1"));

        assertThat(log).contains("is not in service in time").doesNotContain("i-1: finished");
    }

    @Test
    void aLateResponseFromBeforeAnInstantDrainProvesNoHealth() {
        web.deregistrationDelay(Duration.ZERO).healthyAfter(Duration.ofHours(1));

        ends(75, roll(_ -> aws.lag(Duration.ofSeconds(9))).run("tg/web", "--only=i-1"));
    }

    @Test
    void theStartEstimatesTheDrainsUnlessTheDelayIsUnknown() {
        web.deregistrationDelay(Duration.ofMinutes(5));
        SimulatedRoll roll = roll(id -> failOn(id, id));
        Runnable heal = () -> ends(0, world.run(rc -> rc.putBack("i-1")));

        assertThat(ends(75, roll.run("tg/web")))
                .contains("4 hosts, one at a time; the drains alone take 20m, which --parallel and --drain shorten");
        heal.run();
        assertThat(ends(75, roll.run("tg/web", "--parallel=3")))
                .contains("then 3 at a time; the drains alone take 10m\n");
        heal.run();
        assertThat(ends(75, roll.run("tg/web", "--parallel=2", "--drain=30s"))).contains("the drains alone take 90s\n");
        heal.run();
        aws.deny("DescribeTargetGroupAttributes");
        assertThat(ends(75, roll.run("tg/web"))).contains("4 hosts, one at a time\n");
    }

    @Test
    @Tag(Tier.SLOW)
    void aRollOfManyHostsLeavesOtherToolsRoomUnderTheRequestLimits() {
        try (SimulatedScripts region = new SimulatedScripts()) {
            String[] ids = IntStream.range(0, Tier.size(120, 500))
                    .mapToObj(n -> "i-%03d".formatted(n))
                    .toArray(String[]::new);
            List<Balancer> groups = Stream.of("web", "admin")
                    .map(name -> region.aws.targetGroup(name).with(ids))
                    .toList();
            IntStream.range(0, 20).forEach(n -> region.aws.targetGroup("other" + n));
            Stream.of(ids).forEach(region.aws.group("web")::instance);
            ElasticLoadBalancingV2Client otherTool = region.aws.client(ElasticLoadBalancingV2Client.class);
            String arn = region.aws.targetGroup("other0").arn();
            // A throttled request would fail the test, because this client does not retry.
            region.simulation.host().repeat("another tool", Duration.ofSeconds(1), () -> {
                otherTool.deregisterTargets(
                        request -> request.targetGroupArn(arn).targets(target -> target.id("i-other")));
                return true;
            });
            Set<String> rolled = new HashSet<>();

            ends(
                    0,
                    new SimulatedRoll(region)
                            .starting(id -> SimulatedRoll.Work.after(
                                    region.simulation, Duration.ofSeconds(20), () -> rolled.add(id)))
                            .run("tg/web", "--parallel=25%", "--drain=30s"));

            List<StrictAws.Call> calls = region.aws.calls(StrictAws.ANY).stream()
                    .filter(call -> call.caller().equals(SimulatedScripts.OPERATOR))
                    .toList();
            Map<String, Long> counts = calls.stream()
                    .collect(Collectors.groupingBy(StrictAws.Call::operation, TreeMap::new, Collectors.counting()));
            long readsOfWeb = calls.stream()
                    .filter(call -> call.operation().equals("DescribeTargetHealth")
                            && call.request().toString().contains("targetgroup/web/"))
                    .count();
            System.out.println(ids.length + " hosts in " + region.aws.elapsed().toSeconds() + "s, " + readsOfWeb
                    + " reads of the fleet: " + counts);
            assertThat(rolled).hasSize(ids.length);
            assertThat(groups).allMatch(group -> group.registered().size() == ids.length);
            assertThat(calls.stream()
                            .filter(call -> !call.isAccepted())
                            .map(StrictAws.Call::operation)
                            .distinct())
                    .as("throttled")
                    .isEmpty();
            assertThat(readsOfWeb).as("one read per round").isLessThanOrEqualTo(counts.get("DescribeInstances"));
        }
    }

    @Test
    void aRefusedDeregistrationLeavesNoCordon() {
        aws.deny("DeregisterTargets").deny("RegisterTargets");

        assertThat(ends(77, roll().run("tg/web")))
                .doesNotContain("stays out", "is out of service", "was not registered");

        assertAllServeWithoutTags();
    }

    @Test
    void aDeregistrationThatFailsButTakesEffectIsUndone() {
        aws.fail("DeregisterTargets", "ServiceUnavailable", Duration.ofDays(1));
        after(20, () -> web.deregister(member("i-1")));

        ends(69, roll().run("tg/web", "--timeout=1m"));

        assertAllServeWithoutTags();
    }

    @Test
    void aTimeoutBelowTheDrainIsReportedAtTheStart() {
        assertThat(ends(75, roll().run("tg/web", "--timeout=20s")))
                .containsSubsequence("raise --timeout", "rolling 4 hosts");
        assertThat(ends(0, roll().run("tg/web", "--timeout=20s", "--drain=5s"))).doesNotContain("raise --timeout");
    }
}
