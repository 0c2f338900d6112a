package io.github.rollcall.command.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.aws.Balancer;
import io.github.rollcall.harness.aws.Balancer.State;
import io.github.rollcall.script.SimulatedScripts.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Which other members let a host leave a load balancer, and what happens if they leave during its drain. */
class RollPartnersTest extends RollScene {
    private final Balancer api = group("api", List.of("i-1", "i-9"));
    private final List<State> partnerAtCommand = new ArrayList<>();

    private Result rollFirstHost() {
        return roll(_ -> partnerAtCommand.add(api.state("i-9"))).run("tg/web", "--only=i-1");
    }

    @Test
    void aPartnerThatARunningScriptHasOutIsAwaited() {
        Supplier<Result> script = world.start(COLLEAGUE, Duration.ZERO, rc -> rc.whileOut("i-9", () -> sleep(120)));
        sleep(60);
        assertThat(api.state("i-9")).isEqualTo(State.ABSENT);

        ends(0, rollFirstHost());

        ends(0, script.get());
        assertThat(partnerAtCommand).containsExactly(State.HEALTHY);
    }

    @Test
    void aPartnerInItsFirstHealthChecksIsAwaited() {
        api.healthyAfter(Duration.ofMinutes(2)).deregister(member("i-9"));
        sleep(60);
        api.register(member("i-9"));

        ends(0, rollFirstHost());

        assertThat(partnerAtCommand).containsExactly(State.HEALTHY);
    }

    @Test
    void anUnhealthyPartnerIsNotAwaited() {
        api.failHealthChecks("i-9");

        assertThat(ends(75, rollFirstHost())).contains("is the last healthy member", "nothing was changed");
    }

    /** The polls of this drain are 15 seconds apart, so the confirmation needs a poll of its own. */
    @Test
    void aDrainIsUndoneTenSecondsAfterTheOnlyPartnerIsSeenToLeave() {
        api.deregistrationDelay(Duration.ofMinutes(5));
        after(200, () -> api.deregister(member("i-9")));

        assertThat(ends(75, rollFirstHost())).contains("no other member is healthy during the drain");

        long seen = times("DescribeTargetHealth").stream()
                .filter(time -> time >= 200)
                .findFirst()
                .orElseThrow();
        assertThat(times("RegisterTargets").getFirst() - seen).isBetween(10L, 11L);
        assertThat(deployed).isEmpty();
    }

    @Test
    void aPartnerThatReturnsBeforeTheConfirmationDoesNotUndoTheDrain() {
        api.deregistrationDelay(Duration.ofMinutes(5)).healthyAfter(Duration.ZERO);
        after(200, () -> api.deregister(member("i-9")));
        aws.afterEachCall(call -> {
            if (call.operation().equals("DescribeTargetHealth") && api.state("i-9") == State.DRAINING) {
                after(5, () -> api.register(member("i-9")));
            }
        });

        ends(0, rollFirstHost());

        assertThat(partnerAtCommand).containsExactly(State.HEALTHY);
    }
}
