package io.github.rollcall.command.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.tool.internal.StatusLine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Rolls a fleet in a region whose search takes most of a minute. The hosts are also in the target group that is listed last. */
class LargeRegionTest extends RollScene {
    private final Balancer last;

    LargeRegionTest() {
        IntStream.range(0, 300).forEach(n -> aws.targetGroup("x%03d".formatted(n)));
        last = group("z", HOSTS);
    }

    @Test
    void theSearchIsReportedAndEndsBeforeTheFirstChange() {
        last.deregister(member("i-2"));
        last.deregister(member("i-3"));
        last.deregister(member("i-4"));

        assertThat(ends(75, roll().run("tg/web")))
                .containsSubsequence("waiting for the search of the region", "i-1:8080 is the last healthy member");

        assertOnlyReads();
    }

    @Test
    void aTerminalCountsTheLoadBalancersThatAreLeft() {
        StringBuilder screen = new StringBuilder();

        ends(0, roll().terminal(new StatusLine(screen::append)).run("tg/web", "--only=i-1"));

        assertThat(screen)
                .containsPattern("(?s)search of the region \\d+s  load balancers left: 2\\d\\d.* left: 1\\d\\d");
    }

    @Test
    void theSearchForOneTurnDoesNotDelayTheReturnOfAnother() {
        List<Long> commandEnds = new ArrayList<>();

        ends(
                0,
                roll(id -> id.equals("i-3") ? 70 : 5, id -> {
                            assertThat(last.state(id)).isEqualTo(State.ABSENT);
                            commandEnds.add(aws.elapsed().toSeconds());
                        })
                        .run("tg/web", "--parallel=2"));

        assertThat(commandEnds)
                .hasSize(HOSTS.size())
                .allSatisfy(
                        end -> assertThat(times("RegisterTargets")).anyMatch(time -> time >= end && time <= end + 10));
    }

    @Test
    void aRegistrationDuringTheDrainIsFoundBeforeTheBlock() {
        Balancer late = group("zz", List.of("i-2"));
        aws.afterEachCall(call -> {
            if (call.operation().equals("DeregisterTargets")
                    && aws.calls("DeregisterTargets").size() == 1) {
                late.with("i-1");
            }
        });
        List<State> states = new ArrayList<>();

        ends(
                0,
                world.run(rc -> rc.whileOut(
                        "i-1",
                        Duration.ofMinutes(5),
                        () -> states.addAll(List.of(last.state("i-1"), late.state("i-1"))))));

        assertThat(states).containsExactly(State.ABSENT, State.ABSENT);
    }

    @Test
    void aRollThatIsThrottledInItsFirstSearchWaits() {
        after(10, () -> aws.throttle("DescribeTargetHealth", Duration.ofSeconds(30)));

        ends(0, roll().run("asg/web", "--only=i-1"));

        assertThat(deployed).containsExactly("i-1");
    }

    /** The failures are closer together than a search lasts, and end after an hour. */
    @Test
    void failedReadsOfTheFleetDoNotRestartTheSearch() {
        IntStream.iterate(70, at -> at < 3_600, at -> at + 30)
                .forEach(at ->
                        after(at, () -> aws.fail("DescribeTargetHealth", "ServiceUnavailable", Duration.ofSeconds(8))));

        ends(0, roll().run("tg/web", "--only=i-1"));

        assertThat(aws.elapsed()).isLessThan(Duration.ofMinutes(10));
    }
}
