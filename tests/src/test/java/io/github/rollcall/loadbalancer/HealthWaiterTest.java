package io.github.rollcall.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.rollcall.harness.Simulation;
import io.github.rollcall.loadbalancer.HealthWaiter.Result;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HealthWaiterTest {
    private static final Member MEMBER = new Member("i-1", null);

    private final Simulation clock = new Simulation();

    @Test
    void usesAllOfTheTimeThatItHas() {
        assertThat(drained(30, 32).isReached()).isTrue();
        assertThat(drained(300, 302).isReached()).isTrue();
    }

    @Test
    void givesUpWhenTheTimeIsOver() {
        Result never = drained(1_000, 32);

        assertThat(never.isReached()).isFalse();
        assertThat(never.after()).isEqualTo(Duration.ofSeconds(32));
    }

    private Result drained(int afterSeconds, int timeoutSeconds) {
        long drainedAt = clock.nanoTime() + Duration.ofSeconds(afterSeconds).toNanos();
        return new HealthWaiter(
                        () -> MemberHealth.of(MEMBER, clock.nanoTime() < drainedAt ? "draining" : "unused", null, null),
                        clock.shutdown()::sleepUnlessStopped,
                        clock::nanoTime)
                .until(MemberHealth::isDrained, Duration.ofSeconds(timeoutSeconds));
    }
}
